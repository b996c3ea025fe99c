"""The service Watch: the watchers of one stream.

A watcher from an old revision reads the history at the pace of its client. Once it is up to date,
events are queued for it. If the client leaves too many there, the watcher goes back to reading the
history. So it never has a gap, and only a compaction cancels it.

A progress notification promises that all events up to its revision were sent. Kubernetes answers
lists from its cache on that promise, and clients resume after that revision when they reconnect.
"""

import asyncio
from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import dataclass
from functools import partial

from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.checks import check_enum
from ionian.service.etcd.api.long_responses import Response
from ionian.service.etcd.services.events import ChangeBatch, Events
from ionian.service.etcd.services.member import Member
from ionian.service.etcd.services.range_index import Span
from ionian.service.etcd.services.task_helpers import Turn, forever, race
from ionian.service.etcd.services.watchers import AT_ONCE, Group, Watcher, Watchers
from ionian.service.etcd.store.keyspace import NO_END
from ionian.service.etcd.store.store import Store
from ionian.service.replica.machine.long_work import Copy

type _Send = Callable[[Response], Awaitable[None]]

_LAG_BYTES = 16 << 20
"""While more than this waits, a watcher with a new event goes back to reading the history."""
_ROOM_BYTES = 1 << 20
"""History and further requests are read only while less than this waits."""
_RESPONSE_COST = 256
_SHORT_BYTES = 256 << 10
"""Larger batches of events are encoded in a thread."""
_NO_WATCHER = -1


@dataclass(frozen=True)
class _Step:
    """A part of the history, and its readers. A watcher that comes later may need more."""

    news: ChangeBatch
    watchers: list[Watcher]


