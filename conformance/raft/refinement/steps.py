"""Guesses which steps of the spec correspond to an event.

The guess starts from the message that the node received, and from the variables that the event
changed. It does not look at the code of the implementation. First comes the step that handles the
message, then whatever else leads to the node's state. Mapping functions choose some of these steps
(`mapped_steps.py`), and may put theirs before all others.
"""

from bisect import bisect_right
from collections.abc import Sequence
from dataclasses import dataclass, replace

from ionian.conformance.mappings.in_runs import Chosen
from ionian.conformance.oracles.search import StepSearch
from ionian.conformance.raft.refinement.mapped_steps import MappedSteps
from ionian.conformance.raft.refinement.mapping import OF_ROLES, NodeState, View, snapshot_index
from ionian.conformance.raft.refinement.rules.peer_state import Belief
from ionian.conformance.raft.refinement.translation import Translation
from ionian.impl.host.events import Deliver, Event
from ionian.impl.raft import Entries, members_in, messages
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.traces.ionian.late_messages import is_part_of
from ionian.model_check.traces.ionian.roles import steps_to_role
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import Set, Window
from ionian.spec.raft import AppendEntries, AppendReply, Node, Role, VoteReply

LEADER = Role.LEADER
HANDLERS: dict[type, str] = {
    messages.RequestVote: "handle_request_vote",
    messages.VoteReply: "handle_vote_reply",
    messages.AppendEntries: "handle_append_entries",
    messages.AppendReply: "handle_append_reply",
    messages.InstallSnapshot: "handle_append_entries",
}
"""The action of the spec for each kind of message."""


@dataclass(slots=True)
class NodeEvent:
    """An event at a node. Its steps are taken when its Ready counts."""

    number: int
    event: Event
    view: View
    """The node after the event."""
    changed: bool
    """Whether the event changed the node."""
    appended: Entries | None
    """The entries that a leader appended."""
    belief: Belief | None = None
    """What the node believes after the event, if that has changed."""
    written: int | None = None
    """If the event commits: the last index on the node's disk then."""
    chosen: Sequence[Chosen] = ()
    """The steps that the mapping functions have chosen for it."""

    @property
    def message(self) -> messages.Message | None:
        """The message that was delivered."""
        return self.event.message if type(self.event) is Deliver else None


