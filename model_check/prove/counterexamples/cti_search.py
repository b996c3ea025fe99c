"""Searches small clusters for a counterexample to induction once a lemma or a rule is removed.

A question has one action and few lemmas, so its circuit is built only when it is asked.
"""

from __future__ import annotations

import time
from collections.abc import Collection, Iterator, Sequence

from ionian.model_check.bounded.circuit import TRUE, Answer, Literal, Solver
from ionian.model_check.bounded.counterexample import InductionSteps
from ionian.model_check.bounded.values import Mask, Slots, Table, Value
from ionian.model_check.prove.counterexamples.cti_records import Confirmed, Question, confirm
from ionian.model_check.prove.counterexamples.finite_models import SLOTS, cluster_sizes, goal_of
from ionian.model_check.prove.proof_obligations.obligations import IMPLICATION, Obligation
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.spec.language import Protocol

_SIZES = ((2, 2, 2), (3, 2, 2), (2, 2, 3), (1, 2, 2))
"""The arguments of `cluster_sizes`. A proof has thousands of questions, so each cluster grows in
only one direction; those of `finite_models.py`, for a few open obligations, are larger.
"""
_TIMEOUT = 30.0
"""The wall-clock limit for one question in one cluster, in seconds."""


def search_scopes(protocol: type[Protocol]) -> list[dict[str, int]]:
    """The sizes of the clusters to try, the cheapest first: all switches off, then all on."""
    all_on = {name: 1 for name, _ in protocol.ir.switches}
    found: list[dict[str, int]] = []
    for each in _SIZES:
        sizes = cluster_sizes(protocol, *each)
        for scope in (sizes, sizes | all_on):
            if scope not in found:
                found.append(scope)
    return found


class StepSearch:
    """An arbitrary state of one cluster, and the steps from it."""

    def __init__(self, cluster: Protocol) -> None:
        self.cluster = cluster
        self.start = InductionSteps(cluster, 0, (), SLOTS)
        self.encoder, self.circuit = self.start.encoder, self.start.encoder.circuit
        self.before = self.start.states[0]
        self.properties = {prop.name: prop for prop in cluster.ir.safety_properties}
        self._steps = {IMPLICATION: self.start}

    def find(self, question: Question, assumed: Collection[str], plain: bool) -> Confirmed | None:
        """A step that answers the question. None if there is none, or the solver is too slow.

        For a `plain` one, as many other lemmas as possible hold in the first state, and as much of
        it as possible has its initial value. That takes longer.
        """
        if not self._has(question.obligation.action):
            return None
        if not self.properties.keys() >= set(question.lost):
            return None
        solver = self._solver(question.obligation.action, assumed)
        solver.require(*map(self.start.fails, question.lost))
        solver.require(self._failing(question.obligation))
        answer = solver.check()
        if answer.verdict != "sat":
            return None
        if plain:
            invariants = self.cluster.ir.of_kind("invariant")
            others = [p for p in invariants if p.name not in question.lost]
            answer = self._prefer(solver, answer, [self.start.holds(prop) for prop in others])
            answer = self._prefer(solver, answer, self._as_at_the_start())
        return self._confirmed(question, assumed, answer)

    def broken(self, rule: str, obligations: Sequence[Obligation]) -> Iterator[Confirmed]:
        """In a cluster without the rule: a step for each obligation of one action that fails."""
        action = obligations[0].action
        if not self._has(action):
            return
        assumed = [prop.name for prop in self.cluster.ir.of_kind("invariant")]
        solver = self._solver(action, assumed)
        left = {obligation: self._failing(obligation) for obligation in obligations}
        while (answer := solver.check(self.circuit.any_of(left.values()))).verdict == "sat":
            for obligation in [o for o, failing in left.items() if answer.value(failing)]:
                del left[obligation]
                yield self._confirmed(Question(obligation, rule=rule), assumed, answer)

    def _has(self, action: str) -> bool:
        """Whether the action is a step of this cluster, or is the placeholder for the theorems."""
        return action == IMPLICATION or any(a.name == action for a in self.cluster.ir.actions)

    def _solver(self, action: str, assumed: Collection[str]) -> Solver:
        holding = [self.start.holds(self.properties[n]) for n in assumed if n in self.properties]
        conditions = self._step_of(action).conditions
        solver = Solver(self.circuit, time.monotonic() + _TIMEOUT)
        solver.require(*conditions, *holding)
        return solver

    def _step_of(self, action: str) -> InductionSteps:
        if action not in self._steps:
            self._steps[action] = self.start.then(self.cluster.ir.action(action))
        return self._steps[action]

    def _failing(self, obligation: Obligation) -> Literal:
        steps = self._step_of(obligation.action)
        return steps.fails(goal_of(obligation.lemma), ignore_overflow=True)

    def _prefer(self, solver: Solver, answer: Answer, wishes: Sequence[Literal]) -> Answer:
        """Satisfy as many soft constraints as possible, in order. Returns the last model."""
        together = self.circuit.all_of(wishes)
        if together == TRUE:
            return answer
        found = solver.check(together)
        if found.verdict == "sat":
            solver.require(together)
            return found
        if len(wishes) == 1 or found.verdict == "unknown":
            return answer
        half = len(wishes) // 2
        return self._prefer(solver, self._prefer(solver, answer, wishes[:half]), wishes[half:])

    def _as_at_the_start(self) -> list[Literal]:
        """For each part of the first state, the condition that it has its initial value."""
        initial = self.encoder.domains.state(self.cluster.initial_states()[0])
        return [
            x for name, value in self.before.items() for x in self._unchanged(value, initial[name])
        ]

    def _unchanged(self, value: Value, initial: Value) -> Iterator[Literal]:
        match value, initial:
            case Table(entries), Table(at_first):
                for (_, entry), (_, first) in zip(entries, at_first, strict=True):
                    yield from self._unchanged(entry, first)
            case Mask() | Slots(), _:
                for there, member in self.encoder.algebra.members(value):
                    yield self.circuit.any_of(
                        (-there, self.encoder.algebra.contains(initial, member))
                    )
            case _:
                yield self.encoder.algebra.equal(value, initial)

    def _confirmed(self, question: Question, assumed: Collection[str], answer: Answer) -> Confirmed:
        domains, action = self.encoder.domains, question.obligation.action
        state = domains.decode_state(answer, self.before)
        step = next((move.decode(domains, answer) for move in self._step_of(action).moves), None)
        found = confirm(self.cluster, question, assumed, state, step)
        if found is None:
            what = f"{action}/{question.obligation.lemma}"
            raise EngineError(
                f"internal error: CPython does not confirm that {what} fails; please report it"
            )
        return found
