"""Why Voting is safe, for any acceptors, ballots, values and quorums.

The lemmas form an inductive invariant of `spec/abstract/voting.py`.

Lamport, "Paxos Made Simple" (2001), section 2.2, and the proof that goes with `Voting.tla`.
"""

from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.voting import Acceptor, Ballot, Vote, Voting
from ionian.spec.language import lemma, quorums


class VotingProof(Voting):
    """Voting with the lemmas of its proof."""

    order = (Ballot, Acceptor, Value)
    theorems = ("agreement",)

    @lemma("safety")
    def votes_are_safe(self) -> bool:
        """If a value gets a vote, no other value is or can still be chosen in a lower ballot.

        In `vote_for`, a quorum has promised this ballot, and the value is that of its highest vote,
        say in ballot c. The quorum never votes between c and this ballot, so those ballots choose
        nothing. Ballot c has only this value (`one_value_per_ballot`). Below c, this lemma held
        already for the vote in c. `agreement` follows.
        """
        return all(
            any(not self.at_most(self.max_bal[a], b) and Vote(a, b, v) not in self.votes for a in q)
            for w in self.votes
            for b in Ballot
            if b < w.ballot
            for v in Value
            if v != w.value
            for q in quorums(Acceptor)
        )
