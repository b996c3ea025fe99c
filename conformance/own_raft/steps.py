"""Finds the steps of the spec for each event of one node.

Most events are one line of a trace, and the lines of their messages. But a node may await a lock or
a disk, so a request may take effect in a later event, and several may in one. To the spec, these
are late messages. The replies tell which they were. A wrong guess cannot accept a wrong node,
because the spec takes each step.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

from ionian.conformance.oracles.describe import describe_message
from ionian.conformance.own_raft.unwritten import Unwritten
from ionian.conformance.own_raft.values import Moment, Sent
from ionian.model_check.traces.ionian.checker import TraceChecker
from ionian.model_check.traces.ionian.lines import Line, Message, Shown, ShownEntry
from ionian.model_check.traces.ionian.reasons import APPENDS
from ionian.model_check.traces.ionian.steps import HANDLERS, REPLY_KINDS
from ionian.model_check.traces.raft_rules import COMMIT_RISES, LOG_FROM_LEADER
from ionian.model_check.traces.reasons import commit_falls
from ionian.model_check.traces.verdict import TraceMismatch
from ionian.spec.abstract.replicated_log import Entry

_REPLY_TO = {"request_vote": "vote_reply", "append_entries": "append_reply"}


class AmbiguousOrder(Exception):
    """A node has done several things in one event, and no order that was tried explains them."""


class _Inbox:
    """The requests that a node has received, and may not have answered yet."""

    def __init__(self) -> None:
        self.waiting: list[Message] = []
        self._owed = Counter[tuple[str, int]]()

    def update(self, received: Message | None, now: Moment) -> None:
        """A refusal does not say what it answers, so requests stay until all are answered."""
        if received is not None and received.kind in _REPLY_TO:
            self._owed[_REPLY_TO[received.kind], received.source] += 1
            if received not in self.waiting:
                self.waiting.append(received)
        for reply in _replies(now):
            self._owed[reply.kind, reply.target] = max(0, self._owed[reply.kind, reply.target] - 1)
        self.waiting = [
            m
            for m in self.waiting
            if m.term >= now.shown.term and self._owed[_REPLY_TO[m.kind], m.source]
        ]

    def granted_by(self, reply: Message) -> list[Message]:
        """The requests to which a reply may say yes."""
        asked = [m for m in self.waiting if _answers(reply, m) and m.term == reply.term]
        if reply.kind == "append_reply":
            asked = [m for m in asked if m.said[0] + len(m.said[2]) == reply.said[1]]
        return asked if reply.said[0] else []


class FollowedNode:
    """Tracks one node in the spec. `number` identifies the current event."""

    def __init__(self, trace: TraceChecker, position: int) -> None:
        self._trace, self._steps, self._run = trace, trace.steps, trace.steps.run
        self._position, self._node = position, trace.steps.nodes[position]
        self._name = trace.steps.name(position)
        self.number = 0
        self.last = Moment(trace.steps.last_shown[position], [], ())
        self._entries: list[Entry] = []
        """The last log in terms of the spec."""
        self._inbox, self._unwritten = _Inbox(), Unwritten(self.last)

    def start(self, now: Moment) -> None:
        """The node comes up. Raises TraceMismatch."""
        # The disk holds nothing that the checker has not seen.
        self._trace.unlogged[self._position].clear()
        # In the spec, only a snapshot tells a node after a crash what is committed.
        snapshot = self._run.peek("snapshot_index", self._node)
        covered = now.shown.commit_index and max(now.shown.commit_index, snapshot)
        with self._trace.attempt(self._position):
            if self._unwritten.is_lost_in(now):
                known = min(self._run.peek("commit_index", self._node), len(now.log))
                earlier = now.shown._replace(role="follower", commit_index=known)
                self._steps.assign(self._node, earlier, [*map(self._steps.entry, now.log)])
            shown = now.shown._replace(commit_index=covered, snapshot_index=covered or None)
            self._line("start", shown, now.log)
            self._entries = self._compared_log(now)
        self.last, self._inbox, self._unwritten = now, _Inbox(), Unwritten(now)

    def follow(self, now: Moment, received: Message | None, parts: Iterable[Moment]) -> None:
        """Take the steps of an event. Raises TraceMismatch or AmbiguousOrder.

        `parts` are the moments within the event, up to its end. They are read only if needed.
        """
        if not self._succeeds(partial(self._take, now, received)):
            self._take_parts(parts, received)
        self._inbox.update(received, now)

    def _take_parts(self, parts: Iterable[Moment], received: Message | None) -> None:
        failed: list[Moment] = []
        for part in parts:
            # A part may show a state that is half changed. Then it belongs to the next one.
            moment = replace(part, sent=[*failed[-1].sent, *part.sent]) if failed else part
            is_explained = any(map(self._succeeds, self._explanations(moment, received)))
            failed = [] if is_explained else [*failed, moment]
        if not failed:
            return
        first = next((moment for moment in failed if moment.sent), failed[0])
        late = [reply for reply in _replies(first) if not (received and _answers(reply, received))]
        if late and first.sent[1:] and self._inbox.waiting:
            raise AmbiguousOrder
        with self._trace.attempt(self._position):
            self._take(first, self._cause(first, late, received))
        raise AmbiguousOrder

    def _cause(self, now: Moment, late: list[Message], received: Message | None) -> Message | None:
        """The request that a node has most likely handled, for the reason in the report."""
        waiting = self._inbox.waiting
        if late:
            asked = self._inbox.granted_by(late[0]) or [m for m in waiting if _answers(late[0], m)]
        elif received is not None or now.shown.role != "follower":
            asked = []
        elif now.shown.voted_for not in (None, self.last.shown.voted_for):
            asked = [m for m in waiting if m[:2] == ("request_vote", now.shown.voted_for)]
        else:
            asked = [m for m in waiting if m.kind in APPENDS and m.term == now.shown.term]
        return asked[0] if asked else received

    def _explanations(self, now: Moment, received: Message | None) -> Iterator[Callable[[], None]]:
        waiting = self._inbox.waiting
        yield partial(self._take, now, received)
        yield partial(self._take_in_turn, now, received, [])
        for m in waiting:  # it has had its effect, and its reply is yet to come
            yield partial(self._take_in_turn, now, m, [])
        for count in range(2, len(waiting) + 1):
            yield partial(self._take_in_turn, now, received, waiting[:count])

    def _succeeds(self, explanation: Callable[[], None]) -> bool:
        try:
            with self._trace.attempt(self._position), self._steps.trying():
                explanation()
        except TraceMismatch:
            return False
        return True

    # --- Several steps in one event

    def _take_in_turn(self, now: Moment, last: Message | None, unanswered: list[Message]) -> None:
        """Take the step behind each message that the node has sent, and then all others."""
        if self.last.shown.role != "follower" and now.shown.role != "leader":
            self._finish_leading(now)
        for m in (sent.shown for sent in now.sent if sent.shown is not None):
            state = self._steps.last_state(self._position)
            if m.kind in REPLY_KINDS:
                self._handle(self._inbox.granted_by(m))
            elif m.kind == "request_vote" and m.term > state.term:
                campaigns = state._replace(term=m.term, role="candidate", voted_for=self._position)
                self._line("step", campaigns, [])
        self._handle(unanswered)
        self._take(now, last)

    def _finish_leading(self, now: Moment) -> None:
        """Before a node steps down, it may have won, appended and committed."""
        before, log = self.last.shown, self.last.log
        log = log + [entry for entry in now.log[len(log) :] if entry[0] == before.term]
        last_term = log[-1][0] if log else 0
        leads = before._replace(role="leader", last_log_index=len(log), last_log_term=last_term)
        commits = leads._replace(commit_index=min(now.shown.commit_index, len(log)))
        for shown in (leads, commits):
            self._succeeds(partial(self._line, "step", shown, log))

    def _handle(self, requests: Iterable[Message]) -> None:
        self._steps.idle[self._position].clear()
        for m in requests:
            with suppress(TraceMismatch):
                self._steps.take(HANDLERS[m.kind], self._node, self._steps.sent[m])

    # --- One step

    def _take(self, now: Moment, received: Message | None) -> None:
        shown, known = now.shown, self.last.shown.commit_index
        # A leader that steps down may have sent AppendEntries before.
        leaves = [m for m in now.sent if _is_of_a_former_leader(m, shown)]
        self._send(leaves)
        if shown.commit_index < known:
            why = commit_falls(self._name, known, shown.commit_index).why
            raise TraceMismatch("", "", why, rule=COMMIT_RISES)
        self._line("step" if received is None else "receive", shown, now.log, received)
        entries = self._compared_log(now)
        self._send([m for m in now.sent if m not in leaves])
        self.last, self._entries = now, entries
        self._unwritten.see(now, int(self._run.peek("counted", self._node)))

    def _line(
        self, kind: str, shown: Shown, log: list[ShownEntry], received: Message | None = None
    ) -> None:
        new = log[len(self._run.peek("log", self._node)) :] if shown.role == "leader" else ()
        number = self.number
        self._trace.take(Line(number, number, kind, self._position, shown, received, tuple(new)))

    def _compared_log(self, now: Moment) -> list[Entry]:
        """A line shows only the last entry. This compares all."""
        own = self._entries if now.log is self.last.log else [*map(self._steps.entry, now.log)]
        wanted = self._run.peek("log", self._node)
        if own == wanted:
            return own
        index = next(i for i, (a, b) in enumerate(zip(own, wanted, strict=True)) if a != b)
        entry = self._steps.shown_entry(wanted[index])
        why = f"{self._name}'s entry {index + 1} must be {entry}, not {now.log[index]}"
        raise TraceMismatch("", "", why, rule=LOG_FROM_LEADER)

    def _send(self, sent: Sequence[Sent]) -> None:
        """Check messages that the node returned. No event shows them, so the reason does."""
        for m in sent:
            if m.shown is None:
                continue
            line = Line(self.number, self.number, "send", self._position, None, m.shown, ())
            try:
                self._trace.take(line)
            except TraceMismatch as mismatch:
                why = f"{mismatch.why}. The message is {describe_message(m)} to n{m.receiver}"
                raise TraceMismatch("", "", why, rule=mismatch.rule) from None


def _replies(now: Moment) -> list[Message]:
    return [m.shown for m in now.sent if m.shown is not None and m.shown.kind in REPLY_KINDS]


def _answers(reply: Message, request: Message) -> bool:
    return (reply.kind, reply.target) == (_REPLY_TO.get(request.kind), request.source)


def _is_of_a_former_leader(m: Sent, sender: Shown) -> bool:
    if m.shown is None or m.shown.kind not in APPENDS:
        return False
    return (sender.role, sender.term) != ("leader", m.shown.term)
