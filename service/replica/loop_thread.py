"""An event loop in a thread of its own, for programs without asyncio."""

import asyncio
import os
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from contextlib import closing, suppress
from threading import Lock, Thread, current_thread

from ionian.service.replica.errors import Stopped


class LoopThread:
    """A thread-safe event loop. `what` names its owner in errors, and `close` closes the owner."""

    def __init__(self, what: str, name: str, close: Callable[[], Awaitable[None]]) -> None:
        self._what = what
        self._close = close
        self._name = name
        self._thread: Thread | None = None
        """Created lazily: in some Python versions, a thread created before a fork cannot start."""
        self._process: int | None = None
        self._lock = Lock()
        self._loop: asyncio.AbstractEventLoop | None = None
        """None unless calls are accepted. It changes under the lock."""
        self._new_loop = Future[asyncio.AbstractEventLoop]()
        self._closing = asyncio.Event()

    @property
    def is_current(self) -> bool:
        """Whether the caller runs in the loop's thread."""
        return current_thread() is self._thread

    def start(self) -> bool:
        """Start the thread. False if it has been started before."""
        with self._lock:
            if self._new_loop.done():
                return False
            self._process = os.getpid()
            self._thread = Thread(target=self._run, name=self._name, daemon=True)
            self._thread.start()
            self._loop = self._new_loop.result()
        return True

    def close(self) -> None:
        """Close the owner, and wait for the end of all calls."""
        self._check_thread()
        with self._lock:
            if self._loop is not None and self._process == os.getpid():
                self._loop.call_soon_threadsafe(self._closing.set)
            self._loop = None
        if self._thread is not None and self._thread.is_alive():
            self._thread.join()

    def call[T](self, method: Callable[[], Awaitable[T]]) -> T:
        """Await a call in the loop."""

        async def call() -> T:
            return await method()

        if self._process not in (None, os.getpid()):
            raise RuntimeError(f"{self._what} runs in the parent process; start it after the fork")
        self._check_thread()
        with self._lock:
            if self._loop is None:
                raise Stopped(f"{self._what} is not running; call it within `with`")
            result = asyncio.run_coroutine_threadsafe(call(), self._loop)
        try:
            return result.result()
        finally:
            result.cancel()  # after Ctrl-C

    def _check_thread(self) -> None:
        if self.is_current:
            raise RuntimeError(f"{self._what} would wait for itself; call it from another thread")

    def _run(self) -> None:
        with closing(asyncio.new_event_loop()) as loop:
            self._new_loop.set_result(loop)
            serving = loop.create_task(self._serve())
            while not serving.done():
                with suppress(SystemExit, KeyboardInterrupt):  # from `apply`; callers still wait
                    loop.run_until_complete(serving)

    async def _serve(self) -> None:
        await self._closing.wait()
        await self._close()
        while calls := asyncio.all_tasks() - {asyncio.current_task()}:
            await asyncio.wait(calls)
