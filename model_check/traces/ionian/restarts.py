"""Finds out what a crash has left on a node's disk.

This is the only choice in Ionian's format, and a bounded search decides it.

The disk has all lines that took effect, and some of those that waited for a write. It may also have
part of one more write: a vote, a term, or the first entries of an AppendEntries. A `start` shows
what was found. The spec has steps for crashes, which explain it. The last entry's index and term
identify the log, so every explanation leads to the same state.
"""

from collections.abc import Iterable, Iterator, Sequence

from ionian.model_check.traces.ionian.lines import Line, Message, Shown
from ionian.model_check.traces.ionian.steps import Steps
from ionian.model_check.traces.raft_rules import NAMED, STARTS_AS_FOLLOWER
from ionian.model_check.traces.reasons import short
from ionian.model_check.traces.verdict import TraceMismatch
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.raft import AppendEntries, Node, Role

MAX_TRIES = 3_000
"""The search tries at most this many explanations of one start."""


class LimitReached(Exception):
    """The search has reached its limit."""


class Restart:
    """Explains one `start` of a node that was running.

    Args:
        steps: Takes the steps.
        line: The `start`.
        lost: The node's lines that waited for a write, in order.
        unlogged: Messages that the node may have handled without a line, in the order of sending.
            Empty if writes are logged, because then every write has a line.
    """

    def __init__(
        self, steps: Steps, line: Line, lost: Sequence[Line], unlogged: Sequence[Message]
    ) -> None:
        self.steps, self.line, self.shown = steps, line, line.shown
        self.lost, self.unlogged = lost, unlogged
        self.node: Node = steps.nodes[line.node]
        self._tries = 0

    def explain(self) -> None:
        """Take the steps of the crash.

        Raises:
            TraceMismatch: No crash leaves what the line shows.
            LimitReached: No explanation within the limit does.
        """
        mark = self.steps.run.mark()
        with self.steps.trying():
            if any(map(self._leads_there, self._ways())):
                return
        # For the reason, assume that no pending line was written, not even in part.
        self.steps.run.back(mark)
        self._crash(None)

    def _ways(self) -> Iterator[AppendEntries | None]:
        """The AppendEntries that may have been written in part; None if there is none.

        Between these, the pending lines are taken as written, one by one.
        """
        lost = self.lost
        for survivors in range(len(lost) + 1):
            yield None
            yield from self._contain_the_last_entry(
                [line.message for line in lost[survivors:] if line.message is not None]
                or reversed(self.unlogged)
            )
            if survivors < len(lost):
                self.steps.explain(lost[survivors])
        yield from self._learn_commit_index()

    def _learn_commit_index(self) -> Iterator[None]:
        """Try each AppendEntries that may have left the commit index that was found.

        The request is taken as handled to its end.
        """
        run, least = self.steps.run, self.shown.commit_index
        if least <= run.peek("commit_index", self.node):
            return
        for request in [
            said
            for m in reversed(self.unlogged)
            if isinstance(said := self.steps.sent[m], AppendEntries) and said.leader_commit >= least
        ]:
            mark = run.mark()
            if run.take("handle_append_entries", self.node, request):
                yield None
            run.back(mark)

    def _leads_there(self, request: AppendEntries | None) -> bool:
        self._tries += 1
        if self._tries > MAX_TRIES:
            raise LimitReached(
                f"{MAX_TRIES:,} ways to explain what the crash left on the disk were tried, "
                "and none fits"
            )
        mark = self.steps.run.mark()
        try:
            self._crash(request)
        except TraceMismatch:
            self.steps.run.back(mark)
            return False
        return True

    def _contain_the_last_entry(self, handled: Iterable[Message]) -> Iterator[AppendEntries]:
        """The AppendEntries that may have left the last entry of the log that was found."""
        last, term = self.shown.last_log_index, self.shown.last_log_term
        for m in handled:
            request = self.steps.sent[m]
            if (
                isinstance(request, AppendEntries)
                and request.prev_log_index < last <= request.entries.last
                and request.entries[Index(last)].term == term
            ):
                yield request

    def _crash(self, request: AppendEntries | None) -> None:
        """Take the steps of a crash during a write.

        The crash left part of a request's entries, or a whole snapshot, on the disk.
        """
        run, n, shown = self.steps.run, self.node, self.shown
        covered = shown.snapshot_index or 0
        known = run.peek("commit_index", n)
        if (
            request is not None
            and request.prev_log_index == 0
            and covered == request.entries.last > run.peek("snapshot_index", n)
        ):
            self.steps.take("restore_in_silence", n, request)
        elif run.peek("snapshot_index", n) < covered:
            self.steps.take("compact", n, Index(covered))
        if request is not None and covered < request.entries.last:
            self.steps.take("store_in_silence", n, request, Index(shown.last_log_index))
        for entry in self.line.entries:
            self.steps.append(n, entry)
        if run.peek("role", n) is Role.LEADER and shown.last_log_index < len(run.peek("log", n)):
            self.steps.take("lose_unwritten", n, Index(shown.last_log_index))
        self._find_vote(shown)
        left = run.peek("commit_index", n)
        is_left = covered < shown.commit_index <= left
        stored = is_left and run.take("restart_with_commit_index", n, left)
        if not stored and (run.peek("role", n) is not Role.FOLLOWER or left > 0):
            self.steps.take("restart", n)
        if run.peek("commit_index", n) < run.peek("snapshot_index", n):
            self.steps.take("recall_snapshot", n)
        # The steps for a torn write forget the commit index, but the disk may have held it.
        if run.peek("commit_index", n) < shown.commit_index <= known:
            self.steps.propagation.learn(run, n, shown.commit_index)
        field = self.steps.wrong_field(n, shown)
        if field is not None:
            raise self._comes_up_with_another(field, known)

    def _comes_up_with_another(self, field: str, known_commit: int) -> TraceMismatch:
        """The mismatch for a state that differs from the one on the disk."""
        held, seen = (
            getattr(state, field) for state in (self.steps.state_of(self.node), self.shown)
        )
        if field == "voted_for":
            held, seen = self.steps.shown_node(held), self.steps.shown_node(seen)
        if field == "role":
            why = f"{self.steps.name(self.line.node)} must come up as follower, not as {seen}"
            return TraceMismatch("restart", f"role == {held}", why, rule=STARTS_AS_FOLLOWER)
        why = (
            f"{self.steps.name(self.line.node)} comes up with {field} {short(seen)}, "
            f"but its disk held {field} {short(held)}"
        )
        if field == "commit_index" and seen > known_commit:
            why = (
                f"{self.steps.name(self.line.node)} must not come up with commit_index {seen}: "
                f"it had learned of commits only up to entry {known_commit}"
            )
        elif field == "commit_index" and seen > self.shown.last_log_index:
            name, last = self.steps.name(self.line.node), self.shown.last_log_index
            why = f"{name} must not come up with commit_index {seen}: its log ends at entry {last}"
        return TraceMismatch(
            "restart",
            f"{field} == {short(held)}",
            why,
            rule="" if field == "commit_index" else NAMED["votes and terms survive a restart"],
        )

    def _find_vote(self, shown: Shown) -> None:
        """Take the step that explains a term or a vote that no line has shown."""
        run, n = self.steps.run, self.node
        vote = None if shown.voted_for is None else self.steps.nodes[shown.voted_for]
        if (run.peek("current_term", n), run.peek("voted_for", n)) == (shown.term, vote):
            return
        term, voted = run.peek("current_term", n), run.peek("voted_for", n)
        if (
            shown.term < term
            or (shown.term == term and voted is not None)
            or not self._may_be_found(shown.term, shown.voted_for)
        ):
            return  # the comparison reports it
        if vote is None:
            self.steps.take("adopt_term", n, Term(shown.term))
        else:
            self.steps.take("vote_in_silence", n, Term(shown.term), vote)

    def _may_be_found(self, term: int, voted_for: int | None) -> bool:
        """Whether the node, or a request to it, may have left this term and vote on its disk."""
        if self.steps.header.writes_logged:
            # A term may be written before the vote for it.
            return any(
                line.shown.term == term and voted_for in (None, line.shown.voted_for)
                for line in self.lost
            )
        asked = (
            m
            for m in self.unlogged
            if m.kind == "request_vote" and (m.term, m.source) == (term, voted_for)
        )
        return voted_for is None or voted_for == self.line.node or any(asked)
