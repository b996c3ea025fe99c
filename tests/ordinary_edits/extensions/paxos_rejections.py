"""Correct: an acceptor rejects a low Prepare, and the leader gives up that ballot for a high enough
one.

It is safe: a leader that has given up only omits steps. Nobody rejects a ballot above all promises,
so Paxos still recovers.
"""

from ionian import Quorum, Recovery, Set, action, record, require
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos import Paxos, Prepare


@record
class Rejection:
    ballot: Ballot
    promised: Ballot


class Rejections(Paxos, variant=True):
    rejections: Set[Rejection]
    abandoned: Set[Ballot]

    recovery_check = Recovery(messages=("rejections",))

    def init(self) -> None:
        super().init()
        self.rejections = Set()
        self.abandoned = Set()

    @action
    def reject(self, a: Acceptor, m: Prepare, promised: Ballot) -> None:
        require(m in self.prepares)
        require(self.max_bal[a] == promised)
        require(m.ballot < promised)
        self.rejections |= {Rejection(m.ballot, promised)}

    @action
    def retry(self, b: Ballot, m: Rejection) -> None:
        require(m in self.rejections)
        require(m.promised < b)
        self.abandoned |= {m.ballot}
        super().phase_1a(b)

    @action
    def phase_2a(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> None:
        require(b not in self.abandoned)
        super().phase_2a(b, v, q)
