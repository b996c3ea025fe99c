"""Links with a capacity. Times are microseconds, as in `impl/simulation`."""

from abc import ABC, abstractmethod
from collections.abc import Callable
from heapq import heappop, heappush
from itertools import count
from math import inf
from random import Random
from typing import Any, NamedTuple

from ionian.impl.simulation.network import Link


class Schedule:
    """The calls that are due, in the order of their times, and then of their scheduling."""

    def __init__(self) -> None:
        self.now = 0.0
        self.calls = 0
        self._due: list[tuple[float, int, Callable[[Any], object], object]] = []
        self._order = count()

    def after[T](self, delay: float, call: Callable[[T], object], argument: T) -> None:
        """Schedule a call."""
        heappush(self._due, (self.now + delay, next(self._order), call, argument))

    def run(self, duration: float, max_calls: float = inf) -> None:
        """Let time pass. It stops early when `calls` reaches the maximum."""
        end = self.now + duration
        due = self._due
        while due and due[0][0] <= end:
            if self.calls >= max_calls:
                return
            self.now, _, call, argument = heappop(due)
            self.calls += 1
            call(argument)
        self.now = end


class LimitedLink(ABC):
    """One direction between two hosts. A message first needs capacity, and then travels."""

    def __init__(self, schedule: Schedule, random: Random, deliver: Callable[[Any], None]) -> None:
        self.path = Link()
        """The latency and the losses."""
        self.max_queued_bytes = inf
        self._bytes_per_microsecond = 1.0
        self._schedule = schedule
        self._random = random
        self._deliver = deliver

    def set_capacity(self, megabits: float) -> None:
        """Change what the link carries in a second, for the messages from now on."""
        self._bytes_per_microsecond = megabits / 8

    @abstractmethod
    def send(self, message: object, size: int) -> None:
        """Accept a message, or drop it if too much is waiting."""

    def _travel(self, message: object, wait: float) -> None:
        for delay in self.path.arrivals(self._random):
            self._schedule.after(wait + delay, self._deliver, message)


class OrderedLink(LimitedLink):
    """A connection, which sends one message after another."""

    _free_at = 0.0

    def send(self, message: object, size: int) -> None:
        """Queue a message behind the earlier ones."""
        now = self._schedule.now
        wait = max(self._free_at - now, 0)
        if wait * self._bytes_per_microsecond <= self.max_queued_bytes:
            wait += size / self._bytes_per_microsecond
            self._free_at = now + wait
            self._travel(message, wait)


class _Request(NamedTuple):
    ends_at: float
    """A value of `SharedLink._served`."""
    order: int
    message: object


class SharedLink(LimitedLink):
    """Each message is a request. All open ones get the same rate, so small ones overtake."""

    def __init__(self, schedule: Schedule, random: Random, deliver: Callable[[Any], None]) -> None:
        super().__init__(schedule, random, deliver)
        self._requests: list[_Request] = []
        """A heap."""
        self._sum_of_ends = 0.0
        self._served = 0.0
        """The bytes that the link has carried of a request that was always open."""
        self._changed_at = 0.0
        self._version = 0
        """Each change outdates the time at which the next request ends."""

    def set_capacity(self, megabits: float) -> None:
        """The change also affects the open requests."""
        self._pass_time()
        super().set_capacity(megabits)
        self._await_request()

    def send(self, message: object, size: int) -> None:
        """Open a request."""
        self._pass_time()
        if self._sum_of_ends - len(self._requests) * self._served <= self.max_queued_bytes:
            heappush(self._requests, _Request(self._served + size, self._version, message))
            self._sum_of_ends += self._served + size
            self._await_request()

    def _pass_time(self) -> None:
        now = self._schedule.now
        if self._requests:
            carried = (now - self._changed_at) * self._bytes_per_microsecond
            self._served += carried / len(self._requests)
        self._changed_at = now

    def _await_request(self) -> None:
        self._version += 1
        if self._requests:
            left = max(self._requests[0].ends_at - self._served, 0)
            wait = left * len(self._requests) / self._bytes_per_microsecond
            self._schedule.after(wait, self._end_request, self._version)

    def _end_request(self, version: int) -> None:
        if version == self._version:
            self._pass_time()
            request = heappop(self._requests)
            self._sum_of_ends -= request.ends_at
            self._travel(request.message, 0)
            self._await_request()
