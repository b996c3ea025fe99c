"""Runs some work in another process, while this one does something else."""

import sys
from collections.abc import Callable
from contextlib import suppress
from contextvars import Context
from functools import partial
from multiprocessing.connection import Connection

from ionian.platforms.children import Child, start_method


class BackgroundWork[T](Child):
    """`work` must be picklable.

    With `in_idle_time`, it gets only the processor time which nothing else wants. On a busy machine
    it may then never end, so nobody should wait for it.
    """

    def __init__(self, work: Callable[[], T], *, in_idle_time: bool) -> None:
        super().__init__(partial(_send, work, in_idle_time), start_method(), daemon=True)

    def has_ended(self, seconds: float = 0.0) -> bool:
        """Whether the work has finished or failed. It waits for up to this time."""
        try:
            return self.pipe.poll(seconds)
        except OSError:  # Windows reports a closed pipe as an error
            return True

    def result(self) -> T | None:
        """End the process. Returns the result, or None if the work is unfinished or has failed."""
        found: T | None = None
        with suppress(EOFError, OSError):
            found = self.pipe.recv() if self.pipe.poll() else None
        self.stop()
        return found


def _send[T](work: Callable[[], T], in_idle_time: bool, pipe: Connection) -> None:
    # The caller repeats failed work, and then gets its error.
    with suppress(Exception):
        if in_idle_time:
            _take_lowest_priority()
        pipe.send(Context().run(work))


def _take_lowest_priority() -> None:
    import psutil  # noqa: PLC0415  # the command line loads without it

    if sys.platform == "win32":
        psutil.Process().nice(psutil.IDLE_PRIORITY_CLASS)
    else:
        psutil.Process().nice(19)
