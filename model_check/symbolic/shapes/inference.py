"""Finds shapes for the fields that a table does not list, such as a new counter.

A wrong guess cannot prove anything, because each call must leave the field within its shape.
"""

from __future__ import annotations

import enum
import sys
from collections import Counter, defaultdict, deque
from collections.abc import Sequence
from types import UnionType
from typing import Any, Union, get_args, get_origin, get_type_hints

from ionian.model_check.symbolic.code.allowed_classes import is_python
from ionian.model_check.symbolic.code.assignments import assignments_to, declared_type
from ionian.model_check.symbolic.shapes.kinds import (
    BYTES,
    CONSTANT,
    FLAG,
    GIVEN,
    NUMBER,
    AtLeast,
    DictOf,
    DictWith,
    Guessed,
    ListOf,
    OneOf,
    Optional,
    Record,
    SetOf,
    Shape,
    Table,
    TupleOf,
    maxlen_of,
)
from ionian.model_check.symbolic.shapes.monitoring import AnyCounts, AnyText, Counters
from ionian.model_check.symbolic.values.choices import type_of
from ionian.model_check.symbolic.values.lists import Deque
from ionian.model_check.symbolic.values.ratios import Ratio
from ionian.model_check.symbolic.values.run import now
from ionian.model_check.symbolic.values.tables import entries_of
from ionian.model_check.symbolic.values.terms import Symbolic
from ionian.model_check.symbolic.values.writes import fields_of

_SCALARS: dict[object, Shape] = {int: NUMBER, bool: FLAG, bytes: BYTES, str: AnyText()}
_CONTAINERS = (list, deque, set, dict)
_USUAL: dict[type, object] = {
    type(None): int | None,
    list: list[int],
    deque: deque[int],
    set: set[int],
    dict: dict[int, int],
}
"""For a field without an annotation, by the class of its first value."""


class _NoShape(Exception):
    """No shape has the values of a type."""


def listed_in(table: Table, thing: object) -> dict[str, Shape]:
    """The part of a table that an object has. A clause that reads another field fails by itself."""
    found = {name: shape for name, shape in table.items() if hasattr(thing, name)}
    for name, shape in found.items():
        if type(shape) is ListOf and type(getattr(thing, name)) in (deque, Deque):
            found[name] = ListOf(shape.item, deque, maxlen_of(getattr(thing, name)))
    return found


def completed(table: Table, template: object, ids: Sequence[int]) -> Table:
    """A shape for each field of a new object. A set or a dict may have these ids as its keys."""
    fields = fields_of(template)
    found = {name: shape for name, shape in listed_in(table, template).items() if name in fields}
    gone = [shape for name, shape in table.items() if name not in fields]
    new = [name for name in fields if name not in table]
    for name in new:
        is_renamed = len(gone) == len(new) == 1 and gone[0] is not GIVEN
        if is_renamed and gone[0].fits(fields[name]) is True:
            shape = gone[0]
        else:
            shape = _guess(type(template), name, fields[name], ids)
        label = f"{type(template).__name__}.{name}"
        found[name] = shape if shape is CONSTANT else Guessed(shape, label)
    return found


def _guess(cls: type, name: str, first: Any, ids: Sequence[int]) -> Shape:
    module = sys.modules[cls.__module__]
    written = assignments_to(name, module.__package__ or module.__name__)
    if now.is_symbolic:
        now.path.search.dependencies.add(f"={name}")  # all obligations must use the same shape
    kind = float if type(first) is Ratio else type_of(first)
    if kind in (Counter, defaultdict):
        return AnyCounts(kind)
    if _is_a_record_of_zeros(first):
        return Counters(kind, fields_of(first))
    if written.is_set_once and kind not in _CONTAINERS:
        return CONSTANT
    if kind is int and written.only_counts:
        return AtLeast(0)
    try:
        if kind is dict and first and all(type(key) is str for key, _ in entries_of(first)):
            return DictWith({key: _of_value(type_of(v)) for key, (_, v) in entries_of(first)})
        if written.is_set_once and first:  # a table that the constructor has filled
            return CONSTANT
        type_ = declared_type(cls, name) or _USUAL.get(kind, kind)
        return _of_field(type_, ids, maxlen_of(first))
    except (_NoShape, NameError, RecursionError):
        return CONSTANT  # if the code changes the field, the report asks for a shape


def _is_a_record_of_zeros(thing: object) -> bool:
    if isinstance(thing, Symbolic | tuple) or is_python(type(thing).__module__):
        return False
    values = fields_of(thing).values()
    may_change = type(thing).__setattr__ is object.__setattr__
    return may_change and bool(values) and all(type(n) is int and n == 0 for n in values)


def _of_field(type_: object, ids: Sequence[int], maxlen: int | None) -> Shape:
    """Only a field itself may be a container. There, the proof sees who else holds it."""
    origin, parts = get_origin(type_), get_args(type_)
    if origin in (list, deque):
        return ListOf(_of_value(parts[0]), origin, maxlen)
    if origin is dict and parts in ((str, int), (type, int)):
        return AnyCounts(dict)
    if origin in (set, dict):
        keys = ids if parts[0] is int else _members_of(parts[0])
        return SetOf(keys) if origin is set else DictOf(keys, _of_value(parts[1]))
    return _of_value(type_)


def _of_value(type_: Any) -> Shape:
    origin, parts = get_origin(type_), get_args(type_)
    if type_ in _SCALARS:
        return _SCALARS[type_]
    if origin in (Union, UnionType) and parts[1:] == (type(None),):
        return Optional(_of_value(parts[0]))
    if origin is tuple:
        return TupleOf(*map(_of_value, parts))
    is_frozen = hasattr(type_, "__dataclass_params__") and type_.__dataclass_params__.frozen
    if is_frozen or hasattr(type_, "_fields"):
        return Record(type_, **{f: _of_value(part) for f, part in get_type_hints(type_).items()})
    return OneOf(*_members_of(type_))


def _members_of(type_: object) -> Sequence[object]:
    if not isinstance(type_, enum.EnumType):
        raise _NoShape
    return list(type_)
