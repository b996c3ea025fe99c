"""What a run measures, and when a figure is worse than another one."""

from bisect import bisect_left
from collections import deque
from typing import NamedTuple

from ionian.impl.simulation.latency import SECOND


class Figures(NamedTuple):
    """The result of a run. Times are seconds. A wait that has not ended counts with its age."""

    pause: float
    """The longest time without a commit while a command was waiting."""
    wait: float
    """The longest time from a client's command to its commit."""
    lag: float
    """The longest time from a commit until a node that was up had applied it."""
    sent: float
    """The bytes of all messages."""
    messages: float
    applied: float
    """The bytes of the commands that the nodes have applied, all together."""


class Threshold(NamedTuple):
    """A figure is worse if it exceeds the old one times the factor, plus the margin."""

    factor: float
    margin: float


TIMES = Threshold(2, 1)
"""The margin is an election timeout, by which any change of the random numbers can move a time."""
BYTES = Threshold(1.5, 1_000_000)
MESSAGES = Threshold(3, 2000)
"""A flood of small messages ends its run early, perhaps before any other figure shows it."""
THRESHOLDS = {"pause": TIMES, "wait": TIMES, "lag": TIMES, "sent": BYTES, "messages": MESSAGES}
_MORE_WORK = 1.1


def worse_figures(old: Figures, new: Figures) -> list[str]:
    """The names of the figures that exceed their thresholds."""
    # A version that has stalled, or has lost commands with their leader, had less to send and
    # less to lag behind.
    if new.applied > _MORE_WORK * old.applied:
        return []
    return [
        name
        for name, (factor, margin) in THRESHOLDS.items()
        if getattr(new, name) > factor * getattr(old, name) + margin
    ]


class _Open(NamedTuple):
    last_index: int
    offered_at: float


class Waits:
    """The longest waits so far, in microseconds. An entry is committed once a node applies it."""

    def __init__(self) -> None:
        self._pause = self._wait = self._lag = 0.0
        self._open: deque[_Open] = deque()
        self._indexes = [0]
        """The commit index after each commit."""
        self._times = [0.0]
        """The time of each commit."""

    @property
    def commit_index(self) -> int:
        """The highest index that a node has applied."""
        return self._indexes[-1]

    @property
    def has_open_commands(self) -> bool:
        """Whether a leader has accepted commands that are neither committed nor replaced."""
        return bool(self._open)

    def accepted(self, last_index: int, offered_at: float, now: float) -> None:
        """A leader has accepted commands. Those of a former leader at later indexes are lost."""
        self.client_waits(offered_at, now)
        while self._open and self._open[-1].last_index >= last_index:
            self.client_waits(self._open.pop().offered_at, now)
        self._open.append(_Open(last_index, offered_at))

    def client_waits(self, offered_at: float, now: float) -> None:
        """A command has not been committed before now."""
        self._wait = max(self._wait, now - offered_at)
        self._pause = max(self._pause, now - max(offered_at, self._times[-1]))

    def node_waits(self, applied_index: int, up_since: float, now: float) -> None:
        """A node has applied no more than this before now."""
        if applied_index < self.commit_index:
            committed_at = self._times[bisect_left(self._indexes, applied_index + 1)]
            self._lag = max(self._lag, now - max(committed_at, up_since))

    def applied(self, index: int, now: float) -> None:
        """A node has applied the entries up to an index."""
        if index > self.commit_index:
            self._oldest_waits(now)
            while self._open and self._open[0].last_index <= index:
                self._open.popleft()
            self._indexes.append(index)
            self._times.append(now)

    def figures(self, now: float, sent: int, messages: int, applied: int) -> Figures:
        """The result of a run that ends now."""
        self._oldest_waits(now)
        pause, wait, lag = (time / SECOND for time in (self._pause, self._wait, self._lag))
        return Figures(pause, wait, lag, sent, messages, applied)

    def _oldest_waits(self, now: float) -> None:
        if self._open:
            self.client_waits(self._open[0].offered_at, now)
