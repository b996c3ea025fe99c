"""Unsafe: a follower remembers how far its log matches the leader's, and may commit up to there.

It forgets the prefix when a message brings a later term, but not when it times out into that term.
If a rival wins, the node commits an entry of the old leader. Five nodes, two terms and one entry
violate state_machine_safety.

The bug is beyond the scopes: it needs five nodes and 26 steps.
"""

from ionian import Map
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.raft import AppendEntries, Node, Raft


class StaleVerifiedPrefix(Raft, variant=True):
    verified: Map[Node, Index]

    def init(self) -> None:
        super().init()
        self.verified = Map({n: Index(0) for n in Node})

    def observe_term(self, n: Node, t: Term) -> None:
        if t > self.current_term[n]:
            self.verified[n] = Index(0)
        super().observe_term(n, t)

    def store(self, n: Node, m: AppendEntries) -> None:
        super().store(n, m)
        self.verified[n] = max(self.verified[n], m.entries.last)
        self.commit_index[n] = max(self.commit_index[n], min(m.leader_commit, self.verified[n]))
