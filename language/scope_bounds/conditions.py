"""Builds conditions of the IR, and leaves out the parts that are always true."""

from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.types import BOOL, INT, OptionType, SeqType, WindowType

TRUE = ir.Const(type=BOOL, value=True)


def all_of(*parts: ir.Expr) -> ir.Expr:
    """The conjunction, from the left."""
    kept = tuple(part for part in parts if part is not TRUE)
    if len(kept) > 1:
        return ir.Junction(type=BOOL, operator="and", operands=kept)
    return kept[0] if kept else TRUE


def either(first: ir.Expr, second: ir.Expr) -> ir.Expr:
    """The disjunction, from the left."""
    return ir.Junction(type=BOOL, operator="or", operands=(first, second))


def negated(condition: ir.Expr, place: ir.Place = ir.NOWHERE) -> ir.Expr:
    """The negation."""
    return ir.Not(type=BOOL, operand=condition, place=place)


def compare(
    left: ir.Expr, operator: str, right: ir.Expr, place: ir.Place = ir.NOWHERE
) -> ir.Compare:
    """`left == right`, or the same with another operator."""
    return ir.Compare(type=BOOL, operator=operator, left=left, right=right, place=place)


def branch(condition: ir.Expr, then: ir.Expr, otherwise: ir.Expr) -> ir.Expr:
    """`then if condition else otherwise`."""
    return then if then is otherwise else choice(condition, then, otherwise)


def choice(test: ir.Expr, then: ir.Expr, other: ir.Expr, place: ir.Place = ir.NOWHERE) -> ir.Expr:
    """`then if test else other`. Unlike `branch`, it always evaluates the test."""
    return ir.Conditional(type=then.type, condition=test, then=then, otherwise=other, place=place)


def exists(binders: tuple[ir.Binder, ...], body: ir.Expr, place: ir.Place = ir.NOWHERE) -> ir.Expr:
    """`any(body for ...)`."""
    return ir.Quantifier(type=BOOL, operator="any", binders=binders, body=body, place=place)


def for_all(binders: tuple[ir.Binder, ...], body: ir.Expr) -> ir.Expr:
    """`all(body for ...)`."""
    if body is TRUE:
        return body
    return ir.Quantifier(type=BOOL, operator="all", binders=binders, body=body)


def where(binders: tuple[ir.Binder, ...], *conditions: ir.Expr) -> tuple[ir.Binder, ...]:
    """The same `for ...` with further `if`s at its end."""
    *outer, last = binders
    return (*outer, replace(last, filters=(*last.filters, *conditions)))


def below(local: ir.LetIn, value: ir.Expr, body: ir.Expr) -> ir.Expr:
    """Another body below a local name."""
    return body if body is TRUE else replace(local, type=body.type, value=value, body=body)


def defined_if(condition: ir.Expr, value: ir.Expr, place: ir.Place) -> ir.Expr:
    """A value that is undefined unless a condition holds."""
    option = OptionType(value.type)
    some, none = ir.Some(type=option, value=value), ir.Const(type=option, value=None)
    return ir.Unwrap(type=value.type, option=branch(condition, some, none), place=place)


@dataclass(frozen=True)
class Assertion(ir.Note):
    """This value is undefined if an `assert` fails, or if `.remove` finds no member."""


@dataclass(frozen=True)
class BestKey(ir.Note):
    """This value is the key of the members that `max(..., key=...)` chooses from."""


@dataclass(frozen=True)
class ByRank(ir.Note):
    """This value is `sorted(s)[k]`."""


@dataclass(frozen=True)
class Sliced(ir.Note):
    """This part of a sequence was written as a slice, so the parser has computed its bounds."""


def assertion(condition: ir.Expr, place: ir.Place) -> ir.Expr:
    """A value that is true, or undefined if a condition does not hold."""
    return replace(defined_if(condition, TRUE, place), notes=(Assertion(),))


def has_assertion(*nodes: object) -> bool:
    """Whether some nodes, or their helpers, may reach an assertion."""
    values = (item for item in ir.walk_once(nodes) if isinstance(item, ir.Unwrap))
    return any(Assertion() in value.notes for value in values)


def last_of(e: ir.Expr) -> ir.Expr:
    """The last position of a sequence or a window. An element is returned unchanged."""
    if isinstance(e.type, SeqType | WindowType):
        return ir.Bound(type=e.type.index, sequence=e, which="last")
    return e


def in_numbers(fits: ir.Fits) -> ir.Expr:
    """The same condition for an engine that has plain numbers."""

    def number(e: ir.Expr) -> ir.Expr:
        return ir.Ordinal(type=INT, of=last_of(e))

    def plus(left: ir.Expr, right: ir.Expr, sign: str = "+") -> ir.Expr:
        return ir.Arithmetic(type=INT, operator=sign, left=left, right=right)

    one, sort = ir.Const(type=INT, value=1), fits.of.type
    match fits.of:
        case ir.Neighbour(of=before, by=1) | ir.Append(sequence=before):
            needed = plus(number(before), one)
        case ir.Shift(of=before, operator=sign, by=by):
            needed = plus(number(before), by, sign)
        case ir.Concat(left=left, right=right):
            needed = plus(number(left), number(right))
        case _:
            needed = number(fits.of)
    if isinstance(sort, SeqType | WindowType):
        # The position after the last entry belongs to the sort, too.
        needed, sort = plus(needed, one), sort.index
    return ir.Compare(type=BOOL, operator="<", left=needed, right=ir.SortSize(type=INT, of=sort))
