"""The present replicas open the folders of 178ef6a1 (0.6.0), and compare their states with it.

That commit wrote the stored folder, and the archive has its runtime. Never write them again.
"""

import ast
import asyncio
import os
import shutil
import sys
from asyncio.subprocess import PIPE
from contextlib import closing
from pathlib import Path

import pytest

from benchmarks.archives import unpack
from ionian import BlockingReplica
from ionian.impl.runtime.disk import markers
from ionian.impl.runtime.disk.files import Folder
from ionian.impl.runtime.replica.divergence import quarantine
from ionian.impl.runtime.replica.divergence.state_comparison import MIXED_RELEASES
from tests.impl.runtime.clusters import PATIENCE, items, with_cluster
from tests.impl.runtime.replica.test_changing_classes import Old, journal_of
from tests.ionian.cli.operations.test_inspect import inspect

STORED = Path(__file__).parents[1] / "data" / "stored" / "178ef6a1"
ALL = (1, 2, 3)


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


NODE = """
import sys
from dataclasses import make_dataclass
from ionian import BlockingReplica
from ionian.impl.runtime.machine import code_reader  # only that release has it

Note = make_dataclass("Note", [("text", str), ("size", int, 1)])

class Journal:
    replicated_types = [Note]
    def __init__(self): self.items, self.tags = [], {}
    def apply(self, note): self.items.append(note); return note
    def snapshot(self): return self.items + list(self.tags)
    def restore(self, items): self.items = items

def compared():
    found = replica.compare_states()
    return found.groups, found.skipped

with BlockingReplica(Journal(), **eval(sys.argv[1])) as replica:
    for line in sys.stdin:
        print(repr(eval(line)), flush=True)
"""


class Mixed:
    """A cluster whose nodes run either release, all with `on_difference="stop"`."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.released = {}
        cluster.options |= {"on_difference": "stop", "election_timeout": 1}
        unpack(STORED / "impl.tar.xz", cluster.folder("release"))

    async def __aenter__(self):
        for n in ALL:
            await self.run_release(n)
        return self

    async def __aexit__(self, *_):
        for n in list(self.released):
            await self.stop(n)

    async def run_release(self, n):
        await self.stop(n)
        cluster = self.cluster
        members = {m: cluster.addresses[m] for m in ALL}
        options = cluster.options | {"id": n, "members": members, "folder": str(cluster.folder(n))}
        environment = os.environ | {"PYTHONPATH": str(cluster.folder("release"))}
        command = [sys.executable, "-P", "-c", NODE, repr(options)]
        pipes = {"stdin": PIPE, "stdout": PIPE}
        self.released[n] = await asyncio.create_subprocess_exec(*command, env=environment, **pipes)

    async def upgrade(self, n):
        await self.stop(n)
        await self.cluster.start(n, machine=journal_of(Old))

    async def stop(self, n):
        if n in self.cluster:
            await self.cluster.pop(n).close()
        if process := self.released.pop(n, None):
            process.kill()
            await process.communicate()

    async def ask(self, n, expression):
        self.released[n].stdin.write(expression.encode() + b"\n")
        return ast.literal_eval((await self.released[n].stdout.readline()).decode())

    async def use(self):
        for n in self.released:
            await self.ask(n, "replica.submit(Note('of the release')) and replica.snapshot()")
        for replica in self.cluster.values():
            await replica.submit(Old(text="of this code"))
            await replica.snapshot()

    async def compared(self, n):
        """The groups and the skipped members, as node n sees them once all have answered."""
        while True:
            if n in self.released:
                groups, skipped = await self.ask(n, "compared()")
            else:
                found = await self.cluster[n].compare_states()
                groups, skipped = found.groups, found.skipped
            if not any("unreachable" in reason for reason in skipped.values()):
                return groups, skipped


@pytest.mark.long
@with_cluster
async def test_a_cluster_upgrades_and_rolls_back_one_node_at_a_time(cluster, caplog):
    async with Mixed(cluster) as mixed:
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
    assert "differ" not in caplog.text
    assert "closed a connection" not in caplog.text


@pytest.mark.needs("replicas")
@pytest.mark.long
@with_cluster
async def test_a_difference_between_the_releases_is_unknown(cluster, capsys):
    async with Mixed(cluster) as mixed:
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
    async with Mixed(cluster) as mixed:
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
