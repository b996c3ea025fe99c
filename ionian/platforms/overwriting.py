"""The rule for every output that a user names, in a command or in Python.

An output replaces only Ionian's own output of the same kind, or a file that has nothing to lose.
So a command can be repeated, but a wrong name costs no work. The contents decide, because a name
says nothing about who wrote a file, and each kind also includes the files of earlier releases.
"""

import os
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from ionian.errors import IonianError
from ionian.platforms.files import is_special
from ionian.platforms.own_files import FileKind

_BLANK = FileKind(beginning=rb"(\xef\xbb\xbf)?\s{0,100}(\{\s*\}|\[\s*\]|null)?\s{0,100}\Z")


def has_contents(path: Path) -> bool:
    """Whether writing to a path would lose anything. A device or a pipe is only appended to."""
    return os.path.isfile(path) and not is_special(path) and not _BLANK.may_replace(path)


@dataclass(frozen=True)
class OutputKind:
    """One kind of file that Ionian writes.

    Attributes:
        name: How a message calls such a file, as in "a saved run".
        includes: Whether an existing file is of this kind.
    """

    name: str
    includes: Callable[[Path], bool]

    def may_replace(self, path: Path) -> bool:
        """Whether an output of this kind may be written to a path."""
        return not has_contents(path) or self.includes(path)

    def refusal(self, path: Path, writer: str) -> str:
        """The problem with any other path. `writer` is the option or the call that names it."""
        return f"{writer} would overwrite {path}, which is not {self.name} that Ionian wrote"

    def check(self, path: Path, writer: str, fix: str) -> None:
        """Raise IonianError if an output of this kind must not be written to a path."""
        if not self.may_replace(path):
            raise IonianError(f"{self.refusal(path, writer)}; {fix}")
