"""Writes output files completely or not at all."""

from __future__ import annotations

import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from ionian.platforms.own_files import FileKind
from ionian.spec.language import IonianError


@contextmanager
def _draft(path: Path) -> Iterator[Path]:
    """A place for the unfinished file, in a temporary folder beside it.

    An OSError becomes an IonianError.
    """
    try:
        if path.is_dir():
            raise IonianError(f"{path} cannot be written: it is a folder")
        if is_special(path):
            yield path
            return
        with tempfile.TemporaryDirectory(dir=path.parent, prefix=f".{path.name}.") as folder:
            yield Path(folder, path.name)
    except OSError as error:
        raise IonianError(f"{path} cannot be written: {error.strerror}") from None


def check_writable(path: Path) -> None:
    """Raise IonianError if a file cannot be written."""
    with _draft(path):
        pass


def check_replaceable(path: Path, kind: FileKind, option: str) -> None:
    """Raise IonianError for a user's file. The option has named only the folder of this output."""
    if not kind.may_replace(path):
        problem = f"{path} exists, and Ionian does not recognize it as its own output"
        raise IonianError(f"{problem}; move that file, or name another folder with {option}")


def is_special(path: Path) -> bool:
    """Whether a path is a device or a pipe, which must be written in place."""
    return path.exists() and not path.is_file()


def write_file(path: Path, text: str) -> None:
    """Write a file completely or not at all."""
    with _draft(path) as draft:
        draft.write_text(text, encoding="utf-8")
        if draft != path:
            draft.replace(path)
