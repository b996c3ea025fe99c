"""Raft in which every quorum has all nodes, for `workers.py`."""

from ionian.spec.language import Set
from ionian.spec.raft import Node, Raft


class Unanimous(Raft, variant=True):
    """Elections and commits need every node."""

    def has_quorum(self, n: Node, nodes: Set[Node]) -> bool:
        """Whether a set has all nodes."""
        return all(peer in nodes for peer in Node)
