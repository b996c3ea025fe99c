"""Flexible Paxos (Howard, Malkhi and Spiegelman, 2016)."""

from ionian import Quorum, Scope, action
from ionian.spec.paxos import Acceptor, Ballot, Paxos, Value


class Electing(Quorum[Acceptor]):
    """The acceptors whose promises a leader needs."""


class Choosing(Quorum[Acceptor]):
    """The acceptors whose votes choose a value."""


class FlexiblePaxos(Paxos, variant=True):
    """Paxos in which only the quorums of different phases intersect."""

    default_scope = Scope(acceptor=4, ballot=2, value=2, choosing=2)
    default_quorums = Choosing
    meeting_quorums = ((Electing, Choosing),)
    dropped_refinements = ("voting",)  # Voting has one kind of quorum

    @action
    def phase_2a(self, b: Ballot, v: Value, q: Electing) -> None:
        """The leader of ballot b has promises from q, and proposes v."""
        super().phase_2a(b, v, q)
