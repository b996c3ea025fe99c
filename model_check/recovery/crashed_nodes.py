"""Recognizes a "live" node that has crashed, in a spec that models crashes but declares no `down`.

Raft's `restart` is a crash and a restart in one step, so it is a fault. A variant may split it, and
keep the name for the second half. A node that waits for that step is down, and not stuck. So is a
node that the spec has stopped for good.
"""

import itertools
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from ionian.language import ir
from ionian.language.errors import is_shipped
from ionian.language.introspection.parse_record import reading_of
from ionian.language.parsing.down_nodes import DownMark, possible_marks
from ionian.language.types import elements_of
from ionian.language.values import sort_key
from ionian.model_check.recovery.after_faults import AfterFaults
from ionian.model_check.recovery.scopes import Live
from ionian.model_check.recovery.starts import Starts, first_state
from ionian.model_check.shared.running.evaluation import successors
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Map, State, Step

_MAX_STATES = 100


@dataclass(frozen=True)
class Crash:
    """The signs that a live node of a stuck start is down."""

    revived_by: str = ""
    """The fault without which that node can do nothing, if there is one."""
    mark: DownMark | None = None
    """The variable that keeps it from taking a step."""


def crash_in(after_faults: AfterFaults, run: Trace, live: Live, later: Sequence[State]) -> Crash:
    """Look at each live node at the end of a run, and in some states that follow."""
    nodes = elements_of(after_faults.recovery.nodes, after_faults.spec.context.sizes)
    end = run.states[-1]
    for node in (nodes[number] for number in sorted(live)):
        fault = _reviving_fault(node, end, after_faults)
        marks = _marks_of(node, run, after_faults, is_revived=bool(fault))
        mark = next((m for m in marks if _stops(m, node, run, later, after_faults)), None)
        if fault or mark:
            return Crash(fault, mark)
    return Crash()


def is_set_only_by_faults(mark: DownMark, after_faults: AfterFaults) -> bool:
    """Whether no other action changes the variable of a mark."""
    others = (a for a in after_faults.spec.ir.actions if a.name not in after_faults.declared.faults)
    return not any(mark.variable.name in _written_by(action) for action in others)


def always_spares_a_quorum(mark: DownMark, starts: Starts, live_sets: Sequence[Live]) -> bool:
    """Whether, in each start, one of the live sets has no marked node."""
    for value in starts.columns[mark.variable.name].values:
        if all(any(_has(mark, value, number) for number in live) for live in live_sets):
            return False
    return True


def _has(mark: DownMark, value: Any, node: int) -> bool:
    """Whether a value of its variable marks the node with a number."""
    if not isinstance(value, Map):
        return (node in map(sort_key, value)) == mark.value
    entry = next(entry for key, entry in value.items() if sort_key(key) == node)
    return bool((entry.name if isinstance(mark.value, str) else entry) == mark.value)


def _marks_of(
    node: Any, run: Trace, after_faults: AfterFaults, *, is_revived: bool
) -> Iterator[DownMark]:
    """The marks that a crash may have given to a node.

    A crash is a fault, or a step that changes nothing else. If a fault revives the node, any step
    may have been one, but the variables of a shipped spec, such as the role, are no such marks.
    """
    spec = after_faults.spec.ir
    for mark in possible_marks(spec, after_faults.recovery.nodes):
        has = [_has(mark, state[mark.variable.name], sort_key(node)) for state in run.states]
        if has[0] or not has[-1]:
            continue
        last_without = max(position for position, is_marked in enumerate(has) if not is_marked)
        action = spec.action(run.steps[last_without][0].action)
        is_crash = action.name in after_faults.declared.faults or len(_written_by(action)) == 1
        if is_crash or (is_revived and not is_shipped(mark.variable.place.file)):
            yield mark


def _stops(
    mark: DownMark, node: Any, run: Trace, later: Sequence[State], after_faults: AfterFaults
) -> bool:
    """Whether a node can do nothing after a run, but could without a mark."""
    name = mark.variable.name
    states = [run.states[-1], *later]

    def unmarked(state: State) -> State:
        values = dict(state.items())
        if mark.variable.keys:
            values[name] = Map({**dict(state[name].items()), node: run.initial[name][node]})
        else:
            values[name] ^= {node}
        return State(tuple(values), tuple(values.values()))

    if any(_can_act(node, state, after_faults) for state in states):
        return False
    return any(_can_act(node, unmarked(state), after_faults) for state in states)


def _reviving_fault(node: Any, state: State, after_faults: AfterFaults) -> str:
    """The fault that is a node's only step, and enables others. Empty if there is none."""
    steps = _steps_of(node, state, after_faults)
    if any(step.action not in after_faults.declared.faults for step in steps):
        return ""
    reviving = (step.action for step, after in steps.items() if _can_act(node, after, after_faults))
    return next((fault for fault in reviving if not _is_a_crash(fault, after_faults)), "")


def _can_act(node: Any, state: State, after_faults: AfterFaults) -> bool:
    faults = after_faults.declared.faults
    return any(step.action not in faults for step in _steps_of(node, state, after_faults))


def _written_by(action: ir.Action) -> set[str]:
    return {name for statement in action.body for name in ir.written(statement)}


def _is_a_crash(fault: str, after_faults: AfterFaults) -> bool:
    """Whether no variant has replaced a fault, and it can also strike a node that is active."""
    spec = after_faults.spec
    if spec.ir.action(fault).place != _declared_place(fault, after_faults):
        return False
    states = [first_state(spec)]
    for state in itertools.islice(states, _MAX_STATES):
        steps = {step: after for step, after in successors(spec, state) if after != state}
        active = [after_faults.nodes_of(step) for step in steps if step.action != fault]
        if any(after_faults.nodes_of(step) in active for step in steps if step.action == fault):
            return True
        states += (after for after in dict.fromkeys(steps.values()) if after not in states)
    return False


def _declared_place(fault: str, after_faults: AfterFaults) -> ir.Place:
    """The place of a fault in the spec that has declared the check. A variant may have added it."""
    actions = reading_of(after_faults.recovery.first_owner).ir.actions
    own = after_faults.spec.ir.action(fault).place
    return next((action.place for action in actions if action.name == fault), own)


def _steps_of(node: Any, state: State, after_faults: AfterFaults) -> dict[Step, State]:
    """The steps of the spec itself in which a node takes part, and that have an effect."""
    return {
        step: after
        for step, after in successors(after_faults.spec, state)
        if after != state and node in after_faults.actors_of(step)
    }
