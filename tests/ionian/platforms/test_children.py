"""Workers start as forks only where that is safe, and end with their parent."""

import io
import os
import subprocess
import sys
import threading
import time
from contextlib import contextmanager, suppress
from functools import partial

import psutil
import pytest
import z3
from rich.console import Console
from rich.text import Text

from ionian.errors import IonianError
from ionian.platforms import progress
from ionian.platforms.deadline import check_deadline, deadline
from ionian.platforms.time_limit import TimeLimit
from ionian.platforms.workers import Worker, WorkerDied, in_order

LOCK = threading.Lock()
IMPORTER = os.getpid()


def is_a_fork():
    assert not LOCK.locked(), "nobody would release it"
    return os.getpid() != IMPORTER


def in_a_worker(job):
    worker = Worker(begin, lambda _, reason, seconds: pytest.fail(reason))
    try:
        worker.give(job)
        assert worker.pipe.poll(120), "the worker hangs"
        return worker.take()
    finally:
        worker.stop()


def begin():
    return lambda job: job()


@contextmanager
def thread_with_the_lock():
    has_it, done = threading.Event(), threading.Event()

    def hold():
        with LOCK:
            has_it.set()
            done.wait()

    thread = threading.Thread(target=hold)
    thread.start()
    has_it.wait()
    try:
        yield
    finally:
        done.set()
        thread.join()


@pytest.mark.needs("linux", "fork")
@pytest.mark.parametrize("is_terminal", [False, True])
def test_a_fork_waits_until_the_progress_line_is_drawn(is_terminal, monkeypatch):
    for name in ("FIRST", "BRIEF", "BETWEEN"):
        monkeypatch.setattr(progress, name, 0.01)
    draws = threading.Event()

    def line():
        with LOCK:
            draws.set()
            time.sleep(0.05)
        return Text()

    console = Console(file=io.StringIO(), force_terminal=is_terminal)
    with progress.display(console, line), TimeLimit(600).running():
        assert draws.wait(60)
        assert in_a_worker(is_a_fork)


@pytest.mark.slow
def test_nothing_forks_beside_a_thread_of_the_user():
    with thread_with_the_lock():
        assert not in_a_worker(is_a_fork)
        assert {*in_order(lambda _: os.getpid(), range(3), 2)} == {os.getpid()}


@pytest.mark.slow
def test_a_variable_forbids_forks(monkeypatch):
    monkeypatch.setenv("IONIAN_NO_FORK", "1")
    assert not in_a_worker(is_a_fork)


@pytest.mark.needs("fork")
def test_each_job_has_a_fresh_fork_and_two_attempts(tmp_path):
    seen = []

    def work(job):
        seen.append(job)
        is_first_attempt = not (tmp_path / job).exists()
        (tmp_path / job).touch()
        if job == "dies" or (job == "dies once" and is_first_attempt):
            os._exit(1)
        if job == "fails":
            raise IonianError(job)
        time.sleep(0.1 * (job == "slow"))
        return seen

    for last, error in (("dies", WorkerDied), ("fails", IonianError)):
        results = in_order(work, ["slow", "dies once", "quick", last], 2)
        assert [next(results) for _ in range(3)] == [["slow"], ["dies once"], ["quick"]]
        with pytest.raises(error, match=last):
            next(results)


def answer_to_a_hard_query():
    pigeons, solver = z3.IntVector("pigeon", 30), z3.SimpleSolver()
    solver.set(timeout=20)
    solver.add(z3.Distinct(pigeons), *[z3.And(each > 0, each < 30) for each in pigeons])
    return str(solver.check())


def test_the_timers_of_z3_work_on_both_sides_of_a_fork():
    here, there = answer_to_a_hard_query, partial(in_a_worker, answer_to_a_hard_query)
    assert [here(), there(), here()] == ["unknown"] * 3


def test_a_worker_does_not_inherit_a_deadline():
    with deadline(-1):
        assert in_a_worker(check_deadline) is None


PARENT = """
import os, time
from ionian.platforms.workers import Worker

def begin():
    os.write(1, b"%d\\n" % os.getpid())
    time.sleep(300)

if __name__ == "__main__":
    workers = [Worker(begin, print) for _ in range(2)]
    time.sleep(300)
"""


@pytest.mark.slow
@pytest.mark.parametrize("no_fork", ["", "1"])
def test_busy_workers_end_when_their_parent_is_killed(no_fork, tmp_path, monkeypatch):
    monkeypatch.setenv("IONIAN_NO_FORK", no_fork)
    script = tmp_path / "parent.py"
    script.write_text(PARENT)
    with subprocess.Popen([sys.executable, script], stdout=subprocess.PIPE) as parent:
        workers = [psutil.Process(int(parent.stdout.readline())) for _ in range(2)]
        parent.kill()
        try:
            # The output ends only when the last process that shares it has ended.
            assert parent.communicate(timeout=60)[0] == b""
        finally:
            for worker in workers:
                with suppress(psutil.NoSuchProcess):
                    worker.kill()
