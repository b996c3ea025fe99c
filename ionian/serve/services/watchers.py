"""Hands the store's changes to the watchers that are up to date.

`notice` runs after each command, and only takes the new changes. A task matches them later, in
short turns. Neither waits for a client.
"""

from __future__ import annotations

import asyncio
from collections import defaultdict, deque
from collections.abc import Iterator
from dataclasses import dataclass
from time import monotonic
from typing import Protocol

from ionian.serve.api import messages as pb
from ionian.serve.store.keyspace import Changes, covers
from ionian.serve.store.store import Store

_TURN = 0.005
"""Seconds after which the event loop gets its turn."""


@dataclass(frozen=True)
class News:
    """All changes up to a revision since some earlier one, as far as they were not compacted."""

    changes: Changes
    revision: int
    compacted: int


class Receiver(Protocol):
    """The stream of a watcher. Neither method waits."""

    def deliver(self, watcher: Watcher, news: News, positions: list[int]) -> None:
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
    """The first revision that it wants, and has not got from the history."""
    is_active: bool = True
    is_idle: bool = True
    """Whether it has had no event since the last round of progress notifications."""

    def __post_init__(self) -> None:
        self.key = self.request.key or b"\0"
        self.end = self.request.range_end
        self._wants_puts = pb.Filter.NOPUT not in self.request.filters
        self._wants_deletions = pb.Filter.NODELETE not in self.request.filters

    def wants(self, changes: Changes, position: int) -> bool:
        """Whether a change within its range is an event for it."""
        is_wanted = self._wants_puts if changes.records[position] else self._wants_deletions
        return is_wanted and changes.revisions[position] >= self.start


class Watchers:
    """The watchers of a member that have all events up to `dispatched`."""

    def __init__(self) -> None:
        self.dispatched = 1
        self._noticed = 1
        self._by_key: dict[tuple[bytes, bytes], set[Watcher]] = {}
        self._by_range: dict[tuple[bytes, bytes], set[Watcher]] = {}
        self._backlog: deque[News] = deque()
        self._has_backlog = asyncio.Event()

    def __len__(self) -> int:
        return sum(map(len, (*self._by_key.values(), *self._by_range.values())))

    def add(self, watcher: Watcher) -> None:
        """Call this within a query, for a watcher that starts after the store's revision."""
        self._groups(watcher).setdefault((watcher.key, watcher.end), set()).add(watcher)

    def remove(self, watcher: Watcher) -> None:
        """No further event reaches it."""
        watcher.is_active = False
        if self.has(watcher):
            groups = self._groups(watcher)
            groups[watcher.key, watcher.end].remove(watcher)
            if not groups[watcher.key, watcher.end]:
                del groups[watcher.key, watcher.end]

    def has(self, watcher: Watcher) -> bool:
        """Whether a watcher is up to date, and has not ended."""
        return watcher in self._groups(watcher).get((watcher.key, watcher.end), ())

    def _groups(self, watcher: Watcher) -> dict[tuple[bytes, bytes], set[Watcher]]:
        return self._by_range if watcher.end else self._by_key

    def notice(self, store: Store) -> None:
        """Take the changes since the last call."""
        keyspace = store.keyspace
        if keyspace.revision == self._noticed:
            return
        if self._by_key or self._by_range or self._has_backlog.is_set():
            changes = keyspace.history[keyspace.history.position(self._noticed + 1) :]
            self._backlog.append(News(changes, keyspace.revision, keyspace.compacted))
            self._has_backlog.set()
        else:
            self.dispatched = keyspace.revision
        self._noticed = keyspace.revision

    async def settle(self) -> None:
        """Wait until all changes up to now are dispatched."""
        revision = self._noticed
        while self.dispatched < revision:
            await asyncio.sleep(0)

    async def dispatch(self) -> None:
        """Work through the backlog, for ever."""
        while True:
            await self._has_backlog.wait()
            end = monotonic() + _TURN
            while self._backlog:
                for _ in self._dispatch(self._backlog.popleft()):
                    if monotonic() > end:
                        await asyncio.sleep(0)
                        end = monotonic() + _TURN
            self._has_backlog.clear()

    def _dispatch(self, news: News) -> Iterator[None]:
        if news.compacted > self.dispatched + 1:  # a snapshot has skipped them
            groups = (*self._by_key.values(), *self._by_range.values())
            for watcher in [w for group in groups for w in group if w.start < news.compacted]:
                watcher.receiver.end_compacted(watcher, news.compacted)
        events: dict[Watcher, list[int]] = defaultdict(list)
        for position, key in enumerate(news.changes.keys):
            for watcher in self._interested_in(key):
                if watcher.wants(news.changes, position):
                    events[watcher].append(position)
            yield
        for watcher, positions in events.items():
            if watcher.is_active:
                watcher.receiver.deliver(watcher, news, positions)
        self.dispatched = news.revision

    def _interested_in(self, key: bytes) -> Iterator[Watcher]:
        yield from self._by_key.get((key, b""), ())
        for (start, end), group in self._by_range.items():
            if covers(start, end, key):
                yield from group
