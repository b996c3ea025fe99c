"""The comparison of recovery: it finds slower rules for copies, and accepts shifts in timing."""

import json
import re
from dataclasses import replace
from functools import cache
from importlib import import_module

import pytest

from ionian.cli.main import run
from ionian.conformance.refactor_check.differential.loading import Copy
from ionian.conformance.refactor_check.recovery.comparison import Comparison
from ionian.conformance.refactor_check.recovery.figures import Figures, worse_figures
from ionian.conformance.refactor_check.recovery.loads import Load, draw_load, parse_load
from ionian.conformance.refactor_check.recovery.timed_run import Core, measure
from ionian.conformance.refactor_check.source_diff.revision import read_working_tree
from ionian.errors import IonianError
from tests.conformance.mutants.quoting import requoted
from tests.conformance.refactor_check.repositories import ROOT, Repository

pytestmark = pytest.mark.inside

LOADS = [draw_load(number) for number in range(112)]
"""Those of the full test."""
REPAIR, LEADERSHIP = "impl/multi_paxos/repair.py", "impl/multi_paxos/leadership.py"
FIXED_RATE = (
    REPAIR,
    "is_full = self._bytes_in_window >= self._window",
    "is_full = now == self._moved_at or self._bytes_in_window >= self._window",
)
SLOWER = {
    "copies have a fixed rate": ("wait", [FIXED_RATE]),
    "each hole of a follower costs a heartbeat": (
        "lag",
        [
            (LEADERSHIP, "and skipped <= self._log.commit_index:", "and False:"),
            (LEADERSHIP, "progress.batch = None", "pass"),
        ],
    ),
    "each overtaken run is repeated": (
        "sent",
        [
            (REPAIR, "is_full = self._bytes_in_window >= self._window", "is_full = False"),
            (REPAIR, "return ceil(self._delays[_size_class(size)])", "return 0"),
        ],
    ),
}
SHIFTED = {
    "other random numbers": [
        ("impl/multi_paxos/timer.py", "+ self._random(", "* 2 - 1 - self._random(")
    ],
    "a copy comes later": [("impl/multi_paxos/progress.py", ">= self._timeout", "> self._timeout")],
    "another order of messages": [
        ("impl/multi_paxos/node.py", " out.messages,\n", " out.messages[::-1],\n")
    ],
}


def today(protocol="multi_paxos", **options):
    return Core(import_module, protocol, options)


@cache
def sources():
    return read_working_tree(ROOT, ["impl"])


def edited(edits):
    files = dict(sources())
    for file, old, new in edits:
        source = files[file].decode()
        before, after = requoted(source, old, new)
        assert before in source, f"{file} has no {old!r} any more"
        files[file] = source.replace(before, after).encode()
    return Core(Copy(files).module, "multi_paxos", {})


def compared(old, new, loads):
    comparison = Comparison(old, new)
    for load in loads:
        comparison.count(load, comparison.pair(load))
    comparison.find_worsenings(loads)
    return comparison


@pytest.mark.parametrize("protocol", ["raft", "multi_paxos"])
def test_a_burst_takes_the_time_of_its_transfer(protocol):
    load = Load(size=1_000_000, burst=25, megabits=100)
    figures = measure(today(protocol), load)
    assert figures.wait == pytest.approx(2, abs=0.1)
    assert figures.pause == pytest.approx(0.085, abs=0.02)
    assert figures.lag == pytest.approx(1.9, abs=0.1), "the first commit is told after the burst"
    assert 50e6 <= figures.sent < 53e6
    assert figures.applied == 75e6


def test_requests_that_share_a_link_end_together():
    figures = measure(today(), Load(size=1_000_000, burst=25, megabits=100, shared=1))
    assert 2 <= figures.pause < 2.3


@pytest.mark.parametrize(
    ("fault", "name", "low", "high"),
    [
        ({"outage_ms": 700}, "pause", 0.6, 1.6),
        ({"failover": 1}, "pause", 0.9, 2.2),
        ({"slow_ms": 500, "megabits": 20, "size": 20_000}, "wait", 1, 2),
        ({"absence_ms": 1500, "megabits": 20, "size": 40_000, "rate": 30}, "lag", 0.6, 1.6),
        ({"sync_ms": 150}, "wait", 0.3, 0.9),
        ({"loss": 100}, "wait", 9.9, 10.2),
        ({"follower_loss": 100}, "lag", 9.9, 10.2),
        ({"follower_loss": 100, "down": 1}, "wait", 9.9, 10.2),
    ],
)
def test_a_fault_shows_in_its_figure(fault, name, low, high):
    load = Load(rate=50)
    assert getattr(measure(today(), load), name) < 0.01
    assert low < getattr(measure(today(), replace(load, **fault)), name) < high


@pytest.mark.parametrize("protocol", ["raft", "multi_paxos"])
def test_a_load_runs_with_leases_and_repeats_exactly(protocol):
    core, load = today(protocol, lease_ticks=5), Load(rate=10, loss=5, jitter_ms=9, failover=1)
    figures = measure(core, load)
    assert figures.applied > 0
    assert figures == measure(core, load) != measure(core, replace(load, seed=1))


