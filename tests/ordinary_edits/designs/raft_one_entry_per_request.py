"""Correct: an AppendEntries carries at most one entry.

This only removes requests. A follower catches up entry by entry, and heartbeats remain.
"""

from ionian import action, require
from ionian.spec.raft import Index, Node, Raft


class OneEntryPerRequest(Raft, variant=True):
    @action
    def append_entries(self, n: Node, peer: Node, last: Index) -> None:
        require(last <= self.next_index[n, peer])
        super().append_entries(n, peer, last)
