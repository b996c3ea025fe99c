"""A few values that the code may hold in a tuple, a named tuple or a dataclass.

The annotation of the field says which. The clauses read the values in one fixed order. In a record,
each is found by its type, then by a word in its name, then by its position. A wrong match only
gives another invariant, which each call must preserve just the same.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple, get_args, get_type_hints

from ionian.model_check.symbolic.shapes.inference import NoShape, declared_in, shape_of
from ionian.model_check.symbolic.shapes.kinds import Guessed, Record, Shape, TupleOf, UnknownField
from ionian.model_check.symbolic.values.choices import resolve
from ionian.model_check.symbolic.values.records import field_names


class Part(NamedTuple):
    """One of the values."""

    kind: type
    word: str


def record_in(owner: type, field: str) -> type:
    """The class of the records in a field, which may be optional or a list; else `tuple`."""
    declared = declared_in(owner, field)
    for each in (declared, *get_args(declared)):
        if isinstance(each, type) and field_names(each) is not None:
            return each
    return tuple


class Parts:
    """What the clauses read of a record."""

    def __init__(self, *parts: Part) -> None:
        self._parts = parts
        self._names: dict[type, list[str]] = {}
        self._others: dict[type, dict[str, Shape]] = {}

    def of(self, record: Any) -> tuple[Any, ...]:
        """The values in a record."""
        record = resolve(record)
        if type(record) is tuple:
            return record
        return tuple(getattr(record, name) for name in self._names_in(type(record)))

    def shape(self, cls: type, *shapes: Shape) -> Shape:
        """The shape of such records, given that of each value."""
        if cls is tuple:
            return TupleOf(*shapes)
        named = dict(zip(self._names_in(cls), shapes, strict=True))
        return Record(cls, **named, **self._others[cls])

    def any(self, cls: type, name: str, values: Sequence[object]) -> object:
        """A record with these values. Each further field is arbitrary."""
        if cls is tuple:
            return tuple(values)
        named = dict(zip(self._names_in(cls), values, strict=True))
        return Record(cls, **self._others[cls]).any(name, **named)

    def _names_in(self, cls: type) -> list[str]:
        if cls not in self._names:
            hints = get_type_hints(cls)
            left = {name: hints.get(name) for name in field_names(cls) or ()}
            found = _matched(cls, self._parts, left)
            self._others[cls] = {name: _further(cls, name, type_) for name, type_ in left.items()}
            self._names[cls] = found
        return self._names[cls]


def _matched(cls: type, parts: Sequence[Part], left: dict[str, object]) -> list[str]:
    """The field of each part. These are removed from `left`."""
    found: dict[Part, str] = {}
    for needs_the_word in (True, False):
        for part in parts:
            names = [n for n, type_ in left.items() if part.kind in (type_, *get_args(type_))]
            names = [n for n in names if part.word in n or not needs_the_word]
            if names and part not in found:
                found[part] = names[0]
                del left[names[0]]
    for part in parts:
        if part not in found:
            reason = f"{cls.__name__} has no {part.kind.__name__} for the `{part.word}`"
            raise UnknownField(cls, "", f"{reason}, but the invariant needs it")
    return [found[part] for part in parts]


def _further(cls: type, name: str, type_: object) -> Shape:
    try:
        return Guessed(shape_of(type_), f"{cls.__name__}.{name}")
    except NoShape:
        raise UnknownField(cls, name, f"{cls.__name__}.{name} has a type without a shape") from None
