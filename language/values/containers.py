"""Maps and sequences, and the order and the text of any value.

These share a module because each needs the other: a map shows its entries, which may be maps.
"""

import dataclasses
import enum
import functools
import itertools
import math
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Self, cast, overload

from ionian.language.element_names import initial_of, shown_prefix
from ionian.language.errors import EmptyChannel
from ionian.language.values.context import active
from ionian.language.values.sorts import Ordered, Position, Sort, Undefined, elements

if TYPE_CHECKING:
    from collections.abc import Collection
    from collections.abc import Set as AbstractSet

    from ionian.language.values.static_types import PlainNumber, Set
else:
    PlainNumber = int  # users' tools evaluate the annotations of public methods


_MAX_LISTED = 1 << 16


class NoEntry(Undefined, KeyError):
    """A map is used with a key that is beyond the scope."""

    def __init__(self, owner: object, key: object, is_stored: bool = False) -> None:
        super().__init__(key)
        self.map, self.key, self.is_stored = owner, key, is_stored

    def __str__(self) -> str:
        return f"the map has no entry for {_key(self.key)}, which is beyond the scope"


class Changeable:
    """The value of a variable that an action changes in place."""

    __slots__ = ()

    def thawed(self) -> Changeable:
        """A copy that may be changed."""
        raise NotImplementedError


class Queues(Changeable):
    """The operations of a map variable whose entries are FIFO channels."""

    __slots__ = ()

    def send(self: Any, *keys_and_message: Any) -> None:
        """Put a message at the end of a channel.

        A step that sends to a full channel leaves the scope.
        """
        *keys, message = keys_and_message
        key = tuple(keys) if len(keys) > 1 else keys[0]
        self[key] = self[key].append(message)

    def receive(self: Any, *keys: Any) -> Any:
        """Take the first message out of a channel.

        The step is not enabled while the channel is empty.
        """
        key = keys if len(keys) > 1 else keys[0]
        if not self[key]:
            raise EmptyChannel
        message, self[key] = self[key].head, self[key].tail
        return message


class Map[K, V](Queues):
    """A total map; `self.x[k] = v` in an action assigns to one entry of the variable."""

    __slots__ = ("_data", "_frozen", "_hash")

    def __init__(self, data: Mapping[K, V]) -> None:
        self._data = _in_order_of_keys(data)
        self._frozen = False
        self._hash: int | None = None

    if TYPE_CHECKING:  # see `static_types.py`; the parser rewrites these methods

        def __get__(self, state: object, owner: object = None) -> Self: ...

        def __set__(
            self,
            state: object,
            value: Map[K, V] | Mapping[K, V | PlainNumber | Collection[Any]] | None,
        ) -> None: ...

        def copy(self) -> Self:
            """A map with the same entries."""

        def get(self, key: K, default: object = None) -> V:
            """The entry at a key. A map has every key."""

        def keys(self) -> Iterator[K]:
            """For `dict(x)` and `{**x}`."""

    @staticmethod
    def filled[T](keys: tuple[type[Sort | Ordered], ...], value: T) -> Map[Any, T]:
        """The map with one value for all keys: `Map.filled((Term, Index), x)`.

        The sorts may be huge.
        """
        sizes = active().sizes
        if math.prod(sizes[sort] for sort in keys) > _MAX_LISTED:
            return SparseMap({}, value)
        rows = itertools.product(*(elements(sort, sizes[sort]) for sort in keys))
        return Map({row if len(row) > 1 else row[0]: value for row in rows})

    def changes(self, after: Map[K, V]) -> list[tuple[K, V, V]]:
        """The keys at which another map differs, each with both values."""
        return [
            (key, self[key], after[key])
            for key in self._data | after._data
            if self[key] != after[key]
        ]

    def thawed(self) -> Map[K, V]:
        """A copy that may be assigned to."""
        # Each step makes such copies, and their keys are in order already.
        copy: Map[K, V] = object.__new__(Map)
        copy._data, copy._frozen, copy._hash = self._data.copy(), False, None
        return copy

    def freeze(self) -> None:
        """Make the map immutable, hence fit for a state."""
        self._frozen = True

    # `require(x is not None)` narrows for Ionian, but not for a type checker. So None is hidden.
    @overload
    def __getitem__[T](self: Map[K, T | None], key: K | PlainNumber) -> T | Any: ...

    @overload
    def __getitem__(self, key: K | PlainNumber) -> V: ...

    def __getitem__(self, key: Any) -> Any:
        try:
            return self._data[key]
        except KeyError:
            raise NoEntry(self, key) from None

    @overload
    def __setitem__(self, key: K | PlainNumber, value: V) -> None: ...

    @overload
    def __setitem__[N: Ordered](
        self: Map[K, N] | Map[K, N | None], key: K | PlainNumber, value: PlainNumber
    ) -> None: ...

    @overload
    def __setitem__[T](
        self: Map[K, Set[T]], key: K | PlainNumber, value: AbstractSet[T]
    ) -> None: ...

    @overload
    def __setitem__[T, I: Position](
        self: Map[K, Seq[I, T]], key: K | PlainNumber, value: list[T]
    ) -> None: ...

    def __setitem__(self, key: Any, value: Any) -> None:
        if self._frozen:
            raise TypeError("a state is immutable: take a step to get another one")
        if key not in self._data and type(self) is Map:
            raise NoEntry(self, key, is_stored=True)
        self._data[key] = value

    def items(self) -> list[tuple[K, V]]:
        """Entries in the order of the keys."""
        return list(self._data.items())

    def values(self) -> list[V]:
        """The values in the order of the keys."""
        return [value for _, value in self.items()]

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Map) and self._data == other._data

    def __hash__(self) -> int:
        if self._hash is None:
            self._hash = hash(tuple(self._data.values()))
        return self._hash

    def __repr__(self) -> str:
        return "{" + ", ".join(f"{_key(k)}: {show(v)}" for k, v in self._data.items()) + "}"


