"""The present replicas open the folders of 178ef6a1 (0.6.0), and compare their states with it.

That commit wrote the stored folder, and the archive has its runtime. Never write them again.
"""

import os
import shutil
from contextlib import closing
from pathlib import Path

import pytest

from ionian import BlockingReplica
from ionian.impl.runtime.disk import markers
from ionian.impl.runtime.disk.files import Folder
from ionian.impl.runtime.replica.divergence import quarantine
from ionian.impl.runtime.replica.divergence.state_comparison import MIXED_RELEASES
from tests.impl.runtime.clusters import PATIENCE, items, with_cluster
from tests.impl.runtime.replica.test_changing_classes import Old, journal_of
from tests.ionian.cli.operations.test_inspect import inspect
from tests.released.mixed_clusters import ALL, Mixed, differences_in

STORED = Path(__file__).parents[1] / "data" / "stored" / "178ef6a1"


@pytest.mark.needs("replicas")
@pytest.mark.parametrize("source", ["folder", "backup"])
def test_the_stored_data_opens(tmp_path, source):
    options = {"folder": tmp_path / "node"}
    if source == "folder":
        shutil.copytree(STORED / "notes", tmp_path / "node")
    else:
        options["from_backup"] = STORED / "notes.backup"
    with BlockingReplica(journal_of(Old)(), **options) as replica:
        assert replica.read(items) == [Old(text="in the snapshot"), Old(text="in the log", size=2)]


@pytest.mark.long
@with_cluster
async def test_a_cluster_upgrades_and_rolls_back_one_node_at_a_time(cluster, caplog):
    async with Mixed(cluster, STORED) as mixed:
        await mixed.use()
        for step in (mixed.upgrade, mixed.run_release):
            for n in ALL:
                await step(n)
                await mixed.use()
                for asked in mixed.released:
                    assert await mixed.compared(asked) == ((ALL,), {})
                unknown = dict.fromkeys(mixed.released, MIXED_RELEASES)
                for asked in cluster:
                    assert await mixed.compared(asked) == ((tuple(sorted(cluster)),), unknown)
        assert await mixed.ask(1, "replica.read(lambda journal: len(journal.items))") == 21
    assert differences_in(caplog) == []
    assert "closed a connection" not in caplog.text


@pytest.mark.needs("replicas")
@pytest.mark.long
@with_cluster
async def test_a_difference_between_the_releases_is_unknown(cluster, capsys):
    async with Mixed(cluster, STORED) as mixed:
        await mixed.upgrade(3)
        unknown = (((3,),), {1: MIXED_RELEASES, 2: MIXED_RELEASES})
        for n in (1, 2):
            await mixed.ask(n, "replica.read(lambda journal: journal.items.append((1, 2)))")
        await cluster[3].read(lambda journal: journal.items.append([1, 2]))
        assert await mixed.compared(3) == unknown
        await cluster[3].read(lambda journal: journal.items.__setitem__(0, "stray"))
        assert await mixed.compared(3) == unknown
        groups, skipped = await mixed.compared(1)
        assert (groups, list(skipped)) == (((1, 2),), [3])

        for n, tags in ((1, "ab"), (2, "ba")):  # the release calls these states equal
            await mixed.ask(n, f"replica.read(lambda m: m.tags.update(dict.fromkeys({tags!r})))")
        assert (await mixed.compared(1))[0] == ((1, 2),)
        words = cluster.addresses[1], "--compare", "--max-time", PATIENCE
        status, text = await inspect(capsys, *words)
        assert (status, "unknown for nodes 1, 2 and 3" in text) == (3, True)

        await mixed.upgrade(2)  # now a majority agrees, but node 1 cannot know that it is wrong
        await cluster[2].read(lambda journal: journal.items.append("stray"))
        assert await mixed.compared(2) == (((2, 3),), {1: MIXED_RELEASES})
        assert (await mixed.compared(1))[0] == ((2, 3),)
        assert await mixed.ask(1, "replica.status().error") is None


@pytest.mark.needs("replicas")
@pytest.mark.long
@with_cluster
async def test_the_release_neither_ends_a_quarantine_nor_counts_a_vote_from_it(cluster):
    async with Mixed(cluster, STORED) as mixed:
        await mixed.use()
        await mixed.stop(3)
        with closing(Folder(cluster.folder(3))) as folder:
            markers.write(folder, quarantine.NAME, 1)
        await mixed.upgrade(3)
        await mixed.compared(3)
        groups, skipped = await mixed.ask(1, "compared()")
        assert (groups, quarantine.QUARANTINED in skipped[3]) == (((1, 2),), True)
        assert quarantine.NAME in os.listdir(cluster.folder(3))
        for n in (1, 2):
            await mixed.upgrade(n)
        assert await mixed.compared(3) == ((ALL,), {})
        assert len(await cluster[3].read(items)) == 3
        await mixed.run_release(3)
        await mixed.use()
