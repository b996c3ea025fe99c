"""Rewrites a plain number as an element of an ordered sort: `len(log) + 1` is `log.last + 1`.

`Term(0) + number` would always work. But the prover models only the order of a sort, so a form
without numbers is preferred.
"""

from __future__ import annotations

from dataclasses import replace

from ionian.spec.language import ir
from ionian.spec.language.types import SeqType, Type

MAX_STEPS = 4


def as_element(number: ir.Expr, sort: Type) -> ir.Expr:
    """The element with a number. It is undefined below 0, and may be beyond the scope."""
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
            found = without_counting(start, sort)
            return found and moved(found, steps if number.operator == "+" else -steps)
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
