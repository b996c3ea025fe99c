"""Takes snapshots, cuts the log behind them, and restores them."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from impl.host import RaftHost
from impl.host.events import Compact
from impl.runtime.disk import snapshots
from impl.runtime.disk.files import Folder
from impl.runtime.disk.log import Log
from impl.runtime.disk.snapshots import SnapshotReader, SnapshotWriter
from impl.runtime.errors import DiskError
from impl.runtime.machine.applier import Applier
from impl.runtime.machine.sessions import Sessions
from impl.runtime.tasks import Tasks, in_thread, logger


@dataclass(frozen=True)
class _Taken:
    """A snapshot whose file is durable."""

    index: int
    name: str


class Compaction:
    """The state machine as the host sees it: a queue of entries, and snapshots that are names."""

    def __init__(self, log: Log, applier: Applier, tasks: Tasks, snapshot_bytes: int) -> None:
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
        """Queue a committed entry."""
        self._applier.add(command)

    def snapshot(self) -> bytes:
        """The name of the snapshot that waits for its compaction."""
        assert self._taken is not None, "only `proceed` compacts"
        return self._taken.name.encode()

    def restore(self, data: bytes) -> None:
        """Queue the restoring of the file with this name."""
        sessions = self._applier.sessions
        reader = SnapshotReader(self._log.folder.path / data.decode())
        self._interval = max(self._snapshot_bytes, reader.size)
        restoring = self._applier.lend(partial(sessions.restore, reader), vital=True)
        restoring.add_done_callback(lambda _: reader.close())
        self._applier.then(sessions.answer_restored)
        self._applier.then(self._applier.announce)

    def proceed(self, host: RaftHost, is_awaited: Callable[[int], bool]) -> None:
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
        taken = self._taken
        if taken is not None:
            if taken.index <= durable:  # the leader's snapshot has overtaken it
                self._taken = None
            elif is_due or not is_awaited(taken.index):
                host.handle(Compact(host.id, taken.index, self.snapshot()))
                self._taken = None
        elif is_due and (self._taking is None or self._taking.done()):
            self._began_at = self._applier.applied_bytes
            self._taking = self._tasks.spawn(self._take(host))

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
            except Exception:
                # All nodes would fail alike. The log still holds everything, so they go on.
                logger.exception("node %d: snapshot() failed, so the log keeps growing", host.id)
                return
            await in_thread(writer.finish)
        self._interval = max(self._snapshot_bytes, writer.size)
        self._taken = _Taken(index, name)
        logger.info("node %d: wrote %s, %d bytes", host.id, name, writer.size)


def write_backup(sessions: Sessions, path: Path) -> None:
    """Write the object's state to a durable file. An error here does not concern the log."""
    with (
        closing(Folder(path.parent)) as folder,
        closing(SnapshotWriter(folder, path.name, snapshots.BACKUP)) as writer,
    ):
        writer.add(sessions.backup())
        writer.finish()
