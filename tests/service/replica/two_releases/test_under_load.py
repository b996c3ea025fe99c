"""Replicas and clients of 0.12.0 run beside those of this tree, in real processes."""

import asyncio
import json
import os
import subprocess
import sys
from collections import Counter
from itertools import pairwise

import pytest

from benchmarks.archives import RELEASE_ARCHIVE, STORED, unpack
from ionian.objects import Queue
from ionian.service.replica.testing.ports import reserve_address
from tests.service.replica.clusters import PATIENCE, with_cluster
from tests.service.replica.two_releases import bank_program
from tests.service.replica.two_releases.bank_program import Bank, Deposit
from tests.service.replica.two_releases.mixed_clusters import assert_equal_states
from tests.tiers import ROOT

pytestmark = pytest.mark.slow

KINDS = ("deposited", "put", "taken", "held")


class Programs:
    """Members have numbers, and clients have names."""

    def __init__(self, cluster):
        self.running = {}
        self._cluster = cluster
        self._ports = {n: reserve_address(cluster.ports) for n in (1, 2, 3)}
        cluster.ports.callback(lambda: self.kill(*self.running))

    def start(self, name, code):
        cluster = self._cluster
        options = {"addresses": list(self._ports.values())}
        if name in self._ports:
            options = cluster.options | {
                "id": name,
                "members": [(n, cluster.addresses[n]) for n in self._ports],
                "folder": str(cluster.folder(name)),
                "clients": self._ports[name],
                "snapshot_bytes": 4000,
                "on_difference": "stop",
            }
        root = cluster.root
        with (root / f"{name}.out").open("a") as out, (root / f"{name}.err").open("w") as errors:
            self.running[name] = subprocess.Popen(
                [sys.executable, "-P", bank_program.__file__, json.dumps(options), str(code)],
                env=os.environ | {"PYTHONPATH": str(code)},
                stdin=subprocess.PIPE,
                stdout=out,
                stderr=errors,
            )

    def kill(self, *names):
        for name in names:
            with self.running.pop(name) as process:
                process.kill()

    def errors(self, name):
        return (self._cluster.root / f"{name}.err").read_text()

    def told(self, kind):
        files = self._cluster.root.glob("*.out")
        lines = [json.loads(line) for file in files for line in file.read_text().splitlines()]
        return [value for of_line, value in lines if of_line == kind]

    async def progress(self):
        """Each process does each kind of work."""
        files = [self._cluster.root / f"{name}.out" for name in self.running]
        starts = {file: file.stat().st_size for file in files}
        async with asyncio.timeout(PATIENCE):
            for file, start in starts.items():
                while not all(map(file.read_text()[start:].count, KINDS)):
                    for name, process in self.running.items():
                        assert process.poll() is None, self.errors(name)
                    await asyncio.sleep(0.05)


@with_cluster
async def test_objects_and_typed_commands_are_upgraded_and_rolled_back_under_load(cluster):
    release = cluster.folder("release").resolve()
    unpack(RELEASE_ARCHIVE, release)
    programs = Programs(cluster)
    for name in (1, 2, 3, "client of the release"):
        programs.start(name, release)
    programs.start("client of this tree", ROOT)
    await programs.progress()
    for code in (ROOT, release):
        for node in (1, 2, 3):
            programs.kill(node)
            assert "closed a connection" not in programs.errors(node)
            programs.start(node, code)
            await programs.progress()
    programs.kill(*programs.running)

    await cluster.start(1, 2, 3, machine=Bank)
    first, *others = [await node.read(lambda b: list(b.deposits)) for node in cluster.values()]
    assert others == [first, first]
    assert first == [Deposit(deposit.id) for deposit in first]
    applied = Counter(deposit.id for deposit in first)
    assert set(applied.values()) == {1}
    assert applied.keys() >= set(programs.told("deposited"))
    waiting = set(programs.told("put")) - set(programs.told("taken"))
    while waiting:
        async with Queue(cluster[1], "jobs", Deposit).take(timeout=PATIENCE) as item:
            waiting.discard(item.id)
    for (token, _, ended), (next_token, began, _) in pairwise(sorted(programs.told("held"))):
        assert token < next_token
        assert ended < began
    await assert_equal_states(cluster)


@with_cluster
async def test_the_releases_agree_while_a_member_is_down_since_0_3_0(cluster):
    """For that member, 0.12.0 writes format 1 and takes claims without owners."""
    release = cluster.folder("release").resolve()
    unpack(RELEASE_ARCHIVE, release)
    unpack(STORED / "020426a6" / "member-of-0.3.0.tar.xz", cluster.root)
    programs = Programs(cluster)
    for name in (1, 2, "client of the release"):
        programs.start(name, release)
    await programs.progress()
    programs.kill(2)
    programs.start(2, ROOT)
    await programs.progress()
    programs.kill(*programs.running)
    await cluster.start(1, 2, 3, machine=Bank)
    await assert_equal_states(cluster)
