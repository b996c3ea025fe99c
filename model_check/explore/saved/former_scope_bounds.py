"""Finds the actions whose steps a search saved by 0.3.0 or earlier may have skipped.

In those releases, a step ended at the first value beyond its sort. That made no difference if the
step would have stored this value in the next state anyway.
"""

from collections.abc import Iterator

from ionian.language import ir
from ionian.language.scope_bounds.flow import Flow, continued
from ionian.language.scope_bounds.lookups import is_stored
from ionian.language.scope_bounds.steps import explicit


def may_lack_steps(protocol: ir.ProtocolIR) -> set[str]:
    """The actions with a sum that need not leave the scope when it exceeds its sort."""
    found = ((action.name, explicit(protocol, action).flow) for action in protocol.actions)
    return {name for name, flow in found if any(_passing_sums(flow))}


def _passing_sums(flow: Flow) -> Iterator[ir.Expr]:
    for statement, rest in continued(flow.body):
        own = [part for part in ir.children(statement) if isinstance(part, ir.Expr)]
        for sum_ in filter(flow.exceeds, ir.leaving_scope(*own)):
            if not is_stored(flow, [sum_], (statement, *rest)):
                yield sum_
