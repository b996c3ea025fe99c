"""Errors by a program or an operator cost neither data nor the cluster."""

import asyncio
import decimal
import os
import signal
from collections import deque

import pytest

from ionian import BlockingReplica, CommandFailed, DiskError, NotApplied, ReplicaError, salvage
from tests.service.replica.clusters import Journal, files_in, items, until, with_cluster


@with_cluster
async def test_the_object_always_has_the_context_of_the_start(cluster):
    seen = set()

    class Shares(Journal):
        def apply(self, command):
            return super().apply(str(decimal.Decimal(1) / command))

        def snapshot(self):
            seen.add(decimal.getcontext().prec)
            return self.items

    with decimal.localcontext(prec=4):
        await cluster.start(1, 2, 3, machine=Shares, snapshot_bytes=1000)
    with decimal.localcontext(prec=2):
        for _ in range(10):
            await asyncio.gather(*(replica.submit(3) for replica in cluster.values()))
    assert await cluster.agreed() == ["0.3333"] * 30
    await until(lambda: cluster[1].status().snapshot_index)
    assert seen == {4}


@with_cluster
async def test_an_exception_that_cannot_be_printed_stops_no_node(cluster):
    class Table(Journal):
        def apply(self, command):
            return {1: "one"}[command]

    replica = await cluster.start(1, members=None, machine=Table)
    with pytest.raises(CommandFailed, match="KeyError"):
        await replica.submit(10**5000)
    assert await replica.submit(1) == "one"


@with_cluster
async def test_later_commands_do_not_change_a_result_that_is_not_plain(cluster):
    class Wrapping(Journal):
        def apply(self, command):
            super().apply(command)
            return deque([self.items])

    replica = await cluster.start(1, members=None, machine=Wrapping)
    first, _ = await asyncio.gather(replica.submit(1), replica.submit(2))
    assert first == deque([[1]])


@with_cluster
async def test_a_used_object_is_refused(cluster):
    journal = Journal()
    await cluster.start(2)
    with pytest.raises(ReplicaError, match="cannot listen"):  # this does not use it up
        await cluster.start(1, machine=lambda: journal, listen=cluster.addresses[2])
    await cluster.start(1, machine=lambda: journal)
    await cluster[1].submit("once")
    await cluster.kill(1)
    with pytest.raises(ValueError, match=r"new Journal"):
        await (await cluster.start(1, machine=lambda: journal)).read(items)
    assert journal.items == ["once"]


@pytest.mark.slow
@with_cluster
async def test_a_removal_must_leave_a_majority_that_runs(cluster):
    await cluster.start(1, 2)
    await cluster[1].submit(1)
    with pytest.raises(NotApplied, match=r"no majority of \(1, 3\)"):
        await cluster[1].remove_member(2, timeout=3)
    await cluster[1].remove_member(3)
    assert await cluster[1].submit(2) == 2


@with_cluster
async def test_a_voter_does_not_replace_another_one(cluster):
    await cluster.start(1, 2)
    with pytest.raises(ValueError, match="voter already"):
        await cluster[1].replace_member(3, 2, cluster.addresses[2])


@pytest.mark.parametrize("snapshot_bytes", [500, 10**6])
@with_cluster
async def test_the_last_folder_of_a_cluster_gives_all_its_commands(cluster, snapshot_bytes):
    await cluster.start(1, 2, snapshot_bytes=snapshot_bytes)
    for n in range(10):
        await cluster[1].submit(n)
    await cluster[1].remove_member(3)
    await cluster[2].submit(10)
    await cluster.kill(1, 2)
    file = cluster.root / "backup"
    survivor = await cluster.start(1)
    with pytest.raises(NotApplied, match="salvage"):
        await survivor.backup(file, stale=True)
    with pytest.raises(DiskError, match="locked"):
        salvage(Journal(), cluster.folder(1), file)
    await cluster.kill(1)
    before = files_in(cluster.folder(1))
    with pytest.raises(DiskError, match="missing"):
        salvage(Journal(), cluster.folder(3), file)
    with pytest.raises(ValueError, match="outside"):
        salvage(Journal(), cluster.folder(1), cluster.folder(1) / "raft-log")
    assert not file.exists()
    salvage(Journal(), cluster.folder(1), file)
    assert files_in(cluster.folder(1)) == before
    restored = await cluster.start(3, members=None, from_backup=file)
    assert await restored.read(items) == list(range(11))


@pytest.mark.needs("replicas")
@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_a_forked_process_gets_an_error_and_does_not_hang(tmp_path):
    with BlockingReplica(Journal(), folder=tmp_path) as replica:
        child = os.fork()
        if not child:
            try:
                signal.alarm(10)
                replica.submit(1, timeout=1)
            except RuntimeError:
                os._exit(0)
            finally:
                os._exit(1)
        assert os.waitpid(child, 0)[1] == 0
        assert replica.submit(1) == 1


@with_cluster
async def test_stop_iteration_in_a_thread_does_not_hang(cluster):
    class First(Journal):
        def snapshot(self):
            return next(iter(self.items))

    with pytest.raises(RuntimeError, match="StopIteration"):
        await cluster.start(1, machine=First)
