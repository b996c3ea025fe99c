"""The types of the spec language, as the parser sees them.

A type is bounded once a scope gives each sort its size; nothing here depends on a scope.
"""

import enum
import functools
import math
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, ClassVar

from ionian.language.values import ChannelSlot, Ordered, Position, Sort, elements
from ionian.language.values.tuples import FIELDS, tuple_class


@dataclass(frozen=True)
class Type:
    """Base of all types."""


@dataclass(frozen=True)
class BoolType(Type):
    """True or false."""

    def __str__(self) -> str:
        return "bool"


@dataclass(frozen=True)
class IntType(Type):
    """A plain number. It has no bound, so only expressions and local names have this type."""

    def __str__(self) -> str:
        return "int"


@dataclass(frozen=True)
class SortType(Type):
    """A sort: a class derived from `Sort` (interchangeable elements) or `Ordered`."""

    cls: type[Sort | Ordered]

    @property
    def name(self) -> str:
        """Name of the sort's class."""
        return self.cls.__name__

    @property
    def ordered(self) -> bool:
        """Whether elements compare with `<` and have successors."""
        return issubclass(self.cls, Ordered)

    @property
    def position(self) -> bool:
        """Whether the sort addresses positions in sequences."""
        return issubclass(self.cls, Position)

    def __str__(self) -> str:
        return self.name


@dataclass(frozen=True)
class EnumType(Type):
    """A Python enumeration; members in the order of their definition."""

    name: str
    members: tuple[str, ...]
    cls: type[enum.Enum] = field(repr=False)
    ordered: ClassVar[bool] = False
    position: ClassVar[bool] = False

    def __str__(self) -> str:
        return self.name


@dataclass(frozen=True)
class RecordType(Type):
    """A record: named, typed fields in the order of their definition."""

    name: str
    fields: tuple[tuple[str, Type], ...]
    cls: type = field(repr=False)

    def field_type(self, name: str) -> Type | None:
        """Type of a field, None where the record has no such field."""
        return dict(self.fields).get(name)

    def selector(self, name: str) -> str:
        """How a spec reads a field, after the text of the value."""
        return f".{name}"

    def __str__(self) -> str:
        return self.name


@dataclass(frozen=True)
class TupleType(RecordType):
    """A tuple. To an engine, it is a record with the fields `first`, `second` and so on."""

    @classmethod
    def of(cls, parts: Iterable[Type]) -> TupleType:
        """The type of the tuples with values of these types."""
        types = tuple(parts)
        # The name encodes the brackets, so that different types get different names.
        words = (re.sub(r"\W", "_", str(part).replace(" ", "")) for part in types)
        fields = tuple(zip(FIELDS[: len(types)], types, strict=True))
        return cls("_".join(["Tuple", *words]), fields, tuple_class(len(types)))

    @property
    def parts(self) -> tuple[Type, ...]:
        """The types of its values."""
        return tuple(type_ for _, type_ in self.fields)

    def selector(self, name: str) -> str:
        """How a spec reads a field, after the text of the value."""
        return f"[{FIELDS.index(name)}]"

    def __reduce__(self) -> tuple[Any, ...]:
        return TupleType.of, (self.parts,)

    def __str__(self) -> str:
        return f"tuple[{', '.join(map(str, self.parts))}]"


@dataclass(frozen=True)
class OptionType(Type):
    """`None` or a value of the given type."""

    of: Type

    def __str__(self) -> str:
        return f"Option[{self.of}]"


@dataclass(frozen=True)
class SetType(Type):
    """A finite set."""

    of: Type

    def __str__(self) -> str:
        return f"Set[{self.of}]"


@dataclass(frozen=True)
class SeqType(Type):
    """A sequence with positions 1..last of an index sort; `last` is 0 when empty."""

    index: SortType
    of: Type

    def __str__(self) -> str:
        return f"Seq[{self.index}, {self.of}]"


@dataclass(frozen=True)
class WindowType(Type):
    """A slice of a sequence that keeps its positions: after+1..last."""

    index: SortType
    of: Type

    def __str__(self) -> str:
        return f"Window[{self.index}, {self.of}]"


KeyType = SortType | EnumType
"""The types of a map's keys."""


@dataclass(frozen=True)
class MapType(Type):
    """A total function from one or several sorts or enumerations."""

    keys: tuple[KeyType, ...]
    value: Type

    def __str__(self) -> str:
        keys = ", ".join(map(str, self.keys))
        return f"Map[{keys if len(self.keys) == 1 else f'tuple[{keys}]'}, {self.value}]"


@dataclass(frozen=True)
class NoneType(Type):
    """The type of a bare `None` before it meets an `Option`."""

    def __str__(self) -> str:
        return "None"


BOOL = BoolType()
INT = IntType()


def is_ordered(type_: Type) -> bool:
    """Whether a type is an ordered sort."""
    return isinstance(type_, SortType) and type_.ordered


def content_of(type_: Type) -> Type:
    """T for `Option[T]`, and any other type itself."""
    return type_.of if isinstance(type_, OptionType) else type_


def is_undecided(type_: Type) -> bool:
    """Whether a type is that of a bare None or an empty set, which fit many types."""
    return type_ in (NoneType(), SetType(NoneType()))


def are_channels(type_: Type) -> bool:
    """Whether a type is `Channels[...]`."""
    return (
        isinstance(type_, MapType)
        and isinstance(type_.value, SeqType)
        and type_.value.index.cls is ChannelSlot
    )


def closure(types: Iterable[Type]) -> list[Type]:
    """The given types and all types within them, parts first, each once."""
    found: dict[Type, None] = {}
    for type_ in types:
        match type_:
            case RecordType(fields=fields):
                parts = tuple(t for _, t in fields)
            case OptionType(of=of) | SetType(of=of):
                parts = (of,)
            case SeqType(index=index, of=of) | WindowType(index=index, of=of):
                parts = (index, of)
            case MapType(keys=keys, value=value):
                parts = (*keys, value)
            case _:
                parts = ()
        found |= dict.fromkeys((*closure(parts), type_))
    return list(found)


@functools.lru_cache(maxsize=1024)
def sorts_of(type_: Type) -> frozenset[SortType]:
    """All sorts that values of a type mention."""
    return frozenset(t for t in closure([type_]) if isinstance(t, SortType))


def number_of_elements(type_: Type, sizes: Mapping[type, int]) -> int:
    """How many elements a sort, an enumeration or bool has, where sorts have these sizes."""
    return (
        sizes[type_.cls] + type_.cls.beyond
        if isinstance(type_, SortType)
        else len(elements_of(type_, sizes))
    )


def elements_of(type_: Type, sizes: Mapping[type, int]) -> list[Any]:
    """The elements of a sort, an enumeration or bool under CPython, at these sizes of sorts."""
    match type_:
        case SortType(cls=sort):
            return elements(sort, sizes[sort])
        case EnumType(cls=cls):
            return list(cls)
        case BoolType():
            return [False, True]
        case _:
            raise AssertionError(type_)


def number_of_keys(type_: MapType, sizes: Mapping[type, int]) -> int:
    """How many entries a map has."""
    return math.prod(number_of_elements(key, sizes) for key in type_.keys)
