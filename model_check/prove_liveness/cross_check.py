"""The cross-check of a liveness proof: CPython samples random fair runs in small scopes.

A random walk leads to a state in which the start is true and the goal is false. Then come rounds.
In each round, every fair step has its turn, and some other steps happen. If a round ends in the
state of an earlier one, and the loop between them is fair, the theorem is false.
"""

import itertools
import random
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial

from ionian.language import ir
from ionian.language.errors import HistoryOverflow
from ionian.model_check.as_written.sampling import Sample, compare_with_text
from ionian.model_check.prove_liveness.semantics import (
    FairnessCondition,
    Instance,
    Lasso,
    instances,
    with_all_history,
    with_all_variables,
    with_least_history,
)
from ionian.model_check.prove_liveness.sort_bounds import starts_in_larger_scope
from ionian.model_check.prove_liveness.theorems import Theorem
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import Protocol, State, Step

RUNS = 40
"""The maximum number of runs of a theorem before PROVED. A theorem with a rare start gets fewer."""
_USUAL_WALKS, _WALKS_FOR_A_RUN = 1.5, 12
"""The walks for each wanted run. There are more of them while no run has reached the goal."""
_WALK, _ROUNDS, _INSTANCES = 50, 50, 150
"""Limits on the steps of a walk, the rounds of a run, and the parameters tried in a state."""
_OF_LOCAL, _OF_RECEIVING = (0.1, 0.3, 1), (0.2, 1, 1, 1, 1, 1)


@dataclass(frozen=True)
class FairRuns:
    """How many runs began at a reachable start, and how many reached the goal.

    The others ended at the bounds of the scope or after the last round, or are the `lasso`.
    """

    started: int = 0
    reached: int = 0
    lasso: Lasso | None = None

    def with_trace(self, change: Callable[[Trace], Trace]) -> FairRuns:
        """The same result with another form of the lasso's run."""
        lasso = self.lasso and replace(self.lasso, trace=change(self.lasso.trace))
        return replace(self, lasso=lasso)


def sample_fair_runs(
    scopes: Sequence[Protocol],
    theorem: Theorem,
    runs: int = RUNS,
    seed: int = 0,
    *,
    for_proof: bool = False,
) -> FairRuns:
    """Sample until enough runs have reached the goal, or one refutes the theorem.

    With `for_proof`, the first run that counts must have a start that does not depend on the bounds
    of the scope.
    """
    try:
        return _sample(scopes, theorem, runs, seed, for_proof)
    except HistoryOverflow:
        smaller = [with_least_history(protocol, theorem) for protocol in scopes]
    found = _sample(smaller, theorem, runs, seed, for_proof)
    return found.with_trace(partial(with_all_history, scopes))


def _sample(
    scopes: Sequence[Protocol], theorem: Theorem, runs: int, seed: int, for_proof: bool
) -> FairRuns:
    dice = random.Random(seed)
    players = [_Sampler(with_all_variables(protocol), theorem, dice) for protocol in scopes]
    found = _play(players, runs, for_proof)
    if found.lasso is None:
        compare_with_text([Sample(each.protocol, each.met) for each in players], [theorem.name])
    return found


def _play(players: Sequence[_Sampler], runs: int, for_proof: bool) -> FairRuns:
    started = reached = 0
    for walk, sampler in zip(range(runs * _WALKS_FOR_A_RUN), itertools.cycle(players)):
        if reached and walk >= runs * _USUAL_WALKS:
            break
        for instance, run in sampler.starts():
            started += 1
            before = [step for step, _ in run.steps]
            sampler.met.append(run.state)
            found = sampler.finish(instance, run)
            sampler.met.append(run.state)
            if isinstance(found, Lasso):
                return FairRuns(started, reached, found)
            if found and for_proof and not reached:
                found = starts_in_larger_scope(instance, run.initial, before)
            reached += found
            if reached == runs or started == runs * _WALKS_FOR_A_RUN:
                return FairRuns(started, reached)
    return FairRuns(started, reached)


def _is_local(action: ir.Action) -> bool:
    return not any(isinstance(binder.domain, ir.SetDomain) for binder in action.parameters)


