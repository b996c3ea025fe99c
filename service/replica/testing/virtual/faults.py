"""The faults of a simulated run. Each lasts until `heal`."""

import asyncio
from collections.abc import Sequence
from itertools import product
from random import Random

from ionian.service.replica.errors import DiskError, Diverged, Outdated
from ionian.service.replica.testing.virtual.network import FAST
from ionian.service.replica.testing.virtual.nodes import Node, Nodes
from ionian.service.replica.testing.virtual.process import World

AT_ONCE = ("crash", "pause", "partition", "hung-disk")
"""The faults that disable a node immediately."""
OF_A_NODE = (*AT_ONCE, "power-loss", "full-disk", "odd-apply", "move", "versions")
"""With `odd-apply`, the node's `apply` differs from the others'. With `move`, it gets another
address. With `versions`, all nodes are upgraded, and this one then rolls back.
"""
OF_ALL = ("slow", "delay", "silence", "outage")


class Faults:
    """Injects and repairs faults."""

    def __init__(self, world: World, nodes: Nodes, random: Random) -> None:
        self._world = world
        self._nodes = nodes
        self._random = random
        self._moved: list[Node] = []
        self._to_restart: list[Node] = []

    async def strike_all(self, kind: str) -> None:
        """A fault that leaves a majority able to talk, at least on new connections."""
        network = self._world.network
        if kind == "slow":
            network.rate = self._random.choice((50e3, 100e3, 200e3))
        elif kind == "delay":
            network.delay = self._random.uniform(0.02, 0.1)
        elif kind == "silence":
            network.silence()
        else:
            for node in self._nodes.members:
                self._nodes.kill(node, power=True)
            await asyncio.gather(*map(self._nodes.start, self._nodes.members))

    async def strike(self, kind: str, node: Node, healthy: Sequence[Node]) -> None:
        """A fault of one node."""
        disk = node.computer.disk
        assert node.life is not None, "it has started"
        assert node.store is not None, "it has started"
        if kind == "crash":
            self._nodes.kill(node, power=self._random.random() < 0.5)
        elif kind == "pause":
            self._world.loop.shut(node.life.gate)
        elif kind == "partition":
            pairs = product([node.computer.name], [other.computer.name for other in healthy])
            self._world.network.cut.update(map(frozenset, pairs))
        elif kind == "hung-disk":
            disk.hung = []
        elif kind == "power-loss":
            disk.calls_until_power_loss = self._random.randrange(12)
        elif kind == "full-disk":
            node.excuse = (DiskError,)
            disk.is_full = True
        elif kind == "odd-apply":
            node.excuse = (Diverged,)
            node.store.is_odd = True
        elif kind == "move":
            await self._move(node)
        else:
            await self._mix_versions(node, healthy)
        if node.excuse:
            self._to_restart.append(node)

    async def _move(self, node: Node) -> None:
        await self._nodes.close(node)
        host, _, port = node.members[node.id].partition(":")
        node.members[node.id] = f"{host}:{int(port) + 1}"
        await self._nodes.start(node)
        self._moved.append(node)

    async def _mix_versions(self, node: Node, healthy: Sequence[Node]) -> None:
        """Upgrade one node at a time. This one is the last, and then rolls back for a while."""
        for each in (*healthy, node):
            if each.version == 1:
                each.version = 2
                await self._nodes.close(each)
                await self._nodes.start(each)
                await asyncio.sleep(self._random.uniform(0, 0.5))
        node.excuse = (Outdated,)
        self._nodes.kill(node)
        await self._nodes.start(node, version=1)

    async def heal(self) -> None:
        """End all faults. An operator tells the cluster where nodes have moved."""
        network = self._world.network
        network.rate = FAST
        network.delay = 0.001
        network.heal()
        while self._to_restart:
            self._nodes.kill(self._to_restart.pop())
        for node in self._nodes.members:
            assert node.life is not None, "it has started"
            node.computer.disk.recover()
            self._world.loop.open(node.life.gate)
            node.excuse = ()
        down = [node for node in self._nodes.members if node.life is None or node.life.is_dead]
        await asyncio.gather(*map(self._nodes.start, down))
        while self._moved:
            await self._announce(self._moved.pop())

    async def _announce(self, moved: Node) -> None:
        caller = self._random.choice(self._nodes.running())
        address = moved.members[moved.id]
        await caller.call(lambda replica: replica.move_member(moved.id, address, timeout=30))
