"""Turns changes into the responses for a watcher."""

from collections.abc import Hashable, Iterator
from dataclasses import dataclass
from functools import cached_property
from itertools import groupby, starmap
from operator import itemgetter

from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.errors import CallError, Code
from ionian.service.etcd.api.long_responses import (
    MAX_RECORD_BYTES,
    RUN_BYTES,
    LongResponse,
    Response,
    runs,
)
from ionian.service.etcd.store.keyspace import Changes

_RESPONSE_BYTES = 1 << 20
"""Only a response with a single revision is larger. Many clients take only 4 MiB."""
_TOO_LARGE = "ionian: the events of one revision exceed 1 GiB; watch with fragment, or fewer keys"
_EVENT_COST = 192
"""About the bytes that an event needs besides its key and its records."""
_KEPT_BYTES = 32 << 20
_KEPT_COST = 200
"""About the bytes that a kept event needs besides itself."""


@dataclass
class ChangeBatch:
    """All changes up to a revision since some earlier one, as far as they were not compacted."""

    changes: Changes
    revision: int
    compacted: int

    @cached_property
    def earlier(self) -> list[bytes]:
        """What each key had before its change's whole revision, which is what etcd sends."""
        changes = self.changes
        before: dict[tuple[int, bytes], bytes] = {}
        rows = zip(changes.revisions, changes.keys, changes.earlier, strict=True)
        return [before.setdefault((r, k), old) if r > self.compacted else b"" for r, k, old in rows]


type _Event = tuple[int, bytes, bytes, bytes]
"""A revision, a key, its record, and perhaps its earlier record."""


class Encoder:
    """Encodes each event once for all watchers of a member, and keeps the latest ones.

    Threads may share it: at worst, an event is encoded twice.
    """

    def __init__(self) -> None:
        self._kept: dict[Hashable, bytes] = {}
        self._size = 0

    def encoded(self, revision: int, key: bytes, record: bytes, earlier: bytes) -> bytes:
        """A response with one event. Appended to another response, it adds its event."""
        # A revision puts a key at most once. If it deletes a key twice, the events are equal.
        name = (revision, key, not record, not earlier)
        if piece := self._kept.get(name):
            return piece
        if self._size > _KEPT_BYTES:
            self._kept = {}
            self._size = 0
        if record:
            event = pb.Event(kv=pb.KeyValue.FromString(record))
        else:
            tombstone = pb.KeyValue(key=key, mod_revision=revision)
            event = pb.Event(type=pb.EventType.DELETE, kv=tombstone)
        if earlier and (previous := pb.KeyValue.FromString(earlier)).version:
            event.prev_kv.CopyFrom(previous)
        piece = self._kept[name] = pb.WatchResponse(events=[event]).SerializeToString()
        self._size += len(piece) + len(key) + _KEPT_COST
        return piece


class Events:
    """The unsent events of one watcher. `size` counts all that they keep alive."""

    def __init__(self, watch_id: int, request: pb.WatchCreateRequest) -> None:
        self.watch_id = watch_id
        self.size = 0
        self._wants_earlier = request.prev_kv
        self._may_split = request.fragment
        self._events: list[_Event] = []
        self._revision = 0

    def add(self, news: ChangeBatch, positions: list[int]) -> int:
        """Add the changes at some positions. Returns about how many bytes that is."""
        changes = news.changes
        size = 0
        for at in positions:
            key = changes.keys[at]
            record = changes.records[at]
            earlier = news.earlier[at] if self._wants_earlier else b""
            self._events.append((changes.revisions[at], key, record, earlier))
            size += _EVENT_COST + len(key) + len(record) + len(earlier)
        self._revision = news.revision
        self.size += size
        return size

    def responses(self, encoder: Encoder, fragment_bytes: int) -> Iterator[Response]:
        """The responses. Only a watcher that allows fragments gets a revision in parts.

        Fragments never have two revisions, because a client keeps the header of the first one.
        """
        may_split = self._may_split
        room = min(_RESPONSE_BYTES, fragment_bytes) if may_split else _RESPONSE_BYTES
        pieces: list[bytes] = []
        size = last_revision = 0
        for revision, group in groupby(self._events, itemgetter(0)):
            finished = len(pieces)
            is_split = False
            for piece in starmap(encoder.encoded, group):
                if finished and size + len(piece) >= room:
                    yield self._response(pieces[:finished], last_revision)
                    del pieces[:finished]
                    finished = 0
                    size = sum(map(len, pieces))
                if may_split and pieces and size + len(piece) >= fragment_bytes:
                    yield self._response(pieces, revision, is_fragment=True)
                    pieces = []
                    size = 0
                    is_split = True
                pieces.append(piece)
                size += len(piece)
                if size > MAX_RECORD_BYTES:
                    raise CallError(Code.RESOURCE_EXHAUSTED, _TOO_LARGE)
            if is_split:
                yield self._response(pieces, revision)
                pieces = []
                size = 0
            last_revision = revision
        if pieces:
            yield self._response(pieces, self._revision)

    def _response(self, pieces: list[bytes], revision: int, is_fragment: bool = False) -> Response:
        header = pb.ResponseHeader(revision=revision)
        fields = pb.WatchResponse(header=header, watch_id=self.watch_id, fragment=is_fragment)
        head = fields.SerializeToString()
        if len(pieces) == 1 or sum(map(len, pieces)) <= RUN_BYTES:
            return b"".join([head, *pieces])
        return LongResponse(pb.WatchResponse, [head, *map(b"".join, runs(pieces))])
