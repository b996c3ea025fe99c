"""Correct: a leader commits an entry of an earlier term if every node has acknowledged it.

It is safe: every node held the entry while in the leader's term. So the first later leader has it,
and by induction each one does. The ordinary commit remains, so Raft still recovers with a node
down.

The proof may be lost: a commit now needs no entry of the current term.
"""

from ionian import action, require
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.raft import Node, Raft, Role


class CommitOnAll(Raft, variant=True):
    @action
    def commit_stored_everywhere(self, n: Node, i: Index) -> None:
        require(self.role[n] == Role.LEADER)
        require(self.commit_index[n] < i)
        require(i <= self.log[n].last)
        require(all(p == n or i <= self.match_index[n, p] for p in Node))
        self.commit_next_entry(n, i)
