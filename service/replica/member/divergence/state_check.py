"""Compares the members' whole states: on request, after a start, and while the state changes.

The digests of `comparison.py` cover only results. This check finds whatever else has made two
states differ, without knowing the cause. A node proposes an entry without commands. Each member
hashes its state there, and tells all others, so each draws the same conclusion. A member that is
behind just answers later.

Automatic comparisons are at least 10 election timeouts apart, and at least 400 times the duration
of a hash. An idle cluster makes no further ones, unless a member was too slow for the last.
"""

import logging
import math
from collections.abc import Callable
from dataclasses import dataclass, field, replace

from msgspec import structs

from ionian.impl.raft import Raft
from ionian.page_paths import with_paths
from ionian.service.replica.errors import REPLACE_IT, Diverged
from ionian.service.replica.machine import entries
from ionian.service.replica.machine.applier import Applier, Steps
from ionian.service.replica.machine.compared_state import METHOD, ComparedState
from ionian.service.replica.machine.entries import Reason
from ionian.service.replica.member.divergence.quarantine import (
    QUARANTINED,
    Quarantine,
    is_quarantined,
)
from ionian.service.replica.member.divergence.state_comparison import (
    ADVICE,
    BUSY,
    CHANGING,
    IGNORES,
    LATE,
    LETS_PASS,
    SLOW,
    UNREACHABLE,
    StateComparison,
    compare,
    really_differs,
    with_remedy,
)
from ionian.service.replica.member.divergence.state_hasher import Hasher, SharedTurn
from ionian.service.replica.member.settings import ELECTION_TICKS, HEARTBEAT_TICKS, Settings
from ionian.service.replica.network.frames import Hashed
from ionian.service.replica.network.peers import Peers
from ionian.service.replica.system.current import system
from ionian.service.replica.tasks import Tasks, logger

_MIN_INTERVAL = 10
"""The least time between two automatic comparisons, in election timeouts."""
_COST_FACTOR = 400
"""That time is also at least so many times what a hash has cost."""
_MIN_PAUSE = 0.05
"""Seconds for which any node may hold its object. A busy machine may need them for nothing."""
_KEPT_ROUNDS = 16
_SKIPS_TO_WARN = 10


@dataclass
class Round:
    """The comparison at one entry."""

    index: int
    heard_at: float
    answers: dict[int, Hashed] = field(default_factory=dict)
    number: int | None = None
    """The number in the entry, once this node has applied it."""
    changes: object = None
    """`Hasher.changes` at the entry."""
    has_news: bool = False
    quarantined: set[int] = field(default_factory=set)
    """The members that were quarantined when they answered. They outvote nobody."""


@dataclass(frozen=True)
class Hooks:
    """What the check needs from the rest of the node."""

    propose: Callable[[bytes], bool]
    """Returns False if it cannot propose now."""
    problem: Callable[[int], str]
    """Why a member does not answer; empty if it does."""
    wake: Callable[[], None]
    turn: SharedTurn
    quarantine: Quarantine
    demand_snapshot: Callable[[int], None]


