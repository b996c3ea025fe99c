"""Unsafe: if a promise reports any vote, the leader proposes that value at once, without a quorum.

A ballot between that vote and the leader's may have chosen another value. Three acceptors and three
ballots violate agreement.
"""

from ionian import action, require
from ionian.spec.paxos import Accept, Paxos, Promise


class FirstReport(Paxos, variant=True):
    dropped_refinements = ("voting",)  # Voting needs promises from a quorum

    @action
    def propose_early(self, m: Promise) -> None:
        require(m in self.promises)
        require(all(sent.ballot != m.ballot for sent in self.accepts))
        vote = m.highest_vote
        require(vote is not None)
        if vote is not None:
            self.accepts |= {Accept(m.ballot, vote.value)}
