"""Why Voting is safe, for any acceptors, ballots, values and quorums.

The lemmas form an inductive invariant of `spec/abstract/voting.py`.

Lamport, "Paxos Made Simple" (2001), section 2.2, and the proof that goes with `Voting.tla`.
"""

from __future__ import annotations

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

        `vote_for` requires this of every vote (`ShowsSafeAt`). It stays true because `max_bal`
        never decreases. `agreement` follows.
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
