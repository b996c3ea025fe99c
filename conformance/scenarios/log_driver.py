"""Tests a log by itself: drawn operations on one log, with reads that a plain list must confirm.

In a cluster, a log is read only where its node happens to need it. Suppose that a cache holds
entry 3, and survives a conflict at entry 2. That does harm only if the next read is for entry 3
again, and nearly any other read replaces the cache first. Here reads come at arbitrary places, and
often repeat an earlier one. Without peers and without the spec, an operation is also cheap.

Raft and Multi-Paxos each have a subclass of `LogDriver`. It is a cluster in which only the driver
acts, so a failing sequence is replayed, printed and reported like any other run.
"""

from collections import Counter, deque
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from random import Random
from typing import Any, ClassVar

from ionian.conformance.oracles.checker import CHECK_OFF
from ionian.conformance.oracles.checks import Check, safety
from ionian.conformance.oracles.describe import describe_event
from ionian.conformance.oracles.promises import BrokenPromise
from ionian.conformance.oracles.violation import ContractViolation
from ionian.conformance.scenarios.cluster import ScriptedCluster, hurried
from ionian.conformance.scenarios.limits import limits_restored
from ionian.conformance.scenarios.outcome import Failure, Outcome
from ionian.conformance.scenarios.random_runs.single_events import RandomEvents
from ionian.conformance.scenarios.replay import Play
from ionian.conformance.scenarios.run_data.draw import draw_data
from ionian.errors import IonianError
from ionian.impl.host import events
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.traces.reasons import Reason
from ionian.platforms.engine_lock import exclusive_methods

LOG_RUNS = "runs of the log alone"
"""Counted in `Outcome.covered`."""
_LIKE_A_LIST = safety("log-reads", "A log stores and returns the same entries as a plain list.")
_SEEDS_IN_A_RUN = 10
"""Each seed of the test runs this many seeds of the driver. To find more bugs, add seeds."""
_SEQUENCES = 25
"""Of one seed of the driver."""
_WITH_EXTRAS = 20
"""A run ends with this many more sequences, which have the settings of `extras/`."""
_OPERATIONS = 80
"""The length of a sequence. Each starts from a new log, so a failing one is short."""
_WITH_SMALL_LIMITS = 6
"""One sequence in this many lowers the limits in the code, such as the size of a cache."""
_WATCHED_LISTS = 8


@dataclass
class _IdleChecker:
    """Has the spec's first state for a report, and ignores all events."""

    checker: Any

    @property
    def run(self) -> Run:
        found: Run = self.checker.run
        return found

    def __call__(self, event: events.Event) -> None:
        pass


@exclusive_methods
class LogDriver(ScriptedCluster):
    """Operates on the log of node 1, and on a list beside it.

    An operation that is not possible does nothing, and a place counts back from the end of the log.
    So a sequence keeps its meaning when the search for a shorter one drops earlier operations.
    """

    size: ClassVar[int]
    """The number of nodes in the configuration."""
    frequencies: ClassVar[Mapping[str, float]]
    """The mean weight of each kind of operation that `operate` knows."""

    def __init__(self, nodes: int = 3, seed: int = 0, **settings: Any) -> None:
        super().__init__(nodes, seed, **settings)
        self.checker = _IdleChecker(self.checker)
        self._events = 0
        self._last_event: events.Event | None = None
        self._lists_given_out: deque[list[Any]] = deque(maxlen=_WATCHED_LISTS)
        self._copies: deque[list[Any]] = deque(maxlen=_WATCHED_LISTS)
        self.unchecked: set[str] = set()
        """What the report lists as not covered, because the log no longer has such a method."""

    @classmethod
    def why_off(cls) -> str:
        """What the report lists as not covered if the driver does not fit the code; else empty."""
        return ""

    @classmethod
    def settings_from(cls, _drawn: dict[str, Any], _random: Random, /) -> dict[str, Any]:
        """The settings of a sequence, given those of a random run. Only a node needs any."""
        return {}

    def operate(self, kind: str, random: Random) -> None:
        """Make an operation of some kind, with drawn arguments."""
        raise NotImplementedError

    def _note(self, *move: Any) -> None:
        super()._note(*move)
        self.description = ""

    def _observe(self, event: events.Event) -> None:
        self._events += 1
        self._last_event = event
        self.checker(event)

    def _watch(self, *lists: list[Any]) -> None:
        """A message may keep these lists for any time, so the log must never change them."""
        self._lists_given_out += lists
        self._copies += map(list, lists)

    def _check_watched_lists(self) -> None:
        if self._lists_given_out != self._copies:
            raise self._mismatch("the log has changed a list that its caller still holds")

    def _mismatch(self, wrong: str, check: Check = _LIKE_A_LIST) -> ContractViolation:
        event = self.description or (describe_event(self._last_event) if self._last_event else "")
        return ContractViolation(self._events, event, reason=Reason(wrong, check))


