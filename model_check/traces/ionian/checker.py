"""Checks a trace in Ionian's own format against `spec/raft_family/any_raft.py`.

This module follows the order of lines, pending writes, and sent messages.

A line takes effect when its state is on the node's disk. That is at once, or, if the trace logs
writes, with the `written` that covers the line. A leader's lines take effect with the `write`, or
with an AppendEntries before it, because its AppendEntries may leave while it writes (Ongaro's
dissertation, section 10.2.1).
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from operator import attrgetter
from types import MappingProxyType
from typing import Any, ClassVar

from ionian.model_check.traces.ionian.after_mismatch import deliver, take_as_given
from ionian.model_check.traces.ionian.before_the_trace import Past
from ionian.model_check.traces.ionian.commit_propagation import VOTE_KINDS
from ionian.model_check.traces.ionian.initial_disks import GivenDisk, impossible
from ionian.model_check.traces.ionian.late_messages import Leadership
from ionian.model_check.traces.ionian.lines import Header, Line, Message
from ionian.model_check.traces.ionian.messages import (
    MAKERS,
    beyond_commit_index,
    never_in_log,
    never_led,
    never_made,
    never_sent,
    wrong_values,
)
from ionian.model_check.traces.ionian.pending_lines import PendingLines
from ionian.model_check.traces.ionian.reasons import APPENDS
from ionian.model_check.traces.ionian.restarts import LimitReached, Restart
from ionian.model_check.traces.ionian.steps import HANDLERS, REPLY_KINDS, Steps
from ionian.model_check.traces.raft_rules import NAMED, REPLIES, TERM_RISES
from ionian.model_check.traces.reasons import short
from ionian.model_check.traces.verdict import Findings, InvalidLine, TraceMismatch, Verdict
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import Window
from ionian.spec.raft import AppendEntries, AppendReply

_on_disk = attrgetter("term", "voted_for", "last_log_index", "last_log_term", "snapshot_index")


class TraceChecker:
    """Explains the lines of one trace, in order.

    Args:
        header: The first line of the trace.
        given: The disks that are not empty when the trace begins.
        goes_on: Whether the check continues after an invalid line, and takes that line as given.
    """

    steps_class: ClassVar[type[Steps]] = Steps

    def __init__(
        self,
        header: Header,
        given: Mapping[int, GivenDisk] = MappingProxyType({}),
        goes_on: bool = False,
    ) -> None:
        self.header = header
        self.steps = self.steps_class(header, given)
        self.past = Past(self.steps, given)
        self.pending = [PendingLines() for _ in header.nodes]
        self._heard: set[tuple[str, int, int, int]] = set()
        """Received messages as (kind, receiver, sender, term).
        Each is stored a second time with term 0, for "any term".
        """
        self.unlogged: list[list[Message]] = [[] for _ in header.nodes]
        """The messages sent to each node.
        The node may have handled one and crashed before it wrote a line.
        """
        self._sent_at: dict[Message, int] = {}
        """The number of the line that first sent each message."""
        self._valid: int | None = None
        """The number of events before the first invalid line."""
        self.goes_on = goes_on
        self.invalid_lines: list[InvalidLine] = []

    def check(
        self, lines: Iterable[Line], refused: Callable[[], None] = lambda: None
    ) -> tuple[int, Findings]:
        """Check all lines. `refused` is called as soon as one is invalid.

        Returns the number of events, and the findings.
        """
        events = 0
        rest = iter(lines)
        verdict: Verdict = "valid"
        try:
            for line in rest:
                events += 1
                try:
                    self.take(line)
                except TraceMismatch as mismatch:
                    refused()
                    self._fails(line, mismatch)
            for pending in self.pending:
                # Unfinished writes at the end of the trace may succeed.
                self._explain_all(pending.take_all())
        except TraceMismatch:
            pass  # it is in the list
        except LimitReached as limit:
            self._note(TraceMismatch("restart", "", str(limit)))
            verdict = "undecided"
        if len(self.invalid_lines) > (verdict == "undecided"):
            verdict = "invalid"
            refused()
        valid = events if self._valid is None else self._valid
        return events + sum(1 for _ in rest), (verdict, valid, next(iter(self.invalid_lines), None))

    def _note(self, mismatch: TraceMismatch) -> None:
        """Add an invalid line to the list."""
        line = self.steps.line
        self.steps.run.back(self.steps.before)
        self.invalid_lines.append(
            InvalidLine(
                line.number, self.steps.name(line.node), mismatch, self.steps.describe(line.node)
            )
        )
        self._valid = line.position - 1 if self._valid is None else self._valid

    def _fails(self, line: Line, mismatch: TraceMismatch, message_only: bool = False) -> None:
        """Note an invalid line.

        If the check continues, take the line as given; else raise the mismatch.
        """
        if self.goes_on or not self.invalid_lines:
            self._note(mismatch)
        if not self.goes_on:
            raise mismatch
        if line.state is not None and not message_only:
            take_as_given(self.steps, line)
        elif line.message is not None:
            deliver(self.steps, line.message)

    @contextmanager
    def attempt(self, node: int) -> Iterator[None]:
        """A context for lines of one node, without logged writes. A mismatch undoes them all."""
        steps = self.steps
        mark, shown, sent = steps.run.mark(), steps.last_shown[node], len(steps.sent)
        led, commits = steps.led[node].copy(), steps.propagation.commits.copy()
        try:
            yield
        except TraceMismatch:
            steps.run.back(mark)
            steps.last_shown[node], steps.led[node], steps.propagation.commits = shown, led, commits
            steps.idle[node].clear()
            while len(steps.sent) > sent:
                self._sent_at.pop(steps.sent.popitem()[0], None)
            raise

    def _begin(self, line: Line) -> None:
        """Make `line` the line to which a mismatch refers."""
        self.steps.line, self.steps.before = line, self.steps.run.mark()
        self.steps.run.line = line.number

    def take(self, line: Line) -> None:
        """Check the next line. Raises TraceMismatch if it is invalid."""
        self._begin(line)
        pending = self.pending[line.node]
        if line.event == "start":
            self._start(line, pending)
        elif not pending.started:
            pending.started = True
            raise TraceMismatch(
                "init",
                "event == start",
                f"{self.steps.name(line.node)} has not started: its first line must be a `start`",
            )
        elif line.event == "write":
            self._explain_leader(pending)
            pending.begin_write()
        elif line.event == "written":
            if not pending.writing:
                why = (
                    f"{self.steps.name(line.node)} has no write in progress: "
                    "a `write` must come before this `written`"
                )
                raise TraceMismatch("written", "a write is under way", why)
            self._explain_all(pending.writing.popleft())
        elif line.event == "send":
            assert line.message is not None, "a send shows a message"
            self._send(line, line.message)
        else:
            if line.message is not None:
                try:
                    self._arrives(line.message)
                except TraceMismatch as mismatch:
                    self._fails(line, mismatch, message_only=True)
            if self.header.writes_logged and (
                pending or _on_disk(line.shown) != _on_disk(self.steps.last_shown[line.node])
            ):
                pending.waiting.append(line)
            else:
                self.steps.explain(line)
                self.past.check_leader(line)

    def _explain_all(self, lines: list[Line]) -> None:
        """Explain lines whose state is on the disk now."""
        for line in lines:
            self._begin(line)
            try:
                self.steps.explain(line)
                self.past.check_leader(line)
            except TraceMismatch as mismatch:
                self._fails(line, mismatch)

    def _explain_leader(self, pending: PendingLines) -> None:
        """Explain a leader's pending lines before they are written.

        This is sound: the leader's term and vote were on its disk before it asked for votes, and so
        was the log with which it won.
        """
        if pending:
            self._explain_all(pending.take_leading())

    # --- Starting

    def _start(self, line: Line, pending: PendingLines) -> None:
        shown, n = line.shown, self.steps.nodes[line.node]
        if not pending.started:
            pending.started = True
            if (fault := impossible(shown)) is not None:
                conjunct, why = fault
                raise TraceMismatch(
                    "init",
                    conjunct,
                    f"{self.steps.name(line.node)} starts for the first time with {why}",
                )
            if (field := self.steps.wrong_field(n, shown)) is not None:
                wanted = short(getattr(self.steps.state_of(n), field))
                raise TraceMismatch(
                    "init",
                    f"{field} == {wanted}",
                    f"{self.steps.name(line.node)} must start with {field} {wanted}",
                )
            self.steps.remember(line.node, shown)
            self.past.check_start(line)
            return
        lost = pending.take_all()
        pending.writing.clear()
        count = len(self.invalid_lines)
        counted = self._try_lost(lost)
        self._begin(line)
        if len(self.invalid_lines) > count:
            take_as_given(self.steps, line)  # what follows from invalid lines is not compared
        else:
            Restart(self.steps, line, lost, self.unlogged[line.node]).explain()
            self._check_kept(line, lost, counted)
        self.steps.led[line.node] = {}
        self.steps.idle[line.node].clear()
        self.steps.remember(line.node, shown)

    def _try_lost(self, lost: list[Line]) -> tuple[int, int]:
        """Check the lines that a crash undoes.

        Returns index and term of the last entry whose commit needed the node's own copy.
        """
        counted = 0, 0
        with self.steps.undone():
            for line in lost:
                self._explain_all([line])
                if line.shown.role == "leader":
                    index = int(self.steps.run.peek("counted", self.steps.nodes[line.node]))
                    counted = max(counted, (index, line.shown.term))
        return counted

    def _check_kept(self, line: Line, lost: list[Line], counted: tuple[int, int]) -> None:
        """Check that what a node counted for a commit or an election is on its disk.

        A crash undoes lines, but neither a commit nor an election.
        """
        shown, name = line.shown, self.steps.name(line.node)
        index, term = counted
        if index and (shown.last_log_term, shown.last_log_index) < (term, index):
            why = (
                f"{name} comes up without entry {index} of term {term}, but it counted itself when "
                "it committed that entry"
            )
            raise TraceMismatch(
                "lose_unwritten",
                "self.counted[n] <= last",
                why,
                rule=NAMED["leader counts what it has written"],
            )
        won = ("leader", shown.term, line.node)
        if shown.voted_for is not None or all(
            (w.shown.role, w.shown.term, w.shown.voted_for) != won for w in lost
        ):
            return
        voters = {
            p
            for p in range(len(self.pending))
            if Message("vote_reply", p, line.node, shown.term, (True,)) in self.steps.sent
        }
        if voters and not any(
            quorum <= voters for quorum in self.steps.quorums(self.steps.nodes[line.node])
        ):
            why = (
                f"{name} comes up without its vote of term {shown.term}, but it counted that vote "
                "when it became leader"
            )
            raise TraceMismatch(
                "restart",
                f"voted_for == {name}",
                why,
                rule=NAMED["votes and terms survive a restart"],
            )

    # --- Messages

    def _arrives(self, m: Message) -> None:
        if m.kind not in REPLY_KINDS:
            self._heard |= {(m.kind, m.target, m.source, 0), (m.kind, m.target, m.source, m.term)}
        if m not in self.steps.sent:
            if self.past.has_made(m):
                deliver(self.steps, m)
                return
            if not self.pending[m.source].started:
                why = (
                    f"no matching send: {self.steps.name(m.source)} has no line before this one. "
                    "Join the files of all nodes with `ionian trace merge`"
                )
                raise TraceMismatch(HANDLERS[m.kind], "message in sent", why)
            raise never_sent(self.steps, m, self._sent_at)

    def _send(self, line: Line, m: Message) -> None:
        """Check a sent message. The spec's node must have created it, or creates it now."""
        if m.kind in APPENDS and self.pending[line.node]:
            self._explain_leader(self.pending[line.node])
            self._begin(line)
        is_repeated = (
            m in self._sent_at and m.kind != "install_snapshot" and self.steps.sent[m] is not None
        )
        if not is_repeated:
            self._check_new(line, m)
        if m.kind in VOTE_KINDS:
            self._note_commit_index(m)
        if not self.header.writes_logged:
            self.unlogged[m.target].append(m)

    def _note_commit_index(self, m: Message) -> None:
        """A message may carry its sender's commit index, although no line shows that field."""
        pending, known = self.pending[m.source].lines, self.steps.propagation.known_to_sender
        shown = pending[-1].shown if pending else self.steps.last_shown[m.source]
        known[m] = max(known.get(m, 0), shown.commit_index)
        # A leader's commit needs no write, so the receiver may hear of it before the next one.
        if pending and shown.commit_index > len(self.steps.run.peek("committed")):
            self._explain_leader(self.pending[m.source])

    def _check_new(self, line: Line, m: Message) -> None:
        """Check a message that is not in the spec's network for certain."""
        steps = self.steps
        if m.kind in REPLY_KINDS and not self.past.has_made(m):
            self._check_reply(m)
        said = steps.spoken(m)
        if m.kind == "install_snapshot":
            said = self._send_snapshot(m)
        elif isinstance(said, AppendEntries) and said not in steps.run.peek("append_requests"):
            self._append_entries(m, said)
        elif said is None:
            self._check_term(line, m)  # a refusal: it says nothing but the term
        if said is not None:
            self._check_made(line, m, said)
        steps.sent[m] = said
        self._sent_at.setdefault(m, line.number)

    def _append_entries(self, m: Message, said: AppendEntries) -> None:
        """Check that the leader can create an AppendEntries now, or could earlier in its term."""
        n, run = self.steps.nodes[m.source], self.steps.run
        mark = run.mark()
        if run.take(
            "send_any_entries", n, said.prev_log_index, said.entries.last, said.leader_commit
        ) and said in run.peek("append_requests"):
            return
        run.back(mark)
        leadership = self._leadership(m)
        if not leadership.may_send(said):
            raise never_in_log(self.steps, m, said, leadership)
        run.add("append_requests", said)

    def _leadership(self, m: Message) -> Leadership:
        """What the sender had as leader of the message's term.

        Raises TraceMismatch if it has not led that term since its last start.
        """
        found = self.steps.led[m.source].get(m.term)
        if found is None:
            raise never_led(self.steps, m)
        return found

    def _send_snapshot(self, m: Message) -> AppendEntries:
        """Check a snapshot.

        In the spec, a snapshot is an AppendEntries with all entries up to a committed index.
        """
        n, run = self.steps.nodes[m.source], self.steps.run
        last_index, last_term = m.said
        now = self.steps.state_of(n)
        shared = now.term == m.term and now.role != "leader"
        leadership = self.steps.holdings(n) if shared else self._leadership(m)
        log = leadership.held[: min(last_index, leadership.last)]
        if last_index > leadership.commit_index:
            raise beyond_commit_index(self.steps, m, leadership.commit_index)
        if not log or log[-1].term != last_term:
            raise wrong_values(
                self.steps,
                m,
                "send_snapshot",
                {"last_included_term": log[-1].term if log else 0},
                {"last_included_term": last_term},
            )
        said = AppendEntries(
            Term(m.term), n, Index(0), Term(0), Window(Index, 0, tuple(log)), Index(last_index)
        )
        if not run.take(
            "share_snapshot" if shared else "send_snapshot", n, Index(last_index)
        ) or said not in run.peek("append_requests"):
            run.add("append_requests", said)
        return said

    def _check_term(self, line: Line, m: Message) -> None:
        """Check a refusal.

        It promises nothing, so it may leave before the write. But some node must have written the
        term that it names.
        """
        steps, name = self.steps, self.steps.name(m.source)
        pending = self.pending[line.node].lines
        own = (
            pending[-1].shown.term
            if pending
            else steps.run.peek("current_term", steps.nodes[m.source])
        )
        if m.term > own:
            why = (
                f"{name} must not send this {m.kind} of term {m.term}: "
                f"it has reached only term {own}"
            )
            raise TraceMismatch(MAKERS[m.kind][0], f"message.term <= {own}", why, rule=TERM_RISES)
        if all(m.term > steps.run.peek("current_term", n) for n in steps.nodes):
            early = self._too_early(line, m, MAKERS[m.kind][0], f"message.term <= {own}")
            assert early is not None, (
                "without waiting lines, the sender itself has written the term"
            )
            raise early

    def _check_reply(self, m: Message) -> None:
        """Raise TraceMismatch if a node replies without a request.

        Most replies in the spec have no receiver, so the spec cannot check this.
        """
        # A promise goes to the leader of its term, a mere term to the sender of any request.
        term = 0 if self.steps.spoken(m) is None else m.term
        kinds = APPENDS if m.kind == "append_reply" else ("request_vote",)
        if not any((kind, m.source, m.target, term) in self._heard for kind in kinds):
            of_term = f" of term {term}" if term else ""
            source, target = self.steps.name(m.source), self.steps.name(m.target)
            why = (
                f"{source} must not send {m.kind} to {target}: "
                f"it has received no {' or '.join(kinds)}{of_term} from {target}"
            )
            raise TraceMismatch(MAKERS[m.kind][0], "message.to has asked", why, rule=REPLIES)

    def _check_made(self, line: Line, m: Message, said: Any) -> None:
        """Raise TraceMismatch unless the spec's node has made this message, or a stronger one."""
        action, variable, _ = MAKERS[m.kind]
        run, n = self.steps.run, self.steps.nodes[m.source]
        if said in run.peek(variable):
            return
        if m.kind in ("request_vote", *REPLY_KINDS) and self.past.has_made(m):
            run.add(variable, said)
            return
        if isinstance(said, AppendReply):
            if run.take("acknowledge_less", n, said.match_index) and said in run.peek(variable):
                return
            if self._changed_nothing(line, m, said):
                run.add(variable, said)
                return
        raise self._too_early(line, m, action, f"message in self.{variable}") or never_made(
            self.steps, m, said
        )

    def _changed_nothing(self, line: Line, m: Message, said: AppendReply) -> bool:
        """Whether a reply acknowledges only what was on the disk before the pending lines."""
        n, run = self.steps.nodes[m.source], self.steps.run
        before = self.steps.state_of(n)
        for asked in (w.message for w in reversed(self.pending[line.node].lines)):
            if (
                asked is not None
                and asked.kind == "append_entries"
                and (asked.source, asked.term) == (m.target, m.term)
            ):
                with self.steps.undone():
                    run.take("handle_append_entries", n, self.steps.sent[asked])
                    after = self.steps.state_of(n)._replace(commit_index=before.commit_index)
                    if after == before and said in run.peek("append_replies"):
                        return True
        return False

    def _too_early(
        self, line: Line, m: Message, action: str, conjunct: str
    ) -> TraceMismatch | None:
        """The mismatch for a message that leaves before its contents are on the sender's disk.

        Returns None if the sender has no pending lines.
        """
        pending, name = self.pending[line.node], self.steps.name(line.node)
        waiting = pending.lines
        if not waiting:
            return None
        why = (
            f"{name} must not send this {m.kind} to {self.steps.name(m.target)} yet: "
            f"{name}'s lines from {waiting[0].number} on are not on its disk"
        )
        return TraceMismatch(action, conjunct, why, rule=NAMED["promises wait for the disk"])
