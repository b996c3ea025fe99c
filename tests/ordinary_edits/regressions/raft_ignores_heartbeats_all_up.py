"""Stuck: a follower ignores the commit index of a heartbeat, and no node may be down.

The follower whose reply commits the last entry gets only heartbeats from then on. A request with
that entry may still go to the other follower, but it does not reach this one.
"""

from ionian import Recovery
from ionian.spec.raft import AppendEntries, Node, Raft


class IgnoresHeartbeats(Raft, variant=True):
    recovery_check = Recovery(max_down=0)

    def store(self, n: Node, m: AppendEntries) -> None:
        if m.prev_log_index < m.entries.last:
            super().store(n, m)
