"""Raft with a bug. No removed rule breaks Leader Append-Only, but this new action does."""

from ionian.spec.abstract.replicated_log import Index
from ionian.spec.language import action, require
from ionian.spec.raft import Node, Raft, Role


class Cancelling(Raft, variant=True):
    """Suppose that a leader could delete an uncommitted entry, say after a client has timed out."""

    @action("{n} deletes its last entry")
    def cancel_request(self, n: Node) -> None:
        """Leader n deletes its last entry, although other nodes may have stored it."""
        require(self.role[n] == Role.LEADER)
        require(self.commit_index[n] < self.log[n].last)
        self.log[n] = self.log[n].part(Index(1), self.log[n].last - 1)
