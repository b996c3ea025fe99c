"""Finds the sums that a proof adds to the steps of its spec.

No step passes the end of a sort. So history such as `self.seen = c + 1` stops a step at the
greatest c, although the spec itself can take that step.
"""

from __future__ import annotations

from collections.abc import Iterator

from spec.language import Protocol, ir
from spec.language.types import SeqType, Type


def growing_sorts(protocol: ir.ProtocolIR) -> set[Type]:
    """The sorts in which steps count upwards."""
    return set(map(sort_of_sum, ir.leaving_scope(*protocol.actions)))


def sort_of_sum(sum_: ir.Expr) -> Type:
    """The sort whose end an expression may pass."""
    return sum_.type.index if isinstance(sum_.type, SeqType) else sum_.type


def added_sums(extended: ir.ProtocolIR, plain: ir.ProtocolIR) -> Iterator[ir.Expr]:
    """What may leave the scope in the statements that a class adds to the steps of a spec."""
    actions = {action.name: action for action in (extended.init, *extended.actions)}
    for action in (each for each in (plain.init, *plain.actions) if each.name in actions):
        known = {node.place for node in ir.walk(action) if isinstance(node, ir.Statement)}
        for node in ir.walk(actions[action.name]):
            if isinstance(node, ir.Statement) and node.place not in known:
                own = [part for part in ir.children(node) if isinstance(part, ir.Expr)]
                yield from ir.leaving_scope(*own)


def endless_for_history(proof: type[Protocol]) -> set[Type]:
    """The sorts of a spec in which only the history of its proof counts upwards."""
    found: set[Type] = set()
    for base in () if proof.is_variant else proof.__bases__:
        if issubclass(base, Protocol) and "__reading__" in vars(base):
            counted = set(map(sort_of_sum, added_sums(proof.ir, base.ir)))
            found |= counted.intersection(base.ir.sorts) - growing_sorts(base.ir)
            found |= endless_for_history(base)
    return found
