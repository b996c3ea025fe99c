"""The file `raft-log`: the roster, the term, the vote, the snapshot's name and the entries.

Each record is a MessagePack list of changes. The first record holds the whole state at the time
when the file was made. A node reads from a copy in memory.
"""

import math
from collections.abc import Sized

from msgspec import DecodeError, Struct, msgpack

from ionian.impl.host.raft_host import Write
from ionian.impl.raft import Entries, HardState, MemoryStorage, Snapshot, StorageError
from ionian.service.replica.disk import records
from ionian.service.replica.disk.files import File, Folder
from ionian.service.replica.errors import NoDescriptor
from ionian.service.replica.formats import FIRST, SECOND_ENTRY, needed_for
from ionian.service.replica.roster import Roster
from ionian.service.replica.tasks import logger

NAME = "raft-log"
_KIND = b"IONIANLG"
_RESERVE = 1 << 16
"""Zeros that are written ahead of small records. A sync is faster if the file does not grow."""
_ENTRY_OVERHEAD = 16


class _SetRoster(Struct, tag=1, array_like=True):
    roster: Roster


class _SetVote(Struct, tag=2, array_like=True):
    term: int
    voted_for: int | None


class _SetSnapshot(Struct, tag=3, array_like=True):
    index: int
    term: int
    data: bytes


class _Append(Struct, tag=4, array_like=True):
    first_index: int
    terms: list[int]
    commands: list[bytes]


type _Change = _SetRoster | _SetVote | _SetSnapshot | _Append
_decode = msgpack.Decoder(list[_Change]).decode


