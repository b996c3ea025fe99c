"""Reports a bug in Ionian.

The user gets one message, the traceback in a file, and a status that no verdict has.
"""

import platform
import sys
import tempfile
import textwrap
import traceback

import click

from ionian.cli import INTERNAL_ERROR
from ionian.errors import InternalError
from ionian.platforms.shell import joined

_LONGEST = 600
"""The maximum length of the message. The file has all of it."""


def report_internal_error(error: Exception) -> int:
    """Say what went wrong and how to report it. Returns the exit status."""
    text = str(error).partition("; please report it")[0].removeprefix("internal error: ")
    if not isinstance(error, InternalError):
        text = f"{type(error).__name__}: {text}"
    text = f"internal error: {_printable(text)}"
    click.echo(textwrap.fill(text, 80, subsequent_indent="  "), err=True)
    for line in error.details if isinstance(error, InternalError) else ():
        click.echo(_printable(line), err=True)
    # An unexpected exception may also come from the user's own code, or from the system.
    bug = "a bug" if isinstance(error, InternalError) else "probably a bug"
    click.echo(f"This is {bug} in Ionian, not a verdict. Please report it as an issue", err=True)
    click.echo("in Ionian's repository, with your input files and these details:", err=True)
    click.echo(_saved(_details(error)), err=True)
    return INTERNAL_ERROR


def _printable(text: str) -> str:
    return "".join(c if c.isprintable() else " " for c in text[:_LONGEST])


def _details(error: Exception) -> str:
    command = joined(["ionian", *sys.argv[1:]])
    system = f"Python {platform.python_version()}, {platform.platform()}"
    return "\n".join([command, system, "", "".join(traceback.format_exception(error))])


def _saved(details: str) -> str:
    """The name of a new file with the details, or the details if no file can be written."""
    try:
        with tempfile.NamedTemporaryFile(prefix="ionian-", suffix=".txt", delete=False) as file:
            file.write(details.encode(errors="replace"))
    except OSError:
        return details
    return file.name
