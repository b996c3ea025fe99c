"""Explains a deadlock: for each action, the guard that a step comes closest to passing."""

from __future__ import annotations

from model_check.behaviour.edge import needs_larger_scope, with_room
from model_check.behaviour.evaluation import DEADLOCK, attempts, may_end
from model_check.behaviour.explain import Explanation, shown_place
from model_check.behaviour.refusal import refusal
from spec.language import Protocol, State, ir
from spec.language.errors import LeavesScope


def is_deadlock(protocol: Protocol, state: State) -> bool:
    """Whether no step is possible in a state, not even in a larger scope,
    and the spec does not say that it may end there.
    """
    if may_end(protocol, state):
        return False
    leaving = set()
    for step, after in attempts(protocol, state):
        if isinstance(after, State):
            return False
        if isinstance(after, LeavesScope):
            leaving.add(step.action)
    return not any(needs_larger_scope(protocol, state, name) for name in leaving)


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
        refusal(with_room(protocol, state, step), state, step)
        for step in protocol.choices(action, state)
    ]
    if not refusals:
        # Only a set of the state can be empty.
        sets = [
            b
            for b in action.parameters
            if isinstance(b.domain, ir.SetDomain) and isinstance(b.domain.set, ir.Read)
        ]
        return action.name, " and ".join(f"a member of {b.domain.set.variable}" for b in sets)  # type: ignore[attr-defined]  # filtered above
    furthest = max(refusals, key=lambda r: int(r.place.rpartition(":")[2]))
    values = ", ".join(f"{name} = {value}" for name, value in furthest.values)
    return str(furthest.step), furthest.conjunct + (f"  ({values})" if values else "")
