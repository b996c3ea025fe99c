"""The benchmark of the implementation works, and what it says of memory, of long logs and of its
targets is so.
"""

import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from benchmarks import compiled, cores, histories, implementation, pysyncobj_peer
from benchmarks.cores import CORES, Cluster, Core, Rates
from benchmarks.histories import Checked
from benchmarks.implementation import Found, render, targets
from benchmarks.page import BenchmarkError, publish
from ionian.folders import FOLDERS

EACH_CORE = pytest.mark.parametrize("core", CORES.values(), ids=CORES)
WHERE_IS_THE_CORE = "import ionian.impl.raft.core as core; print(core.__file__)"
CLUSTER_RUNS = """
from hypothesis import given, settings, strategies as st
from ionian.impl.host.host import CommandLog
from ionian.strategies import cluster_runs

@settings(deadline=None, derandomize=True, database=None, max_examples=20)
@given(cluster_runs(st.sampled_from([b"a", b"b"]), nodes=3))
def test(run):
    assert run.check(machine=CommandLog)

test()
"""


@EACH_CORE
@pytest.mark.parametrize(("batch", "alone"), [(1, False), (64, False), (1, True)])
def test_every_entry_is_applied_everywhere(core: Core, batch: int, alone: bool) -> None:
    assert cores.rate(core, 256, batch, alone) > 0


@EACH_CORE
def test_it_notices_entries_that_are_not_applied(core: Core, monkeypatch: Any) -> None:
    monkeypatch.setattr(Cluster, "commit", lambda self, *a: None)
    with pytest.raises(BenchmarkError, match="not all entries were applied everywhere"):
        cores.rate(core, 10, 1)


@EACH_CORE
def test_memory_is_that_of_the_entries(core: Core) -> None:
    assert 49 < cores.bytes_per_entry(core, 6_400) < 100
    assert 100 < cores.bytes_per_follower(core) < 400


@EACH_CORE
def test_a_step_does_the_same_work_however_long_the_log(core: Core) -> None:
    """Counted, not timed: calls of Python functions for one entry."""
    counts, cluster = [], Cluster(core)
    for length in (100, 10_000, 200_000):
        cluster.grow(length)
        cluster.commit(2, 1)
        calls = 0

        def count(frame: Any, event: str, argument: Any) -> None:
            nonlocal calls
            calls += 1

        sys.setprofile(count)
        cluster.commit(1, 1)
        sys.setprofile(None)
        counts.append(calls)
    assert len(set(counts)) == 1


def test_histories_are_checked_and_a_wrong_verdict_shows() -> None:
    found = histories.simulated(10, faults=True, seeds=1)
    assert (found.kind, found.histories, found.verdicts) == (
        "simulated kv, 10 keys, faults",
        1,
        "as known",
    )
    assert found.operations >= 2_000
    for checked, shown in (
        (Checked("kv", 3, 10, 1, 0, 0.1), "**1 wrong**"),
        (Checked("kv", 3, 10, 0, 1, 0.1), "1 undecided"),
    ):
        (row,) = (row for row in targets(Found(histories=[checked])) if row[2] != "not measured")
        assert (*row[1:], checked.verdicts) == ("0.100 s at most", "**not met**", shown)


@pytest.mark.skipif(bool(pysyncobj_peer.missing()), reason="needs pip install pysyncobj")
def test_the_peer_commits_something() -> None:
    assert pysyncobj_peer.rate(1, 0.2, batches=False) > 0


def test_a_peer_that_is_not_there_is_said_not_to_be(monkeypatch: Any) -> None:
    monkeypatch.setitem(sys.modules, "pysyncobj", None)
    assert "not importable" in pysyncobj_peer.missing()
    assert pysyncobj_peer.version() == "not found"


FOUND = Found(
    rates={
        "Raft": Rates([49_000.0, 50_001.0], [799_999.0]),
        "Multi-Paxos": Rates([24_999.0], [500_000.0]),
    },
    lengths={"Raft": [10.0, 10.0, 11.0, 10.0], "Multi-Paxos": [10.0, 10.0, 10.0, 15.5]},
    histories=[Checked("jepsen-etcd", 12, 170, 0, 0, 0.5)],
    skipped=["the compiled core: no a C compiler"],
)


def test_targets_are_held_against_the_best_of_the_runs() -> None:
    marks = {"met": True, "**not met**": False, "not measured": None}
    assert [marks[mark] for _, _, mark in targets(FOUND)] == [
        True,
        False,
        True,
        False,
        True,
        False,
        True,
    ]
    assert {mark for _, _, mark in targets(Found())} == {"not measured"}


