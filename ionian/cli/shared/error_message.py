"""Reports a mistake in a command line, an input file or an edit of `impl/`, with status 2."""

import re
import shutil
import sys
import textwrap
import traceback
from types import FrameType, ModuleType

import click

from ionian.cli import USAGE_ERROR
from ionian.language.errors import short_path
from ionian.page_paths import with_installed_files

_IMPL = "ionian.impl."


def report_error(message: str) -> int:
    """Print an error, and return its exit status.

    A terminal would break a long line within a word, so it is wrapped before.
    """
    from ionian.report.shared.terminal import visible  # noqa: PLC0415  # `--help` does not wait for rich

    lines = f"error: {with_installed_files(visible(message))}".split("\n")
    if sys.stderr is not None and sys.stderr.isatty():
        wrapper = textwrap.TextWrapper(
            shutil.get_terminal_size().columns,
            subsequent_indent="  ",
            break_on_hyphens=False,
            break_long_words=False,
        )
        lines = [wrapper.fill(line) for line in lines]
    click.echo("\n".join(lines), err=True)
    return USAGE_ERROR


def error_of_an_edit(error: Exception) -> str:
    """The message for an exception that an edit of `impl/` has caused; empty for any other."""
    frames = [*traceback.walk_tb(error.__traceback__)]
    if missing := _missing_name(error):  # the last frames may be those of `importlib` or `enum`
        frames = [each for each in frames if not _is_of_python(each[0])]
    frame, line = frames[-1]
    place = f"{short_path(frame.f_code.co_filename)}:{line}"
    if missing:
        verb = "imports" if isinstance(error, ImportError) else "reads"
        return f"{missing}, which {place} {verb}. Restore it, or change that line"
    if frame.f_globals.get("__name__", "").startswith((_IMPL, "ionian.service.replica.")):
        return f"{place}: {type(error).__name__}: {error}"
    return ""


def error_of_an_exit(ended: SystemExit) -> str:
    """The message for checked code that exits with status 0, which would look like a pass."""
    frames = [each for each in traceback.walk_tb(ended.__traceback__) if not _is_of_python(each[0])]
    frame, line = frames[-1]
    is_of_click = frame.f_globals.get("__package__") == "click"  # after a shell's completion
    if ended.code or is_of_click:
        return ""
    place = f"{short_path(frame.f_code.co_filename)}:{line}"
    return f"{place}: this line ends the process before a verdict; remove it, or raise an error"


def _is_of_python(frame: FrameType) -> bool:
    return frame.f_globals.get("__name__", "").partition(".")[0] in sys.stdlib_module_names


def _missing_name(error: Exception) -> str:
    """Which module or class of `impl/` lacks which name; empty if that is not the error."""
    match error:
        case ModuleNotFoundError(name=str(module)) if module.startswith(_IMPL):
            return f"there is no module {module}"
        case ImportError(name=str(module)) if module.startswith(_IMPL):
            found = re.match(r"cannot import name '(\w+)' from '", str(error))
            return f"{module} has no `{found[1]}`" if found else ""  # not for a circular import
        case AttributeError(obj=ModuleType(__name__=module)) if module.startswith(_IMPL):
            return f"{module} has no `{error.name}`"
        case AttributeError(obj=type() as cls) if cls.__module__.startswith(_IMPL):
            return f"{cls.__name__} has no attribute `{error.name}`"
    return ""
