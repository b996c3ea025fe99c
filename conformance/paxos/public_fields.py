"""Compares what a caller may read from each machine with what its messages and its disk imply.

The spec sees none of these fields. A stale one would otherwise show only in the rare run in which
it also leads to a second chosen value.
"""

from collections import defaultdict
from collections.abc import Container
from dataclasses import dataclass, field

from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.checks import promise, safety
from ionian.conformance.oracles.describe import describe_ballot, node_names
from ionian.conformance.oracles.promises import Promises
from ionian.conformance.paxos.translation import Translation
from ionian.impl.host import events
from ionian.impl.host.paxos_host import PaxosHost, PaxosNode
from ionian.impl.paxos import Accept, Accepted, Ballot, Nack, Phase, Prepare, Proposal, Proposer
from ionian.spec import paxos as spec

LEARNS = promise("learns", "A learner knows the chosen value once it has the votes of a quorum.")
_PROPOSER_LEARNS = promise(
    "learns", "Unless it is refused, a proposer knows the value once it has the votes of a quorum."
)
_CHOSEN = safety("chosen", "A quorum has voted for the value of `chosen`, in its ballot.")
_NEW_BALLOT = safety(
    "new-ballots", "After a start, a proposer uses only rounds above its stored one."
)
_DONE = promise("public-fields", "A proposer's `phase` is DONE exactly if it knows the value.")
_BALLOT = promise("public-fields", "A proposer's `ballot` is not below that of its requests.")
_ROUND = promise("public-fields", "The `round` on disk is not below that of a proposal.")
_WRITTEN = promise("public-fields", "If a machine has no work, its `state` is the one on disk.")


@dataclass
class _Heard:
    """The replies that have reached a node since its start."""

    voters: dict[Ballot, set[int]] = field(default_factory=lambda: defaultdict(set))
    refused: set[Ballot] = field(default_factory=set)


class PublicFields:
    """The checks of one run. `chosen` has each proposal for which a quorum has voted so far."""

    def __init__(
        self, translation: Translation, chosen: Container[spec.Proposal], promises: Promises
    ) -> None:
        self._translation = translation
        self._chosen = chosen
        self._promises = promises
        self.used_rounds = 0
        """The round that the proposers have stored before the run. The spec does not know it."""
        self._heard: dict[int, _Heard] = defaultdict(_Heard)
        self._confirmed: set[Proposal] = set()

    def check(self, event: events.Event, host: PaxosHost) -> None:
        """Check a node after its event. Raises WrongEvent."""
        n = host.id
        node = host.node
        if node is None:
            self._heard.pop(n, None)
            return
        self._check_chosen(n, "proposer", node.proposer.chosen)
        self._check_chosen(n, "learner", node.learner.chosen)
        self._check_phase(n, node.proposer)
        if host.writing is None and not host.has_work():
            self._check_written(host)
        match event:
            case events.Deliver(message=Nack() as refusal):
                self._heard[n].refused.add(refusal.ballot)
            case events.Deliver(message=Accepted() as vote):
                self._count(host, node, vote)
            case events.FinishWrite(messages=[*_, Prepare() | Accept() as request]):
                self._check_request(host, node.proposer.ballot, request)

    def _check_chosen(self, n: int, role: str, chosen: Proposal | None) -> None:
        if chosen is None or chosen in self._confirmed:
            return
        if self._translation.vote(chosen) not in self._chosen:
            claim = f"the {role} of n{n} takes {chosen.value!r} as chosen"
            wrong = f"{claim} in ballot {describe_ballot(chosen.ballot)}, without a quorum's votes"
            raise WrongEvent(wrong, _CHOSEN, variable=f"{role}.chosen")
        self._confirmed.add(chosen)

    def _check_phase(self, n: int, proposer: Proposer) -> None:
        if (proposer.phase is Phase.DONE) == (proposer.chosen is None):
            knows = "knows no value" if proposer.chosen is None else "knows the chosen value"
            self._promises.fail(
                f"the proposer of n{n} is {proposer.phase.name}, but {knows}", _DONE
            )

    def _check_written(self, host: PaxosHost) -> None:
        for role in ("acceptor", "proposer"):
            if getattr(host.node, role).state != getattr(host.disk.storage, role):
                wrong = f"the {role} of n{host.id} has no work, but its `state` is not on disk"
                self._promises.fail(wrong, _WRITTEN)

    def _check_request(self, host: PaxosHost, ballot: Ballot | None, m: Prepare | Accept) -> None:
        sent = f"n{host.id} has sent a request in ballot {describe_ballot(m.ballot)}"
        if m.ballot.round <= self.used_rounds:
            raise WrongEvent(f"{sent}, but had started with round {self.used_rounds}", _NEW_BALLOT)
        if ballot is None or ballot < m.ballot:
            self._promises.fail(f"{sent}, above its `ballot`", _BALLOT)
        written = host.disk.storage.proposer.round
        if isinstance(m, Accept) and written < m.ballot.round:
            self._promises.fail(f"{sent}, but its disk has round {written}", _ROUND)

    def _count(self, host: PaxosHost, node: PaxosNode, vote: Accepted) -> None:
        heard = self._heard[host.id]
        voters = heard.voters[vote.ballot]
        voters.add(vote.sender)
        is_open = vote.ballot == node.proposer.ballot and vote.ballot not in heard.refused
        proposer_waits = is_open and node.proposer.chosen is None
        learner_waits = host.id in host.config.learners and node.learner.chosen is None
        if (proposer_waits or learner_waits) and self._is_quorum(voters):
            role = "learner" if learner_waits else "proposer"
            votes = f"the votes of {node_names(voters)} in ballot {describe_ballot(vote.ballot)}"
            wrong = f"the {role} of n{host.id} has {votes}, but knows no chosen value"
            self._promises.fail(wrong, LEARNS if learner_waits else _PROPOSER_LEARNS)

    def _is_quorum(self, voters: set[int]) -> bool:
        """By the spec's quorums, because those of the code may be wrong."""
        acceptors = {*map(self._translation.acceptor, voters)}
        return any(quorum <= acceptors for quorum in self._translation.quorums)
