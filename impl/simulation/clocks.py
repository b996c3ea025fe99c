"""The clocks that leases read. Raft bounds the error of their rates, Multi-Paxos of their times."""


class DriftingClock:
    """A host's monotonic clock.

    Args:
        reading: What it shows at the beginning, in ticks.
        tick: The true length of a tick in microseconds.
        drift: The maximum relative error of its rate.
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


class SynchronizedClock:
    """A host's wall clock. It drifts freely, within a bound around the true time.

    Args:
        offset: By how many ticks it is ahead at the beginning.
        tick: The true length of a tick in microseconds.
        error: That bound, in ticks.
    """

    def __init__(self, offset: float, tick: int, error: float) -> None:
        self._offset = offset
        self._since = 0
        self._tick = tick
        self._error = error
        self._gain = 0.0
        """The ticks that it gains in a microsecond."""

    def read(self, now: int) -> float:
        """What it shows at a true time. The epoch is so early that this is never negative."""
        return self._error + self._offset_at(now) + now / self._tick

    def follow(self, now: int, tick: float) -> None:
        """From now on, count a tick in this many microseconds, as far as the bound allows."""
        self._offset = self._offset_at(now)
        self._since = now
        self._gain = 1 / tick - 1 / self._tick

    def _offset_at(self, now: int) -> float:
        unbounded = self._offset + self._gain * (now - self._since)
        return min(max(unbounded, -self._error), self._error)
