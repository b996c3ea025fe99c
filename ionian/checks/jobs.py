"""Runs the parts of a check side by side, within its workers and its limit of memory.

The check adds its jobs early, and asks for their results in the order of its stages. So other
processes only work ahead, and it never matters which of them ends first. A job that has raised an
exception there, or has met a limit beside others, is repeated alone in this process when its turn
comes. From then on, all jobs run here, because they would probably meet the limit too.

Each running job has one core. Cores for which no job is left go to those that still run.
"""

import time
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from multiprocessing.connection import wait
from typing import Any

import psutil

from ionian.checks.job_process import (
    Done,
    Failed,
    JobProcess,
    Message,
    Notice,
    OpenObligation,
    Ready,
    Status,
    Work,
)
from ionian.checks.listener import Listener
from ionian.checks.spec_pickling import SpecPickling
from ionian.language.values.context import keeping_active
from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import Options, Stopped
from ionian.platforms import cores
from ionian.platforms.interrupts import report
from ionian.platforms.resources import SOLVER_BYTES
from ionian.spec.language import IonianError, Protocol

_POLL_SECONDS = 0.1
_OFTEN = 0.25
"""The seconds between two measurements of the memory, near the limit."""
_SELDOM = 1.0
"""The same far below the limit."""
_SHARE_OF_MEMORY = 0.5
"""Of the limit, for all jobs together. A search may double its tables between two measurements."""


@dataclass(eq=False)
class Job[T]:
    """A part of a check. Only `work` goes to another process."""

    work: Work[T]
    has_met_limit: Callable[[T], bool] = lambda _: False
    """Whether a result might be another one if the job had the machine to itself."""
    ended: Callable[[T], None] = lambda _: None
    """Receives the result as soon as it is known, even if its turn has not come."""
    stays_open: Callable[[str], None] = lambda _: None
    is_likely_to_fail: bool = False
    results: list[T] = field(default_factory=list, init=False)
    """Its one result, once it has ended."""
    error: Exception | None = field(default=None, init=False)
    needs_to_be_alone: bool = field(default=False, init=False)
    notices: list[Notice] = field(default_factory=list, init=False)
    """They wait for its turn, which may never come."""

    @property
    def has_ended(self) -> bool:
        """Whether it has its result, or its error."""
        return bool(self.results) or self.error is not None


