"""Finds shapes for the fields that a table does not list, such as a new counter.

A wrong guess cannot prove anything, because each call must leave the field within its shape.

The guess lets a refactor add a field without an edit of the proof. It comes from the field's first
value, its annotation and the assignments to it. A number that only one line sets counts as a
constant, and `self.sent += 1` suggests a natural number. If a call then breaks the guess, the
prover may try again with a wider one (`known_to_change`).
"""

import enum
import pkgutil
import sys
from collections import Counter, defaultdict, deque
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from types import UnionType
from typing import Any, Union, cast, get_args, get_origin

from ionian.model_check.prove_code.code.allowed_classes import is_python
from ionian.model_check.prove_code.code.annotations import type_hints
from ionian.model_check.prove_code.code.assignments import (
    Assignments,
    assignments_to,
    declared_type,
    type_of_parameter,
)
from ionian.model_check.prove_code.shapes.id_tuples import IdTuple
from ionian.model_check.prove_code.shapes.kinds import (
    BYTES,
    CONSTANT,
    FLAG,
    FLOAT,
    GIVEN,
    NUMBER,
    AtLeast,
    Deadline,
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
from ionian.model_check.prove_code.shapes.monitoring import AnyCounts, AnyText, Counters
from ionian.model_check.prove_code.values.choices import type_of
from ionian.model_check.prove_code.values.dicts import entries_of
from ionian.model_check.prove_code.values.lists import Deque
from ionian.model_check.prove_code.values.ratios import Ratio
from ionian.model_check.prove_code.values.reals import Quantity, Real
from ionian.model_check.prove_code.values.records import field_names
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.terms import Symbolic
from ionian.model_check.prove_code.values.writes import fields_of

_SCALARS: dict[object, Shape] = {
    int: NUMBER,
    bool: FLAG,
    bytes: BYTES,
    float: FLOAT,
    str: AnyText(),
}
_CONTAINERS = (list, deque, set, dict)
_USUAL: dict[type, object] = {
    type(None): int | None,
    list: list[int],
    deque: deque[int],
    set: set[int],
    dict: dict[int, int],
}
"""For a field without an annotation, by the class of its first value."""
_changing: ContextVar[Collection[str]] = ContextVar("changing fields", default=())


class NoShape(Exception):
    """No shape has the values of a type.

    The field then counts as a constant, so code that changes it leaves the proof open.
    """


@contextmanager
def known_to_change(fields: Collection[str]) -> Iterator[None]:
    """Correct the first guess for these fields, each named by `label_of`."""
    token = _changing.set(fields)
    try:
        yield
    finally:
        _changing.reset(token)


def is_known_to_change(label: str) -> bool:
    """Whether an earlier proof has corrected the first guess for a field."""
    return label in _changing.get()


def label_of(cls: type, name: str, holds: type | None = None) -> str:
    """Says that a field is no constant, and perhaps which class it holds besides None.

    It is a string, because a report prints it for `repeat`.
    """
    label = f"{cls.__name__}.{name}"
    return f"{label} holds {holds.__module__}:{holds.__qualname__}" if holds else label


def class_seen_in(cls: type, name: str) -> Any:
    """The class that an earlier proof has found in a field; else None."""
    for label in sorted(_changing.get()):
        field, _, holds = label.partition(" holds ")
        if holds and field == label_of(cls, name):
            with suppress(AttributeError):  # such as the class of functions
                return pkgutil.resolve_name(holds)
    return None


def listed_in(table: Table, thing: object) -> dict[str, Shape]:
    """The part of a table that an object has. A clause that reads another field fails by itself."""
    shapes = {name: shape for name, shape in table.items() if hasattr(thing, name)}
    for name, shape in shapes.items():
        if type(shape) is ListOf and type(getattr(thing, name)) in (deque, Deque):
            shapes[name] = ListOf(shape.item, deque, maxlen_of(getattr(thing, name)))
    return shapes


def completed(table: Table, template: object, ids: Sequence[int]) -> Table:
    """A shape for each field of a new object. A set or a dict may have these ids as its keys."""
    fields = fields_of(template)
    shapes = {name: shape for name, shape in listed_in(table, template).items() if name in fields}
    gone = [shape for name, shape in table.items() if name not in fields]
    new = [name for name in fields if name not in table]
    for name in new:
        is_renamed = len(gone) == len(new) == 1 and gone[0] is not GIVEN
        if is_renamed and gone[0].fits(fields[name]) is True:
            shape = gone[0]
        else:
            shape = guessed_shape(type(template), name, fields[name], ids)
        label = f"{type(template).__name__}.{name}"
        shapes[name] = shape if shape is CONSTANT else Guessed(shape, label)
    return shapes


def with_inferred(
    table: Table, template: object, names: Collection[str], ids: Sequence[int]
) -> Table:
    """A table that also lists the fields with these names, with their inferred shapes."""
    new = {name: first for name, first in fields_of(template).items() if name not in table}
    shapes = {
        n: guessed_shape(type(template), n, first, ids) for n, first in new.items() if n in names
    }
    return {**table, **shapes}


def declared_in(cls: type, name: str) -> object:
    """The annotation of a field, or None. A change of it repeats the obligation."""
    return _read_once(f"type in {id(cls)}", name, lambda: declared_type(cls, name))


def _read_once[T](what: str, field: str, read: Callable[[], T]) -> T:
    """What the source says of a field. All obligations must use the same shape for it."""
    if not now.is_symbolic:
        return read()
    search = now.path.search
    key = f"{what} of {field}"
    if key not in search.constants:
        search.dependencies.add(f"={field}")
        search.constants[key] = read()
    return cast("T", search.constants[key])


def _assignments_in(cls: type, name: str) -> Assignments:
    module = sys.modules[cls.__module__]
    package = module.__package__ or module.__name__
    return _read_once(f"assignments in {package}", name, lambda: assignments_to(name, package))


def guessed_shape(cls: type, name: str, first: Any, ids: Sequence[int]) -> Shape:
    """The shape of a field that no table lists, given its first value."""
    written = _assignments_in(cls, name).with_generated_init(cls, name, first)
    kind = float if isinstance(first, Ratio | Quantity | Real) else type_of(first)
    if kind in (Counter, defaultdict):
        return AnyCounts(kind)
    if _is_a_record_of_zeros(first):
        return Counters(kind, {each: _shape_of_a_counter(kind, each) for each in fields_of(first)})
    seen = class_seen_in(cls, name) if first is None else None
    is_set_once = written.is_set_once and not seen and not is_known_to_change(label_of(cls, name))
    if is_set_once and kind not in _CONTAINERS:
        return CONSTANT
    if type(first) is float:
        return Deadline(first, FLOAT)
    if kind is int and written.only_counts:
        return AtLeast(0)
    try:
        if kind is dict and first and all(_is_a_counter(k, v) for k, (_, v) in entries_of(first)):
            return DictWith({key: shape_of(type_of(v)) for key, (_, v) in entries_of(first)})
        if is_set_once and first:  # a table that the constructor has filled
            return CONSTANT
        type_ = declared_in(cls, name) or (seen and seen | None)
        # A field of the same name in another class makes `is_set_once` false.
        if type_ is None and (written.is_set_once or first is None) and kind not in _CONTAINERS:
            with suppress(NoShape):
                shape = shape_of(type_of_parameter(cls, name))
                if shape.fits(first) is not False:
                    return shape
        return shape_of_field(type_ or _USUAL.get(kind, kind), ids, maxlen_of(first))
    except NoShape, NameError, RecursionError:
        return CONSTANT  # if the code changes the field, the report asks for a shape


def _shape_of_a_counter(cls: type, name: str) -> Shape:
    return AtLeast(0) if _assignments_in(cls, name).only_counts else NUMBER


def _is_a_counter(key: object, first: object) -> bool:
    is_zero = type(first) is int and first == 0
    return type(key) is str or (is_zero and isinstance(key, enum.Enum | type))


def _is_a_record_of_zeros(thing: object) -> bool:
    if isinstance(thing, Symbolic | tuple) or is_python(type(thing).__module__):
        return False
    values = fields_of(thing).values()
    may_change = type(thing).__setattr__ is object.__setattr__
    return may_change and bool(values) and all(type(n) is int and n == 0 for n in values)


def shape_of_field(type_: object, ids: Sequence[int], maxlen: int | None) -> Shape:
    """Only a field itself may be a container. There, the proof sees who else holds it."""
    origin = get_origin(type_)
    parts = get_args(type_)
    if origin in (list, deque):
        return ListOf(shape_of(parts[0]), origin, maxlen)
    if origin is dict and parts in ((str, int), (type, int)):
        return AnyCounts(dict)
    # Only the forms of a cache get this shape. A bare tuple of ids is usually a constant.
    if type_ == tuple[int, ...] | None:
        return Optional(IdTuple())
    if type_ == dict[int, tuple[int, ...]]:
        return DictOf(ids, IdTuple())
    if origin in (set, dict):
        keys = ids if parts[0] is int else _members_of(parts[0])
        return SetOf(keys) if origin is set else DictOf(keys, shape_of(parts[1]))
    return shape_of(type_)


def shape_of(type_: Any) -> Shape:
    """The shape of a value that is not a container. Raises NoShape."""
    origin = get_origin(type_)
    parts = get_args(type_)
    if type_ in _SCALARS:
        return _SCALARS[type_]
    if origin in (Union, UnionType) and parts[1:] == (type(None),):
        return Optional(shape_of(parts[0]))
    if origin is tuple:
        return TupleOf(*map(shape_of, parts))
    if isinstance(type_, type) and field_names(type_) is not None:
        return Record(type_, **{f: shape_of(part) for f, part in type_hints(type_).items()})
    return OneOf(*_members_of(type_))


def _members_of(type_: object) -> Sequence[object]:
    if not isinstance(type_, enum.EnumType):
        raise NoShape
    return list(type_)
