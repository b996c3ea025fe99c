"""Gives an expression the type that its place needs, such as `Term` for `0`, or says why not."""

import ast
from dataclasses import replace
from typing import NoReturn

from ionian.language import ir
from ionian.language.parsing.context import Parser
from ionian.language.parsing.environment import is_known
from ionian.language.parsing.tuples import parts, tuple_of
from ionian.language.rewriting.desugaring import Parsed
from ionian.language.types import (
    BOOL,
    INT,
    NoneType,
    OptionType,
    SeqType,
    SetType,
    SortType,
    TupleType,
    Type,
    WindowType,
    content_of,
    is_ordered,
    is_undecided,
)

MAX_STEPS = 4
"""A number up to this one is written as a chain of successors."""


def coerce(parser: Parser, node: ast.expr, given: ir.Expr, expected: Type) -> ir.Expr:
    """The expression as one of the expected type; SpecError where it cannot be."""
    if given.type == expected:
        return given
    if isinstance(given, ir.SetExpr) and not given.elements and isinstance(expected, SetType):
        return replace(given, type=expected)
    if isinstance(expected, OptionType) and isinstance(given.type, NoneType):
        return ir.Const(type=expected, value=None, place=given.place)
    if isinstance(given.type, OptionType) and given.type.of == expected:
        content = ir.Unwrap(type=expected, option=given, place=given.place)
        if not is_known(given, parser.env.known) and content not in parser.env.known:
            _refuse_none(parser, node, given, expected)
        return content
    value = _converted(parser, node, given, content_of(expected))
    if value is None:
        _refuse_type(parser, node, given.type, expected)
    if isinstance(expected, OptionType):
        return ir.Some(type=expected, value=value, place=given.place)
    return value


def _converted(parser: Parser, node: ast.expr, given: ir.Expr, wanted: Type) -> ir.Expr | None:
    """The equal value of another type, such as the term for a number. None if there is none."""
    if given.type == wanted or (is_undecided(given.type) and isinstance(wanted, SetType)):
        return None if given.type == NoneType() else replace(given, type=wanted)
    if given.type == INT and isinstance(wanted, SortType) and wanted.ordered:
        value = element_for(parser, node, given, wanted)
    elif wanted == INT and is_ordered(given.type):
        value = as_number(parser, node, given)
    elif isinstance(wanted, TupleType) and _are_alike_tuples(given.type, wanted):
        pairs = zip(parts(given), wanted.parts, strict=True)
        value = tuple_of((coerce(parser, Parsed(e, node), e, t) for e, t in pairs), given.place)
    else:
        return None
    parser.convert(node, wanted)
    return value


def element_for(parser: Parser, node: ast.expr, number: ir.Expr, sort: SortType) -> ir.Expr:
    """The element of an ordered sort that a plain number means."""
    if (parser.signed_number(node) or 0) < 0:
        instead = f"for no value, declare it as Option[{sort}], and write None"
        parser.source.error(node, f"the elements of {sort} begin at 0", instead)
    if isinstance(number, ir.Const) and number.value is not None and number.value >= 0:
        element = parser.definitions.element(sort, number.value, parser.source.place(node))
        return replace(element, notes=number.notes)
    return as_element(number, sort)


def _refuse_type(parser: Parser, node: ast.expr, given: Type, expected: Type) -> NoReturn:
    """Say how to turn an expression into one of the expected type."""
    text, wanted = ast.unparse(node), content_of(expected)
    problem, instead = f"has type {given}", f"a value of type {expected} is needed here"
    if isinstance(given, WindowType) and isinstance(expected, SeqType):
        problem = f"is a window, which keeps its positions, but {instead}"
        instead = "write .part(first, last) for a sequence with new positions"
    elif is_ordered(wanted) and is_ordered(given) and str(given) != str(wanted):
        problem += f", but a value of type {wanted} is needed here"
        instead = f"write int({text}) if you mean its number"
    elif str(given) in (str(expected), str(wanted)):
        problem = f"has a different class named {given} than the one needed here"
        instead = "define it once, and import it"
    elif expected == BOOL and (test := _as_test(node, given)):
        instead = f"a bool is needed here: write {test}"
    elif isinstance(given, SeqType) and wanted == SetType(given.of):
        problem, instead = "is a sequence, not a set", f"write set({text})"
    elif isinstance(wanted, SetType) and given == SetType(OptionType(wanted.of)):
        problem += f", but a value of type {wanted} is needed here"
        instead = f"write {{each for each in {text} if each is not None}}"
    elif given == INT:
        problem = "is a plain number"
    parser.source.refuse(node, problem, instead)


