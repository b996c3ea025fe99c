"""Records which lines of some files run, change a value, or construct an object.

It knows no protocol. Tracing slows the code down many times, so it is only for the replay of a
run that has already failed.
"""

import sys
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from types import FrameType
from typing import TYPE_CHECKING, NamedTuple

from ionian.language.errors import shown_place

if TYPE_CHECKING:
    from _typeshed import TraceFunction

_RECORD_CONSTRUCTOR = "<lambda>"
"""The name of the code of a named tuple's `__new__`."""


class Line(NamedTuple):
    """A line of the code under test."""

    file: str
    number: int
    function: str
    """With its class, as in `Log.store`."""
    caller: Line | None = None
    """The line of that code which has called this function, if it is known."""

    def __str__(self) -> str:
        return f"{shown_place(self.file, self.number)}, in {self.function}"


@dataclass
class Execution:
    """What the code has done within one `LineTrace.recording`."""

    lines: list[Line] = field(default_factory=list)
    """In the order in which they ran."""
    calls: list[Line] = field(default_factory=list)
    """The first line of each function that was called."""
    receivers: list[Line] = field(default_factory=list)
    """Those of `calls` that got the message as an argument."""
    change: Line | None = None
    """The last line that changed the watched value."""


class LineTrace:
    """Traces the code in some files, which are named as in `co_filename`."""

    def __init__(self, files: Collection[str]) -> None:
        self._files = frozenset(files)
        self._constructed: dict[int, tuple[object, Line]] = {}
        """By the id of an object. The entry keeps that id in use."""

    def constructor_call(self, made: object) -> Line | None:
        """The line that has constructed an object of a Python class during any recording."""
        _, line = self._constructed.get(id(made), (None, None))
        return line

    @contextmanager
    def recording(
        self, watch: Callable[[], object] = lambda: None, message: object = None
    ) -> Iterator[Execution]:
        """Trace this thread. `watch` reads a value after each line; its `repr` is compared."""
        found, value = Execution(), _shown(watch)
        running: Line | None = None

        def on_line(frame: FrameType, event: str, _: object) -> TraceFunction:
            nonlocal running, value
            if (now := _shown(watch)) not in (value, None):
                found.change, value = running, now
            running = self._line(frame.f_back if event == "return" else frame)
            if event == "line" and running is not None:
                found.lines.append(running)
            return on_line

        def on_call(frame: FrameType, event: str, _: object) -> TraceFunction | None:
            code = frame.f_code
            if code.co_name == "__init__" and code.co_argcount:
                self._note_construction(frame.f_locals[code.co_varnames[0]], frame)
            if code.co_filename not in self._files:
                return self._on_record if code.co_name == _RECORD_CONSTRUCTOR else None
            on_line(frame, event, None)
            assert running is not None, "the frame is one of the files"
            found.calls.append(running)
            if message is not None and any(each is message for each in frame.f_locals.values()):
                found.receivers.append(running)
            return on_line

        earlier = sys.gettrace()
        sys.settrace(on_call)
        try:
            yield found
        finally:
            sys.settrace(earlier)

    def _on_record(self, frame: FrameType, event: str, result: object) -> TraceFunction:
        if event == "return" and type(result) is frame.f_locals.get("_cls"):
            self._note_construction(result, frame)
        return self._on_record

    def _note_construction(self, made: object, constructor: FrameType) -> None:
        if line := self._line(constructor.f_back):
            self._constructed.setdefault(id(made), (made, line))

    def _line(self, frame: FrameType | None) -> Line | None:
        """The innermost line of the files on a stack."""
        while frame is not None and frame.f_code.co_filename not in self._files:
            frame = frame.f_back
        if frame is None:
            return None
        code = frame.f_code
        # A generator expression or a lambda is a function of its own.
        function = code.co_qualname.partition(".<locals>.<")[0]
        number = frame.f_lineno or code.co_firstlineno
        return Line(code.co_filename, number, function, self._line(frame.f_back))


def _shown(watch: Callable[[], object]) -> str | None:
    """None if the value cannot be read, as in the middle of an update or after a rename."""
    try:
        return repr(watch())
    except Exception:
        return None
