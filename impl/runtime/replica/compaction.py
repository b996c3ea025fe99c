"""Takes snapshots, cuts the log behind them, and restores them.

The log names a snapshot only once the comparison has confirmed its state. Until then no peer can
get the file, and the next start deletes it. So the state of a node that differs never spreads.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass
from functools import partial

from impl.host import RaftHost
from impl.host.events import Compact
from impl.runtime.disk import snapshots
from impl.runtime.disk.log import Log
from impl.runtime.disk.snapshots import SnapshotReader, SnapshotWriter
from impl.runtime.errors import DiskError
from impl.runtime.machine.applier import Applier
from impl.runtime.tasks import Tasks, in_thread, logger


@dataclass(frozen=True)
class _Taken:
    """A snapshot whose file is durable."""

    index: int
    name: str


class Compaction:
    """The state machine as the host sees it: its snapshots are names.

    `wake` must have `proceed` called. `restored` is called when the object has a snapshot's state.
    """

    def __init__(
        self,
        log: Log,
        applier: Applier,
        tasks: Tasks,
        snapshot_bytes: int,
        wake: Callable[[], None],
        restored: Callable[[], None],
    ) -> None:
        self.failure: Exception | None = None
        """The error of the last `snapshot()` that failed."""
        self._wake = wake
        self._restored = restored
        self._demanded = 0
        self._log = log
        self._applier = applier
        self._tasks = tasks
        self._snapshot_bytes = snapshot_bytes
        self._interval = snapshot_bytes
        """At least the last snapshot's size, so a large state is not written over and over."""
        self._began_at = 0
        self._taking: asyncio.Task[None] | None = None
        self._taken: _Taken | None = None
        self._cleaned_index = log.snapshot_index

    def apply(self, command: bytes) -> None:
        """Do nothing. The host leaves out empty entries, so the driver queues all by itself."""

    def demand(self, index: int) -> None:
        """Take a snapshot at this index or a later one, however short the log is."""
        self._demanded = max(self._demanded, index)

    @property
    def waits(self) -> bool:
        """Whether a snapshot is written, and waits for its compaction."""
        return self._taken is not None

    def snapshot(self) -> bytes:
        """The name of the snapshot that waits for its compaction."""
        assert self._taken is not None, "only `proceed` compacts"
        return self._taken.name.encode()

    def restore(self, data: bytes) -> None:
        """Queue the restoring of the file with this name."""
        sessions = self._applier.sessions
        name = data.decode()
        reader = SnapshotReader(self._log.folder.path / name)
        index = snapshots.index_in(name)
        assert index is not None, "the name was checked before the log took it"
        self._interval = max(self._snapshot_bytes, reader.size)
        restoring = self._applier.lend(partial(sessions.restore, reader, index), vital=True)
        restoring.add_done_callback(lambda _: reader.close())
        self._applier.then(self._restored)
        self._applier.then(self._applier.announce)

    def proceed(
        self, host: RaftHost, is_awaited: Callable[[int], bool], confirms: Callable[[int], bool]
    ) -> None:
        """Take the next step, between two writes.

        `is_awaited` says whether a follower still needs entries up to an index. They stay for one
        more interval then; otherwise each compaction would send the slowest follower a snapshot.
        """
        durable = self._log.snapshot_index
        if durable > self._cleaned_index:
            self._cleaned_index = durable
            self._tasks.spawn(
                in_thread(partial(snapshots.remove_before, self._log.folder, durable))
            )
        is_due = self._applier.applied_bytes - self._began_at >= self._interval
        is_due = is_due or self._log.storage.first_index() <= self._demanded <= host.applied_index
        taken = self._taken
        if taken is not None:
            if taken.index <= durable:  # the leader's snapshot has overtaken it
                self._taken = None
            elif confirms(taken.index) and (is_due or not is_awaited(taken.index)):
                host.handle(Compact(host.id, taken.index, self.snapshot()))
                self._taken = None
        elif is_due and (self._taking is None or self._taking.done()):
            self._began_at = self._applier.applied_bytes
            self._taking = self._tasks.spawn(self._take(host))
            self._taking.add_done_callback(lambda _: self._wake())

    async def _take(self, host: RaftHost) -> None:
        index = host.applied_index  # the applier is exactly there when `write` has its turn
        if index < self._log.storage.first_index():
            return
        name = snapshots.new_name(index)
        with closing(SnapshotWriter(self._log.folder, name)) as writer:

            def write() -> None:
                writer.add(self._applier.sessions.snapshot())

            try:
                await self._applier.lend(write, vital=False)
            except DiskError:
                raise
            except Exception as error:
                self.failure = error
                self._demanded = 0
                # All nodes would fail alike. The log still holds everything, so they go on.
                logger.exception("node %d: snapshot() failed, so the log keeps growing", host.id)
                return
            await in_thread(writer.finish)
        self._interval = max(self._snapshot_bytes, writer.size)
        self._taken = _Taken(index, name)
        logger.info("node %d: wrote %s, %d bytes", host.id, name, writer.size)
