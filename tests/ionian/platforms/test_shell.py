"""A printed command gives a program the words that were meant, on every system."""

import json
import shlex
import subprocess
import sys

import pytest

from ionian.cli.main import run
from ionian.platforms import shell
from tests.tiers import ROOT

WORDS = ["plain", "two words", "", ".[explorer]", "a,b", "a&b", "it's", "(x)", "C:\\a b\\", "é ü"]
ECHO = "import json, sys; print(json.dumps(sys.argv[1:]))"


@pytest.fixture(scope="module")
def long_commands_wrapped():
    """Replaces that of `conftest.py`: these tests see what users see."""


@pytest.fixture
def windows(monkeypatch):
    monkeypatch.setattr(shell, "_is_windows", lambda: True)


@pytest.fixture
def unix(monkeypatch):
    monkeypatch.setattr(shell, "_is_windows", lambda: False)


def test_the_shell_of_this_system_passes_each_word(tmp_path):
    program = tmp_path / "my folder" / "echo.py"
    program.parent.mkdir()
    program.write_text(ECHO)
    line = shell.wrapped(shell.command_line(sys.executable, program, *WORDS), 30)
    done = subprocess.run(line, shell=True, capture_output=True, check=True)
    assert json.loads(done.stdout) == WORDS


@pytest.mark.usefixtures("windows")
@pytest.mark.parametrize(
    ("word", "written"),
    [
        (r"C:\specs\lock.py:Lock", r"C:\specs\lock.py:Lock"),
        ("my spec.py", '"my spec.py"'),
        (".[serve]", '".[serve]"'),
        ("crash,pause", '"crash,pause"'),
        ("@home", '"@home"'),
        ("it's", '"it\'s"'),
        ("a b\\", '"a b\\\\"'),
        ("", '""'),
        ("$it's", "'$it''s'"),
        ("100%", '"100%"'),
        ("a%PATH%b", "'a%PATH%b'"),
    ],
)
def test_a_word_on_windows(word, written):
    assert shell.quoted(word) == written


@pytest.mark.usefixtures("windows")
@pytest.mark.parametrize(
    ("program", "start"),
    [
        (r"C:\src\python.exe", r"C:\src\python.exe"),
        (r"C:\my src\python.exe", r'cmd /c call "C:\my src\python.exe"'),
        (r"C:\$src\python.exe", r"& 'C:\$src\python.exe'"),
    ],
)
def test_a_command_on_windows_never_begins_with_a_quote(program, start):
    assert shell.command_line(program, "-m", "pip") == f"{start} -m pip"


@pytest.mark.usefixtures("windows")
def test_windows_gets_nothing_that_only_unix_has():
    long = shell.joined(["ionian", *WORDS * 5])
    assert shell.wrapped(long, 40) == long
    assert shell.in_folder("my out", "java") == ['pushd "my out"', "java"]
    assert shell.line_of("a.jsonl.gz", 3) is None
    assert shell.last_lines_with('"node":1,', 5, "a b.jsonl", 9) == (
        "gc -LiteralPath 'a b.jsonl' | select -First 9 | "
        "sls -SimpleMatch -CaseSensitive '\"node\":1,' | select -Last 5  # in PowerShell"
    )


@pytest.mark.usefixtures("unix")
def test_a_command_in_another_folder_on_unix():
    assert shell.in_folder("my out", "java") == ["cd 'my out'; java"]


@pytest.mark.usefixtures("unix")
@pytest.mark.parametrize("width", range(12, 40, 3))
def test_a_long_command_is_not_broken_within_quotes(width):
    lines = shell.wrapped(shell.joined(["ionian", *WORDS]), width).split(" \\\n")
    assert len(lines) > 1
    assert [word for line in lines for word in shlex.split(line)] == ["ionian", *WORDS]


def test_the_next_commands_for_a_spec_in_a_folder_with_a_space(tmp_path, monkeypatch, capsys):
    (tmp_path / "a b").mkdir()
    (tmp_path / "a b" / "spaced.py").write_bytes((ROOT / "docs/lock_service.py").read_bytes())
    monkeypatch.chdir(tmp_path)
    assert run(["list", "a b/spaced.py"]) == 0
    assert f"ionian check {shell.quoted('a b/spaced.py')}" in capsys.readouterr().out
