"""Runs each job in a fork of this process, and returns the results in the order of the jobs.

Every job starts from the same memory. So no result depends on the number of workers, or on the
jobs that ran earlier. `workers.py` is for jobs that must share a long-lived process.
"""

from __future__ import annotations

from collections.abc import Callable, Generator, Sequence
from functools import partial
from multiprocessing.connection import Connection, wait
from typing import Generic, TypeVar

from ionian.errors import InternalError, IonianError
from ionian.platforms.children import (
    Child,
    StartMethod,
    as_internal_error,
    signals_held,
)
from ionian.platforms.forks import may_fork

Job = TypeVar("Job")
Result = TypeVar("Result")

_ATTEMPTS = 2


class WorkerDied(Exception):
    """The process of a job has died at each attempt."""


def in_order(
    work: Callable[[Job], Result], jobs: Sequence[Job], workers: int | None
) -> Generator[Result, None, None]:
    """The result of each job. Close the generator to end the processes.

    With `workers=None`, or if it may not fork, this process does the jobs itself. A spawned one
    would import the code again, and so miss whatever the caller has replaced in it.
    A job's IonianError, or WorkerDied, is raised in the place of its result.
    """
    if workers is None or not may_fork():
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
        self._running: dict[int, Child] = {}
        self._attempts: list[int] = []
        """For each job that has begun."""
        self._results: dict[int, Result | Exception] = {}

    def result(self, number: int) -> Result:
        while number not in self._results:
            while len(self._running) < self._workers and len(self._attempts) < len(self._jobs):
                self._attempts.append(0)
                self._start(len(self._attempts) - 1)
            ready = wait([child.pipe for child in self._running.values()])
            for ended in [n for n, child in self._running.items() if child.pipe in ready]:
                self._collect(ended)
        found = self._results.pop(number)
        if isinstance(found, Exception):
            raise found
        return found

    def stop(self) -> None:
        with signals_held():
            for child in self._running.values():
                child.stop()

    def _start(self, number: int) -> None:
        self._attempts[number] += 1
        with signals_held():  # until `stop` knows of the process
            self._running[number] = Child(partial(self._serve, number), StartMethod.FORK)

    def _collect(self, number: int) -> None:
        child = self._running[number]
        try:
            self._results[number] = child.pipe.recv()
        except (EOFError, OSError):
            if self._attempts[number] >= _ATTEMPTS:
                self._results[number] = WorkerDied(self._jobs[number])
        child.stop()
        del self._running[number]
        if number not in self._results:
            self._start(number)

    def _serve(self, number: int, pipe: Connection) -> None:
        try:
            pipe.send(self._work(self._jobs[number]))
        except IonianError as error:
            # A subclass may take other arguments, and then cannot be unpickled.
            pipe.send(error if type(error) is InternalError else IonianError(str(error)))
        except Exception as error:
            pipe.send(as_internal_error(error))
