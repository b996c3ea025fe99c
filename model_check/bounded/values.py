"""Values of the spec language at a scope as Boolean circuits, and the finite domains of types.

An element of a sort or enumeration has one literal for each possible element. Exactly one of them
is true. Impossible elements have the constant false. Constants are folded, so a formula only
contains values that are possible.

A set with few possible members has one literal for each. Other sets are lists of *slots*: each has
a member, and whether it is used. A step fills at most as many slots as it has insertions. So if the
first state is given, the slots represent every set exactly.

`None` in place of a value means that there is never a value: beyond the end of a sequence, or
within an `Option` that is None.
"""

import functools
import itertools
import math
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

from ionian.language.scope_bounds.headroom import sizes_with_room, too_much_room
from ionian.language.types import (
    BoolType,
    EnumType,
    IntType,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
    elements_of,
    number_of_elements,
    number_of_keys,
)
from ionian.language.values import sort_key
from ionian.language.values.records import record_of
from ionian.model_check.bounded.circuit import FALSE, TRUE, Answer, Literal
from ionian.spec.language import Map, Protocol, Seq, State, Window

MASK_LIMIT = 128
"""By default, a set with at most this many possible members has a literal for each."""


@dataclass(frozen=True, slots=True)
class Truth:
    """A truth value."""

    literal: Literal


@dataclass(frozen=True, slots=True)
class Element:
    """An element of a sort or enumeration: one literal for each possible element, in order."""

    literals: tuple[Literal, ...]


@dataclass(frozen=True, slots=True)
class Number:
    """A plain number: each possible value with its condition. Exactly one of them is true."""

    cases: tuple[tuple[int, Literal], ...]


@dataclass(frozen=True, slots=True)
class Optional:
    """A value or None."""

    there: Literal
    value: Value | None


@dataclass(frozen=True, slots=True)
class Record:
    """The fields of a record, in order."""

    fields: tuple[Value, ...]


@dataclass(frozen=True, slots=True)
class Mask:
    """A set with one literal for each possible member, by the member's number in its type's domain.

    Missing literals are false.
    """

    of: Type
    bits: tuple[tuple[int, Literal], ...]


@dataclass(frozen=True, slots=True)
class Slots:
    """A set as a list of slots: whether the slot is used, and its member.

    Two slots may have the same member.
    """

    members: tuple[tuple[Literal, Value], ...]


@dataclass(frozen=True, slots=True)
class Entries:
    """A sequence or a window, with its entries at positions 1..N.

    `after` is the position before the first entry, and `last` is the position of the last one.
    """

    after: Element
    last: Element
    entries: tuple[Value | None, ...]


@dataclass(frozen=True, slots=True)
class Table:
    """A map: an entry for each key (a tuple of numbers), in the order of keys."""

    entries: tuple[tuple[tuple[int, ...], Value], ...]


type Value = Truth | Element | Number | Optional | Record | Mask | Slots | Entries | Table
type Variables = dict[str, Value]
"""A state: each variable's value."""


