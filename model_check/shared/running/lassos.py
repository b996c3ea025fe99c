"""Infinite behaviours: whether a loop at the end of a trace violates a temporal property."""

import itertools
from dataclasses import dataclass
from typing import Any

from ionian.language import ir
from ionian.language.types import elements_of
from ionian.language.values.context import activate
from ionian.model_check.shared.running.evaluation import guarded
from ionian.model_check.shared.running.history import unread_history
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

        Returns None unless the infinite behaviour violates the property.
        """
        if trace.loop is None or not self._alike(trace.states[trace.loop], trace.states[-1]):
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

    def _alike(self, one: State, other: State) -> bool:
        """Whether two states differ only in history that the property does not depend on."""
        unread = unread_history(self.protocol.ir, self.property)
        return all(value == other[name] or name in unread for name, value in one.items())


def instances(protocol: Protocol, *properties: ir.Property) -> list[Instance]:
    """Temporal properties for each choice of their parameters, in order."""
    sizes = protocol.context.sizes
    return [
        Instance(protocol, p, chosen)
        for p in properties
        for chosen in itertools.product(*(elements_of(b.type, sizes) for b in p.parameters))
    ]
