"""Sends and receives the files of snapshots.

Each attempt has its own connection and its own file, and begins with the first part. So no state
outlives a failed attempt. However an attempt ends, the leader is told (requirement 8 of the
caller's contract).
"""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import ExitStack, closing
from dataclasses import dataclass, field
from functools import partial
from itertools import count

from ionian.impl.host.events import ReportSnapshot
from ionian.impl.raft import Snapshot
from ionian.impl.raft.messages import InstallSnapshot
from ionian.impl.runtime.message_frames import MessageFrame, Offer, from_message, offered
from ionian.service.replica.disk.log import Log
from ionian.service.replica.disk.snapshots import (
    SnapshotReader,
    SnapshotWriter,
    index_in,
    reader_in,
    writer_in,
)
from ionian.service.replica.errors import DamagedFile, NoDescriptor, NoSpace
from ionian.service.replica.network.connection import BadPeer, Connection
from ionian.service.replica.network.frames import Frame, GiveSnapshot, Part, Stored
from ionian.service.replica.system.current import system
from ionian.service.replica.tasks import Tasks, closed_in_thread, in_thread, logger


@dataclass(kw_only=True)
class Transfers:
    """The transfers of one node. One fails after `patience` seconds of silence."""

    id: int
    log: Log
    tasks: Tasks
    patience: float
    dial: Callable[[int], Awaitable[Connection]]
    report: Callable[[ReportSnapshot], None]
    deliver: Callable[[InstallSnapshot], None]
    fetched: Callable[[GiveSnapshot], None]
    receiving: int = 0
    """The number of snapshots that are arriving."""
    _sending: dict[int, asyncio.Task[None]] = field(default_factory=dict)
    _failing: set[int] = field(default_factory=set)

    def send(self, message: InstallSnapshot) -> None:
        """Begin a transfer. It replaces an earlier one to the same follower."""
        earlier = self._sending.get(message.receiver)
        if earlier is not None:
            earlier.cancel()
        attempt = self._attempt(message.receiver, from_message(message), message.snapshot)
        self._sending[message.receiver] = self.tasks.spawn(attempt)

    def give(self, peer: int, snapshot: Snapshot) -> None:
        """Begin a transfer that a peer has asked for, unless it is getting one already."""
        if peer not in self._sending or self._sending[peer].done():
            head = GiveSnapshot(snapshot.last_index, snapshot.state)
            self._sending[peer] = self.tasks.spawn(self._attempt(peer, head, snapshot))

    def abort(self) -> None:
        """End the transfers that this node has begun."""
        for peer, sending in self._sending.items():
            if sending.cancel():
                self.report(ReportSnapshot(self.id, peer, delivered=False))

    async def _attempt(self, peer: int, head: Frame, snapshot: Snapshot) -> None:
        try:
            size = await self._send_file(peer, head, snapshot)
        except (OSError, NoDescriptor) as error:
            if peer not in self._failing:  # the leader tries again at each heartbeat
                self._failing.add(peer)
                reason = str(error) or "no answer in time"
                logger.warning("node %d: no snapshot reached node %d: %s", self.id, peer, reason)
            self.report(ReportSnapshot(self.id, peer, delivered=False))
        else:
            self._failing.discard(peer)
            logger.info("node %d: sent node %d a snapshot of %d bytes", self.id, peer, size)
            self.report(ReportSnapshot(self.id, peer, delivered=True))

    async def _send_file(self, peer: int, head: Frame, snapshot: Snapshot) -> int:
        with closing(await self.dial(peer)) as connection:
            async with closed_in_thread() as opened:
                reader = await in_thread(partial(self._open, snapshot, opened))
                await self._stream(connection, head, reader)
        return reader.size

    def _open(self, snapshot: Snapshot, opened: ExitStack) -> SnapshotReader:
        try:
            reader = reader_in(self.log.folder, snapshot.state.decode())
        except DamagedFile:
            if self.log.snapshot_index > snapshot.last_index:
                raise FileNotFoundError("a later snapshot has replaced it") from None
            raise
        return opened.enter_context(closing(reader))

    async def _stream(self, to: Connection, head: Frame, reader: SnapshotReader) -> None:
        to.send(head)
        parts = iter(reader)
        for number in count():
            data = await in_thread(lambda: next(parts, b""))
            to.send(Part(number, data))
            await to.receive_slowly(Stored, self.patience)
            if not data:
                return

    async def receive(self, peer: int, connection: Connection) -> None:
        """Store a snapshot. Raft hears of it only when its file is whole and durable."""
        head: MessageFrame | GiveSnapshot
        head = await connection.receive(Offer, self.patience, GiveSnapshot)
        if isinstance(head, GiveSnapshot):
            await self._receive_file(connection, head.index, head.name)
            self.fetched(head)
        else:
            message = offered(head, peer, self.id)
            snapshot = message.snapshot
            await self._receive_file(connection, snapshot.last_index, snapshot.state)
            self.deliver(message)
        connection.send(Stored())

    async def _receive_file(self, connection: Connection, index: int, state: bytes) -> None:
        name = state.decode("latin-1")
        if index_in(name) != index:
            raise BadPeer(f"a snapshot has the invalid name {name!a:.80}")
        self.receiving += 1
        try:
            async with closed_in_thread() as opened:
                begin = partial(writer_in, self.log.folder, name, opened, is_optional=True)
                await self._store(connection, await in_thread(begin))
        except NoSpace as error:
            self.log.full_at = system().monotonic()
            await asyncio.sleep(self.patience)  # else the sender would try again at once
            raise ConnectionError(str(error)) from error
        except NoDescriptor as error:
            raise ConnectionError(str(error)) from error
        finally:
            self.receiving -= 1

    async def _store(self, connection: Connection, writer: SnapshotWriter) -> None:
        for number in count():
            part = await connection.receive_slowly(Part, self.patience)
            if part.number != number:
                raise BadPeer(f"expected part {number} of a snapshot, got {part.number}")
            if not part.data:
                break
            await in_thread(partial(writer.add, [part.data]))
            connection.send(Stored())
        await in_thread(writer.finish)
