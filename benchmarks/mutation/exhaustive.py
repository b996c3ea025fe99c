"""Tries every deletion in `impl/raft` or `impl/multi_paxos`, on the runs that reach its lines.

The runs are first made once with the unchanged code, to learn the lines of each. A mutant then gets
only the runs that execute its lines, the shortest first, up to the first that fails. It runs in a
fork of this process, so one that is found costs a fraction of a second.
"""

from __future__ import annotations

import argparse
import multiprocessing
import signal
import sys
import tomllib
from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from importlib import import_module
from multiprocessing.connection import Connection
from pathlib import Path
from types import FrameType
from typing import Any

from benchmarks.mutation.deletions import Deletion, deletions_of
from benchmarks.page import BenchmarkError, table
from ionian.conformance.campaign import IMPLEMENTATIONS, MIX, SEEDS
from ionian.conformance.scenarios.outcome import Outcome
from ionian.conformance.scenarios.runs import Planned, Runs

HARMLESS = Path(__file__).with_name("harmless.toml")
FOUND, LISTED = "found", "survives, and is listed as harmless"
SURVIVES, UNREACHED, NO_VERDICT = "survives", "no run reaches it", "no verdict"
_SECONDS_FOR_A_RUN = 20


@dataclass(frozen=True)
class CoveredRun:
    """A run of the unchanged code."""

    planned: Planned
    events: int
    lines: Collection[tuple[str, int]]

    def reaches(self, mutant: Deletion) -> bool:
        """Whether the run executes a line that the mutant changes."""
        return any((str(mutant.file), line) in self.lines for line in mutant.lines)


def covered_runs(runs: Runs, seeds: range, files: Collection[Path]) -> list[CoveredRun]:
    """The runs of some seeds with their lines in some files, the shortest first."""
    names, lines, found = {*map(str, files)}, set[tuple[str, int]](), list[CoveredRun]()

    def trace(frame: FrameType, _event: str, _argument: object) -> Any:
        if frame.f_code.co_filename in names:
            lines.add((frame.f_code.co_filename, frame.f_lineno))
            return trace

    def make(planned: Planned) -> Outcome:
        lines.clear()
        sys.settrace(trace)
        try:
            outcome = runs.make(planned)
        finally:
            sys.settrace(None)
        found.append(CoveredRun(planned, outcome.events, frozenset(lines)))
        return outcome

    for seed in seeds:
        if any(outcome.failure for outcome in runs.outcomes(seed, MIX[seed % len(MIX)], make)):
            raise BenchmarkError(f"the unchanged code fails; see ionian refine impl {runs.name}")
    return sorted(found, key=lambda run: run.events)


def trial(mutant: Deletion, covered: Sequence[CoveredRun]) -> tuple[str, str]:
    """The result for a mutant, and the check or the error that has decided it."""
    chosen = [run.planned for run in covered if run.reaches(mutant)]
    if not chosen:
        return UNREACHED, ""
    context = multiprocessing.get_context("fork")
    reader, writer = context.Pipe(duplex=False)
    child = context.Process(target=_try_here, args=(mutant, chosen, writer))
    child.start()
    writer.close()
    try:
        result: tuple[str, str] = reader.recv()
    except EOFError:
        result = NO_VERDICT, "a run does not end"
    child.join()
    return result


def _try_here(mutant: Deletion, chosen: Sequence[Planned], writer: Connection) -> None:
    try:
        mutant.inject()
        for planned in chosen:
            signal.setitimer(signal.ITIMER_PROF, _SECONDS_FOR_A_RUN)
            if (failure := planned().failure) is not None:
                writer.send((FOUND, failure.check.name))
                return
        writer.send((SURVIVES, f"{len(chosen):,} runs"))
    except Exception as error:  # outside any run, so the command would have no verdict either
        writer.send((NO_VERDICT, type(error).__name__))


def results(runs: Runs, files: Sequence[Path], seeds: range) -> Iterator[tuple[str, str, str]]:
    """The name of each mutant of some files, with its result and what has decided it."""
    harmless = tomllib.loads(HARMLESS.read_text(encoding="utf-8"))
    covered = covered_runs(runs, seeds, files)
    for file in files:
        for mutant in deletions_of(file):
            result, by = trial(mutant, covered)
            is_listed = result != FOUND and mutant.name in harmless
            yield mutant.name, LISTED if is_listed else result, by


def main() -> int:
    """The command line. Its status is 1 if a mutant is neither found nor listed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("core", choices=["raft", "multi_paxos"])
    parser.add_argument("files", nargs="*", metavar="FILE", help="such as log.py; by default all")
    parser.add_argument("--seeds", type=int, default=SEEDS, help="whose runs are used")
    asked = parser.parse_args()
    runs, counts = IMPLEMENTATIONS[asked.core], Counter[str]()
    folder = Path(import_module(runs.cluster.package()).__path__[0])
    files = [folder / name for name in asked.files] or sorted(folder.glob("*.py"))
    for file in files:
        if not file.is_file():
            parser.error(f"{runs.place} has no file {file.name}")
    try:
        for name, result, by in results(runs, files, range(asked.seeds)):
            counts[result] += 1
            if result not in (FOUND, LISTED):
                print(f"{result}{f' ({by})' if by else ''}: {name}", flush=True)
    except BenchmarkError as error:
        parser.error(str(error))
    print(table(["result", "mutants"], [(row, str(counts[row])) for row in sorted(counts)]))
    return int(bool(counts.keys() - {FOUND, LISTED}))


if __name__ == "__main__":
    sys.exit(main())
