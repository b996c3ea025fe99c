"""A replica of e79ec7dc runs beside the present ones, and they open its folders.

The stored archive has that commit's runtime, as `git archive` wrote it. Never write it again.
"""

import asyncio
import os
import sys
from pathlib import Path

import pytest

from benchmarks.archives import unpack
from tests.impl.runtime.clusters import PATIENCE, items, until, with_cluster
from tests.impl.runtime.machine.test_defaults import Hundred, Thousand
from tests.impl.runtime.replica.test_changing_classes import journal_of

pytestmark = pytest.mark.slow

ARCHIVE = Path(__file__).parents[1] / "data" / "stored" / "e79ec7dc" / "impl.tar.xz"
PROGRAM = """
import sys
from contextlib import ExitStack
from dataclasses import make_dataclass
from ionian import BlockingReplica

nodes, more_fields, takes_snapshots = eval(sys.argv[1])
Note = make_dataclass("Note", [("text", str), ("size", int, 1), *more_fields])

class Journal:
    replicated_types = [Note]
    def __init__(self): self.items = []
    def apply(self, note): self.items.append(note); return note
    def snapshot(self): return self.items
    def restore(self, items): self.items = items

with ExitStack() as opened:
    replicas = [opened.enter_context(BlockingReplica(Journal(), **options)) for options in nodes]
    assert "ionian.impl.runtime.machine.defaults" not in sys.modules
    replicas[0].submit(Note("of the release"))
    for replica in replicas:
        replica.snapshot() if takes_snapshots else replica.read(id)
"""


@pytest.fixture(scope="module")
def release(tmp_path_factory):
    folder = tmp_path_factory.mktemp("e79ec7dc")
    unpack(ARCHIVE, folder)
    return folder


async def submit_at_release(cluster, release, ids, more_fields=(), *, takes_snapshots=False):
    shared = cluster.options | {"members": {n: cluster.addresses[n] for n in (1, 2, 3)}}
    nodes = [shared | {"id": n, "folder": str(cluster.folder(n))} for n in ids]
    command = [sys.executable, "-P", "-c", PROGRAM, repr((nodes, more_fields, takes_snapshots))]
    environment = os.environ | {"PYTHONPATH": str(release)}
    process = await asyncio.create_subprocess_exec(*command, env=environment)
    assert await asyncio.wait_for(process.wait(), 4 * PATIENCE) == 0


@with_cluster
async def test_the_release_follows_recorded_defaults_and_keeps_them(cluster, release, caplog):
    await submit_at_release(cluster, release, [1, 2, 3])
    await cluster.start(1, 2, 3, machine=journal_of(Hundred))
    await cluster[1].submit(Hundred(text="a"))
    await until(lambda: not cluster[1]._driver.applier.sessions.reading.defaults.unrecorded())
    await cluster.kill(3)
    await submit_at_release(cluster, release, [3], takes_snapshots=True)
    await cluster.kill(1, 2)
    await submit_at_release(cluster, release, [1, 2, 3], takes_snapshots=True)
    await cluster.start(1, 2, 3, machine=journal_of(Thousand))
    for node in cluster.values():
        assert [note.limit for note in await node.read(items)] == 4 * [100]
    assert "changed before" not in caplog.text


@with_cluster
async def test_a_default_that_changed_before_it_was_recorded_is_reported(cluster, release, caplog):
    await submit_at_release(cluster, release, [1, 2, 3])
    await submit_at_release(cluster, release, [1, 2, 3], [("limit", "int", 100)])
    await cluster.start(1, 2, 3, machine=journal_of(Thousand))
    await cluster[1].submit(Thousand(text="a"))
    assert "the default of Note.limit changed before Ionian recorded defaults" in caplog.text
