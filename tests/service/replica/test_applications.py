"""What a server needs of its replica: long work, a look at each change, and a new node's id."""

import asyncio
import threading

import pytest

from ionian import (
    CommandFailed,
    LongWork,
    NotApplied,
    Replica,
    assert_replicates,
    discover,
    salvage,
)
from tests.service.replica.clusters import PATIENCE, Journal, items, until, with_cluster


class Slow(Journal):
    """Applies each command in a thread, as soon as the gate is open."""

    def __init__(self):
        super().__init__()
        self.gate = threading.Event()
        self.gate.set()

    def apply(self, command):
        return LongWork(lambda: self.gate.wait(PATIENCE) and Journal.apply(self, command))


@with_cluster
async def test_long_work_keeps_its_turn_while_the_log_continues(cluster):
    machine = Slow()
    await cluster.start(1, machine=lambda: machine)
    await cluster.start(2, 3, machine=Slow)
    machine.gate.clear()
    first = asyncio.create_task(cluster[1].submit("a"))
    await until(lambda: cluster[1]._driver.applier._lent)
    reading = asyncio.create_task(cluster[1].read(items, stale=True))
    assert await cluster[2].submit("b") == 2
    index = cluster[2].status().commit_index
    await until(lambda: cluster[1].status().commit_index >= index)
    assert not first.done()
    assert not reading.done()
    machine.gate.set()
    assert await first == 1
    assert "a" in await reading
    assert await cluster.agreed() == ["a", "b"]


@with_cluster
async def test_errors_and_timeouts_of_long_work_reach_the_caller(cluster):
    machine = Slow()
    replica = await cluster.start(1, members=None, machine=lambda: machine)
    with pytest.raises(CommandFailed, match="no such thing"):
        await replica.submit("fail")
    with pytest.raises(ZeroDivisionError):
        await replica.read(lambda _: LongWork(lambda: 1 / 0))
    assert await replica.read(lambda _: LongWork(threading.get_ident)) != threading.get_ident()
    machine.gate.clear()
    with pytest.raises(NotApplied):
        await replica.read(lambda _: LongWork(machine.gate.wait), timeout=0.05)
    machine.gate.set()
    assert await replica.submit("a") == 1


@with_cluster
async def test_long_work_is_done_without_a_replica_too(cluster):
    replica = await cluster.start(1, members=None, machine=Slow)
    await replica.submit("a")
    await cluster.kill(1)
    machine = Slow()
    salvage(machine, cluster.folder(1), cluster.root / "backup")
    assert machine.items == ["a"]


def test_long_work_is_tested():
    class Unsteady(Journal):
        def apply(self, command):
            return LongWork(lambda: id(self))

    with pytest.raises(AssertionError, match="not deterministic"):
        assert_replicates(Unsteady, ["a"], runs=1, steps=1)


@with_cluster
async def test_on_apply_sees_each_command_and_each_snapshot(cluster):
    lengths = []
    options = {"members": None, "on_apply": lambda journal: lengths.append(len(journal.items))}
    replica = await cluster.start(1, snapshot_bytes=100, **options)
    await asyncio.gather(*map(replica.submit, range(5)))
    assert lengths == [1, 2, 3, 4, 5]
    await until(lambda: replica.status().snapshot_index)
    await replica.submit("makes the compaction durable")
    await cluster.kill(1)
    lengths.clear()
    await (await cluster.start(1, **options)).read(items)
    assert lengths[0] >= 5
    assert lengths[-1] == 6


def test_on_apply_must_be_a_function(tmp_path):
    with pytest.raises(TypeError, match="on_apply must be a function"):
        Replica(Journal(), folder=tmp_path, on_apply=1)


@with_cluster
async def test_a_new_node_can_discover_its_id(cluster):
    await cluster.start(1, 2, 3, cluster="blue")
    await cluster[2].add_member(4, cluster.addresses[4], learner=True)
    found = await discover(cluster.addresses[2])
    assert (found.cluster, found.node) == ("blue", 2)
    assert found.addresses[4] == cluster.addresses[4]
    assert found.addresses.keys() - found.started == {4}
    with pytest.raises(NotApplied, match=cluster.addresses[5]):
        await discover(cluster.addresses[5])
