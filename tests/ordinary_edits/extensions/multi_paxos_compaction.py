"""Correct: an acceptor that has seen a slot chosen discards its vote, and takes no more part in
that slot.

It is safe: its later promises leave out the slot, so no leader takes the missing vote for a free
slot. Only chosen slots are left out, so Multi-Paxos still recovers.

The proof may be lost: an acceptor now forgets votes. A repair restores it.
"""

from ionian import Map, Set, action, require
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.consensus_log import Slot
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos import Prepare
from ionian.spec.paxos_family.multi_paxos import Accept, MultiPaxos, Promise


class Compaction(MultiPaxos, variant=True):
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
    def phase_1b(self, a: Acceptor, m: Prepare) -> None:
        require(m in self.prepares)
        require(self.below(self.max_bal[a], m.ballot))
        self.max_bal[a] = m.ballot
        self.promises |= {
            Promise(a, m.ballot, s, self.max_vote[a, s]) for s in Slot if s not in self.compacted[a]
        }

    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        require(m.slot not in self.compacted[a])
        super().phase_2b(a, m)
