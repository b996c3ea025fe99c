"""A claim about Raft that is true of three nodes. With five, it fails after some 35 steps."""

from ionian import Scope, invariant
from ionian.spec.raft import Node, Raft


class DeepViolation(Raft):
    """Raft with one plausible invariant too many."""

    default_scope = Scope(node=5, term=3, index=2, value=1)

    def is_behind(self, n: Node, p: Node) -> bool:
        """Whether p would refuse n its vote, because of their logs."""
        return (self.last_term(n), self.log[n].last) < (self.last_term(p), self.log[p].last)

    @invariant
    def only_older_logs_lack_committed_entries(self) -> bool:
        """A node that lacks an entry which p has committed is behind p."""
        return all(
            self.is_behind(n, p)
            for p in Node
            for i in self.log[p].indices()
            if i <= self.commit_index[p]
            for n in Node
            if i > self.log[n].last or self.log[n][i] != self.log[p][i]
        )
