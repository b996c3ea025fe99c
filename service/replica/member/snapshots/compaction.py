"""Takes snapshots, compacts the log, and restores snapshots.

The log names a snapshot only once the comparison has confirmed its state. Until then no peer can
get the file, and the next start deletes it. So the state of a node that differs never spreads.

A quarantined node sends no snapshot, so it needs no confirmation. But it compacts one interval
late: until then, a restart can still repair it, and it can pass its entries on.

An idle node takes a snapshot, so that a kill leaves no command for other code to replay. It does
so after an election timeout without commands, unless it is quarantined or differs from a peer. Such
snapshots take at most 1 % of its time.
"""

import asyncio
import time
from collections.abc import Callable
from contextlib import ExitStack, closing
from dataclasses import dataclass
from functools import partial

from ionian.impl.host import RaftHost
from ionian.impl.host.events import Compact, Event
from ionian.service.replica.disk import snapshots
from ionian.service.replica.disk.log import Log
from ionian.service.replica.disk.snapshots import SnapshotReader, SnapshotWriter
from ionian.service.replica.errors import DiskError, NoDescriptor, NoSpace
from ionian.service.replica.machine.applier import Applier, Steps
from ionian.service.replica.machine.long_work import LongWork
from ionian.service.replica.machine.lookahead import Unread
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.member.snapshots.other_code import last_command
from ionian.service.replica.member.snapshots.staggering import Turn
from ionian.service.replica.system.current import system
from ionian.service.replica.tasks import Tasks, closed_in_thread, in_thread, logger

_PAUSE = 0.2
"""Seconds before the next attempt, while the process has no free descriptor."""
_REST_FACTOR = 100
"""An idle snapshot begins at least so many times the last snapshot's duration after that began."""


@dataclass(frozen=True)
class _Taken:
    """A snapshot whose file is durable."""

    index: int
    name: str
    lineage: object
    applied_bytes: int


@dataclass(frozen=True)
class Hooks:
    """The node's callbacks for the snapshot machine."""

    wake: Callable[[], None]
    """Schedules a call of `proceed`."""
    restored: Callable[[], None]
    """Called when the object has been restored from a snapshot."""
    happen: Callable[[Event], object]
    is_awaited: Callable[[int], bool]
    """Whether a follower still needs entries up to an index. They then stay for one more interval;
    otherwise each compaction would send the slowest follower a snapshot."""
    confirms: Callable[[int], bool]
    is_in_doubt: Callable[[], bool]
    """Whether the node is quarantined, and no comparison has cleared it."""
    has_healthy_leader: Callable[[], bool]
    stays_out: Callable[[], bool]
    """Whether the node is quarantined, cleared or not. It leaves only with a confirmed snapshot."""


