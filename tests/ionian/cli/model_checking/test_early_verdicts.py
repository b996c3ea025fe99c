"""A verdict is printed before the slow work that only serves its report."""

import importlib
import json
import time
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.impl.raft.state import State
from ionian.platforms import progress
from tests.ionian.cli.shared.test_watch import LAMP

pytestmark = pytest.mark.inside

ETCD = Path(__file__).parents[3] / "data" / "etcd"
WRONG_TRACE = ETCD / "bad-leader-minority-line108.ndjson.gz"
EXPLAINING = "ionian.model_check.shared.explaining.explain:narrow"


@pytest.fixture
def before(monkeypatch, capsys):
    """Run a command in which a function does not begin until standard error has a verdict."""
    monkeypatch.setattr(progress, "BLINK", 0.0)

    def before(slow, command):
        module, name = slow.split(":")
        work, seen = getattr(importlib.import_module(module), name), []

        def waiting(*arguments, **named):
            ends = time.monotonic() + 30
            while "the report follows" not in "".join(seen):
                assert time.monotonic() < ends, f"no verdict before {slow}"
                time.sleep(0.01)
                seen.append(capsys.readouterr().err)
            return work(*arguments, **named)

        monkeypatch.setattr(f"{module}.{name}", waiting)
        status = run([str(word) for word in command])
        return status, "".join(seen).splitlines()[-1], capsys.readouterr().out

    return before


@pytest.mark.parametrize(
    ("slow", "words"),
    [
        (EXPLAINING, "check --engine interpreter"),
        (EXPLAINING, "check --engine interpreter --max-time 3000"),
        (EXPLAINING, "simulate --engine interpreter"),
        (EXPLAINING, "bmc --max-depth 1"),
        (
            "ionian.cli.shared.output:write_counterexample",
            "check --engine interpreter --html run.html",
        ),
        ("ionian.model_check.infer_lemmas.refuting:_shortened", "prove --suggest"),
    ],
)
def test_a_spec(before, slow, words, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("lamp.py").write_text(LAMP.format(pressed="not self.on"))
    command, *options = words.split()
    status, early, report = before(slow, [command, "lamp.py", *options])
    assert (status, early) == (1, "VIOLATED  dark; the report follows")
    assert "VIOLATED  " in report


@pytest.mark.parametrize(
    ("slow", "options"),
    [
        ("ionian.model_check.traces.validate:monitor_events", []),
        ("ionian.model_check.traces.etcd.checker:take_as_given", ["--continue"]),
    ],
)
def test_a_trace_of_etcd(before, slow, options):
    status, early, _ = before(slow, ["trace", "validate", WRONG_TRACE, *options])
    assert (status, early) == (1, f"INVALID  {WRONG_TRACE}; the report follows")


def test_the_page_of_a_valid_trace(before, tmp_path):
    path = ETCD / "crash-1.ndjson.gz"
    command = ["trace", "validate", path, "--html", tmp_path / "run.html"]
    status, early, _ = before("ionian.model_check.traces.etcd.checker:behaviour", command)
    assert (status, early) == (0, f"VALID  {path}; the report follows")


def test_a_trace_that_is_checked_to_its_end(before, tmp_path):
    path = tmp_path / "trace"
    assert run(["run", "raft", "--duration", "1", "--faults", "none", "--trace", str(path)]) == 0
    lines = [json.loads(line) for line in path.read_text().splitlines()[:60]]
    wrong = next(line for line in lines[30:] if line.get("event") == "receive")
    wrong["commit_index"] = wrong["last_log_index"] + 1
    path.write_text("".join(f"{json.dumps(line)}\n" for line in lines))
    slow = "ionian.model_check.traces.ionian.checker:take_as_given"
    status, early, _ = before(slow, ["trace", "validate", path, "--continue"])
    assert (status, early) == (1, f"INVALID  {path}; the report follows")


def test_an_implementation(before, monkeypatch):
    monkeypatch.setattr(State, "send_after_write", State.send)
    command = ["refine", "impl", "raft", "--seed", "0"]
    status, early, _ = before("ionian.conformance.campaign:shorten", command)
    assert (status, early) == (1, "DIVERGES  safety: impl/raft (seed 0); the report follows")
