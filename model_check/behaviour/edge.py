"""What searches ask about the edge of the scope. `spec/language/edge` defines it."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace

from model_check.behaviour.caveats import Caveat
from model_check.behaviour.wording import listed
from spec.language import Protocol, ir
from spec.language.edge.flow import continued, sort_of_sum
from spec.language.edge.steps import explicit
from spec.language.types import SortType, Type, is_ordered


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


def unjudged_runs(spec: ir.ProtocolIR, leaving: Collection[str]) -> Iterator[Caveat]:
    """The endless runs that no scope holds, such as those of proposers that outbid each other.

    `leaving` are the actions of which a step has left the scope.
    """
    stored = exceeding(spec, *(action for action in spec.actions if action.name in leaving))
    sorts = {s for name in stored if spec.variable(name).kind != "history" for s in stored[name]}
    if names := sorted(map(str, sorts.union(*map(_chosen_by_order, spec.actions)))):
        what = f"liveness is not judged for runs that leave the scope of {listed(names)}"
        yield Caveat("skipped", what)


def _chosen_by_order(action: ir.Action) -> set[Type]:
    """The sorts in which an action may climb without a sum: it chooses an element, and compares."""
    tests = (node for node in ir.walk(action) if isinstance(node, ir.Compare))
    ordered = {test.left.type for test in tests if test.operator not in ("==", "!=")}
    ordered |= {node.of.type for node in ir.walk(action) if isinstance(node, ir.Ordinal)}
    ordered |= sorts_passed(action)
    return {binder.type for binder in action.parameters if is_ordered(binder.type)} & ordered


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
