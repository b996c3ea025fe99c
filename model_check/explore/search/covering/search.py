"""Runs a search with covering: its rounds, limits and statistics, and the path to a violation."""

import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace

import numpy as np

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.common.contract import (
    NotCompilable,
    Options,
    Outcome,
    Violation,
    end_after,
    ending_in_order,
)
from ionian.model_check.explore.common.effort import spend
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.native.records import Heap
from ionian.model_check.explore.prepare.reduction.covering import Link, replay
from ionian.model_check.explore.search.audit.sample import Sample
from ionian.model_check.explore.search.covering import loops
from ionian.model_check.explore.search.covering.frontier import Frontier
from ionian.model_check.explore.search.covering.program import CoveringProgram
from ionian.model_check.explore.search.covering.store import Kept, Successors, Worker
from ionian.model_check.explore.search.program.arena import Arena
from ionian.model_check.explore.search.program.engine import PROGRESS_SECONDS
from ionian.model_check.explore.search.program.parallel import ParallelSearch
from ionian.platforms.threads import ThreadPool
from ionian.spec.language import Protocol, State

FEWEST_STEPS, MAX_STEPS = 1 << 15, 1 << 18
"""A round has about this many steps. Small rounds retire more states before they are expanded."""
FIRST_PARENTS = 16
FEW_PARENTS = 64
"""A round with fewer parents is not worth waking threads."""
LOOK_SECONDS = 0.05
WORKER_BYTES = 32 << 20
"""What a worker commits at first: its part of the successors, its blocks, and its stack."""


