"""Watchers at moments that a client cannot choose: the store is changed directly, with no replica
between.
"""

import asyncio
from contextlib import asynccontextmanager

from ionian.serve.api import messages as pb
from ionian.serve.services.member import Limits, Summary
from ionian.serve.services.watch_stream import WatchStream
from ionian.serve.services.watchers import Watchers
from ionian.serve.store import commands
from ionian.serve.store.store import Store
from tests.ionian.serve.test_store import apply, put


class Bench:
    """Stands for the member, and for the client."""

    def __init__(self, limits):
        self.limits = limits
        self.summary = Summary()
        self.store = Store()
        self.watchers = Watchers()
        self.requests = asyncio.Queue()
        self.responses = asyncio.Queue(1)

    async def look(self, query):
        await asyncio.sleep(0)
        return query(self.store)

    def apply(self, *some):
        for command in some:
            apply(self.store, command)
            self.watchers.notice(self.store)

    async def create(self, **fields):
        self.requests.put_nowait(pb.WatchRequest(create_request=fields))
        assert (await self.next()).created

    async def next(self):
        return pb.WatchResponse.FromString(await self.responses.get())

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
    return lambda: asyncio.run(test())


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
            bench.store.restore(leader.snapshot())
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
