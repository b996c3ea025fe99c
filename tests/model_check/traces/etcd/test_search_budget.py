"""Refusing a trace of etcd explains few lines again, and the verdict says what was left untried."""

import json
from dataclasses import replace
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.model_check.shared.inputs.file import InputFile
from ionian.model_check.traces.etcd import checker, search_budget
from ionian.model_check.traces.etcd.lines import read_etcd_events
from ionian.model_check.traces.etcd.state import Replay
from ionian.model_check.traces.validate import check_trace
from ionian.model_check.traces.verdict import NOT_ALL_TRIED
from tests.model_check.traces.etcd.falsified_traces import read_lines, write_lines

DATA = Path(__file__).parents[3] / "data" / "etcd"
MANY_CHOICES = DATA / "rejectconf+learner-9100273.ndjson.gz"


@pytest.fixture
def explained(monkeypatch):
    """The positions of all lines that the search has begun to explain."""
    positions, ways = [], checker.ways
    monkeypatch.setattr(
        checker,
        "ways",
        lambda replay, *line: positions.append(replay.position) or ways(replay, *line),
    )
    return positions


@pytest.mark.slow
def test_one_wrong_commit_index(explained, tmp_path, capsys):
    lines = read_lines(MANY_CHOICES)
    lines[2844]["event"]["state"]["commit"] += 1
    path, written = write_lines(lines, tmp_path / "trace"), tmp_path / "json"
    assert run(["trace", "validate", str(path), "--json", str(written)]) == 1
    assert len(explained) < 2.1 * len(lines)
    (result,) = json.loads(written.read_text())
    assert (result["line"], result["reason"]) == (
        2845,
        "node 4's commit must be 37 in this line, not 38",
    )
    assert NOT_ALL_TRIED.to_json() in result["caveats"]
    assert str(NOT_ALL_TRIED) in " ".join(capsys.readouterr().out.split())


@pytest.mark.slow
@pytest.mark.parametrize("change", [{"term": 9}, {"log": 1}, {"conf": ((2, 3), ())}], ids=str)
def test_other_wrong_fields(change, explained):
    events = read_etcd_events(InputFile(MANY_CHOICES))
    events[2844] = replace(events[2844], **change)
    assert checker.check(events)[:2] == ("invalid", 2844)
    assert len(explained) < 2.1 * len(events)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("position", "change", "failing"),
    [
        (2969, {"new_conf": (2, 3, 4, 5, 6)}, 2969),
        (1604, {"changes": (("RemoveServer", 3),)}, None),
        (2545, {"changes": (("AddNewServer", 9),)}, 2681),
    ],
    ids=["the next line has other voters", "nobody proposed it", "nobody proposed the learner"],
)
def test_a_membership_change_that_other_lines_contradict(position, change, failing, explained):
    events = read_etcd_events(InputFile(MANY_CHOICES))
    events[position] = replace(events[position], **change)
    if failing is None:
        later = range(position, len(events))
        failing = next(at for at in later if events[at].name == "ApplyConfChange")
    assert checker.check(events)[:2] == ("invalid", failing)
    assert len(explained) < 2.1 * len(events)


@pytest.mark.slow
def test_no_correct_trace_contradicts_itself():
    """So the shorter search never applies to a trace that is valid."""
    correct = [path for path in DATA.glob("*.ndjson.gz") if not path.name.startswith("bad-")]
    assert correct
    for path in correct:
        replay = Replay(read_etcd_events(InputFile(path)))
        for at in range(len(replay.cluster.events)):
            assert not replay.cluster.contradicts_change(at), (path.name, at)
            assert not search_budget._sends_to_non_member(replay, at), (path.name, at)


@pytest.mark.parametrize("name", ["joint-1", "learner-1", "unlogged-700814", "own-snapshot-5092"])
def test_a_wrong_choice_about_members_is_fixed_without_any_effort_left(name, monkeypatch):
    ways = checker.ways
    monkeypatch.setattr(checker, "ways", lambda *line: ways(*line)[::-1])
    monkeypatch.setattr(search_budget.SearchBudget, "is_spent", True)
    assert checker.check(read_etcd_events(InputFile(DATA / f"{name}.ndjson.gz")))[0] == "valid"


@pytest.mark.parametrize(
    ("name", "is_valid"), [("crash-1", True), ("bad-leader-minority-line108", False)]
)
def test_terminal_json_and_python_agree(name, is_valid, tmp_path, capsys):
    path = DATA / f"{name}.ndjson.gz"
    result = check_trace(path)
    assert bool(result) is is_valid
    assert run(["trace", "validate", str(path), "--json", str(tmp_path / "json")]) == (not is_valid)
    shown = " ".join(capsys.readouterr().out.split())
    assert result.caveats
    assert all(str(caveat) in shown for caveat in result.caveats)
    assert json.loads((tmp_path / "json").read_text())[0]["caveats"] == [
        c.to_json() for c in result.caveats
    ]
