"""Writes output files completely or not at all.

A file is written under another name and then renamed, so a reader never sees half of it. A rename
would replace a symbolic link, so links are followed first. A device, a pipe or an open descriptor,
such as `/dev/stdout`, must not be replaced at all, and gets the text appended. Any other file keeps
its permissions.
"""

import os
import re
import shutil
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from ionian.errors import IonianError

_DESCRIPTOR = re.compile(r"/(?:dev|proc/(?P<process>\d+)(?:/task/\d+)?)/fd/(?P<number>\d+)")


@dataclass(frozen=True)
class _Descriptor:
    """A file that a process has open."""

    number: int
    is_ours: bool


def check_writable(path: Path) -> None:
    """Raise IonianError if a file cannot be written."""
    with _reporting_errors(path):
        descriptor = _descriptor_at(path)
        if descriptor is not None and descriptor.is_ours:
            os.write(descriptor.number, b"")  # fails if it is closed, or open only for reading
        elif not is_special(path):
            with _draft(path.resolve()):
                pass


def is_special(path: Path) -> bool:
    """Whether a path is a device, a pipe or an open descriptor, which must be written in place."""
    return path.exists() and (not path.is_file() or _descriptor_at(path) is not None)


def write_file(path: Path, text: str) -> None:
    """Write a file completely or not at all. A symbolic link stays, and its target is written."""
    with _reporting_errors(path):
        if is_special(path):
            _append(path, text)
            return
        target = path.resolve()
        with _draft(target) as draft:
            draft.write_text(text, encoding="utf-8")
            keep_permissions(target, draft)
            draft.replace(target)


def keep_permissions(old: Path, new: Path) -> None:
    """Give a file the owner, the mode and the access list of the one that it replaces, if any."""
    try:
        status = old.stat()
    except FileNotFoundError:
        return
    if sys.platform != "win32":
        # The mode means something else with another group. Only root can also keep another owner.
        with suppress(OSError):
            os.chown(new, -1, status.st_gid)
            os.chown(new, status.st_uid, -1)
    shutil.copystat(old, new)
    os.utime(new)  # `copystat` has copied the times too


@contextmanager
def _reporting_errors(path: Path) -> Iterator[None]:
    """Refuse a path that leads to no place for a file, and turn an OSError into an IonianError."""
    try:
        # Only the system knows whether it lets us follow the links, and whether they form a cycle.
        with suppress(FileNotFoundError):
            path.stat()
        if path.is_dir():
            raise IonianError(f"{path} cannot be written: it is a folder")
        yield
    except OSError as error:
        link = f" (a link to {path.readlink()})" if os.path.islink(path) else ""
        raise IonianError(f"{path}{link} cannot be written: {error.strerror}") from None


@contextmanager
def _draft(target: Path) -> Iterator[Path]:
    """A place for the unfinished file, in a temporary folder beside it."""
    with tempfile.TemporaryDirectory(dir=target.parent, prefix=f".{target.name}.") as folder:
        yield Path(folder, target.name)


def _descriptor_at(path: Path) -> _Descriptor | None:
    """The descriptor that a path names, also through links, as `/dev/stdout` names number 1.

    `Path.resolve` would continue to the file behind the descriptor, such as the log of a CI job.
    """
    while True:
        path = path.parent.resolve() / path.name
        if found := _DESCRIPTOR.fullmatch(path.as_posix()):
            is_ours = found["process"] is None or path.is_relative_to(Path("/proc/self").resolve())
            return _Descriptor(int(found["number"]), is_ours)
        if not path.is_symlink():
            return None
        path = path.parent / path.readlink()


def _append(path: Path, text: str) -> None:
    descriptor = _descriptor_at(path)
    if descriptor is None or not descriptor.is_ours:
        with path.open("a", encoding="utf-8") as file:
            file.write(text)
        return
    # A file that is opened again gets its own position, so the report would overwrite this text.
    for stream in filter(None, (sys.stdout, sys.stderr)):
        stream.flush()
    with open(descriptor.number, "w", encoding="utf-8", closefd=False) as file:
        file.write(text)
