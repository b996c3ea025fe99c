"""The examples of the pages on linearizability, checked as shown."""

import re
from pathlib import Path

import pytest

from ionian.cli.main import run
from tests.docs.pages import assert_shown, section, transcripts

GUIDE = "how-to/test-another-system.md", "Check linearizability"
DOCUMENT = section(*GUIDE) + section("reference/file-formats.md", "Histories")
HISTORIES = re.findall(r"```json\n(.*?)```", DOCUMENT, flags=re.DOTALL)
COMMANDS = transcripts(*GUIDE)


def test_the_example(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    (history,), ((command, shown),) = HISTORIES, COMMANDS
    (tmp_path / command.split()[1]).write_text(history, encoding="utf-8")
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "80")
    assert run(command.split()) == 1
    assert_shown(shown, capsys.readouterr().out)


def test_the_columns_name_the_formats_and_models() -> None:
    from ionian.model_check.histories import FORMATS, MODELS

    for model in MODELS.values():
        (row,) = re.findall(rf"^\| `{model.name}` \|.*$", DOCUMENT, flags=re.MULTILINE)
        assert set(re.findall(r"`(\w+)`", row)) == {model.name, *model.functions}
    assert set(re.findall(r"^\*\*`(\w+)`\*\*", DOCUMENT, flags=re.MULTILINE)) == set(FORMATS)
