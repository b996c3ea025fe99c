"""A cluster of 0.12.0 is upgraded to this tree, and each node can return."""

import asyncio
import os
import sys
from asyncio.subprocess import PIPE
from contextlib import closing

import pytest

from benchmarks.archives import RELEASE_ARCHIVE, unpack
from ionian.objects import Lock, Objects
from ionian.service.replica.disk import markers
from ionian.service.replica.disk.files import Folder
from ionian.service.replica.member.divergence import quarantine
from tests.service.replica.clusters import until, with_cluster
from tests.service.replica.member.test_changing_classes import Old
from tests.service.replica.two_releases.mixed_clusters import ALL, Mixed, differences_in

pytestmark = pytest.mark.slow


@with_cluster
async def test_a_cluster_upgrades_and_rolls_back_one_node_at_a_time(cluster, caplog):
    async with Mixed(cluster) as mixed:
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


@with_cluster
async def test_the_release_restores_a_snapshot_and_a_backup_of_this_tree(cluster):
    texts = "replica.read(lambda journal: [note.text for note in journal.items])"
    backup = str(cluster.root / "backup")
    async with Mixed(cluster) as mixed:
        await mixed.use()
        for n in ALL:
            await mixed.upgrade(n)
        await mixed.stop(3)
        await mixed.use()  # the others compact what node 3 lacks
        await cluster[1].submit(Old(text="in the log"))
        await cluster[1].backup(backup)
        expected = [*3 * ["of the release"], *2 * ["of this code"], "in the log"]

        await mixed.run_release(3)
        assert await mixed.ask(3, texts) == expected
        assert await mixed.compared(3) == ((ALL,), {})
        for n in ALL:
            await mixed.stop(n)
        for n in (1, 2):
            await mixed.run_release(n)
        assert [await mixed.ask(n, texts) for n in (1, 2)] == [expected, expected]
        folder = str(cluster.folder("restored"))
        await mixed.run_release(1, members=None, folder=folder, from_backup=backup)
        assert await mixed.ask(1, texts) == expected


@pytest.mark.long
@pytest.mark.parametrize("order", [(3, 1, 2), (1, 2, 3)], ids=["first", "last"])
@with_cluster
async def test_a_quarantined_member_is_upgraded_and_rolled_back(cluster, order):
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

    async with Mixed(cluster) as mixed:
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


RESTORED = """
import asyncio, sys
from ionian import Replica
from ionian.objects import Lock, Objects

async def main():
    async with Replica(Objects(), id=2, folder=sys.argv[1], from_backup=sys.argv[2]) as replica:
        async with Lock(replica, "job", seconds=1).hold() as token:
            print(token)

asyncio.run(main())
"""


@with_cluster
async def test_a_restored_node_returns_with_its_tokens_once_it_has_its_snapshot(cluster):
    async def token_of_release():
        command = [sys.executable, "-P", "-c", RESTORED, cluster.folder(2), backup]
        environment = os.environ | {"PYTHONPATH": str(cluster.folder("release").resolve())}
        process = await asyncio.create_subprocess_exec(
            *command, env=environment, stdout=PIPE, stderr=PIPE
        )
        output, errors = await process.communicate()
        return int(output) if output else errors.decode()

    class WithoutSnapshots(Objects):
        def snapshot(self):
            if self._last_token:
                raise OSError("no snapshot")
            return super().snapshot()

    unpack(RELEASE_ARCHIVE, cluster.folder("release"))
    backup = cluster.root / "backup"
    await (await cluster.start(1, members=None, machine=Objects)).backup(backup)
    options = {"members": None, "from_backup": backup}
    await (await cluster.start(2, machine=WithoutSnapshots, **options)).read(id)
    await cluster.kill(2)
    assert "Outdated" in await token_of_release()
    node = await cluster.start(2, machine=Objects, **options)
    async with Lock(node, "job", seconds=1).hold() as issued:
        await until(lambda: node.status().snapshot_index > 1)
    await cluster.kill(2)
    assert await token_of_release() == issued + 1
    node = await cluster.start(2, machine=Objects, **options)
    assert await Lock(node, "job", seconds=1).acquire() == issued + 2
