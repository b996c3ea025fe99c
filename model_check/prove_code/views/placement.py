"""Where each abstract field is in the real object, after a view and the guesses are applied.

A *path* is a dotted name within a real object, such as `read_queue.reads`. A *holder* is an object
along a path: the object itself, whose path is empty, or one that it owns, such as its `log`.

`matching.py` fills in these records once, before the proof. The other files then ask a `Placement`
whether an abstract field is stored at some path or computed by a reader, and which real fields a
builder makes. A `View` has one for each class.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass, field
from functools import cached_property
from operator import attrgetter
from types import FunctionType
from typing import Any

from ionian.model_check.prove_code.shapes.kinds import BUILT, GIVEN, Shape, Table, UnknownField
from ionian.model_check.prove_code.values.run import running
from ionian.model_check.prove_code.values.signals import Guess, Undecided
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.model_check.prove_code.views.abstract import Abstraction, Field, Use, declared_fields
from ionian.model_check.prove_code.views.file import Function, Line
from ionian.model_check.prove_code.views.unread import UnreadField


def value_at(real: object, path: str) -> Any:
    """The value at a path."""
    return attrgetter(path)(real) if path else real


def slot_at(real: object, path: str) -> tuple[Any, str]:
    """The holder of a path, and its name there."""
    holder, _, name = path.rpartition(".")
    return value_at(real, holder), name


def within(holder: str, name: str) -> str:
    """The path of a holder's field."""
    return f"{holder}.{name}" if holder else name


@dataclass
class Placement:
    """The view of one class."""

    abstraction: Abstraction
    paths: dict[str, str] = field(default_factory=dict)
    """The path of each abstract field that has moved."""
    readers: dict[str, Function] = field(default_factory=dict)
    """By abstract field. Any other name is a *private* value, which only the builders see."""
    properties: list[str] = field(default_factory=list)
    """The abstract fields that the code computes itself, under the same name."""
    builders: dict[str, Function] = field(default_factory=dict)
    """The function that makes each built field, by that field's path."""
    shared: dict[str, Line] = field(default_factory=dict)
    holders: dict[str, type] = field(default_factory=dict)
    """The class of each holder. Each comes after its owner."""
    links: dict[str, str] = field(default_factory=dict)
    """The paths that lead to a holder a second time, each with that holder."""
    guesses: list[Guess] = field(default_factory=list)

    @property
    def name(self) -> str:
        """What a view calls the class."""
        return self.abstraction.abstract.__name__

    @property
    def fields(self) -> Mapping[str, Field]:
        """The abstract fields."""
        return declared_fields(self.abstraction.abstract)

    @cached_property
    def unread(self) -> Mapping[str, UnreadField]:
        """The unread fields that the code stores. Ask only after `matching.py` has finished."""
        found = {}
        # If the constructor raises an error, the obligations report that, with its inputs.
        with running(None), suppress(Exception):
            sample = self.abstraction.sample()
            paths = {*self.leaves(sample), *self.holders} - self.builders.keys()
            for name, each in self.fields.items():
                path = self.path_of(name)
                if each.use is Use.UNREAD and path in paths and not self.is_computed(name):
                    found[name] = UnreadField.of(*slot_at(sample, path), each.type)
        return found

    def with_unread(self, table: Table) -> Table:
        """A table with the shapes that `unread.py` adds, and without those that it drops."""
        unread = {name: each.shape_given(table.get(name)) for name, each in self.unread.items()}
        return {name: shape for name, shape in {**table, **unread}.items() if shape is not None}

    @property
    def digest(self) -> str:
        """A key for the cache. The trusted files and the view's text cover the functions."""
        parts = vars(self) | {
            "abstraction": self.name,
            "readers": [(name, each.result) for name, each in self.readers.items()],
            "builders": [(path, each.call.__name__) for path, each in self.builders.items()],
            "shared": {path: line.value for path, line in self.shared.items()},
            "guesses": None,  # they only explain a failure
            "unread": [(n, type(x.first), x.shape is None) for n, x in self.unread.items()],
        }
        return repr(parts)

    def is_computed(self, name: str) -> bool:
        """Whether a name is that of an abstract field without a path."""
        return (name in self.readers or name in self.properties) and name in self.fields

    def path_of(self, name: str) -> str:
        """The path of an abstract field that is stored."""
        return self.paths.get(name, name)

    def getter_of(self, name: str) -> FunctionType | None:
        """The function of the property that has the name of an abstract field."""
        holder, _, own = name.rpartition(".")
        found = getattr(self.holders.get(holder), own, None)
        getter = found.fget if isinstance(found, property) else None
        return getter if isinstance(getter, FunctionType) else None

    def home_of(self, name: str) -> tuple[type, str] | None:
        """The class that stores an abstract field, and its name there; None if it is computed."""
        holder, _, own = self.path_of(name).rpartition(".")
        return None if self.is_computed(name) else (self.holders[holder], own)

    def leaves(self, real: object) -> dict[str, object]:
        """The value at each path that leads to no holder."""
        found: dict[str, object] = {}
        for holder in self.holders:
            fields = fields_of(value_at(real, holder))
            found |= {within(holder, name): value for name, value in fields.items()}
        return {p: v for p, v in found.items() if p not in self.holders and p not in self.links}

    def tables(self, table: Table) -> dict[str, dict[str, Shape]]:
        """The shapes of each holder's fields, given those of the abstract fields."""
        shapes: dict[str, Shape] = dict.fromkeys([*self.holders, *self.links], GIVEN)
        table = self.with_unread(table)
        stored = [(self.path_of(n), n, s) for n, s in table.items() if not self.is_computed(n)]
        stored.sort(key=lambda each: each[1] not in self.paths)
        for path, name, shape in [*[(path, path, BUILT) for path in self.builders], *stored]:
            is_unread = name in self.fields and self.fields[name].use is Use.UNREAD
            if path not in shapes:
                shapes[path] = shape
            elif not is_unread:  # two fields in one place would have one arbitrary value
                reason = f"the view gives {self.name}.{path} a second meaning, as `{name}`"
                raise UnknownField(self.abstraction.real, path, reason)
        found: dict[str, dict[str, Shape]] = {holder: {} for holder in self.holders}
        for path, shape in shapes.items():
            holder, _, name = path.rpartition(".")
            if path:
                found[holder][name] = shape
        return found


