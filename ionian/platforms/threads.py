"""Starts threads on a system that may refuse one.

A thread needs memory for its stack, and a container may limit their number. Python reports both
refusals as the same RuntimeError, which would look like a bug in Ionian.

These threads work for the one that starts them, so they share its turn at the engines' lock.
"""

import threading
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor

from ionian.platforms.cores import one_core
from ionian.platforms.engine_lock import in_this_turn
from ionian.platforms.resources import address_limit
from ionian.platforms.thread_state import with_this_state


class ThreadRefused(MemoryError):
    """Work cannot begin without a thread. It ends as it would for lack of memory."""


def shortage(error: MemoryError) -> str:
    """Why some work has stopped, for a verdict."""
    found = "out of memory or threads" if isinstance(error, ThreadRefused) else "out of memory"
    limit = address_limit()
    return found if limit is None else f"{found} under `ulimit -v {limit >> 10}`"


def start(thread: threading.Thread) -> None:
    """Start a new thread. Raises ThreadRefused."""
    thread.run = in_this_turn(with_this_state(thread.run))  # type: ignore[method-assign]  # of this thread only
    try:
        thread.start()
    except RuntimeError as error:
        raise ThreadRefused from error


class ThreadPool(ThreadPoolExecutor):
    """Continues with the threads that it has, so no job may wait for a later one.

    `submit` raises ThreadRefused if the pool gets no thread at all.
    """

    def submit[**P, R](self, fn: Callable[P, R], /, *args: P.args, **kwargs: P.kwargs) -> Future[R]:
        """Queue a job, which runs with the caller's turn and with its context of a spec."""

        def on_a_core() -> R:
            with one_core():
                return fn(*args, **kwargs)

        return super().submit(in_this_turn(with_this_state(on_a_core)))

    def _adjust_thread_count(self) -> None:
        # `submit` calls this after it has queued the job. An error would lose the job's future.
        try:
            super()._adjust_thread_count()
        except RuntimeError as error:
            if not self._threads:
                raise ThreadRefused from error
            self._max_workers = len(self._threads)
