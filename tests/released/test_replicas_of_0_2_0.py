"""Replicas of 195e72b9 run beside the present ones, in real processes.

The stored archive has that commit's packages, as `git archive` wrote them. Never write it again.
"""

import asyncio
import os
import subprocess
import sys
from contextlib import ExitStack
from itertools import count
from pathlib import Path

import pytest

from benchmarks.archives import unpack
from impl.runtime.replica.opening import read_folder
from impl.runtime.testing import processes
from impl.runtime.testing.member import Call, Store
from impl.runtime.testing.processes import Processes
from ionian import BlockingReplica, Diverged
from tests.impl.runtime.clusters import PATIENCE, until, with_cluster

ROOT = Path(__file__).parents[2]
ARCHIVE = ROOT / "tests" / "data" / "stored" / "195e72b9" / "impl.tar.xz"
SALVAGE = """
import sys
from impl.runtime.replica.salvaging import salvage
from impl.runtime.testing.member import Store
salvage(Store(), *sys.argv[1:])
"""


@pytest.fixture(scope="module")
def release(tmp_path_factory):
    folder = tmp_path_factory.mktemp("195e72b9")
    unpack(ARCHIVE, folder)
    return folder


def salvage_with(release, folder, file):
    command = [sys.executable, "-P", "-c", SALVAGE, folder, file]
    environment = os.environ | {"PYTHONPATH": str(release)}
    return subprocess.run(command, env=environment, capture_output=True, text=True, check=False)


class Load:
    """Writes and reads at all nodes that are up, while nodes change their release."""

    def __init__(self, root, patch):
        self.failures = []
        self.nodes = Processes(root, 3, self.failures.append)
        self.outcomes = {}
        self.answers = dict.fromkeys((1, 2, 3), 0)
        self.is_over = False
        self._numbers = count(1)
        self._patch = patch

    async def start(self, nodes, code):
        self._patch.setattr(processes, "_ROOT", code)
        # Only the former name leads to the code of the release.
        program = (*processes.PROGRAM[:-1], "impl.runtime.testing.member")
        self._patch.setattr(processes, "PROGRAM", program)
        await self.nodes.start(nodes)

    async def call(self, node, name, *arguments):
        call = Call(next(self._numbers), name, f"key {node}", arguments, PATIENCE)
        return await self.nodes.call(node, call)

    async def client(self, node):
        while not self.is_over:
            if node in self.nodes.up:
                answer = await self.call(node, "write", self.answers[node])
                self.outcomes[answer.number] = answer.outcome
            if node in self.nodes.up:
                self.answers[node] += (await self.call(node, "read")).outcome == "ok"
            else:
                await asyncio.sleep(0.01)

    async def progress(self):
        """Enough for several snapshots, so a node that is down needs one."""
        goals = {node: self.answers[node] + 30 for node in self.nodes.up}
        await until(lambda: self.failures or all(self.answers[n] >= goals[n] for n in goals))
        assert not self.failures


def version_in(folder):
    with ExitStack() as opened:
        return read_folder(folder, opened).roster.version


async def upgrade_under_load(root, release, patch):
    """Returns how often each call was applied."""
    load = Load(root, patch)
    clients = []
    try:
        await load.start([1, 2, 3], release)
        clients = [asyncio.create_task(load.client(node)) for node in (1, 1, 2, 2, 3, 3)]
        # Node 1 goes back once: its folder must still open in the release.
        is_upgraded = dict.fromkeys((1, 2, 3), False)
        for node in (1, 1, 2, 1, 3):
            await load.progress()
            await load.nodes.kill([node])
            assert version_in(root / f"node-{node}") == int(is_upgraded[node])
            is_upgraded[node] = not is_upgraded[node]
            await load.progress()
            await load.start([node], ROOT if is_upgraded[node] else release)
        await load.progress()
        load.is_over = True
        await asyncio.gather(*clients)
        first, *others = [dict((await load.call(n, "counts")).result) for n in (1, 2, 3)]
    finally:
        for client in clients:
            client.cancel()
        await load.nodes.close()
    assert others == [first, first]
    allowed = {"ok": {1}, "fail": {0}, "unknown": {0, 1}}
    assert all(first.get(n, 0) in allowed[outcome] for n, outcome in load.outcomes.items())
    for log in root.glob("*.log"):
        assert "a frame is invalid" not in log.read_text()
    return first


class Odd(Store):
    def apply(self, command):
        result = super().apply(command)
        return "odd" if command[0] == 0 else result


@pytest.mark.slow
@with_cluster
async def test_a_cluster_is_upgraded_node_by_node_under_load(cluster, release, monkeypatch):
    counts = await upgrade_under_load(cluster.root, release, monkeypatch)

    # The upgraded nodes began from snapshots without digests, and yet they compare now.
    for n, machine in ((1, Store), (2, Store), (3, Odd)):
        await cluster.start(n, machine=machine, folder=cluster.root / f"node-{n}")
    for replica in cluster.values():
        assert await replica.read(lambda store: dict(store.counts)) == counts
    await cluster[1].submit((0, "write", "key", (1,)))
    with pytest.raises(Diverged, match="node 3 differs from the majority"):
        await cluster.pop(3).wait_stopped()


def write(number):
    return (number, "write", "key", (number,))


@pytest.mark.needs("replicas")
@pytest.mark.slow
def test_the_release_reads_a_present_folder_and_its_backup_opens_whole(release, tmp_path):
    with BlockingReplica(Store(), folder=tmp_path / "node", timeout=PATIENCE) as replica:
        replica.submit(write(1))
        replica.snapshot()
        replica.submit(write(2))
    assert salvage_with(release, tmp_path / "node", tmp_path / "backup").returncode == 0
    options = {"folder": tmp_path / "new", "from_backup": tmp_path / "backup", "timeout": PATIENCE}
    with BlockingReplica(Store(), **options) as replica:
        assert replica.read(Store.snapshot) == ({"key": 2}, {1: 1, 2: 1})


@pytest.mark.needs("replicas")
@pytest.mark.slow
@pytest.mark.parametrize("by_snapshot", [False, True])
def test_the_release_stops_before_a_later_version(release, tmp_path, by_snapshot):
    machine = Store()
    machine.apply_version = 2
    with BlockingReplica(machine, folder=tmp_path / "node", timeout=PATIENCE) as replica:
        replica.submit(write(1), version=2)
        if by_snapshot:
            replica.snapshot()
    assert "WrongFolder" in salvage_with(release, tmp_path / "node", tmp_path / "backup").stderr
    assert not (tmp_path / "backup").exists()
