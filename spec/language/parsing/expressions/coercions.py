"""Gives an expression the type that its place needs, such as `Term` for `0`, or says why not."""

from __future__ import annotations

import ast
from dataclasses import replace
from typing import NoReturn

from ionian.spec.language import ir
from ionian.spec.language.parsing.context import Parser
from ionian.spec.language.parsing.expressions.elements import as_element
from ionian.spec.language.parsing.tuples import parts, tuple_of
from ionian.spec.language.rewriting.desugaring import Parsed
from ionian.spec.language.types import (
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


def coerce(parser: Parser, node: ast.expr, found: ir.Expr, expected: Type) -> ir.Expr:
    """The expression as one of the expected type; SpecError where it cannot be."""
    if found.type == expected:
        return found
    if isinstance(found, ir.SetExpr) and not found.elements and isinstance(expected, SetType):
        return replace(found, type=expected)
    if isinstance(expected, OptionType) and isinstance(found.type, NoneType):
        return ir.Const(type=expected, value=None, place=found.place)
    if isinstance(found.type, OptionType) and found.type.of == expected:
        content = ir.Unwrap(type=expected, option=found, place=found.place)
        if parser.env.known.isdisjoint((found, content)):
            _refuse_none(parser, node, expected)
        return content
    value = _converted(parser, node, found, content_of(expected))
    if value is None:
        _refuse_type(parser, node, found, expected)
    if isinstance(expected, OptionType):
        return ir.Some(type=expected, value=value, place=found.place)
    return value


def _converted(parser: Parser, node: ast.expr, found: ir.Expr, wanted: Type) -> ir.Expr | None:
    """The equal value of another type, such as the term for a number. None if there is none."""
    if found.type == wanted or (is_undecided(found.type) and isinstance(wanted, SetType)):
        return None if found.type == NoneType() else replace(found, type=wanted)
    if found.type == INT and isinstance(wanted, SortType) and wanted.ordered:
        value = element_for(parser, node, found, wanted)
    elif wanted == INT and is_ordered(found.type):
        value = as_number(parser, node, found)
    elif isinstance(wanted, TupleType) and _are_alike_tuples(found.type, wanted):
        pairs = zip(parts(found), wanted.parts, strict=True)
        value = tuple_of((coerce(parser, Parsed(e, node), e, t) for e, t in pairs), found.place)
    else:
        return None
    parser.convert(node, wanted)
    return value


def element_for(parser: Parser, node: ast.expr, found: ir.Expr, sort: SortType) -> ir.Expr:
    """The element of an ordered sort that a plain number means."""
    if (parser.signed_number(node) or 0) < 0:
        instead = f"for no value, declare it as Option[{sort}], and write None"
        parser.source.error(node, f"the elements of {sort} begin at 0", instead)
    if isinstance(found, ir.Const) and found.value is not None and found.value >= 0:
        element = parser.definitions.element(sort, found.value, parser.source.place(node))
        return replace(element, notes=found.notes)
    return as_element(found, sort)


def _refuse_type(parser: Parser, node: ast.expr, found: ir.Expr, expected: Type) -> NoReturn:
    """Say how to turn an expression into one of the expected type."""
    text = ast.unparse(node)
    wanted = expected.of if isinstance(expected, OptionType) else expected
    if isinstance(found.type, WindowType) and isinstance(expected, SeqType):
        instead = "write .part(first, last) for a sequence with new positions"
        parser.source.error(
            node,
            f"`{text}` is a window, which keeps its positions, but a value of type {expected} "
            "is needed here",
            instead,
        )
    if is_ordered(wanted) and is_ordered(found.type) and str(found.type) != str(wanted):
        needed = f"a value of type {wanted} is needed here"
        instead = f"write int({text}) if you mean its number"
        parser.source.error(node, f"`{text}` has type {found.type}, but {needed}", instead)
    if str(found.type) in (str(expected), str(wanted)):
        problem = f"`{text}` has a different class named {found.type} than the one needed here"
        parser.source.error(node, problem, "define it once, and import it")
    if expected == BOOL and isinstance(found.type, SetType | SeqType | WindowType):
        instead = f"a bool is needed here: write bool({text})"
        parser.source.error(node, f"`{text}` has type {found.type}", instead)
    if expected == BOOL and isinstance(found.type, OptionType):
        instead = f"a bool is needed here: write `{text} is not None`"
        parser.source.error(node, f"`{text}` has type {found.type}", instead)
    is_computed = not isinstance(node, ast.Constant)
    if expected == BOOL and is_computed and (is_ordered(found.type) or found.type == INT):
        instead = f"a bool is needed here: write `{text} != 0`"
        parser.source.error(node, f"`{text}` has type {found.type}", instead)
    if isinstance(found.type, SeqType) and wanted == SetType(found.type.of):
        parser.source.error(node, f"`{text}` is a sequence, not a set", f"write set({text})")
    is_number = found.type == INT
    problem = f"`{text}` is a plain number" if is_number else f"`{text}` has type {found.type}"
    parser.source.error(node, problem, f"a value of type {expected} is needed here")


def _refuse_none(parser: Parser, node: ast.expr, needed: Type) -> NoReturn:
    text = ast.unparse(node)
    if text in parser.env.refused:
        raise parser.env.refused[text]
    problem = f"`{text}` may be None, but a value of type {needed} is needed here"
    parser.source.error(node, problem, f"first check that `{text} is not None`")


def as_number(parser: Parser, node: ast.expr, found: ir.Expr) -> ir.Expr:
    """An expression as a plain number.

    An element of an ordered sort is accepted, because Python gives a number for it here.
    """
    if isinstance(found.type, OptionType) and is_ordered(found.type.of):
        found = coerce(parser, node, found, found.type.of)
    if is_ordered(found.type):
        return ir.Ordinal(type=INT, of=found, place=found.place)
    if found.type != INT:
        instead = "a number, or an element of an ordered sort, is needed here"
        parser.source.error(node, f"`{ast.unparse(node)}` has type {found.type}", instead)
    return found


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
