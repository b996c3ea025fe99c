"""Threads, a saved search and a worker group all do the same tasks, and give the same answer."""

import itertools
import pickle
import shutil
from dataclasses import replace
from functools import partial
from pathlib import Path

import pytest

from ionian import check
from ionian.cli.main import run
from ionian.model_check.explore.common.contract import Options, Save, WorkerLost
from ionian.model_check.explore.search.boxes import frontier, journal, search, worker, worker_pool
from ionian.model_check.explore.search.boxes.search import BoxSearch
from ionian.model_check.explore.search.distributed.boxes import BoxPart, explore_boxes
from ionian.spec.language import IonianError, Scope
from ionian.spec.raft import Raft
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from tests.search_modes import answer

pytestmark = pytest.mark.slow

SCOPE = Scope(node=3, term=2, index=1, value=1)
OPTIONS = Options(symmetry=True, eager=True, cover=True, boxes=True)
BROKEN = Raft(SCOPE, without=("truncate on conflict",))


@pytest.fixture(autouse=True)
def small_slices(monkeypatch):
    monkeypatch.setattr(worker_pool, "FEW_ROWS", 0)
    monkeypatch.setattr(worker, "SLICE_SECONDS", 0)


def searched(protocol, relaxed=(), **options):
    return answer(BoxSearch(protocol, replace(OPTIONS, **options)).run(relaxed))


@pytest.mark.parametrize(
    ("protocol", "relaxed"),
    [
        (Raft(SCOPE), ["append_requests"]),
        (BROKEN, []),
        pytest.param(DeployedRaft(SCOPE.replace(members=1)), [], marks=pytest.mark.long),
        pytest.param(Raft(SCOPE.replace(term=3, index=2)), None, marks=pytest.mark.long),
    ],
)
def test_any_number_of_workers(protocol, relaxed, monkeypatch):
    alone = searched(protocol, relaxed)
    assert searched(protocol, relaxed, workers=2) == alone
    monkeypatch.setattr(worker, "FIRST_CAPACITY", 1)  # so that heaps are replaced within tasks
    assert searched(protocol, relaxed, workers=5) == alone


@pytest.mark.parametrize("protocol", [Raft(SCOPE), BROKEN])
def test_a_search_continues_after_each_stop(protocol, tmp_path, monkeypatch):
    whole, looks = searched(protocol, ["append_requests"]), itertools.count(1)

    def stop_now_and_then(limit, seconds):
        if next(looks) % 5 == 0:
            raise KeyboardInterrupt

    monkeypatch.setattr(search, "end_after", stop_now_and_then)
    for stops in range(30):
        save = Save(tmp_path, resume=stops > 0)
        found = searched(protocol, ["append_requests"], save=save, workers=1 + stops % 2)
        if not found["stopped"]:
            break
    assert stops > 1
    assert found == whole


@pytest.mark.parametrize("protocol", [Raft(SCOPE), BROKEN])
def test_a_saved_search_continues_with_other_batches(protocol, tmp_path, monkeypatch):
    monkeypatch.setattr(frontier, "LEAST_BATCHES", 1)
    monkeypatch.setattr(frontier, "OFFERS_PER_BATCH", 0)
    single = searched(protocol)
    monkeypatch.setattr(frontier, "OFFERS_PER_BATCH", 10**9)
    assert searched(protocol, save=Save(tmp_path)) == single
    monkeypatch.setattr(frontier, "LEAST_BATCHES", 2)
    monkeypatch.delattr(worker.BoxWorker, "_advance")  # each result must come from the folder
    assert searched(protocol, save=Save(tmp_path, resume=True)) == single


def test_a_folder_with_another_search_or_a_damaged_file(tmp_path, monkeypatch):
    monkeypatch.setattr(journal, "SECONDS", 0)
    whole, resume = searched(Raft(SCOPE), save=Save(tmp_path)), Save(tmp_path, resume=True)
    with pytest.raises(IonianError, match="has a search with rules removed"):
        searched(BROKEN, save=resume)
    with pytest.raises(IonianError, match="has a search with format boxes"):
        check(Raft(SCOPE), symmetry=True, cover=True, save=resume)
    newest = max(tmp_path.glob("*/*.boxes"))
    newest.write_bytes(newest.read_bytes()[:-1] + b"?")
    with pytest.raises(IonianError, match="is damaged; delete"):
        searched(Raft(SCOPE), save=resume)
    shutil.rmtree(newest.parent)
    assert searched(Raft(SCOPE), save=resume) == whole


@pytest.mark.parametrize(
    ("name", "count"), [("0.2.0", "292 states"), ("boxes-1", "60 sets of states")]
)
def test_a_stored_search_of_raft_continues(name, count, tmp_path, capsys):
    stored = Path(__file__).parents[4] / "data" / "halfway-raft" / name
    folder = shutil.copytree(stored, tmp_path / name)
    assert run(["check", "raft", "--nodes", "2", "--index", "1", "--resume", str(folder)]) == 0
    assert count in capsys.readouterr().out


class Elsewhere:
    """A worker group whose parts share no objects. Part i is lost after `lives[i]` answers."""

    def __init__(self, lives, options):
        self.size, self.lives = len(lives), list(lives)
        self.parts = [BoxPart(BROKEN, options, i, self.size) for i in range(self.size)]

    def call(self, methods, arguments, seconds):
        return [self.call_one(i, *methods, seconds, *given) for i, given in enumerate(arguments)]

    def call_one(self, number, method, seconds, *arguments):
        found = getattr(self.parts[number], method)(*pickle.loads(pickle.dumps(arguments)))
        self.lives[number] -= 1
        if self.lives[number] < 0:
            raise WorkerLost("a worker was lost")
        return pickle.loads(pickle.dumps(found))

    def close(self):
        self.parts = []


@pytest.mark.parametrize("lives", [(3, 1000), (8,)])
def test_a_worker_group_that_loses_workers(lives):
    assert answer(explore_boxes(BROKEN, OPTIONS, partial(Elsewhere, lives))) == searched(BROKEN)


def test_a_worker_group_that_gets_nothing_done():
    found = explore_boxes(BROKEN, OPTIONS, partial(Elsewhere, [1]))
    assert found.stopped == "all workers were lost, 3 times"


@pytest.mark.parametrize(("limit", "reason"), [("max_memory", "memory"), ("max_time", "time")])
def test_limits(limit, reason):
    assert searched(Raft(SCOPE), **{limit: 1e-9})["stopped"].startswith(f"{reason} limit")
