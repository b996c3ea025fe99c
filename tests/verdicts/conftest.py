"""The tests of this folder run commands on the files in `cases/`, or on changed copies."""

import json
from pathlib import Path

import pytest

from ionian.cli.main import run

CASES = Path(__file__).parent / "cases"


@pytest.fixture(autouse=True)
def among_the_cases(monkeypatch, tmp_path):
    monkeypatch.chdir(CASES)
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))


@pytest.fixture
def ionian(capsys):
    """Run a command. Returns its status, and all its output on one line."""

    def command(line):
        status = run(line.split())
        return status, " ".join("".join(capsys.readouterr()).split())

    return command


@pytest.fixture
def changed(tmp_path):
    """Write a copy of a case with strings replaced, and `more` at its end. Returns its path."""

    def write(name, replaced=None, more=""):
        text = (CASES / name).read_text()
        for old, new in (replaced or {}).items():
            assert old in text
            text = text.replace(old, new)
        path = tmp_path / f"copy_{len(list(tmp_path.iterdir()))}_{name}"
        path.write_text(text + more)
        return path

    return write


@pytest.fixture
def lock(changed):
    """Write `lock.py` with some changes, and `more` at its end. Returns its path."""

    def write(*changes, more=""):
        replaced = {old: new for change in changes for old, new in change.items()}
        return changed("lock.py", replaced, more)

    return write


@pytest.fixture
def with_caveats(ionian, tmp_path):
    """Run a command with --json. Returns its status, its output and its caveats by their `what`.

    The terminal must show each caveat that JSON has.
    """

    def command(line):
        file = tmp_path / "result.json"
        status, text = ionian(f"{line} --json {file}")
        assert status != 2, text
        caveats = json.loads(file.read_text())["caveats"]
        unwrapped = text.replace(" ", "")  # a line may end within a long path
        for caveat in caveats:
            parts = (caveat["what"], *caveat["names"], caveat["fix"])
            assert all(part.replace(" ", "") in unwrapped for part in parts), text
        assert (status == 3) >= any(caveat["effect"] == "not_green" for caveat in caveats)
        return status, text, {caveat["what"]: caveat["names"] for caveat in caveats}

    return command
