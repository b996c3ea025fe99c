"""Correct: a follower remembers how far its log matches the leader's, and may commit up to there.

So a request that ends earlier no longer holds back the commit index.

It is safe: the prefix matches the log of the current term's leader, and is forgotten whenever the
term changes. The follower commits no less than before, so Raft still recovers.

The proof may be lost: no lemma is about the remembered prefix. A repair restores it.
"""

from ionian import Map, Volatile, action
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.raft import AppendEntries, Node, Raft


class VerifiedPrefix(Raft, variant=True):
    verified: Volatile[Map[Node, Index]]

    def init(self) -> None:
        super().init()
        self.verified = Map({n: Index(0) for n in Node})

    def step_down(self, n: Node) -> None:
        super().step_down(n)
        self.verified[n] = Index(0)

    @action
    def timeout(self, n: Node) -> None:
        super().timeout(n)
        self.verified[n] = Index(0)

    def store(self, n: Node, m: AppendEntries) -> None:
        super().store(n, m)
        self.verified[n] = max(self.verified[n], m.entries.last)
        self.commit_index[n] = max(self.commit_index[n], min(m.leader_commit, self.verified[n]))
