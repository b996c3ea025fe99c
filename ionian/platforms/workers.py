"""Shares jobs among processes. Each takes one at a time, so a process that dies loses only that.

`share` keeps its processes for many jobs. `in_order` gives each job a fresh fork.
"""

import multiprocessing
import os
import signal
import time
from collections.abc import Callable, Generator, Sequence
from contextlib import closing, suppress
from contextvars import Context, copy_context
from functools import partial
from multiprocessing.connection import Connection, wait
from typing import cast

from ionian.errors import InternalError, IonianError
from ionian.platforms import cores
from ionian.platforms.children import (
    Child,
    StartMethod,
    as_internal_error,
    start_method,
    wait_for,
)
from ionian.platforms.forks import may_fork
from ionian.platforms.reasons import LackOfMemory

MEMORY_ADVICE = "allow more memory (--max-memory), or use fewer --workers"
_POLL_SECONDS = 0.1


def _serve[Job, Result](begin: Callable[[], Callable[[Job], Result]], pipe: Connection) -> None:
    """The worker process. It sends a result for each job, or one error."""
    context = Context()  # a fork would otherwise have the time limits of its parent
    try:
        work = context.run(begin)
        while True:
            pipe.send(context.run(work, pipe.recv()))
    except IonianError as error:
        pipe.send(error)
    except EOFError, ConnectionError:
        pass
    except MemoryError:
        raise  # the parent counts the job as lost
    except Exception as error:
        if isinstance(error, OSError) and str(error).startswith("exception: "):
            # A crash of the solver ends the process elsewhere. On Windows, ctypes catches it,
            # and marks it only by this prefix.
            os._exit(1)
        pipe.send(as_internal_error(error))


class Worker[Job, Result](Child):
    """A worker process and its current job.

    Args:
        begin: Runs in the new process, and returns the function that does a job. It must be
            picklable.
        lost: The result for a job whose process has died, given the reason and the seconds spent.
    """

    _start_method = staticmethod(start_method)

    def __init__(
        self,
        begin: Callable[[], Callable[[Job], Result]],
        lost: Callable[[Job, str, float], Result],
        *,
        limits_memory: bool = False,
    ) -> None:
        # Z3 compares its limit with one counter for the process, which a fork would inherit.
        method = StartMethod.SPAWN if limits_memory else self._start_method()
        super().__init__(partial(_serve, begin), method, daemon=True)
        self.job: Job | None = None
        self._lost = lost
        self._began = 0.0

    def give(self, job: Job, /) -> None:
        """Send the process a job. `take` returns the result."""
        self.job, self._began = job, time.perf_counter()
        # If the process has died, `take` reports it.
        with suppress(ConnectionError):
            self.pipe.send(job)

    def take(self) -> Result:
        """The result. Raises the IonianError of the process, if it has had one."""
        assert self.job is not None
        job, self.job = self.job, None
        try:
            found = self.pipe.recv()
        except EOFError, OSError:  # the second one if it has died within a long result
            wait_for(self.process)
            reason = f"the solver's process ended ({_ending(self.process.exitcode)})"
            return self._lost(job, LackOfMemory(reason), time.perf_counter() - self._began)
        if isinstance(found, IonianError):
            raise found
        return cast("Result", found)


def lacked_memory(reason: str) -> bool:
    """Whether a job failed because its process died, or its solver reached the memory limit."""
    return isinstance(reason, LackOfMemory)


def _ending(status: int | None) -> str:
    if status is None or status >= 0:
        return f"exit status {status}; out of memory?"
    return f"{signal.Signals(-status).name}; out of memory?"


def share[Job, Result](
    jobs: Sequence[Job],
    new_worker: Callable[[], Worker[Job, Result]],
    count: int,
    poll: Callable[[], None] = lambda: None,
    own_job: Callable[[], None] = lambda: None,
) -> Generator[Result]:
    """The results as they come, from at most `count` workers. Close it to end the processes.

    `poll` is called often while they work, and may raise. The caller may append to `jobs` whenever
    it has received a result. `own_job` runs in this process first, on the last worker's core.
    """
    given = min(cores.usable(count), len(jobs))
    workers: list[Worker[Job, Result]] = []

    def give_waiting_jobs() -> None:
        nonlocal given
        while given < len(jobs) and sum(w.job is not None for w in workers) < cores.usable(count):
            idle = next((worker for worker in workers if worker.job is None), None)
            if idle is not None and not idle.process.is_alive():
                idle.stop()
                workers.remove(idle)
                continue
            if idle is None:
                workers.append(idle := new_worker())
            idle.give(jobs[given])
            given += 1

    try:
        for _ in range(given):
            workers.append(new_worker())  # `finally` needs those that have started
        # Only now, because a large job waits until its worker is ready.
        for worker, job in zip(workers, jobs, strict=False):
            if worker is workers[-1]:
                own_job()
            worker.give(job)
        while any(w.job is not None for w in workers):
            poll()
            give_waiting_jobs()  # there may be more cores now
            busy = [w for w in workers if w.job is not None]
            ready = wait([w.pipe for w in busy], _POLL_SECONDS)
            for worker in [w for w in busy if w.pipe in ready]:
                result = worker.take()
                give_waiting_jobs()
                yield result
                give_waiting_jobs()
    finally:
        for worker in workers:
            worker.stop()


class WorkerDied(Exception):
    """The process of a job has died twice."""


class _Fork[Job, Result](Worker[Job, Result]):
    """A fork that ends after one job."""

    _start_method = staticmethod(lambda: StartMethod.FORK)

    def take(self) -> Result:
        result = super().take()
        self.stop()
        return result


def in_order[Job, Result](
    work: Callable[[Job], Result], jobs: Sequence[Job], workers: int | None
) -> Generator[Result]:
    """The result of each job. Close the generator to end the processes.

    Every job starts from the same memory, so no result depends on the workers or on earlier jobs.
    With `workers=None`, or if it may not fork, this process does the jobs itself. A spawned one
    would import the code again, and so miss whatever the caller has replaced in it.
    A job's IonianError, or WorkerDied, is raised in the place of its result.
    """
    if workers is None or not may_fork():
        yield from map(work, jobs)
        return

    def attempt(context: Context, number: int) -> tuple[int, Result | Exception]:
        multiprocessing.current_process().daemon = False  # the job may start processes
        try:
            return number, context.run(work, jobs[number])
        except IonianError as error:
            # A subclass may take other arguments, and then cannot be unpickled.
            return number, error if type(error) is InternalError else IonianError(str(error))
        except Exception as error:
            return number, as_internal_error(error)

    def new_fork() -> Worker[int, tuple[int, Result | Exception]]:
        job = partial(attempt, copy_context())
        return _Fork(lambda: job, lambda number, *_: (number, WorkerDied(jobs[number])))

    early: dict[int, Result | Exception] = {}
    with closing(share(range(len(jobs)), new_fork, workers)) as results:
        for number in range(len(jobs)):
            while number not in early:
                early.update([next(results)])
            if isinstance(early[number], WorkerDied):
                early.update(share([number], new_fork, 1))
            found = early.pop(number)
            if isinstance(found, Exception):
                raise found
            yield found
