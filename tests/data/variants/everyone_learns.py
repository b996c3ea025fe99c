"""Every node tells all others what it has written, and each commits on a quorum of such reports.

This is how Paxos's learners work. It saves the leader's second message in a cluster of any size.
"""

from ionian import Set, action, inline, lemma, record, require
from ionian.proofs.raft.deployed.proof import DeployedRaftProof
from ionian.spec.raft import Index, Node, Term
from ionian.spec.raft_family.deployed_raft import DeployedRaft


@record
class Report:
    term: Term
    node: Node
    index: Index


class EveryoneLearns(DeployedRaft, variant=True):
    reports: Set[Report]

    def init(self) -> None:
        super().init()
        self.reports = Set()

    @action
    def report(self, n: Node, i: Index) -> None:
        require(not self.leases)
        require(Index(0) < i <= self.log[n].last)
        require(self.log[n][i].term == self.current_term[n])
        self.rely_on_disk(n, i)
        self.reports |= {Report(self.current_term[n], n, i)}

    @action
    def learn(self, n: Node, i: Index) -> None:
        require(not self.leases)
        require(self.commit_index[n] < i <= self.log[n].last)
        t = self.current_term[n]
        require(self.log[n][i].term == t)
        require(self.has_quorum(n, Set({v for v in Node if Report(t, v, i) in self.reports})))
        self.commit_next_entry(n, i)

    @inline
    def commit_bound(self, n: Node) -> Index:
        """The others may commit any entry without the leader."""
        return self.commit_index[n] if self.leases else self.log[n].last


class Proof(EveryoneLearns, DeployedRaftProof):
    @lemma("reports")
    def reports_are_true(self) -> bool:
        return all(
            self.started(m.term) and self.has_stored(m.node, m.term, m.index) for m in self.reports
        )
