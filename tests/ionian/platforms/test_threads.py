"""A system that refuses a thread slows a search down, or stops it. It never changes the result."""

import itertools
import re
import threading

import pytest

from ionian import Scope, check
from ionian.cli.main import run
from ionian.model_check.explore.certify.checker import checking
from ionian.model_check.explore.search.boxes import worker_pool
from ionian.platforms.threads import ThreadPool, ThreadRefused
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from tests.tiers import ROOT

PAXOS = Paxos(Scope(acceptor=3, ballot=2, value=2))
RAFT = Raft(Scope(node=3, term=2, index=1, value=1))
COVERING = {"symmetry": True, "eager": True, "cover": True, "boxes": False}
SEARCHES = {
    "states": (PAXOS, {}),
    "diagrams": (PAXOS, {"diagrams": True}),
    "covering": (Raft(Scope(node=2, term=2, index=2, value=1)), COVERING),
    "boxes": (RAFT, {**COVERING, "boxes": True, "rounds": False}),
}


@pytest.fixture
def refuse(monkeypatch):
    """Refuses the threads for which a function is true. Returns a list of them."""
    real, refused = threading.Thread.start, []

    def install(is_refused):
        def start(thread):
            if is_refused(thread):
                refused.append(thread)
                raise RuntimeError("can't start new thread")
            real(thread)

        monkeypatch.setattr(threading.Thread, "start", start)
        return refused

    return install


def is_further_in_a_pool(thread):
    return re.search(r"_[1-9]\d*$", thread.name) is not None


def facts(found):
    return found.verdict, found.distinct_states, found.not_certified, found.warnings


@pytest.mark.parametrize("granted", [1, 2])
def test_a_pool_does_each_job_once_with_the_threads_that_it_has(refuse, granted):
    starts, all_submitted, done = itertools.count(), threading.Event(), []
    refused = refuse(lambda _: next(starts) >= granted)

    def job(number):
        all_submitted.wait(10)
        done.append(number)
        return -number

    with ThreadPool(5) as pool:
        futures = [pool.submit(job, number) for number in range(9)]
        all_submitted.set()
    assert [future.result() for future in futures] == [-number for number in range(9)]
    assert sorted(done) == [*range(9)]
    assert len(refused) == 1


def test_a_pool_without_any_thread_does_not_wait_forever(refuse):
    refuse(lambda _: True)
    with ThreadPool(2) as pool, pytest.raises(ThreadRefused):
        pool.submit(int)


@pytest.mark.slow
@pytest.mark.parametrize(("protocol", "options"), SEARCHES.values(), ids=SEARCHES)
def test_a_search_with_one_thread_for_four_workers(refuse, monkeypatch, protocol, options):
    expected = facts(check(protocol, workers=1, **options))
    monkeypatch.setattr(worker_pool, "FEW_ROWS", 0)
    monkeypatch.setattr(checking, "ENTRIES_PER_WORKER", 1)
    refused = refuse(is_further_in_a_pool)
    assert facts(check(protocol, workers=4, **options)) == expected
    assert refused


@pytest.mark.slow
@pytest.mark.parametrize("max_time", [None, 100])
@pytest.mark.parametrize(("protocol", "options"), SEARCHES.values(), ids=SEARCHES)
def test_a_search_without_any_thread_does_not_blame_the_spec(refuse, protocol, options, max_time):
    refuse(lambda _: True)
    found = check(protocol, workers=4, max_time=max_time, **options)
    assert (found.verdict, found.stopped) == ("inconclusive", "out of memory or threads")
    assert not found.warnings


def test_a_command_without_any_thread_has_one_message(refuse, capsys):
    refuse(lambda _: True)
    assert run(["check", "voting"]) == 3
    assert capsys.readouterr().err == (
        "the system refuses a thread: allow more memory, or more processes\n"
    )


def test_the_engines_use_no_other_pool():
    files = [*(ROOT / "model_check").rglob("*.py"), *(ROOT / "ionian/platforms").glob("*.py")]
    found = [file.name for file in files if b"ThreadPoolExecutor" in file.read_bytes()]
    assert found == ["threads.py"]
