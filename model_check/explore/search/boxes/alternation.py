"""Shares the time between confirming a suspected violation and the exact sweep.

Either may be far quicker than the other. The exact sweep refutes a spurious violation, but may not
finish if the violation is real and deep. So they get equal time, in parts that grow with the
attempts. The timing never changes which counterexample is found: the attempts keep their order.
"""

from __future__ import annotations

import time
from collections import deque
from collections.abc import Callable, Iterable
from dataclasses import dataclass

from ionian.model_check.shared.running.trace import Trace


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
        self._left = deque(attempts)
        self.run: Trace | None = None
        self._began, self._seconds, self._effort = time.perf_counter(), 0.0, 0

    def up_to(self, effort: float) -> Trace | None:
        """Make all attempts of at most some effort."""
        while self._left and self._left[0].effort <= effort and self.run is None:
            self._make_one()
        return self.run

    def take_turn(self) -> None:
        """Make the attempts for which the sweep has left time. Raises Confirmed."""
        while self._left and self.run is None:
            # An attempt cannot be paused, so it waits until the sweep has had as much time.
            expected = self._left[0].effort * self._seconds / max(1, self._effort)
            if 2 * self._seconds + expected > time.perf_counter() - self._began:
                return
            self._make_one()
        if self.run is not None:
            raise Confirmed

    def _make_one(self) -> None:
        attempt, began = self._left.popleft(), time.perf_counter()
        self.run = attempt.search()
        self._seconds += time.perf_counter() - began
        self._effort += attempt.effort
