"""Stuck: a follower takes nothing from a request without entries, not even the commit index.

The follower whose reply commits the last entry gets only heartbeats from then on.
"""

from ionian.spec.raft import AppendEntries, Node, Raft


class IgnoresHeartbeats(Raft, variant=True):
    def store(self, n: Node, m: AppendEntries) -> None:
        if m.prev_log_index < m.entries.last:
            super().store(n, m)
