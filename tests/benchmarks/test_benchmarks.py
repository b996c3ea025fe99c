"""The benchmarks work: a small run, the peers that are here, and their sections of the page."""

import re
from dataclasses import replace

import pytest

from benchmarks import __main__ as benchmark
from benchmarks import against_tlc, commands, explorers, recovery
from benchmarks.explorers import Exploration
from benchmarks.page import BenchmarkError, publish

QUICK = benchmark.paxos(1), benchmark.paxos(2)
COUNTS = {1: (73, 8), 2: (3_921, 16)}
"""Distinct states and depth of Paxos with 3 acceptors and 2 values, by ballots: TLC's."""


@pytest.mark.slow
def test_a_small_run_finds_the_known_counts():
    found = explorers.explore(QUICK[1])
    assert [e.workers for e in found] == [1, 2]
    assert {(e.states, e.depth) for e in found} == {COUNTS[2]}


def test_a_run_that_fails_is_told_in_one_line():
    with pytest.raises(
        BenchmarkError, match="ionian check nosuch .* ended with status 2: .*nosuch"
    ):
        explorers.explore(replace(QUICK[0], spec="nosuch"))


@pytest.mark.slow
@pytest.mark.skipif(bool(explorers.spin_missing()), reason="needs apt-get install spin gcc")
@pytest.mark.parametrize("space", QUICK, ids=lambda space: str(space.sizes["ballot"]))
def test_spin_explores_the_same_space(space):
    found = explorers.spin(space)
    assert {e.explorer for e in found} == {"Spin, breadth-first", "Spin, depth-first"}
    assert {(e.states, e.depth) for e in found} == {COUNTS[space.sizes["ballot"]]}


@pytest.mark.skipif(
    bool(against_tlc.tlc_missing()),
    reason="needs java, and TLA2TOOLS_JAR set to the path of tla2tools.jar",
)
def test_tlc_explores_the_same_space():
    page, _ = against_tlc.measure(quick=True)
    assert f"| {COUNTS[2][0]:,} | Ionian |" in page
    assert "| TLC |" in page


def test_tlc_and_ionian_must_count_the_same_states():
    ours = against_tlc.Check("Ionian", 73, against_tlc.Cost(1.0, 2.0, 3_000_000))
    theirs = replace(ours, tool="TLC")
    assert against_tlc.rows_of(QUICK[0], ours, theirs)[1][2:] == ("TLC", "1.0", "2.0", "3 MB")
    with pytest.raises(BenchmarkError, match="Ionian counts 73 states, and TLC 72"):
        against_tlc.rows_of(QUICK[0], ours, replace(theirs, states=72))


def test_without_tlc_its_section_stays(tmp_path, monkeypatch, capsys):
    monkeypatch.delenv(against_tlc.JAR, raising=False)
    page = tmp_path / "page.md"
    page.write_text("## Beside TLC\n\nkept\n")
    assert publish(page, against_tlc.measure, ["--write"]) == 2
    assert "TLA2TOOLS_JAR is not set to the path of tla2tools.jar" in capsys.readouterr().err
    assert "kept" in page.read_text()


def test_explorers_that_disagree_give_no_table():
    ours = Exploration("Ionian", benchmark.paxos(4), 1, 8_220_065, 32, 6.0)
    found = [ours, replace(ours, explorer="Spin, breadth-first")]
    explorers.agree(found)
    with pytest.raises(BenchmarkError, match="disagree.*Spin, breadth-first: 8220064 states"):
        explorers.agree([*found[:-1], replace(found[-1], states=8_220_064)])


@pytest.mark.slow
def test_a_command_that_fails_has_no_time_on_the_page(monkeypatch):
    monkeypatch.setitem(commands._COMMANDS, "checks", ("check consensus", "check nosuch"))
    page, failed = commands.measure("checks", quick=False)
    assert re.findall(r"`ionian (.*)` \| [\d.]+ \| [\d.]+ \| \d+ MB", page) == ["check consensus"]
    assert failed
    assert "ionian check nosuch ended with status 2" in page


@pytest.mark.slow
def test_the_cores_recover_at_real_sizes():
    page, _ = recovery.measure(quick=True)
    assert 1 <= float(re.search(r"([\d.]+) bytes for each", page)[1]) <= 3
    assert 1 <= float(re.search(r"([\d.]+) copies", page)[1]) <= 2
    assert 0 < float(re.search(r"at most ([\d.]+) s", page)[1]) <= 5
    assert page.count("reads 0 bytes and 0 snapshots") == 2


def test_a_program_replaces_its_own_section_only(tmp_path):
    page = tmp_path / "page.md"
    page.write_text("# Title\n\n## One\n\n### Part\n\nold\n\n## Two\n\nkept\n")
    assert publish(page, lambda quick: ("## One\n\nnew\n", False), ["--write"]) == 0
    assert publish(page, lambda quick: ("## Three\n", False), ["--write"]) == 0
    assert page.read_text() == "# Title\n\n## One\n\nnew\n\n## Two\n\nkept\n\n## Three\n"


def test_a_quick_run_replaces_no_page(tmp_path, capsys):
    with pytest.raises(SystemExit) as stopped:
        publish(tmp_path / "page.md", lambda quick: ("", False), ["--write", "--quick"])
    assert stopped.value.code == 2
    assert "not allowed with argument" in capsys.readouterr().err


def test_missing_peers_are_said_to_be_missing(monkeypatch, capsys):
    monkeypatch.setenv("PATH", "/nonexistent")
    ours = Exploration("Ionian", QUICK[1], 1, *COUNTS[2], 0.1, 40_000_000)
    monkeypatch.setattr(explorers, "explore", lambda space: [ours])
    assert publish(benchmark.PERFORMANCE, benchmark.measure, ["--quick"]) == 0
    page = capsys.readouterr().out
    assert "- Spin: no spin and no gcc on the PATH" in page
    assert "| Ionian | 1 | 2 | 39,000 | 40 MB |" in page
