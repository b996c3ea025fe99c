"""A small storage for impl/raft that meets StorageContract. For real data, use `ionian.Replica`.

The journal is one file. Each record has its length and checksum, and names a method of
MemoryStorage with its arguments. It uses pickle, so open only journals that you wrote.
"""

import io
import os
import pickle
import struct
import zlib
from contextlib import contextmanager

from ionian.impl.raft import Entries, MemoryStorage, StorageError
from ionian.platforms.syncing import sync_file, sync_folder

VERSION = 1


class Unpickler(pickle.Unpickler):
    """A journal from before Ionian 0.4.0 names its modules without `ionian.`."""

    def find_class(self, module, name):
        prefix = "ionian." if module.startswith("impl.") else ""
        return super().find_class(prefix + module, name)


class FileStorage(MemoryStorage):
    """Everything is read from memory.

    `owner` names the cluster and the node; pass `new=False` after the first start.
    """

    def __init__(self, folder, owner=None, new=True):
        super().__init__()
        self.path, self.owner, self.failed = folder / "journal", owner, False
        if not new and not self.path.exists():
            raise StorageError(f"{self.path} is missing; this node needs a new id")
        if not hasattr(os, "lockf"):
            raise StorageError("this storage locks its folder as Unix does; on Windows, use WSL")
        self.lock = (folder / "lock").open("ab")
        os.lockf(self.lock.fileno(), os.F_TLOCK, 0)
        if not self.path.exists():
            self.replace([])
        end = self.replay(self.path.read_bytes())
        self.file = self.path.open("a+b", buffering=0)
        self.file.truncate(end)
        sync_file(self.file.fileno())  # a killed process may have left records that are not synced

    def replay(self, journal):
        """Returns where the last whole record ends."""
        end, zeros = 0, len(journal.rstrip(b"\0"))
        while end + 8 <= zeros:
            length, checksum = struct.unpack_from("<II", journal, end)
            payload = journal[end + 8 : end + 8 + length]
            if not 0 < length == len(payload) or zlib.crc32(payload) != checksum:
                if end + 8 + length > zeros and not begins_whole(payload, checksum):
                    break  # a torn end
                raise StorageError(f"{self.path} is damaged in the record at byte {end}")
            method, arguments = Unpickler(io.BytesIO(payload)).load()
            if method != "header":
                getattr(super(), method)(*arguments)
            elif arguments != (VERSION, self.owner):
                raise StorageError(
                    f"{self.path} has version and owner {arguments}, not {VERSION, self.owner}"
                )
            end += 8 + length
        return end

    @contextmanager
    def disk(self):
        """After one failure, nobody knows what is on the disk. A second sync might even succeed."""
        if self.failed:
            raise StorageError(f"an earlier write to {self.path} has failed")
        self.failed = True
        yield
        self.failed = False

    def write(self, method, *arguments):
        result = getattr(super(), method)(*arguments)
        data = record(method, *arguments)
        with self.disk():
            if self.file.write(data) != len(data):
                raise StorageError(f"a write to {self.path} was short; is the disk full?")
        return result

    def replace(self, records):
        """A crash leaves the old journal or the new one."""
        with self.disk(), self.path.with_suffix(".new").open("wb") as file:
            file.writelines([record("header", VERSION, self.owner), *records])
            file.flush()
            sync_file(file.fileno())
            os.replace(file.name, self.path)
            sync_folder(self.path.parent)

    def set_hard_state(self, hard_state):
        self.write("set_hard_state", hard_state)

    def append(self, entries):
        self.write("append", Entries(entries.first_index, entries.terms, entries.commands))

    def restore(self, snapshot):
        self.write("restore", snapshot)

    def compact(self, index, data):
        snapshot = super().compact(index, data)
        rest = self.entries(index + 1, self.last_index())
        self.replace(
            [
                record("set_hard_state", self.hard_state()),
                record("restore", snapshot),
                record("append", rest),
            ]
        )
        self.file.close()
        self.file = self.path.open("a+b", buffering=0)
        return snapshot

    def sync(self):
        with self.disk():
            sync_file(self.file.fileno())  # unlike os.fsync, this is also durable on macOS

    def close(self):
        self.file.close()
        self.lock.close()


def record(method, *arguments):
    payload = pickle.dumps((method, arguments))
    return struct.pack("<II", len(payload), zlib.crc32(payload)) + payload


def begins_whole(data, checksum):
    """Whether a whole payload is there after all.

    If so, its length field is damaged. A pickle ends with a dot.
    """
    found = 0
    for piece in data.split(b".")[:-1]:
        found = zlib.crc32(piece + b".", found)
        if found == checksum:
            return True
    return False
