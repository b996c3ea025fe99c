"""Sums and differences of positions, for a part of a sequence that is numbered from 1 again.

If a part skips k entries, its entry j is entry j + k of the whole. Both operations are
uninterpreted. Their axioms say that they map the positions from k on to those from 0 on, in order.
A difference is never below 0, and a sum never beyond a greatest element. So the axioms are true
in a sort of any size.
"""

import functools

import z3

from ionian.language import ir
from ionian.language.parsing.expressions.coercions import moved
from ionian.language.types import SeqType, SortType
from ionian.model_check.prove.encoding.sorts import Universe, le, lt
from ionian.model_check.prove.encoding.terms import Function, sort_of

_WEIGHT = 6
"""Instances of the axioms have new sums. Z3 follows such a chain until its weights add up to 20."""


def is_prefix(part: ir.Part) -> bool:
    """Whether a part keeps the positions of its entries, as far as its form shows."""
    return isinstance(part.first, ir.Const) and part.first.value == 1


def skipped_by(part: ir.Part) -> ir.Expr:
    """The position before a part's first one. It is undefined if that is 0.

    `i + 1` gives just i. A scope has the position after each entry, and the formulas may lack it.
    """
    match part.first:
        case ir.Const(value=int(number)):
            return moved(ir.Const(type=part.first.type, value=0), number - 1)
        case ir.Neighbour(of=before, by=1):
            return before
        case ir.Unwrap(
            option=ir.Conditional(condition=test, then=ir.Some(value=ir.Neighbour(by=1) as first))
        ) if _only_asks_for_room(test):
            return first.of  # `scope_bounds/capping.py` has made it undefined beyond the scope
    return moved(part.first, -1)


def _only_asks_for_room(test: ir.Expr) -> bool:
    if isinstance(test, ir.Junction) and test.operator == "and":
        return all(map(_only_asks_for_room, test.operands))
    return isinstance(test, ir.Fits)


def plus(a: z3.ExprRef, b: z3.ExprRef) -> z3.ExprRef:
    """`a + b`."""
    return _operation("plus", sort_of(a))(a, b)


def minus(a: z3.ExprRef, b: z3.ExprRef) -> z3.ExprRef:
    """`a - b`."""
    return _operation("minus", sort_of(a))(a, b)


@functools.cache
def _operation(name: str, sort: z3.SortRef) -> Function:
    return Function(f"{name}!{sort.name()}", sort, sort, sort)


def declare_needed_offsets(universe: Universe) -> None:
    """Add the axioms for the sorts whose sequences a protocol renumbers. No other pays for them."""
    protocol = universe.protocol
    mapped = (value for each in protocol.refinements for _, value in each.assignments)
    claims = (each.body for each in protocol.safety_properties)
    for node in ir.walk_once((protocol.init, *protocol.actions, *claims, *mapped)):
        if isinstance(node, ir.Part) and not is_prefix(node):
            assert isinstance(node.type, SeqType)
            declare_offsets(universe, node.type.index)


def declare_offsets(universe: Universe, sort: SortType) -> None:
    """Add the axioms for a sort of positions, unless the universe has them."""
    for says, axiom in _axioms(universe.sort(sort), universe.zero(sort)).items():
        if axiom.get_id() not in universe.descriptions:
            universe.assume(axiom, f"in {sort.name}, {says}")


@functools.cache
def _axioms(sort: z3.SortRef, zero: z3.ExprRef) -> dict[str, z3.BoolRef]:
    i, j, k = z3.Consts("i j k", sort)
    rest = minus(i, k)
    total = plus(j, k)
    of_a_difference = z3.And(
        (rest == zero) == le(i, k),
        le(rest, i),
        (rest == i) == z3.Or(k == zero, i == zero),
        z3.Implies(le(k, i), plus(rest, k) == i),
    )
    of_a_sum = z3.Implies(
        z3.And(le(k, i), le(j, rest)), z3.And(le(k, total), le(total, i), minus(total, k) == j)
    )
    rises = z3.Implies(z3.And(le(k, i), lt(i, j)), lt(rest, minus(j, k)))
    falls = z3.Implies(z3.And(lt(k, j), le(j, i)), lt(minus(i, j), rest))

    def axiom(variables: list[z3.ExprRef], body: z3.BoolRef, *terms: z3.ExprRef) -> z3.BoolRef:
        return z3.ForAll(variables, body, weight=_WEIGHT, patterns=[z3.MultiPattern(*terms)])

    twice = minus(rest, j)
    return {
        "i - k is 0 up to k, is at most i, and adding k undoes it": axiom(
            [i, k], of_a_difference, rest
        ),
        "j + k is between k and i if j <= i - k, and subtracting k undoes it": axiom(
            [i, j, k], of_a_sum, rest, total
        ),
        "each j <= i - k is a difference": axiom([i, j, k], of_a_sum, le(j, rest)),
        "each j between k and i is a sum": axiom(
            [i, j, k], z3.Implies(z3.And(lt(k, j), le(j, i)), le(minus(j, k), rest)), rest, le(j, i)
        ),
        "i - k rises with i": axiom([i, j, k], rises, rest, minus(j, k)),
        "i - k falls with k": axiom([i, j, k], falls, rest, minus(i, j)),
        "(i - k) - j is i - (j + k)": axiom([i, j, k], twice == minus(i, total), twice),
        "j + k is k + j": axiom([j, k], total == plus(k, j), total),
    }
