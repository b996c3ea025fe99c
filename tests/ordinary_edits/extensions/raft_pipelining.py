"""Correct: a leader advances next_index when it sends entries, without waiting for the reply.

It is safe: commits depend on match_index, which still follows the replies. After a lost request,
the follower refuses the next one and the leader backs off, so Raft still recovers.
"""

from ionian import action
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.raft import Node, Raft


class Pipelining(Raft, variant=True):
    @action("{n} sends {peer} its entries up to {last}")
    def append_entries(self, n: Node, peer: Node, last: Index) -> None:
        super().append_entries(n, peer, last)
        self.next_index[n, peer] = last + 1
