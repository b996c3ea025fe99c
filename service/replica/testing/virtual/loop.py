"""An event loop whose time jumps to the next timer. It has no I/O."""

import asyncio
import heapq
from collections import deque
from collections.abc import Callable, Coroutine
from concurrent.futures import ThreadPoolExecutor
from contextvars import Context, ContextVar, copy_context
from itertools import count
from typing import Any, cast

type _Function = Callable[..., object]

_MAX_AT_ONCE = 200_000
"""The limit on callbacks at one instant. Real time would hide such a busy loop."""


class Stuck(Exception):
    """The loop has nothing left to do, or never lets time pass."""


class _Callback:
    __slots__ = ("arguments", "context", "function")

    def __init__(
        self, function: _Function, arguments: tuple[object, ...], context: Context
    ) -> None:
        self.function: _Function | None = function
        self.arguments = arguments
        self.context = context

    def cancel(self) -> None:
        self.function = None


class Gate:
    """While it is shut, the callbacks of all contexts with this gate wait: a process is paused."""

    def __init__(self) -> None:
        self.held: list[_Callback] | None = None


GATE = ContextVar[Gate | None]("ionian.gate", default=None)


class VirtualLoop:
    """As much of a loop as tasks, futures, sleeps and timeouts need."""

    def __init__(self) -> None:
        self.now = 0.0
        self._as_loop = cast("asyncio.AbstractEventLoop", self)
        self._ready: deque[_Callback] = deque()
        self._timers: list[tuple[float, int, _Callback]] = []
        self._numbers = count()
        self._errors: list[BaseException] = []

    def run[T](self, main: Coroutine[object, None, T]) -> T:
        """Run a coroutine to its end. An error in any callback ends the run."""
        if asyncio._get_running_loop() is not None:  # a thread can run only one loop
            with ThreadPoolExecutor(1) as pool:
                return pool.submit(copy_context().run, self.run, main).result()
        asyncio._set_running_loop(self._as_loop)
        try:
            task: asyncio.Task[T] = self.create_task(main)
            while not task.done():
                self._run_instant()
            return task.result()
        finally:
            asyncio._set_running_loop(None)

    def _run_instant(self) -> None:
        ready = self._ready
        if not ready:
            if not self._timers:
                raise Stuck("all tasks wait, and no timer is set")
            when, _, callback = heapq.heappop(self._timers)
            if callback.function is None:
                return
            self.now = max(self.now, when)
            ready.append(callback)
        for _ in range(_MAX_AT_ONCE):
            callback = ready.popleft()
            gate = callback.context.get(GATE)
            if gate is not None and gate.held is not None:
                gate.held.append(callback)
            elif callback.function is not None:
                callback.context.run(callback.function, *callback.arguments)
            if self._errors:
                raise self._errors.pop()
            if not ready:
                return
        raise Stuck("callbacks follow each other without end")

    def shut(self, gate: Gate) -> None:
        """Pause a process."""
        gate.held = gate.held or []

    def open(self, gate: Gate) -> None:
        """Resume a process."""
        self._ready.extend(gate.held or ())
        gate.held = None

    # --- Called by asyncio

    def time(self) -> float:
        """Seconds since the start."""
        return self.now

    def call_soon(
        self, callback: _Function, *args: object, context: Context | None = None
    ) -> _Callback:
        """Run a callback at this instant."""
        made = _Callback(callback, args, copy_context() if context is None else context)
        self._ready.append(made)
        return made

    def call_at(
        self, when: float, callback: _Function, *args: object, context: Context | None = None
    ) -> _Callback:
        """Run a callback at a time. Those of one time run in the order of these calls."""
        made = _Callback(callback, args, copy_context() if context is None else context)
        heapq.heappush(self._timers, (when, next(self._numbers), made))
        return made

    def call_later(
        self, delay: float, callback: _Function, *args: object, context: Context | None = None
    ) -> _Callback:
        """Run a callback after some seconds."""
        return self.call_at(self.now + delay, callback, *args, context=context)

    def create_future(self) -> asyncio.Future[Any]:
        """A future of this loop."""
        return asyncio.Future(loop=self._as_loop)

    def create_task(self, coro: Any, **options: Any) -> asyncio.Task[Any]:
        """A task of this loop."""
        return asyncio.Task(coro, loop=self._as_loop, **options)

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        """Report an unhandled error, which is a bug in the runtime."""
        if "exception" in context:
            self._errors.append(context["exception"])

    def get_debug(self) -> bool:
        """No."""
        return False

    def is_running(self) -> bool:
        """Yes."""
        return True

    def is_closed(self) -> bool:
        """No."""
        return False
