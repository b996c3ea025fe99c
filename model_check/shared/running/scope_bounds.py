"""Finds where a spec may exceed the bounds of its scope (`language/scope_bounds`)."""

from collections.abc import Collection, Iterator
from dataclasses import replace

from ionian.language import ir
from ionian.language.scope_bounds.flow import continued, sort_of_sum
from ionian.language.scope_bounds.steps import explicit
from ionian.language.types import SortType, Type, closure, is_ordered
from ionian.model_check.shared.words.caveats import Caveat
from ionian.model_check.shared.words.wording import listed
from ionian.spec.language import Protocol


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


def unchecked_runs(spec: ir.ProtocolIR, leaving: Collection[str]) -> Iterator[Caveat]:
    """The infinite runs that exceed every scope, such as those of duelling proposers.

    `leaving` are the actions of which a step has left the scope.
    """
    stored = exceeding(spec, *(action for action in spec.actions if action.name in leaving))
    sorts = {s for name in stored if spec.variable(name).kind != "history" for s in stored[name]}
    chosen = set(_raised_by_choice(spec))
    steps = (node for node in ir.walk_all(spec.actions) if isinstance(node, ir.Shift))
    rings = {step.type for step in steps if ir.wraps_around(step)}
    if names := sorted(map(str, sorts | (chosen - rings))):
        what = f"liveness is not checked for runs that leave the scope of {listed(names)}"
        yield Caveat("skipped", what)


def _raised_by_choice(spec: ir.ProtocolIR) -> Iterator[Type]:
    """The sorts whose order matters, and of which a step may store an ever higher argument."""
    compared = set[Type]().union(*map(_compared_by_order, spec.actions))
    for action in spec.actions:
        written = [v for v in map(spec.variable, ir.written(action)) if v.kind != "history"]
        # A key counts, too: nothing tells `started[ballot]` from `started[node]`.
        stored = closure(type_ for v in written for type_ in (v.value_type, *v.keys))
        free = (b.type for b in action.parameters if not _has_upper_bound(action, b))
        yield from (sort for sort in compared.intersection(stored, free) if is_ordered(sort))


def _has_upper_bound(action: ir.Action, argument: ir.Binder) -> bool:
    """Whether a guard keeps an argument at or below a value that the state already has."""
    guards = [s.condition for s in action.body if isinstance(s, ir.Require) and not s.rule]
    while guards:
        match guards.pop():
            case ir.Junction(operator="and", operands=parts):
                guards += parts
            case ir.Member(element=ir.Name(name=argument.name), set=ir.Read()):
                return True
            case ir.Compare(operator="<" | "<=" | ">" | ">=" | "==") as test:
                match test.ascending.left, test.ascending.right:
                    case ir.Name(name=argument.name), ir.Read() | ir.Bound(sequence=ir.Read()):
                        return True
    return False


def _compared_by_order(action: ir.Action) -> set[Type]:
    """The types of which an action compares more than its own arguments, by order or by sums."""
    own = {binder.name for binder in action.parameters}
    compared: set[Type] = set()
    for test in ir.walk(action):
        if isinstance(test, ir.Extremum | ir.ExtremumOver):
            compared |= {part.type for part in ir.walk(test) if isinstance(part, ir.Expr)}
        if isinstance(test, ir.Compare):
            parts = [part for part in ir.walk(test) if isinstance(part, ir.Expr)]
            adds = any(ir.is_sum(part) or isinstance(part, ir.Arithmetic) for part in parts)
            if adds or test.operator not in ("==", "!="):
                held = (p for p in parts if isinstance(p, ir.Read | ir.Field | ir.Unwrap | ir.Name))
                compared |= {
                    p.type for p in held if not isinstance(p, ir.Name) or p.name not in own
                }
    return compared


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
