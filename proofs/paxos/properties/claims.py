"""The numbered claims of `arguments.py`, as formulas.

A test lets Z3 derive each from the lemmas that its claim names, as for Raft's claims.
"""

from ionian.proofs.paxos.proof import PaxosProof
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.voting import Ballot
from ionian.spec.language import action_property, invariant
from ionian.spec.paxos import Accept


class PaxosClaims(PaxosProof):
    """The proof of Paxos, with the claims of its arguments."""

    theorems = (  # type: ignore[assignment]  # a longer tuple than that of PaxosProof
        *PaxosProof.theorems,
        "a_ballot_votes_for_one_value",
        "chosen_values_were_proposed",
    )

    @invariant
    def a_ballot_votes_for_one_value(self) -> bool:
        """All votes of a ballot are for the value of its one proposal."""
        return all(
            Accept(m.ballot, m.value) in self.accepts
            and all(p.value == m.value for p in self.accepts if p.ballot == m.ballot)
            for m in self.accepteds
        )

    @action_property
    def no_vote_below_a_promise(self, after: PaxosClaims) -> bool:
        """A new vote is in no lower ballot than any promise of its acceptor."""
        return all(
            p.ballot <= m.ballot
            for m in after.accepteds
            if m not in self.accepteds
            for p in self.promises
            if p.acceptor == m.acceptor
        )

    @action_property
    def new_votes_copy_proposals(self, after: PaxosClaims) -> bool:
        """A new vote has the ballot and the value of a proposal."""
        return all(
            Accept(m.ballot, m.value) in self.accepts
            for m in after.accepteds
            if m not in self.accepteds
        )

    @invariant
    def chosen_values_were_proposed(self) -> bool:
        """A value that a ballot has chosen was proposed in it."""
        return all(
            Accept(b, v) in self.accepts for b in Ballot for v in Value if self.chosen_in(b, v)
        )
