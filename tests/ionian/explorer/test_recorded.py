"""Runs of implementations: each step appears beside the event that caused it, the divergence is
marked, and the reader can branch off.
"""

import gzip
import json
import random
from pathlib import Path
from typing import Any

import pytest

from ionian.cli.main import run
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.files import open_file, save_run
from ionian.explorer.recorded import RecordedBehaviours
from ionian.explorer.view import recorded_view
from ionian.impl.raft.state import State
from ionian.model_check.shared.explaining.columns import Columns
from ionian.model_check.shared.given_steps.run import Run
from ionian.spec.language import IonianError
from ionian.spec.raft import Raft
from tests.ionian.explorer.browser import choose, look, press, upload

pytestmark = pytest.mark.inside

DATA = Path(__file__).parents[2] / "data"
CONSUL, ETCD = (
    DATA / "consul/stale-commit.ndjson.gz",
    DATA / "etcd/bad-leader-minority-line108.ndjson.gz",
)


def opened(data: bytes) -> RecordedBehaviours:
    found = open_file(Behaviours(Raft()), "run", data)
    assert isinstance(found, RecordedBehaviours)
    return found


def branch_off(behaviours: RecordedBehaviours) -> None:
    """Take steps from the middle on. Another evaluator of the spec comes to the same states."""
    address, chance = behaviours.end.go(behaviours.end.at // 2), random.Random(1)
    other = Run(behaviours.usual, behaviours.recording.trace.states[address.at])
    for _ in range(2):
        chosen = chance.choice(recorded_view(behaviours, address)["possible"])
        address = address.take(chosen.move)
        assert other.take(chosen.step.action, *dict(chosen.step.arguments).values())
        assert behaviours.trace(address).states[-1] == other.state
    saved = opened(save_run(behaviours, address, "itf.json").encode()).recording
    assert (saved.trace.states[-1], saved.divergence) == (other.state, None)


@pytest.mark.slow
@pytest.mark.parametrize(("file", "invalid"), [(CONSUL, 123), (ETCD, 108)], ids=["consul", "etcd"])
def test_each_step_appears_beside_a_line_of_its_node(file: Path, invalid: int) -> None:
    behaviours, lines = opened(file.read_bytes()), gzip.decompress(file.read_bytes()).splitlines()
    recording, columns = behaviours.recording, Columns(behaviours.usual)
    assert recording.divergence.event.place == f"line {invalid}"
    assert len(recording.events) > 50
    for (step, _), event in zip(recording.trace.steps, recording.events, strict=True):
        line = json.loads(lines[int(event.place.removeprefix("line ")) - 1])
        # etcd does not log the end of a disk write. It shows when a message of that node arrives.
        nodes = (
            {line["node"]}
            if "node" in line
            else {
                line["event"]["nid"],
                step.action == "persist" and line["event"].get("msg", {}).get("from"),
            }
        )
        assert recording.names[f"n{columns.acting(step) + 1}"] in nodes
    branch_off(behaviours)


HISTORIES = ("history.ndjson.gz", "nanoseconds.ndjson", "note.ndjson", "zero-time.ndjson")
TRACES = sorted(file for file in DATA.glob("*/*.ndjson*") if file.name not in HISTORIES)


@pytest.mark.parametrize("name", HISTORIES)
def test_a_history_among_the_traces_opens_as_a_history(name: str) -> None:
    found = open_file(Behaviours(Raft()), name, (DATA / "as-people-have-them" / name).read_bytes())
    assert found.verdict == ("not_linearizable" if name == "nanoseconds.ndjson" else "linearizable")


@pytest.mark.long
@pytest.mark.parametrize("file", TRACES, ids=lambda file: file.name)
def test_every_recorded_trace_can_be_opened_and_left(file: Path) -> None:
    behaviours = opened(file.read_bytes())
    assert recorded_view(behaviours, behaviours.end)["picture"].nodes
    branch_off(behaviours)


def test_a_refinement_run_is_opened(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(State, "send_after_write", State.send)
    file = tmp_path / "run.json"
    assert run(["refine", "impl", "raft", "--itf", str(file)]) == 1
    behaviours = opened(file.read_bytes())
    report, end = " ".join(capsys.readouterr().out.split()), behaviours.recording.divergence
    assert "before its disk write had finished" in end.reason
    assert end.reason in report
    assert end.event.summary.rpartition("; ")[2] in report
    assert save_run(behaviours, behaviours.end, "itf.json") == file.read_text()
    branch_off(behaviours)
    assert run(["replay", str(file)]) == 2
    assert "--open FILE" in capsys.readouterr().err
    for old, new, message in (
        ("deployed-raft", "evil.py", "must be one of"),
        ('"node": ', '"node": 99', "too large"),
        ('"events"', '"x"', "is damaged"),
    ):
        with pytest.raises(IonianError, match=message):
            opened(file.read_text().replace(old, new).encode())


@pytest.mark.slow
def test_a_trace_is_opened_and_left_in_the_browser(raft: str, page: Any) -> None:
    upload(page, raft, CONSUL)
    assert page.get_by_role("heading", name="INVALID at line 123").is_visible()
    assert page.locator(".differs > *").all_inner_texts() == ["commit_index", "6", "7"]
    assert "line 123: a receives append_entries from b" in page.locator(".diverges").inner_text()
    look(page, "trace")
    press(page, "ArrowLeft")
    assert "Line 121: step at b" in page.locator(".logged").inner_text()
    choose(page, "c starts an election in term 3")
    assert (
        page.get_by_role("region", name="c", exact=True).locator(".badge").inner_text()
        == "candidate"
    )
    assert page.get_by_text("You have left the recorded run").is_visible()
    assert page.locator(".diverges").count() == 0
