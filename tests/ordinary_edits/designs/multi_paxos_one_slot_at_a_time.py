"""Correct: a leader proposes only when all its earlier proposals are chosen.

This only removes proposals. A new ballot has made none, and fills the slots one after another.
"""

from ionian import Quorum, action, require
from ionian.spec.paxos_family.multi_paxos import Acceptor, Ballot, MultiPaxos, Slot, Value


class OneSlotAtATime(MultiPaxos, variant=True):
    @action
    def phase_2a(self, b: Ballot, s: Slot, v: Value, q: Quorum[Acceptor]) -> None:
        require(all(self.chosen_in(m.slot, b, m.value) for m in self.accepts if m.ballot == b))
        super().phase_2a(b, s, v, q)
