"""A node's lines that have not taken effect, because its disk still writes."""

from collections import deque
from dataclasses import dataclass, field

from ionian.model_check.traces.ionian.lines import Line


@dataclass
class PendingLines:
    """A node's lines that have not taken effect."""

    started: bool = False
    waiting: list[Line] = field(default_factory=list)
    """The lines since the last `write`."""
    writing: deque[list[Line]] = field(default_factory=deque)
    """For each unfinished `write`, the lines that it covers."""

    def __bool__(self) -> bool:
        return bool(self.waiting) or any(self.writing)

    @property
    def lines(self) -> list[Line]:
        """All pending lines, in order."""
        return [line for batch in (*self.writing, self.waiting) for line in batch]

    def begin_write(self) -> None:
        """Start a write that covers all waiting lines."""
        self.writing.append(self.waiting)
        self.waiting = []

    def take_all(self) -> list[Line]:
        """Remove and return all pending lines, which take effect now."""
        lines = self.lines
        self.writing = deque([] for _ in self.writing)
        self.waiting = []
        return lines

    def take_leading(self) -> list[Line]:
        """Remove and return the pending lines up to the last one as leader."""
        lines = self.lines
        count = next(
            (i for i in range(len(lines), 0, -1) if lines[i - 1].shown.role == "leader"), 0
        )
        rest = count
        for batch in (*self.writing, self.waiting):
            taken = min(rest, len(batch))
            del batch[:taken]
            rest -= taken
        return lines[:count]
