"""Correct: a leader stops taking commands, and tells an up-to-date follower to start an election at
once.

It is safe: the target runs an ordinary election. The leader can cancel a transfer whose message is
lost or whose target is down, so Raft still recovers.
"""

from ionian import Map, Recovery, Set, Volatile, action, record, require
from ionian.spec.abstract.replicated_log import Term, Value
from ionian.spec.raft import Node, Raft, Role


@record
class TimeoutNow:
    term: Term
    target: Node


class LeadershipTransfer(Raft, variant=True):
    transferring: Volatile[Map[Node, bool]]
    timeout_nows: Set[TimeoutNow]

    recovery_check = Recovery(messages=("timeout_nows",), faults=("start_transfer",))

    def init(self) -> None:
        super().init()
        self.transferring = Map({n: False for n in Node})
        self.timeout_nows = Set()

    def step_down(self, n: Node) -> None:
        super().step_down(n)
        self.transferring[n] = False

    @action
    def client_request(self, n: Node, v: Value) -> None:
        require(not self.transferring[n])
        super().client_request(n, v)

    @action
    def start_transfer(self, n: Node, target: Node) -> None:
        require(self.role[n] == Role.LEADER)
        require(target != n)
        require(not self.transferring[n])
        require(self.match_index[n, target] == self.log[n].last)
        self.transferring[n] = True
        self.timeout_nows |= {TimeoutNow(self.current_term[n], target)}

    @action
    def cancel_transfer(self, n: Node) -> None:
        require(self.transferring[n])
        self.transferring[n] = False

    @action
    def handle_timeout_now(self, n: Node, m: TimeoutNow) -> None:
        require(m in self.timeout_nows)
        require(m.target == n)
        require(m.term == self.current_term[n])
        super().timeout(n)
