"""Relates the indexes of a cluster that starts from a snapshot to those of the spec.

The spec has the whole log, so it could not hold 2^62 compacted entries. It starts with an empty
log instead, and its entry 1 is the first one after that snapshot. Terms are the same on both sides,
except that the snapshot's last term represents that of the empty log.
"""

from typing import NamedTuple

from ionian.impl.raft import Storage
from ionian.spec.abstract.replicated_log import Index, Term


class Origin(NamedTuple):
    """The state in which all nodes start."""

    term: int = 0
    last_index: int = 0
    """The last index of their snapshot."""

    @classmethod
    def of(cls, storage: Storage) -> Origin:
        """What a storage holds before the first event."""
        return cls(storage.hard_state().current_term, storage.first_index() - 1)

    def position(self, index: int) -> Index:
        """The spec's index. A node may also say 0 for "no entry"."""
        return Index(index - self.last_index if index > self.last_index else 0)

    def spec_term(self, term: int) -> Term:
        """The spec's term for that of a message or an entry. Nobody leads the first term."""
        return Term(term if term > self.term else 0)

    def legend(self) -> dict[str, str]:
        """For a report."""
        return {"index 1": f"the nodes' entry {self.last_index + 1}"} if self.last_index else {}


ZERO = Origin()
"""For nodes that start with empty disks."""
