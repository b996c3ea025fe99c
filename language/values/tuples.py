"""The tuples that a state holds. They are Python's tuples, and engines can use them as records."""

import dataclasses
import functools
import operator
from typing import Any, Self

from ionian.language.values.containers import show

FIELDS = ("first", "second", "third", "fourth", "fifth", "sixth", "seventh", "eighth")
"""The names of a tuple's values in the IR, in traces and in an export."""


class _Tuple(tuple[Any, ...]):
    __values__ = tuple

    def __new__(cls, *parts: object) -> Self:
        return super().__new__(cls, parts)

    def __repr__(self) -> str:
        return show(self)

    def __reduce__(self) -> tuple[Any, ...]:
        return stored_tuple, tuple(self)


@functools.cache
def tuple_class(length: int) -> type:
    """The class of the tuples of one length. Like a record, it takes each value as an argument."""
    names = FIELDS[:length]
    made = dataclasses.make_dataclass(
        "Tuple", names, bases=(_Tuple,), init=False, repr=False, eq=False
    )
    made.__doc__ = "A tuple."
    for position, name in enumerate(names):
        setattr(made, name, property(operator.itemgetter(position)))
    return made


def stored_tuple(*parts: object) -> object:
    """The tuple of some values."""
    return tuple_class(len(parts))(*parts)
