"""Enforces `--max-time` during preparation, an expensive state, the audit and the explanation.

A search checks the clock between states. The other phases call `poll`, which ends them as Ctrl-C
would. But a user's code may never return, so a timer interrupts that, and only that: an exception
from outside could hit Z3's bindings between two reference counts, or leave a lock held. Compiled
code does not notice an interrupt, so the timer also asks it to return. Python discards an exception
in a destructor or a callback of the garbage collector. The timer then interrupts again.

One command may search several times. All its searches share `one_clock`.
"""

import ctypes
import math
import sys
import threading
import time
import traceback
from collections.abc import Callable, Iterator
from concurrent.futures import Future, wait
from contextlib import contextmanager, nullcontext
from contextvars import ContextVar

from ionian.platforms import threads
from ionian.platforms.forks import allow_forks_beside

LEAST_PREPARATION = 1.0
"""In seconds. Below this, an interrupt would save nothing."""
GRACE = 1.0
"""The grace period of a search, in seconds. A search checks the clock twice a second."""
LEAST_FOR_A_VIOLATION = 2.0
"""The extra seconds for confirming a violation that is found just before the limit."""
_FOR_POLLING = 0.2
"""The seconds that the timer leaves a phase to end by itself."""
_AGAIN_AFTER = 0.01
_LOOK_EVERY = 0.05
_NO_THREAD_STARTS = getattr(threading, "_active_limbo_lock", nullcontext())
"""`Thread.start` takes this lock before it creates a thread."""
_WAITS = ("wait", "join", "_wait_for_tstate_lock")
"""The functions of `threading` that block, and that expect an interrupt."""
_LIBRARIES = sys.stdlib_module_names | {"numpy"}
"""Their frames belong to whoever has called them."""
_BINDINGS = ("z3.", "llvmlite.")
_SPECS = ("ionian.spec.", "ionian.language.", "ionian.proofs.")


class TimeLimit:
    """The timer of one piece of work. `has_interrupted` says whether it has ended that work.

    Without `counts_preparation`, the time begins with the search. Without `interrupts_search`, a
    search must stop by itself.
    """

    def __init__(
        self,
        seconds: float | None,
        *,
        counts_preparation: bool = True,
        interrupts_search: bool = True,
    ) -> None:
        self._seconds = (
            math.inf if seconds is None or math.isnan(seconds) else max(seconds, LEAST_PREPARATION)
        )
        self._counts_preparation, self._interrupts_search = counts_preparation, interrupts_search
        self._began = (_clock.get() or time.perf_counter()) if counts_preparation else math.inf
        self._deadline = math.inf
        self._searches = 0
        self._thread = threading.get_ident()
        self._lock = threading.Lock()
        self._ended = threading.Event()
        self._is_due = True
        self._report_discarded = sys.unraisablehook
        self._stoppers: list[Callable[[], None]] = []
        self.has_interrupted = False

    @contextmanager
    def running(self) -> Iterator[None]:
        """A context for preparing and searching. It raises KeyboardInterrupt at the limit.

        Several such contexts may run in sequence, and share the time.
        """
        if self._seconds == math.inf:
            yield
            return
        self._deadline = self._began + self._seconds
        self._ended = threading.Event()
        timer = threading.Thread(target=self._watch, args=(self._ended,), daemon=True)
        token = _present.set(self)
        try:
            threads.start(allow_forks_beside(timer))
            yield
        finally:
            try:
                self._end()
            finally:
                # The interrupt may have hit the first call.
                self._end()
                _present.reset(token)

    def seconds_so_far(self) -> float:
        """The seconds since the preparation began; 0 if it does not count."""
        return time.perf_counter() - self._began if self._counts_preparation else 0.0

    def enter_search(self) -> None:
        """Start a phase that keeps its statistics if it is interrupted."""
        with self._lock:
            self._searches += 1
            self._began = min(self._began, time.perf_counter())
            self._deadline = (
                self._began + self._seconds + GRACE if self._interrupts_search else math.inf
            )
            self._is_due = True

    def leave_search(self) -> None:
        """End such a phase. Saving and summarizing follow, and must not be interrupted."""
        with self._lock:
            self._searches -= 1
            if not self._searches:
                self._deadline = math.inf

    def _end(self) -> None:
        with self._lock:
            self._deadline = math.inf
        self._ended.set()
        if sys.unraisablehook == self._notice_discarded:
            sys.unraisablehook = self._report_discarded

    def _watch(self, ended: threading.Event) -> None:
        pause = _LOOK_EVERY
        while not ended.wait(pause):
            with self._lock:
                if time.perf_counter() < self._deadline + _FOR_POLLING:
                    continue
                pause = _AGAIN_AFTER
                if self._is_due:
                    with _NO_THREAD_STARTS:
                        if not (_may_interrupt(self._thread) and self._is_in_users_code()):
                            continue
                        self._interrupt()
                # Only after the interrupt: what compiled code returns now must never be used.
                for stop in self._stoppers:
                    stop()

    def _is_in_users_code(self) -> bool:
        """A compiled search that has not polled in its grace period is within one state."""
        frames = traceback.walk_stack(sys._current_frames()[self._thread])
        modules = (str(frame.f_globals.get("__name__")) for frame, _ in frames)
        module = next((name for name in modules if name.partition(".")[0] not in _LIBRARIES), "")
        if module.startswith(_BINDINGS):
            return False
        is_engine = module.startswith("ionian.") and not module.startswith(_SPECS)
        return not is_engine or bool(self._searches and self._stoppers)

    def _poll(self) -> None:
        if time.perf_counter() < self._deadline or threading.get_ident() != self._thread:
            return
        with self._lock:
            was_due, self._is_due, self.has_interrupted = self._is_due, False, True
        if was_due:
            raise KeyboardInterrupt

    def _interrupt(self) -> None:
        if sys.unraisablehook != self._notice_discarded:
            self._report_discarded = sys.unraisablehook
            sys.unraisablehook = self._notice_discarded
        self.has_interrupted, self._is_due = True, False
        error = ctypes.py_object(KeyboardInterrupt)
        ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(self._thread), error)

    def _notice_discarded(self, discarded: sys.UnraisableHookArgs) -> None:
        if discarded.exc_type is KeyboardInterrupt and threading.get_ident() == self._thread:
            self._is_due = True
        else:
            self._report_discarded(discarded)


