"""Mutable sets, lists and dictionaries for a spec's original text. `__init__.py` has their rules.

Any value can be a member of a set, so all are hashable. A set holds a *frozen* copy, which nothing
changes: whoever wants to change it gets another copy (`thawed`).
"""

import enum
import functools
import itertools
import math
from collections.abc import Callable, Iterable, Iterator
from contextvars import ContextVar
from typing import Any, ClassVar, Self

from ionian.language.errors import EmptyChannel
from ionian.language.values import Ordered, Sort

MAX_KEYS = 1 << 16

shuffling = ContextVar("shuffling", default=0)
"""Unless this is 0, it selects another order for all sets."""


class NotComparable(Exception):
    """Plain values cannot give the result, as for a map with too many keys to list."""


class _Numbers(type):
    sort: type[Ordered]

    def __iter__(cls) -> Iterator[Number]:
        return map(cls, range(len(cls.sort)))

    def __len__(cls) -> int:
        return len(cls.sort)

    def __instancecheck__(cls, value: object) -> bool:
        """For `case Term():`. The parser allows it only for a term, which here may be plain."""
        return isinstance(value, int) if "sort" in vars(cls) else super().__instancecheck__(value)


class Number(int, metaclass=_Numbers):
    """A plain number that remembers its sort, because `next_in_ring` needs the size."""

    def __add__(self, other: int) -> Self:
        return type(self)(int(self) + other)

    def __sub__(self, other: int) -> Self:
        return type(self)(int(self) - other)


@functools.lru_cache(maxsize=1024)
def numbers_of(sort: type) -> type[Number]:
    """The class that replaces an ordered sort."""
    return type(sort.__name__, (Number,), {"sort": sort})


def _giving_plain_set(operation: Callable[..., Any]) -> Any:
    def method(self: PlainSet, *others: object) -> object:
        result = operation(self, *others)
        if result is NotImplemented:
            return result
        members = PlainSet()
        set.update(members, result)
        members.is_frozen = self.is_frozen
        return members

    return method


class PlainSet(set[Any]):
    """A `set`, or a `frozenset` if it `is_frozen`."""

    is_frozen = False

    def __init__(self, members: Iterable[object] = ()) -> None:
        self.update(members)

    __or__ = __ior__ = _giving_plain_set(set.__or__)
    __and__ = __iand__ = _giving_plain_set(set.__and__)
    __sub__ = __isub__ = _giving_plain_set(set.__sub__)
    __xor__ = __ixor__ = _giving_plain_set(set.__xor__)
    union = _giving_plain_set(set.union)
    intersection = _giving_plain_set(set.intersection)
    difference = _giving_plain_set(set.difference)
    symmetric_difference = _giving_plain_set(set.symmetric_difference)
    copy = _giving_plain_set(set.copy)

    def add(self, member: object) -> None:
        super().add(frozen(member))

    def discard(self, member: object) -> None:
        super().discard(frozen(member))

    def remove(self, member: object) -> None:
        super().remove(frozen(member))

    def update(self, *others: Iterable[object]) -> None:
        for other in others:
            super().update(other if isinstance(other, PlainSet) else map(frozen, other))

    def __contains__(self, member: object) -> bool:
        return super().__contains__(frozen(member) if isinstance(member, list | tuple) else member)

    def __iter__(self) -> Iterator[Any]:
        members = sorted(super().__iter__(), key=order)
        if seed := shuffling.get():
            members.sort(key=lambda member: hash((seed, order(member), seed)))
        return iter(members)

    def __hash__(self) -> int:  # type: ignore[override]  # see the module's docstring
        return hash(frozenset(self))


