"""Unsafe: a vote does not raise the acceptor's promise.

An acceptor that has promised nothing helps to choose v2 in ballot 1, and then votes for v1 in
ballot 0. It reports only that vote to ballot 2, which chooses v1.
"""

from ionian import action, require
from ionian.spec.paxos import Accept, Accepted, Acceptor, Paxos, Proposal


class VoteIsNoPromise(Paxos, variant=True):
    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        require(m in self.accepts)
        require(self.at_most(self.max_bal[a], m.ballot))
        self.max_vote[a] = Proposal(m.ballot, m.value)
        self.accepteds |= {Accepted(a, m.ballot, m.value)}
