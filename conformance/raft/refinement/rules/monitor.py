"""Passes each event of a run to the rules of this folder. They raise WrongEvent."""

from collections.abc import Mapping
from math import inf

from ionian.conformance.oracles.elections import RESTARTS
from ionian.conformance.oracles.promises import Promises
from ionian.conformance.raft.refinement.auxiliary_events import Refusal
from ionian.conformance.raft.refinement.mapping import View
from ionian.conformance.raft.refinement.numbering import Numbering
from ionian.conformance.raft.refinement.origin import Origin
from ionian.conformance.raft.refinement.rules.candidates import Candidates
from ionian.conformance.raft.refinement.rules.flow_control import Flow, check_sizes
from ionian.conformance.raft.refinement.rules.leases import Lease
from ionian.conformance.raft.refinement.rules.members import Changes
from ionian.conformance.raft.refinement.rules.options import Options
from ionian.conformance.raft.refinement.rules.peer_state import KINDS, READ_FROM, Belief, Beliefs
from ionian.conformance.raft.refinement.rules.queries import RaftQueries
from ionian.conformance.raft.refinement.rules.reads import Acknowledgements, Reads
from ionian.conformance.raft.refinement.rules.removal_contexts import (
    REMOVAL_ANSWER,
    REMOVAL_QUESTION,
)
from ionian.conformance.raft.refinement.rules.replies import Replies
from ionian.conformance.raft.refinement.rules.status import check_status
from ionian.conformance.raft.refinement.rules.timers import ElectionTimer
from ionian.conformance.raft.refinement.rules.transfers import Transfers
from ionian.conformance.raft.refinement.rules.votes import Votes
from ionian.impl.host import RaftHost, events
from ionian.impl.raft import Entries, LeadershipMoves, Raft, Ready
from ionian.impl.raft.messages import (
    AppendReply,
    Message,
    Proposal,
    ReadReply,
    ReadRequest,
    RequestVote,
    TimeoutNow,
)
from ionian.model_check.shared.given_steps.run import Run
from ionian.spec.raft import Role

OPTIONAL_CHECKS = {
    **{kind: f"beliefs about {kind}, which no node showed in {READ_FROM[kind]}" for kind in KINDS},
    RESTARTS: f"{RESTARTS}, which no node showed in `election_elapsed`",
}
"""The checks that a rename turns off, each with its caveat for the report."""

_WRITES = (events.BeginWrite, events.FinishWrite)
_PROPOSALS = (events.Propose, events.ProposeBatch)
_CALLS = (*_PROPOSALS, events.Transfer, events.ChangeMembers)
_STARTS = (events.Restart, events.Resume)
_SHOW_STATUS = frozenset({events.Tick, *_STARTS})


class Rules:
    """The state that the rules keep for a whole run."""

    def __init__(self, run: Run, hosts: Mapping[int, RaftHost], is_variant: bool = False) -> None:
        self.is_variant = is_variant
        """A variant may give `leader` or `quorum` another meaning, so its queries are unchecked."""
        self.promises = Promises()
        origin = Origin.of(next(iter(hosts.values())).disk.storage)
        self.beliefs = Beliefs(run, self.promises, Numbering(hosts), origin)
        self.changes = Changes(hosts, self.promises)
        self.reads = Reads(run, hosts, origin)


