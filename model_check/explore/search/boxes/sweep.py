"""One pass over all boxes, in rounds. A round has a task for each shared value that rows reach."""

import math
import random
import sys
from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from typing import Any

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.common.effort import BOX, spend, until_turn
from ionian.model_check.explore.prepare.reduction.locality import NotLocal
from ionian.model_check.explore.search.audit.sample import SEED
from ionian.model_check.explore.search.boxes import frontier
from ionian.model_check.explore.search.boxes.kernel.commands import Command
from ionian.model_check.explore.search.boxes.kernel.records import (
    UNDECIDED,
    VIOLATION,
    BoxRow,
    Tally,
)
from ionian.model_check.explore.search.boxes.store import Rows
from ionian.model_check.explore.search.boxes.worker import EXACT, BoxWorker, Done, Relaxation, Task
from ionian.model_check.explore.search.boxes.worker_pool import WorkerPool
from ionian.spec.language import State

MANY_TASKS, FEWEST_STATES = 2000, 50
"""A task costs about as much as this many states. If many have fewer, boxes gain nothing."""
_MAX_SAMPLES_PER_BOX = 64
_FLAGGED_BOXES = 4
"""A flag of an over-approximate box may be spurious, so about this many boxes are tried."""


@dataclass(frozen=True, order=True)
class FlaggedBox:
    """A box with a flag: its depth, its task, and its number there."""

    depth: int
    task: int
    box: int


@dataclass(frozen=True)
class Links:
    """The links of a batch. For each task, it has the shared value and the number of links."""

    first_task: int
    values: Words
    counts: Words
    rows: Rows


class _Growing:
    """An array that is appended to."""

    def __init__(self, items: npt.NDArray[Any]) -> None:
        self.items = self._room = items

    def extend(self, more: npt.NDArray[Any]) -> None:
        count, end = len(self.items), len(self.items) + len(more)
        if end > len(self._room):
            self._room = np.empty((2 * end, *more.shape[1:]), self.items.dtype)
            self._room[:count] = self.items
        self._room[count:end] = more
        self.items = self._room[:end]


