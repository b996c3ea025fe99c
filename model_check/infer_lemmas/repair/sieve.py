"""Asks a SAT solver whether a step from any state of a small cluster breaks a claim."""

from collections import defaultdict
from collections.abc import Iterable

from ionian.language import ir
from ionian.model_check.bounded.circuit import FALSE, Literal, QuerySolver
from ionian.model_check.bounded.counterexample import MASK_LIMIT, InductionSteps
from ionian.model_check.bounded.steps import Encoder
from ionian.model_check.bounded.values import Variables
from ionian.model_check.infer_lemmas.limits import replicates_logs
from ionian.model_check.infer_lemmas.repair.claims import Claim, Goal, Guess
from ionian.model_check.infer_lemmas.repair.samples import Samples
from ionian.model_check.prove.counterexamples.finite_models import SLOTS, goal_of
from ionian.model_check.prove.proof_obligations.obligations import IMPLICATION, INITIATION
from ionian.platforms.deadline import check_deadline
from ionian.spec.language import Protocol, State

_HAS_A_VALUE = "has a value"
"""In the place of an action: the other claims show that a guess is defined."""
_STEPS = 4_000_000
"""For one question. No answer counts as "no counterexample", since the prover has the last word."""
MAX_QUESTIONS = 1_000
"""For one repair. A successful one of Paxos asks some dozens, and one of Raft a few hundred."""
_MASK_LIMIT_WITH_LOGS = 32
"""A step of Raft reads one message. Larger sets of them get a few slots, which is much quicker."""


class EffortSpentError(Exception):
    """The search of a repair has used up its effort."""


class Effort:
    """What the searches of one repair have spent. It is counted, so no machine gets further."""

    def __init__(self) -> None:
        self.questions = 0

    def spend(self) -> None:
        """Count a question. Raises EffortSpentError if it is one too many."""
        self.questions += 1
        if self.questions > MAX_QUESTIONS:
            raise EffortSpentError


class Sieve:
    """Each action has a circuit of its own, so that what it leaves alone needs no search."""

    def __init__(self, cluster: Protocol, samples: Samples, effort: Effort) -> None:
        limit = _MASK_LIMIT_WITH_LOGS if replicates_logs(cluster.ir) else MASK_LIMIT
        self._encoder = Encoder(cluster, limit)
        self._samples = samples
        self._circuit = self._encoder.circuit
        self._state = InductionSteps(cluster, 0, (), SLOTS, self._encoder)
        self._writes = {action.name: ir.written(action) for action in cluster.ir.actions}
        self._values: dict[Claim, tuple[Literal, Literal]] = {}
        self._failures: dict[Goal, Literal] = {}
        self._examples = defaultdict[Goal, list[State]](list)
        self._effort = effort
        self.assume(())

    def assume(self, claims: Iterable[Claim]) -> None:
        """Let these claims hold before each step. Later calls may only leave some out."""
        self._solver = QuerySolver(self._circuit, _STEPS)
        self._solver.require(*self._state.conditions)
        self._solver.require(*(self._now(each)[0] for each in claims if each.is_assumed))
        self._enough = defaultdict[Goal, list[set[Guess]]](list)

    def goals_of(self, guess: Guess) -> list[Goal]:
        """What must hold if a guess is chosen. A theorem must follow in the state itself."""
        # New actions come last in a spec, and refute most guesses.
        actions = [name for name in reversed(self._writes) if self._writes[name] & guess.reads]
        places = [IMPLICATION] if guess.is_theorem else [*actions, _HAS_A_VALUE]
        return [Goal(place, guess) for place in places]

    def counterexample(self, given: Iterable[Guess], goal: Goal) -> State | None:
        """The state before a step that breaks a goal, although some guesses hold in it."""
        check_deadline()
        exempt = goal.claim if goal.action == _HAS_A_VALUE else None
        assumed = [each for each in given if each.is_assumed and each is not exempt]
        if any(each.issubset(assumed) for each in self._enough[goal]):
            return None
        for state in self._examples[goal]:
            if all(self._samples.holds(each, state) for each in assumed):
                return state
        if goal not in self._failures:
            self._failures[goal] = self._failure(goal.action, goal.claim)
        conditions = [*(self._now(each)[0] for each in assumed), self._failures[goal]]
        self._effort.spend()
        answer = self._solver.check(self._circuit.all_of(conditions))
        if answer.verdict != "sat":
            self._enough[goal].append(set(assumed))
            return None
        state = self._encoder.domains.decode_state(answer, self._state.states[0])
        self._examples[goal].append(state)
        return state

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

    def _failure(self, action: str, claim: Claim) -> Literal:
        if action in self._writes:
            steps = self._state.then(action)
            move = steps.moves[-1]
            states = steps.states[-1 - claim.on_step :]
            if claim.body is None:
                wrong = [steps.fails(goal_of(claim.name), ignore_overflow=True)]
            else:
                wrong = [-move.undefined, -self._value(claim, *states)[0]]
            return self._circuit.all_of([*move.valid, *wrong])
        if claim.body is None or action not in (INITIATION, IMPLICATION, _HAS_A_VALUE):
            return FALSE  # only the prover checks that
        if action == INITIATION:
            start = self._encoder.initial()
            return self._circuit.all_of([*start.valid, -self._value(claim, start.state)[0]])
        true, undefined = self._now(claim)
        return undefined if action == _HAS_A_VALUE else -true
