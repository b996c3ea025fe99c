"""The page of all claims: its figures are those of the explorer, of TLC's table, of the ledger and of the planted mistakes."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest

from ionian.cli.main import run
from tests.model_check.tlc import entries

ROOT = Path(__file__).parents[2]
EVIDENCE = (ROOT / "docs" / "evidence.md").read_text(encoding="utf-8")
README = (ROOT / "README.md").read_text(encoding="utf-8")

CHECKED = {
    "| Paxos | 3 acceptors, 3 ballots, 2 values | {}; 17,153 up to symmetry |": "check paxos --acceptors 3 --ballots 3 --values 2",
    "| Paxos | 3 acceptors, 4 ballots, 2 values | {} |": "check paxos --acceptors 3 --ballots 4 --values 2",
    "| Multi-Paxos | 3 acceptors, 2 ballots, 2 slots, 2 values | {} |": "check multi-paxos --acceptors 3 --ballots 2 --slots 2 --values 2",
    "| Raft | 3 nodes, 2 terms, 2 entries, 1 value | {} with": "check raft",
    "| Raft | 3 nodes, 3 terms, 2 entries, 1 value | {} with": "check raft --terms 3",
    "| Raft | 5 nodes, 2 terms, 1 entry, 1 value | {} with": "check raft --nodes 5 --index 1",
    "| DeployedRaft | 3 nodes, 2 terms, 1 entry, 1 value | {} with": "check deployed-raft",
    "| AnyRaft | 3 nodes, 2 terms, 1 entry, 1 value | {} with": "check any-raft",
    "| Raft | 2 nodes, 2 terms, 2 entries, 1 value | {} |": "check raft --nodes 2 --terms 2 --index 2 --values 1 --no-symmetry --no-eager",
    "| Raft | 2 nodes, 3 terms, 1 entry, 1 value | {} up to symmetry |": "check raft --nodes 2 --terms 3 --index 1 --values 1 --no-eager",
    "| Paxos to Voting | 3 acceptors, 3 ballots, 2 values | {} |": "refine paxos voting --acceptors 3 --ballots 3 --values 2",
    "| Voting to Consensus | 3 acceptors, 3 ballots, 2 values | {} |": "refine voting consensus --acceptors 3 --ballots 3 --values 2",
    "| 2 acceptors, 2 ballots, 2 slots, 2 values | {} |": "refine multi-paxos consensus-log --acceptors 2 --ballots 2 --slots 2 --values 2",
    "| 2 nodes, 2 terms, 1 entry, 1 value | {} |": "refine raft replicated-log --nodes 2 --terms 2 --index 1 --values 1 --no-symmetry --no-eager",
}
"""What the page says of spaces that no other test pins, with the command that finds it."""


@pytest.mark.long
@pytest.mark.parametrize("shown", CHECKED)
def test_a_figure_is_what_the_explorer_finds(shown: str, tmp_path: Path) -> None:
    assert run([*CHECKED[shown].split(), "--json", str(tmp_path / "found.json")]) == 0
    found = json.loads((tmp_path / "found.json").read_text(encoding="utf-8"))
    assert shown.format(f"{found['distinct_states']:,}") in EVIDENCE


def test_the_figures_agree_with_those_of_tlc() -> None:
    runs = {e.name: e for e in entries()}
    assert f"| {len(runs)} runs of TLC" in EVIDENCE
    assert f"as TLC, the checker for TLA+, in {len(runs)} runs" in README
    assert f"| {runs['raft 3-1-1-1'].distinct_states:,} |" in EVIDENCE
    both = f"| {runs['paxos 3-3-2'].distinct_states:,}; {runs['paxos 3-3-2 up to symmetry'].distinct_states:,} up to symmetry |"
    assert both in EVIDENCE


def test_planted_mistakes_are_counted() -> None:
    rows = re.findall(r"^\| .*\.py`", (ROOT / "tests" / "conformance" / "MUTANTS.md").read_text(encoding="utf-8"), flags=re.MULTILINE)
    for page in (EVIDENCE, README):
        assert f"; {len(rows)} planted mistakes are found" in page
