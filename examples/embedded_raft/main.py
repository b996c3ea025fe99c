"""Three Raft nodes on asyncio, TCP and SQLite, with snapshots, reads and restarts.

Run `python examples/embedded_raft/main.py`, and read node.py first. The nodes share a process only
to keep the example short. docs/how-to/embed-the-raft-core.md explains it.
"""

import asyncio
import tempfile
from pathlib import Path

from node import Node
from state_machine import Add

from ionian.impl.raft import Config

VOTERS = (1, 2, 3)
TIMEOUT_SECONDS = 300


class Cluster:
    """Starts and stops the nodes. If one fails, the task group ends the program with its error."""

    def __init__(self, folder: Path, group: asyncio.TaskGroup) -> None:
        self.nodes: dict[int, Node] = {}
        self._folder = folder
        self._group = group
        self._ports: dict[int, int] = {}
        self._tasks: dict[int, asyncio.Task[None]] = {}

    def start(self, *ids: int) -> None:
        for n in ids:
            # Forwarding may commit a request twice, as a retry may. The counter skips the copy.
            config = Config(n, VOTERS, forward_proposals=True)
            self.nodes[n] = Node(config, self._folder / str(n), self._ports)
            self._tasks[n] = self._group.create_task(self.nodes[n].run())

    async def stop(self, *ids: int) -> None:
        """As in a crash, a node tells nobody, and loses all that it has not written."""
        for n in ids:
            del self.nodes[n]
            self._tasks[n].cancel()
        await asyncio.wait([self._tasks.pop(n) for n in ids])

    async def read_everywhere(self) -> dict[int, int]:
        return {n: await node.read() for n, node in self.nodes.items()}


async def main(folder: Path) -> None:
    async with asyncio.timeout(TIMEOUT_SECONDS), asyncio.TaskGroup() as group:
        cluster = Cluster(folder, group)
        cluster.start(*VOTERS)
        await cluster.nodes[1].add(Add("first client", number=1, amount=100))
        print("after adding 100:", await cluster.read_everywhere())

        await cluster.stop(3)
        for number in range(1, 21):
            await cluster.nodes[2].add(Add("second client", number, amount=1))
        print("after 20 more requests without node 3:", await cluster.read_everywhere())

        cluster.start(3)  # the others have compacted the entries that it lacks
        print("after node 3 has returned:", await cluster.read_everywhere())
        print("node 3 has received a snapshot:", cluster.nodes[3].snapshots_received > 0)

        await cluster.stop(*VOTERS)
        cluster.start(*VOTERS)
        print("after a restart of all nodes:", await cluster.read_everywhere())
        await cluster.stop(*VOTERS)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as name:
        asyncio.run(main(Path(name)))