@dataclass
class View:
    """The view of a package, as it fits the classes that are loaded."""

    package: str
    placements: dict[type, Placement]
    """By real class."""
    values: tuple[type, ...]
    """Classes that are not frozen, but whose objects a node hands out or never changes."""
    text: str = ""
    notes: list[str] = field(default_factory=list)
    """The guesses, and the lines that no longer apply. Each report has them."""
    edited: list[str] = field(default_factory=list)
    """The places of the lines that the shipped view lacks. A failure may be their fault."""
    drafts: dict[str, str] = field(default_factory=dict)
    """For each new field without a builder, as in `Log._cache`: the lines of one."""
    inner_names: Mapping[str, str] = field(default_factory=dict)
    """The present name of each inner class, function and member that the proof needs."""
    guesses: Sequence[Guess] = ()
    """The inner names that were only guessed. Any obligation may depend on one."""
    problem: Undecided | None = None
    """Why no proof can begin."""
    limit: str = field(default="", kw_only=True)
    """For advice: which fields of this package no builder can compute, and what to do then."""

    @property
    def digest(self) -> str:
        """All that decides the meaning of an abstract field. No proof is reused across a change."""
        return repr((self.text, [each.digest for each in self.all], self.inner_names))

    @property
    def reads_real_states(self) -> bool:
        """Whether one state of a node is enough. A reader that remembers needs all its calls."""
        readers = [reader for each in self.all for reader in each.readers.values()]
        return self.problem is None and all(reader.parameters == 1 for reader in readers)

    @property
    def all(self) -> list[Placement]:
        """The view of each class."""
        return list(self.placements.values())

    @contextmanager
    def in_use(self) -> Iterator[None]:
        """Let `current_view` return this one."""
        token = _current.set(self)
        try:
            yield
        finally:
            _current.reset(token)


_current: ContextVar[View] = ContextVar("view")


def current_view() -> View:
    """The view of the obligation that is running."""
    return _current.get()


def home_of(cls: type, name: str) -> tuple[type, str] | None:
    """Where the view in use finds an abstract field of a class; None if it is computed."""
    return current_view().placements[cls].home_of(name)
