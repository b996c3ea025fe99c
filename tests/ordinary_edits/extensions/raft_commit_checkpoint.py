"""Correct: a node sometimes saves its commit index, and reloads it after a restart without a
leader's help.

It is safe: the saved entries were committed in the node's term or before. Each leader that the node
can still follow has them, so they stay in its log. No step is removed, so Raft still recovers.

The proof may be lost: no lemma says that the saved index is committed. A repair restores it.
"""

from ionian import Map, action, require
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.raft import Node, Raft


class CommitCheckpoint(Raft, variant=True):
    checkpoint: Map[Node, Index]

    def init(self) -> None:
        super().init()
        self.checkpoint = Map({n: Index(0) for n in Node})

    @action
    def save_checkpoint(self, n: Node) -> None:
        require(self.checkpoint[n] < self.commit_index[n])
        self.checkpoint[n] = self.commit_index[n]

    @action
    def load_checkpoint(self, n: Node) -> None:
        require(self.commit_index[n] < self.checkpoint[n])
        self.commit_index[n] = self.checkpoint[n]
