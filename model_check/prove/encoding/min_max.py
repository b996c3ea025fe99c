"""Elements that exist because a sort is finite.

These are the `min` and `max` of many values, and neighbours in a ring.

Each gets a name, and a fact that only this element satisfies. So no query needs a number.
"""

from dataclasses import replace

import z3

from ionian.language import ir
from ionian.language.scope_bounds.conditions import choice, compare
from ionian.language.types import (
    BOOL,
    OptionType,
    RecordType,
    SetType,
)
from ionian.model_check.prove.encoding.sorts import Universe, fold_not, fold_or, le, lt

FOUND = "extreme!"
"""The name of the result in `is_extreme`. No name of a spec has a `!`."""


def follows_in_ring(earlier: z3.ExprRef, later: z3.ExprRef, wraps: z3.BoolRef) -> z3.BoolRef:
    """Whether `later` is the next element after `earlier`, or the step between them `wraps`."""
    other = z3.Const("y!", earlier.sort())
    nothing_between = z3.ForAll([other], z3.Or(le(other, earlier), le(later, other)))
    return z3.Or(wraps, z3.And(lt(earlier, later), nothing_between))


def wraps_in_ring(
    universe: Universe, earlier: z3.ExprRef, later: z3.ExprRef, zero: z3.ExprRef
) -> z3.BoolRef:
    """Whether `later` is the least element, and no element is above `earlier`."""
    other = z3.Const("y!", earlier.sort())
    is_not_above = fold_or([fold_not(universe.inside(other)), le(other, earlier)])
    return z3.And(later == zero, z3.ForAll([other], is_not_above))


def has_values(extremum: ir.ExtremumOver) -> ir.Expr:
    """The condition that there is a value to choose from."""
    return _over(extremum, "any", ir.Const(type=BOOL, value=True))


def has_one_value(extremum: ir.ExtremumOver) -> ir.Expr:
    """The condition that there is a value, and no other."""
    same = _over(
        extremum, "all", compare(extremum.body, "==", ir.Name(type=extremum.type, name=FOUND))
    )
    return _over(extremum, "any", ir.LetIn(type=BOOL, name=FOUND, value=extremum.body, body=same))


def is_extreme(extremum: ir.ExtremumOver) -> ir.Expr:
    """The condition that `FOUND` is one of the values, and that no value is beyond it."""
    found = ir.Name(type=extremum.type, name=FOUND)
    bound = "<=" if extremum.operator == "max" else ">="
    equals = ir.Compare(type=BOOL, operator="==", left=extremum.body, right=found)
    if not extremum.has_order:
        return _over(extremum, "any", equals)
    within = ir.Compare(type=BOOL, operator=bound, left=extremum.body, right=found)
    both = (_over(extremum, "any", equals), _over(extremum, "all", within))
    return ir.Junction(type=BOOL, operator="and", operands=both)


def part_by_part(common: ir.ExtremumOver) -> ir.Expr | None:
    """The compound value that all iterations have, from its parts. None for a sequence or a map."""

    def of(part: ir.Expr) -> ir.Expr:
        if part.type == BOOL:
            return _over(common, "any", part)
        return replace(common, type=part.type, body=part)

    whole = common.body
    match type_ := common.type:
        case OptionType():
            some = ir.Some(type=type_, value=of(ir.Unwrap(type=type_.of, option=whole)))
            return choice(
                of(ir.IsNone(type=BOOL, option=whole)), ir.Const(type=type_, value=None), some
            )
        case RecordType():
            fields = (ir.Field(type=t, record=whole, name=name) for name, t in type_.fields)
            return ir.RecordExpr(type=type_, fields=tuple(map(of, fields)), place=common.place)
        case SetType():
            each = ir.Binder("member!", type_.of, ir.SetDomain(whole))
            return ir.SetComprehension(
                type=type_, element=each.as_name, binders=(*common.binders, each)
            )
    return None


def _over(extremum: ir.ExtremumOver, operator: str, body: ir.Expr) -> ir.Expr:
    return ir.Quantifier(type=BOOL, operator=operator, binders=extremum.binders, body=body)
