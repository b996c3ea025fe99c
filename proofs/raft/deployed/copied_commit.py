"""Like `../copied_commit.py`, with the further history of DeployedRaft."""

from ionian.proofs.raft.deployed.history import DeployedHistory
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.language import action
from ionian.spec.raft import Node


class CopiedDeployedCommit(DeployedHistory, chapter=True):
    """DeployedHistory, for an `advance_commit` that does not call `commit_next_entry`."""

    @action
    def advance_commit(self, n: Node, i: Index) -> None:
        """Raise the commit points, and add a commit record."""
        point = self.commit_point[self.current_term[n]].index
        length = self.committed.last
        super().advance_commit(n, i)
        self.raise_commit_points(n, i)
        self.add_commit_record(n, i, point, length)
