"""A long check says once what may answer sooner, and its line names a change of method."""

import time
from dataclasses import replace
from types import SimpleNamespace

import pytest

from ionian.checks import scope_search as command
from ionian.cli.main import run
from ionian.cli.model_checking.long_check import quicker_commands
from ionian.model_check.explore.common.contract import Progress
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.platforms import progress
from ionian.report.model_checking.search_progress import SearchLine


@pytest.mark.parametrize(
    ("name", "sizes", "nearest"),
    [
        ("durable-raft", {"node": 3}, "--nodes 2 --terms 2 --index 1 --values 1 --rounds 1"),
        ("raft", {"node": 7}, "--index 2 --nodes 5 --terms 2 --values 1"),
        ("multi-paxos", {"slot": 3, "ballot": 3}, "--acceptors 3 --ballots 2 --slots 2 --values 2"),
    ],
)
def test_the_nearest_scope_and_the_proof(name, sizes, nearest):
    spec = find_protocol(name)
    assert quicker_commands(spec(spec.default_scope.replace(**sizes))) == [
        f"known to finish: ionian check {name} {nearest}",
        f"for any size: ionian prove {name}",
    ]


def test_the_only_scope_of_a_spec_without_a_proof_has_no_alternative():
    assert quicker_commands(find_protocol("consensus")()) == []


@pytest.fixture
def slow_checks(monkeypatch):
    def slow(*arguments, check=command.check, **options):
        time.sleep(0.3)
        return check(*arguments, **options)

    monkeypatch.setattr(command, "check", slow)
    monkeypatch.setattr(progress, "_REFRESH", 0.01)


def test_a_thorough_check_has_one_notice_for_all_scopes(slow_checks, tmp_path, monkeypatch, capsys):
    (tmp_path / "listed.py").write_text(
        "from ionian.spec.abstract.consensus import Consensus\n"
        "from ionian.spec.language import Scope, ThoroughScope\n"
        "class Listed(Consensus):\n"
        "    thorough_scopes = (ThoroughScope(Scope(value=2)), ThoroughScope(Scope(value=4)))\n"
    )
    monkeypatch.setattr(progress, "LONG", 0)
    assert run(["check", f"{tmp_path}/listed.py:Listed", "--thorough", "--engine=interpreter"]) == 0
    assert capsys.readouterr().err.count("still running") == 1


@pytest.mark.parametrize(("long", "times"), [(0, 1), (3600, 0)])
def test_the_notice_comes_once(long, times, slow_checks, monkeypatch, capsys):
    monkeypatch.setattr(progress, "LONG", long)
    assert run(["check", "consensus", "--values", "4", "--engine", "interpreter"]) == 0
    shown = capsys.readouterr().err
    assert shown.count("still running") == shown.count("ionian check consensus --values 3") == times


@pytest.mark.slow
def test_many_short_scopes_get_no_notice(tmp_path, monkeypatch, capsys):
    (tmp_path / "listed.py").write_text(
        "from ionian.spec.abstract.consensus import Consensus\n"
        "from ionian.spec.language import Scope, ThoroughScope\n"
        "class Listed(Consensus):\n"
        "    default_scope = Scope(value=2)\n"
        "    thorough_scopes = (ThoroughScope(Scope(value=3), by_default=True),)\n"
    )
    clock = SimpleNamespace(seconds=time.monotonic())

    def timed(*arguments, check=command.check, **options):
        clock.seconds += 0.6 * progress.LONG
        time.sleep(0.1)  # so that the display reads the clock
        return check(*arguments, **options)

    monkeypatch.setattr(progress, "LONG", 15)
    monkeypatch.setattr(progress, "time", SimpleNamespace(monotonic=lambda: clock.seconds))
    monkeypatch.setattr(progress, "_REFRESH", 0.01)
    monkeypatch.setattr(command, "check", timed)
    assert run(["check", f"{tmp_path}/listed.py:Listed"]) == 0
    shown = capsys.readouterr()
    assert "of 2 scopes" in shown.out
    assert "still running" not in shown.err


def test_the_line_says_why_its_count_falls():
    line, boxes = SearchLine(), Progress(1, 500, 900, 1.0, 0, 0, "", cover=True, boxes=True)
    remarks = []
    for now in (boxes, replace(boxes, distinct_states=5), replace(boxes, rank=1)):
        line.update(now)
        remarks.append(line.text().plain.partition("\n")[2])
    assert remarks == [
        "",
        "a further pass has begun, with sets of states",
        "the method has changed: now round by round",
    ]


def test_the_line_forgets_a_method_that_has_given_up(monkeypatch):
    warnings = set()
    monkeypatch.setattr("ionian.report.model_checking.search_progress.announced", warnings)
    line = SearchLine()
    boxes = Progress(1, 500, 900, 1.0, 0, 0, "", cover=True, boxes=True)
    line.update(boxes)
    line.update(replace(boxes, rank=0))
    warnings.add("the search cannot go round by round")
    assert line.text().plain.startswith("working")
    line.update(boxes)
    assert line.text().plain.endswith("now with sets of states")