class Sweep:
    """The boxes under one relaxation. Results are combined in the order of their tasks."""

    def __init__(self, worker_pool: WorkerPool, relaxation: Relaxation) -> None:
        self.worker_pool, self.relaxation = worker_pool, relaxation
        self._kept = _Growing(worker_pool.first_rows[:0])
        self._starts = _Growing(np.zeros(1, np.int64))
        self._value_of_box = _Growing(np.zeros(0, np.int32))
        self.values: dict[bytes, int] = {}
        """The number of each shared value."""
        self.links: list[Links] = []
        self.flagged_boxes = defaultdict[int, list[FlaggedBox]](list)
        """For each flag: some boxes of the first rounds that have it."""
        self.counts = np.zeros(64, np.int64)
        self.tasks = self.boxes = self.offers = self.states = self.depth = self.flags = 0
        self._waiting = [worker_pool.first_rows]
        self.paid = 0
        """The boxes whose effort is counted, also those of an unfinished round."""
        self._price = BOX * max(9, worker_pool.engine.program.nodes**2) // 9

    @property
    def kept(self) -> Rows:
        """The new boxes of all tasks."""
        return self._kept.items

    @property
    def starts(self) -> Words:
        """Where the boxes of each task begin in `kept`."""
        return self._starts.items

    @property
    def value_of_box(self) -> Rows:
        """For each box in `kept`: the number of its shared value, or -1 if it is covered."""
        return self._value_of_box.items

    @property
    def has_work(self) -> bool:
        """Whether the frontier has boxes, and the sweep is not stuck."""
        return bool(self._waiting) and not self.is_stuck

    @property
    def is_stuck(self) -> bool:
        """Whether a box has a violation or an undecided case."""
        return bool(self.flags & (VIOLATION | UNDECIDED))

    def round(self, look: Callable[[int, int], None]) -> None:
        """Do the next round. `look` is as for `WorkerPool.do`."""
        is_thin = self.tasks > MANY_TASKS and self.states < FEWEST_STATES * self.tasks
        if is_thin and not self.relaxation.beam:
            raise NotLocal("boxes hold few states, perhaps since variables belong to no node")
        values, tasks = self._next_tasks()
        results = self.worker_pool.do(tasks, partial(self._pay, look))
        del tasks
        figures = np.concatenate([done.figures for done in results])
        self._starts.extend(self.boxes + np.cumsum(figures[:, Tally.KEPT]))
        for done in results:
            self._kept.extend(done.kept)
            if done.links is not None:
                own = values[done.number - self.tasks :][: len(done.figures)]
                self.links.append(Links(done.number, own, done.figures[:, Tally.LINKS], done.links))
        new, of_new = self.kept[self.boxes :], values.repeat(figures[:, Tally.KEPT])
        self._value_of_box.extend(np.where(new[:, BoxRow.IS_COVERED], -1, of_new))
        self._waiting = [done.sent for done in results if len(done.sent)]
        self._note_flags(results)
        self.tasks += len(values)
        self.boxes += len(new)
        self.offers += int(figures[:, Tally.OFFERS].sum())
        self.states += int(figures[:, Tally.STATES].sum())
        self.depth = int(new[:, BoxRow.DEPTH].max(initial=self.depth))

    def _next_tasks(self) -> tuple[Words, list[Task]]:
        """Empty the frontier. Returns the number of each task's shared value, and the batches."""
        given, self._waiting = np.concatenate(self._waiting), []
        shared, of_given = frontier.shared_values(self.worker_pool.own, given)
        beam, known = self.relaxation.beam, self.values
        values = np.array([known.setdefault(each, len(known)) for each in shared[: beam or None]])
        order = frontier.order_of(given, of_given, beam)
        # A covered box has the value -1, which selects the last element.
        task_of_value = np.full(len(known) + 1, -1, np.int32)
        task_of_value[values] = np.arange(len(values))
        of_kept = task_of_value[self.value_of_box]
        earlier = np.flatnonzero(of_kept >= 0)
        owners = np.concatenate([of_kept[earlier], of_given[order]])
        counted = (owners[: len(earlier)], owners)
        sizes = np.stack([np.bincount(each, minlength=len(values)) for each in counted], axis=1)
        indices = np.concatenate([len(given) + np.arange(len(earlier)), order])
        given = np.concatenate([given, self.kept[earlier]])
        rows = given.take(indices[np.argsort(owners, kind="stable")], axis=0)
        return values, list(self._batches(sizes, rows))

    def _batches(self, sizes: Words, rows: Rows) -> Iterator[Task]:
        wanted = sum(self.worker_pool.engine.program.witness_flags.values()) & ~self.flags
        bounds = np.append(0, np.cumsum(sizes[:, 1]))
        offers_each = max(len(rows) / len(sizes), self.offers / max(1, self.tasks))
        for part in frontier.batches(len(sizes), offers_each):
            own = rows[bounds[part.start] : bounds[part.stop]]
            yield Task(self.tasks + part.start, self.relaxation, wanted, sizes[part], own)

    def _pay(self, look: Callable[[int, int], None], boxes: int, tasks: int) -> None:
        # The clock decides by how much a search has passed its limit when it notices that.
        counted = min(self.boxes + boxes, self.worker_pool.engine.options.max_boxes or sys.maxsize)
        while self.paid < counted:
            # If a side task ends the search, `paid` is the same on every machine.
            due = max(1, until_turn() / self._price)
            new = math.ceil(min(counted - self.paid, due))
            self.paid += new
            spend(self._price * new)
        look(boxes, tasks)

    def uncovered(self, shared: bytes) -> Rows:
        """The boxes of a shared value that were expanded."""
        return self.kept[np.flatnonzero(self.value_of_box == self.values[shared])]

    def path(self, flagged: FlaggedBox) -> Rows:
        """The path from an initial state to a flagged box."""
        rows = [self.kept[self.starts[flagged.task] + flagged.box]]
        while rows[-1][BoxRow.SOURCE] >= 0:
            rows.append(self.kept[self.starts[rows[-1][BoxRow.SOURCE]] + rows[-1][BoxRow.PARENT]])
        return np.array(rows[::-1])

    def _note_flags(self, results: list[Done]) -> None:
        counts = sum(done.counts.sum(axis=0, dtype=np.int64) for done in results)
        self.counts += counts
        for bit in np.flatnonzero(counts).tolist():
            self.flags |= 1 << bit
            known = self.flagged_boxes[1 << bit]
            if len(known) < _FLAGGED_BOXES:
                new = (box for done in results for box in self._first_boxes(done, bit))
                known += sorted(new)[:_FLAGGED_BOXES]

    def _first_boxes(self, done: Done, bit: int) -> Iterator[FlaggedBox]:
        for index in np.flatnonzero(done.counts[:, bit]).tolist():
            task, box = done.number + index, done.first_box.item(index, bit)
            yield FlaggedBox(self.kept.item(self.starts[task] + box, BoxRow.DEPTH), task, box)


def sample_of(sweep: Sweep) -> Iterator[State]:
    """States of random boxes, for the audit. They do not depend on the number of workers."""
    chance, worker, values = random.Random(SEED), sweep.worker_pool.own, list(sweep.values)
    for _ in range(min(4 * sweep.states, _MAX_SAMPLES_PER_BOX * sweep.boxes)):
        rows = sweep.uncovered(chance.choice(values))
        if len(rows):
            row = rows[chance.randrange(len(rows))]
            yield worker.with_room(partial(_some_state, worker, row, chance))


def _some_state(worker: BoxWorker, row: Rows, chance: random.Random) -> State:
    heap = worker.begin(EXACT, 0)
    box = heap.memory.offer
    heap.run(Command.READ_ROW, rows=row)
    sets = (sorted(members, key=heap.items) for members in heap.sets(box))
    parts = [box.shared, *map(chance.choice, sets)]
    return heap.state_of(parts, heap.messages(box.messages))
