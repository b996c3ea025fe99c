"""The keys, and their history since the last compaction.

A record is an encoded `KeyValue`; empty bytes mean that there is none. Bytes in a few flat lists
take little memory, and give the garbage collector nothing to do. The history is an undo log: an old
revision is the current one without the later changes.
"""

import heapq
from array import array
from bisect import bisect_left
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import TypedDict
from zlib import crc32

from sortedcontainers import SortedList

NO_END = b"\0"
"""As the end of a range: all keys from its start on. An empty end means one key."""
_CHANGE_COST = 128
"""About the bytes of memory that a change takes, besides its key and its record."""
_FORGOTTEN = b"\n\0"
"""A `KeyValue` without contents. It says that a key existed before the last compaction."""
_PASTS = 64
"""This many lists at old revisions can be paged through at once, each in linear time."""
_PAST_KEYS = 2_000_000
"""Beyond this many changed keys in all of them, the oldest are dropped."""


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

    def extend(self, later: Changes) -> None:
        """Append changes."""
        self.revisions += later.revisions
        self.keys += later.keys
        self.records += later.records
        self.earlier += later.earlier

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


def checksum(saved: SavedKeyspace, last: int) -> int:
    """32 bits for the records and the history up to a revision."""
    # A sum, since members differ in the order of this dict.
    total = sum(crc32(record, crc32(key)) for key, record in saved["base"].items())
    total = crc32(b"%d" % total)
    changes = zip(saved["revisions"], saved["keys"], saved["records"], strict=True)
    for revision, key, record in changes:
        if revision > last:
            break
        total = crc32(record or b"%d %b" % (revision, key), total)
    return total