class PlainMap(dict[Any, Any]):
    """A `dict`, with the methods of channels."""

    is_frozen = False
    unconverted: tuple[object, ...] | None = None
    """The keys that were set since a declared type has converted the entries. None before that."""

    def __setitem__(self, key: object, value: object) -> None:
        super().__setitem__(key, value)
        if self.unconverted is not None:
            self.unconverted += (key,)

    @staticmethod
    def filled(sorts: tuple[Any, ...], value: object) -> PlainMap:
        if math.prod(map(len, sorts)) > MAX_KEYS:
            raise NotComparable
        return PlainMap((key_of(row), frozen(value)) for row in itertools.product(*sorts))

    def copy(self) -> PlainMap:
        return PlainMap(self)

    def send(self, *ends_and_message: object) -> None:
        self[key_of(ends_and_message[:-1])] += [frozen(ends_and_message[-1])]

    def receive(self, *ends: object) -> object:
        channel = self[key_of(ends)]
        if not channel:
            raise EmptyChannel
        self[key_of(ends)] = channel.tail
        return channel.head

    def __hash__(self) -> int:  # type: ignore[override]  # see the module's docstring
        return hash(frozenset(frozen(self).items()))


def key_of(parts: tuple[object, ...]) -> object:
    """The key of a map with one key or several."""
    return parts if len(parts) > 1 else parts[0]


class PlainSeq:
    """A view of a list in which the first entry has the position `after + 1`."""

    is_frozen = False

    def __init__(self, entries: list[Any], after: int = 0) -> None:
        self.entries, self.after = entries, int(after)

    def __getattr__(self, name: str) -> Any:
        if name in ("append", "pop", "clear", "count"):
            return getattr(self.entries, name)
        raise AttributeError(f"a sequence has no `{name}`")

    def __len__(self) -> int:
        return len(self.entries)

    def __iter__(self) -> Iterator[Any]:
        return iter(self.entries)

    def __getitem__(self, position: int | slice) -> Any:
        if isinstance(position, slice):
            return PlainSeq(self.entries[position])
        if 0 <= position <= self.after:
            raise IndexError(f"no entry at position {position}")
        return self.entries[position if position < 0 else int(position) - self.after - 1]

    def __delitem__(self, part: slice) -> None:
        del self.entries[part]

    def __add__(self, other: Iterable[object]) -> PlainSeq:
        return PlainSeq([*self, *other])

    def __radd__(self, other: list[object] | tuple[object, ...]) -> object:
        return (*other, *self) if isinstance(other, tuple) else [*other, *self]

    def __eq__(self, other: object) -> bool:
        if isinstance(other, PlainSeq):
            return (self.after, self.entries) == (other.after, other.entries)
        # A tuple may be the literal for a member or an entry whose type is a `Seq`.
        return isinstance(other, list | tuple) and self.entries == list(other)

    def __hash__(self) -> int:
        return hash(tuple(frozen(self).entries))

    def extend(self, more: Iterable[object]) -> None:
        self.entries += list(more)  # `more` may be a view of the same list

    def copy(self) -> PlainSeq:
        return PlainSeq(self.entries.copy(), self.after)

    __copy__ = copy

    @staticmethod
    def empty(_index: type) -> PlainSeq:
        return frozen(PlainSeq([]))  # type: ignore[no-any-return]  # a copy keeps its class

    @property
    def last(self) -> int:
        return self.after + len(self)

    @property
    def head(self) -> Any:
        return self[1]

    @property
    def tail(self) -> PlainSeq:
        return self.part(2, self.last)

    def indices(self) -> list[int]:
        return list(range(self.after + 1, self.last + 1))

    def window(self, after: int, last: int) -> PlainSeq:
        if not self.after <= after <= last <= self.last:
            raise IndexError(f"no entries from {after + 1} to {last}")
        return PlainSeq(self.entries[after - self.after : last - self.after], after)

    def part(self, first: int, last: int) -> PlainSeq:
        return PlainSeq(self.window(first - 1, last).entries)

    def splice(self, at: int, window: PlainSeq) -> PlainSeq:
        return self.part(1, at - 1) + window.part(at, window.last)

    def appended(self, entry: object) -> PlainSeq:
        return PlainSeq([*self, entry])

    def extended(self, window: PlainSeq) -> PlainSeq:
        return self + [window[i] for i in range(self.last + 1, window.last + 1)]


