"""Unsafe: once a leader has had one slot chosen, it takes all other slots to be free.

Ballot 0 chooses v1 in one slot. Ballot 1 fills the other slot, and then chooses v2 in the first.
"""

from ionian import Quorum
from ionian.spec.paxos_family.multi_paxos import Acceptor, Ballot, MultiPaxos, Slot, Value


class EstablishedLeader(MultiPaxos, variant=True):
    def safe_by_reports(self, b: Ballot, s: Slot, v: Value, q: Quorum[Acceptor]) -> bool:
        established = any(self.chosen_in(t, b, w) for t in Slot for w in Value)
        return established or super().safe_by_reports(b, s, v, q)
