"""Versions of `apply`, and the snapshot on demand that goes before an upgrade."""

import asyncio

import pytest

from ionian import BlockingReplica, NotApplied, Outdated, Replica, ReplicaError, salvage
from tests.service.replica.clusters import ANY_REPLAY, PATIENCE, Journal, items, until, with_cluster


class Second(Journal):
    apply_version = 2


@with_cluster
async def test_a_new_command_is_accepted_only_when_every_member_can_run_it(cluster):
    await cluster.start(1, 2, machine=Second)
    with pytest.raises(NotApplied, match="node 3 has not reported its version"):
        await cluster[1].submit("new", version=2)
    await cluster.start(3, 4)
    await cluster[2].add_member(4, cluster.addresses[4], learner=True)
    await cluster.agreed()
    with pytest.raises(ValueError, match=r"Journal.apply_version is 1"):
        await cluster[3].submit("new", version=2)
    for n in (3, 4):
        calls = [cluster[1].submit("new", version=2), cluster[1].submit("old")]
        refused, accepted = await asyncio.gather(*calls, return_exceptions=True)
        assert (type(refused), accepted) == (NotApplied, n - 2)
        assert f"node {n} has version 1" in str(refused)
        await cluster.kill(n)
        await cluster.start(n, machine=Second)
    await cluster.agreed()
    calls = [cluster[1].submit(f"v{version}", version=version) for version in (1, 2, 1, 2)]
    assert await asyncio.gather(*calls) == [3, 4, 5, 6]
    assert await cluster.agreed() == ["old", "old", "v1", "v2", "v1", "v2"]


@pytest.mark.parametrize("by_snapshot", [False, True])
@with_cluster
async def test_a_version_in_use_needs_no_member_that_is_down(cluster, by_snapshot):
    await cluster.start(1, 2, 3, machine=Second)
    await cluster.agreed()
    await cluster[1].submit("new", version=2)
    if by_snapshot:
        await cluster[2].snapshot()
    await cluster.kill(1, 2, 3)
    await cluster.start(1, 2, machine=Second)
    assert await cluster[2].submit("newer", version=2) == 2


@with_cluster
async def test_a_call_that_waits_for_its_version_times_out_and_blocks_nothing(cluster):
    replica = await cluster.start(1, machine=Second)
    with pytest.raises(NotApplied, match="has no leader"):
        await replica.submit("late", version=2, timeout=0.05)
    await cluster.start(2, 3, machine=Second)
    assert await replica.submit("old") == 1
    assert replica.status().pending == 0


@with_cluster
async def test_an_older_node_stops_before_the_command_and_continues_after_its_upgrade(cluster):
    await cluster.start(1, 2, 3, machine=Second)
    await cluster[3].submit("old")
    await cluster.agreed()
    await cluster[3].submit("new", version=2)
    await cluster.agreed()
    await cluster.kill(3)
    older = Journal()
    error = await cluster.failure(3, Outdated, machine=lambda: older, accept_replay=ANY_REPLAY)
    assert error.startswith(f"index {cluster.index_of(1, 'new')} needs version 2 of apply")
    assert older.items == ["old"]
    with pytest.raises(Outdated):
        salvage(Journal(), cluster.folder(3), cluster.root / "backup")
    await cluster.start(3, machine=Second)
    assert await cluster.agreed() == ["old", "new"]


@with_cluster
async def test_an_older_node_restores_no_newer_snapshot_or_backup(cluster):
    first = await cluster.start(1, members={1: cluster.addresses[1]}, machine=Second)
    await first.submit("new", version=2)
    index = await first.snapshot()
    await first.backup(cluster.root / "backup")
    older = Journal()
    await cluster.start(4, machine=lambda: older)
    await first.add_member(4, cluster.addresses[4], learner=True)
    with pytest.raises(Outdated, match=f"the snapshot at index {index} needs version 2"):
        await cluster.pop(4).wait_stopped()
    assert older.items == []
    options = {"members": None, "join": False, "from_backup": cluster.root / "backup"}
    with pytest.raises(Outdated):
        await cluster.start(5, **options)
    await cluster.start(4, machine=Second)
    await cluster.start(5, machine=Second, **options)
    assert await cluster.agreed() == ["new"]


@pytest.mark.needs("replicas")
@pytest.mark.parametrize("version", [0, "2", 2.0, None])
def test_a_version_is_a_positive_integer(tmp_path, version):
    machine = Journal()
    machine.apply_version = version
    with pytest.raises(ValueError, match=r"Journal.apply_version must be a positive integer"):
        Replica(machine, folder=tmp_path)
    with (
        BlockingReplica(Second(), folder=tmp_path) as replica,
        pytest.raises(ValueError, match="version must be a positive integer"),
    ):
        replica.submit(1, version=version)


@pytest.mark.needs("replicas")
def test_a_method_of_that_name_declares_nothing(tmp_path):
    class Dispatching(Journal):
        def apply_version(self):
            return "1.0"

    with BlockingReplica(Dispatching(), folder=tmp_path, timeout=PATIENCE) as replica:
        assert replica.submit(1) == 1


@with_cluster
async def test_after_a_snapshot_on_demand_old_commands_never_run_again(cluster):
    class Strict(Journal):
        def apply(self, command):
            assert command != "old"
            return super().apply(command)

    await cluster.start(1, 2, 3)
    await cluster[1].submit("old")
    for n in (1, 2, 3):
        index = await cluster[n].snapshot()
        assert index == cluster[n].status().snapshot_index > 0
        assert await cluster[n].snapshot() >= index
        await cluster.kill(n)
        await cluster.start(n, machine=Strict)
    assert await cluster[1].submit("new") == 2
    assert await cluster.agreed() == ["old", "new"]


@with_cluster
async def test_a_snapshot_on_demand_does_not_wait_for_a_slow_follower(cluster):
    await cluster.start(1, members={1: cluster.addresses[1]})
    await cluster.start(4)
    await cluster[1].add_member(4, cluster.addresses[4], learner=True)
    await until(lambda: not cluster[1].status().unreachable)
    cluster.drop(4, lambda _: True)
    await cluster[1].submit(1)
    assert await cluster[1].snapshot() == cluster[1].status().last_index


@pytest.mark.needs("replicas")
def test_a_snapshot_on_demand_reports_the_error_of_the_object(tmp_path):
    with BlockingReplica(Journal(), folder=tmp_path, timeout=PATIENCE) as replica:
        replica.read(lambda journal: journal.items.append(object()))
        with pytest.raises(ReplicaError, match=r"Journal.snapshot\(\) failed.*type object"):
            replica.snapshot()
        replica.read(lambda journal: journal.items.clear())
        assert replica.snapshot() == 1
        assert replica.read(items) == []
