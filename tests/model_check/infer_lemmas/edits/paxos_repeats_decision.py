"""A leader that has heard of a decision proposes it again, without phase 1."""

from ionian import Set, action, record, require
from ionian.spec.paxos import Accept, Ballot, Paxos, Value


@record
class Decide:
    ballot: Ballot
    value: Value


class Edit(Paxos, variant=True):
    dropped_refinements = ("voting",)

    decides: Set[Decide]

    def init(self) -> None:
        super().init()
        self.decides = Set()

    @action
    def decide(self, b: Ballot, v: Value) -> None:
        require(self.chosen_in(b, v))
        self.decides |= {Decide(b, v)}

    @action
    def repeat(self, b: Ballot, m: Decide) -> None:
        require(m in self.decides)
        require(m.ballot < b and all(x.ballot != b for x in self.accepts))
        self.accepts |= {Accept(b, m.value)}
