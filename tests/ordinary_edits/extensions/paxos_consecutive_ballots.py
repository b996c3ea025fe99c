"""Correct: if a promise reports a vote of the ballot just below, the leader proposes that value at
once.

It is safe: the value was safe in that ballot, which can choose no other, and no ballot lies in
between. No step is removed, so Paxos still recovers.

The proof may be lost: a proposal now needs no quorum of promises. A repair restores it.
"""

from ionian import action, require
from ionian.spec.paxos import Accept, Paxos, Promise


class ConsecutiveBallots(Paxos, variant=True):
    dropped_refinements = ("voting",)  # Voting needs promises from a quorum

    @action
    def propose_early(self, m: Promise) -> None:
        require(m in self.promises)
        require(all(sent.ballot != m.ballot for sent in self.accepts))
        vote = m.highest_vote
        require(vote is not None and vote.ballot + 1 == m.ballot)
        if vote is not None:
            self.accepts |= {Accept(m.ballot, vote.value)}
