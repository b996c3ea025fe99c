"""The commands of docs/how-to/test-another-system.md, run as shown."""

import re
from pathlib import Path

import pytest

from ionian.cli.main import run
from tests.docs.pages import section

ROOT = Path(__file__).parents[2]
DOCUMENT = section("how-to/test-another-system.md", "Validate traces of etcd/raft")
JOINT_COMMIT = """\
node 4 must not commit entry 12: it is known to be on only 2 of 4 old voters (1
  and 4), and a majority is 3.
  rule: A joint configuration decides only with majorities of both the old and
    the new voters (Raft, section 6).
  line 437, and 2 lines like it: 443, 450
"""


def test_the_commands(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    monkeypatch.chdir(ROOT)
    good, bad = re.findall(r"^ionian (.*)", DOCUMENT, flags=re.MULTILINE)
    assert run(good.split()) == 0
    assert run(bad.split()) == 1
    assert "line 276" in capsys.readouterr().out


def test_all_invalid_lines(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(ROOT)
    monkeypatch.setenv("COLUMNS", "80")
    trace = "tests/data/etcd/bad-commit-joint-incoming-only-line437.ndjson.gz"
    assert run(["trace", "validate", "--continue", trace]) == 1
    assert capsys.readouterr().out.startswith(JOINT_COMMIT)
