"""A leader finishes phase 1 once, and keeps the acceptors that have promised."""

from ionian import Map, Quorum, Set, action, require
from ionian.spec.paxos_family.multi_paxos import (
    Accept,
    Acceptor,
    Ballot,
    MultiPaxos,
    Promise,
    Slot,
    Value,
)


class Edit(MultiPaxos, variant=True):
    backers: Map[Ballot, Set[Acceptor]]

    def init(self) -> None:
        super().init()
        self.backers = Map({b: Set() for b in Ballot})

    @action
    def note_promise(self, m: Promise) -> None:
        require(m in self.promises)
        self.backers[m.ballot] |= {m.acceptor}

    @action
    def phase_2a(self, b: Ballot, s: Slot, v: Value, q: Quorum[Acceptor]) -> None:
        require(all(m.ballot != b or m.slot != s for m in self.accepts))
        require(all(a in self.backers[b] for a in q))
        require(self.safe_by_reports(b, s, v, q))
        require(not self.leases or self.has_had_lease(b))
        self.accepts |= {Accept(b, s, v)}
