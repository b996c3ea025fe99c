"""Tells Ionian's files from a user's, before one is deleted or replaced.

Any folder that a user names may also hold their own files. So Ionian deletes a whole folder only
if it is a temporary one. Elsewhere, it recognizes each file by its name, and also by its first
bytes if a person or another program could have chosen that name.
"""

import os
import re
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

_READ_BYTES = 1 << 16


@dataclass(frozen=True, kw_only=True)
class FileKind:
    """Regular expressions for the whole name and for the beginning of files that Ionian writes."""

    name: str = ".*"
    beginning: bytes = b""

    def has_name(self, file: Path) -> bool:
        """Whether the name fits. This does not use the disk."""
        return re.fullmatch(self.name, file.name) is not None

    def includes(self, file: Path) -> bool:
        """Whether a file is of this kind. False if it cannot be read."""
        with suppress(OSError):
            if self.has_name(file) and file.is_file():
                with file.open("rb") as opened:
                    beginning = opened.read(_READ_BYTES).replace(b"\r\n", b"\n")
                return re.match(self.beginning, beginning) is not None
        return False

    def may_replace(self, file: Path) -> bool:
        """Whether writing to this path loses nothing of the user's."""
        return not os.path.isfile(file) or os.path.getsize(file) == 0 or self.includes(file)

    def is_in(self, folder: Path) -> bool:
        """Whether a folder has a file of this kind."""
        return any(map(self.includes, _entries(folder)))

    def delete_from(self, folder: Path) -> None:
        """Delete the files of this kind, and then the folder if it is empty. Ignores errors."""
        for file in filter(self.includes, _entries(folder)):
            with suppress(OSError):
                file.unlink()
        with suppress(OSError):
            folder.rmdir()


def _entries(folder: Path) -> list[Path]:
    try:
        return list(folder.iterdir())
    except OSError:
        return []
