"""Correct: a vote writes only the record of its slot, and leaves the promise as it is.

The acceptor instead compares each proposal with that record, so its last vote is still its highest.
A promise may now report a vote of a higher ballot, whose value is safe in the lower one too.
"""

from ionian import action, require
from ionian.spec.paxos_family.multi_paxos import Accept, Accepted, Acceptor, MultiPaxos, Proposal


class OneWritePerVote(MultiPaxos, variant=True):
    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        require(m in self.accepts)
        require(self.at_most(self.max_bal[a], m.ballot))
        last = self.max_vote[a, m.slot]
        require(last is None or last.ballot <= m.ballot)
        self.max_vote[a, m.slot] = Proposal(m.ballot, m.value)
        self.accepteds |= {Accepted(a, m.ballot, m.slot, m.value)}
