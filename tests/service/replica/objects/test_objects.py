"""The built-in dict, queue and lock, at a member and through a client."""

import asyncio
from contextlib import suppress

import pytest

from ionian import BlockingReplica, NotApplied, Replica, assert_replicates
from ionian.objects import ClaimLost, Dict, Lock, Objects, Queue
from tests.service.replica.clusters import PATIENCE, Journal
from tests.service.replica.machine.test_declared_types import JOB, Job
from tests.service.replica.worlds import in_virtual_time

both = pytest.mark.parametrize("by_client", [False, True])


async def homes(virtual, by_client):
    await virtual.found(machine=Objects, snapshot_bytes=1000)
    return (virtual.client(), virtual.client()) if by_client else (virtual[2], virtual[3])


@both
@in_virtual_time
async def test_a_dict_beside_other_objects_of_the_same_name(virtual, by_client):
    async def use(home):
        jobs = Dict(home, "name", Job)
        await Queue(home, "name").put(1)
        await Lock(home, "name").acquire()
        assert (
            await jobs.get("a"),
            await jobs.replace("a", JOB, None),
            await jobs.replace("a", None, JOB),
        ) == (None, False, True)
        assert (await jobs.items(), await Dict(home, "other").items()) == ({"a": JOB}, {})
        with pytest.raises(TypeError, match="pass its class"):
            await Dict(home, "name").get("a")
        await asyncio.sleep(1)
        await jobs.set("a", None)
        assert await jobs.items() == {}

    first, second = await homes(virtual, by_client)
    waiting = second.run(lambda home: Dict(home, "name", Job).wait_for("a"))
    await first.run(use)
    assert await waiting == JOB


@both
@in_virtual_time
async def test_no_increment_is_lost(virtual, by_client):
    async def count(home):
        numbers = Dict(home, "numbers")
        for _ in range(10):
            while not await numbers.replace("n", old := await numbers.get("n"), (old or 0) + 1):
                pass
        return await numbers.get("n")

    assert (
        max(await asyncio.gather(*(home.run(count) for home in await homes(virtual, by_client))))
        == 20
    )


@both
@in_virtual_time
async def test_holders_never_overlap_and_their_tokens_rise(virtual, by_client):
    events = []

    async def work(home):
        for seconds in (0.1, 25, 0.1):
            async with Lock(home, "lock").hold() as token:
                events.append(token)
                await asyncio.sleep(seconds)
                events.append(token)

    working = [home.run(work) for home in await homes(virtual, by_client)]
    await asyncio.sleep(10)
    virtual.kill(1)
    await asyncio.gather(*working)
    assert events == sorted(events)
    assert len(set(events)) == 6


@both
@in_virtual_time
async def test_a_lock_expires_but_not_early(virtual, by_client):
    first, second = await homes(virtual, by_client)
    old = await first.run(lambda home: Lock(home, "lock", seconds=5).acquire())
    await asyncio.sleep(3)
    began = virtual.now
    assert await first.run(lambda home: Lock(home, "lock").renew(old))
    for timeout in (0, 1):
        with pytest.raises(NotApplied, match="is held"):
            await second.run(lambda home: Lock(home, "lock").acquire(timeout=timeout))  # noqa: B023  # awaited at once
    new = await second.run(lambda home: Lock(home, "lock", seconds=1).acquire())
    assert new > old
    assert 5 * 0.999 < virtual.now - began < 5.3
    assert not await first.run(lambda home: Lock(home, "lock").renew(old))
    assert not await first.run(lambda home: Lock(home, "lock").release(old))
    await asyncio.sleep(1.1)
    assert await first.run(lambda home: Lock(home, "lock").acquire(timeout=0)) > new


@pytest.mark.parametrize("rate", [0.95, 1.05])
@in_virtual_time
async def test_a_holder_that_is_cut_off_stops_before_the_next_one_begins(virtual, rate):
    first, second = await homes(virtual, by_client=False)
    virtual.node(3).computer.clock_rate = rate
    inside = []

    async def work(home):
        async with Lock(home, "lock").hold():
            assert not inside
            inside.append(home)
            try:
                await asyncio.sleep(30)
            finally:
                inside.remove(home)

    holding = first.run(work)
    await asyncio.sleep(1)
    waiting = second.run(work)
    await asyncio.sleep(5)
    virtual.cut(2)
    with pytest.raises(ClaimLost):
        await holding
    await waiting


async def ignores_cancellations():
    for _ in range(40):
        with suppress(asyncio.CancelledError):
            await asyncio.sleep(100)


async def raises_another_error():
    try:
        await asyncio.sleep(100)
    finally:
        await asyncio.sleep(0.4)
        raise KeyError("cleaned up")


@pytest.mark.parametrize("block", [ignores_cancellations, raises_another_error])
@in_virtual_time
async def test_a_loss_ends_any_block_in_time(virtual, block):
    async def work(home):
        with pytest.raises(ClaimLost) as lost:  # noqa: PT012
            async with Lock(home, "lock").hold():
                virtual.cut(2)
                await block()
        assert isinstance(lost.value.__cause__, KeyError) == (block is raises_another_error)
        assert not asyncio.current_task().cancelling()
        await asyncio.sleep(1)

    home, _ = await homes(virtual, by_client=False)
    assert await virtual.timed(home.run(work)) < 10.1


async def in_a_group(work):
    async with asyncio.TaskGroup() as group:
        group.create_task(work)
        await asyncio.sleep(100)