def _in_order_of_keys[K, V](data: Mapping[K, V]) -> dict[K, V]:
    """A literal may list its keys in any order. Hashes, files and other engines need one order."""
    keys = tuple(data)
    if len(keys) < 2:
        return dict(data)
    # Elements of different sorts may be equal as numbers.
    classes: Any = tuple(map(type, keys[0])) if isinstance(keys[0], tuple) else type(keys[0])
    positions = _ascending_positions(keys, classes)
    return dict(data) if positions is None else {keys[i]: data[keys[i]] for i in positions}


@functools.lru_cache(maxsize=64)
def _ascending_positions(keys: tuple[Any, ...], classes: object) -> list[int] | None:
    """The permutation that sorts the keys. None if there is nothing to move."""
    try:
        positions = sorted(range(len(keys)), key=lambda i: sort_key(keys[i]))
    except TypeError:
        return None  # keys of several types, which the parser refuses with their place
    return None if positions == sorted(positions) else positions


class SparseMap[K, V](Map[K, V]):
    """A map with too many keys to list, as in a recorded run.

    Its items are those that differ from `default`.
    """

    __slots__ = ("default",)

    def __init__(self, data: Mapping[K, V], default: V) -> None:
        super().__init__({})
        self._data = {key: value for key, value in data.items() if value != default}
        self.default = default

    def thawed(self) -> Map[K, V]:
        """A copy that may be assigned to."""
        return SparseMap(self._data, self.default)

    def __getitem__(self, key: Any) -> Any:
        return self._data.get(key, self.default)

    def __setitem__(self, key: Any, value: Any) -> None:
        super().__setitem__(key, value)
        if value == self.default:
            del self._data[key]

    def __eq__(self, other: object) -> bool:
        return (
            isinstance(other, SparseMap)
            and self.default == other.default
            and self._data == other._data
        )

    def __hash__(self) -> int:
        return hash((self.default, frozenset(self._data)))

    def __repr__(self) -> str:
        parts = []
        for value, same in itertools.groupby(self._data, self.__getitem__):
            key, *others = same
            parts.append(
                f"{_key(key)}{f' and {len(others)} more' if others else ''}: {show(value)}"
            )
        return "{" + ", ".join([*parts, f"else: {show(self.default)}"]) + "}"


