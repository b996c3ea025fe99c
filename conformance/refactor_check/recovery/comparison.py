"""Runs loads on two versions with the same seeds, and finds the smallest that is clearly worse.

One run proves little: a version that draws its random numbers differently may split a vote, or
lose another message. So a figure is clearly worse only if it is worse with each of several seeds.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from statistics import median
from typing import NamedTuple

from ionian.conformance.refactor_check.recovery.figures import THRESHOLDS, Figures, worse_figures
from ionian.conformance.refactor_check.recovery.loads import Load
from ionian.conformance.refactor_check.recovery.timed_run import Core, measure

SEEDS_TO_CONFIRM = 6
_SEEDS_TO_SHRINK = 2
_MAX_HALVINGS = 3


class Failed(NamedTuple):
    """The error of a run."""

    error: str


class Pair(NamedTuple):
    """The runs of both versions, for one load and seed."""

    old: Figures | Failed
    new: Figures | Failed

    @property
    def has_failed(self) -> bool:
        """Whether a version has raised an error."""
        return isinstance(self.old, Failed) or isinstance(self.new, Failed)

    @property
    def worse(self) -> list[str]:
        """The names of the worse figures. A run that has failed has none."""
        if isinstance(self.old, Failed) or isinstance(self.new, Failed):
            return []
        return worse_figures(self.old, self.new)


class Result(NamedTuple):
    """The medians of a load's seeds."""

    load: Load
    old: Figures
    new: Figures
    worse: list[str]
    """The names of the figures that are clearly worse."""

    def to_json(self) -> dict[str, object]:
        """The load as `--load` takes it, and the figures."""
        figures = {"old": self.old._asdict(), "new": self.new._asdict()}
        return {"load": str(self.load), "worse": self.worse, **figures}


class FailingLoad(NamedTuple):
    """The old version runs this load, and the new one raises an error."""

    load: Load
    error: str


@dataclass
class Comparison:
    """The loads so far. `as_written` removes the name of the old version's copy from an error."""

    old: Core
    new: Core
    as_written: Callable[[str], str] = str
    compared: int = 0
    obstacles: Counter[str] = field(default_factory=Counter)
    """The number of loads that the old version cannot run, for each error."""
    failing: FailingLoad | None = None
    worsenings: list[Result] = field(default_factory=list)
    """For each figure that is clearly worse, one of these is the smallest load found."""
    _pairs: dict[Load, Pair] = field(default_factory=dict)

    def pair(self, load: Load) -> Pair:
        """Run a load on both versions, unless that has been done."""
        if load not in self._pairs:
            self._keep(load, Pair(self._run(self.old, load), self._run(self.new, load)))
        return self._pairs[load]

    def _keep(self, load: Load, pair: Pair) -> None:
        """An error also counts in a run that only confirms or shrinks a load."""
        self._pairs[load] = pair
        if isinstance(pair.new, Failed) and not isinstance(pair.old, Failed):
            self.failing = self.failing or FailingLoad(load, pair.new.error)

    def _run(self, core: Core, load: Load) -> Figures | Failed:
        try:
            return measure(core, load)
        except Exception as error:
            return Failed(f"{type(error).__name__}: {self.as_written(str(error))}")

    def count(self, load: Load, pair: Pair) -> None:
        """Add the runs of a load, which may come from another process."""
        self._keep(load, pair)
        if isinstance(pair.old, Failed):
            self.obstacles[pair.old.error] += 1
        elif not pair.has_failed:
            self.compared += 1

    def find_worsenings(self, loads: Sequence[Load]) -> None:
        """Confirm and shrink the worse ones of some counted loads, up to one for each figure."""
        simplest_first = sorted(loads, key=lambda load: (len(load.changed()), load.commands))
        for name in THRESHOLDS:
            if any(name in found.worse for found in self.worsenings):
                continue
            confirmed = (load for load in simplest_first if self.is_worse(load, name))
            if load := next(confirmed, None):
                self.worsenings.append(self.result(self._smallest(load, name)))

    def is_worse(self, load: Load, name: str, seeds: int = SEEDS_TO_CONFIRM) -> bool:
        """Whether a figure is worse with each seed."""
        return all(name in self.pair(each).worse for each in with_seeds(load, seeds))

    def result(self, load: Load) -> Result:
        """The result of a load that both versions can run with all seeds."""
        olds, news = zip(*map(self.pair, with_seeds(load)), strict=True)
        worse = [name for name in THRESHOLDS if self.is_worse(load, name)]
        return Result(load, _medians(olds), _medians(news), worse)

    def _smallest(self, load: Load, name: str) -> Load:
        """Few seeds usually lead to the same load as all of them, and sooner."""
        guess = self._shrunk(load, name, _SEEDS_TO_SHRINK)
        return guess if self.is_worse(guess, name) else self._shrunk(load, name, SEEDS_TO_CONFIRM)

    def _shrunk(self, load: Load, name: str, seeds: int) -> Load:
        """Simplify one value after another, as long as the figure stays worse."""
        # The faults are the last values, and most of them do not matter.
        for value in reversed([value for value in load.changed() if value != "seed"]):
            for _ in range(_MAX_HALVINGS):
                simpler = (each for each in load.simpler(value) if each.commands)
                worse = (each for each in simpler if self.is_worse(each, name, seeds))
                if (step := next(worse, None)) is None:
                    break
                load = step
        return load


def with_seeds(load: Load, seeds: int = SEEDS_TO_CONFIRM) -> list[Load]:
    """The load with its own seed and the next ones."""
    return [replace(load, seed=load.seed + offset) for offset in range(seeds)]


def _medians(runs: Iterable[Figures]) -> Figures:
    return Figures(*map(median, zip(*runs, strict=True)))
