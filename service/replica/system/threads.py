"""The replica's own threads.

Python's pools are unsuitable. The program may keep them busy, and they take no more work once its
main thread has returned.
"""

import asyncio
import errno
import os
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from contextvars import copy_context
from functools import partial
from queue import SimpleQueue
from threading import Lock, Thread, current_thread
from typing import Protocol

from msgspec import Struct

type Done = Callable[[BaseException | None], None]
_SPARE = 2


class Worker(Protocol):
    """Does blocking work in order, beside the event loop."""

    def do(self, work: Callable[[], object], done: Done) -> None:
        """Begin the work. Afterwards, `done` gets its error or None, in the event loop."""

    def end(self) -> None:
        """Release the thread when its work is done."""


class _Pool:
    """Lends threads. While any is lent, it keeps spare ones for a time when none can be started.

    That happens under a limit on processes, and in some Pythons once the main thread has returned.
    Work then waits for the next thread that is free.
    """

    def __init__(self) -> None:
        self._lock = Lock()
        self._threads = self._lent = 0
        self._loans = SimpleQueue[Callable[[], None] | None]()

    def lend(self, work: Callable[[], None]) -> None:
        with self._lock:
            try:
                while self._threads < self._lent + 2:
                    Thread(target=self._serve, daemon=True).start()
                    self._threads += 1
            except RuntimeError as error:
                if not self._threads:
                    raise OSError(errno.EAGAIN, str(error)) from error
            self._lent += 1
            self._loans.put(work)

    def _serve(self) -> None:
        while work := self._loans.get():
            work()
            with self._lock:
                self._lent -= 1
                while self._threads > (self._lent + _SPARE if self._lent else 0):
                    self._threads -= 1
                    self._loans.put(None)


_pool = _Pool()
if hasattr(os, "register_at_fork"):  # Windows cannot fork
    os.register_at_fork(after_in_child=_pool.__init__)  # type: ignore[misc]  # no thread survives


class _Job(Struct, gc=False):
    work: Callable[[], object]
    done: Done


class ThreadWorker:
    """A worker with a real thread. It does not keep the process alive, even if its disk hangs."""

    def __init__(self, name: str) -> None:
        self._loop = asyncio.get_running_loop()
        self._jobs = SimpleQueue[_Job | None]()
        self._name = name
        _pool.lend(self._run)

    def do(self, work: Callable[[], object], done: Done) -> None:
        """Begin the work."""
        self._jobs.put(_Job(work, done))

    def end(self) -> None:
        """Release the thread."""
        self._jobs.put(None)

    def _run(self) -> None:
        current_thread().name = self._name
        while job := self._jobs.get():
            outcome = None
            try:
                job.work()
            except BaseException as error:
                outcome = error
            self._report(job.done, outcome)

    def _report(self, done: Done, outcome: BaseException | None) -> None:
        with suppress(RuntimeError):  # the program has closed its loop
            self._loop.call_soon_threadsafe(done, outcome)


class SteadyWorker(ThreadWorker):
    """A worker for many short jobs. It wakes the event loop through a pipe, one byte per job.

    asyncio's own way costs a third system call, and an exception.
    """

    def __init__(self, name: str) -> None:
        self._finished: deque[Callable[[], None]] = deque()
        self._unreported = 0
        self._has_ended = False
        self._reading, self._writing = os.pipe()
        try:
            super().__init__(name)
        except OSError:
            self._close()
            raise
        self._loop.add_reader(self._reading, self._take_report)

    def do(self, work: Callable[[], object], done: Done) -> None:
        """Begin the work."""
        self._unreported += 1
        self._jobs.put(_Job(work, done))

    def end(self) -> None:
        """Release the thread and the pipe."""
        super().end()
        self._has_ended = True
        if not self._unreported:
            self._close()

    def _report(self, done: Done, outcome: BaseException | None) -> None:
        self._finished.append(partial(done, outcome))
        os.write(self._writing, b"!")

    def _take_report(self) -> None:
        os.read(self._reading, 1)
        self._unreported -= 1
        if self._has_ended and not self._unreported:
            self._close()
        self._finished.popleft()()

    def _close(self) -> None:
        self._loop.remove_reader(self._reading)
        os.close(self._reading)
        os.close(self._writing)


def last_work[T](worker: Worker, work: Callable[[], T]) -> asyncio.Future[T]:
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
