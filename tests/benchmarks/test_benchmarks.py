"""The benchmark works: a small run, the peers that are here, and a table that tells the truth about
its targets.
"""

from __future__ import annotations

import re
from dataclasses import replace

import pytest

from benchmarks import __main__ as benchmark
from benchmarks import explorers
from benchmarks.__main__ import FULL, QUICK, Found, details, render, targets
from benchmarks.explorers import Exploration
from benchmarks.page import BenchmarkError, publish

SMALL, LARGE, RAFT = FULL
COUNTS = {1: (73, 8), 2: (3_921, 16)}
"""Distinct states and depth of Paxos with 3 acceptors and 2 values, by ballots: TLC's."""
REMOVED = {
    "rule": "vote once per term",
    "verdict": "violated",
    "property": "election_safety",
    "length": 8,
    "seconds": 1.5,
}
CHECKED = {
    "verdict": "holds",
    "distinct_states": 1_000,
    "seconds": 30.0,
    "compile_seconds": 20.0,
    "witnesses": {"a_leader_is_deposed": None},
}


def figures(paxos_seconds: float = 0.1, spin_seconds: float = 20.0) -> Found:
    """Made-up figures of a whole run."""
    return Found(
        explorations=[
            Exploration("Ionian", SMALL, 1, 185_369, 24, (paxos_seconds, 0.01, 9.0), 40_000_000),
            Exploration("Ionian", LARGE, 1, 8_220_065, 32, (6.0,)),
            Exploration("Ionian", LARGE, 2, 8_220_065, 32, (4.0,)),
            Exploration("Ionian", RAFT, 2, 26_000_000, 19, (26.0,)),
            Exploration("Spin, breadth-first", LARGE, 1, 8_220_065, 32, (spin_seconds,)),
        ],
        compilings={"Paxos": (16.0, 0.5)},
        commands={"check": (50.0, CHECKED), "break": (301.0, {"rules": [REMOVED]})},
        skipped=["TLC: TLA2TOOLS_JAR is not set"],
    )


@pytest.mark.slow
def test_a_small_run_finds_the_known_counts():
    found = explorers.explore(replace(QUICK[1], repeats=2))
    assert [(e.workers, len(e.seconds)) for e in found] == [(1, 2), (2, 2)]
    assert {(e.states, e.depth) for e in found} == {COUNTS[2]}


def test_a_run_that_fails_is_told_in_one_line():
    with pytest.raises(
        BenchmarkError, match="ionian check nosuch .* ended with status 2: .*nosuch"
    ):
        explorers.explore(replace(QUICK[0], spec="nosuch"))


@pytest.mark.slow
@pytest.mark.skipif(bool(explorers.spin_missing()), reason="needs apt-get install spin gcc")
@pytest.mark.parametrize("space", QUICK[:2], ids=lambda space: str(space.sizes["ballot"]))
def test_spin_explores_the_same_space(space):
    found = explorers.spin(replace(space, repeats=1))
    assert {e.explorer for e in found} == {"Spin, breadth-first", "Spin, depth-first"}
    assert {(e.states, e.depth) for e in found} == {COUNTS[space.sizes["ballot"]]}


@pytest.mark.skipif(
    bool(explorers.tlc_missing()),
    reason="needs java, and TLA2TOOLS_JAR set to the path of tla2tools.jar",
)
def test_tlc_explores_the_same_space():
    (found,) = explorers.tlc(QUICK[1], properties=True)
    assert (found.states, found.depth) == COUNTS[2]


def test_explorers_that_disagree_give_no_table():
    found = figures().explorations
    explorers.agree(found)
    with pytest.raises(BenchmarkError, match="disagree.*Spin, breadth-first: 8220064 states"):
        explorers.agree([*found[:-1], replace(found[-1], states=8_220_064)])


def test_targets_are_held_against_medians():
    met = {aim: mark == "met" for aim, _, mark in targets(figures())}
    assert met == {
        "Paxos, 3 ballots: explored in under 0.15 s": True,
        "Paxos, 4 ballots: at least 2,000,000 distinct states a second with 2 workers": True,
        "2 workers: at least 1.6 times 1 worker, on more than 5,000,000 states: "
        "Paxos, 3 acceptors, 4 ballots, 2 values": False,
        "Raft, 3 nodes: at least 500,000 distinct states a second with 2 workers, "
        "over at least 20,000,000": True,
        "Compiling: at most 15 s the first time: Paxos": False,
        "Compiling: under 1 s from the cache: Paxos": True,
        "`ionian check raft` ends within 60 s with compilation": True,
        "`ionian break raft` in under 5 minutes": False,
    }
    assert targets(figures(paxos_seconds=0.2))[0][2] == "**not met**"


def test_what_was_not_measured_is_neither_met_nor_missed():
    assert {mark for _, _, mark in targets(Found())} == {"not measured"}


def test_the_page_has_the_large_searches_and_the_commands():
    page = render(figures())
    assert "| Paxos, 3 acceptors, 4 ballots, 2 values | Ionian | 2 | 2,055,016 |  |" in page
    assert "3 ballots" not in page
    assert "`ionian break raft` takes 301.0 s." in page


def test_the_page_and_the_details_say_it_all():
    page = f"{details(figures())}\n{render(figures())}"
    lines = page.splitlines()
    assert (
        "| Paxos, 3 acceptors, 3 ballots, 2 values | Ionian | 1 | 185,369 | 24 | 0.010 | 0.100 | 3 "
        "| 1,853,690 | 40 MB |" in lines
    )
    assert "`ionian break raft`: 301.0 s" in page
    assert "met" not in page.split()
    assert "| vote once per term | violated | election_safety | 8 | 1.5 |" in lines
    assert "witnesses not reached: a_leader_is_deposed." in page
    assert "- TLC: TLA2TOOLS_JAR is not set" in lines
    columns = {
        m.count("|")
        for m in re.findall(
            r"^\| (?:space|---|Paxos, 3 acceptors).*states/s.*$", details(figures()), re.MULTILINE
        )
    }
    assert columns == {11}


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
    monkeypatch.delenv(explorers.JAR, raising=False)
    monkeypatch.setattr(explorers, "explore", lambda space: [])
    monkeypatch.setattr(explorers, "compiling", lambda space: (1.0, 0.1))
    assert publish(benchmark.PERFORMANCE, benchmark._page, ["--quick"]) == 0
    page = capsys.readouterr().out
    assert "- Spin: no spin and no gcc on the PATH" in page
    assert "- TLC: TLA2TOOLS_JAR is not set to the path of tla2tools.jar" in page
    assert "Spin not found" in page
