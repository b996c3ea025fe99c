"""The condition that an expression does not pass the end of an ordered sort.

A proof covers sorts with a greatest element, as every scope has, and sorts without one. In the
formulas, `x + 1` of a greatest element is that element. A step that evaluates such a sum is not
enabled. A sum in a branch that is not taken says nothing, so the condition follows CPython's
order of evaluation.
"""

from __future__ import annotations

from dataclasses import replace

from spec.language import ir
from spec.language.types import BOOL, SeqType

_TRUE = ir.Const(type=BOOL, value=True)


def stays(node: object, *, surely: bool = False) -> ir.Expr:
    """The condition for an expression, or for a statement's own expressions.

    `all`, `any` and `first` end at the element that decides, so they have no exact condition.
    By default the condition is necessary: a step may assume it. With `surely` it is sufficient.
    """
    if not ir.may_leave_scope(node):
        return _TRUE
    parts = [stays(part, surely=surely) for part in ir.children(node) if isinstance(part, ir.Expr)]
    match node:
        case ir.Junction(operator=operator, operands=operands):
            return _in_turn(operands, operator == "and", _TRUE, surely)
        case ir.Conditional(condition=condition):
            tested, then, otherwise = parts
            return _all(tested, _branch(condition, then, otherwise))
        case ir.LetIn():
            value, body = parts
            return _all(value, replace(node, type=BOOL, body=body))
        case ir.Call(helper=helper):
            inside = replace(helper, body=stays(helper.body, surely=surely))
            return _all(*parts, replace(node, type=BOOL, helper=inside))
        case ir.Quantifier(binders=(binder, *_)) | ir.First(binder=binder) if not surely:
            return stays(binder.domain)
        case ir.First(binder=binder):
            return _for_all((binder,), _TRUE, surely)
        case ir.Quantifier() | ir.SetComprehension() | ir.MapComprehension() | ir.ExtremumOver():
            return _for_all(node.binders, _all(*parts), surely)
        case ir.Neighbour(of=of, by=1):
            return _all(*parts, _less(of, node))
        case ir.Append(sequence=sequence, type=SeqType(index=index)):
            before = ir.Bound(type=index, sequence=sequence, which="last")
            return _all(*parts, _less(before, replace(before, sequence=node)))
        case _:
            # CPython evaluates all parts of the other kinds that `needs_scope.py` admits.
            return _all(*parts)


def _in_turn(tests: tuple[ir.Expr, ...], going_on: bool, rest: ir.Expr, surely: bool) -> ir.Expr:
    """Each test, and at last `rest`, counts only if all tests before it gave `going_on`."""
    for test in reversed(tests):
        later = _branch(test, rest, _TRUE) if going_on else _branch(test, _TRUE, rest)
        rest = _all(stays(test, surely=surely), later)
    return rest


def _for_all(binders: tuple[ir.Binder, ...], body: ir.Expr, surely: bool) -> ir.Expr:
    for binder in reversed(binders):
        each = _in_turn(binder.filters, True, body, surely)
        unfiltered = (replace(binder, filters=()),)
        every = ir.Quantifier(type=BOOL, operator="all", binders=unfiltered, body=each)
        body = _all(stays(binder.domain, surely=surely), every)
    return body


def _branch(condition: ir.Expr, then: ir.Expr, otherwise: ir.Expr) -> ir.Expr:
    if then == otherwise:
        return then
    return ir.Conditional(type=BOOL, condition=condition, then=then, otherwise=otherwise)


def _all(*parts: ir.Expr) -> ir.Expr:
    kept = tuple(part for part in parts if part != _TRUE)
    return ir.Junction(type=BOOL, operator="and", operands=kept) if kept else _TRUE


def _less(left: ir.Expr, right: ir.Expr) -> ir.Expr:
    return ir.Compare(type=BOOL, operator="<", left=left, right=right)
