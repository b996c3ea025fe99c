"""Tries every deletion in `impl/raft` or `impl/multi_paxos`, and prints the unexplained survivors.

The runs of `ionian refine impl` are first made once with the unchanged code, to learn which of them
each mutant could change. A mutant gets the run that has found it before, those that have found
others in its function, and then its own in a fixed order, up to a budget. Each result is saved at
once, and the next call resumes.
"""

import argparse
import gc
import hashlib
import json
import pickle
import sys
import tomllib
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import asdict, dataclass
from importlib import import_module
from itertools import accumulate
from pathlib import Path

from benchmarks.mutation.deletion_trials import CoveredRun, covered_runs, runs_for, trial
from benchmarks.mutation.deletions import Deletion, deletions_of, loaded_functions
from benchmarks.page import ROOT, BenchmarkError, table
from ionian.conformance.campaign import IMPLEMENTATIONS, SEEDS
from ionian.conformance.scenarios.runs import Runs

FOLDER = Path(__file__).parent
HARMLESS = FOLDER / "harmless.toml"
FINDERS = FOLDER / "finders.json"
BUDGET = 12_000
"""Events and steps of the spec. They take a processor about a second."""
UNLISTED = "survives, and is not listed"
_NEIGHBOURS = 6


@dataclass
class Result:
    """What is known of one mutant."""

    name: str
    version: str
    """Of the code and the checks. A result of another version only suggests a run."""
    affected: int
    """The number of runs that it could change."""
    survived: int = 0
    """It has passed this many of them: the first ones in the order of `runs_for`."""
    run: str = ""
    by: str = ""
    is_divergence: bool = False
    """These three are its `Finding`; empty for a survivor."""


def read_classes() -> dict[str, str]:
    """The class of each listed survivor."""
    listed = tomllib.loads(HARMLESS.read_text(encoding="utf-8"))
    groups = [(kind, group) for kind, groups in listed.items() for group in groups]
    return {name: kind for kind, group in groups for name in group["passed"]}


def read_finders() -> dict[str, str]:
    """The run that has found each mutant, by the digest of the mutant's name."""
    finders: dict[str, str] = json.loads(FINDERS.read_text(encoding="utf-8"))
    return {digest: run for run, digests in finders.items() for digest in digests.split()}


def finder_of(mutant: Deletion) -> str:
    """The name of the run that has found a mutant; empty if none is recorded."""
    return read_finders().get(_digest(mutant.name.encode()), "")


def write_finders(results: Iterable[Result]) -> None:
    """Add the runs of some results to those that are tried first."""
    known = read_finders() | {_digest(r.name.encode()): r.run for r in results if r.run}
    by_run = defaultdict[str, list[str]](list)
    for digest, run in sorted(known.items()):
        by_run[run].append(digest)
    finders = {run: " ".join(digests) for run, digests in sorted(by_run.items())}
    FINDERS.write_text(json.dumps(finders, indent=0) + "\n", encoding="utf-8")


def _digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()[:8]


def read_results(file: Path) -> dict[str, Result]:
    """The last result of each mutant."""
    lines = file.read_text(encoding="utf-8").splitlines() if file.exists() else []
    results = [Result(**json.loads(line)) for line in lines]
    return {result.name: result for result in results}


def mutants_of(runs: Runs) -> list[Deletion]:
    """All mutants of a core. Its files are imported, too."""
    package = import_module(runs.cluster.package())
    files = sorted(Path(package.__path__[0]).glob("[!_]*.py"))
    modules = [import_module(f"{package.__name__}.{file.stem}") for file in files]
    return [mutant for module in modules for mutant in deletions_of(Path(str(module.__file__)))]


def _version(seeds: int) -> str:
    folders = [ROOT / name for name in ("conformance", "impl", "spec", "language")]
    files = [file for folder in folders for file in folder.rglob("*.py")]
    return _digest(b"%d" % seeds + b"".join(file.read_bytes() for file in sorted(files)))


