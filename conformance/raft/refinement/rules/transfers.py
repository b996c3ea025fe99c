"""What a leadership transfer allows: TimeoutNow for its target, and refusals while it lasts.

A transfer ends when another one replaces it, when its target is no voter any more, and at the
latest after two election timeouts. A leader that is no voter picks its own successor.
"""

from collections.abc import Mapping

from ionian.conformance.oracles.checks import (
    promise,
)
from ionian.conformance.oracles.promises import Promises
from ionian.conformance.raft.refinement.rules.members import votes_in
from ionian.impl.raft import Config, Members

SUCCESSOR = promise(
    "transfer-target",
    "TimeoutNow goes to the successor, once that has the whole log (dissertation, 3.10).",
)
ENDS = promise(
    "transfer-ends",
    "A transfer ends after an election timeout, or when its target is no voter any more.",
)


class Transfers:
    """Follows one leader through its term. Its methods raise WrongEvent."""

    def __init__(self, config: Config, members: Members, promises: Promises) -> None:
        self._config = config
        self._promises = promises
        self._members = members
        self._target: int | None = None
        self._ticks = 0
        """The age of the last transfer."""
        self._ticks_left = 0
        """For how long the leader must still wait for its successor."""
        self._picked: set[int] = set()
        """The successors among which the leader may have picked, while it was no voter."""
        self._caught_up: set[int] = set()
        """The successors that have had the whole log since the last Ready."""
        self.use(members)

    def use(self, members: Members) -> None:
        """The leader's configuration has changed."""
        self._members = members
        if self._config.id not in members.voters:
            self._picked.update(members.voters)

    def begin(self, target: int) -> None:
        """The leader has accepted a transfer."""
        # A repeated request may keep the deadline of a transfer that is still open.
        is_new = target != self._target or self._ticks >= self._config.election_ticks
        if is_new and not self._picked:
            self._ticks_left = self._config.election_ticks - 1
        self._target, self._ticks = target, 0

    def tick(self) -> None:
        """The leader's clock has ticked."""
        self._ticks += 1
        self._ticks_left -= 1

    def takes_commands(self) -> None:
        """The leader has appended commands, which would keep a successor from catching up."""
        if self._ticks_left > 0 and self._target in self._members.voters:
            wrong = f"n{self._config.id} accepts a command during its transfer to n{self._target}"
            self._promises.fail(wrong, ENDS)

    def compare(self, acknowledged: Mapping[int, int], last_index: int) -> None:
        """The leader has an opportunity to send TimeoutNow."""
        for n in (*self._picked, self._target):
            if n is not None and not self._objection(n) and acknowledged.get(n, 0) >= last_index:
                self._caught_up.add(n)

    def is_possible(self) -> bool:
        """Whether the leader has had a successor in this term."""
        return self._target is not None or bool(self._picked)

    def hands_out(self, receivers: list[int]) -> None:
        """The leader has handed out a Ready, with TimeoutNow for these nodes."""
        for n in receivers:
            if n not in self._caught_up:
                lack = self._objection(n) or "has not acknowledged its whole log"
                wrong = f"n{self._config.id} sent TimeoutNow to n{n}, which {lack}"
                self._promises.fail(wrong, ENDS if self._objection(n) else SUCCESSOR)
        self._caught_up.clear()

    def refuses(self, target: int) -> None:
        """The leader has refused a request, because of a transfer to this node."""
        if objection := self._objection(target):
            refusal = f"n{self._config.id} refuses a request, to hand over to n{target}"
            self._promises.fail(f"{refusal}, which {objection}", ENDS)

    def _objection(self, n: int) -> str:
        """Why a node is no successor; empty if it is one."""
        if not votes_in(self._members, n):
            return "is no voter"
        if n in self._picked:
            return ""
        if n != self._target:
            return "is not the target of a transfer"
        is_over = self._ticks > 2 * self._config.election_ticks
        return f"became its successor {self._ticks} ticks ago" if is_over else ""
