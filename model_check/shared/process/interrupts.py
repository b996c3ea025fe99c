"""Tracks whether it is too late to interrupt a command.

It is too late once a command's last search has ended, and the result is being reported.
"""

from __future__ import annotations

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


report = Report()
"""The report of the command that this process runs."""
