"""What a theorem means under CPython: its start, its goal, and its fair and forbidden steps.

All of this calls the methods of the class, and shares no formula with the proof.
"""

import itertools
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from ionian.language.execution.action_arguments import values_in
from ionian.language.protocol import with_variables_of
from ionian.language.values import show
from ionian.language.values.context import activate
from ionian.model_check.prove_liveness.theorems import Steps, Theorem, of_step
from ionian.model_check.shared.running.evaluation import guarded
from ionian.model_check.shared.running.fairness import moves_from
from ionian.model_check.shared.running.history import unread_history, with_history, without_history
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Protocol, Scope, State, Step


@dataclass(frozen=True)
class FairnessCondition:
    """A fairness assumption, by its position, for one choice of the parameters in its `each`."""

    assumption: int
    values: tuple[object, ...]
    strong: bool


@dataclass(frozen=True)
class Lasso:
    """A fair run that refutes a theorem. The start is true after `start` steps."""

    trace: Trace
    start: int
    given: dict[str, str]


def with_all_variables(protocol: Protocol) -> Protocol:
    """A theorem may read a variable that no step uses while a switch is off."""
    return with_variables_of(type(protocol).ir, protocol)


def with_least_history(protocol: Protocol, *theorems: Theorem) -> Protocol:
    """The protocol without the history that the theorems, apart from their proofs, do not read."""
    assumed = (each for theorem in theorems for each in (*theorem.fair, *theorem.never))
    tests = (part.where.helper.body for each in assumed for part in each.parts if part.where)
    whole = with_all_variables(protocol)
    ignored = unread_history(whole.ir, *(theorem.stated for theorem in theorems), *tests)
    return with_all_variables(without_history(whole, ignored))


def with_all_history(scopes: Sequence[Protocol], trace: Trace) -> Trace:
    """A run of `with_least_history` as one of the spec itself."""
    whole = next(each for each in scopes if each.scope == trace.origin.scope)
    return with_history(with_all_variables(whole), trace) or trace


def settings_of(spec: type[Protocol], scope: Scope) -> list[Scope]:
    """A scope with each setting of the switches. The first has all of them on."""
    names = [name for name, _ in spec.ir.switches]
    settings = itertools.product((1, 0), repeat=len(names))
    return [scope.replace(**dict(zip(names, each, strict=True))) for each in settings]


def neglected(
    possible: Sequence[Collection[FairnessCondition]], done: Collection[FairnessCondition]
) -> set[FairnessCondition]:
    """The fairness conditions that a loop violates, given what is enabled in each of its states."""
    undone = {condition for here in possible for condition in here}.difference(done)
    return {
        condition
        for condition in undone
        if condition.strong or all(condition in here for here in possible)
    }


@dataclass(frozen=True)
class Instance:
    """A theorem for one choice of its parameters, in a scope."""

    protocol: Protocol
    theorem: Theorem
    given: Mapping[str, object]

    def _sides(self, state: State) -> tuple[bool, bool]:
        activate(self.protocol.context)
        with guarded(self.protocol, f"theorem `{self.theorem.name}`", state):
            result = getattr(self.protocol.frame(state), self.theorem.name)(*self.given.values())
        start, goal = (True, result) if self.theorem.stated.premise is None else result
        return bool(start), bool(goal)

    def starts(self, state: State, is_initial: bool) -> bool:
        """Whether the start is true, and the goal is still false."""
        may_start = is_initial or self.theorem.stated.kind != "eventually"
        return may_start and self._sides(state) == (True, False)

    def is_reached(self, state: State) -> bool:
        """Whether the goal is true."""
        return self._sides(state)[1]

    def selects(self, steps: Steps, state: State, step: Step) -> bool:
        """Whether a step is one of these."""
        if step.action != steps.action or steps.where is None:
            return step.action == steps.action
        names = {**self.given, **{of_step(name): value for name, value in step.arguments}}
        activate(self.protocol.context)
        with guarded(self.protocol, f"`{steps.where.name}`", state):
            method = getattr(self.protocol.frame(state), steps.where.name)
            return bool(method(*(names[name] for name in steps.where.arguments)))

    def allows(self, state: State, step: Step) -> bool:
        """Whether a step is not forbidden."""
        parts = (part for never in self.theorem.never for part in never.parts)
        return not any(self.selects(part, state, step) for part in parts)

    def fairness_of(self, state: State, step: Step) -> list[FairnessCondition]:
        """The fairness conditions that a step satisfies."""
        return [
            FairnessCondition(
                number, tuple(dict(step.arguments)[name] for name in part.each), fair.strong
            )
            for number, fair in enumerate(self.theorem.fair)
            for part in fair.parts
            if self.selects(part, state, step)
        ]

    def _possible(self, state: State) -> set[FairnessCondition]:
        moves = moves_from(self.protocol, state)
        return {condition for move in moves for condition in self.fairness_of(state, move.step)}

    def refutation(self, trace: Trace, start: int) -> Lasso | None:
        """The lasso, if a run with a loop meets all assumptions and never reaches the goal."""
        assert trace.loop is not None and start <= trace.loop
        states = trace.states
        taken = [(state, step) for state, (step, _) in zip(states, trace.steps, strict=False)]
        possible = [self._possible(state) for state in states[trace.loop :]]
        done = {condition for each in taken[trace.loop :] for condition in self.fairness_of(*each)}
        refutes = (
            states[trace.loop] == states[-1]
            and not neglected(possible, done)
            and self.starts(states[start], start == 0)
            and not any(map(self.is_reached, states[start:]))
            and all(self.allows(*each) for each in taken[start:])
        )
        given = {name: show(value) for name, value in self.given.items()}
        return Lasso(trace, start, given) if refutes else None


def instances(protocol: Protocol, theorem: Theorem) -> list[Instance]:
    """A theorem for each choice of its parameters."""
    activate(protocol.context)
    domains = {b.name: values_in(b.domain, {}, {}) for b in theorem.stated.parameters}
    return [
        Instance(protocol, theorem, dict(zip(domains, chosen, strict=True)))
        for chosen in itertools.product(*domains.values())
    ]
