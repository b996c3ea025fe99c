"""Turns the errors of standard output into one exception, whoever writes and on every system.

An OSError does not say which file it concerns. If the reader of a pipe has ended, Linux and macOS
raise BrokenPipeError, but Windows raises EINVAL, which has many other causes. click and rich answer
a BrokenPipeError with status 1, which would mean "violated". And an error that first shows when
Python flushes at its exit gives status 120.

A spec may wrap, replace, detach or close a stream, as many programs do for UTF-8 on Windows. The
report then goes to the stream that it has set, or to the original one if that takes no text.
"""

from __future__ import annotations

import errno
import os
import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from typing import Any, Self, cast


class OutputFailed(Exception):
    """Standard output cannot be written. The rest of the output is discarded."""

    def __init__(self, error: OSError) -> None:
        super().__init__(error)
        self.error = error
        is_closed_on_windows = sys.platform == "win32" and error.errno == errno.EINVAL
        self.is_closed = isinstance(error, ConnectionError) or is_closed_on_windows
        """Whether the reader has ended, as `head` does. That deserves no message."""


@dataclass(eq=False)
class _Standard:
    """Standard output or standard error, while it is guarded."""

    name: str
    failures: list[OutputFailed] | None
    """None discards what cannot be written."""
    guards: list[_Guarded] = field(default_factory=list)
    """They keep each stream alive, because its destructor may close a file that others share."""

    def guard(self) -> None:
        """Guard the current stream. One that takes no text gives way to the first."""
        stream = getattr(sys, self.name, None)
        if any(stream is guard for guard in self.guards):
            return
        if self.guards and not _takes_text(stream):
            setattr(sys, self.name, self.guards[0])
        elif stream is not None:  # None if the descriptor was closed from the start
            self.guards.append(_Guarded(stream, self))
            setattr(sys, self.name, self.guards[-1])

    def release(self) -> None:
        """Flush all streams. A stream of the user's stays, with a guard that no longer raises."""
        self.guard()
        for guard in reversed(self.guards):
            with suppress(OutputFailed):
                guard.flush()
        self.failures = None
        if self.guards and getattr(sys, self.name) is self.guards[0]:
            original = self.guards[0]._stream
            if _takes_text(original):
                setattr(sys, self.name, original)


_guarded: list[_Standard] = []


@contextmanager
def guarded_output() -> Iterator[None]:
    """Raises OutputFailed at the write that fails, or at the end, where it flushes.

    What standard error cannot take is discarded, because there is nobody to tell.
    """
    failures: list[OutputFailed] = []
    both = _Standard("stderr", None), _Standard("stdout", failures)
    for standard in both:
        standard.guard()
    _guarded.extend(both)
    try:
        yield
    finally:
        for standard in both:
            _guarded.remove(standard)
            standard.release()
    if failures:  # perhaps in another thread, or in code that catches every exception
        raise failures[0]


@contextmanager
def streams_may_change() -> Iterator[None]:
    """A context for importing a user's module. Afterwards, the streams that it has set are guarded.

    Outside `guarded_output`, the streams belong to the program, and this does nothing.
    """
    try:
        yield
    finally:
        for standard in _guarded[-2:]:
            standard.guard()


def disconnect_streams() -> None:
    """Give this process an empty input, and discard all its output."""
    nowhere = os.open(os.devnull, os.O_RDWR)
    for descriptor in (0, 1, 2):
        os.dup2(nowhere, descriptor)


def _takes_text(stream: Any) -> bool:
    """False for None, and for a stream that is closed, detached or binary."""
    try:
        stream.write("")
    except (AttributeError, TypeError, ValueError):
        return False
    except (OSError, OutputFailed):
        pass  # the next write reports it
    return True


class _Guarded:
    """A stream of text or of bytes. It notes its failures, and cannot be closed."""

    def __init__(self, stream: Any, standard: _Standard) -> None:
        self._stream, self._standard = stream, standard

    def __getattr__(self, name: str) -> Any:
        return getattr(self._stream, name)

    @property  # type: ignore[misc]  # nobody assigns to it
    def __class__(self) -> type:
        """A program may ask `isinstance(sys.stdout, io.TextIOWrapper)` before it reconfigures."""
        return cast(type, self._stream.__class__)

    @property
    def buffer(self) -> _Guarded:
        return _Guarded(self._stream.buffer, self._standard)

    @property
    def raw(self) -> _Guarded:
        return _Guarded(self._stream.raw, self._standard)

    def detach(self) -> _Guarded:
        """The layer below. This one stays usable, because Ionian may need it for the report."""
        self.flush()
        return self.buffer if hasattr(self._stream, "buffer") else self.raw

    def close(self) -> None:
        """The destructor of a user's wrapper calls this, too."""
        with suppress(OutputFailed):  # it is noted
            self.flush()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def isatty(self) -> bool:
        with suppress(AttributeError, ValueError):  # a user's class may have only `write`
            return bool(self._stream.isatty())
        return False

    def write(self, data: str | bytes) -> int:
        try:
            written = self._stream.write(data)
        except UnicodeEncodeError:  # the user has chosen a narrow encoding
            assert isinstance(data, str)
            encoding = getattr(self._stream, "encoding", None) or "ascii"
            self._stream.write(data.encode(encoding, "backslashreplace").decode(encoding))
            return len(data)
        except (OSError, ValueError) as error:
            self._fail(error)
            return len(data)
        return written if isinstance(written, int) else len(data)

    def writelines(self, lines: Iterable[str | bytes]) -> None:
        for line in lines:
            self.write(line)

    def flush(self) -> None:
        # A closed stream has nothing to flush, and a user's class may have only `write`.
        with suppress(AttributeError, ValueError):
            try:
                self._stream.flush()
            except OSError as error:
                self._fail(error)

    def _fail(self, error: OSError | ValueError) -> None:
        # A stream may have no file.
        with suppress(AttributeError, OSError, ValueError):
            own = self._stream.fileno()
            nowhere = os.open(os.devnull, os.O_WRONLY)
            if nowhere != own:  # if the program has closed the descriptor, `open` reuses it
                os.dup2(nowhere, own)
                os.close(nowhere)
        if (failures := self._standard.failures) is not None:
            closed = OSError(errno.EBADF, "the program has closed it")
            failures.append(OutputFailed(error if isinstance(error, OSError) else closed))
            raise failures[-1] from error
