"""Correct: a leader gives up its ballot once an acceptor has refused it.

Giving up only removes proposals. Nobody refuses a ballot that is higher than all earlier ones.
"""

from ionian import Quorum, Recovery, Set, action, record, require
from ionian.spec.paxos import Acceptor, Ballot, Paxos, Prepare, Value


@record
class Nack:
    ballot: Ballot


class Nacks(Paxos, variant=True):
    nacks: Set[Nack]
    abandoned: Set[Ballot]

    recovery_check = Recovery(messages=("nacks",))

    def init(self) -> None:
        super().init()
        self.nacks = Set()
        self.abandoned = Set()

    @action
    def refuse(self, a: Acceptor, m: Prepare) -> None:
        require(m in self.prepares)
        require(not self.at_most(self.max_bal[a], m.ballot))
        self.nacks |= {Nack(m.ballot)}

    @action
    def give_up(self, m: Nack) -> None:
        require(m in self.nacks)
        self.abandoned |= {m.ballot}

    @action
    def phase_2a(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> None:
        require(b not in self.abandoned)
        super().phase_2a(b, v, q)
