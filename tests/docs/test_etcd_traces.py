"""The commands of docs/how-to/validate-traces.md, run as shown."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from ionian.cli.main import run
from tests.docs.pages import section

ROOT = Path(__file__).parents[2]
DOCUMENT = section("how-to/validate-traces.md", "Traces of etcd/raft")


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
    ((command, shown),) = re.findall(
        r"```text\n\$ ionian ([^\n]*)\n(.*?)\.\.\.\n```", DOCUMENT, flags=re.DOTALL
    )
    assert run(command.split()) == 1
    assert capsys.readouterr().out.startswith(shown)
