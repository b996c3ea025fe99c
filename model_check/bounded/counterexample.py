"""Encodes the search for a counterexample to induction in a small cluster, and decodes the answer.

The question is: does a step lead from a state that satisfies some properties to a state that
violates a goal? `induct`, `prove`, `why` and lemma inference all ask it through `InductionSteps`.
They differ in what they assume, but not in what it means for a goal to fail.
"""

import copy
import itertools
from collections.abc import Iterator, Sequence
from dataclasses import MISSING, dataclass, fields
from typing import Any

from ionian.language import ir
from ionian.language.execution.states import within_scope
from ionian.model_check.bounded.arbitrary_state import Arbitrary
from ionian.model_check.bounded.circuit import FALSE, Answer, Literal, Solver
from ionian.model_check.bounded.refinement import Abstraction
from ionian.model_check.bounded.steps import Encoder
from ionian.model_check.bounded.unrolling import Unrolling, evaluate
from ionian.model_check.bounded.values import Mask, Optional, Slots, Table, Value
from ionian.model_check.explore.interpreted.checks import RefinementMapping
from ionian.model_check.shared.explaining.explain import Explanation, explain
from ionian.model_check.shared.running.evaluation import guarded
from ionian.model_check.shared.verdicts.verdict import EngineError, as_json
from ionian.spec.language import Protocol, SpecError, State, Step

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
        self,
        protocol: Protocol,
        k: int,
        assumed: Sequence[ir.Property],
        slots: int,
        encoder: Encoder | None = None,
    ) -> None:
        encoder = encoder or Encoder(protocol, MASK_LIMIT)
        self.assumed, self.arbitrary = assumed, Arbitrary(encoder, slots)
        super().__init__(protocol, encoder, self.arbitrary.state())
        self.conditions = list(self.arbitrary.valid)
        self.properties = {prop.name: prop for prop in protocol.ir.safety_properties}
        self._longer: dict[str, InductionSteps] = {}
        self._failing: dict[tuple[str, bool], Literal] = {}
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

    def then(self, action: str = "") -> InductionSteps:
        """A copy with one more step, of the named action or of any. It shares the circuit."""
        if action not in self._longer:
            longer = self._longer[action] = copy.copy(self)
            move = longer.step(self.protocol.ir.action(action) if action else None)
            longer.conditions = [*self.conditions, *move.valid]
            longer._longer, longer._failing = {}, {}
        return self._longer[action]

    def holds(self, name: str) -> Literal:
        """The condition that a property has a value in the last state or step, and is true."""
        return self.encoder.circuit.both(*self.value(self.properties[name]))

    def fails(self, goal: str, *, ignore_overflow: bool = False) -> Literal:
        """The condition that the last step violates a goal; without steps, that the state does.

        A property or a refinement mapping fails only where it and the step have a value. `DEFINED`
        covers the rest, as in the prover: with a step, the action and the action properties;
        without one, the invariants. A goal that a switch has removed never fails.

        A step whose history leaves the scope also violates `DEFINED`, because no other goal can
        be checked after it. But CPython takes such a step, and it may be no fault in a larger
        scope. So a caller that only wants an undefined expression sets `ignore_overflow`.
        """
        if (goal, ignore_overflow) not in self._failing:
            self._failing[goal, ignore_overflow] = self._failure(goal, ignore_overflow)
        return self._failing[goal, ignore_overflow]

    def _failure(self, goal: str, ignore_overflow: bool) -> Literal:
        circuit, spec = self.encoder.circuit, self.protocol.ir
        if goal == DEFINED:
            properties = spec.of_kind("action_property" if self.moves else "invariant")
            if not (ignore_overflow and self.moves):
                return self.meets_no_value(properties)
            undefined = [self.undefined, *(-self.value(prop)[1] for prop in properties)]
            return circuit.both(-self.moves[-1].overflows, circuit.any_of(undefined))
        if goal in self.properties:
            holds, defined = self.value(self.properties[goal])
            return circuit.all_of((-self.undefined, defined, -holds))
        for mapping in spec.refinements:
            if mapping.name == goal:
                abstract = RefinementMapping(self.protocol, goal).abstract
                abstraction = Abstraction(self.encoder, abstract, mapping)
                return circuit.both(-self.undefined, abstraction.unmatched(*self.states[-2:]))
        return FALSE

    def meets_no_value(self, properties: Sequence[ir.Property]) -> Literal:
        """The condition that the last step, or one of these properties after it, is undefined."""
        circuit = self.encoder.circuit
        late = [circuit.both(-self.undefined, -self.value(prop)[1]) for prop in properties]
        return circuit.any_of((self.undefined, *late))

    def takes(self, action: str) -> Literal:
        """The condition that the last step is one of this action."""
        return next(t.literal for t in self.moves[-1].actions if t.action.name == action)

    def solver(self, deadline: float | None) -> Solver:
        """A new solver that requires the `conditions`."""
        solver = Solver(self.encoder.circuit, deadline)
        solver.require(*self.conditions)
        return solver

    def solve(self, condition: Literal, deadline: float | None = None) -> Answer | None:
        """A model of a condition, with a small first state. None if none is found in time."""
        solver = self.solver(deadline)
        answer = solver.check(condition)
        return self.smaller(solver, condition, answer) if answer.verdict == "sat" else None

    def find(
        self, goal: str, condition: Literal, deadline: float | None = None
    ) -> Counterexample | None:
        """The states and steps of `solve`, confirmed by CPython."""
        answer = self.solve(condition, deadline)
        return None if answer is None else self.counterexample(goal, answer)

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
                without = solver.check(absent)
                answer = without if without.verdict == "sat" else answer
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
            with guarded(self.protocol, f"property `{prop.name}`", states[0]):
                is_false = not prop.on_step and not self.protocol.holds(prop, states[0])
            if is_false:
                raise EngineError(
                    f"internal error: CPython finds `{prop.name}` false at the start of a "
                    "counterexample to induction; please report it"
                )
        explanation = explain_failure(self.protocol, goal, states)
        message = self._without_value(states, steps) if goal == DEFINED else ""
        return Counterexample(goal, tuple(states), tuple(steps), explanation, without_value=message)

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
