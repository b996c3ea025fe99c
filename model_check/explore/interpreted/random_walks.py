"""The interpreter's random walks, which define how both engines choose their steps.

1. A walk begins at an initial state, chosen uniformly from `Protocol.initial_states()`. This state
   is checked.
2. An action is chosen uniformly from those with a step that changes the state, in the order of
   their definition. Then one of these steps is chosen uniformly, in the order of
   `Protocol.successors()`. The step is checked, then the state after it.
3. A walk ends after a given number of steps, or if no step changes the state. The first violation
   ends all walks.

With `Task.guided`, `walk_guide.py` gives the beginning of a walk, and weighs the actions.

The walks form *batches* of a fixed size. Each batch has its own guide and its own random numbers,
which follow from the seed. So a seed gives the same walks in every engine, on any number of cores.
"""

import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from ionian.language.errors import LeavesScope
from ionian.model_check.explore.common.contract import (
    ActionCoverage,
    Figures,
    Progress,
    Violation,
    end_after,
    ending_in_order,
    time_is_up,
)
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.interpreted.walk_guide import (
    Guide,
    new_guide,
    note_actions,
    note_value,
    plan_walk,
    planned,
    visit_score,
    watched,
    weighted_action,
)
from ionian.model_check.shared.running.evaluation import attempts, guarded
from ionian.spec.language import Protocol, State

_MASK = (1 << 64) - 1
UNLIMITED = 1 << 62
"""The number of walks of a task that runs until its time limit."""
BATCH_STEPS, LEAST_BATCH = 1 << 19, 100
"""The step budget of a batch, and its minimum number of walks."""


class Draws:
    """The splitmix64 generator.

    See Steele, Lea and Flood, *Fast splittable pseudorandom number generators*, OOPSLA 2014.
    """

    def __init__(self, seed: int) -> None:
        self.state = seed & _MASK

    def next(self) -> int:
        """The next 64 bits."""
        self.state = z = (self.state + 0x9E3779B97F4A7C15) & _MASK
        z = (z ^ z >> 30) * 0xBF58476D1CE4E5B9 & _MASK
        z = (z ^ z >> 27) * 0x94D049BB133111EB & _MASK
        return z ^ z >> 31

    def below(self, count: int) -> int:
        """A number below `count`, from the upper 32 bits.

        All have the same probability, up to one part in 2³² / count.
        """
        return (self.next() >> 32) * count >> 32


