"""Turns changes into the responses for a watcher."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import groupby

from ionian.serve.api import messages as pb
from ionian.serve.services.watchers import News, Watcher

_RESPONSE_BYTES = 1 << 20
"""A response ends with the first revision that reaches this size. Many clients take only 4 MiB."""
_EVENT_COST = 64
"""About the bytes that an event needs besides its records."""


@dataclass
class Events:
    """The events of one watcher that wait to be sent. They share their records with the store."""

    watcher: Watcher
    parts: list[tuple[News, list[int]]] = field(default_factory=list)
    size: int = 0

    def add(self, news: News, positions: list[int]) -> int:
        """Add the changes at some positions. Returns about how many bytes that is."""
        changes = news.changes
        size = _EVENT_COST * len(positions)
        size += sum(map(len, map(changes.records.__getitem__, positions)))
        if self.watcher.request.prev_kv:
            size += sum(map(len, map(changes.earlier.__getitem__, positions)))
        self.parts.append((news, positions))
        self.size += size
        return size

    def responses(self, fragment_bytes: int) -> Iterator[bytes]:
        """The encoded responses. Only a watcher that allows fragments gets a revision in parts.

        An encoded response with one event can be appended to any other, and adds its event.
        """
        may_split = self.watcher.request.fragment
        pieces: list[bytes] = []
        size = 0
        for news, positions in self.parts:
            for revision, group in groupby(positions, news.changes.revisions.__getitem__):
                for piece in self._pieces(news, revision, group):
                    if may_split and pieces and size + len(piece) >= fragment_bytes:
                        yield self._response(pieces, news.revision, is_fragment=True)
                        pieces, size = [], 0
                    pieces.append(piece)
                    size += len(piece)
                if size >= _RESPONSE_BYTES:
                    yield self._response(pieces, revision)
                    pieces, size = [], 0
        if pieces:
            yield self._response(pieces, self.parts[-1][0].revision)

    def _pieces(self, news: News, revision: int, positions: Iterator[int]) -> Iterator[bytes]:
        changes = news.changes
        wants_earlier = self.watcher.request.prev_kv and revision > news.compacted
        for position in positions:
            key = changes.keys[position]
            if record := changes.records[position]:
                event = pb.Event(kv=pb.KeyValue.FromString(record))
            else:
                tombstone = pb.KeyValue(key=key, mod_revision=revision)
                event = pb.Event(type=pb.EventType.DELETE, kv=tombstone)
            if wants_earlier and changes.earlier[position]:
                earlier = pb.KeyValue.FromString(changes.earlier[position])
                if earlier.mod_revision == revision:  # etcd gives the key before the transaction
                    first = changes.keys.index(key, changes.position(revision))
                    earlier = pb.KeyValue.FromString(changes.earlier[first])
                if earlier.version:
                    event.prev_kv.CopyFrom(earlier)
            yield pb.WatchResponse(events=[event]).SerializeToString()

    def _response(self, pieces: list[bytes], revision: int, is_fragment: bool = False) -> bytes:
        header = pb.ResponseHeader(revision=revision)
        head = pb.WatchResponse(header=header, watch_id=self.watcher.id, fragment=is_fragment)
        return b"".join([head.SerializeToString(), *pieces])
