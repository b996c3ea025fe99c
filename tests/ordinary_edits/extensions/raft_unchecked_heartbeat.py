"""Unsafe: a heartbeat carries the leader's commit index, which the follower clamps to its own log.

There is no consistency check, so the follower may commit an entry of a deposed leader. Three nodes,
two terms and one entry violate state_machine_safety.
"""

from ionian import Recovery, Set, action, record, require
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.raft import Node, Raft, Role


@record
class Heartbeat:
    term: Term
    follower: Node
    commit: Index


class BroadHeartbeat(Raft, variant=True):
    heartbeats: Set[Heartbeat]

    recovery_check = Recovery(messages=("heartbeats",), addressees=("send_heartbeat(peer)",))

    def init(self) -> None:
        super().init()
        self.heartbeats = Set()

    @action
    def send_heartbeat(self, n: Node, peer: Node) -> None:
        require(self.role[n] == Role.LEADER)
        require(peer != n)
        self.heartbeats |= {Heartbeat(self.current_term[n], peer, self.commit_index[n])}

    @action
    def handle_heartbeat(self, n: Node, m: Heartbeat) -> None:
        require(m in self.heartbeats)
        require(m.follower == n)
        require(m.term >= self.current_term[n])
        self.observe_term(n, m.term)
        if self.role[n] == Role.CANDIDATE:
            self.step_down(n)
        self.commit_index[n] = max(self.commit_index[n], min(m.commit, self.log[n].last))
