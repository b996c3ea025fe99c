"""The history of a commit, for a variant whose `advance_commit` is a copy of the original.

`language/declarations/copied_actions.py` adds this class to the proof of such a variant.
"""

from ionian.proofs.raft.history import RaftHistory
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.language import action
from ionian.spec.raft import Node


class CopiedCommit(RaftHistory):
    """RaftHistory, for an `advance_commit` that does not call `commit_next_entry`."""

    @action
    def advance_commit(self, n: Node, i: Index) -> None:
        """A commitment counts for this and all later terms."""
        super().advance_commit(n, i)
        self.raise_commit_points(n, i)
