"""Searches a small cluster for a counterexample to induction, and decodes it into states and steps.

The question is: does a step lead from a state that satisfies some properties to a state that
violates another one? `induction.py` asks it for one scope, `prove/counterexamples/finite_models.py`
for several.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Sequence
from dataclasses import MISSING, dataclass, fields
from typing import Any

from ionian.model_check.bounded.arbitrary_state import Arbitrary
from ionian.model_check.bounded.circuit import Answer, Literal, Solver
from ionian.model_check.bounded.steps import Encoder
from ionian.model_check.bounded.unrolling import Unrolling, evaluate
from ionian.model_check.bounded.values import Mask, Optional, Slots, Table, Value
from ionian.model_check.shared.explaining.explain import Explanation, explain
from ionian.model_check.shared.running.evaluation import guarded
from ionian.model_check.shared.verdicts.verdict import EngineError, as_json
from ionian.spec.language import Protocol, SpecError, State, Step, ir
from ionian.spec.language.execution.states import within_scope

DEFINED = "every expression has a value"
"""The goal that no action or property evaluates an undefined expression."""

MASK_LIMIT = 1024
"""A set with at most this many possible members has a literal for each,
so every value of it is tried.
"""


@dataclass(frozen=True)
class Counterexample:
    """A counterexample to induction.

    It begins at `states[0]`, and its last state, or step, violates `goal`.

    Attributes:
        reachable: The explorer's answer for `states[0]`: `reachable`, `not reachable` or
            `not known`; empty if it was not asked.
        searched: How far the explorer looked, if the answer is `not known`.
        without_value: CPython's message for the undefined expression, if that is the goal.
        images: The abstract states of `states`, if the goal is a refinement mapping.
    """

    goal: str
    states: tuple[State, ...]
    steps: tuple[Step, ...]
    explanation: Explanation | None
    reachable: str = ""
    searched: str = ""
    without_value: str = ""
    images: tuple[State, ...] = ()

    def to_json(self) -> dict[str, Any]:
        """The counterexample as JSON values, without empty optional fields."""
        return {
            f.name: as_json(value)
            for f in fields(self)
            if (value := getattr(self, f.name)) or f.default is MISSING
        }


class InductionSteps(Unrolling):
    """`k` steps from an arbitrary state.

    All states but the last satisfy the assumed properties and differ; `conditions` requires it.
    """

    def __init__(
        self, protocol: Protocol, k: int, assumed: Sequence[ir.Property], slots: int
    ) -> None:
        encoder = Encoder(protocol, MASK_LIMIT)
        self.assumed, self.arbitrary = assumed, Arbitrary(encoder, slots)
        super().__init__(protocol, encoder, self.arbitrary.state())
        self.conditions = list(self.arbitrary.valid)
        self._assume()
        for number in range(1, k + 1):
            move = self.step()
            self.conditions += move.valid
            if number < k:
                self.conditions.append(-move.undefined)
                self._assume()
        for a, b in itertools.combinations(self.states[:-1], 2):
            self.conditions.append(-self.encoder.same(a, b))

    def _assume(self) -> None:
        """Assume the invariants in the last state, and the action properties in the step to it."""
        for prop in self.assumed:
            if not prop.on_step or self.moves:
                self.conditions += self.value(prop)

    def failing(self, prop: ir.Property) -> Literal:
        """The condition that the last state, or step, violates a property.

        It also requires that every expression is defined.
        """
        holds, defined = self.value(prop)
        return self.encoder.circuit.all_of((-self.undefined, defined, -holds))

    def find(
        self, goal: str, condition: Literal, deadline: float | None = None
    ) -> Counterexample | None:
        """Steps from a small state that satisfy a condition, confirmed by CPython.

        None if there are none, or if the time is up.
        """
        solver = Solver(self.encoder.circuit, deadline)
        solver.require(*self.conditions)
        answer = solver.check(condition)
        return (
            self.counterexample(goal, self.smaller(solver, condition, answer))
            if answer.verdict == "sat"
            else None
        )

    # --- decoding the solver's answer

    def smaller(self, solver: Solver, failing: Literal, answer: Answer) -> Answer:
        """A model with a small first state.

        No single member of a set, and no single value of an `Option`, can be removed from that
        state.
        """
        there = [x for value in self.states[0].values() for x in _presence(value)]
        for literal in there:
            if answer.value(literal):
                absent = self.encoder.circuit.all_of(
                    (failing, -literal, *(-x for x in there if not answer.value(x)))
                )
                found = solver.check(absent)
                answer = found if found.verdict == "sat" else answer
        return answer

    def counterexample(self, goal: str, answer: Answer) -> Counterexample:
        """The states and steps of a model.

        CPython replays each step and re-evaluates each property.
        """
        # If a step is undefined, there is no state after it.
        cut_short = answer.value(self.undefined)
        states, steps = self.decode(answer, len(self.moves) - cut_short)
        if cut_short:
            steps.append(self.moves[-1].decode(self.encoder.domains, answer))
        for prop in self.assumed:
            if not prop.on_step and not self.protocol.holds(prop, states[0]):
                raise EngineError(
                    f"internal error: CPython finds `{prop.name}` false at the start of a "
                    "counterexample to induction; please report it"
                )
        if goal == DEFINED:
            return Counterexample(
                goal,
                tuple(states),
                tuple(steps),
                None,
                without_value=self._without_value(states, steps),
            )
        return Counterexample(
            goal, tuple(states), tuple(steps), explain_failure(self.protocol, goal, states)
        )

    def _without_value(self, states: Sequence[State], steps: Sequence[Step]) -> str:
        """CPython's message for an undefined expression.

        The expression is in the last step, or in a property after it.
        """
        protocol = self.protocol
        try:
            if len(states) == len(steps):
                with guarded(protocol, steps[-1], None):
                    within_scope(protocol.step(states[-1], steps[-1]))
            evaluate(protocol, protocol.ir.safety_properties, states)
        except SpecError as error:
            return str(error)
        raise EngineError(
            "internal error: CPython finds nothing undefined in a counterexample to induction; "
            "please report it"
        )

    def meets_no_value(self, properties: Sequence[ir.Property]) -> Literal:
        """The condition that an undefined expression is evaluated.

        It covers the last step, and the given properties after it.
        """
        late = [
            self.encoder.circuit.both(-self.undefined, -self.value(prop)[1]) for prop in properties
        ]
        return self.encoder.circuit.any_of((self.undefined, *late))


def explain_failure(protocol: Protocol, goal: str, states: Sequence[State]) -> Explanation | None:
    """Why a property is false at the end, confirmed by CPython.

    None if the goal is not a property of the protocol.
    """
    prop = next((p for p in protocol.ir.properties if p.name == goal), None)
    if prop is None:
        return None
    arguments = tuple(states[-2:] if prop.on_step else states[-1:])
    with guarded(protocol, f"property `{goal}`", states[-1]):
        if protocol.holds(prop, *arguments):
            raise EngineError(
                f"internal error: CPython finds `{goal}` true at the end of a counterexample to "
                "induction; please report it"
            )
    return explain(protocol, goal, *arguments)


def _presence(value: Value) -> Iterator[Literal]:
    """The literals for the presence of members in sets and of values in options."""
    match value:
        case Mask(bits=bits):
            yield from (literal for _, literal in bits)
        case Slots(members):
            yield from (literal for literal, _ in members)
        case Optional(there, _):
            yield there
        case Table(entries):
            for _, entry in entries:
                yield from _presence(entry)
