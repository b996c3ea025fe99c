"""Background work. No error of it goes unseen, and none of it outlives the replica."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Callable, Coroutine
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from contextvars import copy_context
from typing import TypeVar

T = TypeVar("T")

logger = logging.getLogger("ionian.replica")


class Tasks:
    """The tasks of one replica. `fail` stops the replica with an error."""

    def __init__(self, fail: Callable[[BaseException], None]) -> None:
        self.fail = fail
        self._running: set[asyncio.Task[object]] = set()
        self._closed = False

    def spawn(self, work: Coroutine[object, None, T], *, vital: bool = True) -> asyncio.Task[T]:
        """Start a task. If it is not vital, the caller must await it and handle its errors."""
        task = asyncio.create_task(work)
        self._running.add(task)
        task.add_done_callback(self._running.discard)
        if vital:
            task.add_done_callback(self._check)
        if self._closed:
            task.cancel()
        return task

    def _check(self, task: asyncio.Task[T]) -> None:
        error = None if task.cancelled() else task.exception()
        if error is not None:
            self.fail(error)

    async def close(self) -> None:
        """Cancel all tasks, and wait for their end."""
        self._closed = True
        while self._running:
            for task in self._running:
                task.cancel()
            await asyncio.wait(self._running)


async def in_thread(work: Callable[[], T]) -> T:
    """Do blocking work in a new thread: the program may keep the loop's own threads busy.

    A cancelled call still waits for the work, so its caller can safely close what the work uses.
    """

    def guarded() -> T:
        try:
            return work()
        except StopIteration as error:  # a future cannot hold it, and would never end
            raise RuntimeError("a call raised StopIteration") from error

    executor = ThreadPoolExecutor(1, "ionian-work")
    done = asyncio.wrap_future(executor.submit(copy_context().run, guarded))
    executor.shutdown(wait=False)
    try:
        return await asyncio.shield(done)
    finally:
        while not done.done():
            with suppress(asyncio.CancelledError):
                await asyncio.wait([done])
        done.exception()  # after a cancellation, nobody else asks for it
