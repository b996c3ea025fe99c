"""Automatic compaction, at the times at which etcd does it.

Each member keeps its own record of when it had which revision, and only the leader acts on it.
"""

import asyncio
from collections import deque
from collections.abc import AsyncIterator
from contextlib import suppress
from dataclasses import dataclass
from time import monotonic
from typing import NamedTuple

from ionian.service.etcd.api.errors import EtcdError
from ionian.service.etcd.services.member import Member, logger
from ionian.service.etcd.services.task_helpers import forever
from ionian.service.etcd.store import commands
from ionian.service.replica.errors import ReplicaError

_HOUR = 3600
_SAMPLES = 10
"""The number of revision samples between two compactions."""


class _Sample(NamedTuple):
    time: float
    revision: int


@dataclass(frozen=True)
class ByAge:
    """Keeps the history of this many seconds. It compacts that often, and at least each hour."""

    seconds: float

    async def due(self, member: Member) -> AsyncIterator[int]:
        """The revisions to compact at, each at its time."""
        samples: deque[_Sample] = deque()
        next_time = 0.0
        interval = min(self.seconds, _HOUR)
        while True:
            now = monotonic()
            samples.append(_Sample(now, member.summary.revision))
            revision = 0
            while samples[0].time <= now - self.seconds:
                revision = samples.popleft().revision
            if revision and now >= next_time:
                next_time = now + interval
                yield revision
            await asyncio.sleep(interval / _SAMPLES)


@dataclass(frozen=True)
class ByCount:
    """Keeps this many revisions."""

    revisions: int
    interval: float = 300

    async def due(self, member: Member) -> AsyncIterator[int]:
        """The revisions to compact at, each at its time."""
        while True:
            await asyncio.sleep(self.interval)
            yield member.summary.revision - self.revisions


async def compact(member: Member, retention: ByAge | ByCount | None) -> None:
    """Compact whenever it is due, forever."""
    if retention is None:
        return await forever()
    await member.is_ready.wait()
    async for revision in retention.due(member):
        if member.leader == member.id and revision > max(member.summary.compacted, 1):
            # A client may have compacted further. Any other failure is made up for next time.
            with suppress(EtcdError, ReplicaError):
                await member.submit(commands.Compact(revision))
                logger.info("compacted the history before revision %d", revision)
