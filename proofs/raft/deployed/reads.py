"""Why no read is stale.

A leader misses a committed entry only if a later leader has committed it. The nodes that elected
the next leader then confirm no read, and the later leader has waited until the lease was over.

This holds for a read at an entry of the leader's term, and not below its `commit_bound`.
"""

from ionian.proofs.raft.deployed.commits import DeployedCommits
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import History, Map, action, lemma
from ionian.spec.raft import Node, Role


class DeployedReads(DeployedCommits, chapter=True):
    """Lemmas about ReadIndex and leases."""

    successor: History[Map[Node, Term]]
    """The next term that had a leader when the node's read arrived; 0 if there was none."""

    def init(self) -> None:
        """There is no read."""
        super().init()
        self.successor = Map({n: Term(0) for n in Node})

    @action
    def begin_read(self, n: Node, i: Index) -> None:
        """Every later leader lacks the entry that n has not appended yet."""
        super().begin_read(n, i)
        self.successor[n] = self.spoiler[self.current_term[n], self.log[n].last + 1]

    def has_stale_read(self, n: Node) -> bool:
        """Whether the read that waits at leader n must not be answered."""
        return (
            self.reads
            and self.role[n] == Role.LEADER
            and self.reading[n]
            and self.read_is_behind[n]
        )

    @lemma("reads")
    def leaders_know_their_commits(self) -> bool:
        """Nothing is committed in a leader's term beyond the leader's `commit_bound`."""
        return all(
            k <= self.commit_bound(n)
            for n in Node
            if self.role[n] == Role.LEADER
            for k in self.commit_terms.indices()
            if self.commit_terms[k] == self.current_term[n]
        )

    @lemma("reads")
    def unknown_commits_are_later(self) -> bool:
        """If a leader's read at an entry of its term misses a commit, a later leader made it.

        The read's index must be at least the leader's `commit_bound`.
        """
        return all(
            self.current_term[n] < self.commit_terms[self.committed.last]
            and self.started(self.commit_terms[self.committed.last])
            for n in Node
            if self.role[n] == Role.LEADER
            for i in self.log[n].indices()
            if self.log[n][i].term == self.current_term[n]
            and self.commit_bound(n) <= i < self.committed.last
        )

    @lemma("reads")
    def behind_leaders_are_spoiled(self) -> bool:
        """If a leader's read may be stale, a later leader lacks the entries it appends next."""
        return all(
            self.spoiler[t, j] != 0 and t < self.commit_terms[self.committed.last]
            for n in Node
            if self.role[n] == Role.LEADER
            for t in Term
            if t == self.current_term[n]
            for i in self.log[n].indices()
            if self.log[n][i].term == t and self.commit_bound(n) <= i < self.committed.last
            for j in Index
            if self.log[n].last < j
        )

    @lemma("reads")
    def stale_reads_are_refused(self) -> bool:
        """A leader with a stale read has a successor, whose voters never confirm that read."""
        return all(
            t < u
            and self.started(u)
            and self.began_by(u, t)
            and all(
                t < self.current_term[v] and v not in self.confirmed[n] for v in self.electors[u]
            )
            for n in Node
            if self.has_stale_read(n)
            for t in Term
            if t == self.current_term[n]
            for u in Term
            if u == self.successor[n]
        )

    @lemma(
        "reads",
        uses=(
            "stale_reads_are_refused",
            "leader_meets_successors",
            "electors_are_a_quorum",
            "quorums_intersect",
        ),
    )
    def confirmed_reads_are_fresh(self) -> bool:
        """No quorum confirms a stale read."""
        return all(
            self.current_term[n] < self.successor[n] and not self.has_quorum(n, self.confirmed[n])
            for n in Node
            if self.has_stale_read(n)
        )

    @lemma("reads")
    def winners_term_is_unused(self) -> bool:
        """The term of a winning candidate has neither entries nor commits."""
        return all(
            all(self.leader_log[u][i].term != t for u in Term for i in self.leader_log[u].indices())
            and all(self.commit_terms[k] != t for k in self.commit_terms.indices())
            for n in Node
            if self.wins(n)
            for t in Term
            if t == self.current_term[n]
        )

    @lemma("reads")
    def committers_have_waited(self) -> bool:
        """When a leader commits, the leases from earlier leaders' entries in its log are over."""
        return not self.leases or all(
            j <= self.expired[p]
            for k in self.commit_terms.indices()
            for u in Term
            if self.commit_terms[k] == u
            for j in self.leader_log[u].indices()
            for t in Term
            if self.leader_log[u][j].term == t and t < u
            for p in Node
            if self.role[p] == Role.LEADER and self.current_term[p] == t
        )

    @lemma("reads")
    def lease_reads_are_fresh(self) -> bool:
        """A leader with a lease knows all commits."""
        return not self.leases or all(
            self.committed.last <= self.commit_index[n]
            for n in Node
            if self.role[n] == Role.LEADER
            and self.expired[n] < self.commit_index[n]
            and self.has_committed_in_its_term(n)
        )
