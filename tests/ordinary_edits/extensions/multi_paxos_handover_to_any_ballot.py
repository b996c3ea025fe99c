"""Unsafe: a leader retires and hands its unused slots to any higher ballot, which skips phase 1 for
them.

A ballot in between may have chosen a value in such a slot. Three acceptors, three ballots and one
slot violate agreement.
"""

from ionian import Quorum, Recovery, Set, action, record, require
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.consensus_log import Slot
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos_family.multi_paxos import Accept, MultiPaxos, Promise


@record
class FreeSlot:
    ballot: Ballot
    slot: Slot


class HandoverToAnyBallot(MultiPaxos, variant=True):
    retired: Set[Ballot]
    free_slots: Set[FreeSlot]

    recovery_check = Recovery(messages=("free_slots",))

    def init(self) -> None:
        super().init()
        self.retired = Set()
        self.free_slots = Set()

    @action
    def hand_over(self, b: Ballot, q: Quorum[Acceptor]) -> None:
        require(b not in self.retired)
        require(any(self.is_free(b, s, q) for s in Slot))
        self.retired |= {b}
        self.free_slots |= {FreeSlot(b, s) for s in Slot if self.is_free(b, s, q)}

    @action
    def propose_in_free_slot(self, b: Ballot, m: FreeSlot, v: Value) -> None:
        require(m in self.free_slots)
        require(m.ballot < b)
        require(b not in self.retired)
        require(self.is_unused(b, m.slot))
        self.accepts |= {Accept(b, m.slot, v)}

    @action
    def phase_2a(self, b: Ballot, s: Slot, v: Value, q: Quorum[Acceptor]) -> None:
        require(b not in self.retired)
        super().phase_2a(b, s, v, q)

    def is_unused(self, b: Ballot, s: Slot) -> bool:
        return all(m.ballot != b or m.slot != s for m in self.accepts)

    def is_free(self, b: Ballot, s: Slot, q: Quorum[Acceptor]) -> bool:
        return self.is_unused(b, s) and all(Promise(a, b, s, None) in self.promises for a in q)
