"""Raft in which every quorum has all nodes, for `workers.py`."""

from ionian.spec.language import Set
from ionian.spec.raft import Node, Raft


class Unanimous(Raft, variant=True):
    """Elections and commits need every node."""

    def has_quorum(self, n: Node, supporters: Set[Node]) -> bool:
        """Whether a set has all nodes."""
        return all(peer in supporters for peer in Node)
