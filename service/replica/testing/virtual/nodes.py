"""The replicas of a simulated run: starts, kills, and what may stop each."""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass

from ionian.service.replica.errors import ReplicaError, described
from ionian.service.replica.member.replica import Replica
from ionian.service.replica.member.settings import Options
from ionian.service.replica.testing.virtual.process import Computer, VirtualProcess, World
from ionian.service.replica.testing.virtual.store import VirtualStore

CLIENT_PORT = 8000


@dataclass(eq=False)
class Node:
    """A member, with its current process."""

    id: int
    computer: Computer
    members: dict[int, str]
    """Its own settings. They keep the old address of another node that has moved."""
    joins: bool
    version: int = 1
    excuse: tuple[type[ReplicaError], ...] = ()
    """The errors with which a present fault may stop it."""
    life: VirtualProcess | None = None
    replica: Replica[VirtualStore] | None = None
    """None unless it takes calls."""
    store: VirtualStore | None = None

    def call[T](self, work: Callable[[Replica[VirtualStore]], Awaitable[T]]) -> asyncio.Task[T]:
        """Start a call within its process."""
        replica = self.replica
        assert replica is not None, "it runs"
        assert self.life is not None, "it has started"

        async def call() -> T:
            return await work(replica)

        return self.life.spawn(call())


class Nodes:
    """`make` gives the object for a version of `apply`."""

    def __init__(
        self, world: World, founders: int, make: Callable[[int], VirtualStore], options: Options
    ) -> None:
        self._world = world
        self._make = make
        self._options = options
        self._last_id = founders
        self._tasks: list[asyncio.Task[None]] = []
        addresses = {n: f"node-{n}:7000" for n in range(1, founders + 1)}
        self.founders = tuple(addresses)
        self.members = [self._node(n, dict(addresses), joins=False) for n in addresses]

    def _node(self, number: int, members: dict[int, str], joins: bool) -> Node:
        random = self._world.random
        computer = Computer(f"node-{number}", disk_seconds=random.choice((0.0005, 0.005, 0.02)))
        if lease := self._options.get("lease"):
            computer.clock_rate = 1 + random.choice((-1, 1)) * lease.max_drift
        return Node(number, computer, members, joins)

    def new(self) -> Node:
        """A node that will join. It is not among `members` yet."""
        self._last_id += 1
        addresses = {node.id: node.members[node.id] for node in self.members}
        addresses[self._last_id] = f"node-{self._last_id}:7000"
        node = self._node(self._last_id, addresses, joins=True)
        node.version = max(member.version for member in self.members)
        return node

    def running(self) -> list[Node]:
        """The members that take calls."""
        return [node for node in self.members if node.replica is not None]

    def leader(self) -> Node | None:
        """The member that leads the latest term."""
        views = [(node.replica.status(), node) for node in self.members if node.replica is not None]
        leaders = {status.term: node for status, node in views if status.role == "leader"}
        return leaders[max(leaders)] if leaders else None

    async def start(self, node: Node, version: int | None = None) -> None:
        """Start a new process, and wait until it takes calls or has stopped."""
        node.life = VirtualProcess(self._world, node.computer)
        started = asyncio.Event()
        living = self._live(node, node.life, version or node.version, started)
        self._tasks.append(node.life.spawn(living))
        await started.wait()

    async def _live(
        self, node: Node, process: VirtualProcess, version: int, started: asyncio.Event
    ) -> None:
        node.store = self._make(version)
        options = self._options | Options(join=node.joins, insecure=True)
        options["clients"] = f"{node.computer.name}:{CLIENT_PORT}"
        replica = Replica(node.store, folder="/data", id=node.id, members=node.members, **options)

        def vanish() -> None:
            node.replica = None
            if replica._driver is not None:
                replica._driver.stop()

        process.on_death = vanish
        try:
            await replica.start()
            node.replica = replica
            started.set()
            await replica.wait_stopped()
        except Exception as error:
            if not process.is_dead and not isinstance(error, node.excuse):
                self._world.find(f"node {node.id} has stopped: {described(error)}")
        if node.life is process:
            node.replica = None
        started.set()

    def kill(self, node: Node, *, power: bool = False) -> None:
        """End its process at once, if it has one."""
        if node.life is not None:
            node.life.die(power=power)

    async def close(self, node: Node) -> None:
        """Shut its process down gracefully."""
        if node.replica is not None:
            closing = node.call(Replica.close)
            node.replica = None
            with suppress(ReplicaError):
                await closing
        self.kill(node)

    async def end(self, *others: Node) -> None:
        """Kill all processes, and wait until they have unwound."""
        for node in (*self.members, *others):
            self.kill(node)
        await asyncio.gather(*self._tasks)
