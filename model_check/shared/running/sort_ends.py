"""Finds the sorts of which a spec needs a greatest element."""

from dataclasses import dataclass

from ionian.language import ir
from ionian.language.types import SortType, Type, closure


@dataclass(frozen=True)
class RingStep:
    """`next_in_ring(of)` or `previous_in_ring(of)`."""

    of: ir.Expr
    forwards: bool


def ring_step(node: object) -> RingStep | None:
    """The step that a node takes in a ring. None for any other node."""
    if not isinstance(node, ir.Shift) or not ir.wraps_around(node):
        return None
    match node.by:
        case ir.Arithmetic(
            left=ir.Arithmetic(
                operator="+" | "-" as operator,
                left=ir.Ordinal(of=of),
                right=ir.Const(value=1),
            )
        ) if of.type == node.type:
            return RingStep(of, operator == "+")
    return None


def sorts_with_an_end(protocol: ir.ProtocolIR) -> dict[Type, ir.Place]:
    """A ring tells Z3 that a sort is bounded. So does `max` over all of its elements."""
    nodes = ir.walk_all((protocol.init, *protocol.actions, *protocol.safety_properties))
    found = {}
    has_endless_sets = any(map(_may_fill_a_set, nodes))
    for expr in (node for node in nodes if isinstance(node, ir.Expr)):
        if ring_step(expr):
            found[expr.type] = expr.place
        if isinstance(expr, ir.ExtremumOver) and expr.operator == "max":
            for binder in expr.binders:
                is_set = isinstance(binder.domain, ir.SetDomain)
                if _is_endless(binder) or (is_set and has_endless_sets):
                    found |= dict.fromkeys(ordered_in(binder.type), expr.place)
    return found


def _is_endless(binder: ir.Binder) -> bool:
    return isinstance(binder.domain, ir.SortDomain) and bool(ordered_in(binder.type))


def _may_fill_a_set(node: object) -> bool:
    """Whether a node can give a set infinitely many members."""
    match node:
        case ir.SetComprehension(binders=binders):
            return any(map(_is_endless, binders))
        case ir.ForEach(binder=binder):
            return _is_endless(binder) and any(isinstance(n, ir.Insert) for n in ir.walk(node))
        case ir.Binder(domain=ir.SubsetDomain() | ir.TypeDomain(), type=type_):
            return bool(ordered_in(type_))
    return False


def ordered_in(type_: Type) -> set[Type]:
    """The ordered sorts within a type."""
    return {part for part in closure([type_]) if isinstance(part, SortType) and part.ordered}
