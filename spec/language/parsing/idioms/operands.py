"""Rewrites operators such as `{*a, b}`, `x or 0` and `a > b / 2` as simpler expressions."""

from __future__ import annotations

import ast
import functools

from ionian.spec.language.parsing.context import Parser
from ionian.spec.language.rewriting.origins import ORIGINS, origin_of
from ionian.spec.language.rewriting.templates import expression, moved, union_of
from ionian.spec.language.types import MapType, OptionType, is_ordered


def without_operator(node: ast.expr) -> ast.expr | None:
    """An expression of the same value without `*` or `/`. None if there is none."""
    match node:
        case ast.Compare(left, [order], [ast.BinOp(whole, ast.Div(), ast.Constant(int(n)))]) if n:
            product = expression(left, f"{n} * int(A)", A=left)
            return moved(ast.Compare(product, [order], [whole]), node, "without /")
        case ast.Set(members) if any(isinstance(member, ast.Starred) for member in members):
            return _joined(members, "set(X)", "{X}", "A | B")
        case ast.List(entries) if any(isinstance(entry, ast.Starred) for entry in entries):
            return _joined(entries, "X[:]", "[X]", "A + B")
        case ast.Call(ast.Attribute(some, "union"), [ast.Starred(sets)], []):
            if isinstance(sets, ast.GeneratorExp | ast.ListComp):
                more = union_of(sets.elt, sets.generators)
            else:
                more = expression(sets, "{each for some in S for each in some}", S=sets)
            return expression(node, "A | B", A=some, B=more)
    return None


def _joined(parts: list[ast.expr], starred: str, single: str, both: str) -> ast.expr:
    operands = (
        expression(part, starred, X=part.value)
        if isinstance(part, ast.Starred)
        else expression(part, single, X=part)
        for part in parts
    )
    return functools.reduce(lambda a, b: expression(b, both, A=a, B=b), operands)


def as_choice(parser: Parser, node: ast.BoolOp) -> ast.expr | None:
    """`x if x else y` for `x or y`, where x is an Option."""
    option, other, *more = node.values
    is_read = isinstance(option, ast.Name | ast.Attribute | ast.Subscript)
    if more or isinstance(node.op, ast.And) or not is_read:
        return None
    type_ = parser.trial(option).type
    if not isinstance(type_, OptionType):
        return None
    test = "X is not None and X != 0" if is_ordered(type_.of) else "X is not None and X"
    return expression(node, f"V if {test} else Y", X=option, V=moved(option, option, "or"), Y=other)


def with_entry(parser: Parser, old: ast.expr, key: ast.expr, value: ast.expr) -> ast.expr | None:
    """A map with one entry changed. The old entry is read, so the key must exist."""
    type_ = None if parser.find_fixed(old) else parser.type_of(old)
    if not isinstance(type_, MapType) or type_.keys[1:]:
        return None
    text = "{key: V if M[K] == each and key == L else each for key, each in M.items()}"
    changed = expression(value, text, M=old, K=key, L=moved(key, key, "compared"), V=value)
    ORIGINS[changed] = origin_of(changed)._replace(has_one_new_entry=True)
    return changed
