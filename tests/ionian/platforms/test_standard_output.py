"""A stream that cannot be written is no bug in Ionian, whoever writes to it."""

import errno
import io
import os
import subprocess
import sys

import click
import pytest
from rich.console import Console

from ionian.cli import main
from ionian.platforms.standard_output import is_closed_pipe
from tests.docs.pages import DOCS


class Failing(io.RawIOBase):
    def __init__(self, code):
        self.code = code

    def writable(self):
        return True

    def write(self, data):
        if self.code:
            raise OSError(self.code, os.strerror(self.code))
        return len(data)


@pytest.fixture
def failing(monkeypatch):
    """Lets a stream fail with some code."""
    streams = {}  # one that nothing holds would be flushed while it still fails

    def install(name, code):
        file = Failing(code)
        streams[file] = io.TextIOWrapper(io.BufferedWriter(file), "utf-8")
        monkeypatch.setattr(sys, name, streams[file])

    yield install
    for file in streams:
        file.code = 0


WRITERS = {
    "click": lambda: click.echo("text"),
    "bytes": lambda: click.echo(b"bytes"),
    "rich": lambda: Console().print("text"),
    "buffered until the end": lambda: sys.stdout.write("text"),
    "lines": lambda: sys.stdout.writelines(["text"] * 10_000),
}


@pytest.mark.parametrize("writer", WRITERS)
@pytest.mark.parametrize(
    ("code", "status", "message"),
    [
        (errno.EPIPE, 3, ""),
        (errno.ENOSPC, 2, "error: the output cannot be written: the disk is full\n"),
        (errno.EIO, 2, f"error: the output cannot be written: {os.strerror(errno.EIO)}\n"),
    ],
)
def test_each_writer_ends_in_the_same_way(
    capsys, monkeypatch, failing, writer, code, status, message
):
    monkeypatch.setattr(
        main.ionian.get_command(None, "list"), "callback", lambda **_: WRITERS[writer]()
    )
    monkeypatch.setattr(main, "elsewhere", lambda _: "")
    failing("stdout", code)
    assert main.run(["list"]) == status
    assert capsys.readouterr().err == message


@pytest.mark.parametrize(("system", "is_closed"), [("win32", True), ("linux", False)])
def test_on_windows_a_closed_pipe_is_an_invalid_argument(monkeypatch, system, is_closed):
    with monkeypatch.context() as patch:
        patch.setattr(sys, "platform", system)
        assert is_closed_pipe(OSError(errno.EINVAL, "Invalid argument")) == is_closed
        assert not is_closed_pipe(OSError(errno.EINVAL, "Invalid argument", "another file"))


def test_bad_input_keeps_its_status_without_standard_error(monkeypatch):
    monkeypatch.setattr("sys.stderr", None)  # as after `2>&-`
    assert main.run(["no-such-command"]) == 2


def test_another_closed_pipe_does_not_look_like_a_violation(monkeypatch, capsys):
    def write_to_a_named_pipe(**_):
        raise BrokenPipeError(errno.EPIPE, "Broken pipe")

    monkeypatch.setattr(main.ionian.get_command(None, "list"), "callback", write_to_a_named_pipe)
    assert main.run(["list"]) == 3
    assert capsys.readouterr().err == ""


def test_a_closed_standard_error_does_not_look_like_a_violation(failing):
    failing("stderr", errno.EPIPE)
    assert main.run(["no-such-command"]) == 3


@pytest.mark.slow
@pytest.mark.parametrize(
    "words", [["--help"], ["list"], ["why", "Log Matching"], ["replay", DOCS / "figure-8.itf.json"]]
)
def test_a_real_pipe_whose_reader_has_ended(words):
    reading, writing = os.pipe()
    os.close(reading)
    command = [sys.executable, "-m", "ionian", *words]
    done = subprocess.run(command, stdout=writing, stderr=subprocess.PIPE, check=False)
    os.close(writing)
    assert (done.returncode, done.stderr) == (3, b"")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("change", "status", "said"),
    [
        ('sys.stdout = io.TextIOWrapper(sys.stdout.buffer, encoding="utf-8")', 0, "HOLDS"),
        ("sys.stdout.close()", 2, "error: the output cannot be written"),
    ],
)
def test_a_spec_that_changes_the_stream(change, status, said, tmp_path):
    spec = "from ionian.spec.abstract.consensus import Consensus\nclass Own(Consensus): ..."
    (tmp_path / "own.py").write_text(f"import io, sys\n{change}\n{spec}")
    command = [sys.executable, "-m", "ionian", "check", "own.py", "--engine", "interpreter"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, encoding="utf-8", check=False)
    assert (done.returncode, said in done.stdout + done.stderr) == (status, True)
