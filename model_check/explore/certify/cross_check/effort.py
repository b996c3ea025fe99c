"""Counts the work of a cross-check. A unit is about a microsecond of CPython."""

from collections.abc import Callable

_UNITS_PER_POLL = 20_000


class Exhausted(Exception):
    """The work is used up. What was being tested counts neither way."""


class Effort:
    """The work that is left. `poll` may raise, to end the whole check at one of its limits."""

    def __init__(self, poll: Callable[[], None]) -> None:
        self._poll = poll
        self._left = self._since_poll = 0.0

    def allow(self, work: float) -> None:
        """Begin a part of the cross-check that may do this much work."""
        self._left = work

    def spend(self, work: float) -> None:
        """Count work that is about to be done. Raises Exhausted if none is left."""
        if self._left <= 0:
            raise Exhausted
        self._left -= work
        self._since_poll += work
        if self._since_poll > _UNITS_PER_POLL:
            self._since_poll = 0
            self._poll()
