"""Flexible Paxos: only the quorums of different phases must intersect.

Howard, Malkhi and Spiegelman, "Flexible Paxos: Quorum Intersection Revisited" (2016). A leader must
learn of each value that a lower ballot may have chosen. So its promises must come from a member of
each quorum that can choose. Two quorums of the same phase need no common member.

Among n acceptors, any q1 and any q2 have a common member if q1 + q2 > n. `impl/paxos` follows this
spec with such sizes. With majorities for both phases, the steps are those of `../paxos.py`.
"""

from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.language import Quorum, Scope, action, quorums, witness
from ionian.spec.paxos import Accepted, Paxos


class Electing(Quorum[Acceptor]):
    """The acceptors whose promises a leader needs in phase 1."""


class Choosing(Quorum[Acceptor]):
    """The acceptors whose votes choose a value in phase 2."""


class FlexiblePaxos(Paxos, variant=True):
    """Single-Decree Paxos with a kind of quorum for each phase."""

    default_scope = Scope(acceptor=4, ballot=2, value=2)
    default_quorums = Choosing
    meeting_quorums = ((Electing, Choosing),)
    dropped_refinements = ("voting",)  # Voting has one kind of quorum

    @action("ballot {b} proposes {v}")
    def phase_2a(self, b: Ballot, v: Value, q: Electing) -> None:
        """The leader of ballot b has promises from q, and proposes v (phase 2a)."""
        super().phase_2a(b, v, q)

    @witness
    def a_vote_is_adopted(self) -> bool:
        """A leader proposes the value of an earlier vote, of which it must have heard."""
        return any(
            # Each quorum that has reached its ballot has such a voter, so it had no free choice.
            all(
                any(Accepted(a, n.ballot, n.value) in self.accepteds for a in q)
                for q in quorums(Electing)
                if all(any(self.max_bal[a] == b for b in Ballot if m.ballot <= b) for a in q)
            )
            for m in self.accepts
            for n in self.accepteds
            if n.ballot < m.ballot and n.value == m.value
        )
