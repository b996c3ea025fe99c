"""Correct: an acceptor forwards what it has voted for, so the leader need not reach every acceptor
itself.

It is safe: a forwarded vote repeats a proposal, and its receiver still keeps its promise. The
leader's own Accept remains, so Multi-Paxos still recovers.

The proof may be lost: no lemma says that a forwarded vote is a proposal. A repair restores it.
"""

from ionian import Recovery, Set, action, record, require
from ionian.spec.abstract.consensus_log import Slot
from ionian.spec.abstract.voting import Acceptor
from ionian.spec.paxos import Proposal
from ionian.spec.paxos_family.multi_paxos import Accepted, MultiPaxos


@record
class Forward:
    slot: Slot
    proposal: Proposal


class Forwarding(MultiPaxos, variant=True):
    forwards: Set[Forward]

    default_reductions = frozenset({"symmetry"})
    recovery_check = Recovery(messages=("forwards",))

    def init(self) -> None:
        super().init()
        self.forwards = Set()

    @action
    def forward(self, a: Acceptor, s: Slot) -> None:
        vote = self.max_vote[a, s]
        require(vote is not None)
        if vote is not None:
            self.forwards |= {Forward(s, vote)}

    @action
    def handle_forward(self, a: Acceptor, m: Forward) -> None:
        require(m in self.forwards)
        require(self.at_most(self.max_bal[a], m.proposal.ballot))
        self.max_bal[a] = m.proposal.ballot
        self.max_vote[a, m.slot] = m.proposal
        self.accepteds |= {Accepted(a, m.proposal.ballot, m.slot, m.proposal.value)}
