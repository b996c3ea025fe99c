"""Each statement and each operand is deleted, and tried on the runs that reach it."""

import tomllib
from functools import partial
from pathlib import Path
from types import FunctionType

import pytest

from benchmarks.mutation import exhaustive
from benchmarks.mutation.deletions import deletions_of
from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.raft.scripted_runs.first_attempt import transfers_take_one_election
from ionian.conformance.scenarios.runs import Runs
from ionian.impl.raft import transfer

pytestmark = pytest.mark.slow

SOURCE = '''
def step(a, b):
    """Not deleted."""
    n = 0
    if a and b:
        n += 1
        n += 1
    return n
'''


def test_each_statement_and_each_operand_is_deleted(tmp_path):
    file = tmp_path / "core.py"
    file.write_text(SOURCE)
    mutants = {m.name.partition("step: ")[2]: m for m in deletions_of(file)}
    assert [*mutants] == [
        "n = 0",
        "if a and b:",
        "return n",
        "n += 1",
        "n += 1 #2",
        "and a",
        "and b",
    ]
    changed = {name: FunctionType(mutant.code, {}) for name, mutant in mutants.items()}
    assert [changed[name](1, 1) for name in ("if a and b:", "return n", "n += 1")] == [0, None, 1]
    assert [changed[name](0, 1) for name in ("and a", "and b")] == [2, 0]


def test_a_mutant_gets_the_runs_that_reach_it(monkeypatch):
    runs, file = IMPLEMENTATIONS["raft"], Path(transfer.__file__)
    only = partial(runs.scenario, transfers_take_one_election, 3)
    monkeypatch.setattr(Runs, "plan", lambda *_: [only])
    covered = exhaustive.covered_runs(runs, range(1), [file])
    mutants = {m.name.partition(": ")[2]: m for m in deletions_of(file)}
    sends = next(name for name in mutants if name.startswith("node.send(TimeoutNow"))
    assert exhaustive.trial(mutants[sends], covered) == (exhaustive.FOUND, "transfer-time")
    assert exhaustive.trial(mutants["if node.role is not LEADER:"], covered)[0] == "survives"
    assert exhaustive.trial(mutants["raise NotLeader(node.leader)"], covered)[0] == (
        exhaustive.UNREACHED
    )
    assert only().failure is None, "this process keeps the unchanged code"


def test_each_harmless_deletion_exists():
    listed = tomllib.loads(exhaustive.HARMLESS.read_text(encoding="utf-8"))
    folder = Path(transfer.__file__).parents[1]
    files = {folder / f"{name.partition('.')[0]}.py" for name in listed}
    assert listed.keys() <= {mutant.name for file in files for mutant in deletions_of(file)}
