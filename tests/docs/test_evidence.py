"""The evidence and the page on the tests have the figures of the checker, TLC and the mutants."""

import json
import re
from pathlib import Path

import pytest

from ionian.cli.main import run
from tests.docs.pages import section, text_of
from tests.model_check.tlc import entries

ROOT = Path(__file__).parents[2]
EVIDENCE = (ROOT / "docs" / "explanation" / "evidence.md").read_text(encoding="utf-8")

TESTS = (ROOT / "tests" / "README.md").read_text(encoding="utf-8")

CHECKED = dict(
    re.findall(r"\n\| `ionian ((?:check|refine) [^`]*)` \|[^|]*\| ([\d,]+)", EVIDENCE + TESTS)
)
"""The commands of the table of scopes, with their numbers of states."""


def test_every_row_of_the_table_of_scopes_is_read() -> None:
    tables = section("explanation/evidence.md", "Checked") + TESTS.partition("# Further scopes")[2]
    assert len(CHECKED) == tables.count("\n| `") > 0


@pytest.mark.long
@pytest.mark.parametrize("command", CHECKED)
def test_a_figure_is_what_the_explorer_finds(command: str, tmp_path: Path) -> None:
    assert run([*command.split(), "--json", str(tmp_path / "found.json")]) == 0
    found = json.loads((tmp_path / "found.json").read_text(encoding="utf-8"))
    assert f"{found['distinct_states']:,}" == CHECKED[command]


def test_the_figures_agree_with_those_of_tlc() -> None:
    runs = {e.name: e for e in entries()}
    assert f"| {len(runs)} runs of TLC" in TESTS
    assert f"| {runs['raft 3-1-1-1'].distinct_states:,} |" in text_of("reference/performance.md")
    both = (
        f"| {runs['paxos 3-3-2'].distinct_states:,}; "
        f"{runs['paxos 3-3-2 up to symmetry'].distinct_states:,} up to symmetry |"
    )
    assert both in EVIDENCE


def test_mutants_are_counted() -> None:
    rows = re.findall(
        r"^\| .*\.py`",
        (ROOT / "tests" / "conformance" / "mutants" / "MUTANTS.md").read_text(encoding="utf-8"),
        flags=re.MULTILINE,
    )
    assert f" {len(rows)} mutants are found" in TESTS


def test_the_trusted_lines_are_counted():
    page = (ROOT / "proofs" / "trusted-base.md").read_text(encoding="utf-8")
    rows = re.findall(r"^\| (.*) \| ([\d,]+) \|$", page.partition("# Certified verdicts")[2], re.M)
    assert len(rows) == 8
    for parts, stated in rows:
        paths = [ROOT / "proofs" / link for link in re.findall(r"\]\((.*?)\)", parts)]
        files = [f for path in paths for f in (path.rglob("*.py") if path.is_dir() else [path])]
        lines = sum(file.read_bytes().count(b"\n") for file in files)
        assert int(stated.replace(",", "")) == pytest.approx(lines, rel=0.15), parts
