"""Parses `for i in range(first, last + 1)` as a loop over the sort of its bounds."""

from __future__ import annotations

import ast

from ionian.spec.language import ir
from ionian.spec.language.execution.plain_values import conversion_of_range
from ionian.spec.language.parsing.context import Parser
from ionian.spec.language.parsing.environment import Environment
from ionian.spec.language.parsing.expressions.coercions import as_number
from ionian.spec.language.rewriting.conversions import Site
from ionian.spec.language.scope_bounds.conditions import TRUE, defined_if
from ionian.spec.language.types import BOOL, INT, SeqType, SortType


def range_binder(parser: Parser, name: str, call: ast.Call) -> ir.Binder:
    """Bind the name. A range is undefined if its bound x or x + 1 has an x beyond the scope."""
    source, place = parser.source, parser.source.place(call)
    *starts, stop = (as_number(parser, bound, parser.parse(bound)) for bound in call.args)
    sort = sort_of_number(stop, parser.env)
    if starts[1:] or sort is None or not all(map(ir.never_negative, starts)):
        found = "`range` needs bounds that are elements of an ordered sort, and takes no step"
        source.error(call, found, "iterate over the sort: `for i in Index if i <= last`")
    if sort.position and not (starts and parser.written_number(call.args[0]) != 0):
        found = f"`{ast.unparse(call)}` begins at 0, but positions count from 1"
        source.error(call, found, f"write range(1, {ast.unparse(call.args[-1])} + 1)")
    last = _before(stop)
    source.edits[Site.of(call)] = conversion_of_range(sort, includes_bound=last is not None)

    def compared(element: str, operator: str, bound: ir.Expr) -> ir.Expr:
        number = ir.Ordinal(type=INT, of=ir.Name(type=sort, name=element), place=place)
        return ir.Compare(type=BOOL, operator=operator, left=number, right=bound, place=place)

    some = ir.Binder(parser.env.unique("each"), sort, ir.SortDomain(sort))
    reaches = compared(some.name, ">=", last or stop)
    fits = ir.Quantifier(type=BOOL, operator="any", binders=(some,), body=reaches, place=place)
    own = parser.env.bind(name, sort)
    is_below = compared(own, "<=" if last else "<", last or stop)
    filters = [parser.after_evaluating([*starts, defined_if(fits, TRUE, place)], is_below)]
    filters += [compared(own, ">=", start) for start in starts]
    return ir.Binder(own, sort, ir.SortDomain(sort), tuple(filters))


def _before(number: ir.Expr) -> ir.Expr | None:
    """The x of `x + 1`."""
    match number:
        case ir.Arithmetic(operator="+", right=ir.Const(value=1)):
            return number.left
        case ir.Ordinal(of=ir.Neighbour(of=element, by=1)):
            return ir.Ordinal(type=INT, of=element, place=number.place)
    return None


def sort_of_number(number: ir.Expr, env: Environment) -> SortType | None:
    """The sort in which a number counts, such as that of the positions for `len(log) + 1`."""
    match number:
        case ir.Ordinal(of=ir.Expr(type=SortType() as sort)):
            return sort
        case ir.Size(of=ir.Expr(type=SeqType(index=sort))):
            return sort
        case ir.Name(name=name) if name in env.values:
            return sort_of_number(env.values[name], env)
        case ir.Arithmetic(left=left, right=right) | ir.Extremum(left=left, right=right):
            return sort_of_number(left, env) or sort_of_number(right, env)
    return None
