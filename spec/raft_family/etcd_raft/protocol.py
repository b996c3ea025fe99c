"""The properties of etcd's Raft.

They say what must hold, what must be possible, and what bounds a search.
"""

from ionian.spec.language import Scope, Set, action_property, column, constraint, invariant, witness
from ionian.spec.raft_family.etcd_raft.members import EtcdMembers
from ionian.spec.raft_family.etcd_raft.records import Kind, Node, Role


class EtcdRaft(EtcdMembers):
    """Raft as in etcd's library, with membership changes, snapshots and writes to disk."""

    # A single node. With several nodes, a search finishes only under constraints.
    default_scope = Scope(node=1, term=2, index=2, slot=1)

    # --- The properties of Figure 3.2

    @invariant
    def election_safety(self) -> bool:
        """At most one leader is elected in a term."""
        return all(x.node == y.node for x in self.leaders for y in self.leaders if x.term == y.term)

    @invariant
    def log_matching(self) -> bool:
        """Logs with an entry of the same index and term are identical up to it."""
        return all(
            self.log[n][j] == self.log[p][j]
            for n in Node
            for p in Node
            if n != p
            for i in self.log[n].indices()
            if i <= self.log[p].last and self.log[n][i].term == self.log[p][i].term
            for j in self.log[n].indices()
            if j <= i
        )

    @invariant
    def leader_completeness(self) -> bool:
        """An entry committed in a term is in the log of every leader of a later term."""
        return all(
            i <= self.log[n].last and self.log[n][i] == self.committed[i]
            for n in Node
            if self.role[n] == Role.LEADER
            for x in self.commitments
            if x.term < self.term[n]
            for i in self.committed.indices()
            if i <= x.index
        )

    @invariant
    def state_machine_safety(self) -> bool:
        """No two nodes have different committed entries at the same index."""
        return all(
            self.log[n][i] == self.committed[i]
            for n in Node
            for i in self.log[n].indices()
            if i <= self.commit[n] and i <= self.committed.last
        ) and all(
            self.commit[n] <= self.committed.last or self.commit[n] <= self.founding.last
            for n in Node
        )

    @invariant
    def one_vote_per_term(self) -> bool:
        """A node sends at most one vote in a term."""
        return all(
            x.target == y.target
            for x in self.network
            for y in self.network
            if x.kind == Kind.VOTE_REPLY
            and y.kind == Kind.VOTE_REPLY
            and x.source == y.source
            and x.term == y.term
            and not x.reject
            and not y.reject
        )

    @invariant
    def commit_within_log(self) -> bool:
        """A node has every entry up to its commit index, and drops only such entries."""
        return all(
            self.compacted[n] <= self.commit[n] and self.commit[n] <= self.log[n].last for n in Node
        )

    @action_property
    def committed_only_grows(self, after: EtcdRaft) -> bool:
        """What leaders have committed stays committed, at its position."""
        return all(
            i <= after.committed.last and after.committed[i] == self.committed[i]
            for i in self.committed.indices()
        )

    # --- Witnesses: what must be reachable

    @witness
    def a_leader_is_elected(self) -> bool:
        """Some node leads."""
        return any(self.role[n] == Role.LEADER for n in Node)

    @witness
    def an_election_is_recorded(self) -> bool:
        """The history has an election. Without one, `election_safety` could not fail."""
        return self.leaders != Set()

    @witness
    def a_leader_is_deposed(self, after: EtcdRaft) -> bool:
        """A leader learns of a later term and steps down."""
        return any(
            self.role[n] == Role.LEADER and after.role[n] == Role.FOLLOWER
            for n in Node
            if self.term[n] < after.term[n]
        )

    @witness
    def an_entry_is_committed(self) -> bool:
        """Some entry is committed."""
        return self.committed.last > 0

    @witness
    def a_commit_is_recorded(self) -> bool:
        """The history has a leader's commit. Without one, `leader_completeness` could not fail."""
        return self.commitments != Set()

    @witness
    def a_follower_learns_of_the_commit(self) -> bool:
        """A follower learns that an entry is committed."""
        # Neither the bootstrap entries count, nor those that the node has committed as a leader.
        return any(
            i <= self.commit[n] and self.log[n][i].term == self.term[n]
            for n in Node
            if self.role[n] != Role.LEADER and self.vote[n] != n
            for i in self.log[n].indices()
            if self.founding.last < i
        )

    @witness
    def a_conflicting_suffix_is_truncated(self, after: EtcdRaft) -> bool:
        """A follower replaces an entry with the leader's (section 3.5)."""
        return any(
            after.log[n].last >= i and after.log[n][i] != self.log[n][i]
            for n in Node
            for i in self.log[n].indices()
        )

    @witness
    def a_promise_is_lost_before_it_is_made(self, after: EtcdRaft) -> bool:
        """A node crashes and forgets a vote that it had not sent."""
        return any(
            self.term[n] == after.term[n] and self.vote[n] is not None and after.vote[n] is None
            for n in Node
        )

    @witness
    def a_write_is_torn(self, after: EtcdRaft) -> bool:
        """A node crashes during a write: some entries are on its disk, but not their term."""
        return any(
            self.disk[n].log != after.disk[n].log and after.term[n] < self.term[n] for n in Node
        )

    @witness
    def a_member_is_removed(self) -> bool:
        """An initial voter has been removed, and is no learner either."""
        return any(
            any(not self.names(c.config, p) for p in self.founders.incoming)
            for c in self.configs
            if c.index > 0
        )

    @witness
    def a_learner_becomes_a_voter(self, after: EtcdRaft) -> bool:
        """A learner becomes a voter."""
        return any(
            p in self.config[n].learners and p in after.config[n].incoming
            for n in Node
            # A restart may bring back an earlier configuration.
            if self.applied[n] < after.applied[n]
            for p in Node
        )

    @witness
    def a_configuration_is_joint(self) -> bool:
        """A node needs two majorities (a joint configuration)."""
        return any(self.config[n].outgoing != Set() for n in Node)

    @witness
    def a_joint_configuration_ends(self, after: EtcdRaft) -> bool:
        """A node needs only one majority again."""
        return any(
            self.config[n].outgoing != Set()
            and after.config[n].outgoing == Set()
            and after.applied[n] > self.applied[n]
            for n in Node
        )

    @witness
    def a_voter_waits_to_be_a_learner(self) -> bool:
        """A node that becomes a learner still votes, because the old configuration counts it."""
        return any(self.config[n].learners_next != Set() for n in Node)

    @witness
    def a_snapshot_is_restored(self, after: EtcdRaft) -> bool:
        """A follower restores a snapshot."""
        return any(self.log[n].last < after.compacted[n] for n in Node)

    # --- Constraints that bound a search. Each may hide violations, and applies only if the command
    # line names it.

    @constraint
    def no_changes(self) -> bool:
        """The members stay the same."""
        return all(self.log[n][i].change is None for n in Node for i in self.log[n].indices())

    @constraint
    def no_entries(self) -> bool:
        """Elections only."""
        return all(self.log[n].last == 0 for n in Node)

    @constraint
    def no_compaction(self) -> bool:
        """No node drops entries, so no snapshot is sent."""
        return all(self.compacted[n] == 0 for n in Node)

    @constraint
    def no_pre_votes(self) -> bool:
        """Nodes start elections without a pre-vote."""
        return all(self.role[n] != Role.PRE_CANDIDATE for n in Node)

    @constraint
    def no_heartbeats(self) -> bool:
        """Leaders send AppendEntries only."""
        return all(m.kind != Kind.HEARTBEAT for m in self.queued)

    @constraint
    def no_refused_changes(self) -> bool:
        """No change is dropped because too many entries are uncommitted."""
        return all(self.pending_change[n] <= self.log[n].last for n in Node)

    @constraint
    def all_servers_vote(self) -> bool:
        """All nodes are voters from the beginning, and know it."""
        return self.founding.last == 0 and all(n in self.founders.incoming for n in Node)

    @constraint
    def one_candidate_per_term(self) -> bool:
        """No split votes; in each term at most one node starts an election."""
        return all(
            n == p
            for n in Node
            for p in Node
            if self.term[n] == self.term[p] and self.vote[n] == n and self.vote[p] == p
        )

    @constraint
    def only_full_calls(self) -> bool:
        """Leaders send all entries that they have, or none."""
        return all(
            m.entries.last == self.log[m.source].last or m.entries.after == m.entries.last
            for m in self.queued
            if m.kind == Kind.APPEND
        )

    @constraint
    def servers_take_turns(self) -> bool:
        """A node sends its messages before another node takes a step."""
        return all(n == p for n in Node if self.is_busy(n) for p in Node if self.is_busy(p))

    @constraint
    def disks_are_quick(self) -> bool:
        """A node's writes are on disk before another node takes a step."""
        return all(
            n == p or not self.is_busy(p) and self.unwritten[p] == 0
            for n in Node
            if self.unwritten[n] > 0
            for p in Node
        )

    def is_busy(self, n: Node) -> bool:
        """Whether node n has work in progress, or unsent messages."""
        return not self.idle(n) or any(m.source == n for m in self.queued)

    # --- How counterexamples show a node

    @column
    def summary(self, n: Node) -> str:
        """L3 12 c10 = leader in term 3, last log index 12, 10 entries committed.

        F = follower, P = pre-candidate, C = candidate.
        """
        return f"{self.role[n].name[0]}{self.term[n]} {self.log[n].last} c{self.commit[n]}"
