"""The native explorer: runs the generated program level by level, with one or more workers.

The frontier is a list of chunks: rows and their offsets. Each chunk is processed in slices. A slice
goes through the three phases of the kernel and gives one chunk of the next level.

For traces, each state has two small numbers: its number of children, and its position among its
parent's successors. States are numbered in breadth-first order, so these two are enough to find the
path back.
"""

import time

import numpy as np

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.chunks import (
    SLICE,
    Chunk,
    Links,
    Positions,
    Spilled,
    Words,
    coalesced,
)
from ionian.model_check.explore.common.contract import (
    Options,
    Outcome,
    Violation,
    auditing,
    end_after,
    ending_in_order,
)
from ionian.model_check.explore.common.effort import spend, until_turn
from ionian.model_check.explore.common.memory import as_many_as_fit
from ionian.model_check.explore.native.compiling.kernel import FIRST_DEADLOCK, SCOPE_ENDS
from ionian.model_check.explore.search.audit.sample import Sample
from ionian.model_check.explore.search.breadth_first.buffers import RECENT, Buffers
from ionian.model_check.explore.search.breadth_first.probe import Probe
from ionian.model_check.explore.search.program.engine import PROGRESS_SECONDS, BatchLimit
from ionian.model_check.explore.search.program.parallel import ParallelSearch
from ionian.model_check.explore.search.program.possible_deadlocks import possible_deadlocks
from ionian.model_check.explore.search.storing.table import Table
from ionian.model_check.shared.explaining.deadlock import is_deadlock
from ionian.model_check.shared.running.evaluation import DEADLOCK
from ionian.model_check.shared.running.fairness import Fairness
from ionian.platforms.threads import ThreadPool
from ionian.spec.language import Protocol, State


