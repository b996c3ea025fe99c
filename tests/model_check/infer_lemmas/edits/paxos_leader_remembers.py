"""A leader remembers that it has proposed, instead of looking at the network."""

from ionian import Quorum, Set, action, require
from ionian.spec.paxos import Accept, Acceptor, Ballot, Paxos, Value


class Edit(Paxos, variant=True):
    used: Set[Ballot]

    def init(self) -> None:
        super().init()
        self.used = Set()

    @action
    def phase_2a(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> None:
        require(b not in self.used)
        require(all(any(m.acceptor == a and m.ballot == b for m in self.promises) for a in q))
        require(self.safe_by_reports(b, v, q))
        self.used |= {b}
        self.accepts |= {Accept(b, v)}