def drive_log(
    driver: type[LogDriver],
    seed: int,
    draw_settings: Callable[[Random], dict[str, Any]],
    waived: Collection[str] = (),
    draw_extras: Callable[[Random], dict[str, Any]] | None = None,
) -> Outcome:
    """One run: the sequences of a seed of the test, up to the first that fails."""
    covered = {LOG_RUNS}
    if reason := driver.why_off():
        return Outcome(0, 0, covered=Counter([*covered, CHECK_OFF + reason]))
    calls = 0
    broken: dict[str, BrokenPromise] = {}
    data_random = Random(f"data of the logs of {seed}")
    sequences = [(number, random, draw_settings) for number, random in _sequences_of(seed)]
    if draw_extras is not None:
        own_random = Random(f"extras of the logs of {seed}")
        sequences += [(number, own_random, draw_extras) for number in range(_WITH_EXTRAS)]
    for number, random, draw in sequences:
        settings = draw(random) | draw_data(data_random, driver.protocol)
        start = Play(driver, driver.size, number, settings, waived=tuple(waived))
        with limits_restored(), hurried():
            outcome = _sequence(start, random, has_small_limits=number % _WITH_SMALL_LIMITS == 1)
        calls += outcome.events
        covered.update(outcome.covered)
        for promise in outcome.broken:
            broken.setdefault(promise.check.name, promise)
        if outcome.failure is not None:
            break
    return replace(outcome, events=calls, covered=Counter(covered), broken=(*broken.values(),))


def _sequences_of(seed: int) -> Iterator[tuple[int, Random]]:
    for own_seed in range(seed * _SEEDS_IN_A_RUN, (seed + 1) * _SEEDS_IN_A_RUN):
        random = Random(f"log of {own_seed}")
        for number in range(_SEQUENCES):
            yield number, random


def _sequence(start: Play, random: Random, *, has_small_limits: bool) -> Outcome:
    driver = None
    try:
        driver = start.cluster()
        assert isinstance(driver, LogDriver), "`drive_log` has made the start"
        if has_small_limits:
            RandomEvents(driver, random).lower_limits()
        # A stale cache needs a stretch without the operations that would reset it.
        weights = [mean * random.choice([0.1, 1, 1, 2]) for mean in driver.frequencies.values()]
        for kind in random.choices([*driver.frequencies], weights, k=_OPERATIONS):
            driver.operate(kind, random)
    except IonianError:
        raise
    except Exception as error:  # any error of the implementation is a finding
        play = replace(start, waived=())
        if driver is not None:
            play = replace(driver.play(), waived=tuple(sorted(driver.promises.broken)))
        return Outcome(len(play.moves), 0, Failure(error, play, len(play.moves)))
    gaps = Counter(CHECK_OFF + gap for gap in driver.unchecked)
    return Outcome(driver.calls, 0, covered=gaps, broken=(*driver.promises.broken.values(),))


def draw_distance(random: Random) -> int:
    """How far an operation reaches back: mostly a little, but sometimes to the start."""
    return random.choice([0, 0, 0, 1, 1, 2, 2, 3, 4, 6, 10, 100])
