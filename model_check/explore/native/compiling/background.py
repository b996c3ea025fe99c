"""The one thread that compiles with LLVM, while other threads analyze a spec or search its states.

LLVM releases the GIL, so it can use a core that would be idle. More threads would not help, because
llvmlite allows one call at a time. The main thread never compiles: Ctrl-C between two calls could
cause memory to be freed twice.
"""

import os
import sys
import threading
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass, field

from ionian.model_check.explore.common.memory import committed
from ionian.platforms import threads
from ionian.platforms.forks import allow_forks_beside
from ionian.platforms.time_limit import wait_for

COMPILER_BYTES = 32 << 20
"""LLVM ends the process if it gets no memory. So a job fails early if less than this is left."""
_SWITCH_SECONDS = 0.0002
"""A job needs the GIL after each of about fifty calls. By default, it would wait 5 ms each time."""


@dataclass(eq=False)
class Job:
    """Some work for the thread. Jobs run in order, except that awaited ones come first."""

    work: Callable[[], None]
    is_awaited: bool = False
    ended: Future[None] = field(default_factory=Future)

    def wait(self) -> None:
        """Return once the work is done, or raise its error."""
        with _queue.lock:
            self.is_awaited = True
            _queue.start_thread()
        wait_for(self.ended)


class _Queue:
    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.jobs: list[Job] = []
        self.thread: threading.Thread | None = None

    def start_thread(self) -> None:
        if self.jobs and self.thread is None:
            thread = threading.Thread(target=self._run, name="compiler", daemon=False)
            threads.start(allow_forks_beside(thread))  # see `_hold_idle`
            self.thread = thread  # only now, so that the next job tries again after a failure

    def _run(self) -> None:
        usual = sys.getswitchinterval()
        while job := self._next():
            sys.setswitchinterval(min(usual, _SWITCH_SECONDS))
            try:
                committed(COMPILER_BYTES).close()
                job.work()
            except BaseException as error:
                job.ended.set_exception(error)
            else:
                job.ended.set_result(None)
            finally:
                sys.setswitchinterval(usual)

    def _next(self) -> Job | None:
        with self.lock:
            if self.thread is not threading.current_thread():  # its start was interrupted
                return None
            due = [job for job in self.jobs if job.is_awaited]
            # Python waits for this thread at its exit, so no needless job may begin then.
            if not due and threading.main_thread().is_alive():
                due = self.jobs
            if not due:
                self.thread = None
                return None
            job = due[0]
            self.jobs.remove(job)
            return job


_queue = _Queue()


def submit(work: Callable[[], None]) -> Job:
    """Add a job, and return at once."""
    job = Job(work)
    with _queue.lock:
        _queue.jobs.append(job)
        _queue.start_thread()
    return job


def finish() -> None:
    """Wait until all jobs have ended."""
    if (thread := _queue.thread) is not None:
        thread.join()


def _hold_idle() -> None:
    """A forked child would inherit llvmlite's lock, but not the thread that holds it."""
    _queue.lock.acquire()
    while _queue.thread is not None:
        _queue.lock.release()
        finish()
        _queue.lock.acquire()


if hasattr(os, "register_at_fork"):
    _release = _queue.lock.release
    os.register_at_fork(before=_hold_idle, after_in_parent=_release, after_in_child=_release)
