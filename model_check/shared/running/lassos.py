"""Infinite behaviours: whether the loop of a trace is fair, and violates a temporal property."""

import itertools
from dataclasses import dataclass
from typing import Any

from ionian.language import ir
from ionian.language.types import elements_of
from ionian.language.values.context import activate
from ionian.model_check.shared.running.evaluation import guarded
from ionian.model_check.shared.running.fairness import (
    Fairness,
    fair_actions,
    moves_from,
    read_entries,
)
from ionian.model_check.shared.running.history import projected, unread_history, without_history
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Protocol, State


@dataclass(frozen=True)
class Instance:
    """A temporal property for one choice of its parameters."""

    protocol: Protocol
    property: ir.Property
    arguments: tuple[Any, ...]

    def truth(self, state: State) -> tuple[bool, bool]:
        """Whether the premise is true in a state, and whether the predicate is.

        Only `@leads_to` has a premise.
        """
        activate(self.protocol.context)
        with guarded(self.protocol, f"property `{self.property.name}`", state):
            found = getattr(self.protocol.frame(state), self.property.name)(*self.arguments)
        return (
            (False, bool(found))
            if self.property.premise is None
            else (bool(found[0]), bool(found[1]))
        )

    def wrong_for_ever(self, trace: Trace) -> State | None:
        """A state of the loop in which the predicate is false.

        Returns None unless the infinite behaviour violates the property. It counts only if
        `why_no_loop` finds nothing.
        """
        if trace.loop is None:
            return None
        states, loop = trace.states, trace.loop
        premises, holds = zip(*map(self.truth, states), strict=True)
        match self.property.kind:
            case "infinitely_often":
                violated = not any(holds[loop:])
            case "eventually_always":
                violated = not all(holds[loop:])
            case "eventually":
                violated = not any(holds)
            case _:
                violated = any(
                    premise and not any(holds[min(i, loop) :]) for i, premise in enumerate(premises)
                )
        return states[loop + holds[loop:].index(False)] if violated else None


def instances(protocol: Protocol, *properties: ir.Property) -> list[Instance]:
    """Temporal properties for each choice of their parameters, in order."""
    sizes = protocol.context.sizes
    return [
        Instance(protocol, p, chosen)
        for p in properties
        for chosen in itertools.product(*(elements_of(b.type, sizes) for b in p.parameters))
    ]


def why_no_loop(protocol: Protocol, trace: Trace, *properties: ir.Property) -> str:
    """Why the loop of a trace is no behaviour of the protocol. Empty if it closes and is fair.

    As in a search, history that the properties do not read is ignored.
    """
    assert trace.loop is not None
    smaller = without_history(protocol, unread_history(protocol.ir, *properties))
    if projected(trace.states[trace.loop], smaller) != projected(trace.states[-1], smaller):
        return f"the run does not return to the state after step {trace.loop}"
    declared = fair_actions(read_entries(protocol))
    fairness = Fairness(smaller, tuple(name for name in trace.unfair if name in declared))
    missed = unfair(smaller, fairness, trace)
    if not missed:
        return ""
    last = len(trace.steps)
    cause = f"`{missed[0]}` is possible and fair"
    if trace.loop == last:
        return f"the run cannot stop after step {last}, because {cause}"
    return f"steps {trace.loop + 1} to {last} cannot repeat forever, because {cause}"


def unfair(protocol: Protocol, fairness: Fairness, trace: Trace) -> list[str]:
    """The fairness conditions that a lasso does not meet. Its states may have further history."""
    assert trace.loop is not None
    states = trace.states[trace.loop :]
    taken = {
        number
        for before, (step, after) in zip(states, trace.steps[trace.loop :], strict=False)
        if after != before
        for number in fairness.met_by(step)
    }
    possible = [
        {number for move in moves_from(protocol, state) for number in fairness.met_by(move.step)}
        for state in {projected(state, protocol) for state in states}
    ]
    missed = []
    for number, name in enumerate(fairness.names):
        is_enabled = [number in here for here in possible]
        is_due = any(is_enabled) if fairness.strong[number] else all(is_enabled)
        if is_due and number not in taken and number not in fairness.ignored:
            missed.append(name)
    return missed