class Trials:
    """The trials of one core. `folder` keeps the coverage and the results."""

    def __init__(self, runs: Runs, seeds: int, folder: Path) -> None:
        self._runs, self._version = runs, _version(seeds)
        self.mutants = mutants_of(runs)
        self._loaded = loaded_functions()
        self._file = folder / f"{runs.name}.jsonl"
        self.results, self._finders = read_results(self._file), read_finders()
        folder.mkdir(parents=True, exist_ok=True)
        coverage = folder / f"{runs.name}-{self._version}.pickle"
        if not coverage.exists():
            covered = [*covered_runs(runs, range(seeds), self.mutants, self._loaded)]
            coverage.write_bytes(pickle.dumps(covered))
        self.covered: list[CoveredRun] = pickle.loads(coverage.read_bytes())
        for run in self.covered[:60]:  # each fork would fill the caches of the checker again
            run.make(runs)
        gc.collect()
        gc.freeze()

    def result(self, number: int, budget: int) -> Result:
        """Try a mutant on the runs within the budget that it has not had yet."""
        mutant, own = self.mutants[number], runs_for(number, self.covered)
        result = self.results.get(mutant.name)
        if result is None or result.version != self._version:
            result = Result(mutant.name, self._version, len(own))
        spent = accumulate((run.cost for run in own[:-1]), initial=0)
        end = min(len(own), sum(cost < budget for cost in spent))
        if result is self.results.get(mutant.name) and (result.run or result.survived >= end):
            return result
        untried = {run.name: run for run in own[result.survived :]}
        first = [untried[name] for name in self._suggested(mutant) if name in untried]
        chosen = {run.name: run for run in (*first[:_NEIGHBOURS], *own[result.survived : end])}
        function = self._loaded[mutant.function.place]
        if finding := trial(self._runs, mutant, function, [*chosen.values()]):
            result.run, result.by, result.is_divergence = finding
        else:
            result.survived = end
        self.results[mutant.name] = result
        with self._file.open("a", encoding="utf-8") as file:
            file.write(json.dumps(asdict(result)) + "\n")
        return result

    def _suggested(self, mutant: Deletion) -> Iterator[str]:
        """The run that has found a mutant before, and those that have found others near it."""
        if mutant.name in self.results:
            yield self.results[mutant.name].run
        yield self._finders.get(_digest(mutant.name.encode()), "")
        near = [other.name for other in self.mutants if other.function is mutant.function]
        finders = Counter(self.results[name].run for name in near if name in self.results)
        yield from (name for name, _ in finders.most_common())


def row_of(result: Result, classes: Mapping[str, str]) -> str:
    """The row of the table that counts a mutant."""
    if result.run:
        return "diverges" if result.is_divergence else "the command fails, or does not end"
    return f"survives: {classes[result.name]}" if result.name in classes else UNLISTED


def main() -> int:
    """The command line. Its status is 1 if a mutant is neither found nor listed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("core", choices=["raft", "multi_paxos"])
    parser.add_argument("parts", nargs="*", metavar="TEXT", help="only names with it, as in /log.")
    parser.add_argument("--seeds", type=int, default=SEEDS, help="whose runs are used")
    parser.add_argument("--budget", type=int, default=BUDGET, help="events and steps of a mutant")
    parser.add_argument("--folder", type=Path, default=ROOT / "build" / "mutation")
    parser.add_argument("--write", action="store_true", help=f"update {FINDERS.name}")
    asked = parser.parse_args()
    runs, classes, results = IMPLEMENTATIONS[asked.core], read_classes(), list[Result]()
    names = [mutant.name for mutant in mutants_of(runs)]
    chosen = [at for at, name in enumerate(names) if any(p in name for p in asked.parts or [""])]
    if not chosen:
        parser.error(f"no mutant's name has {asked.parts[0]!r}; one is {names[0]!r}")
    gc.set_threshold(100_000)
    try:
        trials = Trials(runs, asked.seeds, asked.folder)
        for number in chosen:
            results.append(result := trials.result(number, asked.budget))
            if row_of(result, classes) == UNLISTED:
                print(f"passes {result.survived} of {result.affected}: {result.name}", flush=True)
    except BenchmarkError as error:
        parser.error(str(error))
    if asked.write:
        write_finders(results)
    counts = Counter(row_of(result, classes) for result in results)
    print(table(["result", "mutants"], [(row, str(counts[row])) for row in sorted(counts)]))
    return int(UNLISTED in counts)


if __name__ == "__main__":
    sys.exit(main())
