"""Lets a clause read a few values, whether the code holds them in a tuple or in a record class.

The annotation of the field says which. The clauses read the values in one fixed order. In a record,
each is found by its name. If no field has that name, the proof takes one of the right type: first
one with the word in its name, then the first that is left. In a tuple, it goes by position.

Such a match is a guess. `Batch(first_index, expires)` has one float, but that is not `made`. A
wrong guess only gives another invariant, which each call must preserve just the same, so it proves
nothing false. But it could refute correct code, so a replay that reads such a record refutes
nothing. A position in a tuple is no guess if the code itself names it, as in `index, term = pair`.
"""

import sys
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple, get_args

from ionian.model_check.prove_code.code.annotations import type_hints
from ionian.model_check.prove_code.code.assignments import names_in_tuples
from ionian.model_check.prove_code.shapes.inference import NoShape, declared_in, shape_of
from ionian.model_check.prove_code.shapes.kinds import Guessed, Record, Shape, TupleOf, UnknownField
from ionian.model_check.prove_code.values.choices import resolve
from ionian.model_check.prove_code.values.records import field_names
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Guess


class Part(NamedTuple):
    """One value of such a record: its type, and the names that identify it."""

    kind: type
    word: str
    """The name by which the proof knows this value."""
    also: tuple[str, ...] = ()
    """Other names that mean exactly the same."""

    def is_named(self, name: str) -> bool:
        """Whether a name says that a value is this one."""
        return name == self.word or name in self.also


type Home = tuple[type, str] | None
"""The class that stores a field, and its name there. None if a view computes it, as a tuple."""


def record_in(owner: type, field: str) -> type:
    """The class of the records in a field, which may be optional or a list; else `tuple`."""
    declared = declared_in(owner, field)
    for each in (declared, *get_args(declared)):
        if isinstance(each, type) and field_names(each) is not None:
            return each
    return tuple


class Parts:
    """Reads the values that a clause needs from a record, whichever form the code gives it.

    `node.reads` holds `(node.read_round, read_index, requester, context)`, and `Lease` has a named
    tuple `Batch`. With this class, turning one form into the other needs no change of the proof. It
    also notes each guess, without which a correct change of a field's meaning would be refuted.
    """

    def __init__(
        self, *parts: Part, held_in: Callable[[], Home] = lambda: None, to_edit: str = ""
    ) -> None:
        """`held_in` finds the field with such records. `to_edit` names their clause."""
        self._parts = parts
        self._held_in = held_in
        self._to_edit = to_edit
        self._guesses: dict[tuple[type, Home], list[Guess]] = {}
        self._names: dict[type, list[str]] = {}
        self._others: dict[type, dict[str, Shape]] = {}

    @property
    def record(self) -> type:
        """The class of the records in that field."""
        home = self._held_in()
        return record_in(*home) if home else tuple

    def of(self, record: Any) -> tuple[Any, ...]:
        """The values in a record."""
        record = resolve(record)
        for guess in () if now.is_symbolic else self.guesses(type(record)):
            now.run.note_guess(guess)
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

    def guesses(self, cls: type) -> list[Guess]:
        """The values that no name identifies in records of a class."""
        key = cls, self._held_in()
        if key not in self._guesses:
            self._guesses[key] = self._in_a_tuple() if cls is tuple else self._in_a_record(cls)
        return self._guesses[key]

    def _in_a_record(self, cls: type) -> list[Guess]:
        guesses = []
        for part, name in zip(self._parts, self._names_in(cls), strict=True):
            if not part.is_named(name):
                hint = "a part of its name" if part.word in name else "its type and position"
                taken = f"`{cls.__name__}.{name}`, matched by {hint}"
                guesses.append(Guess(cls, name, taken, part.word, self._to_edit))
        return guesses

    def _in_a_tuple(self) -> list[Guess]:
        if (home := self._held_in()) is None:
            return []  # a view has made the tuple, or the caller notes that guess
        owner, field = home
        package = sys.modules[owner.__module__].__package__ or owner.__module__
        named = [each for each in names_in_tuples(field, package) if len(each) == len(self._parts)]
        guesses = []
        for place, part in enumerate(self._parts):
            if not any(part.is_named(names[place]) for names in named):
                taken = f"item {place} of a tuple in `{field}`, matched by its position"
                guesses.append(Guess(owner, field, taken, part.word, self._to_edit))
        return guesses

    def _names_in(self, cls: type) -> list[str]:
        if cls not in self._names:
            hints = type_hints(cls)
            left = {name: hints.get(name) for name in field_names(cls) or ()}
            found = _matched(cls, self._parts, left)
            self._others[cls] = {name: _further(cls, name, type_) for name, type_ in left.items()}
            self._names[cls] = found
        return self._names[cls]


def _matched(cls: type, parts: Sequence[Part], left: dict[str, object]) -> list[str]:
    """The field of each part. These are removed from `left`."""
    field_of: dict[Part, str] = {}
    for fits in (Part.is_named, lambda part, name: part.word in name, lambda *_: True):
        for part in parts:
            names = [n for n, type_ in left.items() if part.kind in (type_, *get_args(type_))]
            names = [n for n in names if fits(part, n)]
            if names and part not in field_of:
                field_of[part] = names[0]
                del left[names[0]]
    for part in parts:
        if part not in field_of:
            reason = f"{cls.__name__} has no {part.kind.__name__} for the `{part.word}`"
            raise UnknownField(cls, "", f"{reason}, but the invariant needs it")
    return [field_of[part] for part in parts]


def _further(cls: type, name: str, type_: object) -> Shape:
    try:
        return Guessed(shape_of(type_), f"{cls.__name__}.{name}")
    except NoShape:
        raise UnknownField(cls, name, f"{cls.__name__}.{name} has a type without a shape") from None
