"""Correct: a leader may tell a follower that has its whole log to start an election at once.

Any follower could have timed out by itself. No step waits for the message, so it may be lost.
"""

from ionian import Recovery, Set, action, record, require
from ionian.spec.raft import Node, Raft, Role, Term


@record
class TimeoutNow:
    term: Term
    target: Node


class Transfer(Raft, variant=True):
    transfers: Set[TimeoutNow]

    recovery_check = Recovery(messages=("transfers",))

    def init(self) -> None:
        super().init()
        self.transfers = Set()

    @action
    def hand_over(self, n: Node, peer: Node) -> None:
        require(self.role[n] == Role.LEADER)
        require(peer != n)
        require(self.match_index[n, peer] == self.log[n].last)
        self.transfers |= {TimeoutNow(self.current_term[n], peer)}

    @action
    def take_over(self, n: Node, m: TimeoutNow) -> None:
        require(m in self.transfers)
        require(m.target == n)
        require(m.term == self.current_term[n])
        super().timeout(n)
