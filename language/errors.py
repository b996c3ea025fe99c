"""Errors of a spec: one message with the place, what was found, and what to write instead."""

import difflib
import functools
import inspect
import os
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from ionian.errors import IonianError
from ionian.folders import folder_of

_INSTALLED = folder_of("spec").resolve().parent
"""The folder with the specs in use. They may be a copy, while this file is the installed one."""
_SHIPPED = (_INSTALLED / "spec", _INSTALLED / "proofs", Path(__file__).resolve().parent)


class SpecError(IonianError):
    """The language refuses a spec.

    The message reads `file:line:column: what was found; what to write instead`.
    """

    def __init__(self, message: str, file: str = "", line: int = 0, column: int = 0) -> None:
        self.message, self.file, self.line, self.column = message, file, line, column
        super().__init__(f"{short_path(file)}:{line}:{column}: {message}" if file else message)

    @staticmethod
    def of(errors: Iterable[SpecError]) -> SpecError:
        """Several errors as one, each once and in the order of their places.

        The first one gives its place.
        """
        found = sorted(
            {str(e): e for e in errors}.values(), key=lambda e: (e.file, e.line, e.column)
        )
        found[0].args = ("\nerror: ".join(map(str, found)),)
        return found[0]


class SpecWarning(NamedTuple):
    """The language accepts a line, but its author may expect another meaning."""

    found: str
    instead: str
    file: str
    line: int


class HistoryOverflow(SpecError):
    """A step or an initial state fits the scope, but a history variable after it does not."""

    variable = ""


class ScopeError(IonianError):
    """A scope that does not fit the spec (unknown sort, a size below one, too large)."""


def is_shipped(file: str) -> bool:
    """Whether a file is among Ionian's specs or proofs. What the parser makes has no file.

    The user may have edited it. So this may choose a hint for the solver, a layout or the line to
    blame, but never a search or a warning. `is_unedited` looks at the text.
    """
    return not file or (Path(file).is_absolute() and _is_among_the_shipped(file))


@functools.lru_cache(maxsize=256)
def _is_among_the_shipped(file: str) -> bool:
    real = Path(os.path.realpath(file))  # Python may have found Ionian through a link
    return any(map(real.is_relative_to, _SHIPPED))


def short_path(file: str) -> str:
    """A file as a message shows it, such as `spec/raft.py`.

    The path is relative to the current folder, or to Ionian's own. It then has forward slashes,
    which Windows accepts too, so a message is the same on every system.
    """
    return _relative_to(os.getcwd(), file)


def shown_place(file: str, line: int) -> str:
    """A place as messages show it."""
    return f"{short_path(file)}:{line}"


@functools.lru_cache(maxsize=256)
def _relative_to(current: str, file: str) -> str:
    path = Path(file)
    # The environment may be within the current folder, and nobody edits the files there.
    is_packaged = _INSTALLED.parent.name.endswith("-packages")
    for folder in (_INSTALLED, current) if is_packaged else (current, _INSTALLED):
        if path.is_relative_to(folder):
            return path.relative_to(folder).as_posix()
    return file


def running_line(module: str) -> int:
    """The line that a module's import is executing; 0 if it is not being imported."""
    frame = inspect.currentframe()
    while frame is not None:
        if frame.f_code.co_name == "<module>" and frame.f_globals.get("__name__") == module:
            return frame.f_lineno
        frame = frame.f_back
    return 0


def did_you_mean(name: str, known: Iterable[str]) -> str:
    """A hint at the known name that an unknown one resembles, to add to a message.

    Case does not matter. The hint is empty if no name is close.
    """
    folded = {k.casefold(): k for k in known}
    nearest = difflib.get_close_matches(name.casefold(), folded, n=1)
    return f"; did you mean `{folded[nearest[0]]}`?" if nearest else ""


def nearest_or(name: str, known: Iterable[str], otherwise: str) -> str:
    """A hint at the known name that an unknown one resembles, or else `otherwise`."""
    return did_you_mean(name, known).removeprefix("; ") or otherwise


class NotEnabled(Exception):
    """A failed `require`: the action is not enabled in this state, with these arguments."""


class EmptyChannel(NotEnabled):
    """The action receives from a channel that has no message."""


class ForbiddenByRule(NotEnabled):
    """The failed `require` is a named rule."""


class LeavesScope(NotEnabled):
    """The step stores a value that the scope does not have, at this line of the spec."""

    def __init__(self, reason: str = "", file: str = "", line: int = 0) -> None:
        super().__init__(reason)
        self.file, self.line = file, line

    @property
    def is_forbidden(self) -> bool:
        """Whether a guard after the store has failed, too."""
        return isinstance(self.__cause__, NotEnabled)
