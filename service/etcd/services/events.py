"""Turns changes into the responses for a watcher."""

from collections.abc import Hashable, Iterator
from dataclasses import dataclass, field
from itertools import groupby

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
_EVENT_COST = 64
"""About the bytes that an event needs besides its records."""
_KEPT_BYTES = 32 << 20
_KEPT_COST = 200
"""About the bytes that a kept event needs besides itself."""


@dataclass
class ChangeBatch:
    """All changes up to a revision since some earlier one, as far as they were not compacted."""

    changes: Changes
    revision: int
    compacted: int


class Encoder:
    """Encodes each event once for all watchers of a member, and keeps the latest ones.

    Threads may share it: at worst, an event is encoded twice.
    """

    def __init__(self) -> None:
        self._kept: dict[Hashable, bytes] = {}
        self._size = 0

    def encoded(self, changes: Changes, position: int, with_earlier: bool) -> bytes:
        """A response with one event. Appended to another response, it adds its event."""
        # A revision puts a key at most once. If it deletes a key twice, the events are equal.
        is_deletion = not changes.records[position]
        name = (changes.revisions[position], changes.keys[position], is_deletion, with_earlier)
        if piece := self._kept.get(name):
            return piece
        if self._size > _KEPT_BYTES:
            self._kept = {}
            self._size = 0
        piece = self._kept[name] = _encoded(changes, position, with_earlier)
        self._size += len(piece) + _KEPT_COST
        return piece


def _encoded(changes: Changes, position: int, with_earlier: bool) -> bytes:
    key = changes.keys[position]
    revision = changes.revisions[position]
    if record := changes.records[position]:
        event = pb.Event(kv=pb.KeyValue.FromString(record))
    else:
        tombstone = pb.KeyValue(key=key, mod_revision=revision)
        event = pb.Event(type=pb.EventType.DELETE, kv=tombstone)
    if with_earlier and changes.earlier[position]:
        earlier = pb.KeyValue.FromString(changes.earlier[position])
        if earlier.mod_revision == revision:  # etcd gives the key before the transaction
            first = changes.keys.index(key, changes.position(revision))
            earlier = pb.KeyValue.FromString(changes.earlier[first])
        if earlier.version:
            event.prev_kv.CopyFrom(earlier)
    return pb.WatchResponse(events=[event]).SerializeToString()


@dataclass
class Events:
    """The events of one watcher that wait to be sent. They share their records with the store."""

    watch_id: int
    request: pb.WatchCreateRequest
    parts: list[tuple[ChangeBatch, list[int]]] = field(default_factory=list)
    size: int = 0

    def add(self, news: ChangeBatch, positions: list[int]) -> int:
        """Add the changes at some positions. Returns about how many bytes that is."""
        changes = news.changes
        size = _EVENT_COST * len(positions)
        size += sum(map(len, map(changes.records.__getitem__, positions)))
        if self.request.prev_kv:
            size += sum(map(len, map(changes.earlier.__getitem__, positions)))
        self.parts.append((news, positions))
        self.size += size
        return size

    def responses(self, encoder: Encoder, fragment_bytes: int) -> Iterator[Response]:
        """The responses. Only a watcher that allows fragments gets a revision in parts.

        Fragments never have two revisions, because a client keeps the header of the first one.
        """
        wants_earlier = self.request.prev_kv
        may_split = self.request.fragment
        room = min(_RESPONSE_BYTES, fragment_bytes) if may_split else _RESPONSE_BYTES
        pieces: list[bytes] = []
        size = last_revision = 0
        for news, positions in self.parts:
            for revision, group in groupby(positions, news.changes.revisions.__getitem__):
                with_earlier = wants_earlier and revision > news.compacted
                finished = len(pieces)
                is_split = False
                for position in group:
                    piece = encoder.encoded(news.changes, position, with_earlier)
                    if finished and size + len(piece) >= room:
                        yield self._response(pieces[:finished], last_revision)
                        del pieces[:finished]
                        finished = 0
                        size = sum(map(len, pieces))
                    if may_split and pieces and size + len(piece) >= fragment_bytes:
                        yield self._response(pieces, revision, is_fragment=True)
                        pieces, size = [], 0
                        is_split = True
                    pieces.append(piece)
                    size += len(piece)
                    if size > MAX_RECORD_BYTES:
                        raise CallError(Code.RESOURCE_EXHAUSTED, _TOO_LARGE)
                if is_split:
                    yield self._response(pieces, revision)
                    pieces, size = [], 0
                last_revision = revision
        if pieces:
            yield self._response(pieces, self.parts[-1][0].revision)

    def _response(self, pieces: list[bytes], revision: int, is_fragment: bool = False) -> Response:
        header = pb.ResponseHeader(revision=revision)
        fields = pb.WatchResponse(header=header, watch_id=self.watch_id, fragment=is_fragment)
        head = fields.SerializeToString()
        if len(pieces) == 1 or sum(map(len, pieces)) <= RUN_BYTES:
            return b"".join([head, *pieces])
        return LongResponse(pb.WatchResponse, [head, *map(b"".join, runs(pieces))])
