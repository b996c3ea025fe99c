"""Evaluates the invariant of a code's proof in some real states of each run.

A proof shows that its invariant holds in all states. So a real state in which it is false shows
that the proof misreads the node, or that the code has changed. Neither makes the run diverge.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Sequence
from typing import TypeAlias

from impl.host.events import Event

HELD = "invariant of the proof"
"""Counted in `Outcome.covered`."""
FAILED = "the invariant of the proof fails: "
"""Counted there too, with the reason after it."""

Evaluate: TypeAlias = Callable[[Sequence[Event], int], "str | None"]
"""Takes the events so far and a node. Returns what is wrong, "" if nothing is, or None if the node
is outside the proof's scope."""


class Sampler:
    """An observer. It evaluates the invariant at the node of some events."""

    moments: Container[int] = frozenset({59, 311, 1009})
    """The numbers of these events. An evaluation takes as long as some twenty events."""

    def __init__(self, evaluate: Evaluate) -> None:
        self.findings: set[str] = set()
        self._evaluate = evaluate
        self._events: list[Event] = []

    def __call__(self, event: Event) -> None:
        """Note an event that has happened."""
        self._events.append(event)
        if len(self._events) in self.moments:
            wrong = self._evaluate(self._events, event.host)
            if wrong is not None:
                self.findings.add(FAILED + wrong if wrong else HELD)
