"""The standard streams when they cannot be written, or must not be."""

import errno
import os
import sys
from contextlib import suppress


def is_closed_pipe(error: BaseException | None) -> bool:
    """Whether the reader of an output has ended, as `head` does."""
    if sys.platform == "win32" and isinstance(error, OSError):
        return error.errno in (errno.EPIPE, errno.EINVAL) and error.filename is None
    return isinstance(error, BrokenPipeError)


def drop_unwritable_output() -> None:
    """Python would try to flush it again when it exits, and then end with status 120."""
    for stream in filter(None, (sys.stdout, sys.stderr)):
        with suppress(OSError, ValueError):  # the stream may be closed, or have no descriptor
            try:
                stream.flush()
            except OSError:
                _disconnect(stream.fileno())


def disconnect_streams() -> None:
    """Give this process an empty input, and discard all its output."""
    for descriptor in (0, 1, 2):
        _disconnect(descriptor)


def _disconnect(descriptor: int) -> None:
    nowhere = os.open(os.devnull, os.O_RDWR)
    os.dup2(nowhere, descriptor)
