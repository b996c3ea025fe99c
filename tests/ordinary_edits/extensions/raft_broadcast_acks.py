"""Correct: acknowledgements go to all nodes, and a follower counts them to commit without the
leader.

It is safe: the follower applies the leader's rule. A quorum has held an entry of the current term
while in that term, and the counts are cleared when the term changes. No step is removed, so Raft
still recovers.

The proof may be lost: no lemma is about a follower's counts. A repair restores it.
"""

from ionian import Map, Set, Volatile, action, require
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.raft import AppendReply, Node, Raft, Role


class BroadcastAcks(Raft, variant=True):
    overheard: Volatile[Map[tuple[Node, Node], Index]]

    def init(self) -> None:
        super().init()
        self.overheard = Map({(n, p): Index(0) for n in Node for p in Node})

    def forget_acks(self, n: Node) -> None:
        for p in Node:
            self.overheard[n, p] = Index(0)

    def step_down(self, n: Node) -> None:
        super().step_down(n)
        self.forget_acks(n)

    @action
    def timeout(self, n: Node) -> None:
        super().timeout(n)
        self.forget_acks(n)

    @action
    def overhear_ack(self, n: Node, m: AppendReply) -> None:
        require(m in self.append_replies)
        require(m.success and m.follower != n)
        require(self.role[n] == Role.FOLLOWER)
        require(m.term == self.current_term[n])
        self.overheard[n, m.follower] = max(self.overheard[n, m.follower], m.match_index)

    @action
    def commit_as_follower(self, n: Node, i: Index) -> None:
        require(self.role[n] == Role.FOLLOWER)
        require(self.commit_index[n] < i)
        require(i <= self.log[n].last)
        require(self.log[n][i].term == self.current_term[n])
        require(self.has_quorum(n, Set({p for p in Node if p == n or i <= self.overheard[n, p]})))
        self.commit_next_entry(n, i)
