"""Why no read is stale.

A leader misses a committed entry only if a later leader has committed it. The electors of the next
leader then have a later term on their disks. They answer no further probe, and their earlier echoes
are of rounds that the leader had sent before the read arrived.
"""

from __future__ import annotations

from proofs.durable.logs import DurableLogs
from spec.durable_raft import DurableRaft, Probe
from spec.language import History, Map, Set, action, lemma
from spec.raft import Leadership, Node, Role
from spec.replicated_log import Index, Term


class DurableReads(DurableLogs):
    """Lemmas about ReadIndex."""

    optional_parts = DurableRaft.optional_parts

    departed: History[Map[Node, Set[Node]]]
    """The nodes that had a later term on their disks when the leader's read arrived."""

    def init(self) -> None:
        """There is no read."""
        super().init()
        self.departed = Map({n: Set() for n in Node})

    @action
    def begin_read(self, n: Node, i: Index) -> None:
        """Note who has left the leader's term for good."""
        super().begin_read(n, i)
        self.departed[n] = Set({v for v in Node if self.current_term[n] < self.disk_term[v]})

    def waits_with_a_read(self, n: Node) -> bool:
        """Whether node n leads, and has a read that it has not answered."""
        return self.role[n] == Role.LEADER and self.reading[n]

    @lemma("reads")
    def probes_come_from_leaders(self) -> bool:
        """Every probe comes from the leader of its term."""
        return not self.reads or all(
            Leadership(m.term, m.leader) in self.leaders for m in self.probes
        )

    @lemma("reads")
    def probes_are_of_sent_rounds(self) -> bool:
        """No probe of a leader's term has a round beyond the leader's `sent_round`."""
        return not self.reads or all(
            m.round <= self.sent_round[n]
            for m in self.probes
            for n in Node
            if self.role[n] == Role.LEADER and self.current_term[n] == m.term
        )

    @lemma("reads")
    def echoes_answer_probes(self) -> bool:
        """The term of an echo has had a leader, and this leader has sent the echo's round."""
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
        """If a leader's read is stale, the electors of its successor had left when it arrived."""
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
        """A node that had left the leader's term when a read arrived never confirms that read."""
        return not self.reads or all(
            self.current_term[n] < self.disk_term[v]
            and v not in self.confirmed[n]
            and not self.has_fresh_echo(n, v)
            for n in Node
            if self.waits_with_a_read(n)
            for v in self.departed[n]
        )
