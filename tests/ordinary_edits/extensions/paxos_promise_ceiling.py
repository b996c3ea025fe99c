"""Correct: an acceptor keeps its promise in memory, and saves only an upper bound on it, well in
advance.

It is safe: it takes part in no ballot above the saved ceiling, and a restart takes the ceiling as
its promise. So the promise never falls. The ceiling can always be raised, so Paxos still recovers.

The proof may be lost: no lemma is about the ceiling. A repair restores it.
"""

from ionian import Map, Option, Recovery, action, require
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos import Accept, Paxos, Prepare


class PromiseCeiling(Paxos, variant=True):
    ceiling: Map[Acceptor, Option[Ballot]]

    recovery_check = Recovery(faults=("restart",))

    def init(self) -> None:
        super().init()
        self.ceiling = Map({a: None for a in Acceptor})

    @action
    def raise_ceiling(self, a: Acceptor, b: Ballot) -> None:
        require(self.below(self.ceiling[a], b))
        self.ceiling[a] = b

    @action
    def phase_1b(self, a: Acceptor, m: Prepare) -> None:
        require(not self.below(self.ceiling[a], m.ballot))
        super().phase_1b(a, m)

    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        require(not self.below(self.ceiling[a], m.ballot))
        super().phase_2b(a, m)

    @action
    def restart(self, a: Acceptor) -> None:
        self.max_bal[a] = self.ceiling[a]
