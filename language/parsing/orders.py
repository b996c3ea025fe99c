"""Describes the order in which Python visits the iterations of a `for`.

The IR has only one order for each domain, and a list such as `sorted(s, reverse=True)` is a set
there. That is enough for `sum` or `len`, but not for `next` or `==`. So the parser keeps Python's
order beside the IR, as the keys by which the iterations are sorted.

Two lists can be compared if neither can repeat a value, and their orders are the same or opposite,
as after `xs = sorted(s)` and `ys = sorted(t)`. A list of a set's members counts as ascending.
"""

import enum
from contextvars import ContextVar
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.rewriting.conversions import Site

TIES_IN_LISTS = ContextVar("ties in lists", default=False)
"""Whether `next`, `min` and `max` ignore these keys, as a search that 0.10.0 has saved expects."""


@dataclass(frozen=True)
class OppositeLists(ir.Note):
    """This compares an ascending list with a descending one, which 0.10.0 did as for two sets."""

    place: ir.Place


class Direction(enum.Enum):
    """The order of a type, or its reverse. An enumeration ascends as it is defined."""

    ASCENDING = enum.auto()
    DESCENDING = enum.auto()


@dataclass(frozen=True)
class AsListed:
    """The order of a fixed list, with its members as Python's values and as IR."""

    members: tuple[object, ...]
    constants: tuple[ir.Expr, ...]


@dataclass(frozen=True)
class Varying:
    """The order of a list that is known only at run time, such as that of `TABLE[n]`."""

    source: ir.Expr


@dataclass(frozen=True)
class Unordered:
    """A set, a map and a `Sort` have no first member."""


type Order = Direction | AsListed | Varying | Unordered


@dataclass(frozen=True)
class SortKey:
    """A value of each iteration, and the order in which these values come."""

    value: ir.Expr
    order: Order
    is_sorted: bool = False
    """Whether a call of `sorted` has made this order."""
    lost_at: Site | None = None
    """The expression for which the interpreter has a set, where Python has a list."""

    @property
    def is_known(self) -> bool:
        """Whether the parser can tell which of two values comes first."""
        return isinstance(self.order, Direction | AsListed)
