"""Correct: a leader ends phase 1 in one step, notes the values that it must repeat, and drops the
promises.

It is safe: the backlog has the highest reported vote of each slot, and in the other slots the
quorum has reported none. A new ballot can always be elected, so Multi-Paxos still recovers.

The proof may be lost: no lemma is about the backlog.
"""

from ionian import Quorum, Set, action, require
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.consensus_log import Slot
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos_family.multi_paxos import Accept, MultiPaxos


class ElectedLeader(MultiPaxos, variant=True):
    elected: Set[Ballot]
    backlog: Set[Accept]

    dropped_actions = ("phase_2a",)

    def init(self) -> None:
        super().init()
        self.elected = Set()
        self.backlog = Set()

    @action
    def become_leader(self, b: Ballot, q: Quorum[Acceptor]) -> None:
        require(b not in self.elected)
        require(all(self.has_promised(a, b, s) for a in q for s in Slot))
        self.elected |= {b}
        self.backlog |= {Accept(b, s, v) for s in Slot for v in Value if self.adopts(b, s, v, q)}

    @action
    def propose(self, b: Ballot, s: Slot, v: Value) -> None:
        require(b in self.elected)
        require(all(m.ballot != b or m.slot != s for m in self.accepts))
        require(all(m.value == v for m in self.backlog if m.ballot == b and m.slot == s))
        self.accepts |= {Accept(b, s, v)}

    def has_promised(self, a: Acceptor, b: Ballot, s: Slot) -> bool:
        return any(m.acceptor == a and m.ballot == b and m.slot == s for m in self.promises)

    def adopts(self, b: Ballot, s: Slot, v: Value, q: Quorum[Acceptor]) -> bool:
        is_reported = any(self.reports(m, b, s, q) for m in self.promises)
        return is_reported and self.safe_by_reports(b, s, v, q)
