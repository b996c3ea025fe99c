"""docs/how-to/check-your-own-raft.md: its example conforms, and its bug is found as shown."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.conformance.own_raft.node import ATTRIBUTES, METHODS

ROOT = Path(__file__).parents[2]
DOCUMENT = (ROOT / "docs" / "how-to" / "check-your-own-raft.md").read_text(encoding="utf-8")
EXAMPLE = ROOT / "examples" / "small_raft.py"


def test_the_interface_is_described() -> None:
    named = set(re.findall(r"`(\w+)(?:\(\w*\))?`", DOCUMENT))
    assert {*METHODS, *ATTRIBUTES} <= named


@pytest.mark.slow
def test_the_example_and_its_bug(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("COLUMNS", "80")
    assert run(["refine", "impl", f"{EXAMPLE}:Node", "--seeds", "3"]) == 0
    capsys.readouterr()
    text = EXAMPLE.read_text(encoding="utf-8")
    assert text.count(" and up_to_date\n") == 1
    (tmp_path / "broken.py").write_text(text.replace(" and up_to_date\n", "\n"))
    assert run(["refine", "impl", f"{tmp_path / 'broken.py'}:Node"]) == 1
    found = " ".join(capsys.readouterr().out.split())
    (rule,) = re.findall(r'the rule: "(.*?)"', DOCUMENT, flags=re.DOTALL)
    assert " ".join(rule.split()) in found
    assert re.search(
        r"n\d must not vote for n\d: n\d's log \(last term \d+, index \d+\) is behind", found
    )
