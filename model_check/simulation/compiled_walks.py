"""Seeded random walks in compiled code, on several threads.

They choose and check the same steps as the interpreter (`explore/interpreted/random_walks.py`).
"""

import itertools
import time
from collections import deque
from collections.abc import Collection, Iterator
from concurrent.futures import FIRST_COMPLETED, Future, wait
from contextvars import copy_context
from functools import partial

import numpy as np

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import Progress, end_after, ending_in_order
from ionian.model_check.explore.common.memory import if_it_fits
from ionian.model_check.explore.interpreted.random_walks import Task, Walked
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.search.program.engine import PROGRESS_SECONDS
from ionian.model_check.explore.search.storing.table import Table
from ionian.model_check.simulation.walk_batch import WalkBatch, WalkEngine
from ionian.platforms.threads import ThreadPool
from ionian.spec.language import Protocol

SLICE = 4_096
"""The maximum number of steps before progress and Ctrl-C are handled again."""
_LOOK_SECONDS = 0.5
_OVERTIME = 3.0
"""After a violation, earlier batches get this many seconds beyond the limit to find their own."""


def walk(protocol: Protocol, task: Task) -> Walked:
    """Walk with compiled code.

    Raises ScopeError if the scope does not fit the layout, and SpecError if an expression is
    undefined.
    """
    return CompiledWalks(protocol, task).run()


class CompiledWalks:
    """The walks of one task. Batches run in parallel, but are counted in order.

    So the result does not depend on the number of threads.
    """

    def __init__(
        self, protocol: Protocol, task: Task, first_batch: type[WalkBatch] = WalkBatch
    ) -> None:
        began = time.perf_counter()
        self.task, self.engine = task, WalkEngine(protocol, task)
        self._waiting: Iterator[Task] = task.batches()
        self.first_batch = first_batch(self.engine, next(self._waiting), SLICE)
        self._max_open = 2 * task.workers
        self._open = deque([self.first_batch])
        """The batches that have begun, and are not yet counted."""
        self._table, actions = Table(1, self.engine.code), len(self.engine.actions)
        self._evaluated = np.zeros(self.engine.evaluated_size, np.int64)
        self._enabled, self._taken, self._changing = np.zeros((3, actions), np.int64)
        self._new = np.zeros(1 + actions, np.int64)
        self._reached = np.full(len(self.engine.program.witnesses), kernel.NEVER)
        self.engine.compile(lambda: self.first_batch.run_walks(0))
        self._began = self._reported_at = time.perf_counter()
        self.walked = Walked(compile_seconds=self._began - began)

    def run(self) -> Walked:
        """Run all walks, up to the first violation, an interruption, or a limit."""
        running: dict[Future[None], WalkBatch] = {}
        with ending_in_order(self.walked), ThreadPool(self.task.workers) as pool:
            while self.walked.violation is None:
                for batch in self._next_batches(list(running.values())):
                    # Uncompiled code, as for a debugger, needs the caller's settings of NumPy.
                    work = pool.submit(copy_context().run, batch.advance, PROGRESS_SECONDS / 5)
                    running[work] = batch
                if not running:
                    break
                for ended in wait(running, _LOOK_SECONDS, FIRST_COMPLETED).done:
                    ended.result()
                    del running[ended]
                self._count_ended(running.values())
                self._look()
        while self._open and self.walked.violation is None:
            # An interrupt looks like an undefined expression.
            if self.walked.stopped != "interrupted":
                self._open[0].raise_undefined()
            self._count(self._open.popleft())
        self._report()
        return self.walked

    def _next_batches(self, running: Collection[WalkBatch]) -> list[WalkBatch]:
        """Work for the idle threads. No batch matters if an earlier one has a violation."""
        idle = self.task.workers - len(running)
        needed = list(itertools.takewhile(lambda batch: batch.violation is None, self._open))
        ready = [batch for batch in needed if batch not in running and not batch.has_ended]
        if len(needed) == len(self._open):
            room = min(idle - len(ready), self._max_open - len(self._open))
            for task in itertools.islice(self._waiting, max(0, room)):
                make = partial(WalkBatch, self.engine, task, SLICE)
                batch = if_it_fits(make) if self._open else make()
                if batch is None:  # it waits until another one has ended
                    self._waiting = itertools.chain([task], self._waiting)
                    self._max_open = len(self._open)
                    break
                self._open.append(batch)
                ready.append(batch)
        return ready[:idle]

    def _count_ended(self, running: Collection[WalkBatch]) -> None:
        while self._open and self.walked.violation is None:
            if self._open[0] in running or not self._open[0].has_ended:
                return
            self._open[0].raise_undefined()
            self._count(self._open.popleft())

    def _count(self, batch: WalkBatch) -> None:
        """Add a batch's statistics to those of the batches before it."""
        walk, view = batch.walk, batch.arena.view
        self.walked.violation = batch.violation
        self.walked.walks += walk.walk_count
        self.walked.steps += walk.step_count
        self._evaluated += view(walk.evaluated)
        self._enabled += view(walk.enabled)
        self._taken += view(walk.taken)
        self._changing |= view(walk.changing)
        self._reached = np.minimum(self._reached, view(walk.reached))
        self._table.count = int(self._new.sum())
        self._table.room_for(walk.visit_count)
        self.engine.code.add_states(batch.arena.words, walk.address, self._table.hashes, self._new)

    def _look(self) -> None:
        """Report progress, and stop at the time limit, or if the tables need too much memory."""
        walks = self.walked.walks + sum(batch.walk.walk_count for batch in self._open)
        if self.walked.violation is not None or (walks == self.task.walks and not self._open):
            return
        held, now = memory.held(), time.perf_counter()
        states = sum(batch.walk.visit_count for batch in self._open)
        memory.end_above(self.engine.memory_limit, held + self._table.growth_for(states))
        overtime = _OVERTIME if any(batch.violation for batch in self._open) else 0
        end_after(self.task.max_time and self.task.max_time + overtime, now - self._began)
        if self.task.progress and now - self._reported_at > PROGRESS_SECONDS:
            self._reported_at = now
            steps = self.walked.steps + sum(batch.walk.step_count for batch in self._open)
            known = max(states, int(self._new.sum()))
            taken = self.first_batch.arena.view(self.first_batch.walk.taken)
            busiest = self.engine.actions[int(np.argmax(taken))]
            self.task.progress(Progress(walks, known, steps, now - self._began, held, 0, busiest))

    def _report(self) -> None:
        walked, engine = self.walked, self.engine
        walked.seconds = time.perf_counter() - self._began
        walked.distinct_states = int(self._new.sum())
        walked.coverage = engine.coverage(self._evaluated, self._enabled, self._new[1:])
        walked.taken = dict(zip(engine.actions, map(int, self._taken), strict=True))
        walked.changing = set(itertools.compress(engine.actions, self._changing))
        walked.left_scope = engine.left_scope(self._evaluated)
        walked.witnesses = engine.witnesses(self._reached)
