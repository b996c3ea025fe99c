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
from ionian.platforms.standard_output import OutputFailed, guarded_output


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
    files = []

    def install(name, code):
        files.append(Failing(code))
        monkeypatch.setattr(sys, name, io.TextIOWrapper(io.BufferedWriter(files[-1]), "utf-8"))

    yield install
    for file in files:
        file.code = 0


def catches_everything():
    try:
        click.echo("text")
    except Exception:
        return


WRITERS = {
    "click": lambda: click.echo("text"),
    "bytes": lambda: click.echo(b"bytes"),
    "rich": lambda: Console().print("text"),
    "buffered until the end": lambda: sys.stdout.write("text"),
    "lines": lambda: sys.stdout.writelines(["text"] * 10_000),
    "caught": catches_everything,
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
    monkeypatch.setattr(main, "ionian", click.Command("ionian", callback=WRITERS[writer]))
    monkeypatch.setattr(main, "elsewhere", lambda _: "")
    failing("stdout", code)
    assert main.run([]) == status
    assert capsys.readouterr().err == message


@pytest.mark.parametrize(("system", "is_closed"), [("win32", True), ("linux", False)])
def test_on_windows_a_closed_pipe_is_an_invalid_argument(monkeypatch, system, is_closed):
    with monkeypatch.context() as patch:
        patch.setattr(sys, "platform", system)
        failure = OutputFailed(OSError(errno.EINVAL, "Invalid argument"))
    assert failure.is_closed == is_closed


def test_an_error_of_another_file_is_not_taken_for_one_of_the_output():
    with pytest.raises(OSError, match="elsewhere"), guarded_output():
        raise OSError(errno.EINVAL, "elsewhere")


def test_another_closed_pipe_does_not_look_like_a_violation(monkeypatch, capsys):
    def write_to_a_named_pipe(**_):
        raise BrokenPipeError(errno.EPIPE, "Broken pipe")

    monkeypatch.setattr(main.ionian.get_command(None, "list"), "callback", write_to_a_named_pipe)
    assert main.run(["list"]) == 3
    assert capsys.readouterr().err == ""


def test_a_closed_standard_error_keeps_the_status(failing):
    failing("stderr", errno.EPIPE)
    assert main.run(["no-such-command"]) == 2


@pytest.mark.slow
@pytest.mark.parametrize("words", [["--help"], ["list"], ["why", "Log Matching"]])
def test_a_real_pipe_whose_reader_has_ended(words):
    reading, writing = os.pipe()
    os.close(reading)
    command = [sys.executable, "-m", "ionian", *words]
    done = subprocess.run(command, stdout=writing, stderr=subprocess.PIPE, check=False)
    os.close(writing)
    assert (done.returncode, done.stderr) == (3, b"")
