"""Makes CPython visit the members of a set in the order of all other engines, where it matters.

`any(c - 1 == t for c in self.seen)` ends at the first member that decides it, or for which it is
undefined. Python's own order is that of a hash table, and may differ between processes.
"""

from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from typing import Any

from ionian.language import ir
from ionian.language.values import Map, sort_key
from ionian.language.values.records import field_values, record_of


class AscendingSet(frozenset[Any]):
    """A set whose members come in the order of `sort_key`. It equals the plain set."""

    __slots__ = ()

    def __iter__(self) -> Iterator[Any]:
        return iter(sorted(super().__iter__(), key=sort_key))

    def __or__(self, other: AbstractSet[Any]) -> AscendingSet:
        return AscendingSet(self.union(other))

    def __and__(self, other: AbstractSet[Any]) -> AscendingSet:
        return AscendingSet(self.intersection(other))

    def __xor__(self, other: AbstractSet[Any]) -> AscendingSet:
        return AscendingSet(self.symmetric_difference(other))

    def __sub__(self, other: AbstractSet[Any]) -> AscendingSet:
        return AscendingSet(self.difference(other))


def ascending(value: Any) -> Any:
    """An equal value in which all sets, also those in maps and records, are ascending."""
    if type(value) is frozenset:
        return AscendingSet(map(ascending, value))
    if type(value) is Map:
        copy = Map({key: ascending(entry) for key, entry in value.items()})
        copy.freeze()
        return copy
    if parts := field_values(value):
        return record_of(type(value), map(ascending, parts))
    return value


def order_matters(*actions: ir.Action) -> bool:
    """Whether an `any` or `all` over a set may pass the end of a sort."""
    for node in ir.walk_once(actions):
        if not isinstance(node, ir.Quantifier):
            continue
        over_set = any(isinstance(binder.domain, ir.SetDomain) for binder in node.binders)
        goes_back = (ir.may_pass_end(part, "-") for part in ir.walk(node))
        if over_set and (ir.may_leave_scope(node) or any(goes_back)):
            return True
    return False
