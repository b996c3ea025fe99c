"""The clocks that leases read. Each has its own beginning, and a rate that faults change."""

from __future__ import annotations


class DriftingClock:
    """A host's monotonic clock.

    Args:
        reading: What it shows at the beginning, in ticks.
        tick: The true length of a tick in microseconds.
        drift: By which share its rate may be wrong.
    """

    def __init__(self, reading: float, tick: int, drift: float) -> None:
        self._reading = reading
        self._since = 0
        self._tick = tick
        self._drift = drift
        self._rate = 1.0

    def read(self, now: int) -> float:
        """What it shows at a true time."""
        return self._reading + self._rate * (now - self._since) / self._tick

    def follow(self, now: int, tick: float) -> None:
        """From now on, count a tick in this many microseconds, as far as the drift allows."""
        self._reading = self.read(now)
        self._since = now
        self._rate = min(max(self._tick / tick, 1 - self._drift), 1 + self._drift)
