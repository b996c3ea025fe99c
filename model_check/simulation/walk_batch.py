"""One batch of seeded walks in compiled code. Batches share nothing, so each can have a thread."""

import time

import numpy as np

from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.common.contract import Options, Violation
from ionian.model_check.explore.interpreted import walk_guide
from ionian.model_check.explore.interpreted.random_walks import Task, Walker
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.native.compiling.kernel import NEVER, NONE
from ionian.model_check.explore.native.records import Packed
from ionian.model_check.explore.search.program import walk_steps, workspace
from ionian.model_check.explore.search.program.arena import Arena
from ionian.model_check.explore.search.program.codegen import Program
from ionian.model_check.explore.search.program.engine import BatchLimit, Engine
from ionian.model_check.explore.search.storing.table import Table
from ionian.model_check.simulation import walk_kernel
from ionian.model_check.simulation.walk_kernel import Aspect, Guide, SeededWalk, Visit
from ionian.spec.language import Protocol

STEPS = 1 << 12
"""The first size of the buffer for successors, which has 16 words for each."""
_ROOM = 1 << 22
"""The words of a usual batch, so that its heap seldom moves."""


class WalkProgram(Program):
    """A program with the loop of seeded walks."""

    loops = (kernel, workspace, walk_steps, walk_guide, walk_kernel)


class WalkEngine(Engine):
    """The program and the initial states, which all batches share."""

    program_class = WalkProgram

    def __init__(self, protocol: Protocol, task: Task) -> None:
        super().__init__(protocol, Options(properties=task.properties))
        self.first, self.first_at = self.rows_of(self.initial_states())
        masks = [self.layout.mask_of({name}) for name in walk_guide.watched(protocol.ir)]
        self.watched = np.array(masks, np.int64).ravel()


class WalkBatch:
    """The walks of one of `Task.batches`. Compiled code returns after `max_steps` at a time."""

    def __init__(self, engine: WalkEngine, task: Task, max_steps: int) -> None:
        self.engine, self.task = engine, task
        self.violation: Violation | None = None
        self.table, self.call_size = Table(1, engine.code), BatchLimit(max_steps)
        self.arena = arena = Arena(_ROOM)
        self.walk = walk = engine.new_worker(arena, SeededWalk)
        walk.seed(task.seed)
        walk.depth, walk.max_walks, walk.max_depth = NONE, task.walks, min(task.steps, NEVER)
        for_actions = (arena.new_list(len(engine.actions)) for _ in range(4))
        walk.enabled, walk.moving, walk.taken, walk.changing = for_actions
        walk.reached, walk.reached_before = (arena.new_list(walk.seen.count) for _ in range(2))
        arena.view(walk.reached)[:] = arena.view(walk.reached_before)[:] = NEVER
        walk.path = arena.new_list(1 << 8)
        walk.row = arena.new_list(max(16 * STEPS, len(engine.first)))
        arena.give_room(walk.steps, walk.row.count, STEPS)
        self._add_guide()
        self._make_room()

    def _add_guide(self) -> None:
        """Give the walks the guide that the interpreter would begin with, as a record."""
        arena, walk, model = self.arena, self.walk, self.task.guide(self.engine.protocol)
        if model is not None:
            guide = walk.guide = arena.new(Guide, model.aspect_count * Aspect.SIZE)
            guide.random = model.random
            guide.action_count, guide.aspect_count = model.action_count, model.aspect_count
            walk.watched = arena.new_list(len(self.engine.watched))
            arena.view(walk.watched)[:] = self.engine.watched

    def run_walks(self, steps: int) -> bool:
        """Take a limited number of steps. Returns whether a buffer is too small."""
        engine, walk = self.engine, self.walk
        lacks_room: bool = engine.code.run_walks(
            self.arena.words, walk.address, engine.first, engine.first_at, self.table.hashes, steps
        )
        return lacks_room

    def advance(self, seconds: float) -> None:
        """Walk for about the given time, or to the end of the batch."""
        until = time.perf_counter() + seconds
        while not self.has_ended:
            began = time.perf_counter()
            if self.run_walks(self.call_size.size):
                self._make_room()
            self.call_size.took(self.call_size.size, time.perf_counter() - began)
            bad = self.engine.bad(self.walk)
            if bad is not None and not self.walk.notes.undefined:
                self.violation = Violation(bad[1], tuple(self.walk.taken_path()))
            if time.perf_counter() > until:
                return

    @property
    def has_ended(self) -> bool:
        """Whether all walks are done, or one has met a violation or an undefined expression."""
        walk = self.walk
        is_done = walk.walk_count == walk.max_walks and walk.depth in (NONE, walk.max_depth)
        return bool(is_done or self.violation or walk.notes.undefined)

    def _make_room(self) -> None:
        arena, walk = self.arena, self.walk
        if walk.notes.is_full:
            arena.give_room(walk.steps, 2 * walk.steps.word_room, 2 * walk.steps.row_room)
            walk.row = arena.doubled(walk.row)
            walk.notes.is_full = 0
        if walk.depth + 2 > walk.path.count:
            walk.path = arena.doubled(walk.path)
        self.table.count = walk.visit_count
        self.table.room_for(1)
        if walk.visit_room < self.table.limit:
            old, words = walk.visits, walk.visit_count * Visit.SIZE
            walk.visit_room = self.table.limit
            walk.visits = arena.new(Packed[Visit], walk.visit_room * Visit.SIZE)
            arena.view(walk.visits, words)[:] = arena.view(old, words)

    def raise_undefined(self) -> None:
        """Raise the error for an undefined expression, if a walk has met one.

        The interpreter repeats the walk, and so produces the message.
        """
        if not self.walk.notes.undefined:
            return
        again = Walker(self.engine.protocol, self.task)
        again.given = self.walk.taken_path()
        again.met.witnesses = self.engine.witnesses(self.arena.view(self.walk.reached_before))
        again.walk()
        raise self.engine.undefined(self.walk.notes.undefined)

    def present_row(self) -> Words:
        """A copy of the state that the current walk has reached."""
        length = self.engine.layout.fixed_words + self.walk.tail
        return self.arena.view(self.walk.row, length).copy()