async def gathered(work):
    await asyncio.gather(work, asyncio.sleep(100))


async def limited(work):
    await asyncio.wait_for(work, 100)


async def nested(work):
    await limited(gathered(in_a_group(work)))


@pytest.mark.parametrize("run", [in_a_group, gathered, limited, nested, asyncio.shield])
@in_virtual_time
async def test_a_loss_ends_the_tasks_that_a_block_waits_for(virtual, run):
    ended = asyncio.Event()

    async def stubborn():
        with suppress(asyncio.CancelledError):
            await asyncio.sleep(20)
        try:
            await asyncio.sleep(20)
        finally:
            ended.set()

    async def work(home):
        with pytest.raises(ClaimLost):  # noqa: PT012
            async with Lock(home, "lock").hold():
                virtual.cut(2)
                await run(stubborn())
        await ended.wait()

    home, _ = await homes(virtual, by_client=False)
    seconds = await virtual.timed(home.run(work))
    assert seconds >= 40 if run is asyncio.shield else seconds < 9.1


@in_virtual_time
async def test_a_timeout_holds_at_a_node_that_is_cut_off(virtual):
    home, _ = await homes(virtual, by_client=False)
    virtual.cut(2)
    taking = home.run(lambda home: Lock(home, "lock").acquire(timeout=1))
    assert await virtual.timed(asyncio.wait([taking])) < 2.1
    assert type(taking.exception()) is NotApplied


@in_virtual_time
async def test_a_lock_outlives_a_restart_of_all_nodes(virtual):
    client, _ = await homes(virtual, by_client=True)
    old = await client.run(lambda home: Lock(home, "lock").acquire())
    for n in (1, 2, 3):
        await virtual[n].snapshot()
    virtual.kill(1, 2, 3)
    await virtual.start(1, 2, 3)
    taking = client.run(lambda home: Lock(home, "lock").acquire())
    assert await virtual.timed(taking) > 9.9
    assert taking.result() > old


@both
@in_virtual_time
async def test_each_item_is_worked_on_although_workers_fail_and_die(virtual, by_client):
    first, second = await homes(virtual, by_client)
    large = bytes(10_000)

    async def fail_and_hang(home):
        queue = Queue(home, "jobs")
        for item in ("fails", large, "waits"):
            await queue.put(item)
        with pytest.raises(KeyError):
            async with queue.take() as item:
                raise KeyError(item)
        async with queue.take():
            await asyncio.sleep(1000)

    async def work(home):
        queue, done = Queue(home, "jobs"), []
        assert await queue.size() == 2
        for _ in range(3):
            async with queue.take() as item:
                done.append(item)
        with pytest.raises(NotApplied):
            async with queue.take(timeout=30):
                pass
        return done

    hanging = first.run(fail_and_hang)
    await asyncio.sleep(15)
    virtual.world.loop.shut(first._process.gate)
    assert await second.run(work) == ["waits", "fails", large]
    virtual.world.loop.open(first._process.gate)
    with pytest.raises(ClaimLost):
        await hanging


@in_virtual_time
async def test_a_worker_that_waits_at_an_empty_queue_notices_the_claim_of_another(virtual):
    first, second = await homes(virtual, by_client=False)
    taken = []

    async def work(home):
        async with Queue(home, "jobs").take(seconds=2) as item:
            taken.append(home)
            await asyncio.sleep(1)
        return item

    workers = {home.target: (n, home.run(work)) for n, home in ((2, first), (3, second))}
    await asyncio.sleep(1)
    await virtual[1].run(lambda home: Queue(home, "jobs").put("job"))
    await asyncio.sleep(0.5)
    n, killed = workers.pop(*taken)
    virtual.kill(n)
    killed.cancel()
    assert await workers.popitem()[1][1] == "job"


@pytest.mark.slow
def test_the_store_is_deterministic_and_its_snapshot_is_whole():
    places = [(kind, "name") for kind in ("lock", "queue")]

    def command(random):
        place, token = random.choice(places), random.randint(1, 9)
        owner, other = random.choices([b"a", b"b", b"c"], k=2)
        return random.choice(
            [
                ("take", *place, owner, 1.0, random.randint(0, 2)),
                ("take", *place, owner, 1.0, 0, other, token, 0, other),
                ("leave", *place, owner, random.choice(["done", "failed", "unused"])),
                ("set", "name", "key", random.choice([None, b"a"])),
                ("swap", "name", "key", None, b"b"),
                ("put", "name", b"item"),
                ("claim", *place, 1.0),
                ("replace", *place, 2.0, token, random.randint(0, 1)),
                ("renew", *place, token),
                ("end", *place, token, random.random() < 0.5),
            ]
        )

    assert assert_replicates(Objects, command, runs=1).raised == 0


@pytest.mark.needs("replicas")
def test_threads_use_objects_and_wrong_homes_are_refused(tmp_path):
    with BlockingReplica(Objects(), folder=tmp_path, timeout=PATIENCE) as replica:
        replica.run(lambda home: Dict(home, "d").set("a", 1))
        assert replica.run(lambda home: Dict(home, "d").get("a")) == 1
        with pytest.raises(TypeError, match="within its method `run`"):
            Dict(replica, "d")
        with pytest.raises(TypeError, match="a key must be a str"):
            replica.run(lambda home: Dict(home, "d").get(1))
    with pytest.raises(TypeError, match=r"Replica\(Objects\(\)"):
        Lock(Replica(Journal(), folder=tmp_path), "lock")
