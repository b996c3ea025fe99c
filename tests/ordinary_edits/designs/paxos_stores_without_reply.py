"""Correct: an acceptor may store a proposal, and crash before it replies.

The stored value was proposed, so a leader may adopt it. A reply that is never sent chooses nothing.
"""

from ionian import action, require
from ionian.spec.paxos import Accept, Acceptor, Paxos, Proposal


class SilentVote(Paxos, variant=True):
    dropped_refinements = ("voting",)  # Voting sees only the replies

    @action
    def store_silently(self, a: Acceptor, m: Accept) -> None:
        require(m in self.accepts)
        require(self.at_most(self.max_bal[a], m.ballot))
        self.max_bal[a] = m.ballot
        self.max_vote[a] = Proposal(m.ballot, m.value)
