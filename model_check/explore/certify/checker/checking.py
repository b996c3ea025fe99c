"""Establishes the assumptions, and then checks all entries of a certificate on several threads."""

import gc
import threading
import time
from collections.abc import Callable
from concurrent.futures import FIRST_EXCEPTION, wait

import numpy as np

from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.certify.checker.kernel.boxes import check_boxes
from ionian.model_check.explore.certify.checker.kernel.memory import MAX_WORDS, Failure
from ionian.model_check.explore.certify.checker.kernel.states import check_states, index_states
from ionian.model_check.explore.certify.checker.monotonicity import demand_monotone
from ionian.model_check.explore.certify.checker.program import Program
from ionian.model_check.explore.certify.checker.symmetry import demand_symmetric
from ionian.model_check.explore.certify.checker.worker import Worker
from ionian.model_check.explore.common.certificate import Certificate, TooLarge
from ionian.model_check.explore.common.memory import as_many_as_fit
from ionian.model_check.explore.native.compiling import compiler
from ionian.platforms.threads import ThreadPool

_REASONS = {
    Failure.MALFORMED: "it is malformed",
    Failure.NOT_CONTAINED: "it lacks an initial state, or a successor of one of its states",
    Failure.STATE: "one of its states violates a property",
    Failure.STEP: "one of its steps violates a property",
    Failure.UNDEFINED: "an expression is undefined in one of its states",
    Failure.MESSAGE: "a step sends a message that it does not list",
    Failure.EFFECTS: "it ignores a message that can still have an effect",
}
_ANSWER = (compiler.WORDS, *[compiler.NUMBER] * 4)
_SECONDS_PER_ANSWER = 0.2e-6
_SLICE_SECONDS = 0.1
"""Compiled code cannot be interrupted, so each call gets about this much work."""
ENTRIES_PER_WORKER = 5000
"""With fewer entries, another worker would only recompute the results of the first."""
CACHE_WORDS = 1 << 25
"""A worker starts with empty memory once it has used this many words."""

type Loop = Callable[..., None]


def compile_loops(for_boxes: bool, is_small: bool) -> None:
    """Begin to compile the loops, which suit every spec, while the search is prepared."""
    loop: Loop = check_boxes if for_boxes else check_states
    level = compiler.Level.QUICK if is_small else compiler.Level.CHEAP
    compiler.compile_ahead(compiler.shared_loops(loop), (compiler.WORDS,) * 4, level)


class Checker:
    """The check of one certificate. Its constructor and `run` raise Rejected or TooLarge."""

    def __init__(self, claim: Claim, certificate: Certificate) -> None:
        demand_monotone(claim, certificate.message_sets)
        demand_symmetric(claim, certificate.sorts)
        if certificate.node and len(certificate.data) >= MAX_WORDS:
            raise TooLarge("the certificate exceeds 4 GB")
        self.claim = claim
        self.certificate = certificate
        self.program = Program(claim, certificate)
        self.code = compiler.Compiled(self.program.source)
        self._count = len(certificate.entries)
        self._index = np.zeros(0, np.int64)
        self._lock = threading.Lock()
        self._left: list[range] = []
        """For each worker, the entries that nobody has taken yet."""

    def run(self, workers: int = 1, poll: Callable[[], None] = lambda: None) -> None:
        """Return only if the certificate proves the claim. `poll` may raise, to end the check."""
        loop: Loop = check_boxes if self.certificate.node else check_states
        if not self.certificate.node:
            self._index = np.zeros(8 * self._count + 4, np.int64)
            self._for_all_entries(index_states, 1, poll)
        self._check_initial_states(loop)
        self._for_all_entries(loop, min(workers, 1 + self._count // ENTRIES_PER_WORKER), poll)

    def _new_worker(self) -> Worker:
        return Worker(self.program, self.certificate)

    def _check_initial_states(self, loop: Loop) -> None:
        worker = self._new_worker()
        for state in self.claim.initial_states:
            worker.put_row(state)
            self._call(loop, worker, range(0))

    def _for_all_entries(self, loop: Loop, workers: int, poll: Callable[[], None]) -> None:
        """If a worker runs out of memory, all begin again, and they are half as many."""
        while True:
            idle = as_many_as_fit(workers, self._new_worker)
            workers = len(idle)
            try:
                return self._side_by_side(loop, idle, poll)
            except MemoryError:
                if workers == 1:
                    raise
                workers //= 2
            gc.collect()  # the exception and its frames, which hold the heaps, form a cycle

    def _side_by_side(self, loop: Loop, idle: list[Worker], poll: Callable[[], None]) -> None:
        workers = len(idle)
        self._left = [range(self._count), *[range(0)] * (workers - 1)]
        with ThreadPool(workers) as pool:
            try:
                running = {pool.submit(self._work, loop, own, idle) for own in range(workers)}
                while running:
                    poll()
                    ended, running = wait(running, _SLICE_SECONDS, FIRST_EXCEPTION)
                    for thread in ended:
                        thread.result()
            finally:
                with self._lock:
                    self._left = [range(0)] * workers  # so that the other threads end too

    def _take(self, own: int, limit: int) -> range:
        """A worker's next entries. Neighbours share results, so it keeps to one range.

        If its own is empty, it takes the second half of the longest one.
        """
        with self._lock:
            left = self._left
            if not left[own]:
                other = left.index(max(left, key=len))
                half = len(left[other]) // 2
                left[other], left[own] = left[other][:half], left[other][half:]
            taken, left[own] = left[own][:limit], left[own][limit:]
        return taken

    def _work(self, loop: Loop, own: int, idle: list[Worker]) -> None:
        worker, size = idle.pop(), 1
        while numbers := self._take(own, size):
            if worker.used_words > CACHE_WORDS:
                del worker  # its memory is freed first
                worker = self._new_worker()
            began = time.thread_time()
            self._call(loop, worker, numbers)
            is_quick = time.thread_time() - began < _SLICE_SECONDS / 2
            size = 2 * size if is_quick else (size + 1) // 2

    def _call(self, loop: Loop, worker: Worker, numbers: range) -> None:
        memory, certificate = worker.memory, self.certificate
        # The program is optimized once it has been called often.
        seconds, memory.questions = memory.questions * _SECONDS_PER_ANSWER, 0
        memory.program = compiler.address_of(self.code.answer, _ANSWER, seconds)
        positions = certificate.entries[numbers.start : numbers.stop]
        others = certificate.entries if certificate.node else self._index
        compiler.shared_loops(loop)(worker.words, certificate.data, positions, others)
        if memory.has_raised:
            raise MemoryError
        if memory.failure == Failure.TOO_LARGE:
            raise TooLarge("a state or a box has too many steps for the checker")
        if memory.failure:
            raise Rejected(_REASONS[memory.failure])
