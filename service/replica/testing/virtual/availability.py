"""The liveness checks during disk, process and bandwidth faults.

No `Outage` describes such faults, so the caller names the healthy nodes.
"""

import asyncio
from collections.abc import Awaitable, Sequence
from random import Random

from ionian.impl.liveness_oracle.oracle import LivenessOracle
from ionian.service.replica.testing.virtual.liveness_adapter import Replicas
from ionian.service.replica.testing.virtual.load import Load
from ionian.service.replica.testing.virtual.network import FAST
from ionian.service.replica.testing.virtual.nodes import Node, Nodes
from ionian.service.replica.testing.virtual.process import World

BOUND = 20.0
"""Seconds for an operation on fast links. The election timeout is 1 s."""
_BURST = 6
_BURST_SECONDS = 5.0


class AvailabilityChecks:
    """The checks under the current faults. Each may raise Stuck.

    On slow links, the bound grows with the `ballast` of a snapshot.
    """

    def __init__(
        self, world: World, nodes: Nodes, load: Load, random: Random, ballast: int
    ) -> None:
        self._world, self._load, self._random = world, load, random
        rate = world.network.rate
        self._size = 0 if rate == FAST else int(rate * random.uniform(1.5, 3))
        """The size of a command that fills a slow link for longer than an election timeout."""
        self._slack = 0 if rate == FAST else 3 * (self._size + ballast) / rate
        self._bound = BOUND + self._slack
        self._adapter = Replicas(world, nodes, load, self._bound)
        self._oracle = LivenessOracle(self._adapter)

    async def demand_answers(self, nodes: Sequence[Node]) -> None:
        """A write and a read at each of the nodes, a write by a new client, and a large write."""

        async def serve(node: Node) -> None:
            await self._oracle.demand_commands(at=node.id)
            await self._oracle.demand_read(node.id)

        by_client = self._load.demand_by_client(self._bound)
        await _all([*map(serve, nodes), self.demand_end("the write of a new client", by_client)])
        if self._size:
            node = self._random.choice(nodes)
            large = self._load.demand(node, write=True, seconds=self._bound, size=self._size)
            await self.demand_end(f"a write of {self._size} bytes at n{node.id}", large)

    async def demand_writes(self, node: Node, count: int) -> None:
        """Check this many concurrent writes."""
        await self._oracle.demand_commands(count, at=node.id)

    async def demand_burst(self, nodes: Sequence[Node]) -> None:
        """Check that consecutive writes are fast, as they are under a stable leader."""
        node = self._random.choice(nodes)
        allowed = _BURST_SECONDS + self._slack + 6 * _BURST * self._world.network.delay
        end = self._world.loop.now + allowed
        for _ in range(_BURST):
            await self._oracle.demand_commands(at=node.id)
        if self._world.loop.now > end:
            raise self._oracle.stuck(f"{_BURST} writes at node {node.id} took over {allowed:.0f} s")

    async def demand_end(self, what: str, call: Awaitable[str]) -> None:
        """Check that a call succeeds. Its result describes any failure."""
        task = self._adapter.start(call)
        await self._oracle.until(lambda _: "" if task.done() else f"{what} has not ended")
        if task.result():
            raise self._oracle.stuck(f"{what} has failed: {task.result()}")


async def _all(calls: Sequence[Awaitable[None]]) -> None:
    """Wait for all, and only then raise the first error."""
    for outcome in await asyncio.gather(*calls, return_exceptions=True):
        if outcome is not None:
            raise outcome