class Domains:
    """The finite domains of a protocol's types at its scope."""

    def __init__(self, protocol: Protocol, mask_limit: int = MASK_LIMIT) -> None:
        self.protocol, self.mask_limit = protocol, mask_limit
        self._sizes = protocol.context.sizes
        if place := too_much_room(protocol.ir, protocol.context):
            found = "this value may exceed the scope by more than the SAT encoding allows"
            raise place.error(f"{found}; bound it with `min`, or use `ionian check`")
        self.coded = sizes_with_room(protocol.ir, protocol.context)
        """The sizes of the sorts, including their headroom (`language/scope_bounds`)."""
        self.values: Callable[[Type], list[Any]] = functools.cache(
            lambda type_: list(self._enumerate(type_))
        )
        """All values of a type in order, as CPython has them. Only for types with few values."""
        self.member: Callable[[Type, int], Value] = functools.cache(
            lambda of, number: self.constant(of, self.values(of)[number])
        )
        """The constant member with a number in its type's domain."""
        self.members: Callable[[Type], list[Value]] = functools.cache(
            lambda of: [self.member(of, i) for i in range(self.count(of))]
        )
        """All constant members of a type with few values, in order."""
        self.numbers: Callable[[Type], dict[Value, int]] = functools.cache(
            lambda of: {m: i for i, m in enumerate(self.members(of))}
        )
        """The number of each constant member."""

    def size(self, type_: Type) -> int:
        """Number of elements of a sort, an enumeration or bool."""
        return number_of_elements(type_, self._sizes)

    def capacity(self, type_: SeqType | WindowType) -> int:
        """Length of the longest sequence."""
        return self.coded[type_.index.cls]

    def count(self, type_: Type) -> int:
        """Number of values of a type."""
        match type_:
            case OptionType(of=of):
                return 1 + self.count(of)
            case RecordType(fields=fields):
                return math.prod(self.count(t) for _, t in fields)
            case MapType(value=of):
                return int(self.count(of) ** number_of_keys(type_, self._sizes))
            case SetType(of=of):
                return 1 << min(64, self.count(of))
            case SeqType(of=of):
                return sum(self.count(of) ** length for length in range(self.capacity(type_) + 1))
            case WindowType(of=of):
                capacity = self.capacity(type_)
                return sum(
                    (capacity + 1 - length) * self.count(of) ** length
                    for length in range(capacity + 1)
                )
            case _:
                return number_of_elements(type_, self.coded)

    def _enumerate(self, type_: Type) -> Iterator[Any]:
        match type_:
            case OptionType(of=of):
                yield from (None, *self.values(of))
            case RecordType(cls=cls, fields=fields):
                yield from (
                    record_of(cls, parts)
                    for parts in itertools.product(*(self.values(t) for _, t in fields))
                )
            case MapType(keys=keys, value=of):
                combined = list(itertools.product(*(elements_of(k, self._sizes) for k in keys)))
                for entries in itertools.product(self.values(of), repeat=len(combined)):
                    yield Map(
                        {
                            (k if len(k) > 1 else k[0]): entry
                            for k, entry in zip(combined, entries, strict=True)
                        }
                    )
            case SetType(of=of):
                members = self.values(of)
                yield from (
                    frozenset(m for i, m in enumerate(members) if mask >> i & 1)
                    for mask in range(1 << len(members))
                )
            case SeqType(index=index, of=of) | WindowType(index=index, of=of):
                capacity = self.capacity(type_)
                befores = range(capacity + 1) if isinstance(type_, WindowType) else (0,)
                kind: Any = Window if isinstance(type_, WindowType) else Seq
                for before in befores:
                    for length in range(capacity + 1 - before):
                        yield from (
                            kind(index.cls, before, entries)
                            for entries in itertools.product(self.values(of), repeat=length)
                        )
            case _:
                yield from elements_of(type_, self.coded)

    def small(self, of: Type) -> bool:
        """Whether a set of this member type has a literal for each possible member."""
        # `first` and quorums need the elements of a sort in their order, which slots do not keep.
        return isinstance(of, SortType) or self.count(of) <= self.mask_limit

    def keys(self, type_: MapType) -> list[tuple[int, ...]]:
        """The keys of a map type as numbers, in order."""
        return list(itertools.product(*(range(self.size(k)) for k in type_.keys)))

    def constant(self, type_: Type, value: Any) -> Value:
        """The circuit of a CPython value. An element may be given by its number."""
        match type_:
            case BoolType():
                return Truth(TRUE if value else FALSE)
            case SortType() | EnumType():
                return self.element(type_, int(sort_key(value)))
            case IntType():
                return Number(((value, TRUE),))
            case _ if value is None:
                return Optional(FALSE, None)
            case OptionType(of=of):
                return Optional(TRUE, self.constant(of, value))
            case RecordType(fields=fields):
                return Record(tuple(self.constant(t, getattr(value, name)) for name, t in fields))
            case SetType(of=of) if self.small(of):
                return Mask(
                    of, tuple((i, TRUE) for i, m in enumerate(self.values(of)) if m in value)
                )
            case SetType(of=of):
                return Slots(tuple((TRUE, self.constant(of, m)) for m in sorted(value, key=repr)))
            case SeqType(index=index, of=of) | WindowType(index=index, of=of):
                held = {int(i): self.constant(of, value[i]) for i in value.indices()}
                entries = tuple(held.get(i) for i in range(1, self.capacity(type_) + 1))
                return Entries(
                    self.element(index, int(value.after)),
                    self.element(index, int(value.last)),
                    entries,
                )
            case MapType(value=of):
                return Table(
                    tuple(
                        (k, self.constant(of, v))
                        for k, (_, v) in zip(self.keys(type_), value.items(), strict=True)
                    )
                )
            case _:
                raise AssertionError(type_)

    def element(self, type_: Type, number: int) -> Element:
        """A constant element of a sort or enumeration."""
        return Element(tuple(TRUE if i == number else FALSE for i in range(self.count(type_))))

    def state(self, state: State) -> Variables:
        """The circuit of a whole state."""
        return {
            name: self.constant(self.protocol.ir.variable(name).type, value)
            for name, value in state.items()
        }

    # --- from a model back to CPython

    def decode(self, answer: Answer, type_: Type, value: Value) -> Any:
        """The CPython value of a circuit in a model."""
        match type_, value:
            case BoolType(), Truth(literal):
                return answer.value(literal)
            case ((SortType() | EnumType()), Element()):
                return self.values(type_)[self._number(answer, value)]
            case OptionType(of=of), Optional(there, inner):
                return (
                    self.decode(answer, of, inner)
                    if inner is not None and answer.value(there)
                    else None
                )
            case RecordType(cls=cls, fields=fields), Record(parts):
                return record_of(
                    cls,
                    (
                        self.decode(answer, t, part)
                        for (_, t), part in zip(fields, parts, strict=True)
                    ),
                )
            case SetType(of=of), Mask(bits=bits):
                return frozenset(self.values(of)[i] for i, literal in bits if answer.value(literal))
            case SetType(of=of), Slots(members):
                return frozenset(
                    self.decode(answer, of, member)
                    for there, member in members
                    if answer.value(there)
                )
            case (
                (SeqType(index=index, of=of) | WindowType(index=index, of=of)),
                Entries(after, last, entries),
            ):
                before, end = self._number(answer, after), self._number(answer, last)
                held = tuple(
                    self.decode(answer, of, e) for e in entries[before:end] if e is not None
                )
                kind: Any = Window if isinstance(type_, WindowType) else Seq
                return kind(index.cls, before, held)
            case MapType(keys=keys, value=of), Table(entries):
                found = {
                    tuple(self.values(s)[n] for s, n in zip(keys, k, strict=True)): self.decode(
                        answer, of, v
                    )
                    for k, v in entries
                }
                return Map({(k if len(k) > 1 else k[0]): v for k, v in found.items()})
            case _:
                raise AssertionError((type_, value))

    @staticmethod
    def _number(answer: Answer, value: Element) -> int:
        return next(i for i, literal in enumerate(value.literals) if answer.value(literal))

    def decode_state(self, answer: Answer, state: Variables) -> State:
        """The CPython state of a circuit in a model."""
        found: State = type(self.protocol).state_of(
            **{
                v.name: self.decode(answer, v.type, state[v.name])
                for v in self.protocol.ir.variables
            }
        )  # type: ignore[assignment]  # the class builds its states
        return found


def ordinal(element: Element) -> Number:
    """The plain number of an element."""
    return Number(tuple((n, x) for n, x in enumerate(element.literals) if x != FALSE))
