"""Runs some work in a process that gets only the processor time which nothing else wants."""

import sys
from collections.abc import Callable
from contextlib import suppress
from contextvars import Context
from functools import partial
from multiprocessing.connection import Connection

from ionian.platforms.children import Child, start_method


class IdleWork[T](Child):
    """On a busy machine it may never end, so nobody waits for it. `work` must be picklable."""

    def __init__(self, work: Callable[[], T]) -> None:
        super().__init__(partial(_send, work), start_method(), daemon=True)

    def result(self) -> T | None:
        """End the process. Returns the result, or None if the work is unfinished or has failed."""
        found: T | None = None
        with suppress(EOFError, OSError):
            found = self.pipe.recv() if self.pipe.poll() else None
        self.stop()
        return found


def _send[T](work: Callable[[], T], pipe: Connection) -> None:
    import psutil  # noqa: PLC0415  # the command line loads without it

    # The caller repeats failed work, and then gets its error.
    with suppress(Exception):
        if sys.platform == "win32":
            psutil.Process().nice(psutil.IDLE_PRIORITY_CLASS)
        else:
            psutil.Process().nice(19)
        pipe.send(Context().run(work))
