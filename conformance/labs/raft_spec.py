"""The spec of the Raft lab: `any-raft`, plus two safe steps that students add to Figure 2.

These two steps are model-checked, and not proved.
"""

from ionian.spec.abstract.replicated_log import Index
from ionian.spec.language import action, require
from ionian.spec.raft import AppendEntries, Node, Role
from ionian.spec.raft_family.any_raft import AnyRaft


class LabRaft(AnyRaft, variant=True):
    """AnyRaft, plus the steps that correct solutions of the lab take."""

    # The lab has no snapshots, and `vote_for_leader` needs each request to come from a leader.
    dropped_actions = ("share_snapshot",)

    @action("{n} commits entry {self.commit_index[n]}, which all nodes store")
    def commit_everywhere(self, n: Node, i: Index) -> None:
        """Leader n commits its next entry, because all nodes store entry i (section 5.4.2).

        Whoever wins a later election has that entry, so its term does not matter.
        """
        require(self.role[n] == Role.LEADER)
        require(self.commit_index[n] < i)
        require(i <= self.log[n].last)
        require(self.log[n][i].term < self.current_term[n])
        require(all(p == n or i <= self.match_index[n, p] for p in Node))
        self.commit_next_entry(n, i)

    @action("{n} notes its leader {m.leader} as its vote")
    def vote_for_leader(self, n: Node, m: AppendEntries) -> None:
        """Follower n gives its vote to the node that has already won the election."""
        require(m in self.append_requests)
        require(m.term == self.current_term[n])
        require(self.role[n] == Role.FOLLOWER)
        self.voted_for[n] = m.leader
