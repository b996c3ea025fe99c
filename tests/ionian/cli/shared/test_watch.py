"""`ionian check --watch` answers each save, also of a broken spec and of a file that the spec
imports.
"""

import os
import subprocess
import sys
import threading
from pathlib import Path

import pytest

from ionian.cli.main import run
from tests.terminal import ROOT

LAMP = """
from ionian import Protocol, Scope, action, invariant

class Lamp(Protocol):
    default_scope = Scope()
    on: bool

    def init(self) -> None:
        self.on = False

    @action
    def press(self) -> None:
        self.on = {pressed}

    @invariant
    def dark(self) -> bool:
        return not self.on
"""


def save(file: Path, text: str) -> None:
    """Replace a file in one step. Its time stays the same, as with two saves in one second."""
    new = file.with_suffix(".new")
    new.write_text(text)
    os.utime(new, (1e9, 1e9))
    new.replace(file)


@pytest.mark.slow
def test_each_save_is_checked(tmp_path):
    base, mine = tmp_path / "base.py", tmp_path / "mine.py"
    save(base, LAMP.format(pressed="False"))
    save(mine, "class (")
    other = tmp_path / "__pycache__" / "base.txt"
    other.parent.mkdir()
    other.touch()
    command = [sys.executable, "-m", "ionian", "check", "--watch", f"{mine}:Mine"]
    with subprocess.Popen(
        command, cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as process:
        # An answer that never comes fails, and does not hang.
        guard = threading.Timer(300, process.terminate)
        guard.start()

        def answer() -> str:
            lines = []
            while (line := process.stdout.readline()) and not line.startswith("watching"):
                lines.append(line)
            return "".join(lines)

        try:
            assert "syntax error" in answer()
            save(mine, "from base import Lamp\n\nclass Mine(Lamp):\n    pass\n")
            assert "HOLDS" in answer()
            save(base, LAMP.format(pressed="True "))
            assert "VIOLATED  dark after 1 step" in answer()
        finally:
            guard.cancel()
            process.terminate()
        assert (process.stdout.read().strip(), process.wait()) == ("", 1)
    assert other.exists(), "only the bytecode of the spec may be deleted"


@pytest.mark.parametrize(
    ("words", "message"),
    [
        ("nowhere.py", "there is no file nowhere.py"),
        ("rafd", "unknown spec"),
        ("raft --save=x", "leave --watch out"),
        ("", "SPEC"),
    ],
)
def test_what_cannot_be_watched(words, message, capsys):
    assert run(["check", "--watch", *words.split()]) == 2
    assert message in capsys.readouterr().err
