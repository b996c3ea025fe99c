"""The present replicas open the folders of feb7b7e4 (0.7.0), and form a cluster with it.

One archive has that release's runtime. The other has the folder of node 3 of three, which has
booked 99 for the command 100, and is quarantined. Never write them again.
The clusters also run with the stored runtimes of 5bfc5f04 (0.8.0), 3d705152 (0.9.0),
3925216b (0.10.0) and a765f0b5 (0.11.0).
"""

import os
from contextlib import closing
from pathlib import Path

import pytest

from benchmarks.archives import unpack
from ionian import Diverged, salvage
from ionian.impl.runtime.disk import markers
from ionian.impl.runtime.disk.files import Folder
from ionian.impl.runtime.replica.divergence import quarantine
from tests.impl.runtime.clusters import Journal, with_cluster
from tests.impl.runtime.replica.test_changing_classes import Old
from tests.released.mixed_clusters import ALL, Mixed, differences_in

STORED = Path(__file__).parents[1] / "data" / "stored" / "feb7b7e4"
each_release = pytest.mark.parametrize(
    "release", ["feb7b7e4", "5bfc5f04", "3d705152", "3925216b", "a765f0b5"]
)


@with_cluster
async def test_the_folder_stays_quarantined_and_has_its_command(cluster):
    unpack(STORED / "quarantined-node.tar.xz", cluster.folder(3))
    await cluster.start(3)
    assert "stopped for its state" in cluster[3].status().error
    await cluster.pop(3).close()
    journal = Journal()
    with pytest.raises(Diverged, match="had another state than the majority"):
        salvage(journal, cluster.folder(3), cluster.root / "backup")
    assert journal.items == [100]


@pytest.mark.long
@each_release
@with_cluster
async def test_a_cluster_upgrades_and_rolls_back_one_node_at_a_time(cluster, caplog, release):
    async with Mixed(cluster, STORED.with_name(release)) as mixed:
        await mixed.use()
        for step in (mixed.upgrade, mixed.run_release):
            for n in ALL:
                await step(n)
                await mixed.use()
                for asked in ALL:
                    assert await mixed.compared(asked) == ((ALL,), {})
        assert await mixed.ask(1, "replica.read(lambda journal: len(journal.items))") == 21
    assert differences_in(caplog) == []
    assert "closed a connection" not in caplog.text


@pytest.mark.needs("replicas")
@pytest.mark.long
@each_release
@pytest.mark.parametrize("order", [(3, 1, 2), (1, 2, 3)], ids=["first", "last"])
@with_cluster
async def test_a_quarantined_member_is_upgraded_and_rolled_back(cluster, order, release):
    def is_quarantined():
        return quarantine.NAME in os.listdir(cluster.folder(3))

    async def spoil_node_3():
        await submit_at_node_1()  # else node 3 has its snapshot already
        stray = "replica.read(lambda journal: journal.items.append('stray'))"
        await mixed.ask(3, f"{stray} or replica.snapshot() and None")
        await mixed.stop(3)
        with closing(Folder(cluster.folder(3))) as folder:
            markers.write(folder, quarantine.NAME, 1)

    async def submit_at_node_1():
        if 1 in cluster:
            await cluster[1].submit(Old(text="of this code"))
        else:
            await mixed.ask(1, "replica.submit(Note('of the release')) and None")

    async with Mixed(cluster, STORED.with_name(release)) as mixed:
        cluster.options["on_difference"] = "report"  # so that node 3 keeps running
        await mixed.use()
        await spoil_node_3()
        await mixed.run_release(3)
        for step in (mixed.upgrade, mixed.run_release):
            for n in order:
                await step(n)
                await submit_at_node_1()
                assert is_quarantined()
        assert await mixed.ask(2, "replica.read(lambda journal: len(journal.items))") == 10
