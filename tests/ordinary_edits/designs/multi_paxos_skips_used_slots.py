"""Stuck: a new leader uses only empty slots, and leaves the others to the leader that began them.

One acceptor votes in a slot in ballot 0, the second promises ballot 1, and the third stops. Ballot
0 cannot get another vote, and every later ballot skips that slot.
"""

from ionian import Quorum, action, require
from ionian.spec.paxos_family.multi_paxos import Acceptor, Ballot, MultiPaxos, Slot, Value


class SkipsUsedSlots(MultiPaxos, variant=True):
    dropped_witnesses = ("a_vote_is_adopted",)

    @action
    def phase_2a(self, b: Ballot, s: Slot, v: Value, q: Quorum[Acceptor]) -> None:
        require(not any(self.reports(m, b, s, q) for m in self.promises))
        super().phase_2a(b, s, v, q)
