"""Unsafe: a voter compares only the lengths of the logs.

The leader of term 1 keeps an entry to itself. The leader of term 2 commits another at that index.
The first node's log is just as long, so it wins term 3 without the committed entry.
"""

from ionian.spec.raft import Node, Raft, RequestVote


class LongestLogWins(Raft, variant=True):
    def up_to_date(self, n: Node, m: RequestVote) -> bool:
        return m.last_log_index >= self.log[n].last
