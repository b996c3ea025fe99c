"""The result of runs: what they covered, and the first one that fails."""

from collections import Counter
from collections.abc import Callable, Hashable, Mapping
from dataclasses import dataclass, field, replace

from ionian.conformance.oracles.checks import (
    Check,
)
from ionian.conformance.oracles.failed_check import check_of
from ionian.conformance.oracles.promises import BrokenPromise
from ionian.conformance.scenarios.random_runs.generator import Schedule
from ionian.conformance.scenarios.replay import Play

type States = Mapping[Hashable, Schedule]


@dataclass(frozen=True)
class Failure:
    """A run that fails.

    Attributes:
        error: A RefinementViolation, or what the implementation raised.
        play: The run, up to the failure.
        length: How many events the run had when the failure was found.
        minimal: Whether the run is known to need each of its events.
        scenario: For a ContractViolation: the function that executes and checks the run.
        global_state: A value outside the nodes on which the run may depend, if there is one.
    """

    error: Exception
    play: Play
    length: int
    minimal: bool = False
    scenario: Callable[..., None] | None = None
    global_state: str = ""

    @property
    def check(self) -> Check:
        """The check that has failed."""
        return check_of(self.error)

    def as_code(self) -> str:
        """Python that raises the error again."""
        return self.play.as_code(self.scenario)


@dataclass(frozen=True)
class Outcome:
    """The result of some runs.

    Attributes:
        events: The number of events.
        steps: The number of steps of the spec.
        failure: The first run that fails, if there is one.
        runs: The number of runs.
        covered: How often each kind of event, each situation and each kind of step happened.
        states: For a single run: the schedule that leads to each of its abstract states.
        broken: The waived promises that the runs have broken, once for each run.
        quick_states: The `states` of each run, if these are only the runs of the short test.
    """

    events: int
    steps: int
    failure: Failure | None = None
    runs: int = 1
    covered: Counter[str] = field(default_factory=Counter)
    states: States = field(default_factory=dict, repr=False)
    broken: tuple[BrokenPromise, ...] = ()
    quick_states: tuple[States, ...] = field(default=(), repr=False, kw_only=True)

    def portable(self) -> Outcome:
        """A copy for another process, which must repeat a failure to get its live objects."""
        if self.failure is None:
            return replace(self, states={})
        error = RuntimeError(f"{self.failure.error} (in a worker; it could not be repeated)")
        failure = Failure(error, replace(self.failure.play, moves=[]), 0)
        return replace(self, failure=failure, states={})

    def __add__(self, other: Outcome) -> Outcome:
        covered = self.covered + other.covered
        return Outcome(
            self.events + other.events,
            self.steps + other.steps,
            self.failure or other.failure,
            self.runs + other.runs,
            covered,
            broken=self.broken + other.broken,
            quick_states=self.quick_states + other.quick_states,
        )
