"""Lets the time limit of a search cover its preparation: reductions, tables and generated code.

A running search looks at the clock itself. Its preparation has no such places, so a timer
interrupts it, as Ctrl-C would. A call of LLVM that has begun runs to its end.
Python discards an exception in a destructor or a callback of the garbage collector. The timer
then interrupts again.
"""

from __future__ import annotations

import ctypes
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

LEAST_PREPARATION = 1.0
"""In seconds. Below this, an interrupt would save nothing."""
_AGAIN_AFTER = 0.01


class TimeLimit:
    """The clock of one search. `has_interrupted` says whether it has ended the preparation."""

    def __init__(self, seconds: float | None) -> None:
        self._seconds = seconds
        self._began = time.perf_counter()
        self._thread: int | None = None
        self._lock = threading.Lock()
        self._ended = threading.Event()
        self._is_due = True
        self._report_discarded = sys.unraisablehook
        self.has_interrupted = False

    @contextmanager
    def running(self) -> Iterator[None]:
        """The body prepares and searches. It gets a KeyboardInterrupt if it prepares too long."""
        if self._seconds is None or not self._seconds < threading.TIMEOUT_MAX:
            yield
            return
        self._thread = threading.get_ident()
        delay = max(self._seconds, LEAST_PREPARATION)
        timer = threading.Thread(target=self._watch, args=(delay,), daemon=True)
        token = _present.set(self)
        try:
            timer.start()
            yield
        finally:
            try:
                self.look()
            finally:
                # The interrupt may have hit the first call.
                self.look()
                _present.reset(token)

    def look(self) -> float:
        """The seconds since the preparation began. From now on, the timer interrupts nothing."""
        with self._lock:
            self._thread = None
        self._ended.set()
        if sys.unraisablehook == self._notice_discarded:
            sys.unraisablehook = self._report_discarded
        return time.perf_counter() - self._began

    def _watch(self, delay: float) -> None:
        while not self._ended.wait(delay):
            with self._lock:
                if self._thread is not None and self._is_due:
                    self._interrupt(self._thread)
            delay = _AGAIN_AFTER

    def _interrupt(self, thread: int) -> None:
        if not self.has_interrupted:
            self._report_discarded = sys.unraisablehook
            sys.unraisablehook = self._notice_discarded
        self.has_interrupted, self._is_due = True, False
        error = ctypes.py_object(KeyboardInterrupt)
        ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread), error)

    def _notice_discarded(self, discarded: sys.UnraisableHookArgs) -> None:
        if discarded.exc_type is KeyboardInterrupt and threading.get_ident() == self._thread:
            self._is_due = True
        else:
            self._report_discarded(discarded)


_present: ContextVar[TimeLimit | None] = ContextVar("time limit", default=None)


def seconds_with_preparation() -> float:
    """How long this thread's search has taken; 0 if its preparation does not count."""
    limit = _present.get()
    return 0.0 if limit is None else limit.look()
