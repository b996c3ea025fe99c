"""Executes the runs of the plain command, in the same order, on the old and the new code."""

from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from ionian.conformance.refactor_check.coverage.extent import Extent
from ionian.conformance.refactor_check.coverage.probes import ProbeHits
from ionian.conformance.refactor_check.differential.behaviour import Behaviour, Example
from ionian.conformance.refactor_check.differential.fields import FieldDifference, SharedFields
from ionian.conformance.refactor_check.versions import Versions
from ionian.conformance.scenarios.outcome import Outcome
from ionian.conformance.scenarios.runs import Planned, Runs


@dataclass
class RunResult:
    """The result of one run."""

    outcome: Outcome | None = None
    extent: Extent = field(default_factory=Extent)
    examples: list[Example] = field(default_factory=list)
    differing: int = 0
    obstacles: Counter[str] = field(default_factory=Counter)
    differing_fields: dict[str, FieldDifference] = field(default_factory=dict, kw_only=True)


class SeedResult(NamedTuple):
    """What a worker has found in one seed."""

    runs: list[RunResult]
    hits: list[ProbeHits]


class Runner:
    """Executes runs in this process."""

    def __init__(self, versions: Versions, *, stops_at_difference: bool = False) -> None:
        self.stops_at_difference = stops_at_difference
        self._runs = versions.runs
        self.probes = [versions.new_probes, versions.old_probes]
        is_paired = not versions.runs_the_old_code()
        self._behaviour = Behaviour(versions.old_code, self.probes, is_paired=is_paired)
        if stops_at_difference:
            renamed = versions.changes.renames
            self._behaviour.shared_fields = SharedFields(versions.old, versions.new, renamed)
        self.watched = self._behaviour.watching(self._runs)

    def watch(self, runs: Runs) -> None:
        """Continue with a part of the runs."""
        self.watched = self._behaviour.watching(runs)

    def results_of_seed(
        self, seed: int, nodes: int, result_of: Callable[[Planned], RunResult]
    ) -> SeedResult:
        """The runs of a seed, up to one that fails, for another process."""
        runs = []

        def make(planned: Planned) -> Outcome | None:
            found, plain = result_of(planned), self._runs.cluster
            examples = [replace(e, play=replace(e.play, make=plain)) for e in found.examples]
            outcome = found.outcome and found.outcome.portable()
            runs.append(replace(found, outcome=outcome, examples=examples))
            return found.outcome

        for _ in self.watched.outcomes(seed, nodes, make):
            if self.stops_at_difference and runs[-1].differing:
                break
        return SeedResult(runs, [probes.hits for probes in self.probes])

    def result_of(self, run: Planned) -> RunResult:
        """Execute a run."""
        found = RunResult()
        behaviour = self._behaviour
        behaviour.extent, behaviour.examples = found.extent, found.examples
        behaviour.obstacles, behaviour.differing = found.obstacles, 0
        behaviour.differing_fields = found.differing_fields
        found.outcome = self.watched.make(run)
        found.differing = behaviour.differing
        return found
