"""`python -m benchmarks.shortening CHECKOUT`: from the first divergence to the end of the report.

Both releases get a sample of the chosen mutants in `tests/`, and take turns. The time is processor
time, in the command's process and its worker. Only seeds 0 and 1 are run. That favours this release
for a mutant that only breaks a promise, because the runs then continue to the last seed.
"""

from __future__ import annotations

import argparse
import json
import sys
from importlib import import_module
from pathlib import Path
from statistics import median
from typing import NamedTuple

from benchmarks.page import ROOT, BenchmarkError, call, print_targets, table, target

_PROGRAM = """
import gc, io, json, multiprocessing, os, sys, time
from ionian.conformance.campaign import IMPLEMENTATIONS, Campaign
from ionian.conformance.scenarios.runs import Runs
from ionian.report.implementations.refinement_tests import print_divergence
from ionian.report.shared.printing import console
import tests
tests.__path__ = [sys.argv[1]]  # both releases get the mutants of this checkout
from tests.conformance.mutants.catalogue import everyone
gc.set_threshold(100_000)
parent, make = os.getpid(), Runs.make
has_diverged, in_workers = multiprocessing.RawValue("b"), multiprocessing.RawValue("d")

def timed(runs, planned):
    began, outcome = time.process_time(), make(runs, planned)
    if has_diverged.value and os.getpid() != parent:
        in_workers.value += time.process_time() - began
    has_diverged.value |= bool(outcome.failure or getattr(outcome, "broken", ()))
    return outcome

Runs.make = timed
mutant = everyone()[int(sys.argv[2])]
campaign = Campaign(IMPLEMENTATIONS[mutant.package], workers=1)
[*campaign.in_workers(abs, [0])]  # this loads what the runs need
with mutant.in_place():
    began = time.process_time()
    campaign.go(range(2))
    if campaign.failure:
        print_divergence(console(io.StringIO()), campaign, False)
        seconds = time.process_time() - began + in_workers.value
        print(json.dumps([seconds, len(campaign.failure.play.moves)]))
"""


class Report(NamedTuple):
    """What a user has waited for."""

    seconds: float
    events: int


def report_of(checkout: Path, mutant: int) -> Report:
    """The report on a mutant, given by its position in the catalogue."""
    command = [sys.executable, "-c", _PROGRAM, str(ROOT / "tests"), str(mutant)]
    printed = call(command, f"mutant {mutant} in {checkout}", folder=checkout, PYTHONPATH="")
    if not printed:
        raise BenchmarkError(f"two seeds do not find mutant {mutant} in {checkout}")
    return Report(*json.loads(printed))


def main() -> int:
    """The command line."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path, metavar="CHECKOUT")
    parser.add_argument("--every", type=int, default=7, metavar="N", help="take every Nth mutant")
    parser.add_argument("--first", type=int, default=3, metavar="N", help="begin at this position")
    asked = parser.parse_args()
    mutants = import_module("tests.conformance.mutants.catalogue").everyone()
    ours, theirs = list[Report](), list[Report]()
    print(table(["mutant", "seconds", "in the other", "events", "in the other"], []))
    for number in range(asked.first, len(mutants), asked.every):
        try:
            new, old = report_of(ROOT, number), report_of(asked.checkout, number)
        except BenchmarkError as error:
            parser.error(str(error))
        ours.append(new)
        theirs.append(old)
        figures = f"{new.seconds:.2f} | {old.seconds:.2f} | {new.events} | {old.events}"
        print(f"| {mutants[number].name} | {figures} |", flush=True)
    pairs = [*zip(ours, theirs, strict=True)]
    time = median(new.seconds / old.seconds for new, old in pairs)
    length = median(new.events / max(old.events, 1) for new, old in pairs)
    longer = sum(new.events > old.events for new, old in pairs)
    print()
    print_targets(
        target("half the time", [("median ratio", f"{time:.2f}", time <= 0.5)])
        + target(
            "runs no longer", [("median ratio", f"{length:.2f}; {longer} longer", length <= 1)]
        )
    )
    return 0


if __name__ == "__main__":
    sys.exit(main())
