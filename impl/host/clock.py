"""The clock of a node with leases. It reads the timestamp of the current event."""

from math import inf, isfinite

from ionian.impl.host.events import Event, Restart

_NO_TIME = "a host with leases needs the time of each event; call handle(Event(..., now=ticks))"


class TimeIsMissing(ValueError):
    """The node has read its clock in a call that did not come through `Host.handle`."""


class EventClock:
    """A clock that works only during an event, so a lease is never checked against a stale time."""

    def __init__(self, *, monotonic: bool = True) -> None:
        self._monotonic = monotonic
        self._now = -inf
        self._running = False

    def start(self, event: Event) -> None:
        """An event begins. Raises ValueError if it has no time, or one before the last."""
        if event.now is None or not isfinite(event.now):
            raise ValueError(_NO_TIME)
        if event.now < self._now and self._monotonic and not isinstance(event, Restart):
            raise ValueError(f"now: {event.now} is before {self._now}; use a monotonic clock")
        self._now = event.now
        self._running = True

    def stop(self) -> None:
        """The event has ended."""
        self._running = False

    def __call__(self) -> float:
        """The time in ticks."""
        if not self._running:
            raise TimeIsMissing(_NO_TIME)
        return self._now
