"""The keys, and their history since the last compaction.

A record is an encoded `KeyValue`; empty bytes stand for no record. Bytes in a few flat lists take
little memory, and give the garbage collector nothing to do. The history is an undo log: an old
revision is the present without the later changes.
"""

from __future__ import annotations

from array import array
from bisect import bisect_left
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import TypedDict

from sortedcontainers import SortedList

from ionian.serve.store.piecemeal import sorted_in_runs

NO_END = b"\0"
"""As the end of a range: all keys from its start on. An empty end means one key."""
_CHANGE_COST = 128
"""About the bytes of memory that a change takes, besides its key and its record."""
_FORGOTTEN = b"\n\0"
"""A `KeyValue` without contents. It says that a key existed before the last compaction."""


def covers(start: bytes, end: bytes, key: bytes) -> bool:
    """Whether a key is in a range."""
    if not end:
        return key == start
    return start <= key and (key < end or end == NO_END)


@dataclass
class Changes:
    """Changes in their order, as four lists of one length."""

    revisions: array[int] = field(default_factory=lambda: array("q"))
    keys: list[bytes] = field(default_factory=list)
    records: list[bytes] = field(default_factory=list)
    earlier: list[bytes] = field(default_factory=list)
    """The record that each change has replaced."""

    def __len__(self) -> int:
        return len(self.keys)

    def __getitem__(self, part: slice) -> Changes:
        return Changes(
            self.revisions[part], self.keys[part], self.records[part], self.earlier[part]
        )

    def position(self, revision: int) -> int:
        """Where the changes of a revision begin."""
        return bisect_left(self.revisions, revision)


class SavedKeyspace(TypedDict):
    """The records before the history, and the history."""

    compacted: int
    base: dict[bytes, bytes]
    revisions: list[int]
    keys: list[bytes]
    records: list[bytes]


class Keyspace:
    """Records by key, at each revision from `compacted` to `revision`."""

    def __init__(self) -> None:
        self.revision = 1
        self.compacted = -1
        self.size = 0
        """The bytes that count for the quota."""
        self.live: dict[bytes, bytes] = {}
        self.history = Changes()
        self._ordered: SortedList[bytes] = SortedList()

    def write(self, revision: int, key: bytes, record: bytes) -> None:
        """Put a record, or delete a key that exists."""
        history = self.history
        history.revisions.append(revision)
        history.keys.append(key)
        history.records.append(record)
        history.earlier.append(self._replace(key, record))
        self.revision = revision

    def _replace(self, key: bytes, record: bytes) -> bytes:
        self.size += _cost(key, record)
        if not record:
            self._ordered.remove(key)
            return self.live.pop(key)
        earlier = self.live.get(key, b"")
        self.live[key] = record
        if not earlier:
            self._ordered.add(key)
        return earlier

    def compact(self, revision: int) -> None:
        """Forget the changes before a revision, and what its own changes have replaced."""
        history = self.history
        self._release(history.position(self.compacted + 1), history.position(revision + 1))
        self.history = history[history.position(revision) :]
        self.compacted = revision

    def _release(self, first: int, end: int) -> None:
        """Give back the quota of replaced records and deletions, in a part of the history."""
        history = self.history
        for position in range(first, end):
            key = history.keys[position]
            if earlier := history.earlier[position]:
                self.size -= _cost(key, earlier)
                history.earlier[position] = _FORGOTTEN
            if not history.records[position]:
                self.size -= _cost(key, b"")

    def count(self, start: bytes, end: bytes) -> int:
        """The number of keys in a range."""
        if not end:
            return int(start in self.live)
        last = len(self.live) if end == NO_END else self._ordered.bisect_left(end)
        return max(last - self._ordered.bisect_left(start), 0)

    def keys(self, start: bytes, end: bytes) -> Iterator[bytes]:
        """The keys in a range, in their order."""
        if not end:
            return iter([start] if start in self.live else [])
        return self._ordered.irange(start, None if end == NO_END else end, (True, False))

    def records(self, start: bytes, end: bytes) -> Iterator[bytes]:
        """The present records in a range."""
        return map(self.live.__getitem__, self.keys(start, end))

    def records_at(self, revision: int, start: bytes, end: bytes) -> list[bytes]:
        """The records that a range had at a revision. This reads all later changes."""
        later = self.history[self.history.position(revision + 1) :]
        undone: dict[bytes, bytes] = {}
        for key, earlier in zip(later.keys, later.earlier, strict=True):
            if covers(start, end, key):
                undone.setdefault(key, earlier)
        deleted = [key for key in undone if key not in self.live]
        keys = sorted_in_runs([*self.keys(start, end), *deleted])
        records = (undone[key] if key in undone else self.live[key] for key in keys)
        return [record for record in records if record]

    def snapshot(self) -> SavedKeyspace:
        """The state, with each record once."""
        history = self.history
        base = dict(self.live)
        for key, earlier in zip(reversed(history.keys), reversed(history.earlier), strict=True):
            if earlier:
                base[key] = earlier
            else:
                del base[key]
        return SavedKeyspace(
            compacted=self.compacted,
            base=base,
            revisions=history.revisions.tolist(),
            keys=history.keys,
            records=history.records,
        )

    @classmethod
    def restored(cls, saved: SavedKeyspace) -> Keyspace:
        """The keyspace of a snapshot. A compaction never removes the last revision's changes."""
        keyspace = cls()
        keyspace.compacted = saved["compacted"]
        for key, record in saved["base"].items():
            keyspace._replace(key, record)
        for change in zip(saved["revisions"], saved["keys"], saved["records"], strict=True):
            keyspace.write(*change)
        keyspace._release(0, keyspace.history.position(keyspace.compacted + 1))
        return keyspace


def _cost(key: bytes, record: bytes) -> int:
    return len(key) + len(record) + _CHANGE_COST
