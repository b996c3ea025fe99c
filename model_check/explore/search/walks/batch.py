"""One batch of seeded walks in compiled code. Batches share nothing, so each can have a thread."""

from __future__ import annotations

import time

import numpy as np

from ionian.model_check.explore.common.contract import Options, Violation
from ionian.model_check.explore.interpreted.random_walks import Task, Walker
from ionian.model_check.explore.interpreted.walk_guide import watched
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.search.program import walk_kernel
from ionian.model_check.explore.search.program.engine import (
    Batch,
    BatchLimit,
    Engine,
    doubled,
    padded,
)
from ionian.model_check.explore.search.storing.table import Table, Words
from ionian.model_check.shared.running.evaluation import guarded
from ionian.spec.language import Protocol


class WalkEngine(Engine):
    """The program and the initial states, which all batches share."""

    def __init__(self, protocol: Protocol, task: Task) -> None:
        super().__init__(protocol, Options(properties=task.properties))
        with guarded(protocol, "init", None):
            self.first, self.first_at = self.rows_of(protocol.initial_states())
        covers = [self.layout.cover({name}) for name in watched(protocol.ir)]
        words = range(self.layout.fixed_words)
        self.watched = np.array([cover.get(i, 0) for cover in covers for i in words], np.int64)


class WalkBatch:
    """The walks of one of `Task.batches`. Compiled code returns after `most_steps` at a time."""

    def __init__(self, engine: WalkEngine, task: Task, most_steps: int) -> None:
        self.engine, self.task = engine, task
        self.violation: Violation | None = None
        actions, witnesses = len(engine.actions), len(engine.program.witnesses)
        self.successors, self.table = Batch(1 << 16, 1 << 12), Table(1, engine.code)
        while len(self.successors.cand) < len(engine.first):
            self.successors.grow()
        self.found = np.zeros(2 * self.table.limit, np.uint64)
        self.row, self.path = np.zeros_like(self.successors.cand), padded(1 << 8)
        self.call_size = BatchLimit(most_steps)
        self.notes, self.tally_words = engine.notes_of_its_own(), padded(walk_kernel.Tally.SIZE)
        self.tally = walk_kernel.Tally(self.tally_words)
        self.draws = padded(1).view(np.uint64)
        self.draws[0] = task.seed % (1 << 64)
        self.guide = np.array(task.guide(engine.protocol), np.int64)
        self.evaluated, self.saved = engine.tries_of_its_own(), engine.tries_of_its_own()
        self.enabled, self.moving, self.taken, self.changing = (padded(actions) for _ in range(4))
        self.seen, self.reached, self.reached_before = (padded(witnesses) for _ in range(3))
        self.reached[:] = self.reached_before[:] = kernel.NEVER
        engine.clear(self.notes)
        self.tally.length = kernel.NONE

    def run_walks(self, steps: int) -> bool:
        """Take a limited number of steps. Returns whether a buffer is too small."""
        engine, b = self.engine, self.successors
        lacks_room: bool = engine.code.run_walks(
            engine.first, engine.first_at, self.row, self.path, b.cand, b.cand_at, b.cand_tail,
            b.cand_meta, self.table.hashes, self.table.limit,
            self.notes, self.tally_words, self.draws, self.evaluated, self.saved, self.enabled,
            self.moving, self.found,
            self.seen, self.reached, self.reached_before, self.guide, engine.watched, self.taken,
            self.changing, self.task.steps, self.task.walks, steps,
        )  # fmt: skip
        return lacks_room

    def advance(self, seconds: float) -> None:
        """Walk for about the given time, or to the end of the batch."""
        until = time.perf_counter() + seconds
        while not self.has_ended:
            began = time.perf_counter()
            if self.run_walks(self.call_size.size):
                self._make_room()
            self.call_size.took(self.call_size.size, time.perf_counter() - began)
            bad = self.engine.bad(self.notes)
            if bad is not None and not self.notes[kernel.UNDEFINED]:
                self.violation = Violation(bad[1], self._path())
            if time.perf_counter() > until:
                return

    @property
    def has_ended(self) -> bool:
        """Whether all walks are done, or one has met a violation or an undefined expression."""
        walks, length = self.tally.walks, self.tally.length
        is_done = walks == self.task.walks and length in (kernel.NONE, self.task.steps)
        return bool(is_done or self.violation or self.notes[kernel.UNDEFINED])

    def _make_room(self) -> None:
        if self.notes[kernel.FULL]:
            self.successors.grow()
            self.row = doubled(self.row)
            self.notes[kernel.FULL] = 0
        if self.tally.length + 2 > len(self.path):
            self.path = doubled(self.path)
        self.table.count = int(self.tally.known)
        self.table.room_for(1)
        while len(self.found) < 2 * self.table.limit:
            self.found = doubled(self.found)

    def raise_undefined(self) -> None:
        """Raise the error for an undefined expression, if a walk has met one.

        The interpreter repeats the walk, and so produces the message.
        """
        if not self.notes[kernel.UNDEFINED]:
            return
        again = Walker(self.engine.protocol, self.task)
        again.given = self._path()
        again.met.witnesses = self.engine.witnesses(self.reached_before)
        again.walk()
        raise self.engine.undefined(self.notes, self.engine.state_of(self.present_row()))

    def present_row(self) -> Words:
        """A copy of the state that the current walk has reached."""
        return self.row[: self.engine.layout.fixed_words + self.tally.tail].copy()

    def _path(self) -> tuple[int, ...]:
        """The current walk: the number of its initial state, then the position of each step."""
        return tuple(int(x) for x in self.path[: int(self.tally.length) + 1])
