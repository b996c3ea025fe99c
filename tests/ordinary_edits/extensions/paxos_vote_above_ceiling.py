"""Unsafe: an acceptor saves only an upper bound on its promise, which it checks before it sends a
promise.

A vote can raise the promise above the ceiling. After a restart, the acceptor votes in a lower
ballot, which hides its higher vote. Three acceptors and three ballots violate agreement.
"""

from ionian import Map, Option, Recovery, action, require
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos import Paxos, Prepare


class CeilingForPromisesOnly(Paxos, variant=True):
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
    def restart(self, a: Acceptor) -> None:
        self.max_bal[a] = self.ceiling[a]
