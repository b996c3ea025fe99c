"""One episode on a cluster of objects, while workers use them. The seed chooses it.

Consecutive seeds cover cancellations, a partitioned holder, late commands, a lagging member, a
restore, changing classes and many waiters. The oracle requires one holder at a time, no lost item,
no claim without a holder, no command after a later one, no stop of a healthy node, and at most four
commands per item. In the episodes of `upgrades.py`, no stored value may change, and healthy nodes
must accept commands.
"""

import asyncio
from collections.abc import Callable, Collection
from functools import partial
from pathlib import Path
from random import Random
from typing import cast

from ionian.service.replica.client.client import Client
from ionian.service.replica.errors import NotApplied, ReplicaError, described
from ionian.service.replica.member.settings import Options
from ionian.service.replica.objects.access import Home
from ionian.service.replica.objects.handles import Dict, Queue
from ionian.service.replica.testing.real_run import Outcome
from ionian.service.replica.testing.virtual.loop import Stuck
from ionian.service.replica.testing.virtual.nodes import CLIENT_PORT, Node, Nodes
from ionian.service.replica.testing.virtual.objects.oracle import ClaimOracle
from ionian.service.replica.testing.virtual.objects.sample_application import (
    SampleApplication,
    order_class,
)
from ionian.service.replica.testing.virtual.objects.upgrades import Rollout
from ionian.service.replica.testing.virtual.objects.workers import Place, Workers
from ionian.service.replica.testing.virtual.process import Computer, VirtualProcess, World
from ionian.service.replica.testing.virtual.store import VirtualStore

_OF_UPGRADES = ("defaults", "canary")
OF_OBJECTS = ("cancel", "cut-off", "late", "lag", "restore", "classes", "contention", *_OF_UPGRADES)
_NEED_THREE = ("lag", "canary")
_SECONDS = 3.0
"""The duration of a claim."""
_LONGEST = 200.0
_BACKUP = str(Path("/backups/backup"))
"""A virtual disk knows a file by its path as this system writes it."""


def play(seed: int, nodes: int, faults: Collection[str], outcome: Outcome) -> None:
    """Add an episode to a run, if its faults allow one. Consecutive seeds take them in turn."""
    possible = [kind for kind in OF_OBJECTS if nodes >= 3 or kind not in _NEED_THREE]
    kinds = [kind for kind in possible if kind in faults]
    if not kinds:
        return
    kind = kinds[seed % len(kinds)]
    world = World(seed)
    world.tell(f"a new cluster with objects; during {kind}")
    episode = Rollout if kind in _OF_UPGRADES else _Episode
    try:
        world.loop.run(episode(world, kind, nodes, Random(f"objects of {seed}")).play())
    except Stuck as error:
        world.find(f"the event loop is stuck: {error}")
    outcome.faults[kind] += 1
    outcome.story += world.story
    if world.findings:
        outcome.error = f"during {kind}, {world.findings[0]}"


