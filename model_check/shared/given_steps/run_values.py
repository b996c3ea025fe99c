"""The values that `Run` changes in place, and how each change is undone."""

import functools
from collections.abc import Callable, Collection, Iterable
from operator import attrgetter
from typing import Any

from ionian.language import ir
from ionian.language.introspection.parse_record import until_read_again
from ionian.language.types import SetType
from ionian.language.values import Changeable, Queues, SparseMap, Undefined
from ionian.language.values.context import active
from ionian.spec.language import Map, Protocol, Seq, Window

type Change = tuple[str, Any, Any]
"""A variable and its change: a set's member with ADDED, REMOVED or FOUND, a map's key with the old
value, or WHOLE with the old value.
"""
type Note = Callable[[Change], None]
ADDED, REMOVED, FOUND = range(3)
"""FOUND: a step added a member to a set that already had it."""
WHOLE = object()


class Entries(Seq[Any, Any]):
    """A sequence that shares its entries with the sequence from which it was made.

    So appending copies nothing.
    """

    __slots__ = ("_held", "_length")

    def __init__(self, index: type[Any], held: list[Any]) -> None:
        self.index, self.after, self._held, self._length = index, index(0), held, len(held)

    @property
    def entries(self) -> Any:  # type: ignore[override]  # made on demand
        """The entries as a list. Do not change it."""
        if len(self._held) > self._length:
            # A longer sequence has added entries to the shared list. From now on, each has its own.
            self._held = self._held[: self._length]
        return self._held

    @property
    def last(self) -> Any:
        """The last index."""
        return self.index(self._length)

    def __getitem__(self, position: Any) -> Any:
        if not 0 < position <= self._length:
            raise Undefined(f"no entry at position {position!r} of {self!r}")
        return self._held[position - 1 if type(position) is int else int(position) - 1]

    def __hash__(self) -> int:
        return hash((0, tuple(self.entries)))

    def __eq__(self, other: object) -> bool:
        if isinstance(other, Entries) and other._length != self._length:
            return False
        return isinstance(other, Seq) and (
            self is other or list(self.entries) == list(other.entries)
        )

    def _longer(self, more: Iterable[Any]) -> Entries:
        held = self.entries
        held.extend(more)
        return Entries(self.index, held)

    def append(self, entry: Any) -> Entries:
        """The sequence with one more entry."""
        if self._length >= active().sizes[self.index]:
            active().exceeded = True
        return self._longer((entry,))

    def window(self, after: Any, last: Any) -> Window[Any, Any]:
        """The entries at indexes after+1..last."""
        if not after <= last <= self._length:
            raise Undefined(f"no window from {after!r} to {last!r} in {self!r}")
        return Window(self.index, after, tuple(self._held[int(after) : int(last)]))

    def splice(self, at: Any, window: Window[Any, Any]) -> Seq[Any, Any]:
        """The spliced sequence, with its own list of entries."""
        return frozen(self).splice(at, window)  # type: ignore[no-any-return]  # a Seq

    def extend(self, window: Window[Any, Any]) -> Entries:
        """The sequence with those entries of the window that are beyond its last index."""
        if window.after > self._length:
            raise Undefined(f"{window!r} leaves a gap after {self!r}")
        more = window.entries[self._length - int(window.after) :]
        return self._longer(more) if more else self


class Cells(Queues, dict[Any, Any]):
    """The entries of a map variable."""

    __slots__ = ("name", "note")

    def __init__(self, name: str, note: Note, entries: Iterable[tuple[Any, Any]]) -> None:
        super().__init__((key, live(value)) for key, value in entries)
        self.name, self.note = name, note

    def __setitem__(self, key: Any, value: Any) -> None:
        before = self[key]
        if value is not before and value != before:
            self.note((self.name, key, before))
            super().__setitem__(key, live(value))

    def thawed(self) -> Map[Any, Any]:
        """A copy whose changes nothing records."""
        found: Map[Any, Any] = frozen(self)
        return found.thawed()


