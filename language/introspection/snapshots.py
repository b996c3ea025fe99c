"""Fixed values, such as a set of edges: which objects count as one, and whether one has changed.

A set, a list or a dictionary can change in place after the parser has read it.
"""

import dataclasses
import enum
from dataclasses import dataclass
from typing import Any

from ionian.language.values import Map, Ordered, Sort

_CONTAINERS = (set, frozenset, tuple, list, dict, Map)


def is_record(value: object) -> bool:
    """Whether a value is a record, and not the class of one."""
    return dataclasses.is_dataclass(value) and not isinstance(value, type)


def is_fixed(value: object) -> bool:
    """Whether a spec may name an object of its file or class. Plain numbers are read elsewhere.

    A subclass of a container does not count: it may give `in` or `[]` another meaning.
    """
    is_element = isinstance(value, Sort | Ordered | enum.Enum)
    return is_element or is_record(value) or type(value) in _CONTAINERS


def contents(value: Any) -> list[Any]:
    """The direct parts of a value."""
    if isinstance(value, dict | Map):
        return list(value.items())
    if is_record(value):
        return [getattr(value, field.name) for field in dataclasses.fields(value)]
    return list(value) if isinstance(value, set | frozenset | tuple | list) else []


@dataclass(frozen=True, eq=False)
class Snapshot:
    """A fixed value, and all objects that were in it when the parser read it."""

    value: object
    parts: tuple[object, ...]

    @classmethod
    def of(cls, value: object) -> Snapshot:
        """The snapshot of a value as it is now."""
        return cls(value, _flattened(value))

    @property
    def is_outdated(self) -> bool:
        """Whether the value has changed."""
        now = _flattened(self.value)
        return len(now) != len(self.parts) or any(map(_differs, now, self.parts))


def _flattened(value: object) -> tuple[object, ...]:
    """Each container with its length, and then its parts."""
    found: list[object] = []
    waiting, seen = [value], set()
    while waiting:
        item = waiting.pop()
        found.append(item)
        if id(item) not in seen:  # a list may contain itself
            seen.add(id(item))
            is_table = isinstance(item, dict | Map)
            parts = [p for entry in contents(item) for p in entry] if is_table else contents(item)
            found.append(len(parts))
            waiting += parts
    return tuple(found)


def _differs(one: object, other: object) -> bool:
    return one is not other and not (type(one) is type(other) is int and one == other)
