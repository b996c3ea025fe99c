"""Correct: an elected leader sends heartbeats, and an acceptor that has missed phase 1 adopts their
ballot.

It is safe: a higher promise only makes the acceptor refuse more. It still votes in the leader's
ballot, and promises any higher one, so Multi-Paxos still recovers.
"""

from ionian import Quorum, Recovery, Set, action, record, require
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos_family.multi_paxos import MultiPaxos


@record
class Heartbeat:
    ballot: Ballot


class Heartbeats(MultiPaxos, variant=True):
    heartbeats: Set[Heartbeat]

    recovery_check = Recovery(messages=("heartbeats",))

    def init(self) -> None:
        super().init()
        self.heartbeats = Set()

    @action
    def send_heartbeat(self, b: Ballot, q: Quorum[Acceptor]) -> None:
        require(all(any(m.acceptor == a and m.ballot == b for m in self.promises) for a in q))
        self.heartbeats |= {Heartbeat(b)}

    @action
    def handle_heartbeat(self, a: Acceptor, m: Heartbeat) -> None:
        require(m in self.heartbeats)
        require(self.below(self.max_bal[a], m.ballot))
        self.max_bal[a] = m.ballot
