"""Elements that exist because a sort is finite: `min` and `max` of many values, and neighbours in a
ring.

Each gets a name, and a fact that only this element satisfies. So no query needs a number.
"""

from __future__ import annotations

from dataclasses import dataclass

import z3

from model_check.prove.sorts import le, lt
from spec.language import ir
from spec.language.types import BOOL, SortType

FOUND = "extreme!"
"""The name of the result in `is_extreme`. No name of a spec has a `!`."""


@dataclass(frozen=True)
class RingStep:
    """`next_in_ring(of)` or `previous_in_ring(of)`."""

    of: ir.Expr
    forwards: bool
    numbers: tuple[ir.Expr, ...]
    """The nodes of the IR that compute it. They need no translation."""


def ring_step(node: object) -> RingStep | None:
    """The step that a node takes in a ring. None for any other node."""
    if not isinstance(node, ir.Shift) or not ir.wraps_around(node):
        return None
    match node.by:
        case ir.Arithmetic(
            left=ir.Arithmetic(
                operator="+" | "-" as operator,
                left=ir.Ordinal(of=of) as number,
                right=ir.Const(value=1),
            ) as moved,
            right=size,
        ) if of.type == node.type:
            return RingStep(of, operator == "+", (node, node.by, moved, number, size))
    return None


def follows_in_ring(earlier: z3.ExprRef, later: z3.ExprRef, zero: z3.ExprRef) -> z3.BoolRef:
    """Whether `later` is the next element after `earlier`, or the least one after the greatest."""
    other = z3.Const("y!", earlier.sort())
    wraps = z3.And(later == zero, z3.ForAll([other], le(other, earlier)))
    nothing_between = z3.ForAll([other], z3.Or(le(other, earlier), le(later, other)))
    return z3.Or(wraps, z3.And(lt(earlier, later), nothing_between))


def is_of_a_sort(node: object) -> bool:
    """Whether a node is `min` or `max` of many elements of an ordered sort, not of
    plain numbers.
    """
    return isinstance(node, ir.ExtremumOver) and isinstance(node.type, SortType)


def has_values(extremum: ir.ExtremumOver) -> ir.Expr:
    """The condition that there is a value to choose from."""
    return _over(extremum, "any", ir.Const(type=BOOL, value=True))


def is_extreme(extremum: ir.ExtremumOver) -> ir.Expr:
    """The condition that `FOUND` is one of the values, and that no value lies beyond it."""
    found = ir.Name(type=extremum.type, name=FOUND)
    bound = "<=" if extremum.operator == "max" else ">="
    equals = ir.Compare(type=BOOL, operator="==", left=extremum.body, right=found)
    within = ir.Compare(type=BOOL, operator=bound, left=extremum.body, right=found)
    both = (_over(extremum, "any", equals), _over(extremum, "all", within))
    return ir.Junction(type=BOOL, operator="and", operands=both)


def _over(extremum: ir.ExtremumOver, operator: str, body: ir.Expr) -> ir.Expr:
    return ir.Quantifier(type=BOOL, operator=operator, binders=extremum.binders, body=body)
