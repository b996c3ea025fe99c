"""Describes a run while it happens, for runs that cannot be repeated without the user's code."""

from dataclasses import dataclass
from itertools import groupby

from ionian.conformance.oracles.describe import describe_event
from ionian.impl.host import events
from ionian.model_check.shared.words.wording import counted

_SHOWN = 12
"""The number of lines for the last events."""


@dataclass(slots=True)
class Entry:
    """An event, and the role that its node takes in it."""

    event: events.Event
    new_role: str = ""

    def is_minor(self) -> bool:
        """Whether it is a write that sends nothing."""
        is_write = isinstance(self.event, events.BeginWrite | events.FinishWrite)
        return is_write and not getattr(self.event, "messages", None) and not self.new_role

    def __str__(self) -> str:
        role = f"; n{self.event.host} becomes {self.new_role}" if self.new_role else ""
        return describe_event(self.event, short=True) + role


class Narration:
    """The phases of a run, such as its actions, and the events of the last one."""

    def __init__(self) -> None:
        self._phases: list[str] = []
        self.entries: list[Entry] = []

    def begin(self, phase: str) -> None:
        """A new phase begins."""
        self._phases.append(phase)
        self.entries = []

    def __str__(self) -> str:
        entries = [e for e in self.entries[:-1] if not e.is_minor()] + self.entries[-1:]
        groups = [(words, len([*same])) for words, same in groupby(map(str, entries))]
        lines = [words + (f", {times} times" if times > 1 else "") for words, times in groups]
        if hidden := sum(times for _, times in groups[:-_SHOWN]):
            lines[:-_SHOWN] = [f"... {counted(hidden, 'earlier event')}"]
        phases = [f"  {number}. {phase}" for number, phase in enumerate(self._phases, 1)]
        return "\n".join(["The run:", *phases, *(f"       {line}" for line in lines)])
