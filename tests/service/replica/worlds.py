"""Replicas in virtual time. Seconds cost nothing there, and every run repeats."""

import asyncio
import functools
import inspect

from ionian import Client, Replica
from ionian.service.replica.testing.virtual.nodes import CLIENT_PORT, Nodes
from ionian.service.replica.testing.virtual.process import Computer, VirtualProcess, World
from tests.service.replica.clusters import Journal


class Handle:
    """A replica or a client, whose calls run within its process."""

    def __init__(self, life, target):
        self._process, self.target = life, target

    def __getattr__(self, name):
        assert self.target is not None, "the node has stopped"
        method = getattr(self.target, name)
        return lambda *args, **options: self.run(lambda _: method(*args, **options))

    def run(self, work):
        async def call():
            return await work(self.target)

        return self._process.spawn(call())


class Virtual:
    def __init__(self):
        self.world = World(0)
        self.network = self.world.network
        self.nodes = None
        self._clients = []

    @property
    def now(self):
        return self.world.loop.now

    async def found(self, size=3, machine=Journal, **options):
        """Node 1 leads."""
        self.nodes = Nodes(self.world, size, lambda _: machine(), {"timeout": 100} | options)
        for node in self.nodes.members:
            node.computer.disk_seconds = 0.001
        await asyncio.gather(*map(self.nodes.start, self.nodes.members))
        await self[1].transfer_leadership(1)
        for n in range(1, size + 1):
            await self[n].read(lambda _: None)

    def node(self, n):
        return self.nodes.members[n - 1]

    def __getitem__(self, n):
        return Handle(self.node(n).life, self.node(n).replica)

    def status(self, n):
        return Replica.status(self.node(n).replica)

    def kill(self, *ids, power=False):
        for n in ids:
            self.nodes.kill(self.node(n), power=power)

    async def start(self, *ids):
        await asyncio.gather(*(self.nodes.start(self.node(n)) for n in ids))

    def cut(self, n):
        self.network.cut |= {
            frozenset((f"node-{n}", other.computer.name)) for other in self.nodes.members
        }

    def client(self, *ids, **options):
        incarnation = VirtualProcess(self.world, Computer(f"client-{len(self._clients)}"))
        addresses = [
            f"node-{n}:{CLIENT_PORT}" for n in ids or range(1, len(self.nodes.members) + 1)
        ]
        self._clients.append(
            Handle(incarnation, Client(addresses, insecure=True, **{"timeout": 100} | options))
        )
        return self._clients[-1]

    async def timed(self, call):
        began = self.now
        await call
        return self.now - began

    async def end(self):
        for client in self._clients:
            self.world.loop.open(client._process.gate)
            await client.close()
        await self.nodes.end()


def in_virtual_time(test):
    @functools.wraps(test)
    def plain(**arguments):
        virtual = Virtual()

        async def main():
            try:
                async with asyncio.timeout(2000):
                    await test(virtual, **arguments)
            finally:
                await virtual.end()

        virtual.world.loop.run(main())
        assert not virtual.world.findings

    plain.__signature__ = inspect.Signature(list(inspect.signature(test).parameters.values())[1:])
    return plain


@in_virtual_time
async def play(virtual, kind, seed):
    """Play a generated scenario. A failure shows its last events."""
    try:
        await kind(virtual, seed).play()
    except Exception as error:
        error.add_note("\n".join(virtual.world.story[-60:]))
        raise
