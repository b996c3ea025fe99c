"""Searches small clusters for a counterexample to induction once a lemma or a rule is removed.

A question has one action and few lemmas, so its circuit is built only when it is asked.
"""

import time
from collections.abc import Collection, Iterator, Sequence

from ionian.model_check.bounded.circuit import TRUE, Answer, Literal, Solver
from ionian.model_check.bounded.counterexample import InductionSteps
from ionian.model_check.bounded.values import Mask, Slots, Table, Value
from ionian.model_check.prove.counterexamples.cti_records import Confirmed, Question, confirm
from ionian.model_check.prove.counterexamples.finite_models import SLOTS, goal_of, sizes_of_clusters
from ionian.model_check.prove.proof_obligations.obligations import IMPLICATION, Obligation
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.spec.language import Protocol

_TIMEOUT = 30.0
"""The wall-clock limit for one question in one cluster, in seconds."""


def search_scopes(protocol: type[Protocol]) -> list[dict[str, int]]:
    """The sizes of the clusters to try, the cheapest first."""
    return sizes_of_clusters(protocol, many_questions=True)


class StepSearch:
    """An arbitrary state of one cluster, and the steps from it."""

    def __init__(self, cluster: Protocol) -> None:
        self.cluster = cluster
        self.start = InductionSteps(cluster, 0, (), SLOTS)
        self.encoder, self.circuit = self.start.encoder, self.start.encoder.circuit

    def find(self, question: Question, assumed: Collection[str], plain: bool) -> Confirmed | None:
        """A step that answers the question. None if there is none, or the solver is too slow.

        For a `plain` one, as many other lemmas as possible hold in the first state, and as much of
        it as possible has its initial value. That takes longer.
        """
        if not self._has(question.obligation.action):
            return None
        if not self.start.properties.keys() >= set(question.lost):
            return None
        solver = self._solver(question.obligation.action, assumed)
        solver.require(*map(self.start.fails, question.lost))
        solver.require(self._failing(question.obligation))
        answer = solver.check()
        if answer.verdict != "sat":
            return None
        if plain:
            invariants = self.cluster.ir.of_kind("invariant")
            others = [self.start.holds(p.name) for p in invariants if p.name not in question.lost]
            answer = self._prefer(solver, answer, others)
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
        holding = [self.start.holds(name) for name in assumed if name in self.start.properties]
        solver = self._step_of(action).solver(time.monotonic() + _TIMEOUT)
        solver.require(*holding)
        return solver

    def _step_of(self, action: str) -> InductionSteps:
        return self.start if action == IMPLICATION else self.start.then(action)

    def _failing(self, obligation: Obligation) -> Literal:
        steps = self._step_of(obligation.action)
        return steps.fails(goal_of(obligation.lemma), ignore_overflow=True)

    def _prefer(self, solver: Solver, answer: Answer, wishes: Sequence[Literal]) -> Answer:
        """Satisfy as many soft constraints as possible, in order. Returns the last model."""
        together = self.circuit.all_of(wishes)
        if together == TRUE:
            return answer
        better = solver.check(together)
        if better.verdict == "sat":
            solver.require(together)
            return better
        if len(wishes) == 1 or better.verdict == "unknown":
            return answer
        half = len(wishes) // 2
        return self._prefer(solver, self._prefer(solver, answer, wishes[:half]), wishes[half:])

    def _as_at_the_start(self) -> list[Literal]:
        """For each part of the first state, the condition that it has its initial value."""
        initial = self.encoder.domains.state(self.cluster.initial_states()[0])
        before = self.start.states[0]
        return [x for name in before for x in self._unchanged(before[name], initial[name])]

    def _unchanged(self, value: Value, initial: Value) -> Iterator[Literal]:
        match value, initial:
            case Table(entries), Table(at_first):
                for (_, entry), (_, first) in zip(entries, at_first, strict=True):
                    yield from self._unchanged(entry, first)
            case Mask() | Slots(), _:
                for there, member in self.encoder.algebra.members(value):
                    was_there = self.encoder.algebra.contains(initial, member)
                    yield self.circuit.any_of((-there, was_there))
            case _:
                yield self.encoder.algebra.equal(value, initial)

    def _confirmed(self, question: Question, assumed: Collection[str], answer: Answer) -> Confirmed:
        domains, action = self.encoder.domains, question.obligation.action
        state = domains.decode_state(answer, self.start.states[0])
        step = next((move.decode(domains, answer) for move in self._step_of(action).moves), None)
        confirmed = confirm(self.cluster, question, assumed, state, step)
        if confirmed is None:
            what = f"{action}/{question.obligation.lemma}"
            raise EngineError(
                f"internal error: CPython does not confirm that {what} fails; please report it"
            )
        return confirmed