def _key(key: object) -> str:
    return ",".join(map(show, key)) if isinstance(key, tuple) else show(key)


class _Positioned[I: Position, T]:
    """What sequences and windows share: entries at consecutive positions after+1..last."""

    __slots__ = ("after", "entries", "index")

    def __init__(self, index: type[I], after: int, entries: tuple[T, ...]) -> None:
        self.index, self.after, self.entries = (
            index,
            after if type(after) is index else index(after),
            entries,
        )

    @property
    def last(self) -> I:
        """The last position; equal to `after` when there is no entry."""
        return self.index(int(self.after) + len(self.entries))

    def __len__(self) -> int:
        return len(self.entries)

    def __iter__(self) -> Iterator[T]:
        return iter(tuple(self.entries))

    def indices(self) -> list[I]:
        """All positions that hold an entry, in ascending order."""
        start = int(self.after) + 1
        return list(map(self.index, range(start, start + len(self.entries))))

    @overload
    def __getitem__(self, position: int) -> T: ...

    @overload
    def __getitem__(self, position: slice) -> Seq[I, T]: ...

    def __getitem__(self, position: int | slice) -> T | Seq[I, T]:
        if isinstance(position, slice):
            return Seq(self.index, 0, tuple(self.entries)[position])
        offset = int(position) - int(self.after) - 1
        if 0 <= offset < len(self.entries):
            return self.entries[offset]
        if -len(self.entries) <= position < 0:
            return self.entries[len(self.entries) + position]
        raise Undefined(f"no entry at position {position!r} of {self!r}")

    def __eq__(self, other: object) -> bool:
        return (
            isinstance(other, _Positioned)
            and self.after == other.after
            and self.entries == other.entries
        )

    def __hash__(self) -> int:
        return hash((int(self.after), self.entries))


class Window[I: Position, T](_Positioned[I, T]):
    """A slice of a sequence that keeps the positions of its entries: after+1..last."""

    __slots__ = ()

    def __repr__(self) -> str:
        inner = ", ".join(
            f"{i!r}: {show(e)}" for i, e in zip(self.indices(), self.entries, strict=True)
        )
        return f"[{inner}]" if inner else f"[after {self.after!r}]"


