"""Correct: a heartbeat is a message of its own, with a commit index and no consistency check.

It is safe: the leader clamps the index to what this follower has acknowledged in this term. The
follower keeps those entries for the rest of the term. AppendEntries is unchanged, so Raft still
recovers.

The proof may be lost: no lemma bounds the index in a heartbeat. A repair restores it.
"""

from ionian import Recovery, Set, action, record, require
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.raft import Node, Raft, Role


@record
class Heartbeat:
    term: Term
    follower: Node
    commit: Index


class HeartbeatCommit(Raft, variant=True):
    heartbeats: Set[Heartbeat]

    recovery_check = Recovery(messages=("heartbeats",), addressees=("send_heartbeat(peer)",))

    def init(self) -> None:
        super().init()
        self.heartbeats = Set()

    @action
    def send_heartbeat(self, n: Node, peer: Node) -> None:
        require(self.role[n] == Role.LEADER)
        require(peer != n)
        commit = min(self.commit_index[n], self.match_index[n, peer])
        self.heartbeats |= {Heartbeat(self.current_term[n], peer, commit)}

    @action
    def handle_heartbeat(self, n: Node, m: Heartbeat) -> None:
        require(m in self.heartbeats)
        require(m.follower == n)
        require(m.term >= self.current_term[n])
        self.observe_term(n, m.term)
        if self.role[n] == Role.CANDIDATE:
            self.step_down(n)
        self.commit_index[n] = max(self.commit_index[n], m.commit)
