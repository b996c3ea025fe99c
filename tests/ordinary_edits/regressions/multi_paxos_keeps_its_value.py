"""Stuck: in each slot, an acceptor votes only for the value of its first vote.

Two acceptors vote for different values, and the third stops. Neither value can get a quorum.
"""

from ionian import action, require
from ionian.spec.paxos_family.multi_paxos import Accept, Acceptor, MultiPaxos


class KeepsItsValue(MultiPaxos, variant=True):
    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        earlier = self.max_vote[a, m.slot]
        require(earlier is None or earlier.value == m.value)
        super().phase_2b(a, m)
