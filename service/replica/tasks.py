"""Background tasks. Their errors are always reported, and they never outlive the replica."""

import asyncio
import logging
from collections.abc import AsyncIterator, Callable, Coroutine
from contextlib import ExitStack, asynccontextmanager, suppress

from ionian.service.replica.system.current import system
from ionian.service.replica.system.threads import last_work

logger = logging.getLogger("ionian.replica")


class Tasks:
    """The tasks of one replica. `fail` stops the replica with an error."""

    def __init__(self, fail: Callable[[BaseException], None]) -> None:
        self.fail = fail
        self._running: dict[asyncio.Task[object], None] = {}
        """Not a set: in a simulation, the order of cancelling must repeat."""
        self.is_closed = False

    def spawn[T](self, work: Coroutine[object, None, T], *, vital: bool = True) -> asyncio.Task[T]:
        """Start a task. If it is not vital, the caller must await it and handle its errors."""
        task = asyncio.create_task(work)
        self._running[task] = None
        task.add_done_callback(self._running.pop)
        if vital:
            task.add_done_callback(self._check)
        if self.is_closed:
            task.cancel()
        return task

    def _check[T](self, task: asyncio.Task[T]) -> None:
        error = None if task.cancelled() else task.exception()
        if error is not None:
            self.fail(error)

    async def close(self) -> None:
        """Cancel all tasks, and wait for their end."""
        self.is_closed = True
        while self._running:
            for task in self._running:
                task.cancel()
            await asyncio.wait(self._running)


def begin_in_thread[T](work: Callable[[], T]) -> asyncio.Future[T]:
    """Begin blocking work in a new thread."""
    return last_work(system().worker("ionian-work"), work)


async def shielded[T](future: asyncio.Future[T]) -> T:
    """The result of a future, which continues if this call is cancelled.

    On Python 3.14, `asyncio.shield` reports a later error to the loop, even if the caller takes it.
    """
    await asyncio.wait([future])
    return future.result()


async def in_thread[T](work: Callable[[], T]) -> T:
    """Do blocking work in a new thread.

    A cancelled call still waits for the work, so its caller can safely close what the work uses.
    """
    done = begin_in_thread(work)
    try:
        return await shielded(done)
    finally:
        while not done.done():
            with suppress(asyncio.CancelledError):
                await asyncio.wait([done])
        done.exception()  # after a cancellation, nobody else asks for it


@asynccontextmanager
async def closed_in_thread() -> AsyncIterator[ExitStack]:
    """A stack for files that threads open. On a disk that hangs, closing them hangs, too."""
    opened = ExitStack()
    try:
        yield opened
    finally:
        await in_thread(opened.close)
