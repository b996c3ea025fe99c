"""The users of the objects. They time out, are cancelled, fail, and ignore cancellations."""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass
from itertools import count
from random import Random

from ionian.service.replica.errors import ClaimLost, NotApplied, OutcomeUnknown
from ionian.service.replica.objects.access import Home
from ionian.service.replica.objects.handles import Lock, Queue
from ionian.service.replica.testing.virtual.objects.oracle import NAME, ClaimOracle
from ionian.service.replica.testing.virtual.objects.sample_application import draw_order
from ionian.service.replica.testing.virtual.process import VirtualProcess


class _Failed(Exception):
    """A block's own error."""


EXPECTED = (NotApplied, OutcomeUnknown, ClaimLost, TimeoutError, _Failed)


@dataclass(frozen=True)
class Place:
    """A process with a replica or a client."""

    life: VirtualProcess
    home: Home
    generation: int = 1

    def run[T](self, work: Callable[[Home], Awaitable[T]]) -> asyncio.Task[T]:
        """Start calls within it."""

        async def call() -> T:
            return await work(self.home)

        return self.life.spawn(call())


class Workers:
    """Workers that run one job after another, each at one of the current `places`."""

    def __init__(
        self, oracle: ClaimOracle, random: Random, places: Callable[[], list[Place]]
    ) -> None:
        self._oracle = oracle
        self._random = random
        self._places = places
        self._numbers = count()
        self._tasks: list[asyncio.Task[None]] = []

    def start(self, pause: float) -> None:
        """Start them, with this mean time between two jobs."""
        jobs = (self._lock, self._lock, self.put, self._take, self._take)
        self._tasks = [asyncio.create_task(self._repeat(job, pause)) for job in jobs]

    async def end(self) -> None:
        """Cancel them. Raises an error that one of them should not have got."""
        tasks, self._tasks = self._tasks, []
        for task in tasks:
            task.cancel()
        for outcome in await asyncio.gather(*tasks, return_exceptions=True):
            if isinstance(outcome, Exception):
                raise outcome

    async def _repeat(self, job: Callable[[Home], Awaitable[None]], pause: float) -> None:
        random = self._random
        while self._tasks:
            await asyncio.sleep(random.expovariate(1 / pause))
            with suppress(*EXPECTED):
                async with asyncio.timeout(random.choice((0.02, 0.2, 10, 10)) * random.random()):
                    await random.choice(self._places()).run(job)

    async def put(self, home: Home) -> None:
        """Add a new item."""
        item = next(self._numbers)
        promised = self._oracle.promised  # a restore meanwhile ends the promise
        await Queue(home, NAME, int).put(item)
        promised.add(item)

    async def _lock(self, home: Home) -> None:
        async with Lock(home, NAME, seconds=self._oracle.seconds).hold(timeout=self._timeout()):
            await self._work("the lock")

    async def _take(self, home: Home) -> None:
        queue = Queue(home, NAME, int)
        async with queue.take(seconds=self._oracle.seconds, timeout=self._timeout()) as item:
            await self._work(f"item {item}")
            self._oracle.done.add(item)

    def _timeout(self) -> float:
        return self._random.choice((0, 0.1, 10))

    async def _work(self, what: str) -> None:
        with self._oracle.holding(what):
            await asyncio.sleep(self._random.uniform(0, 0.3))
        if self._random.random() < 0.2:
            raise _Failed

    async def hold_long(self, place: Place, periods: float) -> asyncio.Task[None]:
        """Take a second lock. Returns the task, once it is in a block that drops a cancellation."""
        inside = asyncio.Event()

        async def hold(home: Home) -> None:
            with suppress(*EXPECTED):
                async with Lock(home, "long", seconds=self._oracle.seconds).hold():
                    inside.set()
                    with self._oracle.holding("the long lock"):
                        with suppress(asyncio.CancelledError):
                            await asyncio.sleep(periods * self._oracle.seconds)
                        await asyncio.sleep(periods * self._oracle.seconds)

        task = place.run(hold)
        task.add_done_callback(lambda _: inside.set())
        await inside.wait()
        return task

    async def order(self, place: Place, timeout: float = 20) -> None:
        """Submit the next typed command of a process."""
        writer = place.life.computer.name
        order = draw_order(place.generation, writer, next(self._numbers), self._random)
        with suppress(NotApplied, OutcomeUnknown):
            await place.run(lambda home: home.submit(order, timeout=timeout))
