"""One replica for `state_comparison.py`, which may start it with an earlier release of Ionian.

Each line of input is a call of `Node`, as JSON. Each line of output is its result.
"""

from __future__ import annotations

import asyncio
import ctypes
import json
import pickle
import sys
import time
from dataclasses import dataclass, field
from enum import Enum
from typing import Any

from ionian import Replica

VALUE_BYTES = 1000
_PAUSE = 0.05


class Stage(Enum):
    """A field of a row."""

    OPEN = 1
    DONE = 2


@dataclass
class Order:
    """A small row."""

    id: int
    text: str
    stage: Stage = Stage.OPEN
    tags: list[str] = field(default_factory=list)


class Table:
    """It counts commands. A pair fills it with so many values, or rows."""

    replicated_types = (Order,)

    def __init__(self, snapshot_seconds: float) -> None:
        self._snapshot_seconds = snapshot_seconds
        self.total = 0
        self.rows: dict[int, object] = {}

    def apply(self, command: bytes | tuple[int, bool]) -> int:
        """Count a command."""
        if type(command) is tuple:
            count, are_rows = command
            for key in range(len(self.rows), len(self.rows) + count):
                self.rows[key] = Order(key, f"{key:60}") if are_rows else key.to_bytes(VALUE_BYTES)
        self.total += 1
        return self.total

    def snapshot(self) -> object:
        """The state. The sleep holds the GIL, as `json.dumps` of a large state would."""
        if self.rows and self._snapshot_seconds:
            ctypes.PyDLL(None).usleep(int(self._snapshot_seconds * 1e6))
        return self.total, self.rows

    def restore(self, state: Any) -> None:
        """Take the state."""
        self.total, self.rows = state


@dataclass
class Node:
    """What the parent can ask for."""

    replica: Replica[Table]

    async def fill(self, count: int, are_rows: bool) -> None:
        """Add to the state, in steps that delay no heartbeat."""
        for first in range(0, count, 5000):
            await self.replica.submit((min(5000, count - first), are_rows))

    async def status(self) -> dict[str, object]:
        """Some figures, once this node has caught up."""
        await self.replica.read(lambda _: None)
        status = self.replica.status()
        compared = getattr(status, "compared_index", None)
        return {"leader": status.leader, "used": time.process_time(), "compared": compared}

    async def load(self, window: int, seconds: float) -> tuple[int, float]:
        """Keep commands outstanding. Returns their number, and the seconds that they took."""
        began = time.monotonic()
        issued = 0

        async def client() -> None:
            nonlocal issued
            while time.monotonic() < began + seconds:
                issued += 1
                await self.replica.submit(b"sixteen bytes...")

        await asyncio.gather(*(client() for _ in range(window)))
        return issued, time.monotonic() - began

    async def longest_wait(self, seconds: float) -> float:
        """Submit commands with pauses. Returns the seconds that the slowest one has waited.

        A wait begins when its command is due, since this process may itself stall in a pause.
        """
        due = time.monotonic()
        end = due + seconds
        longest = 0.0
        while due < end:
            await self.replica.submit(b"sixteen bytes...")
            longest = max(longest, time.monotonic() - due)
            due = time.monotonic() + _PAUSE
            await asyncio.sleep(_PAUSE)
        return longest

    async def snapshot(self) -> tuple[float, float]:
        """The processor seconds of a snapshot with its file, and of pickle in memory."""
        began = time.process_time()
        await self.replica.snapshot()
        between = time.process_time()
        await self.replica.read(lambda table: len(pickle.dumps((table.total, table.rows))))
        return between - began, time.process_time() - between


async def main(folder: str, node: str, snapshot_seconds: str, *addresses: str) -> None:
    """Serve calls until the input ends."""
    members = dict(enumerate(addresses, 1))
    table = Table(float(snapshot_seconds))
    async with Replica(table, id=int(node), members=members, folder=folder, timeout=600) as own:
        while line := await asyncio.to_thread(sys.stdin.readline):
            method, *arguments = json.loads(line)
            print(json.dumps(await getattr(Node(own), method)(*arguments)), flush=True)


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
