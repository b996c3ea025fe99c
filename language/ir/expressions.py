"""The expressions of the IR, with the domains of their bound variables."""

from dataclasses import dataclass, field, replace
from enum import Flag, auto
from typing import TYPE_CHECKING, ClassVar, dataclass_transform

from ionian.language.errors import SpecError
from ionian.language.types import INT, SortType, Type, is_ordered


@dataclass(frozen=True)
class Place:
    """A place in a source file, 1-based line and column."""

    file: str
    line: int
    column: int

    def __str__(self) -> str:
        return f"{self.file}:{self.line}:{self.column}"

    def error(self, message: str) -> SpecError:
        """The error of a spec at this place."""
        return SpecError(message, self.file, self.line, self.column)


NOWHERE = Place("", 0, 0)
OPTIONAL = {"optional": True}
"""Marks a field that a spec's digest omits while it is empty, to keep older digests valid."""


class Note:
    """What the source says beyond the meaning of a node, as that it copies a list.

    A note changes no value, and is no part of a spec's digest.
    """


@dataclass_transform(frozen_default=True, kw_only_default=True)
class Node:
    """Base of expressions and statements.

    Each class of them is a frozen dataclass with keyword arguments.
    """

    def __init_subclass__(cls) -> None:
        dataclass(frozen=True, kw_only=True)(cls)


class Facts(Flag):
    """What an operator may do, even if its operands are defined and within their sorts."""

    NONE = 0
    MAY_BE_UNDEFINED = auto()
    MAY_EXCEED_SORT = auto()
    MAKES_COLLECTION = auto()
    """Its value is a new set, map, sequence or window."""


class Expr(Node):
    """Base of all expressions.

    Each class must state its `facts`. A certified verdict trusts them, so they have no default.
    """

    if TYPE_CHECKING:  # at run time, a dataclass would list it among its fields
        facts: ClassVar[Facts]

    def __init_subclass__(cls, *, facts: Facts | None = None) -> None:
        super().__init_subclass__()
        if facts is not None:
            cls.facts = facts
        elif not hasattr(cls, "facts"):  # a subclass of an operator has that operator's facts
            raise TypeError(f"write `class {cls.__name__}(Expr, facts=...)` with its `Facts`")

    type: Type
    place: Place = field(default=NOWHERE, compare=False, repr=False)
    notes: tuple[Note, ...] = field(default=(), compare=False, repr=False)


class Const(Expr, facts=Facts.NONE):
    """A literal: bool, number of an ordered element, position of an enumeration member, or None."""

    value: bool | int | None


class Name(Expr, facts=Facts.NONE):
    """A parameter, local or bound variable."""

    name: str


class Read(Expr, facts=Facts.NONE):
    """A read of a state variable or, with `keys`, of one entry of a map variable.

    A `primed` read sees the state after the step.
    """

    variable: str
    keys: tuple[Expr, ...] = ()
    primed: bool = False


class Entry(Expr, facts=Facts.NONE):
    """An entry of a map that is a value of its own, such as a record's field."""

    map: Expr
    keys: tuple[Expr, ...]


class Field(Expr, facts=Facts.NONE):
    """A field of a record."""

    record: Expr
    name: str


class RecordExpr(Expr, facts=Facts.NONE):
    """A record from its fields, in the order of the definition."""

    fields: tuple[Expr, ...]


class Some(Expr, facts=Facts.NONE):
    """A value seen as an `Option`."""

    value: Expr


class Unwrap(Expr, facts=Facts.MAY_BE_UNDEFINED):
    """The value within an `Option`; undefined for None."""

    option: Expr


class IsNone(Expr, facts=Facts.NONE):
    """Whether an `Option` is None."""

    option: Expr


class Compare(Expr, facts=Facts.NONE):
    """`==`, `!=`, `<`, `<=`, `>` or `>=` of two values of one type.

    The left side is evaluated first. Sets are ordered by inclusion.
    """

    operator: str
    left: Expr
    right: Expr

    @property
    def ascending(self) -> Compare:
        """The same with `<` for `>`, where the order of evaluation does not matter."""
        turned = {">": "<", ">=": "<="}.get(self.operator)
        return (
            self
            if turned is None
            else replace(self, operator=turned, left=self.right, right=self.left)
        )


class Junction(Expr, facts=Facts.NONE):
    """`and` or `or`, evaluated left to right until decided."""

    operator: str
    operands: tuple[Expr, ...]


