"""What searches ask about the edge of the scope. `spec/language/edge` defines it."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace

from spec.language import Protocol, ir
from spec.language.edge.flow import continued, sort_of_sum
from spec.language.edge.steps import explicit
from spec.language.types import SortType


def guard_follows_store(protocol: ir.ProtocolIR, action: ir.Action) -> bool:
    """Whether an action may leave the scope before its last guard is decided."""
    for statement, rest in continued(explicit(protocol, action).body):
        # In a loop, the guards of the next round follow, too.
        own = ir.walk(statement, False) if isinstance(statement, ir.ForEach) else [statement]
        leaves = any(isinstance(node, ir.Within) and not node.of_history for node in own)
        if leaves and any(isinstance(node, ir.Require) for node in (*own, *ir.walk_all(rest))):
            return True
    return False


def sorts_passed(*actions: ir.Action) -> set[SortType]:
    """The sorts in which some actions count upwards."""
    return set(map(sort_of_sum, ir.leaving_scope(*actions)))


def exceeding(protocol: ir.ProtocolIR, *actions: ir.Action) -> dict[str, set[SortType]]:
    """For each variable, the sorts that some actions may exceed in its values or keys."""
    found: dict[str, set[SortType]] = {}
    for action in actions:
        for name, sorts in explicit(protocol, action).exceeding.items():
            found.setdefault(name, set()).update(sorts)
    return found


def growing_history(protocol: ir.ProtocolIR) -> dict[str, set[SortType]]:
    """The history variables that may not fit after a step, with the sorts that they exceed."""
    found = exceeding(protocol, protocol.init, *protocol.actions)
    return {name: found[name] for name in found if protocol.variable(name).kind == "history"}


def history_as_bound(spec: type[Protocol], names: Collection[str] | None = None) -> type[Protocol]:
    """A protocol in which growing history, or some of it, ends runs as plain variables do."""
    names = growing_history(spec.ir) if names is None else names
    if not names:
        return spec
    variables = (replace(v, kind="persistent") if v.name in names else v for v in spec.ir.variables)
    derived = replace(spec.ir, variables=tuple(variables))
    return type(spec.__name__, (spec,), {"__module__": spec.__module__, "ir": derived})
