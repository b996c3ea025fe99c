"""Searches small clusters for a counterexample to induction once a lemma or a rule is removed.

A question has one action and few lemmas, so its circuit is built only when it is asked.
"""

from __future__ import annotations

import time
from collections.abc import Collection, Iterator, Sequence

from ionian.model_check.bounded.arbitrary_state import Arbitrary
from ionian.model_check.bounded.circuit import FALSE, TRUE, Answer, Literal, Solver
from ionian.model_check.bounded.counterexample import MASK_LIMIT
from ionian.model_check.bounded.refinement import Abstraction
from ionian.model_check.bounded.steps import Encoder, Move
from ionian.model_check.bounded.values import Mask, Slots, Table, Value
from ionian.model_check.explore.interpreted.checks import RefinementMapping
from ionian.model_check.prove.counterexamples.cti_records import Confirmed, Question, confirm
from ionian.model_check.prove.counterexamples.finite_models import SLOTS
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import IMPLICATION, Obligation
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.spec.language import Protocol, ir

_SIZES = ((2, 2, 2), (3, 2, 2), (2, 2, 3), (1, 2, 2))
"""For each cluster, the sizes of sorts with quorums, other unordered sorts, and ordered sorts.
"""
_PATIENCE = 30.0
"""The wall-clock limit for one question in one cluster, in seconds."""


def search_scopes(protocol: type[Protocol]) -> list[dict[str, int]]:
    """The sizes of the clusters to try, the cheapest first: all switches off, then all on."""
    voting = ir.sorts_with_quorums(protocol.ir)
    all_on = {name: 1 for name, _ in protocol.ir.switches}
    found: list[dict[str, int]] = []
    for voters, unordered, ordered in _SIZES:
        sizes = {}
        for name, sort in protocol.sort_names().items():
            sizes[name] = ordered if sort.ordered else voters if sort.name in voting else unordered
        for scope in (sizes, sizes | all_on):
            if scope not in found:
                found.append(scope)
    return found


class StepSearch:
    """An arbitrary state of one cluster, and the steps from it."""

    def __init__(self, cluster: Protocol) -> None:
        self.cluster = cluster
        self.encoder = Encoder(cluster, MASK_LIMIT)
        self.circuit = self.encoder.circuit
        self.arbitrary = Arbitrary(self.encoder, SLOTS)
        self.before = self.arbitrary.state()
        self.properties = {prop.name: prop for prop in cluster.ir.safety_properties}
        self._values: dict[str, tuple[Literal, Literal]] = {}
        self._moves: dict[str, Move] = {}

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
        solver.require(*(self._is(name, False) for name in question.lost))
        solver.require(self._failing(question.obligation))
        answer = solver.check()
        if answer.verdict != "sat":
            return None
        if plain:
            others = [
                p.name for p in self.cluster.ir.of_kind("invariant") if p.name not in question.lost
            ]
            answer = self._prefer(solver, answer, [self._is(name, True) for name in others])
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
        holding = [self._is(name, True) for name in assumed if name in self.properties]
        valid = [] if action == IMPLICATION else self._move(action).valid
        solver = Solver(self.circuit, time.monotonic() + _PATIENCE)
        solver.require(*self.arbitrary.valid, *valid, *holding)
        return solver

    def _value(self, name: str) -> tuple[Literal, Literal]:
        """Whether an invariant is true in the first state, and whether it has no value."""
        if name not in self._values:
            self._values[name] = self.encoder.holds(self.properties[name], self.before)
        return self._values[name]

    def _is(self, name: str, value: bool) -> Literal:
        holds, undefined = self._value(name)
        return self.circuit.both(-undefined, holds if value else -holds)

    def _move(self, action: str) -> Move:
        if action not in self._moves:
            self._moves[action] = self.encoder.step(self.before, self.cluster.ir.action(action))
        return self._moves[action]

    def _failing(self, obligation: Obligation) -> Literal:
        """The condition that the obligation fails."""
        goal = obligation.lemma
        if obligation.action == IMPLICATION:
            if goal == DEFINED:
                invariants = self.cluster.ir.of_kind("invariant")
                return self.circuit.any_of(self._value(prop.name)[1] for prop in invariants)
            return self._is(goal, False) if goal in self.properties else FALSE
        move = self._move(obligation.action)
        if goal == DEFINED:
            on_steps = self.cluster.ir.of_kind("action_property")
            late = [self.encoder.holds(prop, self.before, move.after)[1] for prop in on_steps]
            return self.circuit.both(-move.overflows, self.circuit.any_of((move.undefined, *late)))
        if goal in self.properties:
            prop = self.properties[goal]
            states = (self.before, move.after) if prop.on_step else (move.after,)
            holds, undefined = self.encoder.holds(prop, *states)
            return self.circuit.all_of((-move.undefined, -undefined, -holds))
        for mapping in self.cluster.ir.refinements:
            if mapping.name == goal:
                abstract = RefinementMapping(self.cluster, goal).abstract
                unmatched = Abstraction(self.encoder, abstract, mapping).unmatched(
                    self.before, move.after
                )
                return self.circuit.both(-move.undefined, unmatched)
        return FALSE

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
        step = None if action == IMPLICATION else self._move(action).decode(domains, answer)
        found = confirm(self.cluster, question, assumed, state, step)
        if found is None:
            what = f"{action}/{question.obligation.lemma}"
            raise EngineError(
                f"internal error: CPython does not confirm that {what} fails; please report it"
            )
        return found
