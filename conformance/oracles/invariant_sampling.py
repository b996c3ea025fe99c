"""Evaluates the invariant of a code's proof in some real states of each run.

A proof shows that its invariant holds in all states. So a real state in which it is false shows
that the proof misreads the node, or that the code has changed. Neither makes the run diverge.
"""

from collections.abc import Container, Mapping

from ionian.conformance.oracles.from_the_proof import proof_readers
from ionian.conformance.oracles.search import is_brief
from ionian.impl.host.events import Event

HELD = "invariant of the proof"
"""Counted in `Outcome.covered`."""
FAILED = "the invariant of the proof fails: "
"""Counted there too, with the reason after it."""
UNREADABLE = "it cannot read the node: "
"""How the reason begins if the invariant could not be evaluated."""


class Sampler:
    """An observer. It evaluates the invariant at the node of some events.

    Args:
        name: The implementation.
        hosts: The cluster.
    """

    moments: Container[int] = frozenset({59, 311, 1009})
    """The numbers of these events. An evaluation takes as long as some twenty events."""

    def __init__(self, name: str, hosts: Mapping[int, object]) -> None:
        self.findings: set[str] = set()
        self._name = name
        self._hosts = hosts
        self._events: list[Event] = []

    def __call__(self, event: Event) -> None:
        """Note an event that has happened."""
        self._events.append(event)
        if len(self._events) in self.moments and not is_brief():  # shortening needs no findings
            wrong = self._evaluate(event.host)
            if wrong is not None:
                self.findings.add(FAILED + wrong if wrong else HELD)

    def _evaluate(self, node: int) -> str | None:
        """What is wrong; empty if nothing is, and None for a node outside the proof's scope."""
        try:
            return proof_readers().evaluate(self._name, self._hosts, self._events, node)
        except Exception as error:  # a refactor may have renamed anything that the proof reads
            return f"{UNREADABLE}{type(error).__name__}: {error}"
