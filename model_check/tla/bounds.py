"""The conditions under which an expression stays within the scope.

They become guards for `x + 1` and `append`.

In CPython, `x + 1` beyond the last element, or a sequence beyond the greatest length, disables the
action. The condition follows the order of evaluation, because an expression that is not evaluated
cannot leave the scope.
"""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from model_check.tla import layout as tla
from model_check.tla.layout import Piece, atom
from model_check.tla.types import greatest
from spec.language import ir
from spec.language.types import BOOL, SeqType, SortType

if TYPE_CHECKING:
    from model_check.tla.expressions import Translator


def stays(translate: Translator, node: ir.Expr) -> Piece:
    """The condition under which evaluating an expression stays within the scope.

    TRUE if it always does.
    """
    if not ir.may_leave_scope(node):
        return tla.TRUE
    match node:
        case ir.Neighbour(of=of, by=1):
            assert isinstance(of.type, SortType)
            return tla.conjunction(
                stays(translate, of), tla.infix("<", tla.RELATION, translate(of), greatest(of.type))
            )
        case ir.Shift(of=of, by=by) if ir.may_pass_end(node, "+"):
            assert isinstance(of.type, SortType)
            within = tla.infix("<=", tla.RELATION, translate(node), greatest(of.type))
            return tla.conjunction(stays(translate, of), stays(translate, by), within)
        case ir.Append() | ir.Concat():
            return _growth(translate, node)
        case ir.Junction(operator=operator, operands=operands):
            return _junction(translate, operator, operands)
        case ir.Conditional(condition=condition, then=then, otherwise=otherwise):
            chosen = tla.conditional(
                translate(condition), stays(translate, then), stays(translate, otherwise)
            )
            return tla.conjunction(stays(translate, condition), chosen)
        case ir.LetIn(name=name, value=value, body=body):
            first = stays(translate, value)
            with translate.scope():
                given = translate(value)
                bound = translate.bind(name)
                return tla.conjunction(
                    first, translate.local([(bound, given)], stays(translate, body), BOOL)
                )
        case (
            ir.SetComprehension(element=body)
            | ir.MapComprehension(value=body)
            | ir.Total(body=body)
            | ir.ExtremumOver(body=body)
        ):
            binder, *others = node.binders
            parts = (*binder.filters, replace(node, binders=tuple(others)) if others else body)
            each = translate.quantify(
                "\\A", (replace(binder, filters=()),), lambda: _junction(translate, "and", parts)
            )
            return tla.conjunction(_parts(translate, binder.domain), each)
        case ir.Call(helper=helper, arguments=arguments):
            return _call(translate, helper, arguments)
        case ir.Quantifier() | ir.First():
            return _search(translate, node)
        case _:
            return _parts(translate, node)


def _growth(translate: Translator, node: ir.Append | ir.Concat) -> Piece:
    """The condition under which a longer sequence still fits."""
    old, added = (
        (node.sequence, node.entry) if isinstance(node, ir.Append) else (node.left, node.right)
    )
    assert isinstance(old.type, SeqType)
    length, most = tla.application("Len", [translate(old)]), atom(f"Max{old.type.index.name}")
    if isinstance(node, ir.Append):
        room = tla.infix("<", tla.RELATION, length, most)
    else:
        length = tla.infix("+", tla.PLUS, length, tla.application("Len", [translate(added)]))
        room = tla.infix("<=", tla.RELATION, length, most)
    return tla.conjunction(stays(translate, old), stays(translate, added), room)


def _search(translate: Translator, node: ir.Quantifier | ir.First) -> Piece:
    # CPython stops at the first element that decides the result, or that leaves the scope.
    binder, _ = _sought(node)
    name, domain, within, decides = candidates(translate, node)
    last = tla.application(
        translate.operators.library("FirstOf"),
        [tla.set_of(tla.bound(name, domain), tla.implies(within, decides))],
    )
    return tla.conjunction(
        _parts(translate, binder.domain),
        tla.quantified("\\A", [tla.bound(name, last)], within),
    )


def _parts(translate: Translator, node: ir.Expr | ir.Domain) -> Piece:
    return tla.conjunction(
        *(stays(translate, c) for c in ir.children(node) if isinstance(c, ir.Expr))
    )


def _junction(translate: Translator, operator: str, operands: tuple[ir.Expr, ...]) -> Piece:
    rest = tla.TRUE
    for operand in reversed(operands):
        if rest != tla.TRUE:
            value = translate(operand)
            rest = (
                tla.implies(value, rest)
                if operator == "and"
                else tla.junction("\\/", [value, rest])
            )
        rest = tla.conjunction(stays(translate, operand), rest)
    return rest


def candidates(
    translate: Translator, node: ir.Quantifier | ir.First
) -> tuple[str, Piece, Piece, Piece]:
    """Of the first binder of `all`, `any` or `first`:
    its name, its domain, whether an element stays within the scope, and whether it decides.
    """
    binder, tests = _sought(node)
    with translate.scope():
        domain = translate.domain(binder.domain)
        return (
            translate.bind(binder.name),
            domain,
            _junction(translate, "and", tests),
            tla.conjunction(*map(translate, tests)),
        )


def _sought(node: ir.Quantifier | ir.First) -> tuple[ir.Binder, tuple[ir.Expr, ...]]:
    """The first binder, and the tests that an element must pass to decide the result."""
    if isinstance(node, ir.First):
        return node.binder, node.binder.filters
    binder, *others = node.binders
    inner = replace(node, binders=tuple(others)) if others else node.body
    return binder, (
        *binder.filters,
        inner if node.operator == "any" else ir.Not(type=BOOL, operand=inner),
    )


def _call(translate: Translator, helper: ir.Helper, arguments: tuple[ir.Expr, ...]) -> Piece:
    before = tla.conjunction(*(stays(translate, a) for a in arguments))
    if not ir.may_leave_scope(helper.body):
        return before
    given = tuple(map(translate, arguments))
    if not all(
        translate.variables.untouched(r.variable)
        for r in ir.walk(helper.body)
        if isinstance(r, ir.Read)
    ):
        return tla.conjunction(
            before, translate.inline(helper, given, translate.variables, in_scope=True)
        )
    return tla.conjunction(before, tla.application(translate.operators.in_scope(helper), given))
