"""docs/how-to/check-a-spec.md: a search that is saved goes on with the command that its report shows."""

from __future__ import annotations

from pathlib import Path

import pytest

from ionian.cli.main import run
from tests.docs.pages import section

PAGE = section("how-to/check-a-spec.md", "Save a search, and go on later")


@pytest.mark.slow
def test_the_commands(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "80")
    command, shown = f"\n{PAGE}".split("\n\n    ")[1:3]
    assert run(command.split()[1:]) == 3
    printed = capsys.readouterr().out
    shown = shown.partition("\n\n")[0].replace("\n    ", "\n")
    verdict, next_step = shown.partition("\nestimate:")[0], shown.partition("\nnext:")[2]
    assert f"\n{verdict}\nestimate: " in printed, "its figures depend on the machine"
    assert printed.endswith(f"\nnext:{next_step}\n")
    going_on = (
        shown.partition("next: ionian ")[2].replace("\\\n", "").replace("--max-time 1", "").split()
    )
    assert run(going_on) == 0
    assert "8,220,065 states, up to 32 steps" in capsys.readouterr().out
