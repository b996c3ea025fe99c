"""Random walks in compiled code.

They choose and check the same steps as the interpreter (`explore/interpreted/random_walks.py`).
"""

from __future__ import annotations

import time

import numpy as np

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import Options, Progress, Violation, ending_in_order
from ionian.model_check.explore.interpreted.random_walks import Task, Walked, Walker
from ionian.model_check.explore.interpreted.walk_guide import watched
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.search.program import walk_kernel
from ionian.model_check.explore.search.program.engine import (
    PROGRESS_SECONDS,
    Batch,
    BatchLimit,
    Engine,
    doubled,
)
from ionian.model_check.explore.search.storing.table import Table
from ionian.model_check.shared.running.evaluation import guarded
from ionian.spec.language import Protocol

SLICE = 4_096
"""The greatest number of steps before progress and Ctrl-C are handled again."""


def walk(protocol: Protocol, task: Task) -> Walked:
    """Walk with compiled code.

    Raises ScopeError if the scope does not fit the layout, and SpecError if an expression has no
    value.
    """
    return _Walks(protocol, task).run()


class _Walks(Engine):
    """The walks of one task."""

    def __init__(self, protocol: Protocol, task: Task) -> None:
        began = time.perf_counter()
        super().__init__(protocol, Options(properties=task.properties))
        self.task = task
        with guarded(protocol, "init", None):
            self.first, self.first_at = self.rows_of(protocol.initial_states())
        actions, witnesses = len(self.actions), len(self.program.witnesses)
        self.batch, self.table = Batch(1 << 16, 1 << 12), Table(1, self.code)
        while len(self.batch.cand) < len(self.first):
            self.batch.grow()
        self.row, self.way = np.zeros_like(self.batch.cand), np.zeros(1 << 8, np.int64)
        self.batch_limit = BatchLimit(SLICE)
        self.notes, self.tally = self.notes_of_its_own(), np.zeros(walk_kernel.TALLY, np.int64)
        self.draws = np.array([task.seed % (1 << 64)], np.uint64)
        self.guide, self.taken = (
            np.array(task.guide(protocol), np.int64),
            np.zeros(actions, np.int64),
        )
        self.changing = np.zeros(actions, np.int64)
        covers = [self.layout.cover({name}) for name in watched(protocol.ir)]
        self.watched = np.array(
            [cover.get(word, 0) for cover in covers for word in range(self.layout.fixed_words)],
            np.int64,
        )
        self.evaluated, self.saved = self.tries_of_its_own(), self.tries_of_its_own()
        self.enabled, self.moving, self.new = (np.zeros(actions, np.int64) for _ in range(3))
        self.seen, self.reached, self.reached_before = (
            np.zeros(witnesses, np.int64),
            *(np.full(witnesses, kernel.NEVER) for _ in range(2)),
        )
        self.clear(self.notes)
        self.tally[walk_kernel.LENGTH] = kernel.NONE
        self.compile(lambda: self._wander(0))
        self.met = Walked(compile_seconds=time.perf_counter() - began)

    def _wander(self, budget: int) -> bool:
        b = self.batch
        lacking: bool = self.code.wander(
            self.first, self.first_at, self.row, self.way, b.cand, b.cand_at, b.cand_tail,
            b.cand_meta, self.table.prints, self.table.limit,
            self.notes, self.tally, self.draws, self.evaluated, self.saved, self.enabled,
            self.moving, self.new,
            self.seen, self.reached, self.reached_before, self.guide, self.watched, self.taken,
            self.changing, self.task.steps, self.task.walks, budget,
        )  # fmt: skip
        return lacking

    def run(self) -> Walked:
        """Run all walks, up to the first violation, an interruption, or the memory limit."""
        self.began = self.reported_at = time.perf_counter()
        with ending_in_order(self.met):
            while not self._finished():
                began = time.perf_counter()
                lacking = self._wander(self.batch_limit.size)
                self.batch_limit.took(self.batch_limit.size, time.perf_counter() - began)
                if lacking:
                    self._make_room()
                self._raise_undefined()
                self._look()
        self._report()
        return self.met

    def _finished(self) -> bool:
        walks, length = int(self.tally[walk_kernel.WALKS]), int(self.tally[walk_kernel.LENGTH])
        return self.bad(self.notes) is not None or (
            walks == self.task.walks and length in (kernel.NONE, self.task.steps)
        )

    def _make_room(self) -> None:
        if self.notes[kernel.FULL]:
            self.batch.grow()
            self.row = doubled(self.row)
            self.notes[kernel.FULL] = 0
        if self.tally[walk_kernel.LENGTH] + 2 > len(self.way):
            self.way = doubled(self.way)
        self.table.count = int(self.tally[walk_kernel.KNOWN])
        self.table.room_for(1)

    def _raise_undefined(self) -> None:
        """Raise the error for an expression without a value, if the walk has met one.

        The interpreter repeats the walk, and so produces the message.
        """
        if not self.notes[kernel.UNDEFINED]:
            return
        again = Walker(self.protocol, self.task)
        again.given = self.path()
        again.met.witnesses = self.witnesses(self.reached_before)
        again.walk()
        raise self.undefined(
            self.notes,
            self.state_of(self.row[: self.layout.fixed_words + self.tally[walk_kernel.TAIL]]),
        )

    def _look(self) -> None:
        """Report progress, and stop if a larger table would need more memory than the limit."""
        held = memory.held()
        memory.end_above(self.memory_limit, held + self.table.growth_for(1))
        now = time.perf_counter()
        if self.task.progress and now - self.reported_at > PROGRESS_SECONDS:
            self.reported_at = now
            walks, known, steps = (
                int(self.tally[i])
                for i in (walk_kernel.WALKS, walk_kernel.KNOWN, walk_kernel.STEPS)
            )
            busiest = self.actions[int(np.argmax(self.new))]
            self.task.progress(Progress(walks, known, steps, now - self.began, held, 0, busiest))

    def _report(self) -> None:
        met = self.met
        met.seconds = time.perf_counter() - self.began
        met.walks, met.steps, met.distinct_states = (
            int(self.tally[i]) for i in (walk_kernel.WALKS, walk_kernel.STEPS, walk_kernel.KNOWN)
        )
        met.coverage = self.coverage(self.evaluated, self.enabled, self.new)
        met.taken = dict(zip(self.actions, map(int, self.taken), strict=True))
        met.changing = {
            name for name, could in zip(self.actions, self.changing, strict=True) if could
        }
        met.left_scope = self.left_scope(self.evaluated)
        met.witnesses = self.witnesses(self.reached)
        found = self.bad(self.notes)
        if found is not None:
            met.violation = Violation(found[1], self.path())

    def path(self) -> tuple[int, ...]:
        """The present walk: the number of its initial state, then the position of each step."""
        return tuple(int(x) for x in self.way[: int(self.tally[walk_kernel.LENGTH]) + 1])
