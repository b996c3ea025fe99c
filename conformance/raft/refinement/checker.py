"""Checks a Raft cluster against `spec/raft_family/deployed_raft.py`, event by event.

A variant replaces that spec, and adds to the mapping (`variants.py`).
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache
from itertools import product
from operator import attrgetter
from typing import Any

from ionian.conformance.mappings.variants import Variant
from ionian.conformance.oracles.checker import CHECK_OFF, HUGE, RefinementChecker, Sent, WrongEvent
from ionian.conformance.oracles.checks import (
    liveness,
)
from ionian.conformance.oracles.commands import CommandCounts
from ionian.conformance.oracles.describe import describe_event
from ionian.conformance.oracles.from_the_proof import proof_readers
from ionian.conformance.oracles.invariant_sampling import FAILED, Sampler
from ionian.conformance.oracles.safety import MONITORED, NodeFacts, Safety
from ionian.conformance.oracles.search import Candidates
from ionian.conformance.oracles.violation import (
    Difference,
    EarlyMessage,
    RefinementViolation,
)
from ionian.conformance.raft.refinement import auxiliary_events, early_replies
from ionian.conformance.raft.refinement.comparison import Comparison
from ionian.conformance.raft.refinement.crashes import count_finished, explain_crash
from ionian.conformance.raft.refinement.mapped_steps import MappedSteps
from ionian.conformance.raft.refinement.mapping import (
    NodeState,
    View,
    entries_of,
    snapshot_index,
    view_of,
)
from ionian.conformance.raft.refinement.numbering import Numbering
from ionian.conformance.raft.refinement.origin import Origin
from ionian.conformance.raft.refinement.reasons import Append, explain_differences
from ionian.conformance.raft.refinement.rules.monitor import NodeMonitor, Rules
from ionian.conformance.raft.refinement.sendable_messages import UNMADE
from ionian.conformance.raft.refinement.steps import HANDLERS, NodeEvent, RaftSearch
from ionian.conformance.raft.refinement.translation import Translation
from ionian.conformance.raft.refinement.variants import TAKEN_BY_CHECKERS, load_variant
from ionian.impl.host import events
from ionian.impl.host.raft_host import RaftHost
from ionian.impl.raft import Config, Entries, Raft, Ready, members_in, messages
from ionian.language.values.context import activate
from ionian.model_check.shared.explaining.refusal import false_helpers
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.traces.raft_rules import CANDIDATE_YIELDS
from ionian.model_check.traces.reasons import Reason
from ionian.spec.abstract.replicated_log import Index, Term, Value
from ionian.spec.language import Protocol, Scope, Set
from ionian.spec.raft import Node, Role

ENDLESS = 100
"""After this many empty Readys in a row, the node is in a loop."""
_COMES_TO_REST = liveness("comes-to-rest", "A node that gets no input runs out of work.")
OF_OTHER_EVENTS = (
    "restart",
    "compact",
    "recall_snapshot",
    "vote_in_silence",
    "store_in_silence",
    "restore_in_silence",
    "lose_unwritten",
    "bootstrap",
    "begin_read",
    "confirm_read",
    "answer_read",
    "read_by_lease",
    "expire_lease",
)
"""The steps that only explain a start, a crash, a restart, a compaction, a read or a clock."""
_PARTS_OF_READY = attrgetter(*getattr(Ready, "__slots__", ()) or Ready.__dataclass_fields__)


@dataclass(slots=True)
class TrackedNode:
    """A node, and its events that the spec has not seen yet."""

    state: NodeState
    view: View
    """The node after its last event."""
    pending: list[NodeEvent] = field(default_factory=list)
    """The events since the last Ready."""
    writing: list[NodeEvent] = field(default_factory=list)
    """The events of the Ready that is being written. They count when the write has finished."""
    handed_out: tuple[Ready, View] | None = None
    """This Ready, and the node when it handed it out."""


class Checker(RefinementChecker):
    """Takes the steps of the spec for the events of a cluster.

    Create it before the first event. It compares both sides after each Ready, crash and restart.
    """

    search: RaftSearch

    def __init__(self, hosts: Mapping[int, RaftHost], variant: str = "") -> None:
        self.variant = load_variant(variant)
        numbering = Numbering(hosts)
        first = next(iter(hosts.values()))
        origin = Origin.of(first.disk.storage)
        run = _new_run(self.variant, len(hosts), first.config, numbering)
        for n in hosts if origin.term else ():
            run.assign("current_term", numbering.node(n), Term(origin.term))
        self.translation = Translation(lambda: run.peek("committed"), numbering, origin)
        self.mapped = MappedSteps(self.variant, run, self.translation)
        super().__init__(RaftSearch(run, self.translation, self.mapped), self.translation.legend)
        self.nodes = {n: _first_state(host, numbering, origin) for n, host in hosts.items()}
        self.comparison = Comparison(self.run, self.translation, self.nodes.values())
        self.rules = Rules(run, hosts, is_variant=bool(variant))
        self.reads, self.beliefs = self.rules.reads, self.rules.beliefs
        self.promises = self.rules.promises
        self.safety = Safety()
        self.sampler = Sampler("raft", hosts)
        if origin.last_index:
            self.sampler.moments = ()  # it evaluates the invariant for each index from 1 on
        self.command_counts = CommandCounts(messages.Proposal)
        self._empty = 0
        self._off: set[str] = set()
        self._tracked = {n: TrackedNode(s, s.view) for n, s in self.nodes.items()}
        self._monitors = {n: self._new_monitor(s) for n, s in self.nodes.items()}
        self._handlers: dict[type, Callable[[TrackedNode, Any], None]] = {
            events.BeginWrite: self._begin_write,
            events.FinishWrite: self._finish_write,
            events.Crash: self._crash,
            events.Restart: self._restart,
            events.Resume: self._restart,
            events.Compact: self._compact,
            events.Read: self._read,
            auxiliary_events.Refusal: self._refusal,
            auxiliary_events.NoSnapshot: self._no_snapshot,
            auxiliary_events.Offer: self._offer,
            auxiliary_events.StateOnDisk: self._state_on_disk,
            auxiliary_events.StateSaved: self._state_saved,
        }

    def __call__(self, event: events.Event) -> None:
        """Check the state after an event."""
        activate(self.run.protocol.context)  # another cluster may have run since the last event
        self.events += 1
        self.reads.observe(event)
        tracked = self._tracked[event.host]
        if not isinstance(event, (events.BeginWrite, events.FinishWrite)):
            self._empty = 0
        self.command_counts.batches.observe(event)
        try:
            self._handlers.get(type(event), self._queue)(tracked, event)
            self.command_counts.observe(event)
            if not self.safety.is_broken:
                self._monitors[event.host].compare_status(event)
        except WrongEvent as error:
            raise self._broken_rule(tracked, event, error) from None
        if self.safety.is_broken:
            self._explain(tracked, tracked.writing + tracked.pending)  # the spec may know the cause
            raise self.safety.violation(self.events, event)
        self.sampler(event)
        if self.variant.file:
            self._evaluate_clauses(tracked)

    def _evaluate_clauses(self, t: TrackedNode) -> None:
        """Note a clause of the variant that is false. That may be the fault of the clause."""
        host = t.state.host
        if host.node is None or t.pending or t.writing:
            return  # the spec has not seen this state
        if wrong := self.mapped.false_clause(host.id, host.node, t.view):
            self.sampler.findings.add(FAILED + wrong)

    @classmethod
    def prepare(cls) -> None:
        """Build the spec with each set of switches, and that of the proof's invariant."""
        for members, leases in product((False, True), repeat=2):
            Run(_spec(load_variant(""), 3, members, leases))  # a first run analyses the actions
        proof_readers().preload("raft")

    def records_in(self, message: messages.Message) -> Sent:
        """The messages of the spec that a node's message represents."""
        return [*self.translation.translate_all([message])]

    def covered(self) -> set[str]:
        """What was checked: kinds of beliefs, the monitor, and the invariant of the code."""
        return self.beliefs.shown | {MONITORED} | self.sampler.findings | self._off

    # --- Events

    def _queue(self, t: TrackedNode, event: events.Event) -> None:
        """Keep an event until its Ready counts. Until then, no other node can know of it."""
        node = _node(t.state.host)
        view = view_of(node)
        changed = view != t.view
        if changed:
            self._show_to_monitor(event.host, node, view)
        appended = None
        if view.role is Role.LEADER and view.last_index > t.view.last_index:
            appended = entries_of(node, t.view.last_index + 1, view.last_index)
            self._check_commands(event.host, view.current_term, appended)
        belief = self._monitors[event.host].observe(event, view, appended)
        m = event.message if type(event) is events.Deliver else None
        chosen = self.mapped.choose(event.host, node, view, m, changed)
        changed = changed or bool(chosen)
        if not changed and belief is None and type(m) not in HANDLERS:
            return
        written = (
            t.state.host.disk.storage.last_index()
            if view.commit_index > t.view.commit_index
            else None
        )
        t.pending.append(
            NodeEvent(self.events, event, view, changed, appended, belief, written, chosen)
        )
        t.view = view

    def _check_commands(self, n: int, term: int, appended: Entries) -> None:
        """Only empty entries and configurations are the leader's own."""
        for command in appended.commands:
            if command and members_in(command) is None:
                self.command_counts.append(n, (n, term), command)

    def _show_to_monitor(self, n: int, node: Raft, view: View) -> None:
        name = f"n{n}"
        known, last = self.safety.commit_index(name), min(view.commit_index, view.last_index)
        leads = view.role is Role.LEADER
        facts = view.current_term, leads, view.last_index, view.last_term, view.commit_index
        self.safety.see_state(name, NodeFacts(*facts))
        if known < last and (first := max(known + 1, node.log.first_index())) <= last:
            entries = entries_of(node, first, last)
            self.safety.see_committed(
                name, first, zip(entries.terms, entries.commands, strict=True)
            )

    def _read(self, t: TrackedNode, event: events.Read) -> None:
        committed = len(self.run.peek("committed"))
        self.reads.asked(event.context, t.state.origin.last_index + committed, event.host)
        self._queue(t, event)

    def _refusal(self, t: TrackedNode, event: auxiliary_events.Refusal) -> None:
        self._monitors[event.host].refuses(event, view_of(_node(t.state.host)))

    def _no_snapshot(self, _: TrackedNode, event: auxiliary_events.NoSnapshot) -> None:
        self._monitors[event.host].flow.lacks_snapshot()

    def _state_on_disk(self, t: TrackedNode, _: auxiliary_events.StateOnDisk) -> None:
        t.state.keeps_state = True

    def _state_saved(self, t: TrackedNode, _: auxiliary_events.StateSaved) -> None:
        t.state.saved = t.state.applied

    def _offer(self, t: TrackedNode, event: auxiliary_events.Offer) -> None:
        """The spec must allow the message, as if the leader had sent it."""
        if not event.messages:
            self._off.add(CHECK_OFF + UNMADE)
        mark = self._begin()
        self.search.send(t.state, event.messages)
        self._compare(t, mark, event, event.messages)

    def _begin_write(self, t: TrackedNode, event: events.BeginWrite) -> None:
        """A leader's Ready counts at once, because its AppendEntries leave at once.

        Any other Ready counts when it is on disk.
        """
        s, ready = t.state, t.state.host.writing
        assert ready is not None, "begin_write has queued a Ready"
        self._monitors[event.host].timer.hands_out(ready)
        self._queue(t, event)  # the node may do work in `ready`
        t.writing, t.pending, t.handed_out = t.pending, [], (ready, t.view)
        mark, leads = self._begin(), t.view.role is Role.LEADER
        # To the spec, an AppendEntries that waits for the write is one that the network delays.
        sent = event.messages + [m for m in ready.messages_after_write if isinstance(m, Append)]
        if leads or any(isinstance(m, Append) for m in sent):
            # A node that was deposed since its last Ready may still send what it made as leader.
            as_leader = [i for i, e in enumerate(t.writing, 1) if e.view.role is Role.LEADER]
            led = len(t.writing) if leads else max(as_leader, default=0)
            batch = [e for e in t.writing[:led] if not _waits_with_reply(e)]
            t.writing = [
                replace(e, view=t.writing[led - 1].view)
                for e in t.writing[:led]
                if _waits_with_reply(e)
            ] + t.writing[led:]
            self._explain(t, batch, event.messages)
            self.search.send(s, sent)
            self.reads.confirm(event.host)
        if leads:
            s.view, s.unwritten = t.view, ready.entries
            self._compare(t, mark, event, event.messages, batch)
        elif event.messages:
            self._check_early_messages(t, mark, event, ready)
        self._empty = 0 if any(_PARTS_OF_READY(ready)) else self._empty + 1
        if self._empty >= ENDLESS:
            raise WrongEvent(f"n{s.host.id} hands out empty Readys forever", _COMES_TO_REST)
        self.reads.check_answers(event.host, ready)
        self._monitors[event.host].hands_out(ready)

    def _check_early_messages(
        self, t: TrackedNode, mark: int, event: events.BeginWrite, ready: Ready
    ) -> None:
        """Check what a node that does not lead sends before its write."""
        s, sent, batch = t.state, event.messages, t.writing
        if early := early_replies.unexplained(self.search, sent):
            done = early_replies.count_without_writes(s, batch)
            t.writing = batch[done:]
            self._explain(t, batch[:done], sent + ready.messages_after_write)
            early_replies.acknowledge_written(self.search, s, t.writing, sent)
        if differences := self._of_messages(s, mark, sent):
            wrong = early_replies.unexplained(self.search, sent)
            worst = early_replies.worst_of(wrong, s, ready) if wrong else None
            note = str(worst or "")
            found = self._violation(t, mark, event, differences, note, batch=batch, sent=sent)
            found.unwritten = worst.lacks if worst else None
            raise found
        if early:
            self.promises.fail(str(EarlyMessage(early[0])), early_replies.REPLIES_WAIT)

    def _finish_write(self, t: TrackedNode, event: events.FinishWrite) -> None:
        """The last Ready is on disk, and its replies leave."""
        assert t.handed_out is not None, "a write has begun"
        s, batch, (ready, view) = t.state, t.writing, t.handed_out
        t.writing, t.handed_out = [], None
        mark = self._begin()
        self._explain(t, batch, event.messages)
        self.search.acknowledge(s, event.messages)
        s.view, s.unwritten = view, None
        self.search.approach_snapshot(s)
        self.comparison.note(s, ready.entries.first_index if ready.entries is not None else None)
        self._compare(t, mark, event, event.messages, batch)
        if wrong := self.comparison.applied(s, ready):
            raise self._violation(t, mark, event, note=wrong)
        if ready.committed is not None:
            for index, command in enumerate(ready.committed.commands, ready.committed.first_index):
                self.command_counts.commit(index, command)
        self._queue(t, event)

    def _crash(self, t: TrackedNode, event: events.Crash) -> None:
        """Everything that is not on disk is lost."""
        s = t.state
        batch, t.pending, t.writing, t.handed_out = t.writing, [], [], None
        mark = self._begin()
        s.unwritten = None
        if s.keeps_state or s.saved:
            self.search.keep_state(s)
        finished = count_finished(self.search, s, batch)
        self._explain(t, batch[:finished])
        explain_crash(self.search, s, batch[finished:])
        storage = s.host.disk.storage
        hard_state, last = storage.hard_state(), storage.last_index()
        covered = s.origin.last_index + int(snapshot_index(s))
        s.view = View(
            hard_state.current_term,
            hard_state.voted_for,
            Role.FOLLOWER,
            covered,
            last,
            storage.term(last),
        )
        s.commit_index = s.applied = covered
        self.comparison.note(s, 1)
        self._compare(t, mark, event, [], [e for e in batch if e.changed])

    def _restart(self, t: TrackedNode, event: events.Restart) -> None:
        """The node starts from its disk."""
        t.view = t.state.view = view_of(_node(t.state.host))
        self._show_to_monitor(event.host, _node(t.state.host), t.view)
        self._compare(t, self._begin(), event, [])
        self._monitors[event.host] = self._new_monitor(t.state)
        self._queue(t, event)

    def _new_monitor(self, s: NodeState) -> NodeMonitor:
        return NodeMonitor(self.rules, s.host, _node(s.host), s.view)

    def _compact(self, t: TrackedNode, event: events.Compact) -> None:
        mark = self._begin()
        self.search.approach_snapshot(t.state)
        self._compare(t, mark, event, [])
        self._queue(t, event)

    # --- Explaining and comparing

    def _begin(self) -> int:
        self.search.refusals.clear()
        return self.run.mark()

    def _explain(
        self, t: TrackedNode, batch: Iterable[NodeEvent], sent: Sequence[messages.Message] = ()
    ) -> None:
        for e in batch:
            if self.mapped.has_carriers:
                self.search.make_records(t.state.node, sent, is_last=False)
            mark = self.run.mark()
            self.search.explain(t.state, e, sent)
            self.comparison.note_written(t.state, e)
            found = self.comparison.of_event(t.state, e)
            if found and not self._explain_otherwise(t, e, mark, sent):
                raise self._violation(
                    t, mark, e.event, found, number=e.number, batch=[e], after=e.view
                )
            self.search.acknowledge_commit(t.state, e, sent)
            t.state.commit_index = e.view.commit_index
            try:
                if e.belief is not None:
                    self.beliefs.compare(t.state.host.id, e.belief)
                if e.written is not None and e.view.role is Role.LEADER:
                    self.beliefs.compare_own_copy(t.state.host.id, e.written)
            except WrongEvent as error:
                raise self._broken_rule(t, e.event, error, e.number) from None

    def _explain_otherwise(
        self, t: TrackedNode, e: NodeEvent, mark: int, sent: Sequence[messages.Message]
    ) -> bool:
        """Search for alternatives to the guessed steps. If there are none, restore the guess.

        New actions first get to extend the guess. A search from the beginning stops once the node's
        variables match, so it may omit the step that makes the reply.
        """

        def reach(without: Collection[str]) -> bool:
            return self.search.reach(
                lambda: not self.comparison.of_event(t.state, e),
                self._candidates(t, [e], e.view),
                t.state.node,
                without,
            )

        if reach(without=TAKEN_BY_CHECKERS):
            return True
        self.run.back(mark)
        if reach(without=OF_OTHER_EVENTS):
            return True
        self.search.refusals.clear()
        self.search.explain(t.state, e, sent)
        return False

    def _compare(
        self,
        t: TrackedNode,
        mark: int,
        event: events.Event,
        sent: Sequence[messages.Message],
        batch: Sequence[NodeEvent] = (),
    ) -> None:
        of_messages = self._of_messages(t.state, mark, sent)
        if differences := self.comparison.of_node(t.state) + of_messages:
            raise self._violation(t, mark, event, differences, batch=batch, sent=sent)

    def _of_messages(
        self, s: NodeState, mark: int, sent: Sequence[messages.Message]
    ) -> list[Difference]:
        if not self.mapped.has_carriers:
            return self.comparison.of_messages(mark, sent)
        self.search.make_records(s.node, sent, is_last=True)
        carried = [record for each in self.mapped.carried_by(sent) for record in each.records]
        return self.comparison.of_messages(mark, sent, carried)

    def _broken_rule(
        self, t: TrackedNode, event: events.Event, error: WrongEvent, number: int = 0
    ) -> RefinementViolation:
        self.search.refusals.clear()
        found = self._violation(t, self.run.mark(), event, note=str(error), number=number)
        found.variable, found.output = error.variable, error.output
        if error.rule:
            found.reason = Reason(str(error), error.rule)
        return found

    def _violation(
        self,
        t: TrackedNode,
        mark: int,
        event: events.Event,
        differences: Sequence[Difference] = (),
        note: str = "",
        *,
        number: int = 0,
        batch: Sequence[NodeEvent] = (),
        after: View | None = None,
        sent: Sequence[messages.Message] = (),
    ) -> RefinementViolation:
        """Describe an event that the spec does not allow.

        Afterwards the run is in the state before the event.
        """
        if self.search.is_brief:
            return RefinementViolation(self.events, note=note)
        s, view, reached = t.state, after or t.state.view, self.run.state
        steps = self.undo(mark)
        found = self.describe_violation(event, steps, differences, note)
        found.changes = self.comparison.changes(s, after, sent)
        found.reason = explain_differences(
            differences, self.run, reached, view, s.node, event, batch, s.origin
        )
        if not steps and not found.refusals:
            found.close = self.search.closest_steps(
                [d.variable for d in differences], self._candidates(t, batch, view), s.node
            )
        found.number = number or self.events
        found.since = [
            f"event {e.number}, {describe_event(e.event)}" for e in batch if e.event is not event
        ]
        found.false_helpers = [
            d for step in steps[-1:] for d in false_helpers(self.run.protocol, reached, step)
        ]
        if found.reason is not None and found.reason.rule == CANDIDATE_YIELDS:
            found.place = ""  # the last step, a timeout, was only a guess at how the node got there
        self.mapped.blame(found, sent)
        return found

    def _candidates(self, t: TrackedNode, batch: Sequence[NodeEvent], view: View) -> Candidates:
        """Arguments for other steps of a node."""
        received = [e.message for e in batch if e.message is not None]
        candidates: dict[type, list[object]] = {
            Node: [s.node for s in self.nodes.values() if s is not t.state],
            Term: [Term(view.current_term)],
            Index: [*sorted({*map(t.state.origin.position, (view.commit_index, view.last_index))})],
            Value: [
                self.translation.value(command)
                for e in batch
                if e.appended is not None
                for command in e.appended.commands[:1]
                if members_in(command) is None
            ],
        }
        for _, m in self.translation.translate_all(received):
            candidates.setdefault(type(m), []).append(m)
        return candidates


