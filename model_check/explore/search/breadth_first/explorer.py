"""The native explorer: runs the generated program level by level, with one or more workers.

The frontier is a list of chunks: rows and their offsets. Each chunk is processed in slices. A slice
goes through the three phases of the kernel and gives one chunk of the next level.

For traces, each state has two small numbers: its number of children, and its position among its
parent's successors. States are numbered in breadth-first order, so these two are enough to find the
path back.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, wait

import numpy as np

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import (
    Options,
    Outcome,
    Progress,
    Violation,
    auditing,
    end_after,
    ending_in_order,
)
from ionian.model_check.explore.common.estimate import estimate
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.search.audit.sample import Sample
from ionian.model_check.explore.search.breadth_first.buffers import RECENT, Buffers
from ionian.model_check.explore.search.breadth_first.probe import Probe, Searched
from ionian.model_check.explore.search.program.engine import (
    PROGRESS_SECONDS,
    BatchLimit,
    Engine,
)
from ionian.model_check.explore.search.program.possible_deadlocks import possible_deadlocks
from ionian.model_check.explore.search.storing.chunks import (
    SLICE,
    Chunk,
    Links,
    Positions,
    Spilled,
    coalesced,
)
from ionian.model_check.explore.search.storing.table import Hashes, Table, Words
from ionian.model_check.shared.explaining.deadlock import is_deadlock
from ionian.model_check.shared.running.evaluation import DEADLOCK, guarded
from ionian.model_check.shared.running.fairness import Fairness
from ionian.spec.language import Protocol, State


class Explorer(Engine):
    """One search."""

    def __init__(
        self, protocol: Protocol, options: Options, fairness: Fairness | None = None
    ) -> None:
        began = time.perf_counter()
        super().__init__(protocol, options, fairness)
        self.workers = max(1, options.workers)
        shape = len(self.actions), len(self.program.witnesses), self.wide
        self.buffers = [
            Buffers(self.notes_of_its_own(), self.tries_of_its_own(), *shape)
            for _ in range(self.workers)
        ]
        self.compile(self._compile)
        self.compiled_for = self.code.compile_seconds
        self.links = Links()
        self.fairness = fairness
        self.sample = Sample[Words]()
        self.totals = {
            name: np.zeros_like(getattr(self.buffers[0], name))
            for name in ("evaluated", "enabled", "new")
        }
        self.outcome = Outcome(compile_seconds=time.perf_counter() - began)
        self.outcome.witnesses = {w.name: None for w in self.program.witnesses}
        self.violated: tuple[str, int, tuple[int, ...]] | None = None
        """The name of the first violation, the number of the state in breadth-first order, and the
        position of the step from it, if there is one.
        """
        self.frontier: list[Chunk | Spilled] = []
        self.following: list[Chunk | Spilled] = []
        self.base = self.consumed = self.added = 0
        self.mostly_new = True
        """Whether most states that `expand` keeps are new, even without a look at the table."""
        self.batch_limit = BatchLimit(SLICE)
        self.began = self.reported_at = time.perf_counter()

    def _compile(self) -> None:
        """Run every compiled function once on empty input."""
        self.table = Table(self.workers, self.code, self.wide)
        b, empty, hashes = self.buffers[0], np.zeros(2, np.int64), self.table.hashes
        self._expand(b, Chunk(empty, empty), 0, 0, hashes, 1, 1)
        self.code.claim(b.found_hash, b.accepted, 0, hashes, 0, 1, 1, b.own, b.own_hash, b.notes)
        self.code.absorb(
            b.found,
            b.found_at,
            b.found_meta,
            b.accepted,
            0,
            0,
            np.zeros(1, np.uint16),
            b.positions,
            b.notes,
            b.new,
            b.seen,
        )
        self.code.enter(empty, empty, 0, hashes, 1, 1, b.accepted, b.found_meta)

    def _reset(self, b: Buffers) -> None:
        """Reset a worker's buffers for the next slice."""
        self.clear(b.notes)
        b.recent[:] = 0
        b.evaluated[:] = 0
        b.enabled[:] = 0

    def _expand(
        self,
        b: Buffers,
        chunk: Chunk,
        low: int,
        high: int,
        table: Hashes,
        shards: int,
        shard_size: int,
    ) -> None:
        self.code.expand(
            chunk.rows, chunk.offsets, low, high, b.cand, b.cand_at, b.cand_tail, b.cand_meta,
            b.found, b.found_at, b.found_hash, b.found_meta, b.recent,
            table, shards, shard_size, b.notes, b.evaluated, b.saved, b.enabled, b.seen, b.edges,
        )  # fmt: skip

    def run(self) -> Outcome:
        """Explore level by level, up to the last new state, a violation or a limit."""
        self.began = time.perf_counter()
        with ThreadPoolExecutor(self.workers) as pool:
            self.pool = pool
            with ending_in_order(self.outcome):
                self.enter()
                self._levels()
            self.end()
        self.outcome.seconds = self.seconds()
        self.report()
        if self.options.audit and self.outcome.found_nothing:
            with auditing(self.outcome):
                self.audit()
        return self.outcome

    def audit(self) -> None:
        """Let CPython repeat the sample. Raises AuditError if it disagrees."""
        self.outcome.sample = self.probe().run()

    def probe(self) -> Probe:
        """The audit's access to this search, after it has ended."""
        searched = Searched(
            engine=self,
            buffers=self.buffers[0],
            expand_one=self.expand_one,
            table=self.table,
            sample=self.sample,
            frontier=self.frontier,
            steps=self.outcome.generated_states,
            fairness=self.fairness,
        )
        return Probe(searched)

    def expand_one(self, chunk: Chunk, table: Table) -> bool:
        """Leave the steps of one state in the first worker's buffers.

        Returns whether these are too small.
        """
        b = self.buffers[0]
        self._reset(b)
        self._expand(b, chunk, 0, 1, table.hashes, table.shards, table.shard_size)
        return bool(b.notes[kernel.FULL])

    def seconds(self) -> float:
        """The time spent exploring."""
        return time.perf_counter() - self.began

    def visited(self, state: State) -> bool:
        """Whether the table holds a state's fingerprint."""
        row = self.layout.pack(self.program.reduction.forget(state))
        # If the table already has the fingerprint, `enter` does not accept the state.
        fresh, meta = np.ones(1, np.bool_), np.zeros(1, np.int64)
        self.code.enter(
            np.array(row, np.int64),
            np.array([0, len(row)], np.int64),
            1,
            self.table.hashes,
            self.workers,
            self.table.shard_size,
            fresh,
            meta,
        )
        return not fresh[0]

    def _has_work(self) -> bool:
        """Whether another level must be expanded."""
        out = self.outcome
        return (
            self.consumed < out.distinct_states
            and self.violated is None
            and out.violation is None
            and out.depth != self.options.max_depth
        )

    def _levels(self) -> None:
        while self._has_work():
            chunks, self.frontier = self.frontier, []
            for i, chunk in enumerate(chunks):
                chunks[i] = Chunk(np.zeros(0, np.int64), np.zeros(1, np.int64))
                self.consume(chunk.load())
            self.end_level()

    def side_by_side(self, work: Callable[[int], None]) -> None:
        """Run a phase on all workers, the first one in this thread.

        Compiled code releases the GIL.
        """
        others = [self.pool.submit(work, w) for w in range(1, self.workers)]
        try:
            work(0)
        finally:
            wait(others)
        for other in others:
            other.result()

    def enter(self) -> None:
        """Enter and check the initial states."""
        with guarded(self.protocol, "init", None):
            states = (
                self.protocol.initial_states()
                if self.options.start is None
                else list(self.options.start)
            )
        flat, offsets = self.rows_of([self.program.reduction.forget(s) for s in states])
        count, b = len(states), self.buffers[0]
        while len(b.accepted) < count:
            b.grow()
        self._reset(b)
        self.table.room_for(count, self.side_by_side)
        self.code.enter(
            flat,
            offsets,
            count,
            self.table.hashes,
            self.workers,
            self.table.shard_size,
            b.accepted,
            b.found_meta,
        )
        self.first_numbers = [i for i, a in enumerate(b.accepted[:count]) if a]
        self.code.absorb(
            flat,
            offsets,
            b.found_meta,
            b.accepted,
            count,
            0,
            np.zeros(count, np.uint16),
            b.positions,
            b.notes,
            b.new,
            b.seen,
        )
        if b.notes[kernel.UNDEFINED]:
            self.interpret(tuple(states), 0)
        kept = int(b.notes[kernel.ACCEPTED])
        b.accepted[:] = True
        self.outcome.distinct_states = self.links.first = self.table.count = kept
        self.outcome.levels = [kept]
        self.frontier = [Chunk(flat[: offsets[kept]], offsets[: kept + 1])]
        self._witnesses(0)
        found = self.bad(b.notes)
        if found is not None:
            self.outcome.violation = Violation(found[1], (found[0],))

    # --- methods that the searches on disk and for liveness override

    def keep(self, b: Buffers, children: Positions, found: Chunk | None) -> None:
        """Keep the new states that a worker found in a slice, and each parent's child count."""
        self.links.children.append(children)
        self.links.positions.append(b.positions[: int(b.notes[kernel.ACCEPTED])].copy())
        if found is not None:
            self.following.append(found)

    def end_level(self) -> None:
        """Make the states found the next level."""
        self.frontier, self.following = (
            coalesced(self.following, self.pool if self.workers > 1 else None),
            [],
        )
        self.note_level(sum(chunk.count for chunk in self.frontier))

    def note_level(self, states: int) -> None:
        """Count a new level, unless it is empty."""
        if states:
            self.outcome.depth += 1
            self.outcome.levels.append(states)

    def reserve(self) -> int:
        """The bytes that the next slice may add."""
        return self.table.growth_for(self._most_found()) + self.added

    def make_room(self, needed: int) -> None:
        """The next slice needs more memory than the limit."""
        memory.end_above(self.memory_limit, needed)

    def end(self) -> None:
        """The search has ended, perhaps early."""

    # --- one slice

    def consume(self, chunk: Chunk) -> None:
        """Expand the states of a chunk."""
        low, size = 0, SLICE
        self.base = self.consumed
        self.sample.offer(chunk.count, chunk.row)
        while low < chunk.count:
            high = min(chunk.count, low + min(size, self.batch_limit.size))
            slice_began = time.perf_counter()
            done = self._slice(chunk, low, high)
            self.batch_limit.took(done - low, time.perf_counter() - slice_began)
            if done == low:
                for b in self.buffers:
                    b.grow()
            elif done < high:
                size = max(256, size // 2)
            self.consumed += done - low
            low = done
            self._look()

    def _slice(self, chunk: Chunk, low: int, high: int) -> int:
        """Take parents low..high-1 through the three phases.

        Returns the first parent that was not processed.
        """
        bounds = np.array(
            [low + (high - low) * w // self.workers for w in range(self.workers + 1)], np.int64
        )
        if self.workers == 1:
            self.table.room_for(self._most_found(), self.side_by_side)
        table = self.table

        def expand(w: int) -> None:
            self._reset(self.buffers[w])
            self.buffers[w].notes[kernel.MOSTLY_NEW] = self.mostly_new
            self._expand(
                self.buffers[w],
                chunk,
                int(bounds[w]),
                int(bounds[w + 1]),
                table.hashes,
                table.shards,
                table.shard_size,
            )
            self.buffers[w].accepted[: self.buffers[w].notes[kernel.FOUND]] = True

        self.side_by_side(expand)
        used = []
        done = low
        self._raise_undefined(self.buffers, chunk, low)
        for b in self.buffers:
            self.refuse_many_steps(b.notes)
        for w, b in enumerate(self.buffers):
            used.append(b)
            done = int(b.notes[kernel.NEXT_PARENT])
            if done < bounds[w + 1]:
                break
        if self.workers > 1:
            self._claim(used)
        self._absorb(used, bounds, chunk, done)
        return done

    def _claim(self, used: list[Buffers]) -> None:
        """Phase 2: each worker enters the found states of its own shard into the table."""
        table = self.table
        table.room_for(self._most_found(), self.side_by_side)

        def claim(shard: int) -> None:
            mine = self.buffers[shard]
            for b in used:
                count = int(b.notes[kernel.FOUND])
                self.code.claim(
                    b.found_hash,
                    b.accepted,
                    count,
                    table.hashes,
                    shard,
                    table.shards,
                    table.shard_size,
                    mine.own,
                    mine.own_hash,
                    mine.notes,
                )

        self.side_by_side(claim)

    def _absorb(self, used: list[Buffers], bounds: Words, chunk: Chunk, done: int) -> None:
        children = [
            np.zeros(min(int(bounds[w + 1]), done) - int(bounds[w]), np.uint16)
            for w in range(len(used))
        ]
        made: list[Chunk | None] = [None] * len(used)

        def absorb(w: int) -> None:
            if w >= len(used):
                return
            b = used[w]
            b.new[:] = 0
            count, low = int(b.notes[kernel.FOUND]), int(bounds[w])
            self.code.absorb(
                b.found,
                b.found_at,
                b.found_meta,
                b.accepted,
                count,
                low,
                children[w],
                b.positions,
                b.notes,
                b.new,
                b.seen,
            )
            kept = int(b.notes[kernel.ACCEPTED])
            if kept:
                made[w] = Chunk(b.found[: b.found_at[kept]].copy(), b.found_at[: kept + 1].copy())

        self.side_by_side(absorb)
        self._raise_undefined(used, chunk, int(bounds[0]))
        for w, b in enumerate(used):
            kept = int(b.notes[kernel.ACCEPTED])
            self.keep(b, children[w], made[w])
            self.outcome.distinct_states += kept
            self.table.count += kept
            self.mostly_new &= bool(
                b.notes[kernel.FOUND] < RECENT or 2 * kept > b.notes[kernel.FOUND]
            )
            self.outcome.generated_states += int(b.notes[kernel.GENERATED])
            for name in ("evaluated", "enabled", "new"):
                self.totals[name] += getattr(b, name)
            self._note_violation(b, chunk, int(bounds[w]))
        self.added = sum(part.nbytes for part in made if part is not None)
        self._witnesses(self.outcome.depth + 1)

    def _note_violation(self, b: Buffers, chunk: Chunk, low: int) -> None:
        """Keep the first violation in breadth-first order: by parent, then by position.

        A step comes before a state. A deadlock has no step.
        """
        stuck = self._first_deadlock(b, chunk, low)
        if self.violated is not None:
            return
        found = self.bad(b.notes)
        if stuck >= 0 and (found is None or stuck < found[0] >> 16):
            self.violated = DEADLOCK, self.base + stuck, ()
        elif found is not None:
            where, name = found
            self.violated = name, self.base + (where >> 16), (where & 65535,)

    def _first_deadlock(self, b: Buffers, chunk: Chunk, low: int) -> int:
        """The first deadlock among a worker's parents, or -1.

        CPython decides whether a marked state is a deadlock, or ends only because of the scope.
        """
        stuck = [int(b.evaluated[-1]) - 1] if b.evaluated[-1] else []
        if self.program.doubtful and b.evaluated[-2]:
            for parent in possible_deadlocks(b.notes, low, int(b.notes[kernel.NEXT_PARENT])):
                if is_deadlock(self.protocol, self.state_of(chunk.row(parent))):
                    self.totals["evaluated"][-2] -= 1
                    stuck.append(parent)
        return min(stuck, default=-1)

    def _raise_undefined(self, used: list[Buffers], chunk: Chunk, low: int) -> None:
        """Raise the error for an undefined expression.

        The interpreter finds the first one among the slice's parents, and produces the message.
        """
        found = next((b for b in used if b.notes[kernel.UNDEFINED]), None)
        if found is None:
            return
        for parent in range(low, int(found.notes[kernel.NEXT_PARENT]) + 1):
            state = self.state_of(chunk.rows[chunk.offsets[parent] : chunk.offsets[parent + 1]])
            self.interpret((state,), 1)
        raise self.undefined(found.notes, state)

    def _witnesses(self, depth: int) -> None:
        seen = (
            np.bitwise_or.reduce([b.seen for b in self.buffers]) if self.program.witnesses else ()
        )
        for i, w in enumerate(self.program.witnesses):
            if seen[i] and self.outcome.witnesses[w.name] is None:
                self.outcome.witnesses[w.name] = depth
        for b in self.buffers:
            b.seen[:] = seen

    # --- limits, progress, report

    def _look(self) -> None:
        """Report progress, and end the search at a time or memory limit.

        The memory limit is reached as soon as the next slice would exceed it.
        """
        # Loops are optimized while the search runs. That is compiling, not exploring.
        paused = self.code.compile_seconds - self.compiled_for
        self.compiled_for += paused
        self.began += paused
        self.outcome.compile_seconds += paused
        held, now = memory.held(), time.perf_counter()
        self.outcome.memory = max(self.outcome.memory, held)
        needed = held + self.reserve()
        if needed > self.memory_limit:
            self.make_room(needed)
        end_after(self.options.max_time, now - self.began)
        if now - self.reported_at > PROGRESS_SECONDS:
            self.reported_at = now
            self.show_progress(
                self.outcome.generated_states, held, self.outcome.distinct_states - self.consumed
            )

    def show_progress(self, generated: int, held: int, frontier: int) -> None:
        """Report the statistics so far."""
        if self.options.progress:
            out, busiest = self.outcome, self.actions[int(np.argmax(self.totals["enabled"]))]
            expected = estimate(out.levels, self.options.max_depth)
            self.options.progress(
                Progress(
                    out.depth,
                    out.distinct_states,
                    generated,
                    self.seconds(),
                    held,
                    frontier,
                    busiest,
                    expected,
                )
            )

    def _most_found(self) -> int:
        """The number of fingerprints that the next slice may enter.

        With one worker, it is what fits the buffers. With several, it is what the last slice found.
        """
        return (
            len(self.buffers[0].found_meta)
            if self.workers == 1
            else sum(int(b.notes[kernel.FOUND]) for b in self.buffers)
        )

    def report(self) -> None:
        """Complete the outcome: coverage, and the path to the violation."""
        self.outcome.scope_ends = int(self.totals["evaluated"][-2])
        self.outcome.left_scope = self.left_scope(self.totals["evaluated"])
        self.outcome.coverage = self.coverage(
            *(self.totals[kind] for kind in ("evaluated", "enabled", "new"))
        )
        if self.violated is not None:
            name, state, step = self.violated
            first, *steps = self.links.path(state)
            self.outcome.violation = Violation(name, (self.first_numbers[first], *steps, *step))
