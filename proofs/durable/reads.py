"""Why no read is stale.

A leader misses a committed entry only if a later leader has committed it. A quorum then has a
later term on its disks. Its nodes answer no further probe, and their earlier echoes are of rounds
that the leader had sent before the read arrived.
"""

from __future__ import annotations

from proofs.durable.logs import DurableLogs
from spec.durable_raft import Probe
from spec.language import History, Map, Set, action, is_quorum, lemma
from spec.raft import Leadership, Node, Role
from spec.replicated_log import Index, Term


class DurableReads(DurableLogs):
    """Lemmas about ReadIndex."""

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
    def leaders_know_their_commits(self) -> bool:
        """A leader's commit index covers every commitment that was made in its term."""
        return not self.reads or all(
            self.commit_point[t].index <= self.commit_index[n]
            for n in Node
            if self.role[n] == Role.LEADER
            for t in Term
            if self.commit_point[t].term == self.current_term[n]
        )

    @lemma("reads")
    def unknown_commits_are_later(self) -> bool:
        """Only a later leader commits beyond a leader's commit index and an entry of its term."""
        return not self.reads or all(
            self.current_term[n] < self.commit_point[t].term
            for n in Node
            if self.role[n] == Role.LEADER
            for i in self.log[n].indices()
            if self.log[n][i].term == self.current_term[n] and self.commit_index[n] <= i
            for t in Term
            if i < self.commit_point[t].index
        )

    @lemma("reads")
    def commit_terms_are_on_disks(self) -> bool:
        """The disks of a quorum have left every term before that of a commitment."""
        return all(
            is_quorum({v for v in Node if u < self.disk_term[v]}, Node)
            for t in Term
            if self.commit_point[t].index > 0
            for u in Term
            if u < self.commit_point[t].term
        )

    @lemma("reads")
    def behind_leaders_are_deposed(self) -> bool:
        """If a leader may choose a stale index for a read, a quorum has a later term on disk."""
        return not self.reads or all(
            is_quorum({v for v in Node if self.current_term[n] < self.disk_term[v]}, Node)
            for n in Node
            if self.role[n] == Role.LEADER
            for i in self.log[n].indices()
            if self.log[n][i].term == self.current_term[n]
            and self.commit_index[n] <= i < self.committed.last
        )

    @lemma("reads")
    def leaders_have_a_term(self) -> bool:
        """No node leads in term 0, so the index of a read is that of an entry."""
        return all(self.current_term[n] > 0 for n in Node if self.role[n] == Role.LEADER)

    @lemma("reads")
    def stale_reads_have_lost_a_quorum(self) -> bool:
        """If a waiting read is stale, a quorum had left the leader's term when it arrived."""
        return not self.reads or all(
            is_quorum(self.departed[n], Node)
            for n in Node
            if self.waits_with_a_read(n) and self.read_is_behind[n]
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
