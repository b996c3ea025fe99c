"""The event loop of one node. It runs only when it is told to, and has no I/O."""

import asyncio
import heapq
import logging
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from contextvars import Context
from itertools import count
from typing import Any, NamedTuple, NoReturn, cast

from ionian.errors import IonianError

type _Function = Callable[..., object]

_START = 1_000.0
_SHORTEST_SLEEP = 1e-6
"""A task may sleep for the rest until a deadline. Rounding must not keep it there forever."""
_MAX_AT_ONCE = 100_000
_CANCELLATIONS = 3
"""A task may catch its cancellation, or start another task while it ends."""
_PROGRAMMING_ERRORS = (
    TypeError,
    AttributeError,
    NameError,
    LookupError,
    ArithmeticError,
    AssertionError,
)


def is_programming_error(error: BaseException) -> bool:
    """Whether an error is one that no Raft raises on purpose, as it does for "not the leader"."""
    return isinstance(error, _PROGRAMMING_ERRORS) and type(error).__module__ == "builtins"


class Timer(NamedTuple):
    """A callback that waits for its time."""

    when: float
    number: int
    set_at: float
    handle: asyncio.TimerHandle


class NodeLoop:
    """As much of a loop as tasks, futures, locks, queues, sleeps and timeouts need."""

    def __init__(self) -> None:
        self.now = _START
        self._as_loop = cast("asyncio.AbstractEventLoop", self)
        self._ready: deque[asyncio.Handle] = deque()
        self._timers: list[Timer] = []
        self._numbers = count()
        self._tasks: dict[asyncio.Task[Any], None] = {}
        self._ended: list[asyncio.Task[Any]] = []
        self._error: BaseException | None = None

    @contextmanager
    def running(self) -> Iterator[None]:
        """A context in which asyncio uses this loop."""
        outer = asyncio._get_running_loop()
        asyncio._set_running_loop(self._as_loop)
        try:
            yield
        finally:
            asyncio._set_running_loop(outer)

    def run_until_idle(self) -> None:
        """Run until all tasks wait. Raises the first error that no task has retrieved."""
        for _ in range(_MAX_AT_ONCE):
            if not self._ready:
                break
            handle = self._ready.popleft()
            if not handle.cancelled():
                handle._run()
        else:
            fix = "let each loop await an event, or sleep for more than 0 seconds"
            found = f"in {_MAX_AT_ONCE:,} callbacks, the node's tasks never wait"
            self.fail(IonianError(f"{found}, so no time can pass; {fix}"))
        while self._ended:
            self._look_at(self._ended.pop(0))
        error, self._error = self._error, None
        if error is not None:
            raise error

    def _look_at(self, task: asyncio.Task[Any]) -> None:
        # asyncio itself reports such an error only when the task is freed, in any later event.
        error = task.exception() if task._log_traceback else None
        while isinstance(error, ExceptionGroup):  # of a TaskGroup
            error = error.exceptions[0]
        if error is None:
            return
        if isinstance(error, IonianError) or is_programming_error(error):
            self.fail(error)
        else:  # a failed call may end its task, and another task may still await this one
            name = getattr(task.get_coro(), "__qualname__", "")
            logging.getLogger("asyncio").error("the task %s ended with %r", name, error)

    def fail(self, error: BaseException) -> None:
        """End the event with an error, even if the node catches it."""
        self._error = self._error or error

    def next_timer(self) -> Timer | None:
        """The earliest timer."""
        while self._timers and self._timers[0].handle.cancelled():
            heapq.heappop(self._timers)
        return self._timers[0] if self._timers else None

    def fire(self) -> None:
        """Jump to the timer that `next_timer` has returned, and run until all tasks wait."""
        timer = heapq.heappop(self._timers)
        self.now = max(self.now, timer.when)
        self._ready.append(timer.handle)
        self.run_until_idle()

    def cancel_all(self) -> None:
        """End all tasks."""
        for _ in range(_CANCELLATIONS):
            for task in list(self._tasks):
                task.cancel()
            with suppress(Exception):  # the node has crashed already
                self.run_until_idle()
        self._timers.clear()

    def _end(self, task: asyncio.Task[Any]) -> None:
        del self._tasks[task]
        self._ended.append(task)

    # --- Called by asyncio

    def time(self) -> float:
        """The virtual time, in seconds."""
        return self.now

    def call_soon(
        self, callback: _Function, *args: object, context: Context | None = None
    ) -> asyncio.Handle:
        """Run a callback in this event."""
        self._ready.append(asyncio.Handle(callback, args, self._as_loop, context))
        return self._ready[-1]

    call_soon_threadsafe = call_soon
    call_later: Any = asyncio.BaseEventLoop.call_later
    create_future: Any = asyncio.BaseEventLoop.create_future

    def call_at(
        self, when: float, callback: _Function, *args: object, context: Context | None = None
    ) -> asyncio.TimerHandle:
        """Run a callback in the tick that reaches a time."""
        when = max(when, self.now + _SHORTEST_SLEEP)
        handle = asyncio.TimerHandle(when, callback, args, self._as_loop, context)
        heapq.heappush(self._timers, Timer(when, next(self._numbers), self.now, handle))
        return handle

    def create_task(self, coro: Any, **options: Any) -> asyncio.Task[Any]:
        """A new task. The loop keeps it, so that it can cancel it and see its error."""
        task = asyncio.Task(coro, loop=self._as_loop, **options)
        self._tasks[task] = None
        task.add_done_callback(self._end)
        return task

    def run_in_executor(self, _: object, function: _Function, *args: object) -> asyncio.Task[Any]:
        """Run a function in this event, without a thread."""

        async def in_executor() -> object:
            return function(*args)

        return self.create_task(in_executor())

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        """A callback has raised an error, or Python has freed a future."""
        if "handle" in context:
            self.fail(context["exception"])

    def is_running(self) -> bool:
        """True."""
        return True

    def is_closed(self) -> bool:
        """False."""
        return False

    get_debug = is_closed

    def _ignore(self, *_: object) -> None:
        pass

    _timer_handle_cancelled = add_signal_handler = set_exception_handler = set_debug = _ignore

    def __getattr__(self, name: str) -> NoReturn:
        if not hasattr(asyncio.AbstractEventLoop, name):
            raise AttributeError(name)
        fix = "give your Raft a transport that uses the adapter's `self.call` or `self.send`"
        error = IonianError(f"the node uses the loop's `{name}`, but this loop has no I/O; {fix}")
        self.fail(error)
        raise error
