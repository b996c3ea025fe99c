"""What breadth-first search and covering share: threads, the clock, witnesses and progress."""

import time
from collections.abc import Callable, Sequence
from concurrent.futures import wait

import numpy as np

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.common.contract import Options, Outcome, Progress
from ionian.model_check.explore.common.cost import price_of_state
from ionian.model_check.explore.common.estimate import estimate
from ionian.model_check.shared.running.fairness import Fairness
from ionian.platforms.cores import one_core
from ionian.platforms.threads import ThreadPool
from ionian.spec.language import Protocol

from .engine import Engine


class ParallelSearch(Engine):
    """A search whose workers go through the same phases together."""

    pool: ThreadPool

    def __init__(self, protocol: Protocol, options: Options, fairness: Fairness | None) -> None:
        self.began = self.reported_at = time.perf_counter()
        super().__init__(protocol, options, fairness)
        self.worker_count, self.price = max(1, options.workers), price_of_state(protocol, options)
        self.outcome = Outcome(witnesses={w.name: None for w in self.program.witnesses})

    def compile(self, loops: Callable[[], object]) -> None:
        """Also start the clock of the search. All time before counts as compiling."""
        super().compile(loops)
        self.outcome.compile_seconds = self.seconds()
        self._compiled_for = self.code.compile_seconds
        self.began = self.reported_at = time.perf_counter()

    def seconds(self) -> float:
        """The time spent exploring."""
        return time.perf_counter() - self.began

    def note_costs(self) -> int:
        """Bring the clock and the peak of memory up to date. Returns the bytes held now."""
        # Loops are optimized while the search runs. That is compiling, not exploring.
        paused, held = self.code.compile_seconds - self._compiled_for, memory.held()
        self._compiled_for += paused
        self.began += paused
        self.outcome.compile_seconds += paused
        self.outcome.memory = max(self.outcome.memory, held)
        return held

    def side_by_side(self, work: Callable[[int], None], here: int = 1) -> None:
        """Run a phase on all workers, the first `here` in this thread.

        Compiled code releases the GIL.
        """
        others = [self.pool.submit(work, number) for number in range(here, self.worker_count)]
        try:
            with one_core():
                for number in range(here):
                    work(number)
        finally:
            if others:
                wait(others)
        for other in others:
            other.result()

    def note_witnesses(self, of_workers: Sequence[Words], depth: int) -> None:
        """Record the new witnesses in each `Workspace.seen`, and tell the other workers."""
        witnesses, seen = self.outcome.witnesses, np.bitwise_or.reduce(of_workers)
        for witness, is_seen in zip(self.program.witnesses, seen, strict=True):
            if is_seen and witnesses[witness.name] is None:
                witnesses[witness.name] = depth
        for own in of_workers:
            own[:] = seen

    def report_progress(self, generated: int, held: int, frontier: int, enabled: Words) -> None:
        """Report the statistics so far. `enabled` counts the steps of each action."""
        if self.options.progress:
            out, busiest = self.outcome, self.actions[int(np.argmax(enabled))]
            figures = out.depth, out.distinct_states, generated, self.seconds(), held, frontier
            expected = estimate(out.levels, self.options.max_depth)
            self.options.progress(Progress(*figures, busiest, expected, cover=out.exact))
