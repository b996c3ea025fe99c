"""Checks a cluster of Single-Decree Paxos against `spec/paxos.py`, event by event.

`mapping.py` says what the spec sees of a node, and `acceptors.py` which steps correspond to an
event, and why that misses no bug. Only two kinds of events can be steps: a disk write that ends,
and a crash that leaves a part of one. After every event, a value that the node considers chosen
must be chosen: a quorum has voted for it in one ballot. `public_fields.py` checks each machine.

A cluster with a quorum size for each phase follows `flexible-paxos`. A variant replaces both specs.
"""

from collections.abc import Mapping
from typing import Any, cast

from ionian.conformance.mappings.decorators import Kind
from ionian.conformance.mappings.variants import Variant, last_read
from ionian.conformance.oracles.checker import HUGE, Sent, WrongEvent
from ionian.conformance.oracles.checks import safety
from ionian.conformance.oracles.from_the_proof import proof_readers
from ionian.conformance.oracles.invariant_sampling import Sampler
from ionian.conformance.oracles.promises import Promises
from ionian.conformance.paxos.acceptors import PaxosChecker
from ionian.conformance.paxos.mapped_steps import MappedSteps
from ionian.conformance.paxos.mapping import CheckedNode, stored, translate
from ionian.conformance.paxos.public_fields import PublicFields
from ionian.conformance.paxos.translation import Translation
from ionian.conformance.paxos.variants import CORE, kinds_of
from ionian.impl.host import events
from ionian.impl.host.paxos_host import PaxosHost
from ionian.impl.paxos import Config, Message
from ionian.language.declarations.scope_sizes import sort_option
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.shared.words.wording import counted, listed
from ionian.spec.abstract.voting import Acceptor
from ionian.spec.language import IonianError, Protocol
from ionian.spec.paxos import Accept, Proposal

_RECEIVERS = safety("receivers", "A message goes only to nodes with a role that takes it.")
_TAKEN_BY = {
    "Prepare": ("acceptors",),
    "Accept": ("acceptors",),
    "Promise": ("proposers",),
    "Nack": ("proposers",),
    "Accepted": ("proposers", "learners"),
}


def _spec_for(variant: Variant, ids: list[int], config: Any) -> tuple[Translation, Protocol]:
    """The spec with the quorums of a Config. Raises IonianError if a variant cannot have them."""
    has_sizes = config.phase_1_quorum is not None
    protocol = variant.proved if has_sizes else variant.tested
    kinds = kinds_of(protocol.ir)
    if kinds is None and has_sizes:
        problem = f"{variant.file} has no quorum size for each phase"
        raise IonianError(f"{problem}; let it extend FlexiblePaxos, or leave the sizes out")
    if kinds is not None and config.quorums is not None:
        raise IonianError(f"the quorums of {variant.file} have sizes; leave `quorums` out")
    majority = len(ids) // 2 + 1
    sizes = (config.phase_1_quorum, config.phase_2_quorum) if has_sizes else (majority, majority)
    translation = Translation(ids, config.quorums, sizes if kinds else None, config.proposers)
    scope = {sort_option(kind.__name__): n for kind, n in zip(kinds or (), sizes, strict=False)}
    return translation, translation.spec(protocol, ballot=HUGE, value=HUGE, **scope)


def _check_receiver(config: Config, m: Message) -> None:
    """`PaxosHost` has every machine, and would take the message. Another caller has none for it."""
    kind = type(m).__name__
    roles = _TAKEN_BY.get(kind, ())
    if roles and not any(m.receiver in getattr(config, role) for role in roles):
        sent = f"n{config.id} sends {kind} to n{m.receiver}"
        raise WrongEvent(f"{sent}, which is none of the {listed(roles)}", _RECEIVERS, output=m)


class Checker(PaxosChecker):
    """Takes the steps of the spec for the events of a cluster, from its first event on."""

    def __init__(self, hosts: Mapping[int, CheckedNode], variant: str = "") -> None:
        found, config = last_read(CORE, variant), next(iter(hosts.values())).config
        if variant and not {*hosts} == {*config.proposers} == {*config.acceptors}:
            problem = f"in {variant}, each node is a proposer and an acceptor"
            raise IonianError(f"{problem}; leave `proposers` and `acceptors` out")
        translation, spec = _spec_for(found, [*config.acceptors], config)
        super().__init__(Run(spec), translation, CheckedNode, Accept)
        if variant:
            self.mapped = MappedSteps(found, self.run, translation, hosts)
        self.hosts = hosts
        self._chosen: set[bytes] = set()
        self._chosen_proposals: set[Proposal] = set()
        self._acceptors = config.acceptors
        self.promises = Promises()
        fields = PublicFields(translation, self._chosen_proposals, self.promises)
        self.public_fields = None if variant else fields
        """None if the machines may learn the value in another way than the shipped ones."""
        self.sampler = Sampler("paxos", hosts)
        if variant and found.marked(Kind.CARRIES):
            # The sampler reads messages as the shipped spec does, so it would miss their records.
            self.sampler.moments = ()

    def __call__(self, event: events.Event) -> None:
        """Check the state after an event."""
        super().__call__(event)
        self.sampler(event)

    @classmethod
    def prepare(cls) -> None:
        """Load the proof's invariant."""
        proof_readers().preload("paxos")

    def records_in(self, message: Any) -> Sent:
        """The messages of the spec that a node's message represents."""
        record = translate(message, self.translation)
        return [record] if record else []

    def covered(self) -> set[str]:
        """The invariant of the code's proof, and the clauses of a variant."""
        return self.sampler.findings | self.false_clauses

    def check(self, event: events.Event) -> None:
        """Check the state after an event."""
        host = self.hosts[event.host]
        match event:
            case events.BeginWrite(messages=[]):
                pass
            case events.BeginWrite() | events.FinishWrite() | events.Crash():
                self._follow_write(event, host)
            case _:
                chosen = None if host.node is None else host.node.chosen
                if chosen is not None and chosen not in self._chosen:
                    raise WrongEvent(
                        f"n{host.id} takes {chosen!r} as chosen, but {self._support(chosen)}",
                        variable="chosen",
                    )
        if self.public_fields is not None:
            self.public_fields.check(event, cast("PaxosHost", host))

    def _follow_write(self, event: events.Event, host: CheckedNode) -> None:
        sent: list[tuple[str, Any]] = []
        for m in getattr(event, "messages", ()):
            _check_receiver(host.config, m)
            sent += self.records_in(m)
        if host.id in self._acceptors:
            a = self.translation.acceptor(host.id)
            self.follow(event, a, sent, stored(host, self.translation))
        else:  # the spec has no state for a proposer, and its steps name no node
            self.follow(event, Acceptor(len(self._acceptors)), sent, {})

    def choose(self, m: Accept) -> None:
        """A quorum has voted for a proposal."""
        self._chosen.add(self.translation.command(m.value))
        self._chosen_proposals.add(Proposal(m.ballot, m.value))

    def _support(self, command: bytes) -> str:
        """How many nodes voted for a command that was not chosen, in each ballot."""
        votes = {
            m.ballot: len(voters)
            for m, voters in self.voters.items()
            if self.translation.command(m.value) == command
        }
        if not votes:
            return "no node accepted it"
        ballots = self.translation.legend()
        counts = listed(
            f"{votes[ballot]} in ballot {ballots[f'ballot={ballot}']}" for ballot in sorted(votes)
        )
        acceptors = counted(len(self._acceptors), "acceptor")
        return f"no quorum accepted it in one ballot: of {acceptors}, only {counts}"
