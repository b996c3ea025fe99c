"""Files of snapshots and backups. They are written, read and sent in parts, never as a whole.

The first record is the file's label, each later one is a part, and an empty one is the end.
A snapshot's label is its file's name. Raft sees only that name as the state of a snapshot.
"""

import re
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, closing, suppress
from pathlib import Path

from ionian.service.replica.disk import records
from ionian.service.replica.disk.files import File, Folder, OptionalFile, Source
from ionian.service.replica.errors import DamagedFile, NoDescriptor
from ionian.service.replica.formats import FIRST, SECOND, SECOND_SNAPSHOT
from ionian.service.replica.system.current import system

BACKUP = "backup"
"""The label of every backup, so that its file can be renamed."""
_KIND = b"IONIANSN"
_NAME = re.compile(r"snapshot-([0-9]{1,19})-[0-9a-f]{16}")
_SYNC_EVERY = 4 << 20
"""Bytes between syncs. One large sync would delay the log's syncs, and thus the heartbeats."""


def new_name(index: int) -> str:
    """A name that no other snapshot has."""
    return f"snapshot-{index}-{system().token(8)}"


def index_in(name: str) -> int | None:
    """The index of the snapshot with this name; None for any other file."""
    found = _NAME.fullmatch(name)
    return int(found[1]) if found else None


def remove_before(folder: Folder, index: int) -> None:
    """Delete the snapshots before the one that the durable log names."""
    with suppress(NoDescriptor):  # they are deleted after the next snapshot
        for name in folder.names():
            found = index_in(name)
            if found is not None and found < index:
                folder.remove(name)


def may_replace(folder: Folder, name: str) -> bool:
    """Whether a name is free, or its file begins like one of these files."""
    if name not in folder.names():
        return True
    with closing(Source(folder.path / name, folder)) as source:
        return _KIND.startswith(source.read(len(_KIND), 0))


class SnapshotWriter:
    """Writes a file part by part. Without `finish`, `close` leaves nothing."""

    def __init__(
        self, folder: Folder, name: str, label: str = "", is_optional: bool = False
    ) -> None:
        self._file = OptionalFile(folder, name) if is_optional else File(folder, name, new=True)
        self._salt = folder.system.random.getrandbits(32)
        self._version = FIRST
        self._label = records.record((label or name).encode(), self._salt, records.PREAMBLE_SIZE)
        self.size = self._synced = records.PREAMBLE_SIZE + len(self._label)

    def add(self, parts: Iterable[bytes]) -> None:
        """Write parts. An empty one ends the file."""
        for part in parts:
            if part == SECOND_SNAPSHOT:
                self._version = SECOND
            record = records.record(part, self._salt, self.size)
            self._file.write(record, self.size)
            self.size += len(record)
            if self.size - self._synced >= _SYNC_EVERY:
                self._file.sync()
                self._synced = self.size

    def finish(self) -> None:
        """Make the file durable under its name."""
        self.add([b""])
        self._file.write(records.preamble(_KIND, self._salt, self._version) + self._label, 0)
        self._file.publish()

    def close(self) -> None:
        """Close the file."""
        self._file.close()


class SnapshotReader:
    """The checked parts of a file. Once it is open, the file may be deleted."""

    def __init__(self, path: Path, label: str = "", folder: Folder | None = None) -> None:
        self._path = path
        self._label = label or path.name
        self._source = Source(path, folder)
        self._offset = records.PREAMBLE_SIZE
        self.size = self._source.size

    def __iter__(self) -> Iterator[bytes]:
        salt = records.read_preamble(self._source.read(self._offset, 0), _KIND, self._path)
        if self._next(salt) != self._label.encode():
            raise DamagedFile(f"{self._path} was not written as {self._label}")
        while part := self._next(salt):
            yield part
        if any(self._source.read(self.size - self._offset, self._offset)):
            raise records.damaged(self._path, self._offset)

    def _next(self, salt: int) -> bytes:
        offset = self._offset
        size = records.size_of(self._source.read(records.HEADER_SIZE, offset), salt, offset)
        payload = records.payload_of(self._source.read(size, offset), salt, offset)
        if payload is None:
            raise records.damaged(self._path, offset)
        self._offset += size
        return payload

    def close(self) -> None:
        """Close the file."""
        self._source.close()


def writer_in(
    folder: Folder, name: str, opened: ExitStack, label: str = "", *, is_optional: bool = False
) -> SnapshotWriter:
    """Begin a file, which `opened` closes."""
    return opened.enter_context(closing(SnapshotWriter(folder, name, label, is_optional)))


def reader_in(folder: Folder, name: str) -> SnapshotReader:
    """Open a file of a replica's folder."""
    return SnapshotReader(folder.path / name, folder=folder)


def parts_in(folder: Folder, name: str) -> Iterator[bytes]:
    """Open a file of a replica's folder, read its parts, and close it."""
    with closing(reader_in(folder, name)) as reader:
        yield from reader


def parts_of(path: Path, label: str = "") -> Iterator[bytes]:
    """Read the parts of a file at any path."""
    with closing(SnapshotReader(path, label)) as reader:
        yield from reader
