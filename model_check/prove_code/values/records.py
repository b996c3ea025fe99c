"""Records: tuples, named tuples and dataclasses, as values that consist of their fields.

A list of any length cannot hold an object for each position. It builds a message or an entry from
symbolic fields whenever one is read, and a join combines two of them field by field. These helpers
take records apart and rebuild them. An object counts as a record only if that loses no attribute,
and if its class does not opt out of `==`.
"""

import dataclasses
from collections.abc import Iterable, Iterator
from functools import cache
from typing import Any

from ionian.model_check.prove_code.values.terms import Symbolic
from ionian.model_check.prove_code.values.writes import fields_of, slots_of


@cache
def field_names(cls: type) -> tuple[str, ...] | None:
    """The fields of a named tuple or a dataclass, in their order. None for any other class."""
    if issubclass(cls, tuple):
        return getattr(cls, "_fields", None)
    if dataclasses.is_dataclass(cls) and not issubclass(cls, Symbolic):  # a summary has no fields
        # Each read of a list gives a copy, which only a comparison by fields cannot tell apart.
        has_eq = getattr(cls, "__dataclass_params__").eq  # noqa: B009  # the stubs lack it
        return tuple(field.name for field in dataclasses.fields(cls)) if has_eq else None
    return None


def is_record(value: object) -> bool:
    """Whether a value is a tuple, a named tuple or an object of a dataclass, and no more."""
    cls: type = type(value)
    return cls is tuple or (field_names(cls) is not None and not undeclared_in(value))


def undeclared_in(record: object) -> list[str]:
    """The attributes of a record that are no fields, such as one that `__post_init__` sets.

    A record that is built from its fields lacks them, and the code might then read a default.
    """
    cls: type = type(record)
    names = _declared_in(cls)
    return [name for name in fields_of(record) if name not in names]


@cache
def _declared_in(cls: type) -> list[str]:
    if dataclasses.is_dataclass(cls):
        return [field.name for field in dataclasses.fields(cls)]
    return slots_of(cls)


def parts_of(record: Any) -> tuple[Any, ...]:
    """The values of a record's fields."""
    if isinstance(record, tuple):
        return tuple(record)
    cls: type = type(record)
    return tuple(getattr(record, name) for name in field_names(cls) or ())


def records_in(values: Iterable[object]) -> Iterator[object]:
    """The records among some values, and those that these hold at any depth."""
    for record in filter(is_record, values):
        yield record
        yield from records_in(parts_of(record))


def are_alike_records(a: object, b: object) -> bool:
    """Whether two values are records with the same class and the same number of fields."""
    are_records = type(a) is type(b) and is_record(a) and is_record(b)
    return are_records and len(parts_of(a)) == len(parts_of(b))


def is_compared_by_parts(value: object) -> bool:
    """Whether Python's `==` and `hash` see exactly the fields of a record, as `same` does."""
    cls: Any = type(value)
    if isinstance(value, tuple):
        return True  # `code/allowed_classes.py` allows it no methods for these
    codes = [getattr(vars(cls).get(name), "__code__", None) for name in ("__eq__", "__hash__")]
    are_generated = all(code and code.co_filename == "<string>" for code in codes)
    return are_generated and all(field.compare for field in dataclasses.fields(cls))


def with_parts[T](cls: type[T], parts: Iterable[object]) -> T:
    """A record with these values. No code of its class runs."""
    if issubclass(cls, tuple):
        return tuple.__new__(cls, parts)
    made = object.__new__(cls)
    kind = cls.mro()[0]
    for name, part in zip(field_names(kind) or (), parts, strict=True):
        object.__setattr__(made, name, part)
    return made
