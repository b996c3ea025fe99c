"""Durable changes of the files in one folder."""

from __future__ import annotations

import errno
import fcntl
import os
import secrets
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import ParamSpec, TypeVar

from impl.runtime.errors import DiskError

P = ParamSpec("P")
T = TypeVar("T")

UNFINISHED = ".ionian-unfinished"


class Folder:
    """An open folder; it is made if it is missing. After one error, all changes raise DiskError."""

    def __init__(self, path: Path) -> None:
        self.path = path.absolute()
        self._failure = ""
        self.attempt("make the folder", _make_folder, self.path)
        flags = os.O_RDONLY | os.O_DIRECTORY
        self._descriptor = self.attempt("open the folder", os.open, self.path, flags)

    def attempt(self, what: str, call: Callable[P, T], *args: P.args, **kwargs: P.kwargs) -> T:
        """Call the operating system, unless an earlier call has failed."""
        if self._failure:
            raise DiskError(self._failure)
        try:
            return call(*args, **kwargs)
        except OSError as error:
            self._failure = f"{self.path}: cannot {what}: {error.strerror or error}"
            raise DiskError(self._failure) from error

    def lock(self) -> None:
        """Keep other replicas out, until `close` or the end of the process."""
        try:
            fcntl.flock(self._descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            fix = "stop that one, or give each replica its own folder"
            raise DiskError(f"{self.path} is locked by another replica; {fix}") from None
        except OSError as error:
            raise DiskError(f"{self.path}: cannot lock the folder; use a local disk") from error

    def names(self) -> list[str]:
        """The names of the files."""
        return self.attempt("list the folder", lambda: os.listdir(self.path))

    def remove(self, name: str) -> None:
        """Delete a file that is not needed. A crash may bring it back."""
        if not self._failure:
            with suppress(OSError):
                os.unlink(self.path / name)

    def sync(self) -> None:
        """Make the names of the files durable."""
        self.attempt("sync the folder", _sync, self._descriptor, data_only=False)

    def close(self) -> None:
        """Release the folder and its lock."""
        self._failure = f"{self.path} is closed"
        with suppress(OSError):
            fcntl.flock(self._descriptor, fcntl.LOCK_UN)  # a forked child would keep the lock
        os.close(self._descriptor)


class File:
    """A file that is open for writing. A new one gets its name only by `publish`."""

    def __init__(self, folder: Folder, name: str, *, new: bool) -> None:
        self._folder = folder
        self._name = name
        self._path = folder.path / (f"{name}.{secrets.token_hex(4)}{UNFINISHED}" if new else name)
        flags = os.O_WRONLY | (os.O_CREAT | os.O_EXCL if new else 0)
        self._descriptor = folder.attempt(f"open {name}", os.open, self._path, flags, 0o600)

    def write(self, data: bytes, offset: int) -> None:
        """Write all of the data."""
        self._folder.attempt(f"write {self._name}", _write, self._descriptor, data, offset)

    def truncate(self, size: int) -> None:
        """Cut the end off."""
        self._folder.attempt(f"truncate {self._name}", os.ftruncate, self._descriptor, size)

    def sync(self) -> None:
        """Make the content durable."""
        self._folder.attempt(f"sync {self._name}", _sync, self._descriptor, data_only=True)

    def publish(self) -> None:
        """Make a new file durable under its name. A crash leaves all of it, or the old file."""
        self.sync()
        path = self._folder.path / self._name
        self._folder.attempt(f"rename {self._name}", os.replace, self._path, path)
        self._path = path
        self._folder.sync()

    def close(self) -> None:
        """Close the file. A new one that was not published is deleted."""
        with suppress(OSError):
            os.close(self._descriptor)
            if self._path.name != self._name:
                os.unlink(self._path)


def _write(descriptor: int, data: bytes, offset: int) -> None:
    most = 1 << 30  # systems write less than 2 GiB in one call
    for start in range(0, len(data), most):
        part = data[start : start + most]
        written = os.pwrite(descriptor, part, offset + start)
        if written != len(part):
            raise OSError(errno.ENOSPC, f"wrote {written} of {len(part)} bytes; is the disk full?")


def _sync(descriptor: int, *, data_only: bool) -> None:
    if hasattr(fcntl, "F_FULLFSYNC"):  # on macOS, fsync leaves the data in the drive's cache
        fcntl.fcntl(descriptor, fcntl.F_FULLFSYNC)
    elif data_only:
        os.fdatasync(descriptor)
    else:
        os.fsync(descriptor)


def _make_folder(path: Path) -> None:
    if not path.parent.exists():
        _make_folder(path.parent)
    if not path.exists():
        with suppress(FileExistsError):
            os.mkdir(path)
    # Also if it was there: whoever made it may not have synced its name.
    with suppress(PermissionError):
        parent = os.open(path.parent, os.O_RDONLY)
        try:
            _sync(parent, data_only=False)
        finally:
            os.close(parent)
