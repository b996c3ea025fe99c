"""How often does the report of a recorded safety mutant name a line of the mutated function?

Each mutant gets the run that `finders.json` has for it. Mutants that raise an error are counted
separately, because their traceback makes them much easier to find.
"""

import argparse
import gc
import resource
import signal
import sys
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from itertools import count
from random import Random
from types import FunctionType
from typing import NamedTuple

from benchmarks.mutation.deletion_trials import MEMORY, SECONDS_FOR_A_RUN
from benchmarks.mutation.deletions import Deletion, loaded_functions
from benchmarks.mutation.exhaustive import finder_of, mutants_of
from benchmarks.page import table
from ionian.conformance.campaign import IMPLEMENTATIONS, MIX, SEEDS, Campaign
from ionian.conformance.counterexamples.places import places_of
from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.oracles.checks import Kind
from ionian.conformance.oracles.failed_check import NO_ERRORS
from ionian.conformance.scenarios.runs import Planned, Runs
from ionian.platforms.workers import WorkerDied, in_order
from ionian.spec.language import IonianError

_SECONDS_TO_SHORTEN = 120


class Located(NamedTuple):
    """The report of one mutant."""

    raises: bool
    is_hit: bool


def named_runs(runs: Runs) -> dict[str, Planned]:
    """The runs of the command, by their names in `finders.json`."""
    found = {}
    for seed in range(SEEDS):
        nodes, positions = MIX[seed % len(MIX)], count()
        for planned in runs.plan(seed, nodes):
            if planned.func == runs.scenario:
                found[f"{planned.args[0].__name__}/{nodes}"] = planned
            else:
                found[f"{seed}.{next(positions)}"] = planned
    return found


def _locate(
    runs: Runs, planned: Planned, function: FunctionType, haste: int, mutant: Deletion
) -> Located | None:
    """Runs in a fork. None unless the mutant fails a check of safety."""
    resource.setrlimit(resource.RLIMIT_DATA, (MEMORY, MEMORY))
    signal.setitimer(signal.ITIMER_PROF, SECONDS_FOR_A_RUN)
    function.__code__ = mutant.code()
    failure = planned().failure
    if failure is None or failure.check.kind is not Kind.SAFETY:
        return None
    signal.setitimer(signal.ITIMER_PROF, _SECONDS_TO_SHORTEN)
    places = places_of(shorten(failure, runs, haste) if haste else failure)
    named = {(place.line.file, place.line.function) for place in places}
    mutated = str(mutant.function.file), mutant.function.name
    return Located(failure.check is NO_ERRORS, mutated in named)


def _reports(runs: Runs, share: float, seed: int, haste: int) -> Iterator[Located]:
    named = named_runs(runs)
    recorded = [mutant for mutant in mutants_of(runs) if finder_of(mutant) in named]
    loaded = loaded_functions()
    Campaign(runs).prepare()
    for planned in [*named.values()][:20]:  # each fork would fill the checker's caches again
        planned()
    gc.freeze()
    for mutant in Random(seed).sample(recorded, round(share * len(recorded))):
        function = loaded[mutant.function.place]
        work = partial(_locate, runs, named[finder_of(mutant)], function, haste)
        with suppress(WorkerDied, IonianError):  # the command has no verdict DIVERGES for it
            yield from filter(None, in_order(work, [mutant], 1))


def main() -> int:
    """The command line."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--percent", type=int, choices=range(1, 101), default=100, metavar="N")
    parser.add_argument("--seed", type=int, default=0, help="of that random sample")
    parser.add_argument("--haste", type=int, default=1, help="divides the shortening; 0 for none")
    asked = parser.parse_args()
    gc.set_threshold(100_000)
    found = Counter[Located]()
    for core in ("raft", "multi_paxos"):
        found.update(_reports(IMPLEMENTATIONS[core], asked.percent / 100, asked.seed, asked.haste))
    groups = {"raise an error": [True], "others": [False], "all (aim: 70 %)": [True, False]}
    rows = []
    for title, kinds in groups.items():
        hits = [report.is_hit for report in found.elements() if report.raises in kinds]
        rows.append((title, f"{sum(hits)} of {len(hits)}", f"{sum(hits) / max(len(hits), 1):.0%}"))
    print(table(["safety mutants", "a place is in the mutated function", "share"], rows))
    return 0


if __name__ == "__main__":
    sys.exit(main())
