"""Keeps what a user's nodes print and log, so that a report can show it for one run alone."""

import gc
import logging
import sys
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from threading import local
from typing import TextIO
from unittest.mock import patch

_MAX_LINES = 1_000
_LONGEST_LINE = 2_000


class _Present(local):
    """The node that is running. Another thread may draw the progress line meanwhile."""

    output: NodeOutput | None = None
    events = 0
    is_kept = False
    is_collecting = False


_present = _Present()


def present_event() -> int | None:
    """The number of the event in which a node runs now; None between events."""
    return None if _present.output is None else _present.events


def event_of_this_thread() -> Callable[[], int | None]:
    """A function that gives another thread the `present_event` of this one."""
    fields = vars(_present)
    return lambda: fields.get("events") if fields.get("output") else None


class Transcript(deque[str]):
    """The last lines of a run, each with the name of its node."""

    def __init__(self) -> None:
        super().__init__(maxlen=_MAX_LINES)


class NodeOutput:
    """A context in which all output is that of one node."""

    def __init__(self, name: str, transcript: Transcript) -> None:
        self._name, self._transcript = name, transcript
        self._begun = ""

    def __enter__(self) -> None:
        _present.output = self
        _present.events += 1

    def __exit__(self, *_: object) -> None:
        _present.output = None
        if self._begun:
            self.write("\n")

    def write(self, text: str) -> None:
        """Add to the transcript."""
        *lines, self._begun = (self._begun + text).split("\n")
        self._transcript.extend(f"{self._name}: {line[:_LONGEST_LINE]}" for line in lines)


class _Stream:
    """Replaces a standard stream. A logger may keep it from the time of its import."""

    def __init__(self, real: TextIO) -> None:
        self._real = real

    def write(self, text: str) -> int:
        return len(text) if _keeps(text) else self._real.write(text)

    def writelines(self, lines: Iterable[str]) -> None:
        self.write("".join(lines))

    def __getattr__(self, name: str) -> object:
        return getattr(self._real, name)


def _keeps(text: str) -> bool:
    """What Python's collector prints comes from former nodes, and belongs to no run."""
    if not _present.is_kept or _present.is_collecting:
        return _present.is_kept
    if _present.output is not None:
        _present.output.write(text)
    return _present.output is not None


@contextmanager
def output_kept() -> Iterator[None]:
    """Outside this context, nodes print as usual, so a debugger works in a pasted run."""
    call_handlers = logging.Logger.callHandlers

    def log(self: logging.Logger, record: logging.LogRecord) -> None:
        if not _keeps(f"{_text_of(record)}\n"):
            call_handlers(self, record)

    def collecting(phase: str, _: object) -> None:
        _present.is_collecting = phase == "start"

    gc.callbacks.append(collecting)
    was_kept, _present.is_kept = _present.is_kept, True
    try:
        with (
            patch.object(logging.Logger, "callHandlers", log),  # no filter sees all loggers
            patch.multiple(sys, stdout=_Stream(sys.stdout), stderr=_Stream(sys.stderr)),
            # This hook prints, whereas that of pytest collects warnings.
            patch.object(sys, "unraisablehook", sys.__unraisablehook__),
        ):
            yield
    finally:
        _present.is_kept = was_kept
        gc.callbacks.remove(collecting)


def _text_of(record: logging.LogRecord) -> str:
    try:
        return logging.Formatter().format(record)
    except TypeError, ValueError, KeyError:  # a malformed log call does not stop a node
        return str(record.msg)
