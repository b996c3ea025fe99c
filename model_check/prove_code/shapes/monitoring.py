"""Shapes for monitoring data: a string, counts by any key, or a record of counters.

A refactor may add fields such as `last_error` or `stats.messages_sent`, on which safety should not
depend. `inference.py` gives them these shapes, which allow any content, so that the proof needs no
clause about them. In each class, `any` makes an arbitrary value, and `has` tests one.
"""

from typing import Any

from ionian.model_check.prove_code.shapes.kinds import NUMBER, Guessed, Shape, Table
from ionian.model_check.prove_code.values.choices import type_of
from ionian.model_check.prove_code.values.counts import Counts, counts
from ionian.model_check.prove_code.values.dicts import each_entry
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.terms import Text, all_of
from ionian.model_check.prove_code.values.writes import fields_of


class AnyText(Shape):
    """Any string. In a replay, it is empty."""

    def any(self, name: str) -> object:
        return Text(is_filled=False) if now.is_symbolic else ""

    def has(self, value: object) -> bool:
        return type_of(value) is str


class AnyCounts(Shape):
    """A dict, a Counter or a `defaultdict(int)`, with numbers for any keys."""

    def __init__(self, kind: type) -> None:
        self._kind = kind

    def any(self, name: str) -> object:
        return counts(self._kind)

    def has(self, value: Any) -> bool:
        if type_of(value) is not self._kind:
            return False
        return isinstance(value, Counts) or each_entry(value, lambda _, n: NUMBER.fits(n))


class Counters(Shape):
    """An object whose fields are numbers that may change. As a container, it has one owner."""

    def __init__(self, cls: type, fields: Table) -> None:
        self._cls = cls
        self._fields = dict(sorted(fields.items()))

    def any(self, name: str) -> object:
        made: object = object.__new__(self._cls)
        for field, shape in self._fields.items():
            object.__setattr__(made, field, shape.any(f"{name}.{field}"))
        if now.is_symbolic:
            now.run.writes.allow(made, self._fields)
        return made

    def has(self, value: object) -> bool:
        if type(value) is not self._cls or fields_of(value).keys() != self._fields.keys():
            return False
        return all_of(*[shape.fits(getattr(value, f)) for f, shape in self._fields.items()])


def holds_counters(shape: Shape) -> bool:
    """Whether a shape, listed or inferred, is that of a record of counters."""
    return isinstance(shape.shape if isinstance(shape, Guessed) else shape, Counters)
