"""Why no read is stale.

A leader misses a committed entry only if a later leader has committed it. The nodes that elected
the next leader then have a later term on their disks. They answer no further heartbeat (`Probe`),
and their earlier replies (`Echo`) belong to rounds that the leader had sent before the read
arrived.

For leases, the lemmas of DeployedRaft require that a new leader commits only after the leases in
its log have ended. Its wait began after those leases, and no clock lets a lease outlast a wait.
"""

from ionian.proofs.raft.durable.logs import DurableLogs
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import History, Map, Set, action, lemma
from ionian.spec.raft import Leadership, Node, Role
from ionian.spec.raft_family.durable_raft import DurableRaft, Probe


class DurableReads(DurableLogs, chapter=True):
    """Lemmas about ReadIndex and leases."""

    optional_parts = DurableRaft.optional_parts

    departed: History[Map[Node, Set[Node]]]
    """The nodes that had a later term on their disks when the leader's read arrived."""

    def init(self) -> None:
        """There is no read."""
        super().init()
        self.departed = Map({n: Set() for n in Node})

    @action
    def begin_read(self, n: Node, i: Index) -> None:
        """Record the nodes that have durably moved past the leader's term."""
        super().begin_read(n, i)
        self.departed[n] = Set({v for v in Node if self.current_term[n] < self.disk_term[v]})

    def waits_with_a_read(self, n: Node) -> bool:
        """Whether node n leads, and has a read that it has not answered."""
        return self.role[n] == Role.LEADER and self.reading[n]

    @lemma("reads")
    def probes_come_from_leaders(self) -> bool:
        """Every heartbeat (`Probe`) comes from the leader of its term."""
        return not self.reads or all(
            Leadership(m.term, m.leader) in self.leaders for m in self.probes
        )

    @lemma("reads")
    def probes_are_of_sent_rounds(self) -> bool:
        """No heartbeat of a leader's term has a round beyond the leader's `sent_round`."""
        return not self.reads or all(
            m.round <= self.sent_round[n]
            for m in self.probes
            for n in Node
            if self.role[n] == Role.LEADER and self.current_term[n] == m.term
        )

    @lemma("reads")
    def echoes_answer_probes(self) -> bool:
        """Each heartbeat reply (`Echo`) answers a round that the leader of its term has sent."""
        return not self.reads or all(
            self.started(m.term)
            and all(
                Probe(m.term, x.node, m.round) in self.probes
                for x in self.leaders
                if x.term == m.term
            )
            for m in self.echoes
        )

    @lemma("reads")
    def stale_reads_have_lost_a_quorum(self) -> bool:
        """If a read is stale, the next leader's voters were in a later term when it arrived."""
        return not self.reads or all(
            v in self.departed[n]
            for n in Node
            if self.has_stale_read(n)
            for u in Term
            if u == self.successor[n]
            for v in self.electors[u]
        )

    @lemma("reads")
    def departed_nodes_confirm_nothing(self) -> bool:
        """A node with a later term on its disk when a read arrived never confirms that read."""
        return not self.reads or all(
            self.current_term[n] < self.disk_term[v]
            and v not in self.confirmed[n]
            and not self.has_fresh_echo(n, v)
            for n in Node
            if self.waits_with_a_read(n)
            for v in self.departed[n]
        )

    # --- Leases

    @lemma("clocks")
    def moments_have_come(self) -> bool:
        """No lease begins in the future, and `old_before` is not in the future either."""
        return not self.leases or (
            self.old_before <= self.true_time
            and all(self.lease_began[n, i] <= self.true_time for n in Node for i in Index)
        )

    @lemma("clocks")
    def old_leases_are_expired(self) -> bool:
        """A lease that began before `old_before` has expired on its leader's clock."""
        return not self.leases or self.leases_have_ended_before(self.old_before)

    @lemma("clocks")
    def noticed_entries_exist(self) -> bool:
        """If a node waits for an entry's lease to expire, a leader has created that entry."""
        return not self.leases or all(
            self.started(u) and self.noticed_index[n] <= self.leader_log[u].last
            for n in Node
            if self.noticed_index[n] > 0
            for u in Term
            if u == self.noticed_term[n]
        )

    @lemma("clocks")
    def waits_begin_after_leases(self) -> bool:
        """A node's wait began after the leases of all entries up to its `noticed_index`.

        The index and the term of that entry determine those before it. So the wait remains valid if
        the node loses these entries and gets them back.
        """
        return not self.leases or all(
            self.lease_began[p, i] <= self.wait_began[n]
            for n in Node
            for u in Term
            if u == self.noticed_term[n]
            for i in self.leader_log[u].indices()
            if i <= self.noticed_index[n]
            for t in Term
            if self.leader_log[u][i].term == t
            for p in Node
            if self.role[p] == Role.LEADER and self.current_term[p] == t
        )

    @lemma("clocks")
    def leaders_wait_for_their_logs(self) -> bool:
        """A leader's wait began after the leases of all earlier leaders in its log."""
        return not self.leases or all(
            self.noticed_index[n] > 0 and self.lease_began[p, i] <= self.wait_began[n]
            for n in Node
            if self.role[n] == Role.LEADER
            for i in self.log[n].indices()
            for t in Term
            if self.log[n][i].term == t and t < self.current_term[n]
            for p in Node
            if self.role[p] == Role.LEADER and self.current_term[p] == t
        )

    @lemma("clocks")
    def waits_outlast_leases(self) -> bool:
        """Once a leader's wait is over, the leases of earlier leaders in its log have expired.

        DeployedRaft has no clocks, and requires this in a guard.
        """
        return not self.leases or all(
            i <= self.expired[p]
            for n in Node
            if self.role[n] == Role.LEADER and self.old_leases_have_ended(n)
            for i in self.log[n].indices()
            for t in Term
            if self.log[n][i].term == t and t < self.current_term[n]
            for p in Node
            if self.role[p] == Role.LEADER and self.current_term[p] == t
        )