class StateCheck:
    """One node's part. `tick` raises Diverged if the node must stop."""

    def __init__(
        self,
        node: Raft,
        settings: Settings,
        compared: ComparedState,
        applier: Applier,
        peers: Peers,
        tasks: Tasks,
        hooks: Hooks,
    ) -> None:
        self.difference: StateComparison | None = None
        """The last difference, until its nodes agree again."""
        self.is_outvoted = False
        """Whether that difference is real, and sets this node against the state that is kept."""
        self.compared_index: int | None = None
        """Where this node's state was last compared with another."""
        self.not_compared: str | None = None
        """Why the last comparison has left this node out."""
        self.rounds: dict[int, Round] = {}
        self._node = node
        self._policy = settings.on_difference
        self._is_strict = compared.method == METHOD
        self._timeout = settings.election_timeout
        self._peers = peers
        self._hooks = hooks
        self._quarantine = hooks.quarantine
        self._now = system().monotonic
        self._stored_at_start = node.status().last_index
        max_pause = max(self._timeout * HEARTBEAT_TICKS / ELECTION_TICKS, _MIN_PAUSE)
        self.hasher = Hasher(applier, tasks, hooks.turn, compared, max_pause, self._tell)
        self._compared: object = None
        """`Hasher.changes` at the last comparison that needs no repetition."""
        self._began_at: float | None = None
        """When the last comparison since the start began."""
        self._ready_at = math.inf
        self._costs: dict[int, float] = {}
        self._concluded = self._skips = self._skipped_index = 0
        applier.at_hash_entry = self._at_entry
        if self._policy == "stop" and compared.method != METHOD:
            logger.warning("node %d: %s", node.id, LETS_PASS)

    def propose(self, number: int, reason: Reason) -> bool:
        """Ask all members for a hash. Returns False if that is not possible now."""
        return self._hooks.propose(entries.for_hashes(number, reason))

    def receive(self, node: int, answer: Hashed) -> None:
        """Handle the answer of any member."""
        self._costs[node] = answer.seconds
        each = self._round(answer.index)
        if answer.problem == QUARANTINED:
            each.quarantined.add(node)
            answer = structs.replace(answer, problem="")
        each.answers[node] = answer
        each.heard_at = self._now()
        each.has_news = True

    def result(self, each: Round) -> StateComparison:
        """What the answers so far show."""
        members = self._node.members.nodes
        answers = {node: answer for node, answer in each.answers.items() if node in members}
        silent = {node: self._obstacle(node) or LATE for node in members if node not in answers}
        return compare(each.index, answers, silent)

    def is_complete(self, each: Round) -> bool:
        """Whether every member that can answer has done so, and another attempt would not help."""
        return {LATE, BUSY}.isdisjoint(self.result(each).skipped.values())

    def cost(self) -> float:
        """The seconds that the last hash has cost the slowest member."""
        return max((self._costs.get(node, 0) for node in self._node.members.nodes), default=0)

    def tick(self, is_caught_up: bool) -> None:
        """Draw conclusions, and begin a comparison if one is due."""
        now = self._now()
        if self.hasher.tick():
            self._hooks.wake()
        for each in sorted((r for r in self.rounds.values() if r.has_news), key=lambda r: r.index):
            if self.is_complete(each) or now > each.heard_at + self._timeout:
                self.conclude(each)
        if self.difference is not None:
            self._forget_removed(self.difference)
        if is_caught_up:
            self._ready_at = min(self._ready_at, now)
            is_due = self._compares_unasked() and self._is_due(now)
            if is_due and self.propose(0, Reason.AUTOMATIC):
                self._began_at = now

    def conclude(self, each: Round) -> None:
        """Report what a round has found so far. Raises Diverged."""
        each.has_news = False
        found = self.result(each)
        if each.index < self._concluded or not self._compares_unasked():
            return
        if self._quarantine.is_active and self._is_cleared(each, found):
            self._quarantine.clear(each.index)
            self._hooks.demand_snapshot(each.index)
        elif found.differs:
            self._quarantine.doubt()
        if self._node.id in each.answers:
            self._note_own_part(found)
        if len(found.compared) < 2:
            return
        self._concluded = each.index
        earlier = self.difference
        if found.differs:
            self.difference = found
            self.is_outvoted = self._is_outvoted(each)
            if earlier is None or (earlier.groups, earlier.caveat) != (found.groups, found.caveat):
                level = logging.WARNING if found.caveat else logging.ERROR
                logger.log(level, "node %d: %s; %s", self._node.id, found, with_paths(ADVICE))
            if self._policy == "stop" and self.is_outvoted:
                fix = f"start it again with the right code. If it still differs, {REPLACE_IT}"
                self._quarantine.impose(each.index)
                raise Diverged(f"node {self._node.id} differs from the majority: {found}; {fix}")
            is_new = self.is_outvoted and not self._quarantine.stays_out()
            if self._policy == "quarantine" and is_new:
                self._quarantine.impose(each.index, is_releasable=True)
        elif earlier is not None and set(earlier.compared) <= set(found.compared):
            self.difference = None
            logger.warning("node %d: the difference is gone: %s", self._node.id, found)

    def _compares_unasked(self) -> bool:
        return self._policy != "ignore" or self._quarantine.is_active

    def _is_cleared(self, each: Round, found: StateComparison) -> bool:
        """Whether the state of this quarantined node equals that of a majority.

        A difference that may be harmless keeps it out: two swapped balances are one of those.

        It is no witness for itself. Otherwise it could join a second node with the same bug while
        the last correct one is down, and the two would then outvote that one.
        """
        equal = next((group for group in found.groups if self._node.id in group), ())
        voters = self._node.voters
        healthy = set(voters.nodes) - each.quarantined
        witnesses = healthy.intersection(equal)
        if not witnesses:
            return False
        return voters.is_quorum(witnesses) or witnesses == healthy  # as with two voters

    def _is_outvoted(self, each: Round) -> bool:
        """Whether the contents that are kept really differ from this node's.

        Those are a majority's. With `comparable_state`, one state is kept even without a majority:
        that of the largest group of healthy voters, and on a tie that with the lowest id. The
        leader's would not do. It may change between the nodes' conclusions, and all would yield.
        """
        hashed = {node: answer for node, answer in each.answers.items() if not answer.problem}
        own = hashed.get(self._node.id)
        sides: dict[int, list[int]] = {}
        for node, answer in hashed.items():
            if own is not None and node not in each.quarantined and really_differs(own, answer):
                sides.setdefault(answer.contents, []).append(node)
        voters = self._node.voters
        if any(map(voters.is_quorum, sides.values())):
            return True
        if not (self._is_strict and hashed.keys() >= set(voters.nodes)):
            return False
        healthy = [hashed[node].contents for node in sorted(set(voters.nodes) - each.quarantined)]
        return bool(healthy) and max(healthy, key=healthy.count) in sides

    def _forget_removed(self, difference: StateComparison) -> None:
        members = self._node.members.nodes
        groups = [tuple(node for node in group if node in members) for group in difference.groups]
        rest = replace(difference, groups=tuple(filter(None, groups)))
        self.difference = rest if rest.differs else None

    def _is_due(self, now: float) -> bool:
        members = self._node.members.nodes
        if self.hasher.is_busy or self._node.id not in members:
            return False
        if self._began_at is None:
            due = self._ready_at + self._timeout / 2
        else:
            due = self._began_at + max(_MIN_INTERVAL * self._timeout, _COST_FACTOR * self.cost())
        # The members are due one after the other, so usually only the first one proposes.
        if now < due + sorted(members).index(self._node.id) * self._timeout / 4:
            return False
        has_partner = any(not self._obstacle(n) for n in members if n != self._node.id)
        return has_partner and not self._is_current()

    def _is_current(self) -> bool:
        """Whether the present state has been compared, as far as the members allow."""
        if self._quarantine.is_active:  # the member that it lacked may be reachable by now
            return False
        changes = self.hasher.changes()
        for each in self.rounds.values():
            # A member that was slow may only have paused, and tries again later.
            is_final = self.is_complete(each) and SLOW not in self.result(each).skipped.values()
            if each.changes == changes and is_final and len(each.answers) > 1:
                self._compared = changes
        return self._compared == changes

    def _obstacle(self, node: int) -> str:
        if node == self._node.id:
            return ""
        problem = self._hooks.problem(node)
        if problem and not is_quarantined(problem):
            return f"{UNREACHABLE}: {problem}"
        return ""

    def _round(self, index: int) -> Round:
        each = self.rounds.setdefault(index, Round(index, self._now()))
        if len(self.rounds) > _KEPT_ROUNDS:
            del self.rounds[min(self.rounds)]
        return each

    def _at_entry(self, index: int, number: int, reason: int) -> Steps:
        if index <= self._stored_at_start:  # nobody waits for this answer any more
            return
        each = self._round(index)
        each.number, each.changes = number, self.hasher.changes()
        if self._ready_at < math.inf:  # else the entry may be from before this start
            self._began_at = self._now()
        if not reason & Reason.REQUESTED and not self._compares_unasked():
            self._tell(Hashed(index, problem=IGNORES))
        else:
            yield from self.hasher.at_entry(index, reason)

    def _note_own_part(self, found: StateComparison) -> None:
        """A few skips are normal, as during an upgrade. A series needs attention."""
        own = self._node.id
        reason = found.skipped.get(own)
        if reason is None and len(found.compared) > 1:
            self.compared_index, self.not_compared, self._skips = found.index, None, 0
        elif found.skipped and found.index > self._skipped_index:
            other, theirs = min(found.skipped.items())
            of_other = f"node {other} was left out, since {with_remedy(theirs)}"
            self.not_compared = with_remedy(reason) if reason else of_other
            self._skipped_index = found.index
            self._skips += 1
            # Large states are tried so seldom that a long series would take hours.
            is_large = not {CHANGING, SLOW}.isdisjoint(found.skipped.values())
            limit = 2 if is_large else _SKIPS_TO_WARN
            level = logging.WARNING if self._skips == limit else logging.INFO
            text = "node %d is not compared at index %d: %s"
            logger.log(level, text, own, found.index, self.not_compared)

    def _tell(self, answer: Hashed) -> None:
        if self._quarantine.is_active and not answer.problem:
            answer = structs.replace(answer, problem=QUARANTINED)
        self.receive(self._node.id, answer)
        for peer in self._node.members.nodes:
            if peer != self._node.id:
                self._peers.send(peer, answer)
