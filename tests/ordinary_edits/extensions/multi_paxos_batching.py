"""Correct: a leader proposes commands for two slots in one step.

It is safe: each proposal passes the guards of phase 2a, and the slots differ. No step is removed,
so Multi-Paxos still recovers.
"""

from ionian import Quorum, action, require
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.consensus_log import Slot
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos_family.multi_paxos import MultiPaxos


class Batching(MultiPaxos, variant=True):
    @action
    def batch(self, b: Ballot, s: Slot, v: Value, t: Slot, w: Value, q: Quorum[Acceptor]) -> None:
        require(s != t)
        super().phase_2a(b, s, v, q)
        super().phase_2a(b, t, w, q)
