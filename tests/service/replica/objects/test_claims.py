"""Each claim has an owner, and waiters are served in order."""

import asyncio
from functools import partial
from pathlib import Path

import pytest

from ionian import NotApplied
from ionian.objects import Lock, Objects, Queue
from ionian.service.replica.objects.store import LOCK
from tests.service.replica.objects.test_objects import both, homes
from tests.service.replica.worlds import in_virtual_time


def claim(home, kind, **options):
    if kind == LOCK:
        return Lock(home, "name", seconds=600).hold(**options)
    return Queue(home, "name").take(seconds=600, **options)


async def restore(virtual):
    virtual.kill(1)
    names = virtual.node(1).computer.disk.names
    backup = names["backup"]
    names.clear()
    names[str(Path("/backups/backup"))] = backup
    virtual.nodes._options["from_backup"] = "/backups/backup"
    await virtual.start(1)


async def line_up(places, kind, served):
    async def wait(home, number):
        async with claim(home, kind):
            served.append(number)

    tasks = []
    for number, place in enumerate(places):
        tasks.append(place.run(lambda home, number=number: wait(home, number)))
        await asyncio.sleep(0.04)
    return tasks


@both
@pytest.mark.parametrize("kind", [LOCK, "queue"])
@in_virtual_time
async def test_a_cancellation_at_any_moment_leaves_nothing(virtual, by_client, kind):
    entered = []

    async def work(home):
        async with claim(home, kind):
            entered.append(True)
            raise asyncio.CancelledError

    first, _ = await homes(virtual, by_client)
    await first.run(lambda home: Queue(home, "name").put("item"))
    for milliseconds in range(0, 40, 2):
        task = first.run(work)
        await asyncio.sleep(milliseconds / 1000)
        while task.cancel():
            await asyncio.sleep(0)
        await asyncio.sleep(0.1)
        assert await virtual[1].read(lambda o: (len(o._lines), o.query(("size", "name")))) == (0, 1)
    assert 0 < len(entered) < 18


@in_virtual_time
async def test_a_claim_that_arrives_after_its_timeout_is_withdrawn(virtual):
    async def take(home, timeout):
        async with claim(home, "queue", timeout=timeout) as item:
            return item

    await virtual.found(1, machine=Objects)
    client = virtual.client()
    for item in "ab":
        await client.run(lambda home, item=item: Queue(home, "name").put(item))
    virtual.node(1).computer.disk.hung = []
    taking = client.run(lambda home: take(home, 0.2))
    assert await virtual.timed(asyncio.wait([taking])) < 1.25
    assert type(taking.exception()) is NotApplied
    virtual.node(1).computer.disk.recover()
    await asyncio.sleep(0.1)
    assert await virtual[1].read(lambda objects: objects._last_token) == 1
    assert await virtual[1].run(lambda home: take(home, 0)) == "a"


@pytest.mark.parametrize("kind", [LOCK, "queue"])
@in_virtual_time
async def test_a_late_claim_that_nobody_can_withdraw_expires(virtual, kind):
    async def take(home, timeout):
        lock, queue = Lock(home, "name", seconds=5), Queue(home, "name")
        held = lock.hold if kind == LOCK else partial(queue.take, seconds=5)
        async with held(timeout=timeout) as got:
            return got

    await virtual.found(1, machine=Objects)
    client = virtual.client()
    await client.run(lambda home: Queue(home, "name").put("a"))
    virtual.node(1).computer.disk.hung = []
    with pytest.raises(NotApplied, match="if it was granted, it is withdrawn or expires"):
        await client.run(lambda home: take(home, 0.2))
    with pytest.MonkeyPatch.context() as patch:  # the withdrawal never arrives
        patch.setattr(Objects, "apply", ignoring_withdrawals)
        virtual.node(1).computer.disk.recover()
        await asyncio.sleep(0.5)
    taking = virtual[1].run(lambda home: take(home, 10))
    assert 4 < await virtual.timed(taking) < 6
    assert taking.result() == (2 if kind == LOCK else "a")


def ignoring_withdrawals(objects, command, apply=Objects.apply):
    return False if command[0] == "leave" else apply(objects, command)