class Log:
    """The host's `Disk`. The constructor only reads; call `repair` before the first write.

    Another thread may call `flush`. During that call, only `storage` may be used, for reading.
    """

    def __init__(self, folder: Folder) -> None:
        self.folder = folder
        self.storage = MemoryStorage()
        self.roster: Roster | None = None
        """The durable roster; None in a new folder."""
        self.snapshot_index = 0
        """The durable snapshot's index. After a compaction, `storage` is ahead until a sync."""
        self.torn_at: int | None = None
        """Where an unfinished write began, if the file was found with one."""
        self.full_at = -math.inf
        """When the disk last had no room for a leader's entries or snapshot."""
        self._admitted = [0, 0]
        """The bytes that `admits` has let pass between the last two syncs, and since."""
        self._queue: list[_Change] = []
        self._flushed = False
        self._file: File | None = None
        self._salt = self._end = self._reserved = 0
        self._last_record = b""
        self._version = self._needed_version = FIRST
        if NAME in folder.names():
            self._read()

    def _read(self) -> None:
        path = self.folder.path / NAME
        data = self.folder.read(NAME)
        salt = self._salt = records.read_preamble(data, _KIND, path)
        self._version = records.version_in(data)
        offset = records.PREAMBLE_SIZE
        while True:
            size = records.size_of(data[offset : offset + records.HEADER_SIZE], salt, offset)
            record = data[offset : offset + size]
            payload = records.payload_of(record, salt, offset)
            if payload is None:
                break
            try:
                self._show(_decode(payload))
            except (DecodeError, StorageError) as error:
                raise records.damaged(path, offset) from error
            self._last_record = record
            offset += size
        # The first record was synced before the file got its name, so it is never torn.
        if self.roster is None or not records.is_torn(data, salt, offset):
            raise records.damaged(path, offset)
        if any(data[offset:]):
            self.torn_at = offset
        self._end = self._reserved = offset
        stored = self.storage.entries(self.storage.first_index(), self.storage.last_index())
        self._needed_version = max([self._version, *map(needed_for, stored.commands)])

    def repair(self) -> None:
        """Truncate a torn write, and sync what was read."""
        if self.roster is None:
            return
        if self.torn_at is not None:
            path = self.folder.path / NAME
            logger.warning("%s: dropping a seemingly torn write at byte %d", path, self.torn_at)
        self._file = File(self.folder, NAME, new=False)
        # After a failed sync, the system may show this record, and yet never write it.
        self._file.write(self._last_record, self._end - len(self._last_record))
        self._last_record = b""
        self._file.truncate(self._end)
        self._file.sync()
        self.folder.sync()

    def admits(self, entries: Entries) -> bool:
        """Whether the disk has room for these entries, beside those that may still be unwritten."""
        size = sum(map(len, entries.commands)) + _ENTRY_OVERHEAD * (len(entries.commands) + 4)
        needed = size + sum(self._admitted)
        is_reserved = self._end + needed <= self._reserved
        folder = self.folder
        if is_reserved or needed + 2 * _RESERVE <= folder.calls.free_bytes(folder.descriptor):
            self._admitted[1] += size
            self.full_at = -math.inf
            return True
        if not self._queue:  # all is written by the time that the leader repeats these
            self._admitted = [0, 0]
        self.full_at = folder.system.monotonic()
        return False

    def write(self, write: Write | Roster, /) -> None:
        """Queue a write. The file of a snapshot must be durable already."""
        if type(write) is Snapshot:  # it replaces all entries
            self._queue = [change for change in self._queue if type(change) is not _Append]
        elif type(write) is Entries:
            for entry in write.commands:
                if entry >= SECOND_ENTRY:
                    self._needed_version = max(self._needed_version, needed_for(entry))
        self._queue.append(_change(write))

    def require(self, version: int) -> None:
        """Queue a change of the file's version, so that releases without it refuse the folder."""
        if version > self._needed_version and self.roster is not None:
            self._needed_version = version
            self._queue.insert(0, _SetRoster(self.roster))  # any write replaces the file

    @property
    def unsynced(self) -> Sized:
        """What is not durable yet: the queue, and the snapshot of a compaction."""
        return [self.storage.snapshot(), *self._queue] if self._is_compacted() else self._queue

    def _is_compacted(self) -> bool:
        return self.storage.first_index() > self.snapshot_index + 1

    def flush(self) -> None:
        """Make the queue durable, all or nothing. This waits for the disk."""
        is_outgrown = self._version < self._needed_version or self._is_compacted()
        if self._file is None or is_outgrown or _SetSnapshot in map(type, self._queue):
            self._replace_file()
        else:
            self._append(self._file, self._queue)
        self._flushed = True

    def sync(self) -> None:
        """Return when the queue is durable, and `storage` shows it."""
        if not self.unsynced:
            return
        if not self._flushed:
            self.flush()
        self._show(self._queue)
        self._queue = []
        self._flushed = False
        self._admitted = [self._admitted[1], 0]

    def crash(self, surviving: int, /) -> None:
        """Drop the queue."""
        self._queue = []

    def trim(self) -> None:
        """Release the preallocated space."""
        if self._file is not None:
            self._file.truncate(self._end)
            self._reserved = self._end

    def close(self) -> None:
        """Close the file, without writing."""
        if self._file is not None:
            self._file.close()
            self._file = None

    def _append(self, file: File, changes: list[_Change]) -> None:
        record = records.record(msgpack.encode(changes), self._salt, self._end)
        end = self._end + len(record)
        if end > self._reserved and len(record) < _RESERVE // 2:
            record += bytes(_RESERVE)
            self._reserved = end + _RESERVE
        file.write(record, self._end)
        file.sync()
        self._end = end

    def _replace_file(self) -> None:
        storage = self.storage
        state: list[Write | Roster | None] = [self.roster, storage.hard_state()]
        if _SetSnapshot not in map(type, self._queue):
            state.append(storage.snapshot())
            state.append(storage.entries(storage.first_index(), storage.last_index()))
        changes = [_change(part) for part in state if part is not None] + self._queue
        try:
            file = File(self.folder, NAME, new=True)
        except NoDescriptor:
            if self._file is None:
                raise
            self._append(self._file, changes)  # the next compaction shortens the file
            self._version = self._needed_version  # and names its version
            return
        self.close()
        self._file = file
        self._salt = self.folder.system.random.getrandbits(32)
        self._version = self._needed_version
        data = records.preamble(_KIND, self._salt, self._version)
        data += records.record(msgpack.encode(changes), self._salt, len(data))
        file.write(data, 0)
        file.publish()
        self._end = self._reserved = len(data)

    def _show(self, changes: list[_Change]) -> None:
        for change in changes:
            if isinstance(change, _Append):
                self.storage.append(Entries(change.first_index, change.terms, change.commands))
            elif isinstance(change, _SetVote):
                self.storage.set_hard_state(HardState(change.term, change.voted_for))
            elif isinstance(change, _SetSnapshot):
                self.storage.restore(Snapshot(change.index, change.term, change.data))
            else:
                self.roster = change.roster
        self.snapshot_index = self.storage.first_index() - 1


def _change(write: Write | Roster) -> _Change:
    if isinstance(write, Entries):
        return _Append(write.first_index, write.terms, write.commands)
    if isinstance(write, HardState):
        return _SetVote(write.current_term, write.voted_for)
    if isinstance(write, Snapshot):
        return _SetSnapshot(write.last_index, write.last_term, write.data)
    return _SetRoster(write)
