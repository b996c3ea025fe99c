"""Relates the ids of a cluster, which may be any numbers, to the spec's nodes n1, n2 and so on."""

from collections.abc import Collection

from ionian.spec.raft import Node


class Numbering:
    """An id keeps its number if the spec has it, so no name in a report has two meanings."""

    def __init__(self, ids: Collection[int] = ()) -> None:
        numbers = range(1, len(ids) + 1)
        large = [n for n in ids if n not in numbers]
        free = [n for n in numbers if n not in ids]
        self._numbers = dict(zip(large, free, strict=True))
        # Wrong code may name a free number. It must not pass for the member that has got it.
        self._swapped = self._numbers | dict(zip(free, large, strict=True))
        self._nodes: dict[int, Node] = {}

    def node(self, n: int) -> Node:
        """The spec's node for an id."""
        if n not in self._nodes:  # most events ask, and a node is expensive to make
            self._nodes[n] = Node(self._swapped.get(n, n) - 1)
        return self._nodes[n]

    def vote(self, n: int | None) -> Node | None:
        """The same for the value of `voted_for`."""
        return None if n is None else self.node(n)

    def id_of(self, node: Node) -> int:
        """The id of a node of the spec."""
        return self._swapped.get(node.number + 1, node.number + 1)

    def legend(self) -> dict[str, str]:
        """The cluster's name for each node that has another one in the spec."""
        return {f"n{number}": f"n{n}" for n, number in self._numbers.items()}


FROM_ONE = Numbering()
"""For the ids 1, 2 and so on."""
