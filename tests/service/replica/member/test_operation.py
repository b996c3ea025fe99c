"""Members, leadership, backups, and folders that do not belong."""

import shutil

import pytest

from ionian import DamagedFile, DiskError, NotApplied, OutcomeUnknown, ReplicaError, WrongFolder
from ionian.impl.host.events import Tick
from ionian.service.replica.roster import Roster
from tests.service.replica.clusters import files_in, items, until, with_cluster
from tests.service.replica.worlds import in_virtual_time


async def is_refused(cluster, n, message, /, **options):
    async def live():
        await cluster.start(n, **options)
        await cluster.pop(n).wait_stopped()

    with pytest.raises(WrongFolder, match=message):
        await live()


@with_cluster
async def test_add_promote_replace_and_remove(cluster):
    await cluster.start(1, 2, 3, 4, snapshot_bytes=1)
    await cluster[1].submit("first")
    with pytest.raises(NotApplied, match="needs add_member"):
        await cluster[4].submit("early", timeout=0.05)
    await cluster[2].add_member(4, cluster.addresses[4], learner=True)
    assert await cluster[4].submit("second") == 2
    assert cluster[4].status().role == "learner"
    await cluster[4].promote_member(4)
    await cluster.kill(3)
    await cluster.start(5)
    await cluster[1].replace_member(3, 5, cluster.addresses[5])
    await cluster[4].transfer_leadership(1)
    await cluster[5].remove_member(1)
    assert cluster[5].status().voters == (2, 4, 5)
    await cluster.kill(*cluster)
    await cluster.start(4, 5)  # they know each other's addresses only from their folders
    assert await cluster.agreed() == ["first", "second"]


@with_cluster
async def test_one_node_grows_and_a_stuck_change_is_called_off(cluster):
    replica = await cluster.start(1, members=None)
    await replica.submit(1)
    await cluster.kill(1)
    await is_refused(cluster, 1, "cluster of one")
    replica = await cluster.start(1, members={1: cluster.addresses[1]})
    with pytest.raises(ValueError, match="last voter"):
        await replica.remove_member(1)
    with pytest.raises(ValueError, match="never a member"):
        await replica.remove_member(9)
    with pytest.raises(OutcomeUnknown, match="may still happen"):
        await replica.add_member(5, cluster.addresses[5], timeout=0.3)
    await until(lambda: replica.status().applied_index == replica.status().last_index)
    assert replica.status().learners == (5,)
    await replica.remove_member(5)
    await cluster.start(4)
    await replica.add_member(4, cluster.addresses[4])
    assert (replica.status().voters, replica.status().learners) == ((1, 4), ())
    assert await cluster.agreed() == [1]


@with_cluster
async def test_a_leader_hands_over_when_it_closes(cluster):
    heard = []
    cluster.options["election_timeout"] = 10_000  # no node times out by itself
    await cluster.start(2, 3, on_leader_change=heard.append)
    await cluster.start(1)
    await until(lambda: not any(replica.status().unreachable for replica in cluster.values()))
    while cluster[1].status().role == "follower":
        cluster[1]._driver._happen(Tick(1))
    await cluster[1].submit(1)
    await until(lambda: heard == [1, 1])
    await cluster.pop(1).close()
    leader = await cluster.leader()
    await until(lambda: heard.count(leader) == 2)


@pytest.mark.parametrize("join", [False, True])
@with_cluster
async def test_a_wiped_folder_is_refused_even_by_a_node_that_never_met_it(cluster, join):
    await cluster.start(1, 3)
    await cluster[1].submit(1)
    await cluster.kill(3)
    await cluster.start(2)
    await cluster.agreed()
    await cluster.kill(1, 2)
    await cluster.start(2)
    shutil.rmtree(cluster.folder(3))
    for _ in range(2):
        await is_refused(cluster, 3, "wiped.*new id", join=join)
    await cluster.start(1)
    assert await cluster.agreed() == [1]


@with_cluster
async def test_the_folder_of_a_cluster_with_the_same_settings_is_refused(cluster):
    await cluster.start(1, 2, 3)
    await cluster[3].submit("old cluster")
    await cluster.kill(1, 2, 3)
    for n in (1, 2):
        shutil.rmtree(cluster.folder(n))
    await cluster.start(1, 2)
    await cluster[1].submit("new cluster")
    await is_refused(cluster, 3, "another cluster")
    assert await cluster.agreed() == ["new cluster"]