class Not(Expr, facts=Facts.NONE):
    """Negation."""

    operand: Expr


class Conditional(Expr, facts=Facts.NONE):
    """`then if condition else otherwise`."""

    condition: Expr
    then: Expr
    otherwise: Expr


class Member(Expr, facts=Facts.NONE):
    """Membership in a set."""

    element: Expr
    set: Expr


class SetExpr(Expr, facts=Facts.MAKES_COLLECTION):
    """A set from its elements."""

    elements: tuple[Expr, ...]


class SetOperation(Expr, facts=Facts.MAKES_COLLECTION):
    """`|`, `&` or `-` of two sets."""

    operator: str
    left: Expr
    right: Expr


@dataclass(frozen=True)
class Domain:
    """Base of what a bound variable or parameter ranges over."""


@dataclass(frozen=True)
class SortDomain(Domain):
    """All elements of a sort, an enumeration or the booleans in the scope, ascending."""

    type: Type


@dataclass(frozen=True)
class SetDomain(Domain):
    """The members of a set, in the order of `sort_key`."""

    set: Expr


@dataclass(frozen=True)
class IndexDomain(Domain):
    """The positions of a sequence or window, ascending."""

    sequence: Expr


@dataclass(frozen=True)
class QuorumDomain(Domain):
    """The minimal quorums of a sort, or those of one `kind`."""

    sort: SortType
    kind: type | None = field(default=None, metadata=OPTIONAL)

    @property
    def cls(self) -> type:
        """The class that names these quorums: the kind, or else the sort."""
        return self.kind or self.sort.cls


@dataclass(frozen=True)
class SubsetDomain(Domain):
    """All subsets of a sort, in the order of their bit masks."""

    sort: SortType


@dataclass(frozen=True)
class TypeDomain(Domain):
    """All values of a type, such as all maps, in the order of `sort_key`. Only `init` has these."""

    type: Type


@dataclass(frozen=True)
class Binder:
    """A bound variable, what it ranges over, and the `if` parts that filter it."""

    name: str
    type: Type
    domain: Domain
    filters: tuple[Expr, ...] = ()

    @property
    def as_name(self) -> Name:
        """The expression that reads the variable."""
        return Name(type=self.type, name=self.name)


class Quantifier(Expr, facts=Facts.NONE):
    """`all` or `any` of a body over its binders."""

    operator: str
    binders: tuple[Binder, ...]
    body: Expr


class SetComprehension(Expr, facts=Facts.MAKES_COLLECTION):
    """`{element for ... if ...}`."""

    element: Expr
    binders: tuple[Binder, ...]


class MapComprehension(Expr, facts=Facts.MAKES_COLLECTION):
    """`Map({k: value for k in Sort})`: all entries of a map at once."""

    binders: tuple[Binder, ...]
    value: Expr


class First(Expr, facts=Facts.NONE):
    """The least element of an ordered domain that passes the binder's filters, or None."""

    binder: Binder


class Neighbour(Expr, facts=Facts.MAY_BE_UNDEFINED | Facts.MAY_EXCEED_SORT):
    """The next (`by` 1) or previous (`by` -1; undefined at 0) element of an ordered sort."""

    of: Expr
    by: int


class Shift(Expr, facts=Facts.MAY_BE_UNDEFINED | Facts.MAY_EXCEED_SORT):
    """`of + by` or `of - by`: the element of an ordered sort that is a plain number away.

    Undefined below 0.
    """

    of: Expr
    operator: str
    by: Expr


class Ordinal(Expr, facts=Facts.NONE):
    """The plain number of an element of an ordered sort."""

    of: Expr


class Arithmetic(Expr, facts=Facts.NONE):
    """`+`, `-`, `*`, `//` or `%` of two plain numbers. A divisor is always positive."""

    operator: str
    left: Expr
    right: Expr


class Size(Expr, facts=Facts.NONE):
    """The number of members of a set, or of entries of a sequence or window."""

    of: Expr


class SortSize(Expr, facts=Facts.NONE):
    """The number of elements of a sort, an enumeration or bool in the scope."""

    of: Type


class Constant(Expr, facts=Facts.NONE):
    """A value that the scope sets.

    It is a plain number that is never negative, the element with this number, or a switch.
    """

    name: str


