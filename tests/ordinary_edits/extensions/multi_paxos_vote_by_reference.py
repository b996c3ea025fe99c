"""Correct: a leader that repeats an old value names its ballot, so that its voters need no second
copy.

It is safe: that ballot has one value in the slot, and the leader has proposed the same one. The
ordinary Accept remains for the other acceptors, so Multi-Paxos still recovers.

The proof may be lost: no lemma says that a reference names a proposal. A repair restores it.
"""

from ionian import Recovery, Set, action, record, require
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.consensus_log import Slot
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos import Proposal
from ionian.spec.paxos_family.multi_paxos import Accept, Accepted, MultiPaxos, Promise


@record
class Reference:
    ballot: Ballot
    slot: Slot
    voted_in: Ballot


class VoteByReference(MultiPaxos, variant=True):
    references: Set[Reference]

    recovery_check = Recovery(messages=("references",))

    def init(self) -> None:
        super().init()
        self.references = Set()

    @action
    def send_reference(self, m: Promise, old: Ballot, v: Value) -> None:
        require(m in self.promises)
        require(m.highest_vote == Proposal(old, v))
        require(Accept(m.ballot, m.slot, v) in self.accepts)
        self.references |= {Reference(m.ballot, m.slot, old)}

    @action
    def vote_again(self, a: Acceptor, m: Reference, v: Value) -> None:
        require(m in self.references)
        require(self.max_vote[a, m.slot] == Proposal(m.voted_in, v))
        require(self.at_most(self.max_bal[a], m.ballot))
        self.max_bal[a] = m.ballot
        self.max_vote[a, m.slot] = Proposal(m.ballot, v)
        self.accepteds |= {Accepted(a, m.ballot, m.slot, v)}