@pytest.mark.parametrize("waiters", [6, 60])
@pytest.mark.parametrize(("kind", "each"), [(LOCK, 3), ("queue", 4)])
@in_virtual_time
async def test_waiters_are_served_in_order_at_a_fixed_cost(virtual, kind, each, waiters):
    commands, served = [], []
    await virtual.found(1, machine=Objects, on_apply=commands.append)
    client = virtual.client()
    token = await client.run(lambda home: Lock(home, "name", seconds=600).acquire())
    commands.clear()
    tasks = await line_up([client, virtual[1]] * (waiters // 2), kind, served)
    await client.run(lambda home: Lock(home, "name").release(token))
    for task in tasks:
        if kind != LOCK:
            await client.run(lambda home: Queue(home, "name").put(1))
        await task
    assert served == list(range(waiters))
    assert len(commands) == 1 + each * waiters


@in_virtual_time
async def test_absent_waiters_are_passed_together_and_come_back_in_order(virtual):
    paused, living = await homes(virtual, by_client=True)
    token = await living.run(lambda home: Lock(home, "name", seconds=600).acquire())
    served = []
    tasks = await line_up([paused] * 20 + [living] * 2, LOCK, served)
    virtual.world.loop.shut(paused._process.gate)
    await living.run(lambda home: Lock(home, "name").release(token))
    assert await virtual.timed(asyncio.gather(*tasks[20:])) < 3
    virtual.world.loop.open(paused._process.gate)
    await asyncio.gather(*tasks)
    assert served == [20, 21, *range(20)]


@in_virtual_time
async def test_the_line_outlives_snapshots_and_restarts(virtual):
    first, second = await homes(virtual, by_client=True)
    token = await first.run(lambda home: Lock(home, "name", seconds=600).acquire())
    served = []
    tasks = await line_up([first, second] * 3, LOCK, served)
    for n in (1, 2, 3):
        await virtual[n].snapshot()
    virtual.kill(1, 2, 3)
    await virtual.start(1, 2, 3)
    assert await virtual[1].run(lambda home: Lock(home, "name").release(token))
    await asyncio.gather(*tasks)
    assert served == list(range(6))


@in_virtual_time
async def test_a_token_from_before_a_restore_ends_no_other_claim(virtual):
    await virtual.found(1, machine=Objects)
    client = virtual.client()
    token = await client.run(lambda home: Lock(home, "name").acquire())
    virtual.kill(1)
    virtual.node(1).computer.disk.names.clear()
    await virtual.start(1)
    assert await virtual[1].run(lambda home: Lock(home, "name").acquire()) == token
    assert not await client.run(lambda home: Lock(home, "name").renew(token))
    assert not await client.run(lambda home: Lock(home, "name").release(token))
    assert await virtual[1].run(lambda home: Lock(home, "name").release(token))


@pytest.mark.parametrize("kind", [LOCK, "queue"])
@in_virtual_time
async def test_a_restore_delays_holders_for_one_period_whatever_restarts(virtual, kind):
    async def enter(home, **options):
        lock = Lock(home, "name", seconds=8).hold(**options)
        async with lock if kind == LOCK else Queue(home, "name").take(seconds=8, **options):
            return virtual.now

    await virtual.found(1, machine=Objects)
    for item in "ab":
        await virtual[1].run(lambda home, item=item: Queue(home, "name").put(item))
    await virtual[1].backup("/backups/backup")
    restored_at = virtual.now
    await restore(virtual)
    with pytest.raises(NotApplied, match="before the restore may still run; try again in 5 s"):
        await virtual.client().run(lambda home: enter(home, timeout=3))
    for _ in range(2):
        virtual.kill(1)
        await virtual.start(1)
        assert 8 <= await virtual[1].run(enter) - restored_at < 9


@pytest.mark.parametrize("has_successor", [False, True])
@in_virtual_time
async def test_a_restore_revives_no_claim_beside_its_successor(virtual, has_successor):
    await virtual.found(1, machine=Objects)
    client = virtual.client()
    token = await client.run(lambda home: Lock(home, "name").acquire())
    await virtual[1].backup("/backups/backup")
    if has_successor:
        await virtual.client().run(lambda home: Lock(home, "name").acquire())
    await restore(virtual)
    await client.read(("size", "any"))
    assert await client.run(lambda home: Lock(home, "name").renew(token)) != has_successor


@both
@pytest.mark.parametrize("cancels", [False, True])
@in_virtual_time
async def test_closing_at_any_moment_leaves_only_the_claim_of_a_block(virtual, by_client, cancels):
    async def work(home, name):
        async with Lock(home, name, seconds=600).hold():
            inside.append(name)
            await asyncio.sleep(10)

    await virtual.found(1, machine=Objects)
    await virtual[1].run(lambda home: Lock(home, "held", seconds=600).acquire())
    inside = []
    for name, seconds in [("held", 0.1), *((str(n), n * n / 4000) for n in range(12))]:
        place = virtual.client() if by_client else virtual[1]
        await place.run(lambda home: Queue(home, "name").put(1))
        task = place.run(lambda home, name=name: work(home, name))
        await asyncio.sleep(seconds)
        if cancels:
            task.cancel()
        assert await virtual.timed(place.close()) < 0.1
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)
        virtual.kill(1)
        await virtual.start(1)
    lines = await virtual[1].read(lambda o: {n: line.waiters for (_, n), line in o._lines.items()})
    assert lines == {name: {} for name in ["held", *(() if cancels else inside)]}
    assert 0 < len(inside) < 12
