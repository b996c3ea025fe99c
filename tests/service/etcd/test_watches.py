"""Watchers at moments that a client cannot choose: the store is changed directly, with no replica
between.
"""

import asyncio
import tracemalloc
from contextlib import asynccontextmanager
from functools import wraps
from itertools import product
from random import Random

import pytest

from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.services import watch_stream
from ionian.service.etcd.services.member import Limits, Summary
from ionian.service.etcd.services.range_index import Span, Spans
from ionian.service.etcd.services.watch_stream import WatchStream
from ionian.service.etcd.services.watchers import Watcher, Watchers
from ionian.service.etcd.store import commands
from ionian.service.etcd.store.keyspace import covers
from ionian.service.etcd.store.store import Store
from ionian.service.replica.machine.long_work import state_of
from tests.service.etcd.test_store import apply, lines_run, put, whole


class Bench:
    """A stub of both the member and the client."""

    def __init__(self, limits):
        self.limits = limits
        self.summary = Summary()
        self.store = Store()
        self.watchers = Watchers()
        self.requests = asyncio.Queue()
        self.responses = asyncio.Queue(1)

    async def look(self, query):
        await asyncio.sleep(0)
        return state_of(query(self.store))

    def apply(self, *some):
        for command in some:
            apply(self.store, command)
            self.watchers.notice(self.store)

    async def create(self, **fields):
        self.requests.put_nowait(pb.WatchRequest(create_request=fields))
        assert (await self.next()).created

    async def next(self):
        return pb.WatchResponse.FromString(whole(await self.responses.get()))

    async def each_request(self):
        while True:
            yield await self.requests.get()


@asynccontextmanager
async def started(**limits):
    bench = Bench(Limits(**limits))
    async with asyncio.timeout(120), asyncio.TaskGroup() as group:
        stream = WatchStream(bench, bench.watchers).serve(bench.each_request(), bench.responses.put)
        tasks = [group.create_task(stream), group.create_task(bench.watchers.dispatch())]
        yield bench
        for task in tasks:
            task.cancel()
    assert len(bench.watchers) == 0


def in_loop(test):
    return wraps(test)(lambda **fixtures: asyncio.run(test(**fixtures)))


def revisions(response):
    return [event.kv.mod_revision for event in response.events]


@in_loop
async def test_history_and_present_meet_without_a_gap():
    async with started() as bench:
        bench.apply(*[put(b"a")] * 2500)
        await bench.create(key=b"a", start_revision=2)
        seen = []
        while len(seen) < 2520:
            bench.apply(put(b"a"))
            seen += revisions(await bench.next())
        assert seen == list(range(2, 2 + len(seen)))


@in_loop
async def test_a_compaction_does_not_overtake_a_watcher_that_is_up_to_date():
    async with started() as bench:
        await bench.create(key=b"a")
        bench.apply(put(b"a"), put(b"a"), put(b"a"), commands.Compact(4))
        assert revisions(await bench.next()) == [2, 3, 4]


@in_loop
async def test_a_snapshot_brings_its_events_or_cancels():
    leader = Store()
    async with started() as bench:
        await bench.create(key=b"a")
        await bench.create(key=b"a", start_revision=6)
        for changes in (
            [put(b"a"), put(b"a")],
            [put(b"a"), put(b"a"), put(b"a"), commands.Compact(5)],
        ):
            for command in changes:
                apply(leader, command)
            bench.store.restore(leader.snapshot().state)
            bench.watchers.notice(bench.store)
        first, second, third = [await bench.next() for _ in range(3)]
        assert (first.watch_id, revisions(first)) == (0, [2, 3])
        assert (second.watch_id, second.canceled, second.compact_revision) == (0, True, 5)
        assert (third.watch_id, revisions(third)) == (1, [6])


@in_loop
async def test_a_deletion_at_the_compacted_revision_is_an_event():
    async with started() as bench:
        bench.apply(
            put(b"a"),
            commands.DeleteRange(pb.DeleteRangeRequest(key=b"a").SerializeToString()),
            commands.Compact(3),
        )
        await bench.create(key=b"a", start_revision=3)
        assert revisions(await bench.next()) == [3]


