"""Recognizes a "live" node that has crashed, in a variant that models crashes itself.

Raft's `restart` is a crash and a restart in one step, so it is a fault. A variant may split it, and
keep the name for the second half. A node that waits for that step is down, and not stuck.
"""

import itertools
from typing import Any

from ionian.language import ir
from ionian.language.introspection.parse_record import reading_of
from ionian.language.types import elements_of
from ionian.model_check.recovery.after_faults import AfterFaults
from ionian.model_check.recovery.result import Undecided
from ionian.model_check.recovery.scopes import Live
from ionian.model_check.recovery.starts import first_state
from ionian.model_check.shared.running.evaluation import successors
from ionian.spec.language import State, Step

_MAX_STATES = 100


def refuse_crashed_nodes(after_faults: AfterFaults, state: State, live: Live) -> None:
    """Raise Undecided if a node can take no step but a fault, and other steps after that."""
    faults = after_faults.declared.faults
    nodes = elements_of(after_faults.recovery.nodes, after_faults.spec.context.sizes)
    for node in (nodes[number] for number in sorted(live)):
        steps = _steps_of(node, state, after_faults)
        if any(step.action not in faults for step in steps):
            continue
        for fault, after in steps.items():
            revives = any(s.action not in faults for s in _steps_of(node, after, after_faults))
            if revives and not _is_a_crash(fault.action, after_faults):
                raise Undecided(
                    f"a node may be able to do nothing until `{fault.action}`, which counts as a "
                    "fault; if it is none, declare a `Recovery` with your own `faults`"
                )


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
    """The steps of the spec itself that use a node's variables, and have an effect."""
    return {
        step: after
        for step, after in successors(after_faults.spec, state)
        if after != state and node in after_faults.nodes_of(step)
    }
