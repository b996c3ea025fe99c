"""A cluster of three in which some nodes run the stored runtime of 0.12.0."""

import ast
import asyncio
import os
import sys
from asyncio.subprocess import PIPE

from benchmarks.archives import RELEASE_ARCHIVE, unpack
from tests.service.replica.member.test_changing_classes import Old, journal_of

ALL = (1, 2, 3)
NODE = """
import inspect
import sys
from dataclasses import make_dataclass
from ionian import BlockingReplica

assert inspect.getfile(BlockingReplica).startswith(sys.argv[2]), "this is not the stored release"

Note = make_dataclass("Note", [("text", str), ("size", int, 1)])

class Journal:
    replicated_types = [Note]
    def __init__(self): self.items = []
    def apply(self, note): self.items.append(note); return note
    def snapshot(self): return self.items
    def restore(self, items): self.items = items

def compared():
    found = replica.compare_states()
    return found.groups, found.skipped

with BlockingReplica(Journal(), **eval(sys.argv[1])) as replica:
    for line in sys.stdin:
        print(repr(eval(line)), flush=True)
"""


def differences_in(caplog):
    """The logged lines about differences, without the notice with which each node starts."""
    lines = caplog.text.splitlines()
    return [line for line in lines if "differ" in line and "only reports the diff" not in line]


async def assert_equal_states(cluster):
    while (found := await cluster[1].compare_states()).answer == "unknown":
        pass  # a busy machine has made a member unreachable
    assert found.groups == ((1, 2, 3),)


class Mixed:
    """A cluster whose nodes run either release, all with `on_difference="stop"`."""

    def __init__(self, cluster, program=NODE):
        self.cluster = cluster
        self.program = program
        self.released = {}
        cluster.options |= {"on_difference": "stop", "election_timeout": 1}
        unpack(RELEASE_ARCHIVE, cluster.folder("release"))

    async def __aenter__(self):
        for n in ALL:
            await self.run_release(n)
        return self

    async def __aexit__(self, *_):
        for n in list(self.released):
            await self.stop(n)

    async def run_release(self, n, **further):
        await self.stop(n)
        cluster = self.cluster
        members = {m: cluster.addresses[m] for m in ALL}
        usual = {"id": n, "members": members, "folder": str(cluster.folder(n))}
        options = cluster.options | usual | further
        code = str(cluster.folder("release").resolve())
        environment = os.environ | {"PYTHONPATH": code}
        command = [sys.executable, "-P", "-c", self.program, repr(options), code]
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
