"""Three replicas in three processes on loopback, for `runtime.py`. The load comes from within one."""

from __future__ import annotations

import asyncio
import math
import multiprocessing
import time
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from multiprocessing.connection import Connection
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Self

import psutil

from benchmarks.page import BenchmarkError
from impl.runtime.testing.ports import reserve_address
from ionian import Replica, Status

COMMAND = b"sixteen bytes..."
ELECTION_TIMEOUT = 1.0
VALUE_BYTES = 200
LONGEST = 600
SPAWN = multiprocessing.get_context("spawn")


class Store:
    """It counts commands. A number adds so many keys."""

    def __init__(self) -> None:
        self.total = 0
        self.values: dict[int, bytes] = {}

    def apply(self, command: bytes | int) -> int:
        """Count a command."""
        if type(command) is int:
            for key in range(len(self.values), len(self.values) + command):
                self.values[key] = key.to_bytes(VALUE_BYTES)
        self.total += 1
        return self.total

    def snapshot(self) -> object:
        """The state."""
        return self.total, self.values

    def restore(self, state: Any) -> None:
        """Take the state."""
        self.total, self.values = state


@dataclass
class Node:
    """What the parent can ask a process for."""

    replica: Replica[Store]

    async def status(self) -> Status:
        """The status, once this node has caught up."""
        await self.replica.read(lambda _: None)
        return self.replica.status()

    async def load(self, window: int, seconds: float = math.inf, most: float = math.inf) -> int:
        """Keep commands outstanding. Returns how many were answered."""
        end = time.monotonic() + seconds
        issued = 0

        async def client() -> None:
            nonlocal issued
            while issued < most and time.monotonic() < end:
                issued += 1
                await self.replica.submit(COMMAND)

        await asyncio.gather(*(client() for _ in range(window)))
        return issued

    async def latencies(self, times: int, command: object = COMMAND) -> list[float]:
        """The seconds of commands, one after the other."""
        found = []
        for _ in range(times):
            began = time.perf_counter()
            await self.replica.submit(command)
            found.append(time.perf_counter() - began)
        return found


def _serve(pipe: Connection, node: int, members: dict[int, str], folder: Path) -> None:
    async def main() -> None:
        options = {"timeout": LONGEST, "election_timeout": ELECTION_TIMEOUT}
        async with Replica(Store(), id=node, members=members, folder=folder, **options) as replica:
            while True:
                method, arguments = await asyncio.to_thread(pipe.recv)
                pipe.send(await getattr(Node(replica), method)(*arguments))

    with suppress(EOFError):
        asyncio.run(main())


class Cluster(ExitStack):
    """The processes. Their folders are in the system's temporary folder (TMPDIR)."""

    def __enter__(self) -> Self:
        self.root = Path(self.enter_context(TemporaryDirectory(prefix="ionian-benchmark-")))
        self.members = {node: reserve_address(self) for node in (1, 2, 3)}
        self._pipes: dict[int, Connection] = {}
        self._processes: dict[int, multiprocessing.Process] = {}
        for node in self.members:
            self.start(node)
            self.callback(self.kill, node)
        return self

    def start(self, node: int) -> None:
        """Start a process."""
        self._pipes[node], theirs = SPAWN.Pipe()
        arguments = (theirs, node, self.members, self.root / str(node))
        self._processes[node] = SPAWN.Process(target=_serve, args=arguments, daemon=True)
        self._processes[node].start()
        theirs.close()

    def kill(self, node: int) -> None:
        """Kill a process."""
        self._processes[node].kill()
        self._processes[node].join()

    def ask(self, node: int, method: str, *arguments: object) -> Any:
        """Call a method of `Node`."""
        try:
            self._pipes[node].send((method, arguments))
            return self._pipes[node].recv()
        except (EOFError, OSError):
            raise BenchmarkError(f"node {node} has ended") from None

    def leader(self) -> int:
        """The leader, once all nodes have caught up."""
        return [self.ask(node, "status").leader for node in self.members][-1]

    def processor_seconds(self) -> float:
        """Of all processes so far."""
        return sum(sum(psutil.Process(p.pid).cpu_times()[:2]) for p in self._processes.values())

    def memory(self) -> int:
        """The resident bytes of the largest process."""
        return max(psutil.Process(p.pid).memory_info().rss for p in self._processes.values())

    def disk(self, node: int) -> int:
        """The bytes in a node's folder."""
        total = 0
        for file in (self.root / str(node)).iterdir():
            with suppress(FileNotFoundError):
                total += file.stat().st_size
        return total
