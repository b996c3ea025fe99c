"""Finds the recorded defaults in what is committed, but not yet applied."""

from collections import deque
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from ionian.service.replica.machine import entries
from ionian.service.replica.machine.defaults import Defaults, Encoded


@dataclass
class Unread:
    """A snapshot that waits to be restored."""

    read_baseline: Callable[[], Mapping[str, bytes]]
    """This takes as long as a restore, so it is only for a node that cannot continue otherwise."""
    later: Encoded = field(default_factory=dict)
    """The records after it. They count only where the snapshot has none."""


class Lookahead:
    """Gives the records to `defaults` in the order of the log."""

    def __init__(self, defaults: Defaults) -> None:
        self.unread: deque[Unread] = deque()
        self._defaults = defaults

    def add(self, entry: bytes) -> None:
        """Scan the next committed entry."""
        if records := entries.defaults_in(entry):
            if self.unread:
                self.unread[-1].later = records | self.unread[-1].later
            else:
                self._defaults.learn(records)

    def pass_snapshot(self, snapshot: Unread, baseline: Mapping[str, bytes]) -> None:
        """Load the baseline of the first unread snapshot. A second call has no effect."""
        if self.unread and self.unread[0] is snapshot:
            self._defaults.learn(self.unread.popleft().later | dict(baseline))
