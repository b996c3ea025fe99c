"""Makes a file durable, so that it survives a power loss. Each function may raise OSError."""

from __future__ import annotations

import errno
import importlib
import os
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

try:
    fcntl: Any = importlib.import_module("fcntl")
except ImportError:  # Windows
    fcntl = None

_UNSUPPORTED = (errno.ENOTSUP, errno.EOPNOTSUPP, errno.EINVAL, errno.ENOTTY)


def sync_file(descriptor: int, *, data_only: bool = False) -> None:
    """Wait until the disk has an open file. With `data_only`, its times may still be lost."""
    if hasattr(fcntl, "F_FULLFSYNC"):  # on macOS, fsync leaves the data in the drive's cache
        try:
            fcntl.fcntl(descriptor, fcntl.F_FULLFSYNC)
        except OSError as error:
            if error.errno not in _UNSUPPORTED:
                raise
            os.fsync(descriptor)  # such a volume offers nothing better
    elif data_only and hasattr(os, "fdatasync"):
        os.fdatasync(descriptor)
    else:
        os.fsync(descriptor)


def sync_folder(folder: Path) -> None:
    """Wait until the disk has the names in a folder. On Windows, Python cannot ask for that."""
    if sys.platform != "win32":
        descriptor = os.open(folder, os.O_RDONLY)
        try:
            sync_file(descriptor)
        finally:
            os.close(descriptor)


@contextmanager
def syncs_replaced_by(sync: Callable[[int], None]) -> Iterator[None]:
    """For tests: each system call that syncs a file calls a function with its descriptor."""
    from unittest.mock import patch  # noqa: PLC0415  # a replica need not load it

    def with_descriptor(file: Any) -> None:
        sync(file if isinstance(file, int) else file.fileno())

    def control(file: Any, command: int, *arguments: Any) -> Any:
        if command != fcntl.F_FULLFSYNC:
            return real_control(file, command, *arguments)
        with_descriptor(file)
        return 0

    with ExitStack() as patches:
        for name in ("fsync", "fdatasync"):
            if hasattr(os, name):
                patches.enter_context(patch.object(os, name, with_descriptor))
        if hasattr(fcntl, "F_FULLFSYNC"):
            real_control = fcntl.fcntl
            patches.enter_context(patch.object(fcntl, "fcntl", control))
        yield
