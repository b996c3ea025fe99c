"""Follows the steps that leave the scope only while they calculate.

`require(self.tries + 1 > 2)` leaves the scope at the last element, although the state after the
step would lie within it. No search takes such a step. If CPython finds a violation behind one, the
verdict asks for a larger scope.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping

from model_check.behaviour.deadlock import is_deadlock
from model_check.behaviour.edge import sorts_passed, with_room
from model_check.behaviour.evaluation import DEADLOCK, outcome, well_typed
from model_check.behaviour.trace import scope_option
from model_check.explore.audit.reference import Reference, weight
from spec.language import SpecError, State, Step
from spec.language.protocol import sort_option


def hidden_by_scope(
    reference: Reference, states: Iterable[State], depths: Mapping[State, int] | None = None
) -> str:
    """A violation behind a lost step of some states, in words. Empty if none is found.

    With the `depths` of the states, only a violation within the search's `max_depth` counts.
    """
    deepest = reference.options.max_depth
    seen = set[State]()
    for state in states:
        if reference.budget.spent:
            break
        further = math.inf if deepest is None or depths is None else deepest - depths[state] - 1
        for step, after in _lost_steps(reference, state):
            try:
                name = reference.violated_by(state, after)
                name = name or _violated_from(reference, after, seen, further)
            except SpecError:
                continue  # an error of a larger scope is for the search of that scope to report
            if name:
                return _in_words(reference, step, name)
    return ""


def _lost_steps(reference: Reference, state: State) -> Iterator[tuple[Step, State]]:
    protocol = reference.protocol
    for step in reference.steps(state).leaving:
        if reference.budget.spent:
            return
        reference.budget.spend(200 + 20 * weight(state))
        after = outcome(with_room(protocol, state, step), state, step)
        if isinstance(after, State) and well_typed(protocol, after):
            yield step, after


def _violated_from(reference: Reference, start: State, seen: set[State], further: float) -> str:
    """Search breadth-first within the budget. Returns the first violated property, if any."""
    waiting = [(start, 0)]
    for state, depth in waiting:
        if state in seen or reference.budget.spent:
            continue
        seen.add(state)
        if name := reference.violated_in(state):
            return name
        if depth >= further:
            continue
        steps = reference.steps(state).enabled | dict(_lost_steps(reference, state))
        if not steps and _is_deadlock(reference, state):
            return DEADLOCK
        for after in steps.values():
            if name := reference.violated_by(state, after):
                return name
            waiting.append((after, depth + 1))
    return ""


def _is_deadlock(reference: Reference, state: State) -> bool:
    is_checked = reference.options.deadlock and reference.checks.expands(state)
    return is_checked and is_deadlock(reference.protocol, state)


def _in_words(reference: Reference, step: Step, name: str) -> str:
    sorts = sorts_passed(reference.protocol.ir.action(step.action))
    options = " or ".join(sorted(scope_option(sort_option(sort.name)) for sort in sorts))
    found = "a deadlock follows" if name == DEADLOCK else f"{name} fails"
    return f"{found} after {step}, which only the edge of the scope prevents; raise {options}"
