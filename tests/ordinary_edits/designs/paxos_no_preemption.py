"""Stuck: to prevent duels, an acceptor makes no further promise until it has voted.

Two acceptors promise different ballots, and the third stops. No ballot can get two promises, so
there is never a proposal to vote for.
"""

from ionian import Set, action, require
from ionian.spec.paxos import Accept, Acceptor, Paxos, Prepare


class NoPreemption(Paxos, variant=True):
    waiting: Set[Acceptor]

    def init(self) -> None:
        super().init()
        self.waiting = Set()

    @action
    def phase_1b(self, a: Acceptor, m: Prepare) -> None:
        require(a not in self.waiting)
        super().phase_1b(a, m)
        self.waiting |= {a}

    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        super().phase_2b(a, m)
        self.waiting -= {a}
