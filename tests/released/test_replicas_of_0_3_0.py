"""Replicas and clients of d62713c0 run beside the present ones, in real processes.

The stored archive has that commit's packages, as `git archive` wrote them. Never write it again.
"""

import asyncio
import json
import os
import subprocess
import sys
from collections import Counter
from dataclasses import make_dataclass
from itertools import pairwise
from pathlib import Path

import pytest

from benchmarks.archives import unpack
from impl.runtime.machine import parts
from impl.runtime.machine.values import Codec
from impl.runtime.testing.ports import reserve_address
from ionian import NotApplied
from ionian.objects import Queue
from tests.impl.runtime.clusters import PATIENCE, until, with_cluster
from tests.released import bank_program
from tests.released.bank_program import Bank, Deposit

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[2]
ARCHIVE = ROOT / "tests" / "data" / "stored" / "d62713c0" / "impl.tar.xz"
KINDS = ("deposited", "put", "taken", "held")
Noted = make_dataclass("Deposit", [("note", str, "")], bases=(Deposit,), frozen=True)


class NotedBank(Bank):
    replicated_types = (Noted,)


@pytest.fixture(scope="module")
def release(tmp_path_factory):
    folder = tmp_path_factory.mktemp("d62713c0")
    unpack(ARCHIVE, folder)
    return folder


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
            }
        root = cluster.root
        with (root / f"{name}.out").open("a") as out, (root / f"{name}.err").open("w") as errors:
            self.running[name] = subprocess.Popen(
                [sys.executable, "-P", bank_program.__file__, json.dumps(options)],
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
async def test_objects_and_typed_commands_are_upgraded_node_by_node_under_load(cluster, release):
    programs = Programs(cluster)
    for name in (1, 2, 3, "earlier client"):
        programs.start(name, release)
    programs.start("present client", ROOT)
    await programs.progress()
    for node, code in ((1, ROOT), (2, ROOT), (1, release), (3, ROOT), (1, ROOT)):
        programs.kill(node)
        programs.start(node, code)
        await programs.progress()
    programs.kill(*programs.running)

    programs.start(1, release)
    await until(programs.running[1].poll)
    assert "has format version 2, but this release reads version 1" in programs.errors(1)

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

    # Each node cuts the entries of the release off by itself. The classes may change then.
    await until(lambda: not any(map(replays_first_forms, cluster.values())))
    await cluster.kill(1, 2, 3)
    await cluster.start(1, 2, 3, machine=NotedBank)
    for node in cluster.values():
        assert (await node.submit(Noted("last", note="new")))[0].note == "new"


def replays_first_forms(node):
    driver = node._driver
    is_due = driver.snapshot_machine._demanded > driver.log.snapshot_index
    return is_due or driver.applier.sessions.reading.fragile_index


@with_cluster
async def test_a_new_field_never_reaches_a_member_of_the_release(cluster, release):
    class Modest(NotedBank):
        """Beside the release, results must keep their shape."""

        def apply(self, command):
            return super().apply(Deposit(command.id) if type(command) is Noted else command)

        def snapshot(self):
            return super().snapshot()[0], []

    programs = Programs(cluster)
    for n in (1, 2):
        programs.start(n, release)
    await programs.progress()
    node = await cluster.start(3, machine=Modest)
    await node.submit(Noted("with the default"))
    with pytest.raises(NotApplied, match=r"node 1 lacks Deposit\.note"):
        await node.submit(Noted("without", note="new"))
    await programs.progress()


def test_the_release_reads_a_large_record(release):
    program = """
from bank_program import Deposit
from impl.runtime.machine import parts, values
assert parts.join(eval(input()), values.Codec([Deposit])) == Deposit("x" * 2**21)
"""
    split = list(parts.split(Deposit("x" * 2**21), Codec([Deposit])))
    environment = os.environ | {"PYTHONPATH": f"{release}:{Path(__file__).parent}"}
    command = [sys.executable, "-P", "-c", program]
    subprocess.run(command, input=repr(split), text=True, env=environment, check=True)