@dataclass(eq=False)
class _Past:
    """How a range differed at an old revision. It is kept, so that the next page can use it."""

    revision: int
    start: bytes
    end: bytes
    position: int
    """The position in the history up to which the changes are processed."""
    records: dict[bytes, bytes] = field(default_factory=dict)
    """What the keys that have changed had at the revision."""
    deleted: SortedList[bytes] = field(default_factory=SortedList)
    """The keys that existed then, and do not now."""
    created: SortedList[bytes] = field(default_factory=SortedList)
    """The keys that exist now, and did not then."""

    def follow(self, history: Changes) -> None:
        """Process the changes since the last call."""
        later = history[self.position :]
        self.position = len(history)
        for key, record, earlier in zip(later.keys, later.records, later.earlier, strict=True):
            if not covers(self.start, self.end, key):
                continue
            existed = bool(self.records.setdefault(key, earlier))
            if record and earlier:
                continue
            differing = self.deleted if existed else self.created
            if bool(record) == existed:
                differing.remove(key)
            else:
                differing.add(key)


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
        self._base: dict[bytes, bytes] = {}
        """The records before the history. To work them out for a snapshot would delay writes."""
        self._pasts: list[_Past] = []
        """The last one used comes last. Members differ in these, and no answer depends on them."""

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

    def undo(self, revision: int) -> None:
        """Take back the latest revision, before anything else has seen it."""
        history = self.history
        first = history.position(revision)
        for position in reversed(range(first, len(history))):
            key = history.keys[position]
            earlier = history.earlier[position]
            self._replace(key, earlier)
            self.size -= _cost(key, earlier) + _cost(key, history.records[position])
        self.history = history[:first]
        self.revision = revision - 1
        self._pasts.clear()

    def compact(self, revision: int) -> None:
        """Forget the changes before a revision, and what its own changes have replaced."""
        history = self.history
        first, end = history.position(revision), history.position(revision + 1)
        for position in range(first):
            if record := history.records[position]:
                self._base[history.keys[position]] = record
            else:
                del self._base[history.keys[position]]
        for key in history.keys[first:end]:
            if key in self._base:
                self._base[key] = _FORGOTTEN
        self._release(history.position(self.compacted + 1), end)
        self.history = history[first:]
        self.compacted = revision
        self._pasts.clear()

    def skip_to(self, revision: int) -> None:
        """Continue at a later revision, with all earlier ones compacted.

        A snapshot has the revision only in its last change. So this puts and deletes the empty
        key, which no request can name, and no range includes.
        """
        self.write(revision, b"", _FORGOTTEN)
        self.write(revision, b"", b"")
        self.compact(revision)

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
        return _count(self._ordered, start, end)

    def keys(self, start: bytes, end: bytes) -> Iterator[bytes]:
        """The keys in a range, in their order."""
        if not end:
            return iter([start] if start in self.live else [])
        return _between(self._ordered, start, end)

    def records(self, start: bytes, end: bytes) -> Iterator[bytes]:
        """The current records in a range."""
        return map(self.live.__getitem__, self.keys(start, end))

    # --- Old revisions

    def count_at(self, revision: int, start: bytes, end: bytes) -> int:
        """The number of keys that a range had at a revision."""
        if not end:
            return int(bool(self.record_at(revision, start)))
        past = self._past(revision, start, end)
        difference = _count(past.deleted, start, end) - _count(past.created, start, end)
        return self.count(start, end) + difference

    def record_at(self, revision: int, key: bytes) -> bytes:
        """The record that a key had at a revision."""
        history = self.history
        try:
            return history.earlier[history.keys.index(key, history.position(revision + 1))]
        except ValueError:
            return self.live.get(key, b"")

    def records_at(self, revision: int, start: bytes, end: bytes) -> Iterator[bytes]:
        """The records that a range had at a revision."""
        if not end:
            return filter(None, [self.record_at(revision, start)])
        past = self._past(revision, start, end)
        keys = heapq.merge(self.keys(start, end), _between(past.deleted, start, end))
        changed = past.records
        return filter(None, (changed[key] if key in changed else self.live[key] for key in keys))

    def effort_at(self, revision: int, start: bytes, end: bytes) -> int:
        """How many more records an old revision may make a read look at than the current one."""
        past = self._kept_past(revision, start, end)
        if past is None:
            return len(self.history) - self.history.position(revision + 1)
        return len(self.history) - past.position + len(past.created) + len(past.deleted)

    def _kept_past(self, revision: int, start: bytes, end: bytes) -> _Past | None:
        for past in reversed(self._pasts):
            if past.revision == revision and past.end == end and past.start <= start:
                return past
        return None

    def _past(self, revision: int, start: bytes, end: bytes) -> _Past:
        past = self._kept_past(revision, start, end)
        past = past or _Past(revision, start, end, self.history.position(revision + 1))
        past.follow(self.history)
        others = [other for other in self._pasts if other is not past]
        while len(others) >= _PASTS or sum(len(other.records) for other in others) > _PAST_KEYS:
            del others[0]
        self._pasts = [*others, past]
        return past

    # --- Snapshots

    def snapshot(self) -> SavedKeyspace:
        """A copy of the state, with each record once."""
        history = self.history
        return SavedKeyspace(
            compacted=self.compacted,
            base=self._base.copy(),
            revisions=history.revisions.tolist(),
            keys=history.keys.copy(),
            records=history.records.copy(),
        )

    @classmethod
    def restored(cls, saved: SavedKeyspace) -> Keyspace:
        """The keyspace of a snapshot. A compaction never removes the last revision's changes."""
        keyspace = cls()
        keyspace.compacted = saved["compacted"]
        keyspace._base = saved["base"].copy()
        for key, record in saved["base"].items():
            keyspace._replace(key, record)
        for change in zip(saved["revisions"], saved["keys"], saved["records"], strict=True):
            keyspace.write(*change)
        keyspace._release(0, keyspace.history.position(keyspace.compacted + 1))
        return keyspace


def _cost(key: bytes, record: bytes) -> int:
    return len(key) + len(record) + _CHANGE_COST


def _count(keys: SortedList[bytes], start: bytes, end: bytes) -> int:
    last = len(keys) if end == NO_END else keys.bisect_left(end)
    return max(last - keys.bisect_left(start), 0)


def _between(keys: SortedList[bytes], start: bytes, end: bytes) -> Iterator[bytes]:
    return keys.irange(start, None if end == NO_END else end, (True, False))
