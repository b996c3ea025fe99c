"""Correct: a vote does not raise the acceptor's promise, so each step writes only one record to
disk.

It is safe: the acceptor keeps each promise that it has sent, and a late vote in a lower ballot does
not replace a higher one. A promise may report a vote of a higher ballot, but a value that is safe
there is safe below. A new ballot runs as before, so Paxos still recovers.

The proof may be lost: a vote no longer binds its acceptor. A repair restores it.
"""

from ionian import action, require
from ionian.spec.abstract.voting import Acceptor
from ionian.spec.paxos import Accept, Accepted, Paxos, Proposal


class VoteWithoutPromise(Paxos, variant=True):
    dropped_refinements = ("voting",)  # in Voting, a vote is also a promise

    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        require(m in self.accepts)
        require(self.at_most(self.max_bal[a], m.ballot))
        vote = self.max_vote[a]
        if vote is None or vote.ballot < m.ballot:
            self.max_vote[a] = Proposal(m.ballot, m.value)
        self.accepteds |= {Accepted(a, m.ballot, m.value)}
