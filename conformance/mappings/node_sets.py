"""Sets and dicts of nodes as a mapping function computes with them.

Each possible item has a condition, so the same operations serve plain values and formulas.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, NamedTuple

if TYPE_CHECKING:
    from ionian.conformance.mappings.evaluation import Logic


class Item(NamedTuple):
    """A node that is in a set if a condition holds, and its value in a dict."""

    is_there: bool
    node: Any
    value: object = None


@dataclass(frozen=True, eq=False)
class Nodes:
    """A set or a dict. No two items that are there have the same node."""

    items: Sequence[Item]


class Sets:
    """The operations, for one evaluation. The proof extends them to clusters of any size."""

    pairs_states = False
    """Whether the sizes in two states are paired by their order. No branch may then be skipped."""

    def __init__(self, logic: Logic) -> None:
        self._logic = logic
        self.depth = 0
        """The number of the loops and comprehensions around the present expression."""

    def held(self, container: Any) -> Nodes:
        """The content of a field, or of a variable of the spec. None counts as empty."""
        if isinstance(container, Mapping):
            return Nodes([Item(True, node, value) for node, value in container.items()])
        return self.listed((True, node) for node in container or ())

    def listed(self, cases: Iterable[tuple[bool, object]]) -> Nodes:
        """The nodes whose conditions hold. One may be listed twice."""
        items: list[Item] = []
        for when, node in cases:
            is_new = self._logic.not_(self._is_among(items, node))
            items.append(Item(self._logic.all_of(when, is_new), node))
        return Nodes(items)

    def _is_among(self, items: Sequence[Item], node: object) -> bool:
        logic = self._logic
        matches = [logic.all_of(each.is_there, logic.same(each.node, node)) for each in items]
        return logic.not_(logic.all_of(*map(logic.not_, matches)))

    def selected(self, whole: Nodes, passes: Sequence[bool]) -> Nodes:
        """The items that pass a test, given its result for each."""
        pairs = zip(whole.items, passes, strict=True)
        return Nodes([Item(self._logic.all_of(item.is_there, c), item.node) for item, c in pairs])

    def intersection(self, a: Nodes, b: Nodes) -> Nodes:
        """`a & b`."""
        return self.selected(a, [self._is_among(b.items, each.node) for each in a.items])

    def difference(self, a: Nodes, b: Nodes) -> Nodes:
        """`a - b`."""
        are_in_b = [self._is_among(b.items, each.node) for each in a.items]
        return self.selected(a, [*map(self._logic.not_, are_in_b)])

    def union(self, a: Nodes, b: Nodes) -> Nodes:
        """`a | b`."""
        return self.listed((each.is_there, each.node) for each in (*a.items, *b.items))

    def size(self, nodes: Nodes) -> int:
        """`len`."""
        return sum(each.is_there for each in nodes.items)

    def has(self, nodes: Nodes, node: object) -> bool:
        """`in`."""
        return self._is_among(nodes.items, node)

    def value_at(self, nodes: Nodes, node: object, default: object) -> object:
        """`get`."""
        return next((each.value for each in nodes.items if each.node == node), default)

    @contextmanager
    def within_a_loop(self) -> Iterator[None]:
        """For the body of a loop, or the conditions of a comprehension."""
        self.depth += 1
        try:
            yield
        finally:
            self.depth -= 1

    def begin_assertion(self) -> None:
        """The test of an `assert` follows."""

    def end_assertion(self, says_empty: bool) -> bool:
        """What may be taken for granted in claiming that test, if it says only that sets are empty.

        Plain values need nothing.
        """
        return True
