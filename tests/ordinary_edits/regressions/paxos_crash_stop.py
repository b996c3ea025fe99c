"""Correct: a minority of the acceptors may crash for good.

A crash only removes steps, and the remaining acceptors are a quorum.
"""

from ionian import Recovery, Set, action, is_quorum, require
from ionian.spec.paxos import Accept, Acceptor, Paxos, Prepare


class CrashStop(Paxos, variant=True):
    dead: Set[Acceptor]

    recovery_check = Recovery(faults=("crash",), down="is_down")

    def init(self) -> None:
        super().init()
        self.dead = Set()

    @action
    def crash(self, a: Acceptor) -> None:
        require(is_quorum({c for c in Acceptor if c != a and c not in self.dead}, Acceptor))
        self.dead |= {a}

    @action
    def phase_1b(self, a: Acceptor, m: Prepare) -> None:
        require(not self.is_down(a))
        super().phase_1b(a, m)

    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        require(not self.is_down(a))
        super().phase_2b(a, m)

    def is_down(self, a: Acceptor) -> bool:
        return a in self.dead
