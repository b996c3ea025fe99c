"""Tracks whether it is too late to interrupt a command.

It is too late once a command's last search has ended, and the result is being reported. But nobody
knows in advance which search is the last: one that fails is followed by another. So an interrupt
that seems too late is kept, and ends the next search, if there is one.
"""

import threading
from collections.abc import Iterator
from contextlib import contextmanager


class Report:
    """The report of a command's result.

    Attributes:
        follows: Whether the command has only its result to report after the search. The command
            sets this before the search.
    """

    def __init__(self) -> None:
        self.follows = False
        self._running, self._ended = 0, False
        self._has_deferred = False

    @contextmanager
    def search(self) -> Iterator[None]:
        """Mark the enclosed code as a search. Searches may be nested."""
        self._running += 1
        try:
            yield
        finally:
            self._running, self._ended = self._running - 1, True

    @property
    def begun(self) -> bool:
        """Whether the result is complete, so that an interrupt must not prevent its report."""
        return self.follows and self._ended and self._running == 0

    def defer_interrupt(self) -> bool:
        """Keep an interrupt that arrives now, if it is too late for it. Returns whether it is."""
        self._has_deferred = self.begun
        return self._has_deferred

    def raise_deferred(self) -> None:
        """Raise KeyboardInterrupt, once, if one was kept. Only a search may call this."""
        if self._has_deferred and threading.current_thread() is threading.main_thread():
            self._has_deferred = False
            raise KeyboardInterrupt


report = Report()
"""The report of the command that this process runs."""
