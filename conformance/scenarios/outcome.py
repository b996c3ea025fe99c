"""The result of runs: what they covered, and the first one that fails."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field

from ionian.conformance.scenarios.play import Play


@dataclass(frozen=True)
class Failure:
    """A run that fails.

    Attributes:
        error: A RefinementViolation, or what the implementation raised.
        play: The run, up to the failure.
        length: How many events the run had when the failure was found.
        minimal: Whether the run is known to need each of its events.
        duty: Of a BrokenDuty: the function that makes the run and demands the duty.
    """

    error: Exception
    play: Play
    length: int
    minimal: bool = False
    duty: Callable[..., None] | None = None

    def as_code(self) -> str:
        """Python that raises the error again."""
        return self.play.as_code(self.duty)


@dataclass(frozen=True)
class Outcome:
    """The result of some runs.

    Attributes:
        events: The number of events.
        steps: The number of steps of the spec.
        failure: The first run that fails, if there is one.
        runs: The number of runs.
        covered: How often each kind of event, each situation and each kind of step happened.
    """

    events: int
    steps: int
    failure: Failure | None = None
    runs: int = 1
    covered: Counter[str] = field(default_factory=Counter)

    def __add__(self, other: Outcome) -> Outcome:
        covered = self.covered + other.covered
        return Outcome(
            self.events + other.events,
            self.steps + other.steps,
            self.failure or other.failure,
            self.runs + other.runs,
            covered,
        )