class CoveringSearch(ParallelSearch):
    """One search."""

    program_class = CoveringProgram
    program: CoveringProgram

    def __init__(self, protocol: Protocol, options: Options) -> None:
        options = replace(options, workers=memory.workers_that_fit(options.workers, WORKER_BYTES))
        super().__init__(protocol, options, None)
        self.first = tuple(self.initial_states())
        self.arena = Arena()
        self.workers = [Worker(self, self.arena, number) for number in range(options.workers)]
        self.successors = Successors(self.arena, self.workers)
        self.kept = Kept(self.layout.fixed_words)
        self.parents: Words = np.zeros(0, np.int64)
        self.frontier = Frontier()
        self.counts = np.zeros(self.evaluated_size, np.int64)
        self.new = np.zeros(len(self.actions), np.int64)
        self.enabled = self.counts[super().evaluated_size :]
        """The last part of `counts`."""
        self.sample = Sample[int]()
        self.bad_step: tuple[str, int] | None = None
        """The first violation: the property, and the link of the step."""
        self.outcome.exact, self.outcome.levels = True, self.frontier.levels
        self.compile(self._compile)
        self.next_look = self.began

    @property
    def evaluated_size(self) -> int:
        """Each worker also counts the enabled steps of each action, at the end."""
        return super().evaluated_size + len(self.actions)

    def _compile(self) -> None:
        """Run both phases on empty input."""
        worker = self.workers[0]
        self.offer([])
        worker.expand(self.parents, 0, 0, self.kept)
        self.code.rehash(worker.table[:0], worker.table)
        worker.collect(0)
        worker.admit(self.parents, self.kept)

    def run(self) -> Outcome:
        """Explore until all states are covered, a property is violated, or a limit is reached."""
        out = self.outcome
        with ThreadPool(len(self.workers)) as self.pool:
            with ending_in_order(out):
                self._rounds()
            self._report()
        return out

    def sampled_states(self) -> Iterator[State]:
        """Kept states of all depths, for the audit."""
        return (self.state_of(self.kept.row(at)) for at in self.sample)

    def _rounds(self) -> None:
        self.offer(self.first)
        self._admit(np.zeros(len(self.first), np.int64))
        self.new[:] = 0
        size = FIRST_PARENTS
        while self.frontier.count and not self.bad_step:
            self._look()
            chosen = self.frontier.take(size)
            spend(self.price * len(chosen))
            entries = chosen[~self.kept.retired(chosen & loops.HALF)]
            self.parents = entries & loops.HALF
            steps = self._expand()
            self._admit((entries >> 32) + 1)
            wanted = min(max(FEWEST_STEPS, self.outcome.distinct_states // 8), MAX_STEPS)
            size = min(2 * size, wanted, 1 + wanted * len(chosen) // (1 + steps))

    def _report(self) -> None:
        out = self.outcome
        self.note_costs()
        out.seconds = self.seconds()
        sends = sum(self.arena.view(worker.record.sends) for worker in self.workers)
        tried = self.counts[: len(self.actions)]
        out.coverage = self.coverage(tried + sends, self.enabled + sends, self.new)
        out.left_scope = self.left_scope(self.counts)
        if self.bad_step:
            out.violation = self._violation(*self.bad_step)

    def offer(self, states: Sequence[State]) -> None:
        """Make the initial states the successors of the first round, in place of phase 1."""
        rows, offsets = self.rows_of(states)
        count, first = len(states), self.workers[0].record
        while len(rows) > first.part.word_room or count >= first.part.row_room:
            self._grow()
        self.arena.fill(first.part, rows, offsets)
        first.end_row = count
        self.code.mark_initial(self.arena.words, first.part.address, count)
        self.parents = ~np.arange(count, dtype=np.int64)

    def _side_by_side(self, work: Callable[[Worker], None]) -> None:
        here = len(self.workers) if len(self.parents) < FEW_PARENTS else 1
        self.side_by_side(lambda number: work(self.workers[number]), here)

    def _grow(self) -> None:
        memory.end_above(self.memory_limit, memory.held() + 8 * self.successors.buffer.word_room)
        self.successors.resize(2 * self.successors.part_rows)

    def _expand(self) -> int:
        """Phase 1. Returns the number of steps."""

        def expand(worker: Worker) -> None:
            low = len(self.parents) * worker.number // len(self.workers)
            high = len(self.parents) * (worker.number + 1) // len(self.workers)
            worker.expand(self.parents, low, high, self.kept)

        self._side_by_side(expand)
        while any(worker.notes.is_full for worker in self.workers):
            self._grow()
            self._side_by_side(expand)
        self._raise_undefined()
        for worker in self.workers:
            self.refuse_many_steps(worker.record)
            self.counts += self.arena.view(worker.record.evaluated)
        steps = int(self.enabled.sum()) - self.outcome.generated_states
        self.outcome.generated_states += steps
        return steps

    def decide(self) -> None:
        """Phase 2. It leaves the status of each successor with its worker."""
        count = self.successors.count

        def begin(worker: Worker) -> None:
            worker.collect(count)
            worker.admit(self.parents, self.kept)

        self._give_blocks()
        self._side_by_side(begin)
        while stuck := [worker for worker in self.workers if worker.needs_room]:
            self._give_blocks()
            for worker in stuck:
                decided = worker.cursor.decided
                worker.admit(self.parents, self.kept)
                if worker.needs_room and worker.cursor.decided == decided:
                    raise NotCompilable("a state has too many messages for the native engine")

    def _admit(self, depths: Words) -> None:
        """Run phase 2, and extend the frontier. `depths` is that of each parent's children."""
        self.decide()
        self._raise_undefined()
        fresh = [(worker, np.flatnonzero(worker.statuses > 0)) for worker in self.workers]
        numbers = np.concatenate([worker.own[new] for worker, new in fresh])
        order = np.argsort(numbers, kind="stable")
        statuses = np.concatenate([worker.statuses[new] for worker, new in fresh])[order]
        buffer = self.successors.buffer
        origins = self.arena.view(buffer.origins, buffer.row_room)[numbers[order]]
        offsets = statuses & loops.HALF
        entries, urgent = depths[origins >> 40] << 32 | offsets, statuses > loops.HALF
        self.frontier.add(entries[urgent], entries[~urgent])
        self.sample.offer(len(offsets), offsets.item)
        self.new += np.bincount(origins & 255, minlength=len(self.new))
        self.outcome.distinct_states += len(offsets)
        self.outcome.depth = max(self.outcome.depth, int(entries.max(initial=0)) >> 32)
        self._note_findings(depths)

    def _give_blocks(self) -> None:
        for worker in self.workers:
            if worker.cursor.spare == kernel.NONE:
                worker.cursor.spare = self.kept.new_block()

    def _note_findings(self, depths: Words) -> None:
        """Record the witnesses of a round, and its first violation. A step comes before a state."""
        if None in self.outcome.witnesses.values():
            seen = [self.arena.view(worker.record.seen) for worker in self.workers]
            self.note_witnesses(seen, int(depths.max(initial=0)))
        if failures := [bad for worker in self.workers if (bad := self.bad(worker.record))]:
            of_states = self.program.state_names
            where, name = min(failures, key=lambda bad: (bad[0], bad[1] in of_states))
            self.bad_step = name, int(self.parents[where >> 16]) << 16 | where & 65535

    def _raise_undefined(self) -> None:
        """Let the interpreter raise the error for the first undefined expression."""
        failed = [worker.record for worker in self.workers if worker.notes.undefined]
        if not failed:
            return
        first = min(failed, key=lambda record: record.next_parent)
        parent = int(self.parents[first.next_parent])
        state = self.first[~parent] if parent < 0 else self.state_of(self.kept.row(parent))
        self.interpret((state,), int(parent >= 0))
        raise self.undefined(first.notes.undefined)

    def _violation(self, name: str, link: int) -> Violation:
        path: list[Link] = []
        while (parent := link >> 16) >= 0:
            path.append(Link(self.state_of(self.kept.row(parent)), link & 65535))
            link = int(loops.KeptRow(Heap(self.kept.words), parent).link)
        return Violation(name, (), replay(self.program.reduction, self.first[~parent], path[::-1]))

    def _look(self) -> None:
        """Report progress, and end the search at a time or memory limit."""
        out, now = self.outcome, time.perf_counter()
        tables = sum(worker.larger_table(2 * len(worker.own)) for worker in self.workers)
        if now < self.next_look and not tables:
            return
        self.next_look = now + LOOK_SECONDS
        self.note_costs()
        words = tables + len(self.workers) * loops.BLOCK
        memory.end_above(self.memory_limit, out.memory + 8 * words)
        end_after(self.options.max_time, self.seconds())
        if now - self.reported_at > PROGRESS_SECONDS:
            self.reported_at = now
            waiting = self.frontier.count
            self.report_progress(out.generated_states, out.memory, waiting, self.enabled)
