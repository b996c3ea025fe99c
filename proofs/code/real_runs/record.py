"""What one real run has seen, for the report of a failure.

A run announces each event to its `Record`, which ends the run when its events are used up. A node
that is no pre-state does not end it: the run continues, because the code may also turn out unsafe.
"""

from collections.abc import Callable
from dataclasses import dataclass, field

from ionian.impl.host.events import Event
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.proofs.code.real_runs.constants import Mismatch


class EndOfRun(Exception):
    """The run has had all its events."""


@dataclass
class Record:
    """The events of a run, and its first node that is no pre-state."""

    max_events: int
    compares: bool
    """After a mismatch, the runs continue with the monitor alone: the code may be unsafe, too."""
    cluster: dict[str, object] = field(default_factory=dict)
    """The ids and the options."""
    events: list[Event] = field(default_factory=list)
    states: int = 0
    """The number of real states that have been found among the pre-states."""
    mismatch: str = ""
    mismatch_after: int = 0
    """The number of events up to the mismatch."""

    def begin(self, event: Event) -> None:
        """An event is about to happen. Raises EndOfRun."""
        if len(self.events) >= self.max_events:
            raise EndOfRun
        self.events.append(event)

    def compare(self, check: Callable[[], None]) -> None:
        """Compare a node with the pre-states."""
        if not self.compares:
            return
        try:
            check()
        except (Mismatch, Undecided) as error:
            self.mismatch = error.reason if isinstance(error, Undecided) else str(error)
            self.mismatch_after = len(self.events)
            self.compares = False
        else:
            self.states += 1