def _as_test(node: ast.expr, type_: Type) -> str:
    """The condition that a value probably means where a bool is needed. Empty if none fits."""
    if isinstance(type_, SetType | SeqType | WindowType):
        return f"bool({ast.unparse(node)})"
    if isinstance(type_, OptionType):
        return f"`{ast.unparse(node)} is not None`"
    is_number = is_ordered(type_) or type_ == INT
    return f"`{ast.unparse(node)} != 0`" if is_number and not isinstance(node, ast.Constant) else ""


def _refuse_none(parser: Parser, node: ast.expr, given: ir.Expr, needed: Type) -> NoReturn:
    text = ast.unparse(node)
    if text in parser.env.refused:
        raise parser.env.refused[text]
    problem = f"`{text}` may be None, but a value of type {needed} is needed here"
    instead = f"first check that `{text} is not None`"
    if any(isinstance(part, ir.ExtremumOver) for part in ir.walk(given, False)):
        # A second `max` binds other names, so a test of the first would say nothing about it.
        instead = "give it a name, and first check that the name is not None"
    parser.source.error(node, problem, instead)


def as_number(parser: Parser, node: ast.expr, value: ir.Expr) -> ir.Expr:
    """An expression as a plain number.

    An element of an ordered sort is accepted, because Python gives a number for it here.
    """
    if isinstance(value.type, OptionType) and is_ordered(value.type.of):
        value = coerce(parser, node, value, value.type.of)
    if is_ordered(value.type):
        return ir.Ordinal(type=INT, of=value, place=value.place)
    if value.type != INT:
        instead = "a number, or an element of an ordered sort, is needed here"
        parser.source.refuse(node, f"has type {value.type}", instead)
    return value


def common_type(a: ir.Expr, b: ir.Expr) -> Type:
    """The type that can hold both of two values. That of the first if there is none."""
    if a.type == b.type:
        return a.type
    if _are_alike_tuples(a.type, b.type):
        return TupleType.of(map(common_type, parts(a), parts(b)))
    for weak, strong in ((b, a), (a, b)):
        if weak.type == NoneType() and strong.type != INT:
            return OptionType(content_of(strong.type))
        if weak.type == INT and is_ordered(strong.type):
            return strong.type if ir.never_negative(weak) else INT
        if isinstance(strong.type, OptionType) or is_undecided(weak.type):
            return strong.type
    return a.type


def _are_alike_tuples(a: Type, b: Type) -> bool:
    return isinstance(a, TupleType) and isinstance(b, TupleType) and len(a.parts) == len(b.parts)


def as_element(number: ir.Expr, sort: Type) -> ir.Expr:
    """The element with a number. It is undefined below 0, and may be beyond the scope.

    `Term(0) + number` would always work. But the prover models only the order of a sort, so a form
    without numbers is preferred: `len(log) + 1` is `log.last + 1`.
    """
    zero = ir.Const(type=sort, value=0, place=number.place)
    counted = ir.Shift(type=sort, of=zero, operator="+", by=number, place=number.place)
    return without_counting(number, sort) or counted


def without_counting(number: ir.Expr, sort: Type) -> ir.Expr | None:
    """The element with a number, from the sort's order alone. None if there is no such form."""
    match number:
        case ir.Const(value=int(value)) if 0 <= value <= MAX_STEPS:
            return moved(replace(number, type=sort, value=0), value)
        case ir.Ordinal(of=of) if of.type == sort:
            return of
        case ir.Size(of=ir.Expr(type=SeqType(index=index)) as sequence) if index == sort:
            return ir.Bound(type=sort, sequence=sequence, which="last", place=number.place)
        case (
            ir.Arithmetic(operator="+" | "-", left=start, right=ir.Const(value=int(steps)))
            | ir.Arithmetic(operator="+", left=ir.Const(value=int(steps)), right=start)
        ) if ir.never_negative(start) and 0 <= steps <= MAX_STEPS:
            element = without_counting(start, sort)
            return element and moved(element, steps if number.operator == "+" else -steps)
        case ir.Extremum() if ir.never_negative(number):
            left, right = without_counting(number.left, sort), without_counting(number.right, sort)
            return left and right and replace(number, type=sort, left=left, right=right)
        case ir.Conditional():
            then = without_counting(number.then, sort)
            otherwise = without_counting(number.otherwise, sort)
            return then and otherwise and replace(number, type=sort, then=then, otherwise=otherwise)
        case ir.LetIn() | ir.ExtremumOver() if ir.never_negative(number.body):
            body = without_counting(number.body, sort)
            return body and replace(number, type=sort, body=body)
    return None


def moved(element: ir.Expr, steps: int) -> ir.Expr:
    """The element that is some steps later, or earlier if their number is negative."""
    for _ in range(abs(steps)):
        by = 1 if steps > 0 else -1
        element = ir.Neighbour(type=element.type, of=element, by=by, place=element.place)
    return element