class NodeMonitor:
    """Monitors one incarnation of a node."""

    def __init__(self, rules: Rules, host: RaftHost, node: Raft, view: View) -> None:
        self._rules = rules
        self._host = host
        self._config = host.config
        self._node = node
        self._view = view
        self._change = rules.changes.up_to(view.last_term, view.last_index)
        self._belief: Belief | None = None
        self._lease = Lease(host.config)
        self.timer = ElectionTimer(
            host.config, node, self._change, rules.beliefs.shown, rules.promises
        )
        self.options = Options(host, node, rules.promises)
        self._candidates = Candidates(host.config, rules.promises)
        self._votes = Votes(node, rules.promises)
        self._answers = Replies(host.id, rules.promises)
        self._queries = None
        if not rules.is_variant:
            self._queries = RaftQueries(host, rules.changes, rules.promises)
        self._begin_term(view)
        rules.reads.waiting[host.id].clear()

    def observe(self, event: events.Event, view: View, appended: Entries | None) -> Belief | None:
        """Check the node after an event. Returns its peer state if that has changed."""
        n, rules = event.host, self._rules
        before, self._view = self._view, view
        message = event.message if type(event) is events.Deliver else None
        watches_promises = rules.promises.are_watched
        if message is not None:
            rules.beliefs.receive(message, view)
            self._answers.receive(message)
        if type(event) not in _WRITES:
            self._follow_options(event, message, before, appended)
            if watches_promises:
                self._candidates.observe(event, before, view, self._change.members)
            if type(message) is RequestVote:
                self._votes.receive(message, view, self._change.members)
        if self._config.dynamic_members:
            self._follow_members(event, before, appended)
        if self._config.lease_ticks and event.now is not None:
            self._lease.observe(event.now, before, view)
        if watches_promises:
            self.timer.observe(event)
        if self._queries is not None:
            self._queries.observe(event, before, view, self._change)
        campaigns = view.current_term > before.current_term and view.role is Role.CANDIDATE
        if campaigns and self._config.pre_vote and type(message) is not TimeoutNow:
            rules.beliefs.check_pre_votes(n, view.current_term, self._change.members)
        if type(event) is events.Read:
            rules.reads.arrive(n, event.context)
        elif type(message) is ReadRequest and message.context != REMOVAL_QUESTION:
            rules.reads.arrive(n, message.context, message.sender)
        if view.role is Role.LEADER:
            self._follow_leader(event, before, message)
            self._follow_reads(event)
            if type(event) in _WRITES and view == before:
                return None  # the next event shows the same beliefs, and half of all are writes
        last, self._belief = self._belief, rules.beliefs.read(n, self._node)
        return None if self._belief == last else self._belief

    def compare_status(self, event: events.Event) -> None:
        """Check `status()`, after `observe` has seen a tick or a start. Other events are frequent.

        Call it last: the status of a node in a wrong state is wrong too, but says less about why.
        """
        if self._queries is not None and type(event) in _SHOW_STATUS:
            believed = {} if self._belief is None else self._belief.matches
            check_status(self._host, self._view, self._change, believed, self.flow.acknowledged)

    def hands_out(self, ready: Ready) -> None:
        """Check a Ready, after `observe` has seen its event."""
        watches_promises = self._rules.promises.are_watched
        if watches_promises:
            self._answers.hands_out(ready)
        self.options.hands_out(ready)
        if self._queries is not None:
            self._queries.hands_out(ready, self._view)
        if watches_promises:
            self._candidates.hands_out(ready)
            check_sizes(self._config, ready, self._rules.promises)
            if not self._rules.is_variant:  # it may have another rule for votes
                self._votes.hands_out(ready)
        if self._config.dynamic_members:
            for m in ready.messages + ready.messages_after_write:
                if type(m) is ReadReply and m.context == REMOVAL_ANSWER:
                    self._rules.changes.check_removal(m, self._view.commit_index)
        if watches_promises and self._view.role is Role.LEADER:
            sent, term = ready.messages + ready.messages_after_write, self._view.current_term
            asked = [m.receiver for m in sent if type(m) is TimeoutNow and m.term == term]
            self._transfers.hands_out(asked)
            self.flow.hands_out(ready)
            self.flow.check_heartbeats(self._change.nodes)

    def refuses(self, refusal: Refusal, after: View) -> None:
        """Check a call that the node has refused."""
        self.options.refuses(refusal, self._view, after)
        if type(refusal.request) is events.Campaign:
            self.timer.refuses_campaign()
        if self._queries is not None:
            self._queries.refuses(refusal, after, self._change)
        if isinstance(refusal.error, LeadershipMoves) and after.role is Role.LEADER:
            self._transfers.refuses(refusal.error.target)

    def _follow_options(
        self, event: events.Event, m: Message | None, before: View, appended: Entries | None
    ) -> None:
        if type(event) in _CALLS:
            self.options.accepts(event, before, self._change.members)
        elif type(event) is events.Read and event.now is not None and before.role is Role.LEADER:
            self.options.reads_by_lease(event.context, self._lease.left(event.now, before))
        if appended is not None and (type(event) in _PROPOSALS or type(m) is Proposal):
            self.options.takes_commands(event, appended, before)
            if not self._rules.is_variant:
                self._transfers.takes_commands()

    def _follow_leader(self, event: events.Event, before: View, m: Message | None) -> None:
        if before.role is not Role.LEADER:
            self._begin_term(before)
        elif type(m) is AppendReply:
            self.flow.receive(m)
            if m.success and m.term == self._view.current_term:
                self._acknowledgements.note(m.sender, m.match_index)
        elif not self._rules.promises.are_watched:
            return
        elif type(event) is events.Tick:
            self.flow.tick()
            self._transfers.tick()
            if self._host.writing is None and not self._host.has_work():
                self.flow.check_heartbeats(self._change.nodes)
        elif type(event) is events.Transfer:
            self._transfers.begin(event.target)
            self.flow.begins_transfer()
        # An idle leader has queued no TimeoutNow.
        if self._transfers.is_possible() and (self._host.writing or self._host.has_work()):
            self._transfers.compare(self.flow.acknowledged, self._view.last_index)

    def _begin_term(self, before: View) -> None:
        self.flow = Flow(self._config, self._view.current_term, self._rules.promises)
        self._acknowledgements = Acknowledgements(before.last_index)
        self._transfers = Transfers(self._config, self._change.members, self._rules.promises)

    def _follow_members(self, event: events.Event, before: View, appended: Entries | None) -> None:
        changes = self._rules.changes
        if appended is not None:
            changes.append(event.host, before, appended)
        change = changes.up_to(self._view.last_term, self._view.last_index)
        if change is not self._change:
            self._change = change
            self.timer.use(change)
            self._transfers.use(change.members)
            self.flow.changes_members(change.members.nodes)
        changes.check_used(event.host, change.members)
        if type(event) in (events.FinishWrite, events.Compact, *_STARTS):
            changes.check_applied(event.host)

    def _follow_reads(self, event: events.Event) -> None:
        reads, view = self._rules.reads, self._view
        reads.highest_commit = max(reads.highest_commit, view.commit_index)
        if not reads.waiting[event.host] and not self._config.lease_ticks:
            return
        self._acknowledgements.note(event.host, self._host.disk.storage.last_index())
        decided = self._acknowledgements.decided(self._change.members)
        if reads.waiting[event.host]:
            reads.highest_commit = max(reads.highest_commit, decided)
            left = -inf if event.now is None else self._lease.left(event.now, view, decided)
            reads.note_leader(event.host, view, self._change.members, left)
