"""One process on a simulated computer, from its start to its death."""

import asyncio
import errno
import logging
from collections import deque
from collections.abc import Callable, Coroutine
from contextvars import copy_context
from dataclasses import dataclass, field
from functools import partial
from random import Random

from ionian.service.replica.system.current import PRESENT, System, system
from ionian.service.replica.system.threads import Done, Worker
from ionian.service.replica.tasks import logger
from ionian.service.replica.testing.virtual.disk import Disk, VirtualFiles
from ionian.service.replica.testing.virtual.loop import GATE, Gate, VirtualLoop
from ionian.service.replica.testing.virtual.network import Network, VirtualSockets


class World:
    """What all computers of a run share."""

    def __init__(self, seed: int) -> None:
        self.random = Random(f"the world of {seed}")
        self.loop = VirtualLoop()
        self.network = Network(self.loop)
        self.story: list[str] = []
        """The faults, and all that the nodes have logged."""
        self.findings: list[str] = []

    def tell(self, text: str) -> None:
        """Add a line to the run's log."""
        self.story.append(f"{self.loop.now:8.3f} s  {text}")

    def find(self, text: str) -> None:
        """Report a violation."""
        self.tell(f"FOUND: {text}")
        self.findings.append(text)


@dataclass
class Computer:
    """What outlives a process."""

    name: str
    disk: Disk = field(default_factory=Disk)
    disk_seconds: float = 0.002
    """The mean time of one piece of work in a thread."""
    clock_rate: float = 1.0


class VirtualProcess(System):
    """The system as one process sees it."""

    sockets: VirtualSockets

    def __init__(self, world: World, computer: Computer) -> None:
        self.world = world
        self.computer = computer
        self.gate = Gate()
        self.is_dead = False
        self.is_in_thread = False
        self.on_death: Callable[[], object] = lambda: None
        self.context = copy_context()
        self.context.run(PRESENT.set, self)
        self.context.run(GATE.set, self.gate)
        self.files = VirtualFiles(computer.disk, self._check, partial(self.die, power=True))
        self.sockets = VirtualSockets(world.network, computer.name, self.context)
        self.random = Random(world.random.getrandbits(64))
        self.monotonic = world.loop.time

    def uptime(self) -> float:
        """The time on the computer's own clock."""
        return self.world.loop.now * self.computer.clock_rate

    def thread_time(self) -> float:
        """Work takes no processor time here."""
        return 0

    def microseconds(self) -> int:
        """The time of day."""
        return int(self.world.loop.now * 1e6)

    def worker(self, name: str, *, is_steady: bool = False) -> Worker:
        """A worker that runs each job instantaneously, after a random delay."""
        return _Worker(self)

    def spawn[T](self, work: Coroutine[object, None, T]) -> asyncio.Task[T]:
        """Start a task in this process."""
        return asyncio.create_task(work, context=self.context.copy())

    def die(self, *, power: bool) -> None:
        """From now on, nothing that the process does reaches a disk or the network."""
        if self.is_dead:
            return
        self.world.tell(f"{self.computer.name} {'loses its power' if power else 'is killed'}")
        self.is_dead = True
        self.sockets.die(silently=power)
        if power:
            self.computer.disk.lose_power(self.random)
        self.computer.disk.recover()
        self.world.loop.open(self.gate)
        self.context.copy().run(self.on_death)

    def _check(self) -> None:
        if self.is_dead:
            raise OSError(errno.EIO, "the process is dead")
        if not self.is_in_thread:
            self.world.find(f"{self.computer.name} uses its disk within the event loop")


class _Worker:
    def __init__(self, life: VirtualProcess) -> None:
        self._process = life
        self._jobs: deque[tuple[Callable[[], object], Done]] = deque()

    def do(self, work: Callable[[], object], done: Done) -> None:
        self._jobs.append((work, done))
        if len(self._jobs) == 1:
            self._schedule()

    def end(self) -> None:
        pass

    def _schedule(self) -> None:
        process = self._process
        seconds = process.random.expovariate(1 / process.computer.disk_seconds)
        process.world.loop.call_later(seconds, self._run, context=process.context)

    def _run(self) -> None:
        process = self._process
        if process.computer.disk.hung is not None and not process.is_dead:
            process.computer.disk.hung.append(self._schedule)
            return
        work, done = self._jobs.popleft()
        if self._jobs:
            self._schedule()
        outcome = None
        process.is_in_thread = True
        try:
            work()
        except Exception as error:
            outcome = error
        process.is_in_thread = False
        done(outcome)


def _into_story(record: logging.LogRecord) -> bool:
    """Simulated faults must not look like real ones in a user's log."""
    process = system()
    if not isinstance(process, VirtualProcess):
        return True
    if not process.is_dead:
        process.world.tell(record.getMessage())
    return False


logger.addFilter(_into_story)
