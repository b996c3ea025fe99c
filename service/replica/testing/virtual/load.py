"""The clients of a simulated run, and the history of their calls."""

import asyncio
from collections.abc import Awaitable, Iterable
from contextlib import suppress
from itertools import count
from random import Random

from ionian.impl.simulation.history import Operation
from ionian.impl.simulation.machines import Value
from ionian.impl.simulation.workload import READS, Requests, Workload
from ionian.service.replica.client.client import Client
from ionian.service.replica.errors import NotApplied, OutcomeUnknown, ReplicaError
from ionian.service.replica.testing.virtual.nodes import CLIENT_PORT, Node, Nodes
from ionian.service.replica.testing.virtual.process import Computer, VirtualProcess, World

_THINK = 0.4
"""The mean time between a client's operations, in seconds."""


class Load:
    """Every third client is a `Client` on a computer of its own. The others call within a node."""

    def __init__(self, world: World, nodes: Nodes, model: str, seed: int) -> None:
        self.history: list[Operation] = []
        self._world = world
        self._nodes = nodes
        self._random = Random(f"clients of {seed}")
        self._requests = Requests(Workload(object=model), self._random)
        self._events = count(1)
        self._callers = count(1000)
        self._clients: list[asyncio.Task[None]] = []
        self._is_on = True
        self._seen_stale: dict[int, int] = {}

    def start(self, clients: int) -> None:
        """Start the clients."""
        for number in range(clients):
            if number % 3 == 1:
                process = VirtualProcess(self._world, Computer(f"client-{number}"))
                self._clients.append(process.spawn(self._remote(number)))
            else:
                self._clients.append(asyncio.create_task(self._local(number)))

    async def end(self) -> None:
        """Wait for their last calls."""
        self._is_on = False
        await asyncio.gather(*self._clients)

    async def demand(self, node: Node, *, write: bool, seconds: float, size: int = 0) -> str:
        """One more operation at a node. Returns why it was not answered in time, if it was not."""
        if node.replica is None:
            return "it is not running"
        while ((request := self._requests.draw())[0] in READS) == write:
            pass
        operation = self._invoke(next(self._callers), request)
        return await self._call_within(node, operation, seconds, size=size)

    async def demand_by_client(self, seconds: float) -> str:
        """One more write by a new client, which knows all members. Returns why it failed, if so."""

        async def write() -> str:
            while (request := self._requests.draw())[0] in READS:
                pass
            operation = self._invoke(next(self._callers), request)
            command = ((operation.invoked_event, *request), 1, b"")
            async with self._client(node.id for node in self._nodes.members) as client:
                return await self._record(operation, client.submit(command, timeout=seconds))

        return await VirtualProcess(self._world, Computer("client")).spawn(write())

    def _client(self, ids: Iterable[int]) -> Client:
        return Client([f"node-{n}:{CLIENT_PORT}" for n in ids], insecure=True)

    async def _pause(self) -> bool:
        await asyncio.sleep(self._random.expovariate(1 / _THINK))
        return self._is_on

    def _timeout(self) -> float:
        return self._random.choice((0.3, 3.0))

    async def _local(self, number: int) -> None:
        while await self._pause():
            if not (running := self._nodes.running()):
                continue
            node = self._random.choice(running)
            if self._random.random() < 0.15:
                await self._read_stale(node)
                continue
            assert node.store is not None, "it runs"
            version = self._random.randint(1, node.store.apply_version)
            operation = self._invoke(number, self._requests.draw())
            await self._call_within(node, operation, self._timeout(), version)

    async def _remote(self, number: int) -> None:
        async with self._client(range(1, len(self._nodes.members) + 3)) as client:
            while await self._pause():
                request = self._requests.draw()
                operation = self._invoke(number, request)
                timeout = 3 * self._timeout()
                if operation.operation in READS:
                    await self._record(operation, client.read(request, timeout=timeout))
                else:
                    command = ((operation.invoked_event, *request), 1, b"")
                    await self._record(operation, client.submit(command, timeout=timeout))

    async def _read_stale(self, node: Node) -> None:
        """A stale read may be behind, but never behind an earlier one at the same node."""
        with suppress(NotApplied):
            earlier = self._seen_stale.get(node.id, 0)
            seen = await node.call(
                lambda replica: replica.read(lambda s: len(s.store.counts), stale=True, timeout=0.3)
            )
            if seen < earlier:
                self._world.find(f"node {node.id} has shown {earlier} commands, and then {seen}")
            self._seen_stale[node.id] = seen

    def _invoke(self, client: int, request: tuple[str, str, tuple[Value, ...]]) -> Operation:
        operation = Operation(client, *request, int(self._world.loop.now * 1e6), next(self._events))
        self.history.append(operation)
        return operation

    async def _call_within(
        self, node: Node, operation: Operation, timeout: float, version: int = 1, size: int = 0
    ) -> str:
        request = (operation.operation, operation.key, operation.arguments)
        command = ((operation.invoked_event, *request), version, bytes(size))
        if operation.operation in READS:
            call = node.call(lambda at: at.read(lambda s: s.query(request), timeout=timeout))
        else:
            call = node.call(lambda at: at.submit(command, timeout=timeout, version=version))
        return await self._record(operation, call)

    async def _record(self, operation: Operation, call: Awaitable[Value]) -> str:
        try:
            operation.result = await call
        except NotApplied as error:
            operation.outcome = "fail"
            return str(error)
        except OutcomeUnknown as error:
            return str(error)
        except ReplicaError as error:
            self._world.find(f"a caller got {type(error).__name__}: {error}")
            return str(error)
        operation.outcome = "ok"
        operation.returned = int(self._world.loop.now * 1e6)
        operation.returned_event = next(self._events)
        return ""
