"""A Python that lacks what Windows lacks runs all that needs no folder, and refuses the rest."""

import subprocess
import sys
from contextlib import ExitStack

import pytest

from ionian import BlockingReplica
from ionian.objects import Dict, Objects
from ionian.service.replica.testing.ports import reserve_address

pytestmark = pytest.mark.slow

LACKING = """
import os, signal, sys, time
sys.modules.update(dict.fromkeys(["fcntl", "termios", "uvloop"]))
import asyncio, concurrent.futures.thread, psutil  # on Linux, these need what goes next
sys.modules["resource"] = None
for module, names in (
    (os, "fork register_at_fork O_DIRECTORY pread pwrite fdatasync"),
    (time, "clock_gettime CLOCK_MONOTONIC CLOCK_BOOTTIME"),
    (signal, "SIGSTOP SIGCONT"),
):
    for name in names.split():
        vars(module).pop(name, None)  # macOS and Windows lack some of them already
"""
COMMANDS = """
from ionian.cli.main import run
print([run(command.split()) for command in sys.argv[1:]])
"""
LIBRARY = """
import ionian, ionian.conformance.raft.storage
from ionian.objects import Dict, Lock, Objects

class Counter:
    value = 0
    def apply(self, amount): self.value += amount; return self.value
    def snapshot(self): return self.value
    def restore(self, value): self.value = value

async def main():
    async with ionian.Client([sys.argv[1]]) as client, Lock(client, "job").hold() as token:
        await Dict(client, "jobs").set("token", token)
    try:
        await ionian.Replica(Objects(), folder="refused").start()
    except ionian.DiskError as error:
        print(error)

asyncio.run(main())
ionian.assert_replicates(Counter, [1, 2], runs=1)
"""


def python(folder, program, *arguments):
    command = [sys.executable, "-c", LACKING + program, *arguments]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return done


def test_simulations_run(tmp_path):
    commands = ["--help", "run raft --duration 1", "run raft --virtual --faults crash"]
    done = python(tmp_path, COMMANDS, *commands)
    assert done.stdout.endswith("[0, 0, 0]\n"), done.stderr


def test_the_rest_refuses_in_one_line_and_leaves_no_file(tmp_path):
    with BlockingReplica(Objects(), folder=tmp_path / "node"):
        pass
    commands = ["serve", "serve --local 3", "run raft --real", "inspect node"]
    done = python(tmp_path, COMMANDS, *commands, "check consensus --save search")
    assert done.stdout.endswith("[2, 2, 2, 2, 2]\n"), done.stderr
    errors = [line for line in done.stderr.splitlines() if line.startswith("error: ")]
    assert ["has no `fcntl`" in line for line in errors] == [True] * 5
    assert [path.name for path in tmp_path.iterdir()] == ["node"]


@pytest.fixture
def address():
    with ExitStack() as reserved:
        yield reserve_address(reserved)


def test_a_client_works_and_a_replica_refuses(tmp_path, address):
    with BlockingReplica(Objects(), folder=tmp_path / "node", clients=address) as replica:
        assert "has no `fcntl`" in python(tmp_path, LIBRARY, address).stdout
        assert replica.run(lambda home: Dict(home, "jobs").get("token")) == 1
    assert not (tmp_path / "refused").exists()
