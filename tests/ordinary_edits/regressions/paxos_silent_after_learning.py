"""Stuck: an acceptor that has counted a quorum of votes announces the value once, and retires.

If the votes and the announcement are lost, the other live acceptor has no quorum to learn from.
"""

from ionian import Map, Option, Quorum, Recovery, Set, action, record, require
from ionian.spec.paxos import Accept, Accepted, Acceptor, Ballot, Paxos, Prepare, Value


@record
class Outcome:
    value: Value


class SilentAfterLearning(Paxos, variant=True):
    known: Map[Acceptor, Option[Value]]
    outcomes: Set[Outcome]

    recovery_check = Recovery(goal="all_know", messages=("outcomes",))

    def init(self) -> None:
        super().init()
        self.known = Map({a: None for a in Acceptor})
        self.outcomes = Set()

    @action
    def phase_1b(self, a: Acceptor, m: Prepare) -> None:
        require(self.known[a] is None)
        super().phase_1b(a, m)

    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        require(self.known[a] is None)
        super().phase_2b(a, m)

    @action
    def tally(self, a: Acceptor, b: Ballot, v: Value, q: Quorum[Acceptor]) -> None:
        require(self.known[a] is None)
        require(all(Accepted(voter, b, v) in self.accepteds for voter in q))
        self.known[a] = v
        self.outcomes |= {Outcome(v)}

    @action
    def handle_outcome(self, a: Acceptor, m: Outcome) -> None:
        require(m in self.outcomes)
        require(self.known[a] is None)
        self.known[a] = m.value

    def all_know(self, live: Set[Acceptor]) -> bool:
        return all(self.known[a] is not None for a in live)