class SparseCells(Cells):
    """The entries of a `SparseMap`."""

    __slots__ = ("default",)

    def __init__(self, name: str, note: Note, held: SparseMap[Any, Any]) -> None:
        super().__init__(name, note, held.items())
        self.default = held.default

    def __missing__(self, key: Any) -> Any:
        return self.default


class Members(Changeable, set[Any]):
    """A set variable. It can find records by the values of some fields."""

    __slots__ = ("indices", "name", "note")

    def __init__(self, name: str, note: Note, members: Iterable[Any]) -> None:
        super().__init__(members)
        self.name, self.note = name, note
        self.indices: dict[tuple[str, ...], tuple[Callable[[Any], Any], dict[Any, set[Any]]]] = {}

    def thawed(self) -> Members:
        """A copy whose changes nothing records."""
        return Members(self.name, lambda _: None, self)

    def where(self, fields: tuple[str, ...], values: Any) -> Collection[Any]:
        """The members whose fields have these values.

        `values` is a tuple, or a single value for a single field.
        """
        if fields not in self.indices:
            key, places = self.indices[fields] = attrgetter(*fields), {}
            for member in self:
                places.setdefault(key(member), set()).add(member)
        return self.indices[fields][1].get(values, ())

    def add(self, member: Any) -> None:
        """Add a member without recording the change."""
        super().add(member)
        for key, places in self.indices.values():
            places.setdefault(key(member), set()).add(member)

    def remove(self, member: Any) -> None:
        """Remove a member without recording the change."""
        super().remove(member)
        for key, places in self.indices.values():
            places[key(member)].remove(member)

    def __ior__(self, others: Any) -> Any:
        for member in others:
            if member in self:
                self.note((self.name, member, FOUND))
            else:
                self.note((self.name, member, ADDED))
                self.add(member)
        return self

    def __isub__(self, others: Any) -> Any:
        for member in self.intersection(others):
            self.note((self.name, member, REMOVED))
            self.remove(member)
        return self

    def __iand__(self, others: Any) -> Any:
        self -= self.difference(others)
        return self

    def __and__(self, others: Any) -> Any:
        return frozenset(self.intersection(others))

    def __or__(self, others: Any) -> Any:
        return frozenset(self.union(others))

    def __sub__(self, others: Any) -> Any:
        return frozenset(self.difference(others))


def live(value: Any) -> Any:
    """The value in the form that a run changes in place."""
    return Entries(value.index, list(value.entries)) if type(value) is Seq else value


def frozen(value: Any) -> Any:
    """The value in the spec language's own, immutable form."""
    match value:
        case Entries():
            return Seq(value.index, 0, tuple(value.entries))
        case Members():
            return frozenset(value)
        case Cells():
            entries = {key: frozen(entry) for key, entry in value.items()}
            found = (
                SparseMap(entries, value.default)
                if isinstance(value, SparseCells)
                else Map(entries)
            )
            found.freeze()
            return found
        case _:
            return value


def undo(variables: dict[str, Any], change: Change) -> None:
    """Undo the latest change."""
    name, key, before = change
    held = variables[name]
    if key is WHOLE:
        variables[name] = before
    elif not isinstance(held, Members):
        dict.__setitem__(held, key, before)
    elif before == ADDED:
        held.remove(key)
    elif before == REMOVED:
        held.add(key)


_LOOKS = (ir.Member, ir.SetDomain, ir.SetOperation, ir.Compare, ir.IsQuorum, ir.IsMajority)


@until_read_again
@functools.cache
def changed_in_place(cls: type[Protocol]) -> frozenset[str]:
    """The set variables that can change in place.

    Actions only test and change these sets. No action stores such a set under another name, where
    it would change together with the variable.
    """
    nodes = ir.walk_all(cls.ir.actions)
    parts = [(node, part) for node in nodes for part in ir.children(node)] + [
        (n, n.helper.body) for n in nodes if isinstance(n, ir.Call)
    ]
    kept = {
        p.variable
        for n, p in parts
        if isinstance(p, ir.Read) and isinstance(p.type, SetType) and not isinstance(n, _LOOKS)
    }
    return frozenset(v.name for v in cls.ir.variables if isinstance(v.type, SetType)) - kept
