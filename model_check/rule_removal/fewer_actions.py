"""Searches with only some actions, and turns what it finds into a short run of the whole spec.

Each run with fewer actions is a run of the whole protocol. So a violation counts, but "holds"
says nothing about the whole.
"""

from collections.abc import Collection, Sequence
from dataclasses import replace

from ionian.model_check.explore.common.ir_copies import with_ir
from ionian.model_check.shared.running.evaluation import outcome
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import Protocol, State, Step


def with_actions(protocol: Protocol, names: Collection[str]) -> Protocol:
    """The protocol with only these actions, and without witnesses, which may need the others."""
    whole = protocol.ir
    fewer = replace(
        whole,
        actions=tuple(action for action in whole.actions if action.name in names),
        properties=tuple(p for p in whole.properties if p.kind != "witness"),
    )
    return with_ir(protocol, fewer)


def without_needless_steps(protocol: Protocol, trace: Trace) -> Trace:
    """A run of `protocol` that violates the same property, and needs each of its steps for that."""
    trace = replace(trace, origin=Origin.of(protocol))
    position = len(trace.steps) - 1
    while position >= 0:
        steps = [step for number, (step, _) in enumerate(trace.steps) if number != position]
        if shorter := _violation(protocol, trace, steps):
            trace, position = shorter, len(shorter.steps)
        position -= 1
    return trace


def _violation(protocol: Protocol, trace: Trace, steps: Sequence[Step]) -> Trace | None:
    """Those steps that are still enabled, up to the violation; None if there is none."""
    goal = next(p for p in protocol.ir.properties if p.name == trace.violates)
    state, taken = trace.initial, []
    for step in steps:
        after = outcome(protocol, state, step)
        if not isinstance(after, State):
            continue
        taken.append((step, after))
        states = (state, after) if goal.on_step else (after,)
        if not protocol.holds(goal, *states):
            return replace(trace, steps=tuple(taken))
        state = after
    return None
