"""Correct: a leader sends its proposal only to the quorum whose promises it has used.

This only removes votes. A new ballot gets its promises, and so its votes, from the live acceptors.
"""

from ionian import Map, Quorum, Set, action, require
from ionian.spec.paxos import Accept, Acceptor, Ballot, Paxos, Value


class Thrifty(Paxos, variant=True):
    asked: Map[Ballot, Set[Acceptor]]

    def init(self) -> None:
        super().init()
        self.asked = Map({b: Set() for b in Ballot})

    @action
    def phase_2a(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> None:
        super().phase_2a(b, v, q)
        self.asked[b] = Set({a for a in Acceptor if a in q})

    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        require(m in self.accepts)
        require(a in self.asked[m.ballot])
        super().phase_2b(a, m)
