"""Unsafe: an acceptor that has seen a slot chosen discards its vote, and votes no more in that
slot.

Its later promises report no vote there, so a new leader takes the slot for free, and the other
acceptors vote for its value. Three acceptors, two ballots and one slot violate agreement.
"""

from ionian import Map, Set, action, require
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.consensus_log import Slot
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos_family.multi_paxos import Accept, MultiPaxos


class SilentCompaction(MultiPaxos, variant=True):
    compacted: Map[Acceptor, Set[Slot]]

    default_reductions = frozenset({"symmetry"})

    def init(self) -> None:
        super().init()
        self.compacted = Map({a: Set() for a in Acceptor})

    @action
    def compact(self, a: Acceptor, s: Slot, b: Ballot, v: Value) -> None:
        require(self.chosen_in(s, b, v))
        self.compacted[a] |= {s}
        self.max_vote[a, s] = None

    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        require(m.slot not in self.compacted[a])
        super().phase_2b(a, m)