class Total(Expr, facts=Facts.NONE):
    """`sum`: the sum of a plain number over binders."""

    binders: tuple[Binder, ...]
    body: Expr


class Extremum(Expr, facts=Facts.NONE):
    """`min` or `max` of two elements of an ordered sort, or of two plain numbers."""

    operator: str
    left: Expr
    right: Expr


class ExtremumOver(Expr, facts=Facts.MAY_BE_UNDEFINED):
    """`min` or `max` of a body over its binders; undefined where there is no value.

    A body without an order has the same value in all iterations, because the parser puts a test of
    that before it. So an engine may take any of them, and still treats all elements alike.
    """

    operator: str
    binders: tuple[Binder, ...]
    body: Expr

    @property
    def has_order(self) -> bool:
        """Whether the values of the body can be compared."""
        return self.type == INT or is_ordered(self.type)


class EmptySeq(Expr, facts=Facts.MAKES_COLLECTION):
    """The empty sequence."""


class Bound(Expr, facts=Facts.NONE):
    """`last` or `after` of a sequence or window."""

    sequence: Expr
    which: str


class At(Expr, facts=Facts.MAY_BE_UNDEFINED):
    """The entry at a position; undefined where there is none."""

    sequence: Expr
    position: Expr


class Append(Expr, facts=Facts.MAY_EXCEED_SORT | Facts.MAKES_COLLECTION):
    """A sequence with one more entry."""

    sequence: Expr
    entry: Expr


class Slice(Expr, facts=Facts.MAY_BE_UNDEFINED | Facts.MAKES_COLLECTION):
    """`sequence.window(after, last)`."""

    sequence: Expr
    after: Expr
    last: Expr


class Splice(Expr, facts=Facts.MAY_BE_UNDEFINED | Facts.MAKES_COLLECTION):
    """`sequence.splice(at, window)`: the window replaces everything from `at` on."""

    sequence: Expr
    at: Expr
    window: Expr


class Extend(Expr, facts=Facts.MAY_BE_UNDEFINED | Facts.MAKES_COLLECTION):
    """`sequence.extend(window)`: append what is beyond the last position."""

    sequence: Expr
    window: Expr


class Part(Expr, facts=Facts.MAY_BE_UNDEFINED | Facts.MAKES_COLLECTION):
    """`sequence.part(first, last)`: the entries at these positions, as a new sequence.

    `tail` is the part that begins at 2.
    """

    sequence: Expr
    first: Expr
    last: Expr


class Concat(Expr, facts=Facts.MAY_EXCEED_SORT | Facts.MAKES_COLLECTION):
    """`left + right` of two sequences."""

    left: Expr
    right: Expr


class Fits(Expr, facts=Facts.NONE):
    """Whether the scope has an element, or the length of a sequence, before any capping.

    Only `language/scope_bounds` makes this node.
    """

    of: Expr


class IsQuorum(Expr, facts=Facts.NONE):
    """Whether a set contains a quorum of its sort, or of one `kind`."""

    members: Expr
    sort: SortType
    kind: type | None = field(default=None, metadata=OPTIONAL)

    @property
    def quorums(self) -> QuorumDomain:
        """The quorums that count."""
        return QuorumDomain(self.sort, self.kind)


class IsMajority(Expr, facts=Facts.NONE):
    """Whether more than half of a set are members of another."""

    members: Expr
    of: Expr


class InForce(Expr, facts=Facts.NONE):
    """Whether a named rule has not been removed."""

    rule: str


class Call(Expr, facts=Facts.NONE):
    """A helper applied to arguments; on the state after the step when `primed`."""

    helper: Helper
    arguments: tuple[Expr, ...]
    primed: bool = False


class LetIn(Expr, facts=Facts.NONE):
    """A local definition within a helper's or property's body."""

    name: str
    value: Expr
    body: Expr


@dataclass(frozen=True)
class Helper:
    """A function of the spec without effects: named, typed parameters and one expression."""

    name: str
    parameters: tuple[tuple[str, Type], ...]
    body: Expr
    doc: str
    place: Place = field(compare=False)
    has_entry: Expr | None = field(default=None, compare=False, repr=False)
    """Of a fixed table: whether it lists the keys. It lists all that the scope has."""
    part_of: str = field(default="", compare=False, repr=False)
    """If this helper gives one value of a tuple: the helper that returns the tuple."""
