"""Asks a SAT solver whether a step from any state of a small cluster breaks a claim."""

import itertools
from collections.abc import Callable, Iterable, Sequence

from ionian.language import ir
from ionian.model_check.bounded.circuit import FALSE, TRUE, Answer, Literal, QuerySolver
from ionian.model_check.bounded.counterexample import InductionSteps
from ionian.model_check.bounded.values import Variables
from ionian.model_check.infer_lemmas.repair.claims import Claim, Goal, Guess
from ionian.model_check.prove.counterexamples.finite_models import SLOTS, goal_of
from ionian.model_check.prove.proof_obligations.obligations import IMPLICATION, INITIATION
from ionian.platforms.deadline import check_deadline
from ionian.spec.language import Protocol

HAS_A_VALUE = "has a value"
"""In the place of an action: the other claims show that a guess is defined."""
_STEPS = 4_000_000
"""For one question. No answer counts as "no counterexample", since the prover has the last word."""


class Sieve:
    """Each action has a circuit of its own, so that what it leaves alone needs no search."""

    def __init__(self, cluster: Protocol) -> None:
        self._state = InductionSteps(cluster, 0, (), SLOTS)
        self._encoder, self._circuit = self._state.encoder, self._state.encoder.circuit
        self._start = self._encoder.initial()
        self._writes = {action.name: ir.written(action) for action in cluster.ir.actions}
        self._values: dict[Claim, tuple[Literal, Literal]] = {}
        self._failures: dict[Goal, Literal] = {}
        self.assume(())

    def assume(self, claims: Iterable[Claim]) -> None:
        """Let these claims hold before each step. The solver forgets all earlier questions."""
        self._solver = QuerySolver(self._circuit, _STEPS)
        self._solver.require(*self._state.conditions)
        self._solver.require(*(self._holds(each) for each in claims if each.is_assumed))

    def goals_of(self, guess: Guess) -> list[Goal]:
        """The steps that may break a guess. A theorem must follow in the state itself."""
        actions = [name for name, written in self._writes.items() if written & guess.reads]
        return [Goal(action, guess) for action in ([IMPLICATION] if guess.is_theorem else actions)]

    def holds_at_first(self, guess: Guess) -> bool:
        """Whether a guess is true in all initial states."""
        goal = Goal(INITIATION, guess)
        return self._fails(goal) != TRUE and not self.counterexample([], goal)

    def counterexample(self, given: Iterable[Guess], *goals: Goal) -> Answer | None:
        """A step that breaks one of some goals, from a state in which some guesses hold too."""
        check_deadline()
        if (failure := self._circuit.any_of(map(self._fails, goals))) == FALSE:
            return None
        exempt = [goal.claim for goal in goals if goal.action == HAS_A_VALUE]
        holding = [self._holds(each) for each in given if each.is_assumed and each not in exempt]
        answer = self._solver.check(self._circuit.all_of([*holding, failure]))
        return answer if answer.verdict == "sat" else None

    def excludes(self, guess: Guess, answer: Answer) -> bool:
        """Whether a guess is false in the first state of a counterexample."""
        return guess.is_assumed and not answer.value(self._holds(guess))

    def inductive(self, guesses: Sequence[Guess], tick: Callable[[int], None]) -> list[Guess]:
        """The most guesses that each step preserves together (Houdini). `tick` gets their count."""
        alive = {guess: {goal.action for goal in self.goals_of(guess)} for guess in guesses}
        # New actions come last in a spec, and refute most guesses before others need a circuit.
        actions, quiet = [IMPLICATION, *reversed(self._writes)], 0
        for action in itertools.cycle(actions):
            while True:
                tick(len(alive))
                goals = {g: Goal(action, g) for g, exposed in alive.items() if action in exposed}
                if not (answer := self.counterexample(alive, *goals.values())):
                    break
                quiet = 0
                for guess, goal in goals.items():
                    if answer.assigned(self._fails(goal)):
                        del alive[guess]
            if (quiet := quiet + 1) == len(actions):
                break
        return list(alive)

    def _value(self, claim: Claim, *states: Variables) -> tuple[Literal, Literal]:
        """Whether a claim is true, and whether it is undefined."""
        assert claim.body is not None
        stated = ir.Property(claim.name, "invariant", claim.on_step, claim.body, "", ir.NOWHERE)
        true, undefined = self._encoder.holds(stated, *states)
        return self._circuit.both(true, -undefined), undefined

    def _now(self, claim: Claim) -> tuple[Literal, Literal]:
        if claim not in self._values:
            self._values[claim] = self._value(claim, self._state.states[0])
        return self._values[claim]

    def _holds(self, claim: Claim) -> Literal:
        return self._now(claim)[0]

    def _fails(self, goal: Goal) -> Literal:
        if goal not in self._failures:
            self._failures[goal] = self._failure(goal.action, goal.claim)
        return self._failures[goal]

    def _failure(self, action: str, claim: Claim) -> Literal:
        if action in self._writes:
            steps = self._state.then(action)
            move, states = steps.moves[-1], steps.states[-1 - claim.on_step :]
            if claim.body is None:
                wrong = [steps.fails(goal_of(claim.name), ignore_overflow=True)]
            else:
                wrong = [-move.undefined, -self._value(claim, *states)[0]]
            return self._circuit.all_of([*move.valid, *wrong])
        if claim.body is None:
            return FALSE  # only the prover checks that
        if action == INITIATION:
            wrong = [-self._value(claim, self._start.state)[0]]
            return self._circuit.all_of([*self._start.valid, *wrong])
        return self._now(claim)[1] if action == HAS_A_VALUE else -self._holds(claim)
