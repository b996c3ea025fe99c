"""Sends and receives the files of snapshots.

Each attempt has its own connection and its own file, and begins with the first part. So no state
outlives a failed attempt. However an attempt ends, the leader is told (duty 8).
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import closing
from functools import partial
from itertools import count

from impl.host.events import ReportSnapshot
from impl.raft import Snapshot
from impl.raft.messages import InstallSnapshot
from impl.runtime.disk.log import Log
from impl.runtime.disk.snapshots import SnapshotReader, SnapshotWriter, index_in
from impl.runtime.network.connection import BadPeer, Connection
from impl.runtime.network.frames import Offer, Part, Stored
from impl.runtime.tasks import Tasks, in_thread, logger


class Transfers:
    """The transfers of one node. Each step of one may take `patience` seconds."""

    def __init__(
        self,
        node: int,
        log: Log,
        tasks: Tasks,
        patience: float,
        dial: Callable[[int], Awaitable[Connection]],
        report: Callable[[ReportSnapshot], None],
        deliver: Callable[[InstallSnapshot], None],
    ) -> None:
        self._id = node
        self._log = log
        self._tasks = tasks
        self._patience = patience
        self._dial = dial
        self._report = report
        self._deliver = deliver
        self._sending: dict[int, asyncio.Task[None]] = {}

    def send(self, message: InstallSnapshot) -> None:
        """Begin a transfer. It replaces an earlier one to the same follower."""
        earlier = self._sending.get(message.receiver)
        if earlier is not None:
            earlier.cancel()
        reader = SnapshotReader(self._log.folder.path / message.snapshot.state.decode())
        task = self._sending[message.receiver] = self._tasks.spawn(self._attempt(message, reader))
        task.add_done_callback(lambda _: reader.close())

    async def _attempt(self, message: InstallSnapshot, reader: SnapshotReader) -> None:
        peer = message.receiver
        try:
            with closing(await self._dial(peer)) as connection:
                await self._stream(connection, message, reader)
        except OSError as error:
            logger.debug("node %d: no snapshot reached node %d: %r", self._id, peer, error)
            self._report(ReportSnapshot(self._id, peer, delivered=False))
        else:
            logger.info("node %d: sent node %d a snapshot of %d bytes", self._id, peer, reader.size)
            self._report(ReportSnapshot(self._id, peer, delivered=True))

    async def _stream(self, to: Connection, m: InstallSnapshot, reader: SnapshotReader) -> None:
        snapshot = m.snapshot
        to.send(Offer(m.term, snapshot.last_index, snapshot.last_term, snapshot.data, m.read_round))
        parts = iter(reader)
        for number in count():
            data = await in_thread(lambda: next(parts, b""))
            to.send(Part(number, data))
            await to.receive(Stored, self._patience)
            if not data:
                return

    async def receive(self, peer: int, connection: Connection) -> None:
        """Store a snapshot. Raft hears of it only when its file is whole and durable."""
        offer = await connection.receive(Offer, self._patience)
        snapshot = Snapshot(offer.last_index, offer.last_term, offer.data)
        name = snapshot.state.decode("latin-1")
        if index_in(name) != snapshot.last_index:
            raise BadPeer(f"a snapshot has the invalid name {name!a:.80}")
        with closing(SnapshotWriter(self._log.folder, name)) as writer:
            for number in count():
                part = await connection.receive(Part, self._patience)
                if part.number != number:
                    raise BadPeer(f"expected part {number} of a snapshot, got {part.number}")
                if not part.data:
                    break
                connection.send(Stored())
                await in_thread(partial(writer.add, [part.data]))
            await in_thread(writer.finish)
        self._deliver(InstallSnapshot(offer.term, peer, self._id, snapshot, offer.read_round))
        connection.send(Stored())
