"""The kinds of types that the language has, and random types of each kind.

The generator uses the language's own `Type` objects, whose `str` is their annotation.
"""

import enum
import math
from collections.abc import Callable
from dataclasses import dataclass
from random import Random

from ionian.language.declarations.configurations import configuration, is_configuration
from ionian.language.types import (
    BOOL,
    BoolType,
    EnumType,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    TupleType,
    Type,
    WindowType,
    number_of_elements,
    number_of_keys,
)
from ionian.spec.language import Ordered, Position, Sort


class Node(Sort): ...


class Value(Sort): ...


class Term(Ordered, zero=True): ...


class Level(Ordered): ...


class Index(Position): ...


class Colour(enum.Enum):
    RED = 1
    GREEN = 2
    BLUE = 3


class Grade(enum.IntEnum):
    """The order of the numbers is not that of the definition."""

    HIGH = 7
    LOW = 2


@configuration
class Voters: ...


NODE, VALUE, TERM, LEVEL, INDEX = map(SortType, (Node, Value, Term, Level, Index))
COLOUR, GRADE = (EnumType(cls.__name__, tuple(cls.__members__), cls) for cls in (Colour, Grade))
VOTERS = RecordType("Voters", (("old", SetType(NODE)), ("new", SetType(NODE))), Voters)
SHAPES = Node, Value, Term, Level, Index, Colour, Grade
"""A spec that the generator writes repeats the definitions of these classes."""


class Types:
    """Draws the types of one spec."""

    def __init__(self, chance: Random):
        self.chance, self._records = chance, 0

    def draw(self, depth: int, fits: Callable[[Type], bool] = lambda _: True) -> Type:
        """A type with at most `depth` levels around its elements."""
        kinds = [kind for kind in KINDS if depth or kind.is_element]
        weights = [kind.weight * (0.3 if depth and kind.is_element else 1) for kind in kinds]
        while True:
            (kind,) = self.chance.choices(kinds, weights)
            if fits(found := kind.draw(self, depth - 1)):
                return found

    def part(self, depth: int) -> Type:
        """A type that may be inside another one."""
        return self.draw(depth, may_be_part)

    def parts(self, depth: int) -> list[Type]:
        return [self.part(depth) for _ in range(self.chance.choice([1, 2, 2, 2, 3]))]

    def key(self) -> Type:
        return self.draw(0, lambda found: found != BOOL)

    def record(self, depth: int) -> RecordType:
        fields = tuple(zip("abc", self.parts(depth), strict=False))
        self._records += 1
        return RecordType(f"Record{self._records}", fields, object)

    def content(self, depth: int) -> Type:
        """A type that an Option or a set may hold."""
        while isinstance(found := self.part(depth), OptionType):
            pass
        return found

    def map(self, depth: int) -> MapType:
        keys = tuple(self.key() for _ in range(self.chance.choice([1, 1, 1, 2])))
        return MapType(keys, self.part(depth))


@dataclass(frozen=True)
class Kind:
    """One way to make a type."""

    name: str
    cls: type[Type]
    draw: Callable[[Types, int], Type]
    weight: float = 1
    test: Callable[[Type], bool] = lambda _: True
    """Tells the kinds of one class apart."""

    @property
    def is_element(self) -> bool:
        return self.cls in (BoolType, SortType, EnumType)

    def describes(self, type_: Type) -> bool:
        return type(type_) is self.cls and self.test(type_)


def _is_int_enum(type_):
    return issubclass(type_.cls, enum.IntEnum)


def _is_plainly_ordered(type_):
    return type_.ordered and not type_.position


# Bare nodes are frequent, because a renaming changes them, and no code is left over for "absent".
KINDS = (
    Kind("bool", BoolType, lambda *_: BOOL),
    Kind(
        "Sort",
        SortType,
        lambda t, _: t.chance.choice([NODE] * 6 + [VALUE]),
        7,
        lambda x: not x.ordered,
    ),
    Kind("Ordered", SortType, lambda t, _: t.chance.choice([TERM, LEVEL]), 2, _is_plainly_ordered),
    Kind("Position", SortType, lambda *_: INDEX, 0.7, lambda x: x.position),
    Kind("Enum", EnumType, lambda *_: COLOUR, 1, lambda x: not _is_int_enum(x)),
    Kind("IntEnum", EnumType, lambda *_: GRADE, 0.7, _is_int_enum),
    Kind("record", RecordType, Types.record, 1.5, lambda x: not is_configuration(x)),
    Kind("configuration", RecordType, lambda *_: VOTERS, 0.8, is_configuration),
    Kind("tuple", TupleType, lambda t, depth: TupleType.of(t.parts(depth)), 1.5),
    Kind("Option", OptionType, lambda t, depth: OptionType(t.content(depth)), 1.5),
    Kind("Set", SetType, lambda t, depth: SetType(t.content(depth)), 1.5),
    Kind("Seq", SeqType, lambda t, depth: SeqType(INDEX, t.part(depth))),
    Kind("Window", WindowType, lambda t, depth: WindowType(INDEX, t.part(depth)), 0.7),
    Kind("Map", MapType, Types.map, 1.5),
)


def is_element(type_: Type) -> bool:
    return isinstance(type_, BoolType | SortType | EnumType)


def may_be_part(type_: Type) -> bool:
    return not isinstance(type_, SetType) or is_element(type_.of)


def bits(type_: Type, sizes: dict[type, int]) -> float:
    """The logarithm of the number of values of a type, roughly."""
    match type_:
        case RecordType(fields=fields):
            return sum(bits(part, sizes) for _, part in fields)
        case OptionType(of=of):
            return bits(of, sizes) + 0.5
        case SetType(of=of):
            return 2 ** min(bits(of, sizes), 20)
        case SeqType(of=of) | WindowType(of=of):
            return sizes[Index] * bits(of, sizes) + 1
        case MapType(value=value):
            return number_of_keys(type_, sizes) * bits(value, sizes)
    return math.log2(number_of_elements(type_, sizes))
