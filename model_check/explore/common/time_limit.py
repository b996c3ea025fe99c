"""Enforces `--max-time` during preparation, an expensive state, the audit and the explanation.

A running search checks the clock between states. The other phases cannot poll like that, so a timer
interrupts them, as Ctrl-C would. A search gets a grace period to stop by itself first. Compiled
code does not notice an interrupt, so the timer also asks it to return. A call of LLVM runs to its
end. Python discards an exception in a destructor or a callback of the garbage collector. The timer
then interrupts again.

One command may search several times. All its searches share `one_clock`.
"""

from __future__ import annotations

import ctypes
import math
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import TypeVar

from ionian.model_check.shared.process import threads

T = TypeVar("T")

LEAST_PREPARATION = 1.0
"""In seconds. Below this, an interrupt would save nothing."""
GRACE = 1.0
"""The grace period of a search, in seconds. A search checks the clock twice a second."""
LEAST_FOR_A_VIOLATION = 2.0
"""The extra seconds for confirming a violation that is found just before the limit."""
_AGAIN_AFTER = 0.01
_LOOK_EVERY = 0.05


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
            threads.start(timer)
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
        while not ended.wait(_AGAIN_AFTER if self.has_interrupted else _LOOK_EVERY):
            with self._lock:
                if time.perf_counter() < self._deadline:
                    continue
                if self._is_due:
                    self._interrupt()
                # Only after the interrupt: what compiled code returns now must never be used.
                for stop in self._stoppers:
                    stop()

    def _interrupt(self) -> None:
        if not self.has_interrupted:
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


_present: ContextVar[TimeLimit | None] = ContextVar("time limit", default=None)
_clock: ContextVar[float | None] = ContextVar("start of the first search", default=None)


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


def in_time(seconds: float | None, work: Callable[[], T]) -> T | None:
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
