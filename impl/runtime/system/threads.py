"""Threads of the replica's own.

Python's pools would not do. The program may keep them busy, and they take no more work once its
main thread has returned.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from contextlib import suppress
from contextvars import copy_context
from queue import SimpleQueue
from threading import Thread
from typing import NamedTuple, Protocol, TypeAlias, TypeVar

T = TypeVar("T")
Done: TypeAlias = Callable[[BaseException | None], None]


class Worker(Protocol):
    """Does blocking work in order, beside the event loop."""

    def do(self, work: Callable[[], object], done: Done) -> None:
        """Begin the work. Afterwards, `done` gets its error or None, in the event loop."""

    def end(self) -> None:
        """Release the thread when its work is done."""


class _Job(NamedTuple):
    work: Callable[[], object]
    done: Done


class ThreadWorker:
    """A worker with a real thread. It does not keep the process alive, even if its disk hangs."""

    def __init__(self, name: str) -> None:
        self._loop = asyncio.get_running_loop()
        self._jobs = SimpleQueue[_Job | None]()
        Thread(target=self._run, name=name, daemon=True).start()

    def do(self, work: Callable[[], object], done: Done) -> None:
        """Begin the work."""
        self._jobs.put(_Job(work, done))

    def end(self) -> None:
        """Release the thread."""
        self._jobs.put(None)

    def _run(self) -> None:
        while job := self._jobs.get():
            outcome = None
            try:
                job.work()
            except BaseException as error:
                outcome = error
            with suppress(RuntimeError):  # the program has closed its loop
                self._loop.call_soon_threadsafe(job.done, outcome)


def last_work(worker: Worker, work: Callable[[], T]) -> asyncio.Future[T]:
    """Begin a worker's last work. Cancelling the future does not end the work."""
    future: asyncio.Future[T] = asyncio.get_running_loop().create_future()
    results: list[T] = []
    context = copy_context()

    def done(error: BaseException | None) -> None:
        if future.done():
            return
        if error is None:
            future.set_result(results.pop())
        elif isinstance(error, StopIteration):  # a future cannot hold it
            held = RuntimeError("a call raised StopIteration")
            held.__cause__ = error
            future.set_exception(held)
        else:
            future.set_exception(error)

    worker.do(lambda: results.append(context.run(work)), done)
    worker.end()
    return future