class FrozenList(list[Any]):
    """The frozen copy of a list that no declared type has converted yet."""

    def __hash__(self) -> int:  # type: ignore[override]  # see the module's docstring
        return hash(tuple(self))


class PlainRecord:
    """A record whose fields may be mutable. No field has a name with two underscores."""

    __slots__ = ("__dict__", "__order__")
    __order__: object
    """The result of `order`. Only a frozen record has it."""
    __converters__: ClassVar[dict[str, Callable[[Any], Any]]]
    __factories__: ClassVar[dict[str, Callable[[], object]]]
    __field_defaults__: ClassVar[dict[str, object]]

    def __init__(self, /, *values: object, **named: object) -> None:
        in_order = dict(zip(self.__converters__, values, strict=False))
        given = self.__field_defaults__ | in_order | named
        for name, convert in self.__converters__.items():
            vars(self)[name] = convert(given[name] if name in given else self.__factories__[name]())

    def __replace__(self, /, **changed: object) -> Self:
        return type(self)(**(vars(self) | changed))

    def __eq__(self, other: object) -> bool:
        return type(other) is type(self) and vars(self) == vars(other)

    def __hash__(self) -> int:
        return hash(tuple(vars(self).values()))


Collection = PlainSet | PlainMap | PlainSeq


def frozen(value: Any) -> Any:
    """An equal value that shares nothing that can change."""
    copy: Collection
    match value:
        case int() | Sort():
            return value
        case PlainRecord() if not hasattr(value, "__order__"):
            record = object.__new__(type(value))
            vars(record).update({name: frozen(part) for name, part in vars(value).items()})
            record.__order__ = order(record)
            return record
        case tuple():
            return tuple(map(frozen, value))
        case list():
            return FrozenList(map(frozen, value))
        case PlainSet(is_frozen=False):
            copy = PlainSet(value)
        case PlainMap(is_frozen=False):
            copy = PlainMap({key: frozen(entry) for key, entry in value.items()})
        case PlainSeq(is_frozen=False):
            copy = PlainSeq(list(map(frozen, value)), value.after)
        case _:
            return value
    copy.is_frozen = True
    return copy


def thawed(value: Any) -> Any:
    """A collection that may change: the value itself, or a copy if it is frozen."""
    if not isinstance(value, Collection) or not value.is_frozen:
        return value
    if isinstance(value, PlainMap):
        return PlainMap({key: thawed(entry) for key, entry in value.items()})
    return PlainSet(value) if isinstance(value, PlainSet) else value.copy()


def order(value: Any) -> Any:
    """A key that sorts the values of one type as the engines do. None comes first."""
    match value:
        case Sort():
            return (value.number,)
        case PlainRecord():
            return getattr(value, "__order__", None) or order(tuple(vars(value).values()))
        case enum.Enum():
            return (list(type(value)).index(value),)
        case int():
            return (value,)
        case None:
            return ()
        case PlainSet():
            return (tuple(sorted(map(order, value), reverse=True)),)
        case PlainMap():
            return order([value[key] for key in sorted(value, key=order)])
    return getattr(value, "after", 0), len(value), tuple(map(order, value))


def shown(value: object) -> str:
    """A plain value for a message."""
    match value:
        case PlainSet():
            return "{" + ", ".join(map(shown, value)) + "}"
        case PlainMap():
            return "{" + ", ".join(f"{shown(k)}: {shown(v)}" for k, v in value.items()) + "}"
        case PlainSeq() | list():
            return "[" + ", ".join(map(shown, value)) + "]"
        case tuple():
            return "(" + ", ".join(map(shown, value)) + ")"
        case PlainRecord():
            return type(value).__name__ + shown(tuple(vars(value).values()))
        case enum.Enum():
            return value.name.lower()
    return repr(value)
