"""Files that a release wrote must open for good. Never write them again with a later version."""

import json
import shutil
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.model_check.prove.hints import proof_hints as ledger
from ionian.proofs.paxos.voting.proof import VotingProof
from ionian.protocols import read_trace

STORED = Path(__file__).parents[1] / "data" / "stored" / "b66f991"


@pytest.mark.parametrize(
    ("folder", "spec", "figures"),
    [
        ("search-plain", "paxos --ballots 2", (3921, 23466, 16)),
        ("search-symmetry", "paxos --ballots 2 --symmetry", (443, 2681, 16)),
        ("search-symmetry-eager", "raft --index 1", (11292, 87238, 34)),
        ("../0.2.0/search-symmetry-eager", "raft --index 1", (11292, 87238, 34)),
    ],
)
def test_a_search_that_stopped_at_depth_8_ends_with_equal_figures(folder, spec, figures, tmp_path):
    saved = shutil.copytree(STORED / folder, tmp_path / "search")
    written = tmp_path / "result.json"
    assert run(["check", *spec.split(), "--resume", str(saved), "--json", str(written)]) == 0
    result = json.loads(written.read_text())
    assert (result["distinct_states"], result["generated_states"], result["depth"]) == figures


def test_a_search_over_states_resumes_although_its_spec_now_allows_boxes(tmp_path, capsys):
    folder = STORED.with_name("e79ec7dc")
    spec = shutil.copy(folder / "election.py.txt", tmp_path / "election.py")
    saved = shutil.copytree(folder / "search-election", tmp_path / "search")
    assert run(["check", str(spec), "--boxes", "--resume", str(saved)]) == 0
    assert "85 states" in capsys.readouterr().out


@pytest.mark.slow
def test_a_search_keeps_its_sets_of_messages_although_more_would_qualify_now(tmp_path):
    folder, written = STORED.with_name("feb7b7e4"), tmp_path / "result.json"
    spec = shutil.copy(folder / "poll.py.txt", tmp_path / "poll.py")
    saved = shutil.copytree(folder / "search-poll", tmp_path / "search")

    def states(*options):
        command = ["check", str(spec), "--eager", "--no-cover", "--json", str(written)]
        assert run([*command, *options]) == 0
        return json.loads(written.read_text())["distinct_states"]

    assert (states("--resume", str(saved)), states()) == (163, 135)


@pytest.mark.parametrize("name", ["paxos.itf.json", "deployed-raft.itf.json"])
def test_a_counterexample_has_all_its_states_and_replays(name, capsys):
    _, trace = read_trace(str(STORED / name))
    assert len(trace.states) == len(json.loads((STORED / name).read_text())["states"])
    assert run(["replay", str(STORED / name)]) == 0
    assert f"VALID  {len(trace.steps)} steps" in capsys.readouterr().out


def test_a_trace_is_valid(capsys):
    assert run(["trace", "validate", str(STORED / "trace.ndjson")]) == 0
    assert "99 events" in capsys.readouterr().out


def test_a_history_is_linearizable(capsys):
    assert run(["linearize", str(STORED / "history.ndjson"), "--model", "register"]) == 0
    assert "30 operations" in capsys.readouterr().out


def test_a_ledger_gives_all_its_hints(monkeypatch):
    monkeypatch.setattr(ledger, "hints_file_of", lambda _: STORED / "voting.ledger.json")
    assert len(ledger.read_hints(VotingProof)) == 15


def test_a_topology_is_simulated(capsys):
    few = ["--operations", "10", "--crashes", "1"]
    assert run(["latency", "--topology", str(STORED / "topology.toml"), *few]) == 0
    assert "zone" in capsys.readouterr().out
