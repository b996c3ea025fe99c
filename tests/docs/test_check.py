"""docs/how-to/check-a-spec.md: the first verdict is printed as shown, and needs no knowledge of the engine."""

import re

import pytest

from ionian.cli.main import run
from tests.docs.pages import assert_shown, section

JARGON = ("CPython", "audit", "covering", "dead message", "partial-order", "symmetry")


@pytest.mark.slow
def test_the_first_verdict_is_as_shown(capsys, monkeypatch):
    monkeypatch.setenv("COLUMNS", "80")
    text = section("how-to/check-a-spec.md", "Read the verdict")
    ((command, shown),) = re.findall(r"```text\n\$ ionian (.*?)\n(.*?)```", text, flags=re.DOTALL)
    assert run(command.split()) == 0
    printed = capsys.readouterr().out
    assert_shown(shown, printed)
    assert len(printed.splitlines()) < 24
    assert [word for word in JARGON if word in printed] == []


@pytest.mark.slow
def test_stats_name_the_reductions_and_the_audit(capsys):
    assert run(["check", "raft", "--nodes", "2", "--terms", "1", "--index", "1", "--stats"]) == 0
    printed = " ".join(capsys.readouterr().out.split())
    assert [word for word in JARGON if word not in printed] == []
