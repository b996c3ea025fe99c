"""Says why an implementation of Raft diverges, if the spec allows its step with another effect.

The sentences are those of `ionian trace validate`.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from ionian.conformance.oracles.violation import Difference, wrong_message
from ionian.conformance.raft.refinement.mapping import View
from ionian.conformance.raft.refinement.origin import Origin
from ionian.conformance.raft.refinement.steps import NodeEvent
from ionian.impl.host.events import Deliver, Event
from ionian.impl.raft import messages
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.traces import raft_rules
from ionian.model_check.traces.raft_rules import NAMED
from ionian.model_check.traces.reasons import (
    Reason,
    accepts_stale,
    commit_falls,
    commits_otherwise,
    deletes_without_conflict,
    forgets_vote,
    keeps_conflict,
    term_falls,
    wrong_fields,
)
from ionian.spec.abstract.replicated_log import Entry
from ionian.spec.language import State
from ionian.spec.raft import AppendReply, Node, Role, VoteReply

Append = messages.AppendEntries | messages.InstallSnapshot

_MESSAGES = {
    "vote_requests": raft_rules.STATES_ITS_LOG,
    "vote_replies": NAMED["vote once per term"],
    "append_requests": raft_rules.ENTRIES_FROM_LOG,
    "append_replies": raft_rules.ACKNOWLEDGES_ITS_LOG,
}
"""The rule for the fields of a message, by the variable that holds it."""


def explain_differences(
    differences: Sequence[Difference],
    before: Run,
    by_spec: State,
    after: View,
    n: Node,
    event: Event,
    batch: Sequence[NodeEvent],
    origin: Origin,
) -> Reason | None:
    """The reason for the first difference that has one.

    Args:
        differences: Between the spec and the implementation.
        before: The run of the spec before the event.
        by_spec: The state of the spec after it.
        after: The node after it.
        n: The node.
        event: What happened.
        batch: The events at the node since its last disk write.
        origin: Where the spec's indexes begin. The reason has those, as the differences do.
    """
    if not differences:
        return None
    message = next((m for e in reversed(batch) if isinstance(m := e.message, Append)), None)
    is_delivered = isinstance(event, Deliver)
    wrong = _Wrong(before, by_spec, after.in_spec(origin), n, message, is_delivered, origin)
    if (stays := wrong.stays_candidate()) is not None:
        return stays
    if differences[0].variable in _MESSAGES and (why := wrong_message(str(n), differences)):
        return Reason(why, _MESSAGES[differences[0].variable])
    return next((reason for d in differences if (reason := wrong.reason(d)) is not None), None)


@dataclass(frozen=True)
class _Wrong:
    """A node whose state is wrong; the arguments are those of `explain_differences`."""

    before: Run
    by_spec: State
    after: View
    n: Node
    message: Append | None
    delivered: bool
    """Whether the event is the arrival of that message."""
    origin: Origin

    def stays_candidate(self) -> Reason | None:
        """The reason where a candidate ignores that its term has a leader."""
        m = self.message
        if m is None or self.after.role is not Role.CANDIDATE or m.term != self.after.current_term:
            return None
        return Reason(
            f"{self.n} must become follower: {self._this(m)} comes from the leader of "
            f"term {m.term}",
            raft_rules.CANDIDATE_YIELDS,
        )

    def reason(self, d: Difference) -> Reason | None:
        """What is wrong with one variable."""
        match d.variable:
            case "current_term" if self.after.current_term < (
                term := self.before.peek("current_term", self.n)
            ):
                return term_falls(str(self.n), term, self.after.current_term)
            case "current_term" if self.after.role is Role.CANDIDATE:
                why = (
                    f"{self.n} must start its election in term {self._by_spec('current_term')}, "
                    f"not {self.after.current_term}"
                )
                return Reason(why, raft_rules.BEGINS_AS_CANDIDATE)
            case "voted_for":
                return self._vote(d)
            case "log":
                return self._log(d)
            case "commit_index":
                return self._commit()
            case "vote_replies" if (
                isinstance(reply := d.implementation, VoteReply) and reply.vote_granted
            ):
                return forgets_vote(str(self.n), str(reply.candidate), reply.term)
            case "append_replies" if isinstance(m := self.message, messages.AppendEntries):
                sent, covered = d.implementation, self._last_index_of(m)
                if isinstance(sent, AppendReply) and sent.success and sent.match_index != covered:
                    wrong = [("match_index", covered, sent.match_index)]
                    why = wrong_fields(f"{self.n}'s AppendReply", wrong)
                    return Reason(why, raft_rules.ACKNOWLEDGES_ITS_LOG)
        return None

    def _vote(self, d: Difference) -> Reason | None:
        name, term = str(self.n), self._by_spec("current_term")
        if d.implementation is None:
            return forgets_vote(name, "itself" if d.spec == self.n else str(d.spec), term)
        if d.spec is None and d.implementation == self.before.peek("voted_for", self.n):
            return Reason(
                f"{name} must not keep its vote for {d.implementation} in the new term {term}",
                NAMED["vote once per term"],
            )
        return None

    def _log(self, d: Difference) -> Reason | None:
        m, name, first = self.message, str(self.n), d.position
        held: Sequence[Entry] = self.before.peek("log", self.n)
        right = self._by_spec("log")
        if m is None:
            return self._log_without_message(d, held)
        if m.term < self._by_spec("current_term"):
            return accepts_stale(name, self._this(m), m.term, self._by_spec("current_term"))
        if self.after.last_index < first <= right.last:
            agreeing = [
                i for i in range(first, min(len(held), right.last) + 1) if held[i - 1] == right[i]
            ]
            if agreeing:
                return deletes_without_conflict(name, agreeing[0], agreeing[-1], self._this(m))
            return Reason(
                f"{name} must store entry {first}: {self._this(m)} carries it",
                raft_rules.NEW_ENTRIES_ARE_STORED,
            )
        if first <= len(held) and (first > right.last or held[first - 1] != right[first]):
            return keeps_conflict(name, first, len(held), self._this(m))
        if (
            isinstance(m, messages.AppendEntries)
            and isinstance(d.implementation, tuple)
            and d.implementation
            and first <= right.last
        ):
            # The entry came after the last disk write.
            return keeps_conflict(name, first, first, self._this(m))
        return None

    def _log_without_message(self, d: Difference, held: Sequence[Entry]) -> Reason | None:
        """What a node did to its log by itself."""
        leads, right = self.after.role is Role.LEADER, self._by_spec("current_term")
        match d.implementation:
            case [] if d.position <= len(held):
                reason = deletes_without_conflict(str(self.n), d.position, len(held), "")
                return reason._replace(rule=raft_rules.LEADER_APPENDS_ONLY) if leads else reason
            case [Entry(term=term), *_] if leads and d.position > len(held) and term != right:
                why = f"{self.n}'s new entry {d.position} must have term {right}, not {term}"
                return Reason(why, raft_rules.ENTRIES_OF_ITS_TERM)
        return None

    def _commit(self) -> Reason | None:
        m, found, before = (
            self.message,
            self.after.commit_index,
            self.before.peek("commit_index", self.n),
        )
        if found < before:
            return commit_falls(str(self.n), before, found)
        if not isinstance(m, messages.AppendEntries):
            return None
        return commits_otherwise(
            str(self.n),
            found,
            self._by_spec("commit_index"),
            self._this(m),
            int(self.origin.position(m.leader_commit)),
            self._last_index_of(m),
        )

    def _last_index_of(self, m: messages.AppendEntries) -> int:
        return int(self.origin.position(m.prev_log_index + len(m.entries.terms)))

    def _by_spec(self, variable: str) -> Any:
        return getattr(self.by_spec, variable)[self.n]

    def _this(self, m: Append) -> str:
        kind = type(m).__name__
        return f"this {kind}" if self.delivered else f"the {kind} from n{m.sender}"