def _node(host: RaftHost) -> Raft:
    assert host.node is not None, "the node is up"
    return host.node


def _first_state(host: RaftHost, numbering: Numbering, origin: Origin) -> NodeState:
    return NodeState(
        host,
        numbering.node(host.id),
        view_of(_node(host)),
        commit_index=origin.last_index,
        applied=origin.last_index,
        numbering=numbering,
        origin=origin,
    )


@cache
def _spec(variant: Variant, nodes: int, members: bool, leases: bool) -> Protocol:
    spec = variant.tested
    switches = {"reads": 1, "members": int(members), "leases": int(leases)}
    sizes = dict.fromkeys(spec.sort_names(), HUGE) | {"node": nodes}
    return spec(Scope(**sizes, **switches))


def _new_run(variant: Variant, nodes: int, config: Config, numbering: Numbering) -> Run:
    """A run of the spec with the features that the nodes have."""
    run = Run(_spec(variant, nodes, config.dynamic_members, config.lease_ticks > 0))
    if config.dynamic_members:
        run.take("bootstrap", Set(numbering.node(n) for n in config.voters))
    return run


def _waits_with_reply(e: NodeEvent) -> bool:
    """Whether an event at a leader only produces a reply.

    It waits for the end of the write, because the reply does.
    """
    return not e.changed and type(e.message) not in (messages.AppendReply, messages.VoteReply)
