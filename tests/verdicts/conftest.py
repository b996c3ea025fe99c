"""The tests of this folder run commands on the files in `cases/`, or on changed copies."""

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
    """Write a copy of a case with some texts replaced, and `more` at its end. Returns its path."""

    def write(name, replaced=None, more=""):
        text = (CASES / name).read_text()
        for old, new in (replaced or {}).items():
            assert old in text
            text = text.replace(old, new)
        path = tmp_path / f"copy_{len(list(tmp_path.iterdir()))}_{name}"
        path.write_text(text + more)
        return path

    return write