class SnapshotMachine:
    """The host's state machine: a proxy for the user's object that handles only snapshots.

    The host expects each call to return at once, but the object may be slow and large. So a
    snapshot is only the name of a file here, and the driver gives the commands to the applier.
    """

    def __init__(
        self, log: Log, applier: Applier, tasks: Tasks, turn: Turn, least: int, hooks: Hooks
    ) -> None:
        self.failure: Exception | None = None
        """Why the last snapshot failed."""
        self.failed_index = 0
        self.compacted_at: float | None = None
        self.needs_turn = True
        self._seen_commands = self._seen_index = 0
        self._idle_at = self._seconds = 0.0
        self._timed_at = system().monotonic()
        """When the last snapshot began, which took `_seconds`; at first, when the node started."""
        self._hooks = hooks
        self._turn = turn
        self._demanded = 0
        self._log = log
        self._applier = applier
        self._tasks = tasks
        self._least = least
        self._interval = least
        """At least the last snapshot's size, so a large state is not written over and over."""
        self._began_at = self._log_began_at = 0
        """The applier's `applied_bytes` at the last snapshot, and at the last one in the log."""
        self._is_put_off = False
        self._taking: asyncio.Task[None] | None = None
        self._taken: _Taken | None = None
        self._cleaned_index = log.snapshot_index
        self._restores = 0
        """The queued and running restores. Their files must not be deleted."""

    def apply(self, command: bytes) -> None:
        """Do nothing. The host leaves out empty entries, so the driver queues all by itself."""

    def demand(self, index: int) -> None:
        """Take a snapshot at this index or a later one, however short the log is."""
        self._demanded = max(self._demanded, index)

    def beat(self, patience: float) -> None:
        """Demand a snapshot once no command has come for `patience` seconds."""
        now = system().monotonic()
        commands = self._applier.sessions.applied_commands
        index = self._applier.applied_index
        if commands != self._seen_commands:
            self._seen_commands = commands
            self._idle_at = now + patience
        rest = _REST_FACTOR * max(self._seconds, self._applier.sessions.snapshot_seconds)
        is_idle = now >= max(self._idle_at, self._timed_at + rest) and not self.is_taking
        if is_idle and index != self._seen_index and not self._hooks.is_awaited(index):
            self._seen_index = index
            self.demand(min(last_command(self._log), index))

    @property
    def is_taking(self) -> bool:
        """Whether a snapshot is being written."""
        return self._taking is not None and not self._is_put_off

    @property
    def waits(self) -> bool:
        """Whether a snapshot is written, and waits for its compaction."""
        return self._taken is not None

    def snapshot(self) -> bytes:
        """The name of the snapshot that waits for its compaction."""
        assert self._taken is not None, "only `proceed` compacts"
        return self._taken.name.encode()

    # --- Restoring

    def restore(self, data: bytes) -> None:
        """Queue the restoring of the file with this name."""
        self._restores += 1
        sessions = self._applier.sessions
        unread = Unread(partial(self._read, data.decode(), sessions.baseline_in))
        self._applier.lookahead.unread.append(unread)
        restoring = partial(self._read, data.decode(), sessions.restore)
        self._applier.lend(restoring, vital=True)
        self._applier.then(partial(self._restored, unread, restoring))

    def _read[T](self, name: str, read: Callable[[SnapshotReader, int], T]) -> T:
        index = snapshots.index_in(name)
        assert index is not None, "the name was checked before the log took it"
        with closing(self._open(name)) as reader:
            self._interval = max(self._least, reader.size)
            return read(reader, index)

    def _open(self, name: str) -> SnapshotReader:
        """The object cannot continue without this file, so its thread waits for a descriptor."""
        while True:
            try:
                return snapshots.reader_in(self._log.folder, name)
            except NoDescriptor:
                if self._tasks.is_closed:
                    raise
                time.sleep(_PAUSE)

    def _restored(self, unread: Unread, restoring: Callable[[], None]) -> Steps:
        sessions = self._applier.sessions
        reading = sessions.reading
        self._applier.lookahead.pass_snapshot(unread, reading.named_forms.baseline)
        while not (yield from reading.defaults.wait()) or sessions.has_restored_too_early():
            again = LongWork(restoring)
            yield again
            again.result()
        self._restores -= 1
        self._hooks.restored()
        self._applier.announce(self._applier.applied_index, is_restored=True)

    # --- Taking

    def proceed(self, host: RaftHost) -> None:
        """Take the next step, between two writes."""
        durable = self._log.snapshot_index
        if durable > self._cleaned_index and not self._restores:
            self._cleaned_index = durable
            self.compacted_at = system().monotonic()
            removing = partial(snapshots.remove_before, self._log.folder, durable)
            self._tasks.spawn(in_thread(removing))
        is_due = self._applier.applied_bytes - self._began_at >= self._interval or self._is_put_off
        is_demanded = self._log.storage.first_index() <= self._demanded <= host.applied_index
        is_due = is_due or (is_demanded and not self._hooks.is_in_doubt())
        if self._taken is not None:
            self._compact(host, self._taken, is_due)
        elif self._taking is not None:
            return
        elif not is_due:
            self._turn.give_back()
        elif not self.needs_turn or self._turn.take():
            self._began_at = self._applier.applied_bytes
            self._is_put_off = False
            self._taking = self._tasks.spawn(self._take_in_turn(host))

    def _compact(self, host: RaftHost, taken: _Taken, is_due: bool) -> None:
        if taken.index <= self._log.snapshot_index:  # the leader's snapshot has overtaken it
            self._taken = None
        elif taken.lineage is not self._applier.sessions.digests.lineage:
            self._taken = None  # it has a digest that this node has given up
        elif not self._restores and self._may_compact(taken.index, is_due):
            self._hooks.happen(Compact(host.id, taken.index, self.snapshot()))
            self._log_began_at = taken.applied_bytes
            self._taken = None

    def _may_compact(self, index: int, is_due: bool) -> bool:
        hooks = self._hooks
        is_long = self._applier.applied_bytes - self._log_began_at >= 2 * self._interval
        # Without such a leader the log does not grow, and a healthy voter may need all of it.
        if is_long and hooks.stays_out() and hooks.has_healthy_leader():
            return True
        if hooks.is_in_doubt():
            return False
        return hooks.confirms(index) and (is_due or not hooks.is_awaited(index))

    async def _take_in_turn(self, host: RaftHost) -> None:
        self._timed_at = system().monotonic()
        try:
            await self._take(host)
            self._seconds = system().monotonic() - self._timed_at
        except NoDescriptor as error:
            if not isinstance(self.failure, NoDescriptor):
                logger.warning("node %d: a snapshot is postponed: %s", host.id, error)
            self.failure = error
            self._is_put_off = True
            self._turn.give_back()
            await asyncio.sleep(_PAUSE)
        # The node answers again only when it has applied what has gathered meanwhile.
        self._applier.then(self._end_turn)
        self._hooks.wake()

    def _end_turn(self) -> None:
        self._taking = None
        self._turn.give_back()
        self._hooks.wake()

    async def _take(self, host: RaftHost) -> None:
        index = host.applied_index  # the applier is exactly there when `begin` has its turn
        if index < self._log.storage.first_index():
            return
        name = snapshots.new_name(index)
        async with closed_in_thread() as opened:
            writing = _Writing(self._applier.sessions, self._log, name, opened)
            try:
                await self._applier.lend(writing.begin, vital=False)
                await in_thread(writing.finish)
            except NoSpace as error:
                self._fail(error, index)
                logger.warning("node %d: no snapshot was taken: %s", host.id, error)
                return
            except DiskError:
                raise
            except Exception as error:
                self._fail(error, index)
                # All nodes would fail alike. The log still holds everything, so they continue.
                logger.exception("node %d: snapshot() failed, so the log keeps growing", host.id)
                return
        self.failure = None
        self._interval = max(self._least, writing.size)
        self._taken = _Taken(index, name, writing.lineage, self._began_at)
        logger.info("node %d: wrote %s, %d bytes", host.id, name, writing.size)

    def _fail(self, error: Exception, index: int) -> None:
        """A demand for a later snapshot stays: deletions since then may have made it fit."""
        self.failure = error
        self.failed_index = index
        if self._demanded <= index:
            self._demanded = 0


class _Writing:
    """A snapshot's file. Both steps run in threads, and only the first needs the object."""

    _writer: SnapshotWriter
    lineage: object

    def __init__(self, sessions: Sessions, log: Log, name: str, opened: ExitStack) -> None:
        self._sessions = sessions
        # The log still holds everything, so a snapshot that does not fit need not stop the node.
        self._open = partial(snapshots.writer_in, log.folder, name, opened, is_optional=True)
        self.size = 0

    def begin(self) -> None:
        self._writer = self._open()
        self.lineage = self._sessions.digests.lineage
        self._parts = self._sessions.snapshot()
        if not self._parts.is_copy:
            self._writer.add(self._parts)

    def finish(self) -> None:
        self._writer.add(self._parts)
        self._writer.finish()
        self.size = self._writer.size
