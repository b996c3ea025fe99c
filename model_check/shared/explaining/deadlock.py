"""Explains a deadlock: for each action, the guard that a step comes closest to passing."""

from contextlib import suppress

from ionian.language import ir
from ionian.language.errors import LeavesScope, shown_place
from ionian.language.scope_bounds.running import UNDEFINED
from ionian.language.values import SparseMap
from ionian.model_check.shared.explaining.explain import Explanation
from ionian.model_check.shared.explaining.refusal import nearest_of
from ionian.model_check.shared.running.evaluation import DEADLOCK, may_end, outcome
from ionian.model_check.shared.running.scope_bounds import guard_follows_store, sorts_passed
from ionian.spec.language import NotEnabled, Protocol, State, Step


def is_deadlock(protocol: Protocol, state: State) -> bool:
    """Whether guards forbid every step in a state where the spec may not end."""
    if may_end(protocol, state):
        return False
    steps = (step for act in protocol.ir.actions for step in protocol.choices(act, state))
    return all(_failed_guard(protocol, state, step) for step in steps)


def _failed_guard(protocol: Protocol, state: State, step: Step) -> NotEnabled | None:
    """Why a guard forbids a step. None if the step is possible, or only leaves the scope."""
    found = outcome(protocol, state, step)
    if not isinstance(found, LeavesScope):
        return None if isinstance(found, State) else found
    if not guard_follows_store(protocol.ir, protocol.ir.action(step.action)):
        return None
    frame = protocol.frame(state, frozenset(v.name for v in protocol.ir.variables if v.keys))
    for name, entry in _untouched_entries(protocol).items():
        vars(frame)[name] = SparseMap(dict(state[name].items()), entry)
    try:
        with suppress(*UNDEFINED):
            getattr(frame, step.action)(*(value for _, value in step.arguments))
    except NotEnabled as failure:
        return failure
    return None


def _untouched_entries(protocol: Protocol) -> dict[str, object]:
    """The maps whose entries beyond the scope are known: only `init` sets all, to one value."""
    spec = protocol.ir
    passed = sorts_passed(*spec.actions)
    maps = {
        s.variable
        for s in spec.init.body
        if isinstance(s, ir.Store) and isinstance(s.value, ir.MapComprehension)
        if passed.intersection(spec.variable(s.variable).keys)
        if not any(isinstance(node, ir.Name) for node in ir.walk(s.value, False))
    }
    for node in ir.walk_all(spec.actions if maps else ()):
        if isinstance(node, ir.ForEach) or (isinstance(node, ir.Store) and not node.keys):
            maps -= ir.written(node)
    first = protocol.initial_states(any_history=True) if maps else []
    entries = {name: {entry for s in first for _, entry in s[name].items()} for name in maps}
    return {name: found.pop() for name, found in entries.items() if len(found) == 1}


def explain_deadlock(protocol: Protocol, state: State) -> Explanation:
    """Why no action is possible in a state."""
    place = shown_place(protocol.ir.place.file, protocol.ir.place.line)
    doc = (
        "Nothing can happen any more. If the protocol may end like this, say so with @may_end, "
        "or check with --no-deadlock (in Python: deadlock=False)."
    )
    return Explanation(
        DEADLOCK,
        doc,
        place,
        "some action is possible",
        place,
        (),
        tuple(_need(protocol, state, a) for a in protocol.ir.actions),
    )


def _need(protocol: Protocol, state: State, action: ir.Action) -> tuple[str, str]:
    """A step of an action, and what it needs.

    Of several steps, the one that gets furthest in the text.
    """
    refusals = [
        nearest_of(protocol, state, {step: failure})
        for step in protocol.choices(action, state)
        if (failure := _failed_guard(protocol, state, step))
    ]
    if not refusals:
        # Only a set of the state can be empty.
        sets = [
            b.domain.set.variable
            for b in action.parameters
            if isinstance(b.domain, ir.SetDomain) and isinstance(b.domain.set, ir.Read)
        ]
        return action.name, " and ".join(f"a member of {name}" for name in sets)
    furthest = max(refusals, key=lambda r: int(r.place.rpartition(":")[2]))
    values = ", ".join(f"{name} = {value}" for name, value in furthest.values)
    return str(furthest.step), furthest.conjunct + (f"  ({values})" if values else "")