def _may_interrupt(thread: int) -> bool:
    """Whether a thread is at a point at which `threading` survives an exception.

    An exception within `Thread.start` would leave a running thread that its caller does not know
    of. A callback may start threads too, so the stack decides. And an exception in
    `Condition.__enter__` or `__exit__` leaves the lock of a future held, for which a worker then
    waits forever.
    """
    innermost = sys._current_frames().get(thread)
    if innermost is None:
        return False
    if innermost.f_globals is vars(threading) and innermost.f_code.co_name not in _WAITS:
        return False
    return not any(
        frame.f_globals is vars(threading) and frame.f_code.co_name == "start"
        for frame, _ in traceback.walk_stack(innermost)
    )


_present: ContextVar[TimeLimit | None] = ContextVar("time limit", default=None)
_clock: ContextVar[float | None] = ContextVar("start of the first search", default=None)


def poll() -> None:
    """Raise KeyboardInterrupt, once, if the time of the present phase is up."""
    if (limit := _present.get()) is not None:
        limit._poll()


def wait_for[T](future: Future[T]) -> T:
    """The result of another thread. This one polls meanwhile."""
    while not wait([future], _LOOK_EVERY).done:
        poll()
    return future.result()


@contextmanager
def one_clock() -> Iterator[None]:
    """All time limits within the body count from now, or from the start of a clock around it."""
    token = _clock.set(_clock.get() or time.perf_counter())
    try:
        yield
    finally:
        _clock.reset(token)


def seconds_on_clock() -> float:
    """The seconds since `one_clock` began; 0 outside it."""
    began = _clock.get()
    return 0.0 if began is None else time.perf_counter() - began


def seconds_with_preparation() -> float:
    """How long this thread's search has taken; 0 if its preparation does not count."""
    limit = _present.get()
    return 0.0 if limit is None else limit.seconds_so_far()


@contextmanager
def searching() -> Iterator[None]:
    """Mark the enclosed code as a search, or its audit."""
    limit = _present.get()
    if limit is None:
        yield
        return
    limit.enter_search()
    try:
        yield
    finally:
        limit.leave_search()


def stop_with(stop: Callable[[], None]) -> None:
    """Make the timer call a function repeatedly once the time is up."""
    limit = _present.get()
    if limit is not None:
        limit._stoppers.append(stop)


def in_time[T](seconds: float | None, work: Callable[[], T]) -> T | None:
    """The result of some work on a violation; None if the time limit ends it first."""
    if seconds is None:
        return work()
    limit = TimeLimit(max(seconds, seconds_on_clock() + LEAST_FOR_A_VIOLATION))
    try:
        with limit.running():
            return work()
    except KeyboardInterrupt:
        if limit.has_interrupted:
            return None
        raise
