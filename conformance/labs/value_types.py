"""Checks a student's values right after the handler that has produced them.

A wrong type would otherwise fail later, at another node or within Ionian.
"""

from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

_MISSING = object()


class WrongValue(Exception):
    """A value does not have the type that the skeleton declares."""


class Expected(NamedTuple):
    """A type, in words and as a test."""

    words: str
    fits: Callable[[Any], bool]

    def demand(self, name: str, value: object) -> None:
        """Raises WrongValue."""
        if not self.fits(value):
            raise WrongValue(f"{name} is {value!r:.100}, but must be {self.words}")

    def or_none(self) -> Expected:
        """The optional type."""
        return Expected(f"None or {self.words}", lambda value: value is None or self.fits(value))


NATURAL = Expected("an int from 0 on", lambda value: type(value) is int and value >= 0)


def one_of(*values: object) -> Expected:
    """One of some values."""
    return Expected(" or ".join(map(repr, values)), lambda value: value in values)


def demand_fields(owner: str, record: object, fields: Mapping[str, Expected]) -> None:
    """Raises WrongValue."""
    for name, expected in fields.items():
        value = getattr(record, name, _MISSING)
        if value is _MISSING:
            raise WrongValue(f"{owner}.{name} is missing, but the grader reads it")
        if not expected.fits(value):  # most values fit, and need no name
            expected.demand(f"{owner}.{name}", value)
