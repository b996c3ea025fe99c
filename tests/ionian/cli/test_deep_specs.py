"""A spec that is too deep for a command is the user's error, whichever stage overflows."""

import pytest

from ionian.cli.main import run

SPEC = f"""
from ionian import *

class Deep(Protocol):
    on: bool

    def init(self) -> None:
        self.on = False

    @action
    def flip(self) -> None:
        self.on = not self.on

    @invariant
    def either(self) -> bool:
        return {"not " * 400}(self.on or not self.on)
"""


@pytest.mark.parametrize("command", ["check", "simulate"])
def test_the_error_names_the_deepest_part(command, tmp_path, capsys):
    (tmp_path / "deep.py").write_text(SPEC, encoding="utf-8")
    assert run([command, str(tmp_path / "deep.py")]) == 2
    error = " ".join(capsys.readouterr().err.split())
    assert "deep.py:15:5: `either` and its helpers are nested 404 deep" in error


def test_a_function_that_is_too_deep_to_read_is_named(tmp_path, capsys):
    text = SPEC.replace("not " * 400, "not " * 850)
    (tmp_path / "deeper.py").write_text(text, encoding="utf-8")
    assert run(["check", str(tmp_path / "deeper.py")]) == 2
    error = " ".join(capsys.readouterr().err.split())
    assert "deeper.py:15:5: `either` is nested" in error