class Seq[I: Position, T](_Positioned[I, T]):
    """A sequence at positions 1..last.

    Its operations return new sequences, as `Append(s, e)` in TLA+.
    """

    __slots__ = ()

    if TYPE_CHECKING:  # see `static_types.py`; the parser rewrites these methods

        def __get__(self, state: object, owner: object = None) -> Self: ...

        def __set__(
            self, state: object, value: Seq[I, T] | Sequence[T | PlainNumber] | None
        ) -> None: ...

        def __radd__(self, other: Sequence[T | PlainNumber]) -> Self: ...

        def __delitem__(self, entries: slice) -> None: ...

        def copy(self) -> Self:
            """A sequence with the same entries."""

        def count(self, entry: T | PlainNumber) -> int:
            """How many entries are equal to a value."""

        def pop(self, at: int = -1) -> T:
            """Take out the last entry, or with 0, the first."""

        def clear(self) -> None:
            """Take out all entries."""

    @classmethod
    def empty(cls, index: type[I]) -> Seq[I, T]:
        """The empty sequence with positions of the given sort."""
        return cls(index, 0, ())

    def append(self, entry: T | PlainNumber) -> Seq[I, T]:
        """The sequence with one more entry."""
        if len(self.entries) >= active().sizes[self.index]:
            active().exceeded = True
        return Seq(self.index, 0, (*self.entries, cast("T", entry)))

    @property
    def head(self) -> T:
        """The first entry; undefined for the empty sequence."""
        return self[self.index(1)]

    @property
    def tail(self) -> Seq[I, T]:
        """All entries but the first; undefined for the empty sequence."""
        return self.part(self.index(2), self.last)

    def part(self, first: I | PlainNumber, last: I | PlainNumber) -> Seq[I, T]:
        """The entries first..last as a new sequence, like `SubSeq(s, first, last)` in TLA+.

        Undefined unless the sequence has all of them. With first = last + 1, it is empty.
        """
        if not 1 <= int(first) <= int(last) + 1 or int(last) > self.last:
            raise Undefined(
                f"part({first!r}, {last!r}) of {self!r} needs 1 <= {first!r} <= {last!r} + 1 and "
                f"{last!r} <= {self.last!r}"
            )
        return Seq(self.index, 0, tuple(self.entries[int(first) - 1 : int(last)]))

    def __add__(self, other: Seq[I, T] | Sequence[T | PlainNumber]) -> Seq[I, T]:
        if len(self) + len(other) > active().sizes[self.index]:
            active().exceeded = True
        return Seq(self.index, 0, (*self.entries, *cast("Seq[I, T]", other).entries))

    def window(self, after: I | PlainNumber, last: I | PlainNumber) -> Window[I, T]:
        """The entries at positions after+1..last; undefined unless after <= last <= self.last."""
        if not int(after) <= int(last) <= self.last:
            raise Undefined(
                f"window({after!r}, {last!r}) of {self!r} needs {after!r} <= {last!r} <= "
                f"{self.last!r}"
            )
        return Window(self.index, cast("I", after), self.entries[int(after) : int(last)])

    def splice(self, at: I, window: Window[I, T]) -> Seq[I, T]:
        """Keep the positions before `at`; from `at` on, take the window's entries."""
        if not (window.after < at <= window.last and int(at) <= int(self.last) + 1):
            raise Undefined(
                f"splice at {at!r} needs a window that has an entry there, and a sequence that "
                f"reaches up to it; got {window!r} and {self!r}"
            )
        return Seq(
            self.index,
            0,
            self.entries[: int(at) - 1] + window.entries[int(at) - int(window.after) - 1 :],
        )

    def extend(self, window: Window[I, T] | Any) -> Seq[I, T]:
        """Append those entries of the window beyond the last position.

        The parser rewrites a call with a list or a sequence.
        """
        if window.after > self.last:
            raise Undefined(f"extending {self!r} with {window!r} would leave a gap")
        return Seq(
            self.index, 0, self.entries + window.entries[len(self.entries) - int(window.after) :]
        )

    def __repr__(self) -> str:
        return "[" + ", ".join(map(show, self.entries)) + "]"


def sort_key(value: Any) -> Any:
    """A total order on the values of one type: the order in which all engines enumerate."""
    match value:
        case Sort():
            return value.number
        case Ordered() | bool():
            return value
        case None:
            return ()
        case frozenset():
            return sum(1 << sort_key(member) for member in value)
        case tuple():
            return tuple(_wrap(sort_key(part)) for part in value)
        case Map():
            return tuple(_wrap(sort_key(entry)) for _, entry in value.items())
        case _Positioned():
            return (
                int(value.after),
                int(value.last),
                tuple(_wrap(sort_key(e)) for e in value.entries),
            )
        case _ if dataclasses.is_dataclass(value):
            return tuple(_wrap(sort_key(getattr(value, f.name))) for f in dataclasses.fields(value))
        case enum.Enum():
            return list(type(value)).index(value)
        case _:
            return value


def _wrap(key: Any) -> tuple[Any, ...]:
    """A key that compares with that of None (the empty tuple), which comes before all others."""
    return key if key == () else (key,)


def show(value: Any) -> str:
    """A value as a reader of the protocol would write it."""
    match value:
        case frozenset() | set():
            members = sorted(value, key=lambda member: _wrap(sort_key(member)))
            return "{" + ", ".join(map(show, members)) + "}"
        case tuple():
            return "(" + ", ".join(map(show, value)) + ")"
        case dict():
            return "{" + ", ".join(f"{show(k)}: {show(v)}" for k, v in value.items()) + "}"
        case enum.Enum():
            return value.name.lower()
        case Sort() if shown_prefix(type(value)) != initial_of(type(value)):
            return f"{shown_prefix(type(value))}{value.number + 1}"
        case _:
            return repr(value)
