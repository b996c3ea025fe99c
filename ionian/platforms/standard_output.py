"""Turns the errors of standard output into one exception, whoever writes and on every system.

An OSError does not say which file it concerns. If the reader of a pipe has ended, Linux and macOS
raise BrokenPipeError, but Windows raises EINVAL, which has many other causes. click and rich answer
a BrokenPipeError with status 1, which would mean "violated". And an error that first shows when
Python flushes at its exit gives status 120.
"""

from __future__ import annotations

import errno
import os
import sys
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from typing import Any


class OutputFailed(Exception):
    """Standard output cannot be written. The rest of the output is discarded."""

    def __init__(self, error: OSError) -> None:
        super().__init__(error)
        self.error = error
        is_closed_on_windows = sys.platform == "win32" and error.errno == errno.EINVAL
        self.is_closed = isinstance(error, ConnectionError) or is_closed_on_windows
        """Whether the reader has ended, as `head` does. That deserves no message."""


@contextmanager
def guarded_output() -> Iterator[None]:
    """Raises OutputFailed at the write that fails, or at the end, where it flushes.

    What standard error cannot take is discarded, because there is nobody to tell.
    """
    streams = sys.stdout, sys.stderr
    failures: list[OutputFailed] = []
    # A stream is None if its descriptor was closed from the start.
    output: Any = sys.stdout and _Guarded(sys.stdout, failures)
    errors: Any = sys.stderr and _Guarded(sys.stderr, None)
    sys.stdout, sys.stderr = output, errors
    try:
        yield
    finally:
        sys.stdout, sys.stderr = streams
        for stream in filter(None, (errors, output)):
            with suppress(OutputFailed):
                stream.flush()
    if failures:  # perhaps in another thread, or in code that catches every exception
        raise failures[0]


class _Guarded:
    """A stream of text or of bytes. It raises and notes its failures, unless the list is None."""

    def __init__(self, stream: Any, failures: list[OutputFailed] | None) -> None:
        self._stream, self._failures = stream, failures

    def __getattr__(self, name: str) -> Any:
        return getattr(self._stream, name)

    @property
    def buffer(self) -> _Guarded:
        return _Guarded(self._stream.buffer, self._failures)

    def write(self, data: str | bytes) -> int:
        self._call(self._stream.write, data)
        return len(data)

    def writelines(self, lines: Iterable[str | bytes]) -> None:
        for line in lines:
            self.write(line)

    def flush(self) -> None:
        self._call(self._stream.flush)

    def _call(self, method: Callable[..., object], *arguments: object) -> None:
        try:
            method(*arguments)
        except OSError as error:
            self._discard_the_rest()
            if self._failures is not None:
                self._failures.append(OutputFailed(error))
                raise self._failures[-1] from error

    def _discard_the_rest(self) -> None:
        with suppress(OSError), open(os.devnull, "wb") as nowhere:  # a stream may have no file
            os.dup2(nowhere.fileno(), self._stream.fileno())