def test_a_figure_is_worse_beyond_its_threshold_unless_more_was_applied():
    old = Figures(pause=1, wait=1, lag=1, sent=10e6, messages=1000, applied=100)
    assert worse_figures(old, Figures(3, 3, 3, 16e6, 5000, 100)) == []
    new = Figures(3.1, 3.1, 3.1, 16.1e6, 5001, 100)
    assert worse_figures(old, new) == ["pause", "wait", "lag", "sent", "messages"]
    assert worse_figures(old, new._replace(applied=120)) == []


def test_each_value_is_drawn_and_each_load_can_be_typed():
    assert {name for load in LOADS for name in load.changed()} == vars(Load()).keys()
    loads = [*LOADS, draw_load(2**66)]
    assert [parse_load(str(load)) for load in loads] == loads


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("los=5", "unknown name 'los'; use nodes, "),
        ("loss=101", "loss is '101'; write loss=N with a whole number from 0 to 100"),
        ("rate", "rate is ''"),
        ("loss=5", "the clients send 0 commands"),
        ("rate=999999,seconds=600", "the clients send 599,999,400 commands"),
    ],
)
def test_a_wrong_load_is_refused(text, message):
    with pytest.raises(IonianError, match=message):
        parse_load(text)


@pytest.mark.parametrize("option", ["--nodes", "--seed", "--seeds"])
def test_an_option_that_a_load_would_ignore_is_refused(option, capsys):
    assert run(["refine", "impl", "raft", "--against=HEAD", "--load=rate=5", option, "5"]) == 2
    assert f"leave {option} out" in " ".join(capsys.readouterr().err.split())


def test_a_version_that_cannot_run_a_load_gives_no_figures():
    load, lacking = Load(rate=5), today(newer_option=1)
    found = compared(lacking, today(), [load])
    assert (found.compared, found.failing, found.worsenings) == (0, None, [])
    assert "newer_option" in next(iter(found.obstacles))
    assert compared(today(), lacking, [load]).failing.load == load


def test_an_error_with_a_seed_that_confirms_a_worsening_is_reported(monkeypatch):
    def slow_or_failing(core, load):
        if (core, load.seed) == ("new", 2):
            raise KeyError(7)
        return Figures(0, 5 if core == "new" else 0, 0, 0, 0, 100)

    monkeypatch.setattr(f"{Comparison.__module__}.measure", slow_or_failing)
    found = compared("old", "new", [Load(rate=5)])
    assert found.failing == (Load(rate=5, seed=2), "KeyError: 7")


@pytest.mark.long
@pytest.mark.parametrize("name", SLOWER)
def test_drawn_loads_find_a_slower_rule_for_copies(name):
    figure, edits = SLOWER[name]
    found = compared(today(), edited(edits), LOADS)
    smallest = next(result for result in found.worsenings if figure in result.worse)
    assert len(smallest.load.changed()) <= 10
    assert smallest.load not in LOADS


@pytest.mark.long
@pytest.mark.parametrize("name", SHIFTED)
def test_a_shift_in_timing_raises_no_alarm(name):
    found = compared(today(), edited(SHIFTED[name]), LOADS)
    assert (found.compared, found.worsenings) == (len(LOADS), [])
    assert any(found.pair(load).old != found.pair(load).new for load in LOADS)


@pytest.mark.long
def test_the_command_reports_a_worsening_repeats_it_and_accepts_it(tmp_path):
    repository, file = Repository(tmp_path / "clone"), tmp_path / "result.json"
    repository.edit("impl/multi_paxos/leadership.py", "_MAX_CAUGHT_UP = 4096", "_MAX_CAUGHT_UP = 4")
    words = f"refine impl multi-paxos --against HEAD --seed 7 --nodes 3 --json {file}"
    found = repository.ionian(words)
    assert found.status == 3
    assert "INCONCLUSIVE impl/multi_paxos recovers clearly worse than HEAD" in found.text
    assert "threshold: 2 times a time plus 1 s" in found.text
    assert len(found.screen.splitlines()) <= 23
    first = json.loads(file.read_text())["against"]["recovery"]["worsenings"][0]
    assert "burst" not in first["load"], "the drawn load has a burst, which does not matter"

    command = re.search(r"ionian (.* --load .*)", found.screen)[1]
    again = repository.ionian(f"{command} --json {file}")
    assert again.status == 3
    assert again.fits_the_screen()
    assert json.loads(file.read_text())["against"]["recovery"]["result"] == first

    accepted = repository.ionian(f"{words} --accept-slower")
    assert accepted.status == 0
    assert "which is accepted" in accepted.text


def test_multi_paxos_takes_ticks_that_a_division_has_given():
    load = Load(rate=50, loss=20)
    assert measure(today(heartbeat_ticks=2.0), load) == measure(today(heartbeat_ticks=2), load)