class Jobs:
    """The jobs of one check. Without `works_ahead`, each runs here, and only at its turn."""

    def __init__(
        self, spec: type[Protocol], options: Options, listener: Listener, *, works_ahead: bool
    ) -> None:
        self._pickling = SpecPickling(spec)
        self._max_memory = memory.limit_of(options.max_memory)
        self._listener = listener
        self._works_ahead = works_ahead
        self._cores = options.workers
        self._room = min(options.workers, self._max_memory // SOLVER_BYTES) if works_ahead else 1
        """The most jobs at once. With 1, no further one goes to another process."""
        self._waiting: list[Job[Any]] = []
        self._processes: dict[JobProcess, Job[Any] | None] = {}
        self._awaited: Job[Any] | None = None
        self._cores_here = 0
        """The grant of the job that this process is doing. 0 while it only waits."""
        self._measure_at = 0.0

    def add[T](self, job: Job[T]) -> Job[T]:
        """Queue a job. It starts once a result is asked for, and after the earlier ones."""
        self._waiting.append(job)
        return job

    def keep_only(self, kept: Collection[Job[Any]]) -> None:
        """End the other jobs, except the awaited one. They start again if they are asked for."""
        needed = [*kept, self._awaited]
        self._waiting = [job for job in self._waiting if job in needed]
        for process, job in list(self._processes.items()):
            if job is not None and job not in needed:
                self._stop(process)

    def do_likely_failures(self) -> None:
        """If no other process does these jobs, do them before their turn.

        They leave their code in this process. Under a tight limit, the scopes need that memory.
        """
        is_tight = self._max_memory < 2 * SOLVER_BYTES
        if self._works_ahead and self._room < 2 and not is_tight:
            for job in [each for each in self._waiting if each.is_likely_to_fail]:
                self.finish(job)

    def result[T](self, job: Job[T]) -> T:
        """Wait for a job's result. Raises its error."""
        self.finish(job)
        if job.error is not None:
            raise job.error
        return job.results[0]

    def result_here[T](self, job: Job[T]) -> T:
        """The same for work that this process must do itself. Other jobs run beside it."""
        self._awaited = job
        self._do_here(job)
        return self.result(job)

    def finish(self, job: Job[Any]) -> None:
        """Wait until a job has ended, and leave its result or its error for later."""
        self._awaited = job
        is_known = job.has_ended or job in self._waiting or job in self._running()
        if not (is_known or job.needs_to_be_alone):
            self._waiting.insert(0, job)
        while not job.has_ended:
            if job.needs_to_be_alone:
                self.stop_all()
            if job.needs_to_be_alone or self._is_sooner_here(job):
                self._do_here(job)
            else:
                report.raise_deferred()
                self._start_processes()
                self._look(_POLL_SECONDS)
        self._show_notices(job)

    def stop_all(self) -> None:
        """End all other processes. Their jobs wait for this one."""
        self._stop_all_but(None)

    def _running(self) -> list[Job[Any]]:
        return [job for job in self._processes.values() if job is not None]

    def _is_sooner_here(self, job: Job[Any]) -> bool:
        """Whether a job has nothing to run beside, or would wait for a process to load the spec."""
        if job not in self._waiting or self._running():
            return False
        is_starting = bool(self._processes) and not any(each.is_ready for each in self._processes)
        return self._room < 2 or self._waiting == [job] or is_starting

    def _do_here(self, job: Job[Any]) -> None:
        def tell(message: Status | OpenObligation) -> None:
            self._hear(job, message)
            with keeping_active():  # the listener may print a run of another scope
                self._look(0)

        with suppress(ValueError):
            self._waiting.remove(job)
        self._cores_here = 1
        try:
            self._start_processes()  # a fork would be unsafe once the search has its threads
            self._look(0)
            is_beside_others = bool(self._processes) and bool(self._running() or self._waiting)
            try:
                with cores.granted(lambda: self._cores_here):
                    result = job.work(tell)
            except Exception as error:
                is_limit = isinstance(error, Stopped | MemoryError)
                job.needs_to_be_alone = is_beside_others and is_limit
                job.error = None if job.needs_to_be_alone else error
            else:
                self._end(job, result, is_beside_others=is_beside_others)
        finally:
            self._cores_here = 0

    def _end(self, job: Job[Any], result: object, *, is_beside_others: bool) -> None:
        job.needs_to_be_alone = is_beside_others and job.has_met_limit(result)
        if not job.needs_to_be_alone:
            job.results.append(result)
            job.ended(result)

    def _start_processes(self) -> None:
        wanted = min(self._room - bool(self._cores_here), len(self._running()) + len(self._waiting))
        try:
            while self._room > 1 and len(self._processes) < wanted:
                self._processes[JobProcess(self._pickling)] = None
        except IonianError, OSError:
            self.stop_all()

    def _look(self, seconds: float) -> None:
        """Keep the processes busy, and take their messages. It waits up to some time for one."""
        self._give_jobs()
        self._share_cores()
        if not self._processes:
            return
        self._watch_memory()
        by_pipe = {process.pipe: process for process in self._processes}
        for pipe in wait(by_pipe, seconds):
            process = by_pipe[pipe]  # type: ignore[index]  # `wait` returns some of the given ones
            while process in self._processes and self._take(process, process.receive()):
                pass
        if self._cores_here:  # else the next job may follow from the result that was awaited
            self._give_jobs()
            self._share_cores()

    def _take(self, process: JobProcess, message: Message) -> bool:
        """Act on a message. Returns whether the process has another one."""
        job = self._processes[process]
        if isinstance(message, Ready):
            process.is_ready = True
        elif job is None:
            self.stop_all()  # it cannot load the spec, or the system has ended it
        elif isinstance(message, Failed):
            self._stop(process)
            job.needs_to_be_alone = True
        elif isinstance(message, Done):
            self._processes[process] = None
            if self._room < 2:
                self._stop(process)
            self._end(job, message.result, is_beside_others=True)
        else:
            self._hear(job, message)
            return process.has_message()
        return False

    def _hear(self, job: Job[Any], message: Status | OpenObligation | Notice) -> None:
        match message:
            case OpenObligation(label):
                job.stays_open(label)
            case Notice():
                job.notices.append(message)
            case Status(now) if job is self._awaited:
                self._listener.status(now)
        if job is self._awaited:
            self._show_notices(job)

    def _show_notices(self, job: Job[Any]) -> None:
        while job.notices:
            job.notices.pop(0).show()

    def _give_jobs(self) -> None:
        for process in [each for each, job in self._processes.items() if not job and each.is_ready]:
            if not self._waiting or len(self._running()) + bool(self._cores_here) >= self._room:
                return
            job = self._waiting.pop(0)
            process.cores.value = 1
            job.needs_to_be_alone = not process.give(job.work)
            self._processes[process] = None if job.needs_to_be_alone else job

    def _share_cores(self) -> None:
        busy = [process for process, job in self._processes.items() if job is not None]
        starting = sum(not process.is_ready for process in self._processes)
        count = len(busy) + bool(self._cores_here)
        free = max(self._cores - starting, count)
        shares = ((free + place) // count for place in reversed(range(count)))  # they sum to `free`
        if self._cores_here:
            self._cores_here = next(shares)
        for process, share in zip(busy, shares, strict=True):
            process.cores.value = share

    def _watch_memory(self) -> None:
        """Each process compares only its own memory with the limit."""
        if time.monotonic() < self._measure_at or len(self._processes) + bool(self._cores_here) < 2:
            return
        children = [child.pid for child in psutil.Process().children(recursive=True)]
        bound = memory.at_most_held_with(children)
        limit = _SHARE_OF_MEMORY * self._max_memory
        self._measure_at = time.monotonic() + (_OFTEN if 4 * bound > limit else _SELDOM)
        if bound > limit and memory.held_with(children) > limit:
            self._stop_all_but(self._awaited)

    def _stop_all_but(self, kept: Job[Any] | None) -> None:
        self._room = 1
        for process, job in reversed(list(self._processes.items())):
            if job is None or job is not kept:
                self._stop(process)
                self._waiting[:0] = filter(None, [job])

    def _stop(self, process: JobProcess) -> None:
        process.stop_with_workers()
        del self._processes[process]


@contextmanager
def jobs_of(
    spec: type[Protocol], options: Options, listener: Listener, *, works_ahead: bool
) -> Iterator[Jobs]:
    """The jobs of a check. No process outlives the body."""
    jobs = Jobs(spec, options, listener, works_ahead=works_ahead)
    try:
        yield jobs
    finally:
        jobs.stop_all()