@dataclass(frozen=True)
class Task:
    """The task of random walks: a seed, the number of walks, and their maximum length.

    `properties` is as in `Options`.
    """

    seed: int = 0
    walks: int = 100
    steps: int = 100
    properties: tuple[str, ...] | None = None
    progress: Callable[[Progress], None] | None = field(default=None, compare=False)
    guided: bool = False
    workers: int = 1
    max_time: float | None = None

    def batches(self) -> Iterator[Task]:
        """The parts of this task, in order. The first one has the task's own seed."""
        size = max(LEAST_BATCH, BATCH_STEPS // self.steps)
        seeds = Draws(self.seed)
        for done in range(0, self.walks, size):
            seed = seeds.next() if done else self.seed
            yield replace(self, seed=seed, walks=min(size, self.walks - done), max_time=None)

    def is_complete(self, walked: Walked) -> bool:
        """Whether the task is complete. Without a number of walks, using up the time suffices."""
        if self.walks == UNLIMITED:
            return walked.stopped == time_is_up(self.max_time) and walked.walks > 0
        return not walked.stopped

    def guide(self, protocol: Protocol) -> Guide | None:
        """A new guide for these walks. None if their choices are uniform."""
        return new_guide(protocol.ir, Draws(~self.seed).next()) if self.guided else None


@dataclass
class Walked(Figures):
    """The result of random walks.

    `witnesses` has the least number of steps at which each was reached. `coverage` counts the
    argument tuples and the enabled steps of each state that a walk left, and the new states that it
    reached.
    """

    walks: int = 0
    steps: int = 0
    taken: dict[str, int] = field(default_factory=dict)
    """How many steps each action has taken."""
    changing: set[str] = field(default_factory=set)
    """The actions that could change some state of a walk."""
    audited_states: int = 0
    """The number of states in which CPython has repeated the work of compiled code."""
    is_unaudited: bool = False
    """Whether the audit was left out, because one state would take CPython too long."""


class _Move(NamedTuple):
    action: str
    position: int
    after: State


class Walker:
    """Runs random walks with CPython."""

    def __init__(self, protocol: Protocol, task: Task) -> None:
        self.protocol, self.task = protocol, task
        self.draws = Draws(task.seed)
        self.checks = Checks(protocol, task.properties, ())
        self.met = Walked(
            coverage={a.name: ActionCoverage() for a in protocol.ir.actions},
            witnesses={w.name: None for w in self.checks.witnesses},
        )
        self.met.taken = dict.fromkeys(self.met.coverage, 0)
        self.guide = task.guide(protocol)
        self.marks: dict[str, dict[object, int]] = {name: {} for name in watched(protocol.ir)}
        self.path: list[int] = []
        self.began = time.perf_counter()
        self.given: Sequence[int] = ()
        """The beginning of the next walk, if it repeats one of the native engine."""
        self.seen: set[State] = set()
        with guarded(protocol, "init", None):
            self.initial = protocol.initial_states()

    def run(self) -> Walked:
        """Run all walks, up to the first violation, an interruption, or the time limit."""
        met = self.met
        with ending_in_order(met):
            for batch in self.task.batches():
                self._run_batch(batch)
                if met.violation is not None:
                    break
        met.seconds, met.distinct_states = time.perf_counter() - self.began, len(self.seen)
        return met

    def _run_batch(self, batch: Task) -> None:
        self.draws, self.guide = Draws(batch.seed), batch.guide(self.protocol)
        met, last = self.met, self.met.walks + batch.walks
        while met.violation is None and met.walks < last:
            self.walk()
            if self.task.progress is not None:
                busiest = max(met.coverage.items(), key=lambda item: item[1].new)[0]
                figures = met.walks, len(self.seen), met.steps, time.perf_counter() - self.began
                self.task.progress(Progress(*figures, 0, 0, busiest))

    def walk(self) -> None:
        """Run one walk."""
        self.met.walks += 1
        if self.guide:
            plan_walk(self.guide)
        path = self.path = []
        first = self._planned()
        path.append(first if first >= 0 else self.draws.below(len(self.initial)))
        state = self.initial[path[0]]
        violated = self._meet(state, 0)
        while not violated and len(path) <= self.task.steps:
            end_after(self.task.max_time, time.perf_counter() - self.began)
            chosen = self._step(state)
            if chosen is None:
                return
            action, position, after = chosen
            path.append(position)
            self.met.steps += 1
            self.met.taken[action] += 1
            self.checks.witness(self.met.witnesses, len(path) - 1, state, after)
            violated = self.checks.step(state, after) or self._meet(after, len(path) - 1, action)
            state = after
        if violated:
            self.met.violation = Violation(violated, tuple(path))

    def _step(self, state: State) -> _Move | None:
        """The chosen step: its action, its position among the successors, and the state after it.

        None if no step changes the state.
        """
        moving: dict[str, list[_Move]] = {}
        position = 0
        for step, after in attempts(self.protocol, state):
            self.met.coverage[step.action].evaluated += 1
            if isinstance(after, LeavesScope):
                self.met.left_scope.add(step.action)
            if isinstance(after, State):
                self.met.coverage[step.action].enabled += 1
                if after != state:
                    moving.setdefault(step.action, []).append(_Move(step.action, position, after))
                position += 1
        if not moving:
            return None
        self.met.changing.update(moving)
        wanted = self._planned()
        for steps in moving.values():
            for move in steps:
                if move.position == wanted:
                    return move
        if self.guide:
            by_action = [moving.get(action.name, []) for action in self.protocol.ir.actions]
            return self._guided_step(self.guide, state, by_action)
        return self._one_of(list(moving.values())[self.draws.below(len(moving))])

    def _one_of(self, steps: list[_Move]) -> _Move:
        return steps[self.draws.below(len(steps))]

    def _guided_step(self, guide: Guide, state: State, by_action: list[list[_Move]]) -> _Move:
        """The best of a few drawn steps."""
        counts = [len(steps) for steps in by_action]
        for number, mark in enumerate(self._marks(state)):
            note_value(guide, number, mark, self.path, len(self.path))
        note_actions(guide, counts, self.path, len(self.path))
        drawn = [
            self._one_of(by_action[weighted_action(guide, counts)]) for _ in range(guide.tries)
        ]
        return min(drawn, key=lambda move: self._visit_score(guide, move))

    def _visit_score(self, guide: Guide, move: _Move) -> int:
        marks = enumerate(self._marks(move.after))
        return sum(visit_score(guide, number, mark) for number, mark in marks)

    def _marks(self, state: State) -> list[int]:
        """A number for the value of each watched variable."""
        return [known.setdefault(state[name], len(known)) for name, known in self.marks.items()]

    def _planned(self) -> int:
        """The next number of the path, or -1 if it is left to chance."""
        if len(self.path) < len(self.given):
            return self.given[len(self.path)]
        return planned(self.guide, len(self.path)) if self.guide else -1

    def _meet(self, state: State, depth: int, action: str = "") -> str:
        """Check a state, and record the witnesses in it."""
        if state not in self.seen:
            self.seen.add(state)
            if action:
                self.met.coverage[action].new += 1
        self.checks.witness(self.met.witnesses, depth, state)
        return self.checks.state(state)


def walk(protocol: Protocol, task: Task) -> Walked:
    """Run random walks with CPython. Raises SpecError if an expression is undefined."""
    return Walker(protocol, task).run()
