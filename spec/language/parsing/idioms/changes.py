"""Rewrites in-place changes as assignments: `x[a][b] = v`, `x.clear()`, `x.pop()`."""

from __future__ import annotations

import ast

from ionian.spec.language.parsing.context import Parser
from ionian.spec.language.parsing.idioms.operands import with_entry
from ionian.spec.language.rewriting.desugaring import used_as, written_out
from ionian.spec.language.rewriting.origins import ORIGINS, Origin
from ionian.spec.language.rewriting.templates import assignment, expression, names_in
from ionian.spec.language.types import SeqType, SetType


def as_assignment(parser: Parser, line: ast.stmt) -> ast.Assign | None:
    """The assignment that a statement means. None if it is no such change."""
    match line:
        case ast.AugAssign(target=ast.Subscript(ast.Subscript())):
            return as_assignment(parser, written_out(line))
        case ast.Assign([ast.Subscript(ast.Subscript() as owner, key)], value):
            row = with_entry(parser, owner, key, value)
            meant = assignment(used_as(owner, ast.Store()), row) if row else None
        case ast.Expr(ast.Call(ast.Attribute(owner, "clear" | "pop" | "extend")) as call):
            meant = _after_call(parser, call, owner, None)
        case ast.Assign([ast.Name() as name], ast.Call(ast.Attribute(owner, "pop")) as call):
            meant = _after_call(parser, call, owner, name)
        case _:
            return None
    if meant is not None:
        ast.copy_location(meant, line)
        ORIGINS[meant] = Origin(made=("assignment",))
    return meant


def _after_call(
    parser: Parser, call: ast.Call, owner: ast.expr, result: ast.Name | None
) -> ast.Assign | None:
    assert isinstance(call.func, ast.Attribute)
    if call.keywords or not isinstance(owner, ast.Attribute | ast.Subscript):
        return None
    if parser.find_fixed(owner) or (result and result.id in names_in(owner)):
        return None
    target = used_as(owner, ast.Store())
    match parser.type_of(owner), call.func.attr, call.args:
        case SetType(), "clear", []:
            return assignment(target, expression(call, "set()"))
        case SeqType(), "clear", []:
            return assignment(target, expression(call, "[]"))
        case SeqType(), "extend", [more] if isinstance(more, ast.List) or isinstance(
            parser.type_of(more), SeqType
        ):
            return assignment(target, expression(call, "S + T", S=owner, T=more))
        case SeqType(), "pop", [] | [ast.Constant(0)]:
            entry, rest = ("S.head", "S.tail") if call.args else ("S[-1]", "S.part(1, S.last - 1)")
            if result is None:
                return assignment(target, expression(call, rest, S=owner))
            both = ast.copy_location(ast.Tuple([result, target], ast.Store()), result)
            return assignment(both, expression(call, f"{entry}, {rest}", S=owner))
    return None
