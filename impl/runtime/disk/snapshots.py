"""Files of snapshots and backups. They are written, read and sent in parts, never as a whole.

The first record is the file's label, each later one is a part, and an empty one is the end.
A snapshot's label is its file's name. Raft sees only that name as the state of a snapshot.
"""

from __future__ import annotations

import re
import secrets
from collections.abc import Iterable, Iterator
from contextlib import closing
from pathlib import Path

from impl.runtime.disk import records
from impl.runtime.disk.files import File, Folder
from impl.runtime.errors import DamagedFile, DiskError

BACKUP = "backup"
"""The label of every backup, so that its file can be renamed."""
_KIND = b"IONIANSN"
_NAME = re.compile(r"snapshot-([0-9]{1,19})-[0-9a-f]{16}")
_SYNC_EVERY = 4 << 20
"""Bytes. One large sync at the end would hold up the log's syncs, and with them the heartbeats."""


def new_name(index: int) -> str:
    """A name that no other snapshot has."""
    return f"snapshot-{index}-{secrets.token_hex(8)}"


def index_in(name: str) -> int | None:
    """The index of the snapshot with this name; None for any other file."""
    found = _NAME.fullmatch(name)
    return int(found[1]) if found else None


def remove_before(folder: Folder, index: int) -> None:
    """Delete the snapshots before the one that the durable log names."""
    for name in folder.names():
        found = index_in(name)
        if found is not None and found < index:
            folder.remove(name)


class SnapshotWriter:
    """Writes a file part by part. Without `finish`, `close` leaves nothing."""

    def __init__(self, folder: Folder, name: str, label: str = "") -> None:
        self._file = File(folder, name, new=True)
        self._salt = secrets.randbits(32)
        self._head = records.preamble(_KIND, self._salt)
        self._head += records.record((label or name).encode(), self._salt, len(self._head))
        self.size = self._synced = len(self._head)

    def add(self, parts: Iterable[bytes]) -> None:
        """Write parts. An empty one ends the file."""
        for part in parts:
            record = records.record(part, self._salt, self.size)
            self._file.write(record, self.size)
            self.size += len(record)
            if self.size - self._synced >= _SYNC_EVERY:
                self._file.sync()
                self._synced = self.size

    def finish(self) -> None:
        """Make the file durable under its name."""
        self.add([b""])
        self._file.write(self._head, 0)
        self._file.publish()

    def close(self) -> None:
        """Close the file."""
        self._file.close()


class SnapshotReader:
    """The checked parts of a file. Once it is open, the file may be deleted."""

    def __init__(self, path: Path, label: str = "") -> None:
        self._path = path
        self._label = label or path.name
        try:
            self.size = path.stat().st_size
            self._file = path.open("rb")
        except FileNotFoundError:
            raise DamagedFile(f"{path} is missing") from None
        except OSError as error:
            raise DiskError(f"cannot open {path}: {error.strerror}") from error

    def __iter__(self) -> Iterator[bytes]:
        try:
            salt = records.read_preamble(self._file.read(records.PREAMBLE_SIZE), _KIND, self._path)
            if self._next(salt) != self._label.encode():
                raise DamagedFile(f"{self._path} was not written as {self._label}")
            while part := self._next(salt):
                yield part
            end = self._file.tell()
            if any(self._file.read()):
                raise records.damaged(self._path, end)
        except OSError as error:
            raise DiskError(f"cannot read {self._path}: {error.strerror}") from error

    def _next(self, salt: int) -> bytes:
        offset = self._file.tell()
        size = records.size_of(self._file.read(records.HEADER_SIZE), salt, offset)
        self._file.seek(offset)
        payload = records.payload_of(self._file.read(min(size, self.size)), salt, offset)
        if payload is None:
            raise records.damaged(self._path, offset)
        return payload

    def close(self) -> None:
        """Close the file."""
        self._file.close()


def parts_of(path: Path, label: str = "") -> Iterator[bytes]:
    """Open a file, read its parts, and close it."""
    with closing(SnapshotReader(path, label)) as reader:
        yield from reader
