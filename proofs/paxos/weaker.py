"""Weaker forms of four lemmas of Paxos, which stay true after more edits of the spec.

The lemmas of `proof.py` say all that is true of Paxos, and are easier to read. These say only what
its safety needs. `ionian/shipped_proofs/weaker_lemmas.py` adds them to the proof of an edit.
"""

from ionian.proofs.paxos.proof import PaxosProof
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.language import Option, inline, lemma, quorums
from ionian.spec.paxos import Accept, Accepted, Proposal

IMPLIED_BY = {
    "last_vote_is_the_highest": "votes_bind",
    "last_vote_was_proposed": "last_vote_was_cast",
    "promises_report_proposals": "promises_report_votes",
    "promises_report_no_later_vote": "promises_report_votes",
    "no_lower_ballot_disagrees": "proposals_are_safe",
}
"""For each weaker lemma: the one that implies it. Of two forms, the weakest comes first."""


class WeakerPaxosProof(PaxosProof):
    """The proof of Paxos, with a second way to its properties."""

    @inline
    def was_cast_or_proposed(self, a: Acceptor, vote: Option[Proposal]) -> bool:
        """Whether a has cast this vote, or its ballot has proposed its value. True for None."""
        is_proposed = vote is not None and Accept(vote.ballot, vote.value) in self.accepts
        return is_proposed or self.was_cast(a, vote)

    @lemma("acceptors")
    def last_vote_is_the_highest(self) -> bool:
        """An acceptor's `max_vote` is never below a ballot in which it has voted.

        This is `votes_bind` without `max_bal`. In Paxos, that lemma is the reason why a new vote is
        the highest. An acceptor may instead compare each proposal with its last vote.
        """
        return all(self.reaches(self.max_vote[m.acceptor], m.ballot) for m in self.accepteds)

    @lemma("acceptors")
    def last_vote_was_proposed(self) -> bool:
        """If an acceptor's `max_vote` names a vote, the vote was cast or at least proposed.

        Unlike `last_vote_was_cast`, this lets an acceptor store a proposal without replying.
        """
        return all(self.was_cast_or_proposed(a, self.max_vote[a]) for a in Acceptor)

    @lemma("proposals")
    def promises_report_proposals(self) -> bool:
        """If a promise reports a vote, the vote was cast or at least proposed, in any ballot.

        Unlike `promises_report_votes`, this lets an acceptor answer a Prepare that is repeated or
        late. A proposal of a higher ballot is safe there, and so in all ballots below.
        """
        return all(self.was_cast_or_proposed(m.acceptor, m.highest_vote) for m in self.promises)

    @lemma("proposals", uses=("validity",))
    def promises_report_no_later_vote(self) -> bool:
        """If a promise reports a vote, its acceptor has cast it in that ballot or a lower one.

        The mapping to Voting needs this much of `promises_report_votes`. A leader never reads a
        report of its own ballot, because it has then made its one proposal.
        """
        return all(
            self.was_cast(m.acceptor, m.highest_vote)
            and (m.highest_vote is None or m.highest_vote.ballot <= m.ballot)
            for m in self.promises
        )

    @lemma("safety")
    def no_lower_ballot_disagrees(self) -> bool:
        """Each ballot below a proposal has proposed the same value, or can choose no other one.

        `proposals_are_safe` also says that a ballot with the same value has ended. That is false if
        a leader skips phase 1, and continues with the proposal of the ballot just before its own.
        """
        return all(
            any(
                not self.at_most(self.max_bal[a], b) and Accepted(a, b, v) not in self.accepteds
                for a in q
            )
            for m in self.accepts
            for b in Ballot
            if b < m.ballot and Accept(b, m.value) not in self.accepts
            for v in Value
            if v != m.value
            for q in quorums(Acceptor)
        )
