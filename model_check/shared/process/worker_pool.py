"""Runs each job in a fork of this process, and returns the results in the order of the jobs.

Every job starts from the same memory. So no result depends on the number of workers, or on the
jobs that ran earlier. `workers.py` is for jobs that must share a long-lived process.
"""

from __future__ import annotations

import multiprocessing
import os
import sys
import threading
import warnings
from collections.abc import Callable, Generator, Sequence
from multiprocessing.connection import Connection, wait
from typing import Generic, TypeVar

from ionian.model_check.shared.process.workers import as_internal_error, signals_held
from ionian.spec.language.errors import InternalError, IonianError

Job = TypeVar("Job")
Result = TypeVar("Result")

_ATTEMPTS = 2


class WorkerDied(Exception):
    """The process of a job has died at each attempt."""


def in_order(
    work: Callable[[Job], Result], jobs: Sequence[Job], workers: int | None
) -> Generator[Result, None, None]:
    """The result of each job. Close the generator to end the processes.

    With `workers=None`, or on a system that cannot fork, this process does the jobs itself.
    A job's IonianError, or WorkerDied, is raised in the place of its result.
    """
    if workers is None or not hasattr(os, "fork"):
        yield from map(work, jobs)
        return
    pool = _Pool(work, jobs, workers)
    try:
        yield from map(pool.result, range(len(jobs)))
    finally:
        pool.stop()


class _Pool(Generic[Job, Result]):
    def __init__(self, work: Callable[[Job], Result], jobs: Sequence[Job], workers: int) -> None:
        self._work, self._jobs, self._workers = work, jobs, workers
        self._running: dict[Connection, int] = {}
        self._processes: dict[int, multiprocessing.process.BaseProcess] = {}
        self._attempts: list[int] = []
        """For each job that has begun."""
        self._results: dict[int, Result | Exception] = {}

    def result(self, number: int) -> Result:
        while number not in self._results:
            while len(self._running) < self._workers and len(self._attempts) < len(self._jobs):
                self._attempts.append(0)
                self._start(len(self._attempts) - 1)
            ready = wait([*self._running])
            for pipe in [pipe for pipe in self._running if pipe in ready]:
                self._collect(pipe)
        found = self._results.pop(number)
        if isinstance(found, Exception):
            raise found
        return found

    def stop(self) -> None:
        with signals_held():
            for pipe in [*self._running]:
                self._end(pipe)

    def _start(self, number: int) -> None:
        context = multiprocessing.get_context("fork")
        ours, theirs = context.Pipe(duplex=False)
        process = context.Process(target=self._serve, args=(number, theirs))
        self._attempts[number] += 1
        with theirs, signals_held(), warnings.catch_warnings():
            # Python warns of the thread that draws the progress line. See `_serve` for its locks.
            warnings.simplefilter("ignore", DeprecationWarning)
            try:
                process.start()
            except OSError as error:
                raise IonianError(f"cannot start a worker ({error}); lower --workers") from None
            self._running[ours], self._processes[number] = number, process

    def _collect(self, pipe: Connection) -> None:
        number = self._running[pipe]
        try:
            self._results[number] = pipe.recv()
        except (EOFError, OSError):
            if self._attempts[number] >= _ATTEMPTS:
                self._results[number] = WorkerDied(self._jobs[number])
        self._end(pipe)
        if number not in self._results:
            self._start(number)

    def _end(self, pipe: Connection) -> None:
        process = self._processes[self._running[pipe]]
        process.kill()
        process.join()
        del self._processes[self._running.pop(pipe)]
        pipe.close()

    def _serve(self, number: int, pipe: Connection) -> None:
        # Another thread may have held the lock of an inherited stream at the fork.
        self._inherited = sys.stdout, sys.stderr
        sys.stdout, sys.stderr = (os.fdopen(n, "w", buffering=1, closefd=False) for n in (1, 2))
        threading.Thread(target=_exit_with_parent, daemon=True).start()
        try:
            pipe.send(self._work(self._jobs[number]))
        except IonianError as error:
            # A subclass may take other arguments, and then cannot be unpickled.
            pipe.send(error if type(error) is InternalError else IonianError(str(error)))
        except Exception as error:
            pipe.send(as_internal_error(error))


def _exit_with_parent() -> None:
    parent = multiprocessing.parent_process()
    assert parent is not None, "this is a worker"
    parent.join()
    os._exit(1)
