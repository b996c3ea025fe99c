"""One member: its replica with etcd's errors, and its local state."""

import asyncio
import hashlib
import logging
import secrets
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from itertools import count
from pathlib import Path

from ionian.service.etcd.api.errors import Error, EtcdError
from ionian.service.etcd.api.long_responses import Response
from ionian.service.etcd.services.disk_space import DiskSpace
from ionian.service.etcd.services.response_header import HeaderFields
from ionian.service.etcd.store import commands
from ionian.service.etcd.store.commands import Command
from ionian.service.etcd.store.store import Awaited, Result, Store
from ionian.service.replica.errors import (
    CommandFailed,
    MissingVersion,
    NotApplied,
    Overloaded,
    ReplicaError,
    Stopped,
)
from ionian.service.replica.machine.long_work import Answer
from ionian.service.replica.member.replica import Replica

logger = logging.getLogger("ionian.service.etcd")

QUARANTINED = (
    "this member is quarantined, because its data differs from the majority's; replace it, or "
    "release it by a restart with --on-difference report"
)
FULL_DISK = (
    "this member's disk is almost full, so it refuses the puts that do not fit: free some space, "
    "or delete keys, compact, and run `etcdctl defrag`"
)
GLANCE = 0.1
"""Seconds between two looks at the quarantine."""
_DISK_PAUSE = 0.25


@dataclass(frozen=True)
class Limits:
    """The defaults are etcd's, where it has the limit. Times are in seconds."""

    request_bytes: int = 1536 << 10
    txn_ops: int = 128
    quota_bytes: int = 2 << 30
    election_timeout: float = 1.0
    progress_interval: float = 600.0
    """The interval between notifications for an idle watcher that has asked for them."""
    connections: int = 10_000
    """The limit on connections at one port."""
    calls: int = 50_000
    """Open calls and streams, at all ports."""
    unfinished_bytes: int = 256 << 20
    """The limit on the total size of partly received requests."""
    patience: float = 60.0
    """The timeout for a client that stalls in a request, reads no response, or has vanished."""
    idle_seconds: float = 600.0
    """The timeout for an idle connection."""

    @property
    def timeout(self) -> float:
        """The timeout for a request."""
        return 5 + 2 * self.election_timeout


@dataclass(slots=True)
class Summary:
    """The store after its last command. Unlike a read, this does not wait for a snapshot."""

    revision: int = 1
    compacted: int = -1
    size: int = 0
    keys: int = 0
    leases: int = 0
    alarms: tuple[int, ...] = ()

    def renew(self, store: Store) -> None:
        """Copy a store's statistics."""
        keyspace = store.keyspace
        self.revision = keyspace.revision
        self.compacted = keyspace.compacted
        self.size = store.size
        self.keys = len(keyspace.live)
        self.leases = len(store.leases.by_id)
        self.alarms = tuple(store.alarms)


def hashed(text: str) -> int:
    """Hash a string to a positive number below 2**60."""
    digest = hashlib.sha256(text.encode(errors="replace")).digest()
    return int.from_bytes(digest[:8]) >> 4 or 1


def translated(error: ReplicaError) -> Exception:
    """The replica's error as etcd's. After a timeout, a client must assume any outcome."""
    if isinstance(error, CommandFailed):
        return error
    if isinstance(error, Overloaded):
        return EtcdError(Error.TOO_MANY_REQUESTS)
    return EtcdError(Error.STOPPED if isinstance(error, Stopped) else Error.TIMEOUT)


