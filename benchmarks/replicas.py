"""Three replicas in three processes on loopback, for `runtime.py`.

The load comes from within one. Each process imports this module, perhaps with the code of 0.12.0.
So the imports at its top need only documented names of Ionian.
"""

import asyncio
import math
import multiprocessing
import os
import pickle
import subprocess
import sys
import time
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from multiprocessing.connection import Connection
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Self

import psutil

from benchmarks.archives import RELEASE, RELEASE_ARCHIVE, unpack
from ionian import Replica, Status

COMMAND = b"sixteen bytes..."
ELECTION_TIMEOUT = 1.0
VALUE_BYTES = 200
LONGEST = 600
SPAWN = multiprocessing.get_context("spawn")
_ROOT = Path(__file__).parents[1]
_PROGRAM = "from benchmarks.replicas import serve; serve()"


class Store:
    """It counts commands. A number adds this many keys; a negative one, this many small dicts."""

    def __init__(self) -> None:
        self.total = 0
        self.values: dict[int, object] = {}

    def apply(self, command: bytes | int) -> int:
        """Count a command."""
        if type(command) is int:
            for key in range(len(self.values), len(self.values) + abs(command)):
                self.values[key] = key.to_bytes(VALUE_BYTES) if command > 0 else _small_dict(key)
        self.total += 1
        return self.total

    def snapshot(self) -> object:
        """The state."""
        return self.total, self.values

    def restore(self, state: Any) -> None:
        """Take the state."""
        self.total, self.values = state


def _small_dict(key: int) -> object:
    return {"name": f"user {key}", "visits": key % 1000, "is_active": True}


@dataclass(frozen=True)
class Wait:
    """A call, by the machine's monotonic clock."""

    began: float
    ended: float


@dataclass
class Node:
    """What the parent can ask a process for."""

    replica: Replica[Store]

    async def status(self) -> Status:
        """The status, once this node has caught up."""
        await self.replica.read(lambda _: None)
        return self.replica.status()

    async def leader(self) -> int | None:
        """The leader alone, because the parent may be unable to unpickle a release's status."""
        return (await self.status()).leader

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

    async def snapshot(self) -> float:
        """The processor seconds of a snapshot, with its file."""
        began = time.process_time()
        await self.replica.snapshot()
        return time.process_time() - began

    async def pickle(self) -> float:
        """The processor seconds in which pickle encodes the same state, in memory."""

        def measure(store: Store) -> float:
            began = time.process_time()
            pickle.dumps(store.snapshot(), pickle.HIGHEST_PROTOCOL)
            return time.process_time() - began

        return await self.replica.read(measure)

    async def silences(self) -> list[Wait]:
        """Take a snapshot. Returns the stale reads meanwhile."""
        taking = asyncio.create_task(self.replica.snapshot())
        found = []
        while not taking.done():
            began = time.monotonic()
            await self.replica.read(lambda _: None, stale=True)
            found.append(Wait(began, time.monotonic()))
            await asyncio.sleep(0.02)
        await taking
        return found


def serve() -> None:
    """Run one process. Its argument is the descriptor of the pipe to its parent."""
    pipe = Connection(int(sys.argv[1]))
    node, members, folder, further = pipe.recv()

    async def main() -> None:
        options = {"timeout": LONGEST, "election_timeout": ELECTION_TIMEOUT} | further
        async with Replica(Store(), id=node, members=members, folder=folder, **options) as replica:
            while True:
                method, arguments = await asyncio.to_thread(pipe.recv)
                pipe.send(await getattr(Node(replica), method)(*arguments))

    with suppress(EOFError):
        asyncio.run(main())


class Cluster(ExitStack):
    """The processes. Their folders are in the system's temporary folder (TMPDIR).

    With `of_release`, they run the code of RELEASE. `options` are further ones of each replica.
    """

    def __init__(self, *, of_release: bool = False, **options: Any) -> None:
        from ionian.service.replica.testing import ports  # noqa: PLC0415  # only for the parent

        super().__init__()
        self._of_release = of_release
        self._options = options
        self.members = {node: ports.reserve_address(self) for node in (1, 2, 3)}
        self.behind: dict[int, str] = {}
        """Where a node listens if a relay has its address."""

    def __enter__(self) -> Self:
        self.root = Path(self.enter_context(TemporaryDirectory(prefix="ionian-benchmark-")))
        if self._of_release:
            unpack(RELEASE_ARCHIVE, self.root / RELEASE)
        self._pipes: dict[int, Connection] = {}
        self._processes: dict[int, subprocess.Popen[bytes]] = {}
        for node in self.members:
            self.start(node)
            self.callback(self.kill, node)
        return self

    def start(self, node: int) -> None:
        """Start a process."""
        self._pipes[node], theirs = SPAWN.Pipe()
        options = self._options | {"listen": self.behind.get(node)}
        code = self.root / RELEASE if self._of_release else _ROOT
        with theirs:
            self._processes[node] = subprocess.Popen(
                [sys.executable, "-P", "-c", _PROGRAM, str(theirs.fileno())],
                env=os.environ | {"PYTHONPATH": f"{code}{os.pathsep}{_ROOT}"},
                pass_fds=[theirs.fileno()],
            )
        self._pipes[node].send((node, self.members, self.root / str(node), options))

    def kill(self, node: int) -> None:
        """Kill a process."""
        self._processes[node].kill()
        self._processes[node].wait()

    def ask(self, node: int, method: str, *arguments: object) -> Any:
        """Call a method of `Node`."""
        return self.ask_all([node], method, *arguments)[0]

    def ask_all(self, nodes: list[int], method: str, *arguments: object) -> list[Any]:
        """The same at several nodes at once."""
        try:
            for node in nodes:
                self._pipes[node].send((method, arguments))
            return [self._pipes[node].recv() for node in nodes]
        except EOFError, OSError:
            from benchmarks.page import BenchmarkError  # noqa: PLC0415  # only for the parent

            raise BenchmarkError("a node has ended") from None

    def leader(self) -> int:
        """The leader, once all nodes have caught up."""
        return [self.ask(node, "leader") for node in self.members][-1]

    def processor_seconds(self) -> float:
        """The processor time of all processes so far."""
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