@in_loop
async def test_progress_follows_exactly_the_events_up_to_its_revision():
    async with started() as bench:
        bench.apply(*[put(b"a")] * 2500)
        await bench.create(key=b"a", start_revision=2)
        last = 0
        for _ in range(3):
            bench.requests.put_nowait(pb.WatchRequest(progress_request={}))
            for _ in range(30):  # meanwhile, the client reads nothing
                bench.apply(put(b"a"))
                await asyncio.sleep(0)
            while (response := await bench.next()).events:
                last = revisions(response)[-1]
            assert (response.watch_id, response.header.revision) == (-1, last)


@in_loop
async def test_an_idle_watcher_is_notified_if_it_has_asked():
    async with started(progress_interval=0.01) as bench:
        bench.apply(put(b"b"))
        await bench.create(key=b"a")
        await bench.create(key=b"a", progress_notify=True)
        for _ in range(2):
            response = await bench.next()
            assert (response.watch_id, response.header.revision, revisions(response)) == (1, 2, [])


async def turns(count=30):
    for _ in range(count):
        await asyncio.sleep(0)


@in_loop
async def test_no_notice_names_a_revision_before_the_start():
    async with started(progress_interval=0.001) as bench:
        await bench.create(key=b"a", start_revision=3, progress_notify=True)
        for _ in range(2):
            bench.requests.put_nowait(pb.WatchRequest(progress_request={}))
            await asyncio.sleep(0.01)
            await turns()
            assert bench.responses.empty()
            bench.apply(put(b"b"))
        bench.requests.put_nowait(pb.WatchRequest(progress_request={}))
        notices = {}
        while len(notices) < 2:
            response = await bench.next()
            notices[response.watch_id] = response.header.revision
        assert notices == {0: 3, -1: 3}


@in_loop
async def test_only_a_compaction_cancels_a_watcher_that_lags():
    async with started() as bench:
        await bench.create(key=b"a")
        for _ in range(25):
            bench.apply(put(b"a", value=bytes(1 << 20)))
            await turns()
        bench.apply(commands.Compact(26))
        seen = []
        while not (response := await bench.next()).canceled:
            seen += revisions(response)
        assert 16 <= len(seen) < 24
        assert seen == list(range(2, 2 + len(seen)))
        assert response.compact_revision == 26


@in_loop
async def test_watchers_share_the_encoding_even_when_they_lag(monkeypatch):
    encoded = []
    event = pb.Event
    monkeypatch.setattr(pb, "Event", lambda **fields: encoded.append(fields) or event(**fields))
    async with started() as bench:
        for _ in range(500):
            await bench.create(key=b"p/", range_end=b"p0", prev_kv=True)
        for _ in range(20):
            bench.apply(put(b"p/a", value=bytes(2000)))
            await turns()
        assert any(bench.watchers.lagging)
        seen = [[] for _ in range(500)]
        while sum(map(len, seen)) < 500 * 20:
            response = await bench.next()
            assert not response.canceled
            seen[response.watch_id] += revisions(response)
    assert seen == [list(range(2, 22))] * 500
    assert len(encoded) == 20


LARGE = bytes(200_000)
KEPT_ALIVE = {
    "another key's value": ({}, lambda _: [put(b"other", value=LARGE), put(b"p/a")]),
    "a replaced value": (
        {"filters": ["NOPUT"]},
        lambda _: [put(b"p/a", value=LARGE), deletion(b"p/a")],
    ),
    "a deleted key": (
        {"filters": ["NOPUT"]},
        lambda n: [put(b"p/%d" % n + LARGE), deletion(b"p/%d" % n + LARGE)],
    ),
}


def deletion(key):
    return commands.DeleteRange(pb.DeleteRangeRequest(key=key).SerializeToString())


@pytest.mark.parametrize("what", KEPT_ALIVE)
@in_loop
async def test_a_stalled_watcher_keeps_no_more_than_its_limit(monkeypatch, what):
    monkeypatch.setattr(watch_stream, "_LAG_BYTES", 1 << 20)
    fields, writes = KEPT_ALIVE[what]
    async with started() as bench:
        await bench.create(key=b"p/", range_end=b"p0", **fields)
        tracemalloc.start()
        try:
            for number in range(50):
                bench.apply(put(b"p/b"), deletion(b"p/b"), *writes(number))
                await turns()
                bench.apply(commands.Compact(bench.store.keyspace.revision))
            kept, _ = tracemalloc.get_traced_memory()
        finally:
            tracemalloc.stop()
    assert kept < 4 << 20