class Member:
    """What the services share. The replica must call `notice_leader`, and renew `summary`."""

    def __init__(
        self,
        replica: Replica[Store],
        awaited: Awaited,
        node: int,
        cluster: str,
        limits: Limits,
        folder: Path,
    ) -> None:
        self.replica = replica
        self.id = node
        self.limits = limits
        self.summary = Summary()
        self.leader: int | None = None
        self.term = 0
        self.leader_changes = 0
        self.is_ready = asyncio.Event()
        """Set once the store has all that was committed before this start."""
        self.is_cut_off = asyncio.Event()
        """Set after three election timeouts without a leader, until there is one."""
        self.is_stopping = asyncio.Event()
        self.is_quarantined = asyncio.Event()
        self.is_short_of_space = False
        self._disk = DiskSpace(folder)
        self._awaited = awaited
        self._bounded_version = commands.BOUNDED_VERSION
        """Once the log has this version, no older member gets further, so plain entries will do."""
        self._calls = count(secrets.randbits(62))
        """From a random start, so that no other member and no earlier process has used them."""
        self._cluster_id = hashed(cluster)
        self._cutting_off: asyncio.TimerHandle | None = None
        self.signature = HeaderFields(self._cluster_id, self.id, self.term)

    def notice_leader(self, _: int | None) -> None:
        """The leader or its term has changed."""
        status = self.replica.status()
        self.leader = status.leader
        self.term = status.term
        self.signature = HeaderFields(self._cluster_id, self.id, self.term)
        if self._cutting_off is not None:
            self._cutting_off.cancel()
        if self.leader is None:
            delay = 3 * self.limits.election_timeout
            self._cutting_off = asyncio.get_running_loop().call_later(delay, self.is_cut_off.set)
        else:
            self.leader_changes += 1
            self.is_cut_off.clear()

    async def follow_quarantine(self) -> None:
        """Keep `is_quarantined` up to date, forever."""
        while True:
            if self.replica.status().quarantined:
                self.is_quarantined.set()
            else:
                self.is_quarantined.clear()
            await asyncio.sleep(GLANCE)

    async def submit(self, command: Command) -> bytes:
        """Apply a command on all members. Returns the encoded response."""
        result = await self._apply(command, 1)
        assert isinstance(result, bytes), "only the result of `Bounded` is a size"
        return result

    async def submit_bounded(self, write: commands.Write) -> Response:
        """Submit a write that may return records."""
        call = next(self._calls)
        place = self._awaited[call] = []
        try:
            result = await self._apply(commands.Bounded(call, write), self._bounded_version)
        except NotApplied as error:
            if not isinstance(error.__cause__, MissingVersion):
                raise
            return await self.submit(write)
        finally:
            del self._awaited[call]
        if isinstance(result, bytes):
            return result
        if not place:  # this member has learned of the write from a snapshot
            raise EtcdError(Error.TIMEOUT)
        return place[0]

    async def _apply(self, command: Command, version: int) -> bytes | int:
        encoded = commands.encode(command)
        self._disk.submitted += len(encoded)
        try:
            result: Result = await self.replica.submit(encoded, version=version)
        finally:
            self._disk.finished += len(encoded)
        if isinstance(result, str):
            raise EtcdError(Error[result])
        return result

    async def enable_bounded(self, repeatable: Command) -> None:
        """Log the version of `Bounded` once all members have it, so that none is asked again."""
        while True:
            with suppress(ReplicaError):
                await self._apply(repeatable, commands.BOUNDED_VERSION)
                self._bounded_version = 1
                return
            await asyncio.sleep(self.limits.election_timeout)

    async def insist(self, command: Command) -> None:
        """Submit a command that can be repeated, until it is applied. Raises Stopped."""
        while True:
            try:
                await self.submit(command)
            except Stopped, CommandFailed:
                raise
            except ReplicaError as error:
                logger.warning(
                    "waiting for the cluster: %s", str(error).partition("; ")[2] or error
                )
                await asyncio.sleep(self.limits.election_timeout)
            else:
                return

    async def look[T](self, query: Callable[[Store], Answer[T]]) -> T:
        """Query this member's store, however long a snapshot keeps it busy."""
        while True:
            try:
                return await self.replica.read(query, stale=True)
            except Stopped:
                raise
            except NotApplied:
                await asyncio.sleep(self.limits.election_timeout)

    async def check_space(self, size: int) -> None:
        """Refuse a request that would exceed the quota or the disk. Only the quota stops others."""
        # `apply` would refuse it too, but only after it has taken room in every log.
        if self.summary.alarms:
            is_active: bool = await self.replica.read(lambda store: bool(store.alarms))
            if is_active:  # it may have been disarmed at another member
                raise EtcdError(Error.NO_SPACE)
        if self.summary.size + size > self.limits.quota_bytes:
            logger.warning("the quota is used up: delete keys, compact, and disarm the alarm")
            with suppress(ReplicaError):
                await self.submit(commands.SetAlarm(self.id, is_active=True))
            raise EtcdError(Error.NO_SPACE)
        if size > self._disk.room:  # what is known may be from before a defragmentation
            await self._disk.measure()
        if size > self._disk.room:
            raise EtcdError(Error.NO_SPACE)

    async def watch_disk(self) -> None:
        """Keep `is_short_of_space` up to date, forever."""
        asked: set[int] = set()
        while True:
            await self._disk.measure()
            was_short = self.is_short_of_space
            self.is_short_of_space = self._disk.room < self.limits.request_bytes
            if self.is_short_of_space and not was_short:
                logger.warning(FULL_DISK)
                asked.clear()
            # A follower can lag, but a leader would stop. It asks each peer once: all may be short.
            if self.is_short_of_space and self.leader == self.id:
                status = self.replica.status()
                if others := set(status.voters) - {self.id, *status.unreachable, *asked}:
                    asked.add(min(others))
                    with suppress(ReplicaError, ValueError):
                        await self.replica.transfer_leadership(min(others))
            await asyncio.sleep(_DISK_PAUSE)
