"""Stops a handler that waits, and names its line.

The usual ways to wait are replaced by functions that refuse. That needs no clock, so it works alike
on each system and in each thread. A second thread watches for all others, such as a socket.
"""

import bdb
import builtins
import ctypes
import os
import signal
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from itertools import count
from types import FrameType
from typing import Any, NoReturn
from unittest.mock import patch

from ionian.conformance.labs.solution import Solution
from ionian.conformance.own_raft.output import event_of_this_thread
from ionian.errors import IonianError
from ionian.platforms import threads
from ionian.platforms.forks import allow_forks_beside

_LOOK_EVERY = 0.1
_LOOKS = 50
"""Looks are counted instead of seconds, because a busy or suspended machine delays them too."""
_MAX_THREADS = 32
"""The grader creates thousands of nodes, so a timer or a loop for each soon exceeds this."""
_ENDLESS_THREAD = "this line starts a thread that keeps running; the grader runs all timers for you"
_START, _WAIT = threading.Thread.start, threading.Condition.wait
_RETURN = "let the handler return, because the grader calls it again at the next event"
_DEBUGGER = "this line calls a debugger; use `print`, whose output appears in the report"
_REFUSED = (
    (sys, "breakpointhook", _DEBUGGER),
    (bdb.Bdb, "set_trace", _DEBUGGER),
    (builtins, "input", "this line waits for input; remove it"),
    (os, "_exit", "this line ends the process, which all nodes share; raise an error instead"),
)


class _Stopped(SystemExit):
    """A handler's `except Exception` does not catch this."""


class Watchdog:
    """Watches the events of the thread that creates it.

    Some handlers cannot be interrupted: one that catches every exception, or one that waits for a
    lock on Windows. The second thread then calls `give_up`, which may end the process.
    """

    def __init__(
        self, solution: Solution, seconds: float, give_up: Callable[[IonianError], object]
    ) -> None:
        self._solution, self._seconds, self._give_up = solution, seconds, give_up
        self._thread, self._event = threading.get_ident(), event_of_this_thread()
        self._is_main = threading.current_thread() is threading.main_thread()
        self._ended = threading.Event()
        self._slept = 0.0
        self._slept_in: int | None = None
        self._started: list[threading.Thread] = []
        self._error: IonianError | None = None

    @contextmanager
    def watching(self) -> Iterator[None]:
        """Raises IonianError."""
        watcher = threading.Thread(target=self._watch, daemon=True)
        with ExitStack() as stack:
            for owner, name, fault in _REFUSED:
                stack.enter_context(self._replaced(owner, name, self._refusal(fault)))
            stack.enter_context(self._replaced(time, "sleep", self._sleep))
            stack.enter_context(self._replaced(threading.Thread, "start", self._start))
            stack.enter_context(self._replaced(threading.Condition, "wait", self._wait))
            if sys.platform != "win32" and self._is_main:
                # Any handler makes a system call return to Python. By default, this is ignored.
                earlier = signal.signal(signal.SIGURG, lambda *_: None)
                stack.callback(signal.signal, signal.SIGURG, earlier or signal.SIG_DFL)
            threads.start(allow_forks_beside(watcher))
            stack.callback(watcher.join)
            stack.callback(self._ended.set)
            try:
                yield
            except _Stopped:
                assert self._error is not None, "the line was noted before"
                raise self._error from None

    def _replaced(self, owner: object, name: str, in_events: Callable[..., object]) -> Any:
        original = getattr(owner, name)

        def either(*arguments: object, **keywords: object) -> object:
            is_in_event = threading.get_ident() == self._thread and self._event() is not None
            return (in_events if is_in_event else original)(*arguments, **keywords)

        return patch.object(owner, name, either)

    def _refusal(self, fault: str) -> Callable[..., NoReturn]:
        def refuse(*_: object, **__: object) -> NoReturn:
            self._error = self._error_at(sys._getframe(), fault)
            raise _Stopped

        return refuse

    def _sleep(self, seconds: float) -> None:
        """No time passes for the nodes, so the short pauses of one event can be skipped."""
        if self._slept_in != self._event():
            self._slept_in, self._slept = self._event(), 0.0
        self._slept += seconds
        if self._slept >= self._seconds:
            self._refusal(f"this line sleeps; {_RETURN}")()

    def _start(self, thread: threading.Thread) -> None:
        self._started = [each for each in self._started if each.is_alive()]
        if len(self._started) >= _MAX_THREADS:
            self._refusal(_ENDLESS_THREAD)()
        self._started.append(thread)
        thread.daemon = True  # it must not keep the grader's process alive
        _START(thread)

    def _wait(self, condition: threading.Condition, timeout: float | None = None) -> bool:
        """Only a thread of the solution could end the wait."""
        if not self._started:
            self._refusal(f"this line waits; {_RETURN}")()
        return _WAIT(condition, timeout)

    def _error_at(self, frame: FrameType, fault: str) -> IonianError:
        return IonianError(f"{self._solution.place_in(frame)}: {fault}")

    def _watch(self) -> None:
        if (error := self._first_endless_event()) is None:
            return
        self._error = error
        for attempt in count():
            if self._event() is not None:
                self._interrupt()
            if self._ended.wait(_LOOK_EVERY):
                return
            if attempt == _LOOKS:
                self._give_up(error)

    def _first_endless_event(self) -> IonianError | None:
        event, position, began, idle = None, None, 0.0, 0
        while not self._ended.wait(_LOOK_EVERY):
            frame = sys._current_frames()[self._thread]
            if event is None or event != self._event():
                event, began, idle = self._event(), time.process_time(), 0
            idle += position == (frame.f_code, frame.f_lasti)
            position = frame.f_code, frame.f_lasti
            if idle > _LOOKS:
                return self._error_at(frame, f"this line does not end; {_RETURN}")
            # Where it can, the timer of `events_bounded` comes first.
            if time.process_time() - began > 2 * self._seconds:
                fault = f"a node has run for {self._seconds} s in one event; let this loop end"
                return self._error_at(frame, fault)
        return None

    def _interrupt(self) -> None:
        thread, error = ctypes.c_ulong(self._thread), ctypes.py_object(_Stopped)
        ctypes.pythonapi.PyThreadState_SetAsyncExc(thread, error)
        if sys.platform != "win32" and self._is_main:
            signal.pthread_kill(self._thread, signal.SIGURG)