class WatchStream:
    """One call of Watch."""

    def __init__(self, member: Member, watchers: Watchers) -> None:
        self._member = member
        self._watchers = watchers
        self._by_id: dict[int, Watcher] = {}
        self._next_id = 0
        self._behind = Group()
        """The watchers that read the history."""
        self._has_behind = asyncio.Event()
        self._wants_progress = False
        self._queue: deque[Events | pb.WatchResponse] = deque()
        self._open: dict[int, Events] = {}
        """By watcher: the queued batches to which more events can be added."""
        self._queued_bytes = 0
        self._has_queued = asyncio.Event()
        self._has_room = asyncio.Event()
        self._has_room.set()

    async def serve(self, requests: AsyncIterator[pb.WatchRequest], send: _Send) -> None:
        """Serve until the call is cancelled."""
        self._watchers.lagging.add(self._behind)
        try:
            await race(self._take(requests), self._send(send), self._catch_up(), self._notify())
        finally:
            self._watchers.lagging.remove(self._behind)
            for watcher in self._by_id.values():
                self._watchers.discard(watcher)
            self._by_id.clear()  # they refer to this stream, and a cycle is freed only much later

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
                    pass  # as in etcd, an empty request must not end the stream's watchers
        await forever()  # a client that has no more requests still wants its events

    def _create(self, request: pb.WatchCreateRequest, store: Store) -> None:
        response = pb.WatchResponse(header=store.header(), created=True)
        start = request.start_revision or store.keyspace.revision + 1
        watcher = Watcher(request.watch_id, request, self, start)
        if watcher.span.end not in (b"", NO_END) and watcher.span.end <= watcher.span.start:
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
            self._fall_behind(watcher)

    # --- History

    def _fall_behind(self, watcher: Watcher) -> None:
        self._watchers.discard(watcher)
        self._behind.add(watcher)
        self._has_behind.set()

    async def _catch_up(self) -> None:
        while True:
            await self._has_behind.wait()
            self._has_behind.clear()
            while self._behind:
                await self._has_room.wait()
                await self._read_history()
            if self._wants_progress:
                await self._answer_progress()

    async def _read_history(self) -> None:
        """One step for all watchers that are behind. The earliest of them decides where it is."""
        step: _Step | None = await self._member.look(self._next_step)
        if step is None:
            return
        matches = await self._behind.match(step.news.changes, Turn())
        self._take_step(step, matches)

    def _next_step(self, store: Store) -> Copy[_Step | None]:
        """Some whole revisions. None if no watcher is behind any more."""
        keyspace = store.keyspace
        history = keyspace.history
        self._behind.end_compacted(keyspace.compacted)
        watchers = self._behind.listed()
        if not watchers:
            return Copy(None)
        first = history.position(min(watcher.start for watcher in watchers))
        is_last = len(history) - first <= AT_ONCE
        revision = keyspace.revision if is_last else history.revisions[first + AT_ONCE - 1]
        changes = history[first : history.position(revision + 1)]
        step = _Step(ChangeBatch(changes, revision, keyspace.compacted), watchers)
        if not is_last:
            return Copy(step)  # the changes are a copy, and watchers have an identity
        # Within this query, no write can slip between the history and the present.
        self._take_step(step, self._behind.match_at_once(changes))
        for watcher in watchers:
            self._behind.discard(watcher)
            self._watchers.add(watcher)
        return Copy(None)

    def _take_step(self, step: _Step, matches: dict[Span, list[int]]) -> None:
        news = step.news
        for watcher in step.watchers:
            if watcher.start > news.revision or watcher not in self._behind:
                continue
            positions = matches.get(watcher.span)
            if positions and (wanted := watcher.wanted(news.changes, positions)):
                self._push_events(watcher, news, wanted)
            watcher.start = news.revision + 1

    # --- Progress

    async def _answer_progress(self) -> None:
        """One notification covers all watchers of the stream, so it waits for those that lag."""
        self._wants_progress = False
        await self._watchers.settle()
        watchers = [watcher for watcher in self._by_id.values() if watcher in self._watchers]
        revision = self._watchers.dispatched
        if any(watcher.request.start_revision > revision for watcher in watchers):
            return  # that revision may never come; the client asks again
        if not self._behind and all(map(self._may_hear_progress, watchers)):
            self._push_progress(_NO_WATCHER)
        else:  # one has fallen behind meanwhile, or was created
            self._wants_progress = True
            self._has_behind.set()

    def _may_hear_progress(self, watcher: Watcher) -> bool:
        """Whether its events are queued exactly up to `dispatched`, and it has started by then."""
        earliest = max(watcher.request.start_revision, watcher.start - 1)
        return watcher in self._watchers and earliest <= self._watchers.dispatched

    async def _notify(self) -> None:
        while True:
            await asyncio.sleep(self._member.limits.progress_interval)
            await self._has_room.wait()
            await self._watchers.settle()
            for watcher in self._by_id.values():
                is_due = watcher.request.progress_notify and watcher.is_idle
                if is_due and self._may_hear_progress(watcher):
                    self._push_progress(watcher.id)
                watcher.is_idle = True

    def _push_progress(self, watch_id: int) -> None:
        self._open.clear()  # later events must not overtake it
        header = pb.ResponseHeader(revision=self._watchers.dispatched)
        self._push(pb.WatchResponse(header=header, watch_id=watch_id))

    # --- The queue

    def deliver(self, watcher: Watcher, news: ChangeBatch, positions: list[int]) -> None:
        """Queue new events, or leave them in the history if too many wait."""
        if self._queued_bytes > _LAG_BYTES:
            watcher.start = news.changes.revisions[positions[0]]
            self._fall_behind(watcher)
        else:
            self._push_events(watcher, news, positions)

    def end_compacted(self, watcher: Watcher, compacted: int) -> None:
        """Cancel a watcher that would miss changes. As in etcd, its id stays taken."""
        self._end(watcher, pb.WatchResponse(compact_revision=compacted))

    def _end(self, watcher: Watcher, response: pb.WatchResponse) -> None:
        self._watchers.discard(watcher)
        self._behind.discard(watcher)
        self._open.pop(watcher.id, None)
        response.header.revision = 0 if response.compact_revision else self._member.summary.revision
        response.watch_id = watcher.id
        response.canceled = True
        self._push(response)

    def _push_events(self, watcher: Watcher, news: ChangeBatch, positions: list[int]) -> None:
        watcher.is_idle = False
        if watcher.id not in self._open:
            self._open[watcher.id] = Events(watcher.id, watcher.request)
            self._push(self._open[watcher.id])
        self._count(self._open[watcher.id].add(news, positions))

    def _push(self, content: Events | pb.WatchResponse) -> None:
        self._queue.append(content)
        self._count(_RESPONSE_COST)
        self._has_queued.set()

    def _count(self, size: int) -> None:
        self._queued_bytes += size
        if self._queued_bytes < _ROOM_BYTES:
            self._has_room.set()
        else:
            self._has_room.clear()

    async def _send(self, send: _Send) -> None:
        while True:
            await self._has_queued.wait()
            turn = Turn()
            while self._queue:
                content = self._queue.popleft()
                if isinstance(content, Events):
                    if self._open.get(content.watch_id) is content:
                        del self._open[content.watch_id]
                    await self._send_events(content, send)
                    self._count(-content.size)
                else:
                    await send(content.SerializeToString())
                del content  # else an idle stream would keep its last events
                self._count(-_RESPONSE_COST)
                await turn.share()
            self._has_queued.clear()

    async def _send_events(self, events: Events, send: _Send) -> None:
        responses = events.responses(self._watchers.encoder, self._member.limits.request_bytes)
        if events.size > _SHORT_BYTES:
            while response := await asyncio.to_thread(lambda: next(responses, b"")):
                await send(response)
        else:
            for response in responses:
                await send(response)
