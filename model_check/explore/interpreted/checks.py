"""Evaluates properties and refinement mappings under CPython."""

from functools import cached_property

from ionian.language import ir
from ionian.model_check.explore.common.contract import (
    BY_STUTTER,
)
from ionian.model_check.shared.running.evaluation import (
    TYPE_INVARIANT,
    abstraction,
    guarded,
    successors,
    well_typed,
)
from ionian.spec.language import Protocol, SpecError, State


class Checks:
    """The properties, witnesses and constraints of one protocol, evaluated on states and steps."""

    def __init__(
        self,
        protocol: Protocol,
        properties: tuple[str, ...] | None,
        constraints: tuple[str, ...],
        refinement: str | None = None,
    ) -> None:
        def chosen(kind: str) -> list[ir.Property]:
            return [
                p for p in protocol.ir.of_kind(kind) if properties is None or p.name in properties
            ]

        self.protocol = protocol
        self.typed = properties is None or TYPE_INVARIANT in properties
        self.invariants, self.action_properties = chosen("invariant"), chosen("action_property")
        self.witnesses = protocol.ir.of_kind("witness")
        self.constraints = [p for p in protocol.ir.of_kind("constraint") if p.name in constraints]
        self.mapping = None if refinement is None else RefinementMapping(protocol, refinement)

    def holds(self, prop: ir.Property, state: State, after: State | None = None) -> bool:
        """The value of a property.

        Raises SpecError with the place if an expression is undefined.
        """
        with guarded(self.protocol, f"property `{prop.name}`", state):
            return self.protocol.holds(prop, state, after)

    def state(self, state: State) -> str:
        """The first invariant that a state violates; empty if there is none."""
        if self.typed and not well_typed(self.protocol, state):
            return TYPE_INVARIANT
        return next((p.name for p in self.invariants if not self.holds(p, state)), "")

    def step(self, state: State, after: State) -> str:
        """The first action property that a step violates; empty if there is none."""
        found = next(
            (p.name for p in self.action_properties if not self.holds(p, state, after)), ""
        )
        if not found and self.mapping is not None and not self.mapping.allows(state, after):
            return self.mapping.refinement.name
        return found

    def stutter(self, state: State) -> str:
        """The first action property that forbids a stutter in a state, or is undefined for it."""
        for prop in self.action_properties:
            try:
                if not self.holds(prop, state, state):
                    return BY_STUTTER + prop.name
            except SpecError:
                return BY_STUTTER + prop.name
        return ""

    def witness(
        self, reached: dict[str, int | None], depth: int, state: State, after: State | None = None
    ) -> None:
        """Record the depth of each witness that a state, or the step to `after`, shows.

        Only the least depth of a witness is kept.
        """
        for witness in self.witnesses:
            known = reached[witness.name]
            if (
                witness.on_step == (after is not None)
                and (known is None or depth < known)
                and self.holds(witness, state, after)
            ):
                reached[witness.name] = depth

    def expands(self, state: State) -> bool:
        """Whether a state satisfies all constraints."""
        return all(self.holds(p, state) for p in self.constraints)


class RefinementMapping:
    """A refinement mapping under CPython: it decides which steps the abstract protocol allows."""

    def __init__(self, protocol: Protocol, refinement: str) -> None:
        self.protocol = protocol
        self.abstract, self.refinement = abstraction(protocol, refinement)
        self._allowed: dict[State, set[State]] = {}

    def image(self, state: State) -> State:
        """The abstract state of a concrete one."""
        with guarded(self.protocol, f"refinement mapping `{self.refinement.name}`", state):
            return self.protocol.mapped(self.refinement, state)

    def allows_initially(self, state: State) -> bool:
        """Whether the abstract state is an initial state of the abstract protocol."""
        return self.image(state) in self._initial

    @cached_property
    def _initial(self) -> set[State]:
        with guarded(self.abstract, "init", None):
            return set(self.abstract.initial_states())

    def allows(self, state: State, after: State) -> bool:
        """Whether a step is a step of the abstract protocol, or a stutter."""
        before, then = self.image(state), self.image(after)
        if before == then:
            return True
        if before not in self._allowed:
            self._allowed[before] = {found for _, found in successors(self.abstract, before)}
        return then in self._allowed[before]
