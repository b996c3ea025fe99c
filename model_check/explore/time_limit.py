"""Lets the time limit of a search cover its preparation: reductions, tables and generated code.

A running search looks at the clock itself. Its preparation has no such places, so a timer
interrupts it, as Ctrl-C would. A call of LLVM that has begun runs to its end.
"""

from __future__ import annotations

import ctypes
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

LEAST_PREPARATION = 1.0
"""In seconds. Below this, an interrupt would save nothing."""


class TimeLimit:
    """The clock of one search. `has_interrupted` says whether it has ended the preparation."""

    def __init__(self, seconds: float | None) -> None:
        self._seconds = seconds
        self._began = time.perf_counter()
        self._thread: int | None = None
        self._lock = threading.Lock()
        self.has_interrupted = False

    @contextmanager
    def running(self) -> Iterator[None]:
        """The body prepares and searches. It gets a KeyboardInterrupt if it prepares too long."""
        if self._seconds is None or not self._seconds < threading.TIMEOUT_MAX:
            yield
            return
        self._thread = threading.get_ident()
        timer = threading.Timer(max(self._seconds, LEAST_PREPARATION), self._interrupt)
        timer.daemon = True
        token = _present.set(self)
        try:
            timer.start()
            yield
        finally:
            _present.reset(token)
            self.look()
            timer.cancel()

    def look(self) -> float:
        """The seconds since the preparation began. From now on, the timer interrupts nothing."""
        with self._lock:
            self._thread = None
        return time.perf_counter() - self._began

    def _interrupt(self) -> None:
        with self._lock:
            if self._thread is not None:
                self.has_interrupted = True
                thread, error = ctypes.c_ulong(self._thread), ctypes.py_object(KeyboardInterrupt)
                ctypes.pythonapi.PyThreadState_SetAsyncExc(thread, error)


_present: ContextVar[TimeLimit | None] = ContextVar("time limit", default=None)


def seconds_with_preparation() -> float:
    """How long this thread's search has taken; 0 if its preparation does not count."""
    limit = _present.get()
    return 0.0 if limit is None else limit.look()
