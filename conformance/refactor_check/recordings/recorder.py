"""Records a run while it is checked."""

from __future__ import annotations

import pickle
import zlib
from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import cache, partial
from typing import Any, TypeVar

from ionian.conformance.refactor_check.recordings.checksums import HostChecksums
from ionian.conformance.refactor_check.recordings.recorded_run import Call, Limit, Marks, Script
from ionian.conformance.scenarios.replay import Play
from ionian.impl.host import Host
from ionian.impl.host.events import BeginWrite, Deliver, Event, FinishWrite
from ionian.impl.raft import MemoryStorage

T = TypeVar("T")

_UNPICKLABLE = (pickle.PickleError, AttributeError, TypeError, RecursionError)


class Recording:
    """The recording of one run.

    Args:
        marks: Each function of the implementation sets its byte here when it is entered.
        modules: The modules of the implementation.
    """

    def __init__(self, marks: bytearray, modules: tuple[str, ...]) -> None:
        self._marks, self._none, self._modules = marks, bytes(len(marks)), modules
        self._as_set = cache(partial(int.from_bytes, byteorder="little"))
        self._take_marks()
        self.inside: Marks = 0
        self.outside: Marks = 0
        self._snapshot = MemoryStorage.snapshot
        self._clusters = 0
        self._script: Script | None = None
        self._sent: list[object] = []
        self._positions: dict[int, int] = {}
        self._event: Event | None = None

    def _take_marks(self) -> Marks:
        marks = bytes(self._marks)
        self._marks[:] = self._none
        return self._as_set(marks)

    def note_outside(self) -> None:
        """All functions since the last event were called by the checker or by the run."""
        self.outside |= self._take_marks()

    def make_checker(self, make: Callable[..., T], hosts: Mapping[int, Host], **options: str) -> T:
        """A replay repeats the start of the hosts, but not the checker's first look at them."""
        self.inside |= self._take_marks()
        return make(hosts, **options)

    def begin(self, hosts: Mapping[int, Host], play: Play) -> None:
        """The hosts have started. A run with several clusters cannot be replayed."""
        self._clusters += 1
        self._script = None
        if self._clusters == 1:
            with suppress(*_UNPICKLABLE):
                self._states = HostChecksums(hosts, self._modules)
                self._script = Script(play.nodes, play.seed, play.settings, self._states.first)

    def limit(self, name: str, value: int) -> None:
        """The run makes a limit small."""
        if self._script is not None:
            self._script.calls.append(Limit(name, value))

    def follow(self, handle: Callable[[Event], T], event: Event) -> T:
        """Let `handle` pass an event to its host."""
        if self._script is None:
            return handle(event)
        self.note_outside()
        self._event, self._arguments = event, self._arguments_of(event)
        self._states.before(event)
        try:
            result = handle(event)
        except Exception as error:
            self.end_event(event, error)
            raise
        self.end_event(event)
        return result

    def _arguments_of(self, event: Event) -> tuple[Any, ...]:
        if type(event) is Deliver:
            return event.host, self._positions.get(id(event.message), event.message)
        if isinstance(event, BeginWrite | FinishWrite):
            return (event.host,)
        values = [getattr(event, name) for name in event.__match_args__]
        return tuple([value[:] if type(value) is list else value for value in values])

    def end_event(self, event: Event, error: Exception | None = None) -> None:
        """The host has ended an event. Call this before the checker looks at the host."""
        if event is not self._event or self._script is None:
            return
        self._event, entered = None, self._take_marks()
        self.inside |= entered
        try:
            checksum = self._states.after(event, error)
        except _UNPICKLABLE:
            self._script = None
            return
        flags = MemoryStorage.snapshot is not self._snapshot, error is not None
        call = Call(type(event), self._arguments, event.now, *flags, entered, checksum)
        self._script.calls.append(call)
        for message in getattr(event, "messages", ()):
            self._positions[id(message)] = len(self._sent)
            self._sent.append(message)

    def finish(self) -> bytes:
        """The run has ended. Returns `RecordedRun.script`."""
        self.note_outside()
        if self._script is None:
            return b""
        try:
            self._script.last = self._states.of_all(self._sent)
            return zlib.compress(pickle.dumps(self._script), 1)
        except _UNPICKLABLE:
            return b""
