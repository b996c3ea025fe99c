"""Why Single-Decree Paxos is safe, for any acceptors, ballots, values and quorums.

The lemmas form an inductive invariant of `spec/paxos.py`.

Lamport, "Paxos Made Simple" (2001), section 2.2, and the proof that goes with `Paxos.tla`.
"""

from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.language import Option, Quorum, lemma, quorums
from ionian.spec.paxos import Accepted, Paxos, Proposal


class PaxosProof(Paxos):
    """Paxos with the lemmas of its proof."""

    order = (Ballot, Acceptor, Value)
    theorems = ("agreement", "one_promise_per_ballot")

    # --- Definitions

    def was_cast(self, a: Acceptor, vote: Option[Proposal]) -> bool:
        """Whether acceptor a has cast this vote. True if the vote is None."""
        return vote is None or Accepted(a, vote.ballot, vote.value) in self.accepteds

    def reaches(self, vote: Option[Proposal], b: Ballot) -> bool:
        """Whether the vote is not None, and its ballot is at least b."""
        return vote is not None and b <= vote.ballot

    def voted_in(self, a: Acceptor, b: Ballot) -> bool:
        """Whether a has voted in ballot b."""
        return any(m.acceptor == a and m.ballot == b for m in self.accepteds)

    def shows_safe(self, q: Quorum[Acceptor], b: Ballot, v: Value) -> bool:
        """Whether q has promised b, and v is the value of its highest vote below b, if any."""
        promised = all(not self.below(self.max_bal[a], b) for a in q)
        return promised and (
            not any(self.voted_in(a, c) for a in q for c in Ballot if c < b)
            or any(
                any(Accepted(a, c, v) in self.accepteds for a in q)
                and not any(self.voted_in(a, d) for a in q for d in Ballot if c < d if d < b)
                for c in Ballot
                if c < b
            )
        )

    # --- Acceptors

    @lemma("acceptors")
    def promises_bind(self) -> bool:
        """After an acceptor promises a ballot, its `max_bal` is never below that ballot.

        `phase_1b` sets `max_bal` to the ballot that it promises. Both actions that write `max_bal`
        refuse a lower ballot, so it never decreases. That is why no later vote of `phase_2b` can
        make the promise's report false (`promises_report_the_highest`).
        """
        return all(not self.below(self.max_bal[m.acceptor], m.ballot) for m in self.promises)

    @lemma("acceptors")
    def votes_bind(self) -> bool:
        """An acceptor's `max_bal` and `max_vote` are never below a ballot in which it has voted.

        `phase_2b` sets both to the ballot of its vote. That ballot is at least `max_bal`, and so at
        least that of every earlier vote. The last vote, which `phase_1b` reports, is therefore the
        highest (`promises_report_the_highest`).
        """
        return all(
            not self.below(self.max_bal[m.acceptor], m.ballot)
            and self.reaches(self.max_vote[m.acceptor], m.ballot)
            for m in self.accepteds
        )

    @lemma("acceptors")
    def last_vote_was_cast(self) -> bool:
        """If an acceptor's `max_vote` names a vote, the acceptor has cast this vote.

        Only `phase_2b` writes `max_vote`, in the step in which it casts that vote. So a promise,
        which copies `max_vote`, reports a real vote (`promises_report_votes`).
        """
        return all(self.was_cast(a, self.max_vote[a]) for a in Acceptor)

    # --- Proposals

    @lemma("proposals")
    def one_proposal_per_ballot(self) -> bool:
        """At most one value is proposed in a ballot.

        Only `phase_2a` proposes, and only in a ballot without a proposal. In a real system, each
        ballot belongs to one leader, which remembers whether it has proposed. So a vote that a
        leader adopts shows the only value of its ballot (`proposals_are_safe`).
        """
        return all(
            m.value == n.value for m in self.accepts for n in self.accepts if m.ballot == n.ballot
        )

    @lemma("proposals")
    def promises_report_votes(self) -> bool:
        """If a promise reports a vote, its acceptor has cast this vote in a lower ballot.

        `phase_1b` reports `max_vote`, which is a real vote (`last_vote_was_cast`). Its ballot is at
        most `max_bal` (`votes_bind`), and the promised ballot is above that. So the value that
        `phase_2a` adopts was proposed before (`proposals_are_safe`).
        """
        return all(
            self.was_cast(m.acceptor, m.highest_vote)
            and (m.highest_vote is None or m.highest_vote.ballot < m.ballot)
            for m in self.promises
        )

    @lemma("proposals")
    def promises_report_the_highest(self) -> bool:
        """A promise reports the acceptor's highest vote below the promised ballot.

        This is true when `phase_1b` sends the promise, because `max_vote` is the highest vote so
        far (`votes_bind`). It stays true, because `phase_2b` casts no more votes below that ballot
        (`promises_bind`). So `phase_2a` may trust a report of any age (`proposals_are_safe`).
        """
        return all(
            self.reaches(m.highest_vote, n.ballot)
            for m in self.promises
            for n in self.accepteds
            if m.acceptor == n.acceptor and n.ballot < m.ballot
        )

    @lemma("proposals")
    def proposals_rest_on_a_quorum(self) -> bool:
        """For every proposal, there is a quorum that shows its value to be safe at its ballot.

        This is the invariant P2c of section 2.2. `phase_2a` takes the value from the reports of a
        quorum, which are accurate (`promises_report_votes`, `promises_report_the_highest`). The
        quorum casts no more votes below that ballot (`promises_bind`). So `phase_2b` is a step of
        Voting, whose `vote_for` requires such a quorum (`voting`).
        """
        return all(
            any(self.shows_safe(q, m.ballot, m.value) for q in quorums(Acceptor))
            for m in self.accepts
        )

    # --- Safety

    @lemma("safety")
    def proposals_are_safe(self) -> bool:
        """If a value is proposed, no other value is or can still be chosen in a lower ballot.

        Say that `phase_2a` adopts a vote of ballot c. The promising quorum never votes between c
        and its own ballot (`promises_report_the_highest`), and overlaps every other quorum, so
        those ballots choose nothing. Ballot c has only this value (`one_proposal_per_ballot`).
        Below c, this lemma held already for the proposal of c. If no vote is reported, no lower
        ballot chooses anything. This strengthens P2b, and `agreement` follows.
        """
        return all(
            any(
                not self.at_most(self.max_bal[a], b) and Accepted(a, b, v) not in self.accepteds
                for a in q
            )
            for m in self.accepts
            for b in Ballot
            if b < m.ballot
            for v in Value
            if v != m.value
            for q in quorums(Acceptor)
        )

    # --- For the code

    @lemma("for the code")
    def one_promise_per_ballot(self) -> bool:
        """All promises of an acceptor to one ballot report the same vote.

        Each reports the acceptor's highest vote below that ballot (`promises_report_votes`,
        `promises_report_the_highest`), and a ballot has one value (`one_proposal_per_ballot`). The
        proof of `impl/paxos` needs this, because a proposer keeps only one promise of each
        acceptor.
        """
        return all(
            m.highest_vote == n.highest_vote
            for m in self.promises
            for n in self.promises
            if m.acceptor == n.acceptor and m.ballot == n.ballot
        )
