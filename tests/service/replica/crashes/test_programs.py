"""After a kill of all busy nodes, a program comes back, and no edit changes an acknowledged row."""

import asyncio
import json
import os
import sys
from asyncio.subprocess import PIPE
from contextlib import asynccontextmanager
from itertools import count

import pytest

from tests.service.replica.clusters import until, with_cluster
from tests.service.replica.crashes.users_programs import PROGRAMS

ALL = (1, 2, 3)
IN_CI = ("chat", "leaderboard")
SERVING = """
import json, sys
from ionian import BlockingReplica, NotApplied

machine = {0.machine}
node = int(sys.argv[1])
members = eval(sys.argv[2])
options = dict(id=node, members=members, folder=f"data/{{node}}", timeout=120, {0.options})
with BlockingReplica(machine, **options) as replica:
    for key, n in map(json.loads, sys.stdin):
        if key:
            replica.submit({0.command})
        try:
            answer = replica.read(lambda m: {0.rows}, stale=bool(key), timeout=120 if key else 2)
        except NotApplied:
            answer = replica.status().error
        print(json.dumps(answer), flush=True)
"""


@asynccontextmanager
async def running(cluster, program):
    """Three processes, which are killed at the end."""
    words = (program.run or next(iter(program.files))).split()
    members = repr({n: cluster.addresses[n] for n in ALL})
    environment = os.environ | {"PYTHONHASHSEED": "random"}
    options = {"cwd": cluster.root, "env": environment, "stdin": PIPE, "stdout": PIPE}
    nodes = []
    try:
        for n in ALL:
            command = [sys.executable, "-B", *words, str(n), members]
            nodes.append(await asyncio.create_subprocess_exec(*command, **options))
        yield nodes
    finally:
        for node in nodes:
            if node.returncode is None:
                node.kill()
        for node in nodes:
            await node.communicate()


async def ask(node, key="", n=0):
    """Write a row if there is a key. Returns all rows, or else the node's problem."""
    node.stdin.write(f"{json.dumps([key, n])}\n".encode())
    return json.loads(await node.stdout.readline())


async def rows_at(node):
    """None if the node waits with other code."""
    while not isinstance(answer := await ask(node), dict):
        if "code has changed" in (answer or ""):
            return None
    return answer


async def write_until_killed(nodes, prefix):
    """Returns the acknowledged rows, while a write of each node is under way."""
    rows = {}

    async def write(node):
        for n in count(1):
            key = f"{prefix}-{node.pid}-{n}"
            rows[key] = (await ask(node, key, n))[key]

    writers = [asyncio.create_task(write(node)) for node in nodes]
    await until(lambda: len(rows) >= 24 or any(writer.done() for writer in writers))
    for writer in writers:
        writer.cancel()
    ends = await asyncio.gather(*writers, return_exceptions=True)
    assert all(isinstance(end, asyncio.CancelledError) for end in ends), ends
    return rows


@pytest.mark.parametrize(
    "program",
    [
        pytest.param(p, id=p.name, marks=pytest.mark.slow if p.name in IN_CI else pytest.mark.long)
        for p in PROGRAMS
    ],
)
@with_cluster
async def test_it_comes_back_and_an_edit_changes_no_row(cluster, program):
    sources = program.sources()
    sources[next(iter(sources))] += SERVING.format(program)
    for name, source in sources.items():
        (cluster.root / name).parent.mkdir(parents=True, exist_ok=True)
        (cluster.root / name).write_text(source, encoding="utf-8")
    async with running(cluster, program) as nodes:
        rows = await write_until_killed(nodes, "first")
    async with running(cluster, program) as nodes:
        for found in await asyncio.gather(*map(rows_at, nodes)):
            assert found is not None, "the unchanged program stays down"
            assert rows.items() <= found.items()
        rows |= await write_until_killed(nodes, "second")

    name, old, new = program.edit
    assert old in sources[name]
    (cluster.root / name).write_text(sources[name].replace(old, new), encoding="utf-8")
    async with running(cluster, program) as nodes:
        for found in await asyncio.gather(*map(rows_at, nodes)):
            assert found is None or rows.items() <= found.items()
