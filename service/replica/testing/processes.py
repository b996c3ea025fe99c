"""Replicas as child processes on loopback. Peers reach each through a relay that can cut links."""

import asyncio
import os
import sys
from asyncio import StreamReader, StreamWriter
from asyncio.subprocess import PIPE, Process
from collections.abc import Callable, Sequence
from contextlib import ExitStack, closing, suppress
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from msgspec import DecodeError, json, msgpack

from ionian.folders import PACKAGE
from ionian.service.replica.network import frames
from ionian.service.replica.tasks import Tasks
from ionian.service.replica.testing import node_process
from ionian.service.replica.testing.node_process import Answer, Call
from ionian.service.replica.testing.ports import LOOPBACK, reserve_address

PROGRAM: Sequence[str] = (sys.executable, "-P", "-m", node_process.__name__)
ELECTION_TIMEOUT = 0.4
PATIENCE = 60.0
"""Seconds after which a cluster without faults counts as stuck."""
_ROOT = PACKAGE.parent


class RunFailed(Exception):
    """A node has ended by itself, or the cluster is stuck."""


@dataclass
class _Incarnation:
    process: Process
    calls: dict[int, asyncio.Future[Answer]] = field(default_factory=dict)
    killed: bool = False


class Processes:
    """The nodes of one run, with their folders, traces and logs in `root`."""

    def __init__(self, root: Path, founders: int, fail: Callable[[BaseException], None]) -> None:
        self.members = list(range(1, founders + 1))
        self.addresses: dict[int, str] = {}
        self.up: dict[int, _Incarnation] = {}
        self._root = root
        self._founders = founders
        self._behind_relay: dict[int, str] = {}
        self._incarnations: list[_Incarnation] = []
        self._opened = ExitStack()
        self._tasks = Tasks(fail)
        self._side: Sequence[int] = ()
        self._healed = asyncio.Event()
        self._breaks_links = False

    async def start(self, nodes: Sequence[int]) -> None:
        """Start nodes, and wait until they take calls."""
        for node in set(nodes) - self.addresses.keys():
            self._behind_relay[node] = reserve_address(self._opened)
            relay = await asyncio.start_server(partial(self._accept, node), LOOPBACK, 0)
            self._opened.callback(relay.close)
            self.addresses[node] = f"{LOOPBACK}:{relay.sockets[0].getsockname()[1]}"
        await asyncio.gather(*map(self._start, nodes))

    async def _start(self, node: int) -> None:
        options = {
            "id": node,
            "members": {n: self.addresses[n] for n in (*self.members, node)},
            "listen": self._behind_relay[node],
            "folder": str(self._root / f"node-{node}"),
            "record": str(self._root / "traces"),
            "join": node > self._founders,
            "election_timeout": ELECTION_TIMEOUT,
            "timeout": PATIENCE,
            "snapshot_bytes": 2000,
        }
        paths = filter(None, [str(_ROOT), os.environ.get("PYTHONPATH")])
        log = self._root / f"node-{node}.log"
        with log.open("ab") as errors:
            process = await asyncio.create_subprocess_exec(
                *PROGRAM,
                json.encode(options),
                stdin=PIPE,
                stdout=PIPE,
                stderr=errors,
                env=os.environ | {"PYTHONPATH": os.pathsep.join(paths)},
                limit=1 << 28,
                process_group=0,  # Ctrl-C is for the parent
            )
        started = asyncio.get_running_loop().create_future()
        incarnation = _Incarnation(process, {0: started})
        self._incarnations.append(incarnation)
        self._tasks.spawn(self._listen(node, incarnation, log))
        await started
        self.up[node] = incarnation

    async def _listen(self, node: int, incarnation: _Incarnation, log: Path) -> None:
        assert incarnation.process.stdout is not None, "it is a pipe"
        async for line in incarnation.process.stdout:
            if line.endswith(b"\n"):
                _end_call(incarnation, json.decode(line, type=Answer))
        status = await incarnation.process.wait()
        if not incarnation.killed:
            last = log.read_text(errors="replace").strip().rpartition("\n")[2]
            raise RunFailed(f"node {node} ended by itself with status {status}: {last}")
        for number in list(incarnation.calls):
            _end_call(incarnation, Answer(number, "unknown"))

    async def call(self, node: int, call: Call) -> Answer:
        """Ask a node that is up."""
        incarnation = self.up[node]
        assert incarnation.process.stdin is not None, "it is a pipe"
        answer: asyncio.Future[Answer] = asyncio.get_running_loop().create_future()
        incarnation.calls[call.number] = answer
        incarnation.process.stdin.write(json.encode(call) + b"\n")
        return await answer

    async def kill(self, nodes: Sequence[int]) -> None:
        """Send SIGKILL to all of them at once."""
        await _kill([self.up.pop(node) for node in nodes])

    def signal(self, node: int, number: int) -> None:
        """Pause or continue a node."""
        with suppress(ProcessLookupError):
            os.kill(self.up[node].process.pid, number)

    def partition(self, side: Sequence[int]) -> None:
        """Hold back all bytes between these nodes and the others."""
        self._side = side
        self._healed.clear()

    def heal(self, *, lose: bool) -> None:
        """End the partition. What was held back arrives late, or is lost with its connection."""
        self._side = ()
        self._breaks_links = lose
        self._healed.set()

    async def close(self) -> None:
        """End all processes and relays."""
        await _kill(self._incarnations)
        self._opened.close()
        await self._tasks.close()

    def _accept(self, node: int, reader: StreamReader, writer: StreamWriter) -> None:
        task = self._tasks.spawn(self._relay(node, reader, writer))
        task.add_done_callback(lambda _: writer.close())

    async def _relay(self, node: int, reader: StreamReader, writer: StreamWriter) -> None:
        with suppress(OSError, EOFError, DecodeError):
            head = await reader.readexactly(16)  # the preamble, the length and the checksum
            handshake = await reader.readexactly(int.from_bytes(head[8:12], "little"))
            ends = (msgpack.decode(handshake, type=frames.Handshake).roster.node, node)
            back, onward = await asyncio.open_connection(*self._behind_relay[node].split(":"))
            self._tasks.spawn(self._copy(ends, back, writer, b""))
            await self._copy(ends, reader, onward, head + handshake)

    async def _copy(
        self, ends: tuple[int, int], source: StreamReader, sink: StreamWriter, data: bytes
    ) -> None:
        with closing(sink), suppress(OSError):
            while data := data or await source.read(1 << 16):
                if (ends[0] in self._side) != (ends[1] in self._side):
                    await self._healed.wait()
                    if self._breaks_links:
                        return
                sink.write(data)
                await sink.drain()
                data = b""


def _end_call(incarnation: _Incarnation, answer: Answer) -> None:
    waiting = incarnation.calls.pop(answer.number)
    if not waiting.done():
        waiting.set_result(answer)


async def _kill(lives: Sequence[_Incarnation]) -> None:
    for incarnation in lives:
        if not incarnation.killed:
            incarnation.killed = True
            with suppress(ProcessLookupError):
                incarnation.process.kill()
    for incarnation in lives:
        await incarnation.process.wait()