def test_an_id_that_two_folders_have_used_splits_no_cluster():
    def roster(node, folders):
        return Roster("", (1, 2, 3), "", node, 1, folders, {})

    first, second = roster(1, {1: "a", 2: "b", 4: "x"}), roster(2, {1: "a", 2: "b", 4: "y"})
    assert not first.objection(second)
    assert all(first.merged(second).objection(roster(4, {4: folder})) for folder in "xy")
    assert "two clusters" in first.objection(roster(3, {2: "wiped", 3: "c"}))


@with_cluster
async def test_an_old_copy_of_a_folder_is_noticed_by_the_leader(cluster):
    await cluster.start(1, members={1: cluster.addresses[1]})
    await cluster.start(4)
    await cluster[1].add_member(4, cluster.addresses[4], learner=True)
    await cluster.kill(4)
    shutil.copytree(cluster.folder(4), cluster.folder("copy"))
    await cluster.start(4)
    await cluster[4].submit(1)
    await until(lambda: cluster[1].status().match_index[4] == cluster[1].status().last_index)
    await cluster.kill(4)
    await is_refused(cluster, 4, "old copy", folder=cluster.folder("copy"))


@with_cluster
async def test_wrong_folders_and_ports(cluster):
    await cluster.start(1, 2)
    await cluster[1].submit(1)
    with pytest.raises(DiskError, match="locked by another replica"):
        await cluster.start(1)
    with pytest.raises(ReplicaError, match="cannot listen"):
        await cluster.start(3, listen=cluster.addresses[1])
    await is_refused(cluster, 3, "different clusters", cluster="other")
    await cluster.start(3)
    await is_refused(cluster, 4, "needs join=True", join=False)
    await cluster.start(4)
    await cluster.kill(*cluster)
    before = files_in(cluster.folder(1))
    await is_refused(cluster, 2, "belongs to node 1", folder=cluster.folder(1))
    await is_refused(cluster, 1, "not to 'other'", cluster="other")
    await is_refused(cluster, 1, "pass members", members=None)
    assert files_in(cluster.folder(1)) == before


@with_cluster
async def test_a_backup_founds_a_new_cluster(cluster):
    backup = cluster.root / "backup"
    replica = await cluster.start(1, members=None, folder=cluster.folder("old"))
    await replica.submit("saved")
    await replica.backup(backup)
    with pytest.raises(DiskError):
        await replica.backup(backup / "within a file")
    assert await replica.submit("not saved") == 2
    await cluster.kill(1)
    advice = "To keep it, start without from_backup"
    await is_refused(cluster, 1, advice, folder=cluster.folder("old"), from_backup=backup)
    await cluster.start(1, 2, from_backup=backup)
    await is_refused(cluster, 3, "same backup")
    await cluster[1].submit("new")
    await cluster.kill(1)
    await cluster.start(1, 3, from_backup=backup)
    assert await cluster[3].read(items) == await cluster.agreed() == ["saved", "new"]
    backup.write_bytes(backup.read_bytes()[:-21])
    with pytest.raises(DamagedFile):
        await cluster.start(5, members=None, join=False, from_backup=backup)


@pytest.mark.parametrize("fate", ["damaged", "deleted"])
@with_cluster
async def test_a_restored_node_restarts_if_the_backup_is_unreadable(cluster, fate, caplog):
    backup = cluster.root / "backup"
    replica = await cluster.start(1, members=None, folder=cluster.folder("old"))
    await replica.submit("saved")
    await replica.backup(backup)
    await cluster.kill(1)
    replica = await cluster.start(1, members=None, from_backup=backup)
    await replica.submit("in no backup")
    await cluster.kill(1)
    if fate == "damaged":
        backup.write_bytes(b"damaged")
    else:
        backup.unlink()
    assert "is ignored" not in caplog.text
    replica = await cluster.start(1, members=None, from_backup=backup)
    assert await replica.read(items) == ["saved", "in no backup"]
    assert "from_backup is ignored" in caplog.text


@in_virtual_time
async def test_a_new_member_that_runs_is_not_told_to_start(virtual):
    await virtual.found()
    virtual.nodes.members.append(virtual.nodes.new())
    with pytest.raises(OutcomeUnknown, match="start it with join=True"):
        await virtual[1].add_member(4, "node-4:7000", timeout=3)
    await virtual.start(4)
    virtual.node(4).replica._driver._deliver = lambda _: None  # as during a long transfer
    with pytest.raises(OutcomeUnknown, match="it runs and is catching up, so repeat the call"):
        await virtual[2].add_member(4, "node-4:7000", timeout=3)
