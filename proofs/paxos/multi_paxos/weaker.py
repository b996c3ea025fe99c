"""Weaker forms of four lemmas of Multi-Paxos. They are those of `../weaker.py`, for each slot."""

from ionian.proofs.paxos.multi_paxos.proof import MultiPaxosProof
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.consensus_log import Slot
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.language import Option, inline, lemma, quorums
from ionian.spec.paxos import Proposal
from ionian.spec.paxos_family.multi_paxos import Accept

IMPLIED_BY = {
    "last_vote_is_the_highest": "votes_bind",
    "last_vote_was_proposed": "last_vote_was_cast",
    "promises_report_proposals": "promises_report_votes",
    "no_lower_ballot_disagrees": "proposals_are_safe",
}
"""For each weaker lemma: the one that implies it."""


class WeakerMultiPaxosProof(MultiPaxosProof):
    """The proof of Multi-Paxos, with a second way to its properties."""

    optional_parts = MultiPaxosProof.optional_parts

    @inline
    def was_cast_or_proposed(self, a: Acceptor, s: Slot, vote: Option[Proposal]) -> bool:
        """Whether a has cast this vote in slot s, or it was proposed for s. True for None."""
        is_proposed = vote is not None and Accept(vote.ballot, s, vote.value) in self.accepts
        return is_proposed or self.was_cast(a, s, vote)

    @lemma("acceptors")
    def last_vote_is_the_highest(self) -> bool:
        """An acceptor's `max_vote` for a slot is never below a vote that it cast there.

        Unlike `votes_bind`, this does not make a vote a promise for the other slots.
        """
        return all(
            self.reaches(self.max_vote[m.acceptor, m.slot], m.ballot) for m in self.accepteds
        )

    @lemma("acceptors")
    def last_vote_was_proposed(self) -> bool:
        """If an acceptor's `max_vote` for a slot names a vote, it was cast or at least proposed.

        Unlike `last_vote_was_cast`, this lets an acceptor store a proposal without replying.
        """
        return all(
            self.was_cast_or_proposed(a, s, self.max_vote[a, s]) for a in Acceptor for s in Slot
        )

    @lemma("proposals")
    def promises_report_proposals(self) -> bool:
        """If a promise reports a vote for a slot, it was cast or at least proposed, in any ballot.

        Unlike `promises_report_votes`, this lets an acceptor report a slot again, or late.
        """
        return all(
            self.was_cast_or_proposed(m.acceptor, m.slot, m.highest_vote) for m in self.promises
        )

    @lemma("safety")
    def no_lower_ballot_disagrees(self) -> bool:
        """In a proposal's slot, each lower ballot has proposed the same, or can choose no other.

        Unlike `proposals_are_safe`, this lets a leader continue with its predecessor's proposal.
        """
        return all(
            any(self.will_never_vote(a, b, m.slot, v) for a in q)
            for m in self.accepts
            for b in Ballot
            if b < m.ballot and Accept(b, m.slot, m.value) not in self.accepts
            for v in Value
            if v != m.value
            for q in quorums(Acceptor)
        )
