"""Checks a Multi-Paxos cluster against `spec/paxos_family/multi_paxos.py`, event by event.

`mapping.py` says what the spec sees of a node, and `conformance/paxos/acceptors.py` which steps
correspond to an event, and why that misses no bug. The spec models neither clients nor what a node
learns. So the checker demands more of a node:

- *A ballot is on disk before its Prepare leaves.* Otherwise the node could use the ballot again
  after a crash.
- *What a node reports as chosen is chosen*: the commit index of each message.
- *Commands are applied in the order of their slots, each once, none skipped*, and each is the one
  that was chosen. After a restart the state machine continues where it is, or starts again.
- *No command is chosen more often than it was sent* (`conformance/oracles/commands.py`).
- *A leader proposes each batch of a client whole and in order* (`conformance/oracles/batches.py`).
- *A read covers everything that was chosen when it arrived* (`conformance/oracles/reads.py`).
  A read by lease must be a step of the spec instead (`leases.py`).
- *Election timers and CheckQuorum keep their bounds* (`timers.py`).
- *What a caller may read agrees with the node's votes and messages* (`queries.py`).

In the spec a promise is one message for each slot of the scope, so a run starts with few slots.
When they are used up, its steps are taken again with twice as many. Slots are independent, so the
steps are still enabled.
"""

from collections.abc import Hashable, Iterable, Mapping, Sequence
from typing import Any

from ionian.conformance.mappings.variants import last_read
from ionian.conformance.multi_paxos.leases import Leases
from ionian.conformance.multi_paxos.mapping import (
    CheckedNode,
    Origin,
    SpecMessage,
    stored,
    translate,
)
from ionian.conformance.multi_paxos.queries import MultiPaxosQueries
from ionian.conformance.multi_paxos.timers import ElectionTimer
from ionian.conformance.multi_paxos.variants import CORE
from ionian.conformance.oracles.checker import HUGE, Cells, Sent, WrongEvent
from ionian.conformance.oracles.commands import CommandCounts
from ionian.conformance.oracles.describe import describe_ballot
from ionian.conformance.oracles.promises import Promises
from ionian.conformance.oracles.reads import LINEARIZABLE, Reads
from ionian.conformance.oracles.violation import EarlyMessage, Unwritten
from ionian.conformance.paxos.acceptors import PROMISE, VOTE, PaxosChecker, Step
from ionian.conformance.paxos.mapped_steps import MappedSteps
from ionian.conformance.paxos.translation import Translation
from ionian.impl.host import events
from ionian.impl.multi_paxos import NOOP, Commands, messages
from ionian.impl.multi_paxos import Run as RunOfSlots
from ionian.model_check.shared.given_steps.run import Run
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.consensus_log import Slot
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.language import IonianError
from ionian.spec.language import Step as TakenStep
from ionian.spec.paxos import Prepare
from ionian.spec.paxos_family.multi_paxos import Accept, LeaseGrant

SLOTS = 8
"""The number of slots in the spec at the start of a run."""
MAX_SLOTS = 1 << 17
"""A run is checked up to this slot."""
_GRANT = "vote_for_lease"
"""Steps of one ballot are taken in the order of their names, so this one follows the phases."""
_REPORTS = (messages.Accept, messages.Accepted, messages.Commit, messages.Behind)
"""These messages must have a `commit_index`, so that a rename cannot turn its check off."""


