"""The spec of the two searches beside this file, which b66f991 saved with symmetry."""

from ionian.spec.language import Map, Ordered, Protocol, Scope, Sort, action, invariant, require


class Node(Sort):
    """A node."""


class Count(Ordered):
    """A number."""


class Counter(Protocol):
    """Each node counts."""

    default_scope = Scope(node=3, count=4)

    count: Map[Node, Count]
    """How far the node is."""

    def init(self) -> None:
        """All begin at 0."""
        self.count = Map({n: Count(0) for n in Node})

    @action
    def tick(self, n: Node) -> None:
        """Node n counts."""
        require(self.count[n] >= 0)
        self.count[n] = self.count[n] + 1

    @invariant
    def bounded(self) -> bool:
        """No count is too high."""
        return all(self.count[n] <= 3 for n in Node)