@dataclass
class _Run:
    initial: State
    steps: list[tuple[Step, State]]

    @property
    def state(self) -> State:
        return self.steps[-1][1] if self.steps else self.initial


class _Sampler:
    """Samples runs of one theorem in one scope."""

    def __init__(self, protocol: Protocol, theorem: Theorem, dice: random.Random) -> None:
        self.protocol, self.theorem, self.dice = protocol, theorem, dice
        self.instances = instances(protocol, theorem)
        with guarded(protocol, "init", None):
            self.initial = protocol.initial_states()
        self.weights: dict[str, float] = {}
        self.met: list[State] = []
        """The starts and the ends of the runs so far."""

    def starts(self) -> Iterator[tuple[Instance, _Run]]:
        """Some starts along one walk."""
        if not self.initial:
            return
        # With equal weights, crashes and timeouts would undo all work. So each walk has its own.
        # Deep states need many messages, so a step that receives one is seldom made rare.
        self.weights = {
            action.name: self.dice.choice(_OF_LOCAL if _is_local(action) else _OF_RECEIVING)
            for action in self.protocol.ir.actions
        }
        run, found = _Run(self.dice.choice(self.initial), []), 0
        while len(run.steps) < _WALK and self._any_step(run, None):
            pass
        lengths = range(1 if self.theorem.stated.kind == "eventually" else len(run.steps) + 1)
        for length in self.dice.sample(lengths, min(len(lengths), 8)):
            part = _Run(run.initial, run.steps[:length])
            some = self.dice.sample(self.instances, min(len(self.instances), _INSTANCES))
            if instance := next((i for i in some if i.starts(part.state, not length)), None):
                yield instance, part
                if (found := found + 1) == 4:
                    return

    def finish(self, instance: Instance, run: _Run) -> Lasso | bool:
        """Run rounds. Returns a refutation, or else whether the goal was reached."""
        start, seen, loops = len(run.steps), dict[State, int](), 0
        for _ in range(_ROUNDS):
            seen[run.state] = len(run.steps)
            if any(map(instance.is_reached, self._round(instance, run))):
                return True
            if run.state in seen:
                origin, loop = Origin.of(self.protocol), seen[run.state]
                trace = Trace(origin, run.initial, tuple(run.steps), self.theorem.name, loop)
                if lasso := instance.refutation(trace, start):
                    return lasso
                if (loops := loops + 1) == 2:
                    break
        return False

    def _round(self, instance: Instance, run: _Run) -> Iterator[State]:
        """Take the steps of a round, and yield the state after each."""
        fair = {part.action for each in self.theorem.fair for part in each.parts}
        actions = [action for action in self.protocol.ir.actions if action.name in fair]
        done: set[FairnessCondition] = set()
        for action in self.dice.sample(actions, len(actions)):
            for _ in range(self.dice.choice((0, 0, 1, 2))):
                if self._any_step(run, instance):
                    yield run.state
            for step in self._shuffled(action, run.state):
                before, after = run.state, self._after(run.state, step, instance)
                if after is not None and not done.issuperset(
                    due := instance.fairness_of(before, step)
                ):
                    done.update(due)
                    run.steps.append((step, after))
                    yield after

    def _any_step(self, run: _Run, instance: Instance | None) -> bool:
        actions = self.protocol.ir.actions
        for action in sorted(actions, key=lambda a: self.dice.expovariate(self.weights[a.name])):
            for step in self._shuffled(action, run.state):
                if (after := self._after(run.state, step, instance)) is not None:
                    run.steps.append((step, after))
                    return True
        return False

    def _after(self, state: State, step: Step, instance: Instance | None) -> State | None:
        """The state after a step that is possible, changes something, and is not forbidden."""
        after = outcome(self.protocol, state, step)
        if not isinstance(after, State) or after == state:
            return None
        return after if instance is None or instance.allows(state, step) else None

    def _shuffled(self, action: ir.Action, state: State) -> list[Step]:
        steps = self.protocol.choices(action, state)
        self.dice.shuffle(steps)
        return steps