@pytest.mark.parametrize("seed", range(10))
@in_loop
async def test_events_and_notices_keep_their_order_at_any_pace(monkeypatch, seed):
    """With tiny limits, watchers fall behind and catch up all the time."""
    for name, value in {"_LAG_BYTES": 1500, "_ROOM_BYTES": 800, "AT_ONCE": 3}.items():
        monkeypatch.setattr(watch_stream, name, value)
    monkeypatch.setattr("ionian.service.etcd.services.task_helpers._TURN", -1)
    random = Random(seed)
    requests, written, starts, seen = [], {}, {}, {}

    def check(response):
        assert not response.canceled
        watcher, revision = response.watch_id, response.header.revision
        if response.created:
            starts[watcher] = requests[watcher].start_revision or revision + 1
            seen[watcher] = []
        elif response.events:
            seen[watcher] += revisions(response)
        else:
            for each in seen if watcher == -1 else [watcher]:
                request = requests[each]
                assert revision >= max(request.start_revision, starts[each] - 1)
                due = range(max(starts[each], 2), revision + 1)
                span = request.key, request.range_end
                assert seen[each] == [one for one in due if covers(*span, written[one])]
        return watcher == -1 and revision == max(written, default=0) and len(seen) == len(requests)

    async with started(progress_interval=0.002) as bench:
        for step in range(600):
            key = random.choice([b"a", b"b", b"c"])
            if random.random() < 0.3 or step > 590:
                bench.apply(put(key))
                written[bench.store.keyspace.revision] = key
            if step % 50 == 0:
                request = pb.WatchCreateRequest(key=key, progress_notify=True)
                request.range_end = random.choice([b"", b"d"])
                request.start_revision = random.choice([0, 1, len(written), len(written) + 5])
                requests.append(request)
                bench.requests.put_nowait(pb.WatchRequest(create_request=request))
            if random.random() < 0.1:
                bench.requests.put_nowait(pb.WatchRequest(progress_request={}))
            for _ in range(random.randrange(8)):
                await asyncio.sleep(0)
                if step % 100 < 70 and not bench.responses.empty():
                    check(await bench.next())
        bench.requests.put_nowait(pb.WatchRequest(progress_request={}))
        while not check(await bench.next()):
            pass


def test_a_write_costs_the_same_beside_watchers_of_other_prefixes():
    def cost(others):
        bench = Bench(Limits())
        for number in range(others):
            request = pb.WatchCreateRequest(key=b"p/%04d/" % number, range_end=b"p/%04d0" % number)
            bench.watchers.add(Watcher(number, request, None, 2))
        lines = lines_run(lambda: bench.apply(put(b"p/2500-and-more")))
        assert bench.watchers.dispatched == 2, "no work is left for later"
        return lines

    assert cost(5000) == cost(1)


def test_the_index_finds_exactly_the_ranges_that_hold_a_key():
    keys = [bytes(key) for size in (1, 2, 3) for key in product((0, 1, 255), repeat=size)]
    pairs = product(keys, [b"", *keys])
    kept = [Span(start, end) for start, end in pairs if start < end or end in (b"", b"\0")]
    Random(1).shuffle(kept)
    spans = Spans()
    for span in kept:
        spans.add(span)
    while kept:
        for key in keys:
            assert sorted(spans.holding(key)) == sorted(s for s in kept if covers(*s, key))
        for _ in range(len(kept) // 2 + 1):
            spans.remove(kept.pop())
    assert vars(spans) == vars(Spans())


@pytest.mark.parametrize("fragment", [False, True])
@in_loop
async def test_only_a_single_revision_is_large_or_in_fragments(fragment):
    async with started() as bench:
        sizes = [600_000, 100, 900_000, 100, 900_000]
        bench.apply(*[put(b"%d" % key, value=bytes(size)) for key, size in enumerate(sizes)])
        everything = {"key": b"0", "range_end": b"9", "prev_kv": True}
        bench.apply(commands.DeleteRange(pb.DeleteRangeRequest(**everything).SerializeToString()))
        bench.apply(put(b"0"))
        await bench.create(**everything, start_revision=2, fragment=fragment)
        deletion = [(7, [7] * 4, True), (7, [7], False)] if fragment else [(7, [7] * 5, False)]
        earlier = [(3, [2, 3], False), (5, [4, 5], False), (6, [6], False)]
        for expected in [*earlier, *deletion, (8, [8], False)]:
            response = await bench.next()
            assert (response.header.revision, revisions(response), response.fragment) == expected