class _Episode:
    def __init__(self, world: World, kind: str, size: int, random: Random) -> None:
        self._world = world
        self._kind = kind
        self._random = random
        self._options = Options(snapshot_bytes=random.choice((1000, 50_000)), timeout=20)
        self._options["on_difference"] = "stop"  # so a false alarm is a finding
        self._nodes = self._new_nodes(size)
        # In episodes that must not rely on expiry, claims are too long to expire.
        self._oracle = ClaimOracle(
            world, 10 * _LONGEST if kind in ("cancel", "contention") else _SECONDS
        )
        self._workers = Workers(self._oracle, random, self._places)
        self._client, self._other_client = map(self._new_client, ("client-1", "client-2"))
        self._have_died = False

    def _new_nodes(self, size: int) -> Nodes:
        has_receipts = self._random.random() < 0.5
        make = cast(
            "Callable[[int], VirtualStore]",
            partial(SampleApplication, self._world.find, has_receipts),
        )
        return Nodes(self._world, size, make, self._options)

    def _new_client(self, name: str) -> Place:
        addresses = [f"{node.computer.name}:{CLIENT_PORT}" for node in self._nodes.members]
        client = Client(addresses, insecure=True, timeout=20, types=[order_class(1)])
        return Place(VirtualProcess(self._world, Computer(name)), client)

    def _places(self) -> list[Place]:
        return [self._client, self._other_client, *map(_place, self._nodes.running())]

    async def play(self) -> None:
        try:
            async with asyncio.timeout(_LONGEST):
                await self._start()
                await asyncio.gather(*map(self._workers.order, self._places()))
                await getattr(self, f"_{self._kind.replace('-', '_')}")()
                await self._workers.end()
                for place in self._places():  # behind all that the workers have withdrawn
                    await place.run(lambda home: Dict(home, "marks", int).set("end", 1))
                patience = 3 * _SECONDS if self._have_died else 0.5
                await self._client.run(partial(self._oracle.close, patience=patience))
        except (ReplicaError, TimeoutError, ValueError) as error:
            self._world.find(f"a caller got {described(error)}")
        await asyncio.gather(self._workers.end(), return_exceptions=True)
        for place in (self._client, self._other_client):
            await place.run(lambda client: client.close())
        await self._nodes.end()
        await asyncio.sleep(_SECONDS)  # the last holders and withdrawals end

    async def _start(self) -> None:
        await asyncio.gather(*map(self._nodes.start, self._nodes.members))

    def _isolate(self, place: Place) -> None:
        name = place.life.computer.name
        nodes = self._nodes.members
        self._world.network.cut = {frozenset((name, node.computer.name)) for node in nodes}

    # --- The kinds

    async def _cancel(self) -> None:
        self._workers.start(pause=0.1)
        await asyncio.sleep(3)

    async def _cut_off(self) -> None:
        """A holder is partitioned, perhaps while it also waits for other claims."""
        self._workers.start(pause=1)
        holder = await self._workers.hold_long(self._client, periods=2)
        await asyncio.sleep(self._random.random())
        self._isolate(self._client)
        await (await self._workers.hold_long(self._other_client, periods=0))
        self._world.network.heal()
        await holder

    async def _late(self) -> None:
        """A client abandons commands, which arrive after it has failed over to another member."""
        seconds = self._random.uniform(2, 6)
        self._world.network.hold_up(self._client.life.computer.name, seconds)
        arrival = asyncio.create_task(asyncio.sleep(seconds + 0.5))
        waiting = self._client.run(self._workers.put)
        for _ in range(self._random.randint(1, 3)):
            await self._workers.order(self._client, timeout=self._random.uniform(0.05, 0.5))
        await self._workers.order(self._client)
        await asyncio.gather(waiting, arrival)

    async def _lag(self) -> None:
        """A client's member applies slowly, while it answers pings."""
        ends = [end for end in self._world.network.ends if end.sockets is self._client.life.sockets]
        name = ends[-1].other.sockets.computer
        slow, quick, *_ = sorted(self._nodes.members, key=lambda node: node.computer.name != name)
        await quick.call(lambda replica: replica.transfer_leadership(quick.id))
        application = cast("SampleApplication", slow.store)
        application.is_slow, slow.computer.disk_seconds = True, 0.2
        await asyncio.gather(*(self._workers.order(_place(quick)) for _ in range(100)))
        self._workers.start(pause=1)
        began = self._world.loop.now
        await self._client.run(lambda home: Dict(home, "marks").get("end"))
        if self._world.loop.now > began + 8:
            self._world.find(f"a client stays at node {slow.id}, which lags")
        application.is_slow, slow.computer.disk_seconds = False, 0.002

    async def _restore(self) -> None:
        """The cluster is restored from a backup while its clients keep running."""
        await self._client.run(self._workers.put)
        first = self._nodes.members[0]
        await first.call(lambda replica: replica.backup(_BACKUP))
        promised = set(self._oracle.promised)
        holder = await self._workers.hold_long(self._client, periods=2)
        self._workers.start(pause=1)
        await asyncio.sleep(self._random.random())
        self._have_died = True
        await self._nodes.end()
        await asyncio.sleep(0.01)  # answers that were on their way
        self._oracle.promised = promised
        self._options = self._options | Options(from_backup=_BACKUP)
        self._nodes = self._new_nodes(len(self._nodes.members))
        for node in self._nodes.members:
            node.computer.disk.names[_BACKUP] = first.computer.disk.names["backup"]
        if self._random.random() < 0.5:  # the holder does not learn of the restore
            self._isolate(self._client)
        await self._start()
        await (await self._workers.hold_long(_place(self._nodes.members[0]), periods=0.5))
        self._world.network.heal()
        await holder

    async def _classes(self) -> None:
        """The next generation comes node by node, and the one after it to all at once."""
        nodes = self._nodes
        self._have_died = True
        self._workers.start(pause=2)
        order = self._random.sample(nodes.members, len(nodes.members))
        for group in [*([node] for node in order), order]:
            for node in group:
                if self._random.random() < 0.5:
                    await nodes.close(node)
                nodes.kill(node)  # without the snapshot of a close, it replays its log
            if 2 * len(group) < len(order):
                await asyncio.gather(*map(self._workers.order, self._places()))
            for node in group:
                node.version += 1
            await asyncio.gather(*map(nodes.start, group))
            await asyncio.gather(*map(self._workers.order, self._places()))

    async def _contention(self) -> None:
        """Many workers wait for a few items."""
        taken = asyncio.Queue[int]()

        async def wait(home: Home) -> None:
            while True:
                async with Queue(home, "crowd", int).take(seconds=self._oracle.seconds) as item:
                    taken.put_nowait(item)

        places = self._random.choices(self._places(), k=self._random.randint(6, 40))
        waiters = [place.run(wait) for place in places]
        application = cast("SampleApplication", self._nodes.members[0].store)
        items = 3
        try:
            await asyncio.sleep(1)
            before = application.commands
            for _ in range(items):
                await self._client.run(lambda home: Queue(home, "crowd", int).put(1))
                await taken.get()
            await asyncio.sleep(0.5)
            self._oracle.count(application.commands - before, items, len(waiters))
        finally:
            for waiter in waiters:
                waiter.cancel()
            await asyncio.gather(*waiters, return_exceptions=True)


def _place(node: Node) -> Place:
    if node.life is None or node.replica is None:
        raise NotApplied(f"node {node.id} is not running")
    return Place(node.life, cast("Home", node.replica), node.version)
