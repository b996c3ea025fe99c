"""Shares the effort between confirming a suspected violation and the exact sweep.

Either may be far quicker than the other. The exact sweep refutes a spurious violation, but may not
finish if the violation is real and deep. So they get equal effort, in parts that grow with the
attempts.
"""

from collections import deque
from collections.abc import Callable, Iterable
from dataclasses import dataclass

from ionian.model_check.explore.common.effort import Turns
from ionian.model_check.shared.running.trace import Trace

SECONDS_PER_BOX = 3e-4
"""CPython guides an attempt, so its boxes cost about ten times as much as those of a sweep."""


@dataclass(frozen=True)
class Attempt:
    """A search for a run, which visits at most `effort` boxes."""

    effort: int
    search: Callable[[], Trace | None]


class Confirmed(Exception):
    """An attempt has found a run, so the exact sweep can end."""


class Attempts:
    """The attempts that are left. `run` is the result of the first that succeeds."""

    def __init__(self, attempts: Iterable[Attempt]) -> None:
        self._left, self._spent = deque(attempts), 0
        self.run: Trace | None = None

    def up_to(self, effort: float) -> Trace | None:
        """Make all attempts of at most some effort."""
        while self._left and self._left[0].effort <= effort and self.run is None:
            self._make_one()
        return self.run

    def turns(self) -> Turns:
        """Make each attempt once the sweep has had as much effort. Raises Confirmed."""
        while self._left:
            yield SECONDS_PER_BOX * (self._spent + self._left[0].effort)
            self._make_one()
            if self.run is not None:
                raise Confirmed
        return None

    def _make_one(self) -> None:
        attempt = self._left.popleft()
        self.run, self._spent = attempt.search(), self._spent + attempt.effort
