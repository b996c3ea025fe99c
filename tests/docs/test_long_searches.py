"""docs/how-to/check-a-large-scope.md: a saved search resumes as the page and the report say."""

import re
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.language.introspection.added_properties import added_properties
from ionian.spec.paxos import Paxos
from tests.docs.pages import section

PAGE = section("how-to/check-a-large-scope.md", "Save and resume a search")


@pytest.mark.slow
def test_the_commands(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "80")
    command = PAGE.strip().splitlines()[0]
    assert run(command.split()[1:]) == 3
    printed = capsys.readouterr().out
    assert "\nINCONCLUSIVE  stopped: time limit of 1 s; no violation so far\n" in printed
    unused = re.search(
        r"\nreductions that would apply, and were not used: (.*)\nestimate: ", printed
    )
    # A new property that reads messages may rule out --eager.
    assert unused[1] == "--symmetry, --eager" or (
        added_properties(Paxos) and unused[1] == "--symmetry"
    )
    resume = command.replace("--save", "--resume")
    assert printed.partition("\nnext:")[2].replace("\\\n", "").split() == resume.split()
    assert run(resume.replace("--max-time 1", "").split()[1:]) == 0
    assert "8,220,065 states, up to 32 steps" in capsys.readouterr().out