class RaftSearch(StepSearch):
    """Takes the steps of the spec for the events at a node."""

    def __init__(self, run: Run, translation: Translation, mapped: MappedSteps) -> None:
        super().__init__(run)
        self.translation, self.mapped = translation, mapped
        self._position = translation.origin.position

    def explain(self, s: NodeState, e: NodeEvent, sent: Sequence[messages.Message] = ()) -> None:
        """Take the steps for one event.

        Args:
            s: the node.
            e: the event.
            sent: the messages that leave with the same Ready.
        """
        m = e.message
        if e.chosen:
            self._take_early_steps(s.node, e)
        if (
            m is not None
            and type(m) in HANDLERS
            and (translated := self.translation.translate(m)) is not None
        ):
            if type(m) is messages.InstallSnapshot and _is_outdated(m, e.view):
                self._answer_outdated_snapshot(s, e.view)
            elif self._needs_step(s.node, e, sent):
                self.take(HANDLERS[type(m)], s.node, translated[1])
        if e.changed:
            self.approach(s, e)

    def _take_early_steps(self, n: Node, e: NodeEvent) -> None:
        """The code adopts a message's term before it calls the handler, so the spec does too."""
        early, term = [step for step in e.chosen if step.is_early], e.view.current_term
        for step in sorted(early, key=lambda step: step.variable not in OF_ROLES):
            is_new = e.message and e.message.term == term > self.run.peek("current_term", n)
            if is_new and step.variable not in OF_ROLES:
                self.take("adopt_term", n, Term(term))
            self._take_chosen(n, step)

    # --- The step that handles a message. The spec takes it also where the node ignores the
    # message, if that adds only to what the spec knows.

    def _needs_step(self, n: Node, e: NodeEvent, sent: Sequence[messages.Message]) -> bool:
        run = self.run
        match m := e.message:
            case messages.RequestVote():
                return self._grants_vote(n, e, m, sent)
            case messages.AppendEntries():
                return self._takes_entries(n, e, m, sent)
            case messages.VoteReply():
                is_new = self.translation.node(m.sender) not in run.peek("votes_granted", n)
                return is_new and self._has_role(n, Role.CANDIDATE, m.term)
            case messages.AppendReply():
                known = run.peek("match_index", n, self.translation.node(m.sender))
                is_new = known < self._position(m.match_index)
                return is_new and self._has_role(n, LEADER, m.term)
        return True

    def _has_role(self, n: Node, role: Role, term: int) -> bool:
        return self.run.peek("role", n) is role and self.run.peek("current_term", n) == term

    def _grants_vote(
        self, n: Node, e: NodeEvent, m: messages.RequestVote, sent: Sequence[messages.Message]
    ) -> bool:
        # A denied vote conveys only the term.
        granted = VoteReply(Term(m.term), n, self.translation.node(m.sender), True)
        if granted in self.run.peek("vote_replies"):
            return False
        votes = e.changed and (e.view.current_term, e.view.voted_for) == (m.term, m.sender)
        return votes or ("vote_replies", granted) in self.translation.translate_all(sent)

    def _takes_entries(
        self, n: Node, e: NodeEvent, m: messages.AppendEntries, sent: Sequence[messages.Message]
    ) -> bool:
        if m.term != e.view.current_term:
            return False  # a refusal conveys only the term
        last = m.prev_log_index + len(m.entries.terms)
        reply = AppendReply(Term(m.term), n, True, self._position(last))
        if not e.changed and reply in self.run.peek("append_replies"):
            return False  # the step would change nothing
        # The node may have ignored the entries. Only lengths are compared after an event, so a
        # wrong guess would show too late.
        differs = last == e.view.last_index and m.entries.terms[-1:] not in ([], [e.view.last_term])
        return not differs or ("append_replies", reply) in self.translation.translate_all(sent)

    def _reply_with_commit_index(self, n: Node, view: View) -> AppendReply:
        return AppendReply(Term(view.current_term), n, True, self._position(view.commit_index))

    def _answer_outdated_snapshot(self, s: NodeState, view: View) -> None:
        reply = self._reply_with_commit_index(s.node, view)
        if reply not in self.run.peek("append_replies"):
            self._approach_role(s, view)
            self.take("acknowledge_committed", s.node)

    # --- Steps that lead to a view

    def approach(self, s: NodeState, e: NodeEvent) -> None:
        """Take the other steps that lead to the state after an event."""
        view, run, n = e.view, self.run, s.node
        chosen = [step for step in e.chosen if not step.is_early]
        for step in chosen:
            if step.variable in OF_ROLES:
                self._take_chosen(n, step)
        self._approach_role(s, view)
        if run.peek("role", n) is not view.role:
            return
        if e.appended is not None:
            for command in e.appended.commands:
                self._append(n, command)
        committed = self._position(view.commit_index)
        commits = view.role is LEADER and run.peek("commit_index", n) < committed
        if commits and s.host.config.lease_ticks and self._commits_own_entry(n, view):
            self._end_old_leases(n)
        for step in chosen:
            self._take_chosen(n, step)

    def _take_chosen(self, n: Node, step: Chosen) -> None:
        """Take a step unless its variable has the node's value. A commit may take several."""
        run = self.run
        if step.variable == "commit_index":
            while (before := run.peek("commit_index", n)) < step.value:
                self.take(step.action, n, *step.arguments)
                if run.peek("commit_index", n) <= before:
                    return
        elif not step.variable or run.peek(step.variable, n) != step.value:
            self.take(step.action, n, *step.arguments)

    def _append(self, n: Node, command: bytes) -> None:
        value, members = self.translation.value(command), members_in(command)
        if members is None:
            self.take("client_request", n, value)
            return
        self.translation.configurations.add(value)
        voters = Set(self.translation.node(voter) for voter in members.voters)
        self.take("change_members", n, value, voters, bool(members.old_voters))

    def _commits_own_entry(self, n: Node, view: View) -> bool:
        """Only then has a leader waited. A variant may let it learn of an earlier commit."""
        log = self.run.peek("log", n)
        committed = int(self._position(view.commit_index))
        return committed > len(log) or log[committed - 1].term == view.current_term

    def _end_old_leases(self, n: Node) -> None:
        """End the leases in a leader's log. `rules/leases.py` has checked that it has waited."""
        run = self.run
        for peer, term in run.peek("current_term").items():
            if run.peek("role", peer) is not LEADER or term >= run.peek("current_term", n):
                continue
            log = run.peek("log", n)
            last = bisect_right(log, term, key=lambda entry: entry.term)
            if last > run.peek("expired", peer) and log[last - 1].term == term:
                self.take("expire_lease", peer, Index(last))

    def _approach_role(self, s: NodeState, view: View) -> None:
        """Take the steps that lead to a term and a role."""
        for step in steps_to_role(
            self.run, s.node, view.current_term, view.role, view.voted_for == s.host.id
        ):
            self.take(*step)

    def approach_snapshot(self, s: NodeState) -> None:
        """Compact the log if there is a new snapshot on disk."""
        found = snapshot_index(s)
        if found > self.run.peek("snapshot_index", s.node):
            self.take("compact", s.node, found)

    def keep_state(self, s: NodeState) -> None:
        """The state machine survives a crash. To the spec, it is a snapshot."""
        s.kept = s.applied if s.keeps_state else s.saved
        if (kept := self._position(s.kept)) > self.run.peek("snapshot_index", s.node):
            self.take("compact", s.node, kept)

    # --- What a node sends

    def make_records(self, n: Node, sent: Sequence[messages.Message], *, is_last: bool) -> None:
        """Take the steps for the records that messages carry.

        A Ready does not say in which event a message was made, and a later event may disable its
        steps. So they are tried after each event, and only the last refusal counts.
        """
        run = self.run

        def has_all(records: Sequence[tuple[str, object]]) -> bool:
            return bool(records) and all(record in run.peek(name) for name, record in records)

        for steps, records in self.mapped.carried_by(sent):
            if has_all(records):
                continue
            mark, take = run.mark(), self.take if is_last else run.take
            for step in steps:
                take(step.action, n, *step.arguments)
            if not is_last and not has_all(records):
                run.back(mark)

    def send(self, s: NodeState, sent: Sequence[messages.Message]) -> None:
        """Take the steps for the AppendEntries and snapshots that a leader sends."""
        run, n = self.run, s.node
        for m in sent:
            translated = self.translation.translate(m)
            if (
                translated is None
                or not isinstance(append := translated[1], AppendEntries)
                or append in run.peek("append_requests")
            ):
                continue
            # The snapshot from which the nodes have started is like a heartbeat.
            if type(m) is messages.InstallSnapshot and append.entries.last:
                self.take("send_snapshot", n, append.entries.last)
                continue
            peer = self.translation.node(m.receiver)
            append = self._stronger(n, peer, append)
            self.translation.read_as(m, append)
            if append not in run.peek("append_requests"):
                if run.peek("next_index", n, peer) != append.prev_log_index + 1:
                    self.take("choose_next_index", n, peer, append.prev_log_index + 1)
                self.take("append_entries", n, peer, append.entries.last)

    def _stronger(self, n: Node, peer: Node, m: AppendEntries) -> AppendEntries:
        """The AppendEntries that the spec sends instead, which has at least the same effect.

        The leader may have made the message before it committed more. It may also send again what
        the receiver is known to hold. The receiver has that part of the leader's log on its disk,
        so leaving it out changes nothing.
        """
        log, match, committed = (
            self.run.peek("log", n),
            self.run.peek("match_index", n, peer),
            self.run.peek("commit_index", n),
        )
        if m.leader_commit < committed:
            m = replace(m, leader_commit=committed)
        prev, last = int(m.prev_log_index), int(m.entries.last)
        if not prev < match or not is_part_of(log, m):
            return m
        return replace(
            m,
            prev_log_index=match,
            prev_log_term=log[match - 1].term,
            entries=Window(Index, int(match), tuple(log[match:last])),
        )

    def acknowledge_commit(
        self, s: NodeState, e: NodeEvent, sent: Sequence[messages.Message]
    ) -> None:
        """A follower may answer entries before its commit index with that index, as in etcd."""
        m, view = e.message, e.view
        if type(m) is not messages.AppendEntries or m.prev_log_index >= view.commit_index:
            return
        reply = self._reply_with_commit_index(s.node, view)
        if m.term != view.current_term or reply in self.run.peek("append_replies"):
            return
        if ("append_replies", reply) in self.translation.translate_all(sent):
            self.take("acknowledge_committed", s.node)

    def acknowledge(self, s: NodeState, sent: Sequence[messages.Message]) -> None:
        """Find what the spec has acknowledged, if a follower acknowledges less than it holds."""
        replies, last = self.run.peek("append_replies"), len(self.run.peek("log", s.node))
        for m in sent:
            if type(m) is messages.AppendReply and m.success:
                reply = AppendReply(Term(m.term), s.node, True, self._position(m.match_index))
                if reply not in replies:
                    more = (
                        replace(reply, match_index=Index(i))
                        for i in range(int(reply.match_index) + 1, last + 1)
                    )
                    if (stronger := next((r for r in more if r in replies), None)) is not None:
                        self.translation.read_as(m, stronger)


def _is_outdated(m: messages.InstallSnapshot, view: View) -> bool:
    return m.term >= view.current_term and m.snapshot.last_index < view.commit_index
