"""Correct: an acceptor votes only in the very ballot that it has promised.

This only removes votes. The live acceptors can promise a new ballot, and then vote in it.
"""

from ionian import action, require
from ionian.spec.paxos import Accept, Acceptor, Paxos


class ExactPromise(Paxos, variant=True):
    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        require(m.ballot == self.max_bal[a])
        super().phase_2b(a, m)
