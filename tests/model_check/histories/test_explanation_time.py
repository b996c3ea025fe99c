"""An explanation never delays the verdict, and the time limit covers it."""

import json
import math
import random
import time
from dataclasses import replace

import pytest

from ionian.cli.implementations import linearize as command
from ionian.cli.main import run
from ionian.model_check.histories import KeyValue, checker
from ionian.model_check.histories.search import Search, Stuck, Timeout
from tests.model_check.histories.commands import op
from tests.model_check.histories.constructed import record


def test_a_lost_append_is_refuted_in_few_steps():
    """The text "1;" is the end of "11;", so it looks like a second source of that text."""
    numbers = iter(range(100))

    def call(draw: random.Random):
        return ("append", (f"{next(numbers)};",)) if draw.random() < 0.7 else ("get", ())

    operations = [
        *record(KeyValue(), call, clients=10, operations=100, crashes=0.02, seed=1).operations
    ]
    last = max(
        (o for o in operations if o.function == "get" and o.outcome == "ok"), key=lambda o: o.end
    )
    assert isinstance(Search(operations, KeyValue()).run(steps=500), list)
    operations[operations.index(last)] = replace(last, result=last.result.replace(";11;", ";"))
    assert isinstance(Search(operations, KeyValue()).run(steps=500), Stuck)


@pytest.fixture
def stale(tmp_path):
    lines = [op(1, "write", [1], 0), op(1, "write", [2], 2), op(1, "read", [], 4, result=1)]
    (path := tmp_path / "history").write_text(json.dumps(lines, indent=1))
    return ["linearize", str(path), "--model", "register", "--initial-values", "empty"]


def test_the_verdict_comes_before_a_slow_explanation(stale, monkeypatch, capsys):
    explain, shown = checker.explain, []

    def slow(*arguments):
        shown.append(capsys.readouterr().out)
        if len(shown) == 1:
            raise Timeout
        return explain(*arguments)

    monkeypatch.setattr(checker, "explain", slow)
    assert run([*stale, "--max-time", "600"]) == 1
    assert shown[1].startswith("NOT LINEARIZABLE")
    assert "does not fit: the value was 2" in capsys.readouterr().out


@pytest.mark.parametrize(("options", "most"), [([], 60), (["--max-time", "600"], 600)])
def test_an_explanation_has_a_limit(options, most, stale, monkeypatch, capsys):
    allowed = []

    def endless(operations, model, stuck, deadline=math.inf):
        allowed.append(deadline - time.monotonic())
        raise Timeout

    monkeypatch.setattr(checker, "explain", endless)
    assert run([*stale, *options]) == 1
    assert allowed[0] <= command._BRIEF_WAIT
    assert most / 60 < allowed[1] <= most
    assert "the violation was not located: stopped after the time limit" in capsys.readouterr().out
