"""A leader collects promises one by one, and keeps only the highest vote."""

from ionian import Map, Option, Quorum, Set, action, require
from ionian.spec.paxos import Accept, Acceptor, Ballot, Paxos, Promise, Proposal, Value


class Edit(Paxos, variant=True):
    dropped_refinements = ("voting",)

    heard: Map[Ballot, Set[Acceptor]]
    best: Map[Ballot, Option[Proposal]]

    def init(self) -> None:
        super().init()
        self.heard = Map({b: Set() for b in Ballot})
        self.best = Map({b: None for b in Ballot})

    @action
    def collect(self, m: Promise) -> None:
        require(m in self.promises)
        self.heard[m.ballot] |= {m.acceptor}
        vote = m.highest_vote
        best = self.best[m.ballot]
        if vote is not None and (best is None or best.ballot < vote.ballot):
            self.best[m.ballot] = vote

    @action
    def phase_2a(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> None:
        require(all(m.ballot != b for m in self.accepts))
        require(all(a in self.heard[b] for a in q))
        best = self.best[b]
        require(best is None or best.value == v)
        self.accepts |= {Accept(b, v)}
