"""Makes a file durable, so that it survives a power loss. Each function may raise OSError."""

import errno
import importlib
import os
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import lru_cache
from pathlib import Path
from types import ModuleType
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


_replacements: list[Callable[[int], None]] = []


@contextmanager
def syncs_replaced_by(sync: Callable[[int], None]) -> Iterator[None]:
    """For tests: each system call that syncs a file calls a function with its descriptor.

    This includes the names that modules have imported, as in `from os import fsync`.
    """
    with ExitStack() as undo:
        if not _replacements:
            _replace_calls(undo)
        _replacements.append(sync)
        undo.callback(_replacements.pop)
        yield


def _replace_calls(undo: ExitStack) -> None:
    syncs = [getattr(os, name) for name in ("fsync", "fdatasync") if hasattr(os, name)]
    commands: dict[Callable[..., object], int | None] = dict.fromkeys(syncs)
    if hasattr(fcntl, "F_FULLFSYNC"):
        commands[fcntl.fcntl] = fcntl.F_FULLFSYNC
    modules = tuple(map(id, sys.modules.copy().values()))
    for real, command in commands.items():
        for names, name in _names_of(real, modules):
            if names.get(name) is real:
                names[name] = _replacement(real, command)
                undo.callback(names.update, {name: real})


def _replacement(real: Callable[..., object], command: int | None) -> Callable[..., object]:
    def call(file: Any, *arguments: object) -> object:
        # A module that is imported during a test keeps this function afterwards.
        if not _replacements or (command is not None and arguments[:1] != (command,)):
            return real(file, *arguments)
        _replacements[-1](file if isinstance(file, int) else file.fileno())
        return None if command is None else 0

    return call


@lru_cache(maxsize=3)
def _names_of(function: object, _modules: tuple[int, ...]) -> list[tuple[dict[str, object], str]]:
    """Where modules have a function. A check asks this thousands of times between two imports."""
    found = []
    for module in sys.modules.copy().values():
        if issubclass(type(module), ModuleType):  # some objects there only claim to be modules
            names = object.__getattribute__(module, "__dict__")  # `vars` would load a lazy module
            found += [(names, name) for name, value in names.copy().items() if value is function]
    return found
