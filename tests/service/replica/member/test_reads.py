"""Waiting for a change, and reads by a lease."""

import asyncio
import gc
import weakref

import pytest

from ionian import BlockingReplica, Lease, LongWork, NotApplied, Replica, Stopped, WrongFolder
from tests.service.replica.clusters import PATIENCE, Journal, items, with_cluster
from tests.service.replica.worlds import in_virtual_time


@in_virtual_time
async def test_a_read_that_has_ended_is_freed_while_another_of_its_round_waits(virtual):
    async def read_twice(replica):
        def query(_): ...

        queries.add(query)
        patient = asyncio.ensure_future(replica.read(items))
        with pytest.raises(NotApplied):
            await asyncio.gather(replica.read(query, timeout=0.2))
        return patient

    queries = weakref.WeakSet()
    await virtual.found()
    virtual.cut(2)
    patient = await virtual[2].run(read_twice)
    await asyncio.sleep(0.1)
    gc.collect()
    assert not queries
    virtual.network.heal()
    assert await patient == []


@in_virtual_time
async def test_wait_for_sees_a_state_that_lasts_for_one_command_of_a_batch(virtual):
    await virtual.found()
    waits = [
        virtual[2].wait_for(lambda journal, n=n: len(journal.items) == n and items(journal))
        for n in (1, 3, 5)
    ]
    await asyncio.sleep(1)
    index = virtual.status(1).last_index
    await asyncio.gather(*(virtual[1].submit(n) for n in range(5)))
    assert virtual.status(1).last_index == index + 1
    assert await asyncio.gather(*waits) == [[0], [0, 1, 2], [0, 1, 2, 3, 4]]
    assert virtual.status(2).pending == 0


@pytest.mark.parametrize("n", [1, 2])
@in_virtual_time
async def test_wait_for_sees_a_change_that_comes_and_goes_right_after_the_call(virtual, n):
    await virtual.found()
    for length in range(0, 40, 2):
        unchanged, changed = (
            virtual[n].wait_for(lambda journal, k=k: len(journal.items) == k, timeout=1)
            for k in (length, length + 1)
        )
        await asyncio.gather(virtual[n].submit("comes"), virtual[n].submit("goes"))
        assert [await unchanged, await changed] == [True, True]


@in_virtual_time
async def test_wait_for_takes_no_state_from_before_the_call(virtual):
    await virtual.found()
    await asyncio.gather(*map(virtual[1].submit, range(3)))
    virtual.kill(2)
    await virtual.start(2)
    for call in [
        virtual[2].wait_for(lambda j, n=n: len(j.items) == n, timeout=3) for n in range(3)
    ]:
        with pytest.raises(NotApplied, match="has not become true"):
            await call


@in_virtual_time
async def test_wait_for_begins_with_a_linearizable_read_and_sees_a_snapshot(virtual):
    await virtual.found()
    later = virtual[3].wait_for(items)
    await asyncio.sleep(1)
    virtual.cut(3)
    await virtual[1].submit(1)
    await asyncio.sleep(3)
    await virtual[1].snapshot()
    past = virtual[3].wait_for(lambda journal: not journal.items, timeout=10)
    virtual.network.heal()
    assert await later == [1]
    with pytest.raises(NotApplied, match="the query has not become true"):
        await past


@in_virtual_time
async def test_errors_end_only_their_own_wait(virtual):
    await virtual.found(1)
    failing = virtual[1].wait_for(lambda journal: journal.items and 1 / 0)
    cancelled, closed = (virtual[1].wait_for(lambda _: False) for _ in range(2))
    with pytest.raises(TypeError, match="cannot be LongWork"):
        await virtual[1].wait_for(lambda _: LongWork(int))
    for call in (virtual[1].read("items"), virtual[1].wait_for(asyncio.sleep)):
        with pytest.raises(TypeError, match="the query must be a function"):
            await call
    cancelled.cancel()
    assert await virtual[1].submit(1) == 1
    assert (type(failing.exception()), virtual.status(1).pending) == (ZeroDivisionError, 1)
    assert await virtual.timed(virtual.nodes.close(virtual.node(1))) < 0.1
    assert type(closed.exception()) is Stopped


@pytest.mark.needs("replicas")
def test_threads_wait_too(tmp_path):
    with BlockingReplica(Journal(), folder=tmp_path, timeout=PATIENCE) as replica:
        assert replica.run(lambda at: asyncio.gather(at.wait_for(items), at.submit("a"))) == [
            ["a"],
            1,
        ]
        assert replica.wait_for(items) == ["a"]


@pytest.mark.parametrize(("lease", "seconds"), [(None, 0.1), (Lease(0.8, 0.05), 0)])
@in_virtual_time
async def test_a_lease_saves_the_round_trip_even_between_writes(virtual, lease, seconds):
    await virtual.found(lease=lease, on_difference="ignore")
    virtual.network.delay = 0.05
    for n in range(5):
        await virtual[1].submit(n)
        assert await virtual.timed(virtual[1].read(items)) == pytest.approx(seconds, abs=0.02)


@in_virtual_time
async def test_a_new_leader_waits_for_the_old_lease(virtual):
    await virtual.found(lease=Lease(5, 0.05))
    await virtual[1].submit("old")
    virtual.cut(1)
    assert await virtual[1].read(items) == ["old"]
    assert await virtual.timed(virtual[2].submit("new")) > 5
    with pytest.raises(NotApplied):
        await virtual[1].read(items, timeout=1)


@with_cluster
async def test_a_node_with_another_lease_is_refused(cluster):
    await cluster.start(1, 2, lease=Lease(0.2, 0.05))
    await cluster[1].submit(1)
    assert await cluster.agreed() == [1]
    for lease in (None, Lease(0.2, 0.01)):
        assert "stop all nodes before you change lease=" in await cluster.failure(
            3, WrongFolder, lease=lease
        )
    await cluster.kill(1, 2)
    await cluster.start(1, 2, 3)
    assert await cluster.agreed() == [1]


@pytest.mark.parametrize(
    ("lease", "message"),
    [(0.8, "must be like Lease"), (Lease(0, 0.1), "positive"), (Lease(1, 5), "5% is 0.05")],
)
def test_a_wrong_lease_is_refused(tmp_path, lease, message):
    with pytest.raises((TypeError, ValueError), match=message):
        Replica(Journal(), folder=tmp_path, lease=lease)


@in_virtual_time
async def test_the_empty_entries_of_a_lease_are_cut_off(virtual):
    await virtual.found(lease=Lease(0.05, 0.05), snapshot_bytes=500)
    while virtual.status(1).last_index < 40:
        await virtual[1].read(lambda _: None)
        await asyncio.sleep(0.05)
    assert virtual.status(1).snapshot_index > 20
