"""Files that the preview wrote open whole. Never write them again with a later version."""

import gzip
import json
import shutil

import pytest

from ionian import IonianError, assert_holds, check
from ionian.cli.main import run
from ionian.model_check.prove.hints import proof_hints
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.protocols import read_trace
from tests.stored_data.stored_files import STORED

FILES = STORED / "c3b9b4f"


def unpacked(name, folder):
    file = folder / name.removesuffix(".gz")
    file.write_bytes(gzip.decompress((FILES / name).read_bytes()))
    return file


@pytest.mark.parametrize("name", sorted(file.name for file in FILES.glob("*.itf.json.gz")))
def test_a_run_of_each_spec_replays(name, tmp_path, capsys):
    file = unpacked(name, tmp_path)
    stored = json.loads(file.read_text())["states"]
    assert run(["replay", str(file)]) == 0
    assert f"VALID  {len(stored) - 1} step" in capsys.readouterr().out


def test_offices_become_leaders(tmp_path):
    file = unpacked("etcd-raft.itf.json.gz", tmp_path)
    offices = json.loads(file.read_text())["states"][-1]["offices"]["#set"]
    _, trace = read_trace(str(file))
    assert len(trace.states[-1].leaders) == len(offices) > 0


def test_a_trace_a_history_and_a_topology(capsys):
    assert run(["trace", "validate", str(FILES / "trace.ndjson.gz")]) == 0
    assert "4,524 events" in capsys.readouterr().out
    assert run(["linearize", str(FILES / "history.ndjson"), "--model", "register"]) == 0
    assert "53 operations" in capsys.readouterr().out
    few = ["--operations", "1", "--crashes", "1"]
    assert run(["latency", "--topology", str(FILES / "topology.toml"), *few]) == 0
    assert "zone-b" in capsys.readouterr().out


def test_a_ledger_gives_all_its_hints_under_the_present_names(tmp_path, monkeypatch):
    from ionian.proofs.raft.proof import RaftProof

    file = unpacked("raft.ledger.json.gz", tmp_path)
    monkeypatch.setattr(proof_hints, "hints_file_of", lambda _: file)
    hints = proof_hints.read_hints(RaftProof)
    assert len(hints) == 528
    assert "append_entries_are_slices" in repr(hints)
    assert "calls_" not in repr(hints)


@pytest.fixture
def tutorial(tmp_path):
    """The spec of the tutorial. It ends, and has no `@may_end`."""
    return str(shutil.copy(FILES / "two_phase_commit.py.txt", tmp_path / "commit.py"))


@pytest.mark.parametrize("engine", ["interpreter", "native"])
def test_the_report_of_a_deadlock_names_the_option_that_allows_it(engine, tutorial, capsys):
    command = ["check", tutorial, "--engine", engine, "--workers", "1"]
    assert run(command) == 1
    assert "--no-deadlock" in capsys.readouterr().out
    assert run([*command, "--no-deadlock"]) == 0
    assert "deadlocks" in capsys.readouterr().out.partition("not covered:")[2]
    assert run([*command, "--no-deadlock", "--without", "a vote is a promise"]) == 1
    assert "VIOLATED  consistency" in capsys.readouterr().out


def test_deadlocks_can_be_allowed_in_python(tutorial):
    spec = find_protocol(tutorial)
    with pytest.raises(AssertionError, match="deadlock=False"):
        assert_holds(spec, engine="interpreter")
    assert assert_holds(spec, engine="interpreter", deadlock=False).distinct_states == 99
    with pytest.raises(IonianError, match="leave one of them out"):
        check(spec(), deadlock=False, properties=("deadlock",))


def test_the_rules_of_the_tutorial_are_still_necessary(tutorial, capsys):
    assert run(["break", tutorial, "--engine", "interpreter"]) == 0
    assert capsys.readouterr().out.count("consistency") >= 2
