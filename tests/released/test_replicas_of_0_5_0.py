"""The present replicas open the folders of ca3ebfdc, and run beside it.

That commit wrote the stored folders, and the archive has its runtime. Never write them again.
"""

import asyncio
import os
import shutil
import sys
from asyncio.subprocess import PIPE
from dataclasses import make_dataclass
from pathlib import Path

import pytest

from benchmarks.archives import unpack
from ionian import BlockingReplica, Outdated, salvage
from ionian.impl.runtime.disk import records
from tests.impl.runtime.clusters import items, with_cluster
from tests.impl.runtime.replica.test_changing_classes import Old, journal_of
from tests.impl.runtime.replica.test_withdrawn_releases import SECOND, jobs
from tests.released.mixed_clusters import differences_in

STORED = Path(__file__).parents[1] / "data" / "stored" / "ca3ebfdc"


def users(is_admin):
    return journal_of(make_dataclass("User", [("name", str), ("is_admin", bool, is_admin)]))()


def version_of(folder):
    return records.version_in((folder / "raft-log").read_bytes())


@pytest.mark.needs("replicas")
@pytest.mark.parametrize("source", ["folder", "backup"])
def test_the_record_of_a_withdrawn_release_is_reported(tmp_path, caplog, source):
    options = {"folder": tmp_path / "node"}
    if source == "folder":
        shutil.copytree(STORED / "withdrawn-default", tmp_path / "node")
    else:
        options["from_backup"] = STORED / "withdrawn-default.backup"
    with BlockingReplica(users(is_admin=False), **options) as replica:
        assert [user.is_admin for user in replica.read(items)] == [True, True]
    assert "User.is_admin is False here, but old data without that field gets True" in caplog.text


@pytest.mark.needs("replicas")
def test_a_folder_gets_version_3_only_once_a_default_has_changed(tmp_path):
    folder = shutil.copytree(STORED / "withdrawn-default", tmp_path / "node")
    for is_admin, version in ((True, 2), (False, 3), (True, 3)):
        with BlockingReplica(users(is_admin), folder=folder) as replica:
            replica.submit(None)
        assert version_of(folder) == version


@pytest.mark.needs("replicas")
def test_a_cluster_that_a_retired_default_has_stopped_is_told_how_to_recover(tmp_path):
    folder = shutil.copytree(STORED / "retired-default", tmp_path / "node")
    with pytest.raises(Outdated, match=r"default of Job\.status .*'DRAFT'.*put back"):
        salvage(SECOND(), folder, tmp_path / "backup")
    recovered = jobs("DRAFT OPEN", "OPEN")()
    salvage(recovered, folder, tmp_path / "backup")
    assert [job.status.name for job in recovered.items] == ["OPEN", "DRAFT"]


NODE = """
import sys
from dataclasses import make_dataclass
from ionian import BlockingReplica, Replica

assert not hasattr(Replica, "compare_states")
Note = make_dataclass("Note", [("text", str), ("size", int, 1)])

class Journal:
    replicated_types = [Note]
    def __init__(self): self.items = []
    def apply(self, note): self.items.append(note); return note
    def snapshot(self): return self.items
    def restore(self, items): self.items = items

with BlockingReplica(Journal(), **eval(sys.argv[1])) as replica:
    while sys.stdin.readline():
        replica.submit(Note("of the release"))
        replica.snapshot()
        print(replica.status().error, flush=True)
"""


class Released(dict):
    """The processes of the release, by id."""

    def __init__(self, cluster):
        self.cluster = cluster
        unpack(STORED / "impl.tar.xz", cluster.folder("release"))

    async def start(self, n):
        cluster = self.cluster
        members = {m: cluster.addresses[m] for m in (1, 2, 3)}
        options = cluster.options | {"id": n, "members": members, "folder": str(cluster.folder(n))}
        environment = os.environ | {"PYTHONPATH": str(cluster.folder("release"))}
        command = [sys.executable, "-P", "-c", NODE, repr(options)]
        pipes = {"stdin": PIPE, "stdout": PIPE}
        self[n] = await asyncio.create_subprocess_exec(*command, env=environment, **pipes)

    async def use(self):
        for process in self.values():
            process.stdin.write(b"\n")
            assert await process.stdout.readline() == b"None\n"

    async def stop(self, *ids):
        for process in [self.pop(n) for n in ids]:
            process.kill()
            await process.communicate()


@pytest.mark.long
@with_cluster
async def test_a_cluster_upgrades_and_rolls_back_one_node_at_a_time(cluster, caplog):
    released = Released(cluster)
    try:
        for n in (1, 2, 3):
            await released.start(n)
        await released.use()
        for n in (1, 2, 3):
            await released.stop(n)
            await cluster.start(n, machine=journal_of(Old), on_difference="stop")
            await cluster[n].submit(Old(text="a"))
            await released.use()
            while (found := await cluster[n].compare_states()).compared != tuple(cluster):
                assert not found.differs  # a busy machine may make a member unreachable
            assert found.skipped.keys() == released.keys()
            await cluster[n].snapshot()
        assert len(await cluster.agreed()) == 9
        for n in (3, 2, 1):
            await cluster.pop(n).close()
            await released.start(n)
            await released.use()
    finally:
        await released.stop(*released)
    assert differences_in(caplog) == []
    assert "closed a connection" not in caplog.text
