"""The service Watch: the watchers of one stream.

A watcher from an old revision reads the history at the pace of its client. Once it is up to date,
events are queued for it; if the client leaves them there, it is cancelled. It never has a gap.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import dataclass
from functools import partial
from time import monotonic

from ionian.serve.api import messages as pb
from ionian.serve.api.checks import check_enum
from ionian.serve.api.errors import invalid
from ionian.serve.services.events import Events
from ionian.serve.services.member import Member
from ionian.serve.services.racing import forever, race
from ionian.serve.services.watchers import News, Watcher, Watchers
from ionian.serve.store.keyspace import NO_END, covers
from ionian.serve.store.store import Store

SLOW_BYTES = 16 << 20
SLOW_SECONDS = 1.0
"""A stream is slow if more than `SLOW_BYTES` wait, and the first of them for longer than this."""
_ROOM_BYTES = 1 << 20
"""History and further requests are read only while less than this waits."""
_RESPONSE_COST = 256
_HISTORY_AT_ONCE = 1000
_SHORT_BYTES = 128 << 10
"""Larger batches of events are encoded in a thread."""
_NO_WATCHER = -1


@dataclass
class _Queued:
    content: Events | pb.WatchResponse
    since: float


class WatchStream:
    """One call of Watch."""

    def __init__(self, member: Member, watchers: Watchers) -> None:
        self._member = member
        self._watchers = watchers
        self._by_id: dict[int, Watcher] = {}
        self._next_id = 0
        self._behind: deque[Watcher] = deque()
        """The watchers that still read the history."""
        self._has_behind = asyncio.Event()
        self._wants_progress = False
        self._queue: deque[_Queued] = deque()
        self._open: dict[Watcher, Events] = {}
        """The queued batches to which more events can be added."""
        self._queued_bytes = 0
        self._has_queued = asyncio.Event()
        self._has_room = asyncio.Event()
        self._has_room.set()

    async def serve(
        self, requests: AsyncIterator[pb.WatchRequest], send: Callable[[bytes], Awaitable[None]]
    ) -> None:
        """Serve until the call is cancelled."""
        try:
            await race(self._take(requests), self._send(send), self._catch_up(), self._notify())
        finally:
            for watcher in self._by_id.values():
                self._watchers.remove(watcher)

    # --- Requests

    async def _take(self, requests: AsyncIterator[pb.WatchRequest]) -> None:
        async for request in requests:
            await self._has_room.wait()
            match request.WhichOneof("request"):
                case "create_request":
                    for kind in request.create_request.filters:
                        check_enum(pb.Filter, kind)
                    await self._member.look(partial(self._create, request.create_request))
                case "cancel_request":
                    if watcher := self._by_id.pop(request.cancel_request.watch_id, None):
                        self._end(watcher, pb.WatchResponse())
                case "progress_request":
                    self._wants_progress = True
                    self._has_behind.set()
                case _:
                    raise invalid("a WatchRequest must create, cancel or ask for progress")
        await forever()  # a client that has no more requests still wants its events

    def _create(self, request: pb.WatchCreateRequest, store: Store) -> None:
        response = pb.WatchResponse(header=store.header(), created=True)
        start = request.start_revision or store.keyspace.revision + 1
        watcher = Watcher(request.watch_id, request, self, start)
        if watcher.end not in (b"", NO_END) and watcher.end <= watcher.key:
            response.cancel_reason = "mvcc: watcher range is empty"
        elif watcher.id and watcher.id in self._by_id:
            response.cancel_reason = "mvcc: duplicate watch ID provided on the WatchStream"
        elif not watcher.id:
            while self._next_id in self._by_id:
                self._next_id += 1
            watcher.id = self._next_id
            self._next_id += 1
        response.canceled = bool(response.cancel_reason)
        response.watch_id = _NO_WATCHER if response.canceled else watcher.id
        self._push(response)
        if response.canceled:
            return
        self._by_id[watcher.id] = watcher
        if start > store.keyspace.revision:
            self._watchers.add(watcher)
        else:
            self._behind.append(watcher)
            self._has_behind.set()

    # --- History and progress

    async def _catch_up(self) -> None:
        while True:
            await self._has_behind.wait()
            self._has_behind.clear()
            while self._behind:
                await self._has_room.wait()
                watcher = self._behind.popleft()
                if news := await self._member.look(partial(self._next_history, watcher)):
                    positions = await asyncio.to_thread(_matching, watcher, news)
                    self._deliver_history(watcher, news, positions)
                    self._behind.append(watcher)
            await self._watchers.settle()
            if self._wants_progress and not self._behind:  # all up to this revision is queued
                self._wants_progress = False
                self._push_progress(_NO_WATCHER)

    def _next_history(self, watcher: Watcher, store: Store) -> News | None:
        """Some whole revisions. None if the watcher has ended, or is up to date from now on."""
        keyspace = store.keyspace
        history = keyspace.history
        if not watcher.is_active:
            return None
        if watcher.start < keyspace.compacted:
            self.end_compacted(watcher, keyspace.compacted)
            return None
        first = history.position(watcher.start)
        if first == len(history):
            watcher.start = keyspace.revision + 1
            self._watchers.add(watcher)
            return None
        last = history.revisions[min(first + _HISTORY_AT_ONCE, len(history)) - 1]
        news = News(history[first : history.position(last + 1)], last, keyspace.compacted)
        if last == keyspace.revision and len(news.changes) <= _HISTORY_AT_ONCE:
            # Within this query, no write can slip between the history and the present.
            self._deliver_history(watcher, news, _matching(watcher, news))
            self._watchers.add(watcher)
            return None
        return news

    def _deliver_history(self, watcher: Watcher, news: News, positions: list[int]) -> None:
        watcher.start = news.revision + 1
        if positions and watcher.is_active:
            self._push_events(watcher, news, positions)

    async def _notify(self) -> None:
        while True:
            await asyncio.sleep(self._member.limits.progress_interval)
            await self._has_room.wait()
            await self._watchers.settle()
            for watcher in self._by_id.values():
                is_due = watcher.request.progress_notify and watcher.is_idle
                if is_due and self._watchers.has(watcher):
                    self._push_progress(watcher.id)
                watcher.is_idle = True

    def _push_progress(self, watch_id: int) -> None:
        self._open.clear()  # later events must not overtake it
        header = pb.ResponseHeader(revision=self._watchers.dispatched)
        self._push(pb.WatchResponse(header=header, watch_id=watch_id))

    # --- The queue

    def deliver(self, watcher: Watcher, news: News, positions: list[int]) -> None:
        """Queue new events, or cancel the watcher if the client is slow."""
        is_full = self._queued_bytes > SLOW_BYTES
        if is_full and monotonic() - self._queue[0].since > SLOW_SECONDS:
            missed = news.changes.revisions[positions[0]]
            reason = f"ionian: the watcher is too slow; watch again from revision {missed}"
            self._end(watcher, pb.WatchResponse(cancel_reason=reason))
        else:
            self._push_events(watcher, news, positions)

    def end_compacted(self, watcher: Watcher, compacted: int) -> None:
        """Cancel a watcher that would miss changes. As in etcd, its id stays taken."""
        self._end(watcher, pb.WatchResponse(compact_revision=compacted))

    def _end(self, watcher: Watcher, response: pb.WatchResponse) -> None:
        self._watchers.remove(watcher)
        response.header.revision = 0 if response.compact_revision else self._member.summary.revision
        response.watch_id = watcher.id
        response.canceled = True
        self._push(response)

    def _push_events(self, watcher: Watcher, news: News, positions: list[int]) -> None:
        watcher.is_idle = False
        if watcher not in self._open:
            self._open[watcher] = Events(watcher)
            self._push(self._open[watcher])
        self._count(self._open[watcher].add(news, positions))

    def _push(self, content: Events | pb.WatchResponse) -> None:
        self._queue.append(_Queued(content, monotonic()))
        self._count(_RESPONSE_COST)
        self._has_queued.set()

    def _count(self, size: int) -> None:
        self._queued_bytes += size
        if self._queued_bytes < _ROOM_BYTES:
            self._has_room.set()
        else:
            self._has_room.clear()

    async def _send(self, send: Callable[[bytes], Awaitable[None]]) -> None:
        while True:
            await self._has_queued.wait()
            while self._queue:
                content = self._queue[0].content
                if isinstance(content, Events):
                    if self._open.get(content.watcher) is content:
                        del self._open[content.watcher]
                    await self._send_events(content, send)
                    self._count(-content.size)
                else:
                    await send(content.SerializeToString())
                self._count(-_RESPONSE_COST)
                self._queue.popleft()
            self._has_queued.clear()

    async def _send_events(self, events: Events, send: Callable[[bytes], Awaitable[None]]) -> None:
        responses = events.responses(self._member.limits.request_bytes)
        if events.size > _SHORT_BYTES:
            while response := await asyncio.to_thread(lambda: next(responses, b"")):
                await send(response)
        else:
            for response in responses:
                await send(response)


def _matching(watcher: Watcher, news: News) -> list[int]:
    changes = news.changes
    return [
        position
        for position, key in enumerate(changes.keys)
        if covers(watcher.key, watcher.end, key) and watcher.wants(changes, position)
    ]
