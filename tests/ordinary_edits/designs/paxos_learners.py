"""Correct: a leader announces a chosen value, and the acceptors learn it.

No step of Paxos reads the new state, so the same values are chosen in the same ways.
"""

from ionian import Map, Option, Recovery, Set, action, invariant, record, require
from ionian.spec.paxos import Acceptor, Ballot, Paxos, Value


@record
class Decided:
    value: Value


class Learners(Paxos, variant=True):
    decisions: Set[Decided]
    learned: Map[Acceptor, Option[Value]]

    recovery_check = Recovery(messages=("decisions",))

    def init(self) -> None:
        super().init()
        self.decisions = Set()
        self.learned = Map({a: None for a in Acceptor})

    @action
    def announce(self, b: Ballot, v: Value) -> None:
        require(self.chosen_in(b, v))
        self.decisions |= {Decided(v)}

    @action
    def learn(self, a: Acceptor, m: Decided) -> None:
        require(m in self.decisions)
        self.learned[a] = m.value

    @invariant
    def learners_agree(self) -> bool:
        return all(
            self.learned[a] is None or self.learned[c] is None or self.learned[a] == self.learned[c]
            for a in Acceptor
            for c in Acceptor
        )
