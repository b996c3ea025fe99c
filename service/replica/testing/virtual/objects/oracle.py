"""Checks what the users of locks and queues see.

`SampleApplication` itself finds late commands, and `Nodes` finds a healthy node that stops.
"""

from collections.abc import Iterator
from contextlib import contextmanager, suppress

from ionian.service.replica.errors import NotApplied
from ionian.service.replica.objects.access import Home
from ionian.service.replica.objects.handles import Lock, Queue
from ionian.service.replica.testing.virtual.process import World

NAME = "work"
"""The name of the workers' lock and of their queue."""
_MAX_COMMANDS = 4
"""The commands per item: put it, join the wait queue, take it, and end the claim."""


class ClaimOracle:
    """The oracle for claims that last `seconds`."""

    def __init__(self, world: World, seconds: float) -> None:
        self.seconds = seconds
        self.promised: set[int] = set()
        """The items that were acknowledged."""
        self.done: set[int] = set()
        self._world = world
        self._holders: list[str] = []

    @contextmanager
    def holding(self, what: str) -> Iterator[None]:
        """Wrap the block of a claim, and check that it has only one holder."""
        if what in self._holders:
            self._world.find(f"{what} has two holders")
        self._holders.append(what)
        try:
            yield
        finally:
            self._holders.remove(what)

    def count(self, commands: int, items: int, waiters: int) -> None:
        """Check how many commands were needed for these items."""
        if commands > _MAX_COMMANDS * items:
            self._world.find(f"{items} items cost {commands} commands, with {waiters} waiters")

    async def close(self, home: Home, patience: float) -> None:
        """Check the final state.

        Claims that were not withdrawn get `patience` seconds to expire.
        """
        try:
            await Lock(home, NAME).acquire(timeout=patience)
        except NotApplied:
            self._world.find("the lock is claimed, but has no holder")
        with suppress(NotApplied):
            while self.promised - self.done:
                async with Queue(home, NAME, int).take(timeout=patience) as item:
                    self.done.add(item)
        for item in sorted(self.promised - self.done):
            self._world.find(f"item {item} is lost, or is claimed but has no holder")
