"""The rounds of tasks, and the threads that do them."""

import queue
import threading
from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from concurrent.futures import Future, wait
from dataclasses import dataclass

from ionian.model_check.explore.common.effort import spend
from ionian.model_check.explore.common.memory import as_many_as_fit
from ionian.model_check.explore.search.decision_diagrams.program import Kind
from ionian.model_check.explore.search.decision_diagrams.split import Unsuited
from ionian.model_check.explore.search.decision_diagrams.state_set import States
from ionian.model_check.explore.search.decision_diagrams.task import (
    NO_HEAP,
    SLOWER,
    UNLIMITED,
    DiagramEngine,
    Heap,
    Orders,
    Report,
)
from ionian.platforms.threads import ThreadPool

_LOOK_SECONDS = 0.05
_BATCH = 16
"""The main thread waits for this many tasks at once. Each time it wakes, it holds up the others."""
WORK_PER_STATE = 50
"""This takes about as long as the explicit-state search needs for one."""


class WorkerPool:
    """Threads with a heap each. The main thread only waits, so it notices Ctrl-C and limits."""

    def __init__(self, engine: DiagramEngine, workers: int, look: Callable[[], None]) -> None:
        self.program, self._look = engine.program, look
        try:
            self._heaps = as_many_as_fit(workers, lambda: Heap(engine))
        except MemoryError as error:
            raise Unsuited(NO_HEAP) from error
        self._lock = threading.Lock()
        self._idle = queue.LifoQueue[Heap]()
        for heap in self._heaps:
            self._idle.put(heap)
        self._pool = ThreadPool(len(self._heaps), "diagrams")

    def submit[T](self, work: Callable[[Heap], T]) -> Future[T]:
        """Let a thread do some work."""
        return self._pool.submit(self._with_heap, work)

    def _with_heap[T](self, work: Callable[[Heap], T]) -> T:
        """If memory runs out, free the heap for the others, and repeat the work in one of them."""
        while True:
            heap = self._idle.get()
            try:
                return work(heap)
            except MemoryError:
                with self._lock:
                    if len(self._heaps) == 1:
                        raise
                    self._heaps = [other for other in self._heaps if other is not heap]
            finally:
                if heap in self._heaps:
                    self._idle.put(heap)
                del heap

    def results[T](self, futures: Sequence[Future[T]]) -> list[T]:
        """Wait for some work."""
        self._look()
        while wait(futures, _LOOK_SECONDS).not_done:
            self._look()
        return [future.result() for future in futures]

    def do[T](self, work: Callable[[Heap], T]) -> T:
        """Let a thread do some work, and wait for it."""
        return self.results([self.submit(work)])[0]

    def close(self) -> None:
        """End all work, and free the heaps."""
        for heap in self._heaps:
            heap.stop()
        self._pool.shutdown(cancel_futures=True)
        self._heaps, self._idle = [], queue.LifoQueue()


@dataclass(frozen=True)
class Source:
    """The new states of a task, and the shared values of their successors."""

    states: States
    targets: frozenset[bytes]


class Sweep:
    """A search from some initial states. Without `saturates`, round n has the states at depth n.

    It gives up when it is behind the explicit-state search by more than `free_work`.
    """

    def __init__(
        self,
        worker_pool: WorkerPool,
        first: Sequence[States],
        topics: Sequence[int],
        *,
        saturates: bool,
        free_work: int,
    ) -> None:
        self.worker_pool, self.saturates, self.free_work = worker_pool, saturates, free_work
        self.wanted = dict.fromkeys(topics, UNLIMITED)
        self.waiting = defaultdict[bytes, list[States]](list)
        for states in first:
            self.waiting[states.key].append(states)
        self.reached: dict[bytes, States] = {}
        self.layers: list[list[Source]] = []
        self.counts = Counter[int]()
        self.first_rounds: dict[int, int] = {}
        self.examples: dict[int, list[int]] = {}
        """For each violated topic, a state of the last round."""
        self.states = self.work = self.farthest = self.last_round = self.tasks_left = 0
        self.is_uneven = False

    def run(self) -> None:
        """Run to the fixpoint, or to the end of the first round with a violation."""
        while self.waiting and not self.examples:
            orders = Orders(self.saturates, dict(self.wanted), self.credit)
            futures = [self._submit(key, orders) for key in list(self.waiting)]
            self.layers.append([])
            while futures:
                self.tasks_left = len(futures)
                for report in self.worker_pool.results(futures[:_BATCH]):
                    self._add(report)
                    spend(report.work // WORK_PER_STATE)
                del futures[:_BATCH]

    def _submit(self, key: bytes, orders: Orders) -> Future[Report]:
        earlier, arrivals = self.reached.get(key), self.waiting.pop(key)
        return self.worker_pool.submit(lambda heap: heap.do(earlier, arrivals, orders))

    @property
    def credit(self) -> int:
        """The work that may still be done without a new state."""
        return min(self.free_work + WORK_PER_STATE * self.states - self.work, UNLIMITED)

    def _add(self, report: Report) -> None:
        for number in report.counts:
            if (topic := self.worker_pool.program.topics[number]).kind is Kind.UNDECIDED:
                raise Unsuited(topic.name)
        self.work += report.work
        self.states += report.states
        if self.credit < 0:
            raise Unsuited(SLOWER)
        self.is_uneven |= report.is_uneven
        if report.reached is None:
            return
        self.reached[report.reached.key] = report.reached
        self.farthest, self.last_round = max(self.farthest, report.farthest), len(self.layers) - 1
        self.counts.update(report.counts)
        self.examples = report.examples | self.examples
        for number, depth in report.depths.items():
            self.first_rounds.setdefault(number, self.last_round)
            self.wanted[number] = min(self.wanted[number], depth) if self._has_heights else 0
        for states in report.exits:
            self.waiting[states.key].append(states)
        if report.new:
            self.layers[-1].append(Source(report.new, frozenset(x.key for x in report.exits)))

    @property
    def _has_heights(self) -> bool:
        return self.saturates and not self.is_uneven

    @property
    def depth(self) -> int:
        """The greatest depth. After saturation with inconsistent heights, it is a lower bound."""
        return self.farthest if self._has_heights else self.last_round

    def depth_of(self, witness: int) -> int | None:
        """The least depth of a witness, in the same sense."""
        if witness not in self.first_rounds:
            return None
        on_step = self.worker_pool.program.topics[witness].on_step
        return self.wanted[witness] if self._has_heights else self.first_rounds[witness] + on_step