class Explorer(ParallelSearch):
    """One search."""

    def __init__(
        self, protocol: Protocol, options: Options, fairness: Fairness | None = None
    ) -> None:
        super().__init__(protocol, options, fairness)
        self.buffers = as_many_as_fit(self.worker_count, lambda: Buffers(self))
        self.worker_count = len(self.buffers)
        self.compile(self._compile)
        self.links = Links()
        self.sample = Sample[Words]()
        self.totals = {
            name: np.zeros_like(getattr(self.buffers[0], name))
            for name in ("evaluated", "enabled", "new")
        }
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

    def _compile(self) -> None:
        """Run every compiled function once on empty input."""
        self.table = Table(self.worker_count, self.code, self.wide)
        buffers, nothing = self.buffers[0], Chunk(*self.rows_of([]))
        buffers.expand(nothing, 0, 0, self.table)
        buffers.claim(0, self.table)
        buffers.absorb(0, 0)
        buffers.enter(nothing, self.table)

    def run(self) -> Outcome:
        """Explore level by level, up to the last new state, a violation or a limit."""
        self.began = time.perf_counter()
        with ThreadPool(self.worker_count) as self.pool:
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
        steps = self.outcome.generated_states
        return Probe(self, self.buffers[0], self.table, self.sample, self.frontier, steps)

    def visited(self, state: State) -> bool:
        """Whether the table holds a state's fingerprint."""
        row = np.array(self.layout.pack(self.program.reduction.forget(state)), np.int64)
        # If the table already has the fingerprint, `enter` does not accept the state.
        self.buffers[0].enter(Chunk(row, np.array([0, len(row)])), self.table)
        return not self.buffers[0].accepted[0]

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
                chunks[i] = Chunk(*self.rows_of([]))  # frees each chunk after its turn
                self.consume(chunk.load())
            self.end_level()

    def enter(self) -> None:
        """Enter and check the initial states."""
        states = self.initial_states()
        initial = Chunk(*self.rows_of([self.program.reduction.forget(s) for s in states]))
        b = self.buffers[0]
        self.table.room_for(initial.count, self.side_by_side)
        b.enter(initial, self.table)
        self.first_numbers = np.flatnonzero(b.accepted[: initial.count]).tolist()
        _, distinct = b.absorb(0, initial.count)
        if b.worker.notes.undefined:
            self.interpret(tuple(states), 0)
            raise self.undefined(b.worker.notes.undefined)
        self.outcome.distinct_states = self.links.first = self.table.count = distinct.count
        self.outcome.levels = [distinct.count]
        self.frontier = [distinct]
        self.note_witnesses([b.seen for b in self.buffers], 0)
        if bad := self.bad(b.worker):
            self.outcome.violation = Violation(bad[1], (bad[0],))

    # --- methods that the searches on disk and for liveness override

    def keep(self, b: Buffers, children: Positions, new: Chunk | None) -> None:
        """Keep the new states that a worker found in a slice, and each parent's child count."""
        self.links.children.append(children)
        self.links.positions.append(b.positions[: b.worker.accepted_count].copy())
        if new is not None:
            self.following.append(new)

    def end_level(self) -> None:
        """Make the states found the next level."""
        self.frontier = coalesced(self.following, self.pool if self.worker_count > 1 else None)
        self.following = []
        self.note_level(sum(chunk.count for chunk in self.frontier))

    def note_level(self, states: int) -> None:
        """Count a new level, unless it is empty."""
        if states:
            self.outcome.depth += 1
            self.outcome.levels.append(states)

    def reserve(self) -> int:
        """The bytes that the next slice may add."""
        return self.table.growth_for(self._max_candidates()) + self.added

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
            # The size of a slice depends on the clock, so it must end where the search may end.
            until = max(1, until_turn() / self.price) if self.violated is None else size
            high = min(chunk.count, low + int(min(size, self.batch_limit.size, until)))
            slice_began = time.perf_counter()
            done = self._slice(chunk, low, high)
            self.batch_limit.took(done - low, time.perf_counter() - slice_began)
            if done == low:
                for b in self.buffers:
                    b.grow()
            elif done < high:
                size = max(256, size // 2)
            self.consumed += done - low
            spend(0 if self.violated else self.price * (done - low))
            low = done
            self._look()

    def _slice(self, chunk: Chunk, low: int, high: int) -> int:
        """Take parents low..high-1 through the three phases.

        Returns the first parent that was not processed.
        """
        bounds = [low + (high - low) * w // self.worker_count for w in range(self.worker_count + 1)]
        if self.worker_count == 1:
            self.table.room_for(self._max_candidates(), self.side_by_side)

        def expand(w: int) -> None:
            self.buffers[w].expand(chunk, bounds[w], bounds[w + 1], self.table, self.mostly_new)

        self.side_by_side(expand)
        self._raise_undefined(self.buffers, chunk, low)
        for b in self.buffers:
            self.refuse_many_steps(b.worker)
        # After a worker that has stopped early, the work of the others is discarded.
        used = []
        for b, end in zip(self.buffers, bounds[1:], strict=True):
            used.append(b)
            if b.worker.next_parent < end:
                break
        done = used[-1].worker.next_parent
        if self.worker_count > 1:
            self._claim(used)
        self._absorb(used, [*bounds[: len(used)], done], chunk)
        return done

    def _claim(self, used: list[Buffers]) -> None:
        """Phase 2: each worker enters the candidates of its own shard into the table."""
        self.table.room_for(self._max_candidates(), self.side_by_side)

        def claim(shard: int) -> None:
            for b in used:
                b.claim(shard, self.table)

        self.side_by_side(claim)

    def _absorb(self, used: list[Buffers], bounds: list[int], chunk: Chunk) -> None:
        """Phase 3. Worker w has expanded the parents from `bounds[w]` up to `bounds[w + 1]`."""
        results: dict[int, tuple[Positions, Chunk]] = {}

        def absorb(w: int) -> None:
            if w < len(used):
                results[w] = used[w].absorb(bounds[w], bounds[w + 1])

        self.side_by_side(absorb)
        self._raise_undefined(used, chunk, bounds[0])
        for w, b in enumerate(used):
            (children, new), candidates = results[w], b.worker.candidate_count
            self.keep(b, children, new if new.count else None)
            self.outcome.distinct_states += new.count
            self.table.count += new.count
            self.mostly_new &= candidates < RECENT or 2 * new.count > candidates
            self.outcome.generated_states += int(b.enabled.sum())
            for name in ("evaluated", "enabled", "new"):
                self.totals[name] += getattr(b, name)
            self._note_violation(b, chunk, bounds[w])
        self.added = sum(new.nbytes for _, new in results.values())
        self.note_witnesses([b.seen for b in self.buffers], self.outcome.depth + 1)

    def _note_violation(self, b: Buffers, chunk: Chunk, low: int) -> None:
        """Keep the first violation in breadth-first order: by parent, then by position.

        A step comes before a state. A deadlock has no step.
        """
        stuck = self._first_deadlock(b, chunk, low)
        if self.violated is not None:
            return
        bad = self.bad(b.worker)
        if stuck >= 0 and (bad is None or stuck < bad[0] >> 16):
            self.violated = DEADLOCK, self.base + stuck, ()
        elif bad is not None:
            where, name = bad
            self.violated = name, self.base + (where >> 16), (where & 65535,)

    def _first_deadlock(self, b: Buffers, chunk: Chunk, low: int) -> int:
        """The first deadlock among a worker's parents, or -1.

        CPython decides whether a marked state is a deadlock, or ends only because of the scope.
        """
        first = int(b.evaluated[FIRST_DEADLOCK])
        stuck = [first - 1] if first else []
        if self.program.doubtful and b.evaluated[SCOPE_ENDS]:
            marks = b.arena.view(b.worker.possible_deadlocks)
            for parent in possible_deadlocks(marks, low, b.worker.next_parent):
                if is_deadlock(self.protocol, self.state_of(chunk.row(parent))):
                    self.totals["evaluated"][SCOPE_ENDS] -= 1
                    stuck.append(parent)
        return min(stuck, default=-1)

    def _raise_undefined(self, used: list[Buffers], chunk: Chunk, low: int) -> None:
        """Raise the error for an undefined expression.

        The interpreter finds the first one among the slice's parents, and produces the message.
        """
        failed = next((b.worker for b in used if b.worker.notes.undefined), None)
        if failed is None:
            return
        for parent in range(low, failed.next_parent + 1):
            self.interpret((self.state_of(chunk.row(parent)),), 1)
        raise self.undefined(failed.notes.undefined)

    # --- limits, progress, report

    def _look(self) -> None:
        """Report progress, and end the search at a time or memory limit.

        The memory limit is reached as soon as the next slice would exceed it.
        """
        held, now = self.note_costs(), time.perf_counter()
        needed = held + self.reserve()
        if needed > self.memory_limit:
            self.make_room(needed)
        end_after(self.options.max_time, now - self.began)
        if now - self.reported_at > PROGRESS_SECONDS:
            self.reported_at = now
            waiting = self.outcome.distinct_states - self.consumed
            self.show_progress(self.outcome.generated_states, held, waiting)

    def show_progress(self, generated: int, held: int, frontier: int) -> None:
        """Report the statistics so far."""
        self.report_progress(generated, held, frontier, self.totals["enabled"])

    def _max_candidates(self) -> int:
        """The number of fingerprints that the next slice may enter.

        With one worker, it is what fits the buffers. With several, it is what the last slice found.
        """
        if self.worker_count == 1:
            return self.buffers[0].worker.candidates.row_room
        return sum(b.worker.candidate_count for b in self.buffers)

    def report(self) -> None:
        """Complete the outcome: coverage, and the path to the violation."""
        self.outcome.scope_ends = int(self.totals["evaluated"][SCOPE_ENDS])
        self.outcome.left_scope = self.left_scope(self.totals["evaluated"])
        self.outcome.coverage = self.coverage(**self.totals)
        if self.violated is not None:
            name, state, step = self.violated
            first, *steps = self.links.path(state)
            self.outcome.violation = Violation(name, (self.first_numbers[first], *steps, *step))
