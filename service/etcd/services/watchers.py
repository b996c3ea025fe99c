"""Hands the store's changes to the watchers that are up to date.

`notice` runs after each command, and only takes the new changes. A task matches them later, in
short turns. Neither waits for a client.
"""

import asyncio
from collections import defaultdict, deque
from dataclasses import dataclass
from typing import Protocol

from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.services.events import ChangeBatch, Encoder
from ionian.service.etcd.services.range_index import Span, Spans
from ionian.service.etcd.services.task_helpers import Turn
from ionian.service.etcd.store.keyspace import Changes, Keyspace
from ionian.service.etcd.store.store import Store

AT_ONCE = 1000
"""The approximate number of changes that are matched together. A revision is never split."""
_FEW = 128
"""The number of changes that are matched between two checks of the clock."""


class Receiver(Protocol):
    """The stream of a watcher. Neither method waits."""

    def deliver(self, watcher: Watcher, news: ChangeBatch, positions: list[int]) -> None:
        """Queue the changes at these positions as events."""

    def end_compacted(self, watcher: Watcher, compacted: int) -> None:
        """Cancel a watcher that would miss changes."""


@dataclass(eq=False)
class Watcher:
    """A client's interest in a range of keys."""

    id: int
    request: pb.WatchCreateRequest
    receiver: Receiver
    start: int
    """The first revision whose events the watcher still needs."""
    is_idle: bool = True
    """Whether it has had no event since the last round of progress notifications."""

    def __post_init__(self) -> None:
        self.span = Span(self.request.key or b"\0", self.request.range_end)
        self._wants_puts = pb.Filter.NOPUT not in self.request.filters
        self._wants_deletions = pb.Filter.NODELETE not in self.request.filters

    def wanted(self, changes: Changes, positions: list[int]) -> list[int]:
        """Which of some changes within its range are events for it."""
        wants_all = self._wants_puts and self._wants_deletions
        if wants_all and changes.revisions[positions[0]] >= self.start:
            return positions
        return [position for position in positions if self._wants(changes, position)]

    def _wants(self, changes: Changes, position: int) -> bool:
        is_wanted = self._wants_puts if changes.records[position] else self._wants_deletions
        return is_wanted and changes.revisions[position] >= self.start


class Group:
    """Watchers that get the same changes. Those of one range share the work of matching."""

    def __init__(self) -> None:
        self._spans = Spans()
        self._by_span: dict[Span, dict[Watcher, None]] = {}

    def __len__(self) -> int:
        return sum(map(len, self._by_span.values()))

    def __bool__(self) -> bool:
        return bool(self._by_span)

    def __contains__(self, watcher: Watcher) -> bool:
        return watcher in self._by_span.get(watcher.span, ())

    def listed(self) -> list[Watcher]:
        """The watchers that it has now."""
        return [watcher for watchers in self._by_span.values() for watcher in watchers]

    def add(self, watcher: Watcher) -> None:
        """Add a watcher."""
        if watcher.span not in self._by_span:
            self._spans.add(watcher.span)
        self._by_span.setdefault(watcher.span, {})[watcher] = None

    def discard(self, watcher: Watcher) -> None:
        """Remove a watcher, if it is here."""
        if watcher in self:
            del self._by_span[watcher.span][watcher]
            if not self._by_span[watcher.span]:
                del self._by_span[watcher.span]
                self._spans.remove(watcher.span)

    def end_compacted(self, compacted: int) -> None:
        """Cancel the watchers that start before a compaction."""
        for watcher in self.listed():
            if watcher.start < compacted:
                watcher.receiver.end_compacted(watcher, compacted)

    async def match(self, changes: Changes, turn: Turn) -> dict[Span, list[int]]:
        """The positions of the changes, by range. They are incomplete for one added meanwhile."""
        found: dict[Span, list[int]] = defaultdict(list)
        for first in range(0, len(changes), _FEW):
            self._match(changes.keys[first : first + _FEW], first, found)
            await turn.share()
        return found

    def match_at_once(self, changes: Changes) -> dict[Span, list[int]]:
        """Match changes without yielding to the event loop."""
        found: dict[Span, list[int]] = defaultdict(list)
        self._match(changes.keys, 0, found)
        return found

    def _match(self, keys: list[bytes], first: int, found: dict[Span, list[int]]) -> None:
        for position, key in enumerate(keys, first):
            for span in self._spans.holding(key):
                found[span].append(position)


class Watchers(Group):
    """The watchers of a member that have all events up to `dispatched`.

    Add one only within a query, and only if it starts after the store's revision.
    """

    def __init__(self) -> None:
        super().__init__()
        self.dispatched = 1
        self.encoder = Encoder()
        self.lagging: set[Group] = set()
        """For the metrics: the other watchers of each stream."""
        self._noticed = 1
        self._backlog: deque[ChangeBatch] = deque()
        self._has_backlog = asyncio.Event()

    def notice(self, store: Store) -> None:
        """Take the changes since the last call."""
        keyspace = store.keyspace
        start = self._noticed + 1
        self._noticed = keyspace.revision
        if keyspace.revision < start:
            return
        if not (self._has_backlog.is_set() or (self._by_span and self._concerns(keyspace, start))):
            self.dispatched = keyspace.revision
            return
        changes = keyspace.history[keyspace.history.position(start) :]
        last = self._backlog[-1] if self._backlog else None
        if last and last.compacted == keyspace.compacted and len(last.changes) < AT_ONCE:
            last.changes.extend(changes)  # so the work for each watcher is done once for many
            last.revision = keyspace.revision
        else:
            self._backlog.append(ChangeBatch(changes, keyspace.revision, keyspace.compacted))
        self._has_backlog.set()

    def _concerns(self, keyspace: Keyspace, start: int) -> bool:
        """Whether the changes from a revision on may concern a watcher."""
        keys = keyspace.history.keys
        first = keyspace.history.position(start)
        if keyspace.compacted > start or len(keys) - first > _FEW:
            return True
        return any(map(self._spans.holding, keys[first:]))

    async def settle(self) -> None:
        """Wait until all changes up to now are dispatched."""
        revision = self._noticed
        while self.dispatched < revision:
            await asyncio.sleep(0)

    async def dispatch(self) -> None:
        """Work through the backlog, forever."""
        while True:
            await self._has_backlog.wait()
            turn = Turn()
            while self._backlog:
                await self._dispatch(self._backlog.popleft(), turn)
            self._has_backlog.clear()

    async def _dispatch(self, news: ChangeBatch, turn: Turn) -> None:
        if news.compacted > self.dispatched + 1:  # a snapshot has skipped some changes
            self.end_compacted(news.compacted)
        matches = await self.match(news.changes, turn)
        # No pause from here on: a progress notification would name less than an event before it.
        for span, positions in matches.items():
            for watcher in list(self._by_span.get(span, ())):
                if wanted := watcher.wanted(news.changes, positions):
                    watcher.receiver.deliver(watcher, news, wanted)
        self.dispatched = news.revision
