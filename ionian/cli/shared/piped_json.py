"""`--json -`: standard output gets the JSON, and everything else goes to standard error.

This is decided before click parses the command line, because parsing imports the user's spec, and
the spec may print.
"""

import io
import os
import sys
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, redirect_stdout, suppress
from contextvars import ContextVar

import click

_STDOUT, _STDERR = 1, 2

piped_json: ContextVar[io.StringIO | None] = ContextVar("piped_json", default=None)
"""Collects the JSON for standard output. None unless the running command has `--json -`."""


def with_json_target(words: Sequence[str]) -> list[str]:
    """The command line, with `-` after each `--json` that names no file."""
    completed: list[str] = []
    for position, word in enumerate(words):
        rest = words[position + 1 :]
        completed.append(word)
        if word == "--":
            return [*completed, *rest]
        if word == "--json" and (not rest or rest[0].startswith("--") or rest[0] == "-h"):
            completed.append("-")
    return completed


def pipes_json(words: Sequence[str]) -> bool:
    """Whether a command line from `with_json_target` makes this process print JSON."""
    target = None
    for position, word in enumerate(words):
        if word == "--":
            break
        if word in ("-h", "--help", "--watch"):  # a watch starts a process for each run
            return False
        if word == "--json":
            target = words[position + 1]
        elif word.startswith("--json="):
            target = word.removeprefix("--json=")
    return target == "-"


@contextmanager
def only_json_on_stdout() -> Iterator[None]:
    """Send all output to standard error, and print the collected JSON at the end."""
    collected = io.StringIO()
    token = piped_json.set(collected)
    try:
        with _descriptor_redirected(), redirect_stdout(sys.stderr):
            yield
    finally:
        piped_json.reset(token)
        click.echo(collected.getvalue(), nl=False)


@contextmanager
def _descriptor_redirected() -> Iterator[None]:
    """Child processes and native code write to the descriptor, and not to `sys.stdout`."""
    with ExitStack() as undo:
        if sys.stdout is not None:
            sys.stdout.flush()
            with suppress(OSError):  # a descriptor may be closed
                original = os.dup(_STDOUT)
                undo.callback(os.close, original)
                os.dup2(_STDERR, _STDOUT)
                undo.callback(os.dup2, original, _STDOUT)
            undo.callback(sys.stdout.flush)
        yield