def test_the_page_says_it_all() -> None:
    assert "takes 0.50 s of processor time, and the verdicts are as known." in render(FOUND, 2)
    lines = render(FOUND, 2).splitlines()
    for line in (
        "| Raft | 50,001 | 799,999 |",
        "- the compiled core: no a C compiler",
    ):
        assert line in lines


def test_what_fails_is_told_and_ends_with_status_1(monkeypatch: Any, capsys: Any) -> None:
    def fail(*arguments: Any) -> Rates:
        raise BenchmarkError("it broke")

    monkeypatch.setattr(cores, "rates", fail)
    monkeypatch.setattr(compiled, "missing", lambda: "the compiled core: no mypyc")
    monkeypatch.setattr(
        histories, "simulated", lambda *a, **k: Checked("simulated kv", 1, 2_000, 0, 0, 0.1)
    )
    assert publish(implementation.PERFORMANCE, implementation._page, ["--quick"]) == 1
    assert "- the Raft core: it broke" in capsys.readouterr().out


@pytest.fixture(scope="module")
def compiled_tree(tmp_path_factory):
    """Ionian with the compiled core."""
    if compiled.missing():
        pytest.skip(compiled.missing())
    tree = tmp_path_factory.mktemp("compiled")
    compiled.build(tree)
    for name in {*FOLDERS, "ionian"} - {"impl"}:
        without = shutil.ignore_patterns("__pycache__", *(FOLDERS if name == "ionian" else ()))
        shutil.copytree(compiled.ROOT / name, tree / name, ignore=without, dirs_exist_ok=True)
    assert python_in(tree, "-c", WHERE_IS_THE_CORE).strip().endswith((".so", ".pyd"))
    return tree


def python_in(tree, *arguments):
    environment = os.environ | {"PYTHONPATH": str(tree)}
    command = [sys.executable, *arguments]
    done = subprocess.run(
        command, cwd=tree, env=environment, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.mark.long
def test_the_compiled_core_passes_the_refinement_tests(compiled_tree):
    command = ["-m", "ionian", "refine", "impl", "raft", "--quick", "--workers", "1"]
    assert "CONFORMS" in python_in(compiled_tree, *command)
    python_in(compiled_tree, "-c", CLUSTER_RUNS)


@pytest.mark.long
@pytest.mark.inside
def test_the_compiled_core_passes_the_tests_of_the_core(compiled_tree):
    """Except where the manual says that it differs."""
    folder = Path("tests", "impl", "raft")
    shutil.copytree(
        compiled.ROOT / folder,
        compiled_tree / folder,
        ignore=shutil.ignore_patterns("__pycache__", "test_hostile.py"),
    )
    shutil.copytree(
        compiled.ROOT / "tests/impl/host",
        compiled_tree / "tests/impl/host",
        ignore=shutil.ignore_patterns("test_writes_in_flight.py"),  # it tests storages elsewhere
    )
    (compiled_tree / "pytest.ini").write_text(
        "[pytest]\npythonpath = .\naddopts = --import-mode=importlib\n", encoding="utf-8"
    )
    with_wrong_types = [
        "raft/test_config.py::test_nonsense_is_refused",
        "raft/test_refusals.py::test_a_hard_state_of_other_types_is_refused",
        "raft/test_reads.py::test_a_context_that_is_not_bytes_is_the_callers_bug",
        "raft/test_caller_contract.py::test_requirement_13_a_message_with_a_subclass",
        "raft/test_operator_calls.py::test_an_applied_entry_must_be_stored[True]",
        "raft/test_load.py::test_the_refusals_of_one_gap_repeat_the_pipeline_once[inf]",
        "host/test_errors.py::test_a_refusal_has_no_effect[raft]",
    ]
    with_subclasses_or_copies = [
        "raft/test_entries.py::test_an_instance_of_a_subclass_is_compared_by_its_content",
        "raft/test_entries.py::test_a_subclass_may_be_a_dataclass_with_its_own_fields",
        "raft/test_entries.py::test_a_callers_own_encoding_is_used",
    ]
    left_out = [*with_wrong_types, *with_subclasses_or_copies]
    deselected = [f"--deselect=tests/impl/{test}" for test in left_out]
    python_in(
        compiled_tree, "-m", "pytest", "-q", "-n0", "--disable-warnings", "tests", *deselected
    )
