"""The shape of a `tuple[int, ...]`, in which a cache keeps some ids.

PROVED trusts that `any` can give each value that `has` accepts. `any` gives every length and every
integer at each position, so `has` must only check the classes. Of a tuple with an item for each
node, it sees the watched nodes' items. That is enough, because the last watched node is arbitrary
(`values/clusters.py`).

Two real fields may hold the same tuple, while `any` makes two. No code can tell: a tuple never
changes, and `is` between two that may be equal is refused (`code/comparisons.py`).
"""

from typing import Any

from ionian.model_check.prove_code.shapes.kinds import NUMBER, ListOf, Shape
from ionian.model_check.prove_code.values.lists import content_of
from ionian.model_check.prove_code.values.per_node_containers import PerNodeTuple
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.terms import INDEX
from ionian.model_check.prove_code.values.tuples import OpenTuple


class IdTuple(Shape):
    """A tuple of any number of integers. They need not be distinct, or the ids of members."""

    def any(self, name: str) -> object:
        """A tuple of any length."""
        numbers = ListOf(NUMBER).any(name)
        return OpenTuple(content_of(numbers)) if now.is_symbolic else tuple(numbers)

    def has(self, value: Any) -> bool:
        """Whether a value is a plain tuple, or a model of one, with only integers."""
        if type(value) is PerNodeTuple:
            items = [item for _, item in value.rows.cases()]
        elif type(value) in (tuple, OpenTuple):
            content = content_of(value)
            items = content if isinstance(content, list) else [content.read(INDEX)]
        else:
            return False
        return all(NUMBER.fits(item) is True for item in items)
