"""No process of a check outlives the command, and a job keeps to the cores that it is granted."""

import os
import signal
import subprocess
import sys
import threading
import time
from contextlib import closing

import psutil
import pytest

from ionian.platforms import cores
from ionian.platforms.threads import ThreadPool
from ionian.platforms.workers import Worker, share
from tests.ionian.checks.proved_locks import LOCK

LISTED = "    thorough_scopes = (ThoroughScope(Scope(node=3), by_default=True),)\n"
ENDLESS_PROOF = """
import pathlib, time
from ionian.model_check.prove.solving.prover import Prover

def work_on(*_, **__):
    pathlib.Path("solving").touch()
    time.sleep(600)

Prover.work_on = work_on
"""
"""Each process that loads the spec gets this solver."""


def eventually(condition):
    for _ in range(12_000):
        if condition():
            return True
        time.sleep(0.01)
    return False


def is_gone(process):
    try:
        return not process.is_running() or process.status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


@pytest.mark.slow
@pytest.mark.needs("signals", "fork")
@pytest.mark.parametrize(
    ("name", "no_fork"), [("SIGINT", ""), ("SIGKILL", ""), ("SIGINT", "1"), ("SIGKILL", "1")]
)
def test_no_process_outlives_the_command(name, no_fork, tmp_path):
    (tmp_path / "mine.py").write_text(ENDLESS_PROOF + LOCK + LISTED)
    words = ["check", "mine.py", "--engine", "interpreter", "--workers", "3"]
    with psutil.Popen(
        [sys.executable, "-m", "ionian", *words],
        cwd=tmp_path,
        env=os.environ | {"IONIAN_NO_FORK": no_fork},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        process_group=0,
    ) as command:
        started = []
        try:
            assert eventually((tmp_path / "solving").exists)
            started = command.children(recursive=True)
            if name == "SIGINT":  # as a terminal sends it
                os.killpg(command.pid, signal.SIGINT)
            else:
                command.kill()
            assert len(started) >= 2
            assert eventually(lambda: all(map(is_gone, [command, *started])))
        finally:
            for process in (command, *started):
                if not is_gone(process):
                    process.kill()
        output = command.stdout.read()
    assert "Traceback" not in output
    if name == "SIGINT":
        assert (command.returncode, "stopped: interrupted" in output) == (3, True)


def test_threads_wait_until_the_grant_is_raised():
    grant = [1]
    begun = []
    release = threading.Event()

    def task(number):
        begun.append(number)
        release.wait(120)

    with cores.granted(lambda: grant[0]), ThreadPool(3) as pool:
        try:
            for number in range(3):
                pool.submit(task, number)
            for count in (1, 2):
                grant[0] = count
                assert eventually(lambda count=count: len(begun) >= count)
                time.sleep(0.06)
                assert len(begun) == count
        finally:
            release.set()
    assert sorted(begun) == [0, 1, 2]


@pytest.mark.slow
@pytest.mark.needs("fork")
def test_workers_follow_the_grant():
    grant = [1]
    workers = []
    busy = {1: set(), 3: set()}

    def new_worker():
        workers.append(Worker(lambda: abs, lambda *_: None))
        return workers[-1]

    def poll():
        busy[grant[0]].add(sum(worker.job is not None for worker in workers))

    with cores.granted(lambda: grant[0]), closing(share(range(12), new_worker, 4, poll)) as results:
        found = [next(results) for _ in range(3)]
        grant[0] = 3
        found += results
    assert (sorted(found), busy[1], max(busy[3]), len(workers)) == ([*range(12)], {1}, 3, 3)