class Checker(PaxosChecker):
    """Takes the steps of the spec for the events of a cluster, from its first event on."""

    def __init__(self, hosts: Mapping[int, CheckedNode], variant: str = "") -> None:
        self._variant = last_read(CORE, variant)
        translation = Translation(list(hosts), next(iter(hosts.values())).config.quorums)
        self.slots, self.hosts = SLOTS, hosts
        storage = next(iter(hosts.values())).disk.storage
        self.origin = Origin(storage.max_bal, storage.log.commit_index)
        self._hosts_by_acceptor = {translation.acceptor(n): host for n, host in hosts.items()}
        self._has_leases = any(host.config.lease_ticks for host in hosts.values())
        if self._has_leases and not self._variant.tested.ir.switches:
            advice = "write `optional_parts = MultiPaxos.optional_parts` in its class"
            raise IonianError(f"{variant} has no leases; {advice}")
        super().__init__(self._empty_run(translation), translation, CheckedNode, Accept)
        if variant:
            self.mapped = MappedSteps(self._variant, self.run, translation, hosts)
        self._leases: Leases | None = None
        if self._has_leases:
            self._leases = Leases(hosts, self.search, translation, self.origin)
        self.reads = Reads(
            hosts,
            lambda some: any(q <= {*map(translation.acceptor, some)} for q in translation.quorums),
        )
        self._writing: dict[int, Sequence[RunOfSlots]] = {}
        """The votes that each node is writing."""
        no_ops = self.origin.last_slot
        self._chosen = [translation.value(NOOP)] * no_ops if no_ops else []
        """What is chosen in the slots from the first on, up to the first gap."""
        self._in_slots: dict[Slot, Value] = {}
        self.command_counts = CommandCounts(messages.Propose)
        self._proposals: set[tuple[int, bytes]] = set()
        """Each command that a leader has proposed, with its slot."""
        self._shown: set[str] = set()
        self.promises = Promises()
        self._timers: dict[int, ElectionTimer] = {}
        self._queries: dict[int, MultiPaxosQueries] = {}
        if not variant:  # a variant may elect its leaders in another way
            self._queries = {n: MultiPaxosQueries(host, self.promises) for n, host in hosts.items()}

    def check(self, event: events.Event) -> None:
        """Check the state after an event."""
        self.reads.observe(event)
        if self._leases is not None:
            self._leases.read_clock(event)
        match event:
            case events.BeginWrite(messages=sent):
                self._check(event, sent, [])
                self._check_ready(event)
            case events.FinishWrite(messages=sent):
                self._check(event, sent, self._writing.pop(event.host))
            case events.Crash():
                self._check(event, [], self._writing.pop(event.host, []))
            case events.Read(context=context):
                self.reads.asked(context, len(self._chosen), event.host)
            case events.Deliver(message=messages.Propose() as forwarded):
                self.arrived.update(forwarded.commands)
        if self._leases is not None:
            self._leases.follow(event, self._chosen)
        if self.promises.are_watched:
            self._follow_timer(event)
        if self._queries and type(event) is not events.Crash:
            if isinstance(event, events.Restart):
                self._queries[event.host] = MultiPaxosQueries(self.hosts[event.host], self.promises)
            self._queries[event.host].observe(event, len(self._chosen))

    def count_commands(self, event: events.Event) -> None:
        """Follow the commands that clients send and nodes forward."""
        self.command_counts.observe(event)
        self.command_counts.batches.observe(event)
        if type(event) is events.Propose and self._queries:
            self._queries[event.host].accepts(event.command)
        elif type(event) is events.ProposeBatch and self._queries:
            self._queries[event.host].accepts(event.commands[-1])

    def records_in(self, message: messages.Message) -> Sent:
        """The messages of the spec that a node's message represents."""
        return [*self._translate(message)]

    def _translate(self, m: messages.Message) -> Iterable[tuple[str, SpecMessage]]:
        return translate(m, self.translation, self._accept_in, self.slots, self.origin)

    def covered(self) -> set[str]:
        """Whether the nodes have shown their timers, and the false clauses of a variant."""
        return self._shown | self.false_clauses

    def _follow_timer(self, event: events.Event) -> None:
        n, host = event.host, self.hosts[event.host]
        if host.node is None:
            self._timers.pop(n, None)
            return
        if n not in self._timers:
            self._timers[n] = ElectionTimer(host.config, host.node, self._shown, self.promises)
        self._timers[n].observe(event)
        if type(event) is events.BeginWrite:
            self._timers[n].hands_out(has_votes=bool(self._writing[n]))

    def choose(self, m: Accept) -> None:
        """A quorum has voted for a proposal."""
        if m.slot in self._in_slots:
            return
        self._in_slots[m.slot] = m.value
        slot = self.origin.slot
        while (following := self._in_slots.get(slot(len(self._chosen) + 1))) is not None:
            self._chosen.append(following)
        self.command_counts.commit(m.slot.number, self.translation.command(m.value))

    def _empty_run(self, translation: Translation) -> Run:
        leases = {"leases": 1, "time": HUGE} if self._has_leases else {}
        spec = self._variant.tested
        return Run(translation.spec(spec, ballot=HUGE, slot=self.slots, value=HUGE, **leases))

    def _check(
        self, event: events.Event, sent: Sequence[messages.Message], written: Sequence[RunOfSlots]
    ) -> None:
        """Check the messages that left with an event, and the votes of a write that has ended."""
        if not sent and type(event) is events.BeginWrite:
            return
        if sent or written:
            self._make_room(event, sent, written)
        host, a = self.hosts[event.host], self.translation.acceptor(event.host)
        translated: list[tuple[str, SpecMessage]] = []
        for m in {_content(m): m for m in sent}.values():
            if isinstance(m, (messages.Prepare, messages.Accept)):
                self._check_ballot(event, m)
            translated += self._translate(m)
        if translated or self.mapped or type(event) is not events.BeginWrite:
            on_disk = stored(host, a, self.translation, written, self.origin)
            self.follow(event, a, translated, on_disk)
        reports = [m for m in sent if isinstance(m, _REPORTS) or hasattr(m, "commit_index")]
        claimed = max((m.commit_index for m in reports), default=0)
        if claimed > len(self._chosen):
            raise WrongEvent(
                f"n{event.host} reports slots up to {claimed} as chosen, but only slots up to "
                f"{len(self._chosen)} are",
                variable="commit_index",
            )

    def _check_ballot(self, event: events.Event, m: messages.Prepare | messages.Accept) -> None:
        """A node remembers the ballots that it has used (Paxos Made Simple, section 2.4)."""
        on_disk = self.hosts[event.host].disk.storage.max_bal
        if on_disk is None or on_disk < m.ballot:
            early = type(event) is events.BeginWrite
            raise WrongEvent(
                str(
                    EarlyMessage(
                        m, Unwritten.PROMISE, f"its promise of {describe_ballot(m.ballot)}"
                    )
                )
                if early
                else f"n{event.host} sent {type(m).__name__}, but its ballot is not on its disk",
                output=m,
            )

    def _check_ready(self, event: events.Event) -> None:
        """Check what a node applies, and which reads it answers."""
        host = self.hosts[event.host]
        ready = host.writing
        assert ready is not None, "a Ready was handed out"
        self._writing[host.id] = ready.votes
        if self._queries:  # in a variant, the owner of a ballot may not be its only proposer
            for run in ready.votes:
                if run.ballot.proposer == host.id:
                    self._check_batches(run)
        if ready.committed is not None:
            self._check_applied(host, ready.committed)
        for answer in ready.read_states:
            if wrong := self.reads.misdirected(event.host, answer.context, event.host):
                raise WrongEvent(wrong, LINEARIZABLE, output=answer)
            if wrong := self.reads.wrong(event.host, [answer]):
                if self._leases is None:
                    raise WrongEvent(wrong, LINEARIZABLE, output=answer)
                self._leases.check_answer(event.host, answer, wrong)

    def _check_batches(self, run: RunOfSlots) -> None:
        """A leader votes for its own proposals."""
        for proposal in enumerate(run.commands, run.first_slot):
            _, command = proposal
            if command:
                is_known = proposal in self._proposals
                n = run.ballot.proposer
                self.command_counts.append(n, run.ballot, command, may_be_adopted=is_known)
                self._proposals.add(proposal)

    def _check_applied(self, host: CheckedNode, committed: Commands) -> None:
        """A node applies the commands that were chosen, in the order of their slots."""
        following = host.applied_index + 1
        if committed.first_slot != following:
            expected = (
                f"slot {following:,} first"
                if committed.first_slot > following
                else "each slot once"
            )
            raise WrongEvent(
                f"n{host.id} applies slot {committed.first_slot:,} after slot "
                f"{host.applied_index:,}; it must apply {expected}"
            )
        for s, command in enumerate(committed.commands, following):
            if s > len(self._chosen) or self._chosen[s - 1] != self.translation.value(command):
                raise WrongEvent(
                    f"n{host.id} applies {command!r} in slot {s}, where it was not chosen",
                    variable="commit_index",
                )

    def _accept_in(self, b: Ballot, s: Slot) -> Accept | None:
        """What a ballot proposes for a slot."""
        return next(iter(self.run.peek("accepts").where(("ballot", "slot"), (b, s))), None)

    def _make_room(
        self, event: events.Event, sent: Sequence[messages.Message], written: Sequence[RunOfSlots]
    ) -> None:
        """Give the spec more slots if an event needs them."""
        needed = max([*(r.last_slot for r in written), *map(_last_slot, sent)], default=0)
        # A read by lease needs the promises for all further slots. An unused one represents them.
        needed += self._has_leases - self.origin.last_slot
        if needed <= self.slots:
            return
        if needed > MAX_SLOTS:
            raise WrongEvent(
                f"n{event.host} uses slot {needed:,}; a run is checked up to slot {MAX_SLOTS:,}"
            )
        while self.slots < needed:
            self.slots *= 2
        wider = self._empty_run(self.translation)
        taken = wider.take_all(self.run.steps)
        assert taken, "slots are independent"
        self.run = self.search.run = wider
        if self.mapped is not None:
            self.mapped.continue_in(wider)

    # --- Lease votes are steps of an acceptor, like promises and votes

    def _step_for(self, sent: tuple[str, Any]) -> Step:
        variable, m = sent
        return (m.ballot, _GRANT, m) if variable == "lease_grants" else super()._step_for(sent)

    def _steps_to(self, a: Acceptor, changed: Cells) -> Iterable[Step]:
        yield from super()._steps_to(a, changed)
        names = ("bound_to", "bound_until")
        if self._has_leases and any((name, (a,)) in changed for name in names):
            vote: list[Any] = [changed.get((name, (a,)), self.run.peek(name, a)) for name in names]
            ballot, until = vote
            if ballot is not None:
                yield ballot, _GRANT, LeaseGrant(a, ballot, until)

    def _take(self, event: events.Event, a: Acceptor, step: Step) -> None:
        _, action, m = step
        if action == _GRANT:
            self._grant(m)
        else:
            super()._take(event, a, step)

    def _grant(self, m: LeaseGrant) -> bool:
        assert self._leases is not None, "only a node with leases votes for one"
        known = self._leases.earliest[self._hosts_by_acceptor[m.acceptor].id]
        earliest = min(known, self.run.peek("true_time"))  # a late reply goes back in time
        # The disk does not show the promise if the same write has replaced it by a higher one.
        self.run.take(PROMISE, m.acceptor, Prepare(m.ballot))
        return self.search.take(_GRANT, m.acceptor, m.ballot, m.until, earliest)

    def _is_late(self, a: Acceptor, step: Step) -> bool:
        """A lease vote may be late if another one has replaced it on the disk."""
        ballot, action, m = step
        if action != _GRANT:
            return super()._is_late(a, step)
        disk = stored(self._hosts_by_acceptor[a], a, self.translation, [], self.origin)
        return (disk["bound_to", (a,)], disk["bound_until", (a,)]) != (ballot, m.until)

    def _take_earlier(self, a: Acceptor, step: Step) -> bool:
        """Take a late lease vote before the acceptor's first step that rules it out."""
        _, action, m = step
        if action != _GRANT:
            return super()._take_earlier(a, step)
        return self._insert(lambda: self._grant(m), lambda other: _rules_out(other, m), [])


def _rules_out(step: TakenStep, m: LeaseGrant) -> bool:
    """Whether a step takes the voter to a higher ballot, or to a longer lease vote."""
    given = dict(step.arguments)
    if given.get("a") != m.acceptor:
        return False
    if step.action == _GRANT:
        return (given["b"], given["until"]) > (m.ballot, m.until)
    return step.action in (PROMISE, VOTE) and given["m"].ballot > m.ballot


def _content(m: messages.Message) -> Hashable:
    """Equal for the copies of one Accept to several nodes, so that it is translated only once."""
    return (m.ballot, m.first_slot, id(m.commands)) if isinstance(m, messages.Accept) else id(m)


def _last_slot(m: messages.Message) -> int:
    """The last slot of a message; 0 if it has none."""
    match m:
        case messages.Promise():
            return max([m.first_slot, *(v.slot for v in m.votes)])
        case messages.Accept():
            return m.first_slot + len(m.commands) - 1
        case messages.Accepted():
            return m.last_slot
        case _:
            return 0
