"""Correct: a leader handles one promise at a time, and keeps only their senders and the highest
vote.

It is safe: it proposes the value of the highest vote among at least a quorum of promises. A new
ballot starts with an empty tally, so Paxos still recovers.

The proof may be lost: no lemma is about the tally. A repair restores it.
"""

from ionian import Map, Option, Quorum, Set, action, require
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos import Accept, Paxos, Promise, Proposal


class RunningTally(Paxos, variant=True):
    heard: Map[Ballot, Set[Acceptor]]
    best: Map[Ballot, Option[Proposal]]

    default_reductions = frozenset({"symmetry"})
    dropped_refinements = ("voting",)  # the highest vote may come from outside the quorum

    def init(self) -> None:
        super().init()
        self.heard = Map({b: Set() for b in Ballot})
        self.best = Map({b: None for b in Ballot})

    @action
    def count_promise(self, m: Promise) -> None:
        require(m in self.promises)
        require(all(sent.ballot != m.ballot for sent in self.accepts))
        self.heard[m.ballot] |= {m.acceptor}
        best = self.best[m.ballot]
        if m.highest_vote is not None and (best is None or best.ballot < m.highest_vote.ballot):
            self.best[m.ballot] = m.highest_vote

    @action
    def phase_2a(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> None:
        require(all(m.ballot != b for m in self.accepts))
        require(all(a in self.heard[b] for a in q))
        best = self.best[b]
        require(best is None or best.value == v)
        self.accepts |= {Accept(b, v)}
        self.heard[b] = Set()
        self.best[b] = None
