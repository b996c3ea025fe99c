"""Tries the mutants of the sample, and prints their results.

Each mutant first gets one seed. A survivor then gets all seeds of the command, unless
`survivors.toml` says that it changes neither safety nor liveness.
"""

import argparse
import json
import sys
import tomllib
from collections import Counter
from dataclasses import asdict, dataclass
from importlib.util import find_spec
from pathlib import Path

from benchmarks.mutation import trial
from benchmarks.page import ROOT, BenchmarkError, table
from ionian.conformance.campaign import SEEDS
from ionian.model_check.shared.words.wording import counted

RESULTS = Path(__file__).with_name("results.json")
SURVIVORS = Path(__file__).with_name("survivors.toml")
HARMFUL = ("safety", "progress", "not labelled")
_FIRST_SEEDS = 1

SECTION = """\
Of {run} mutants, {harmful} count as changing safety or liveness: all but the survivors that are
model-labelled as harmless in survivors.toml.
`ionian refine impl raft` finds {found} of them ({share:.1%}).
Some of them have shaped the checker,
so the figure for unseen mutants is lower: {first} ({first_share:.1%}).

{table}

Many mechanical changes are crude, and raise an error at once.
So this says little about subtle bugs.
"""


@dataclass
class Result:
    """What is known of one mutant."""

    place: str
    change: list[str]
    outcome: str = trial.SURVIVES
    seeds: int = 0
    by: str = ""
    missed_at_first: bool = False
    """Whether it was tried again, after a change of the checker."""


def read_results(file: Path = RESULTS) -> dict[str, Result]:
    """The results so far, by the names of the mutants."""
    stored = json.loads(file.read_text(encoding="utf-8")) if file.exists() else {}
    return {name: Result(**fields) for name, fields in stored.items()}


def read_classes() -> dict[str, str]:
    """The class of each labelled survivor."""
    classes = {}
    for kind, reasons in tomllib.loads(SURVIVORS.read_text(encoding="utf-8")).items():
        classes |= dict.fromkeys(reasons, kind)
    return classes


def section(results: dict[str, Result], classes: dict[str, str]) -> str:
    """The figures, in Markdown."""
    rows = Counter[str]()
    harmful = 0
    for name, result in results.items():
        kind = classes.get(name, "not labelled")
        harmful += result.outcome != trial.SURVIVES or kind in HARMFUL
        rows[_row(result, kind)] += 1
    found = [result for result in results.values() if result.outcome == trial.DIVERGES]
    first = sum(not result.missed_at_first for result in found)
    return SECTION.format(
        run=len(results),
        harmful=harmful,
        found=len(found),
        share=len(found) / max(1, harmful),
        first=first,
        first_share=first / max(1, harmful),
        table=table(["result", "mutants"], [(row, str(rows[row])) for row in sorted(rows)]),
    )


def _row(result: Result, kind: str) -> str:
    if result.outcome == trial.SURVIVES:
        return f"survives {counted(result.seeds, 'seed')}: {kind}"
    if result.outcome == trial.NO_VERDICT:
        return f"no verdict: {result.by}"
    is_violation = result.by in ("RefinementViolation", "ContractViolation", "Stuck")
    return "diverges: " + ("breaks a rule, or gets stuck" if is_violation else "raises an error")


def _save(results: dict[str, Result]) -> None:
    lines = [f'"{name}": {json.dumps(asdict(result))}' for name, result in results.items()]
    unfinished = RESULTS.with_suffix(".part")
    unfinished.write_text("{\n" + ",\n".join(lines) + "\n}\n", encoding="utf-8")
    unfinished.replace(RESULTS)


def measure(
    results: dict[str, Result], size: int, seed: int, most_seeds: int, again: bool = False
) -> dict[str, Result]:
    """Make the trials that are missing, and save each at once. Returns the sample's results."""
    from benchmarks.mutation.sample import shuffled  # noqa: PLC0415  # needs the extra

    files = sorted((ROOT / "impl" / "raft").glob("*.py"))
    unchanged = trial.run(files[0].name, files[0].read_text(encoding="utf-8"), range(_FIRST_SEEDS))
    if unchanged.outcome != trial.SURVIVES:
        raise BenchmarkError("the unchanged code fails; see ionian refine impl raft")
    mutants = shuffled(files, seed)
    print(f"a sample of {size} from {len(mutants):,} mutants", flush=True)
    sample = {}
    for mutant in mutants[:size]:
        place = f"{mutant.file.stem}.{mutant.function}"
        sample[mutant.name] = results.get(mutant.name) or Result(place, mutant.change())
    stored = results if sample.keys() <= results.keys() else sample
    survived = {name for name, r in sample.items() if r.outcome == trial.SURVIVES and r.seeds}
    for seeds, anew in ((_FIRST_SEEDS, again), (most_seeds, False)):
        for mutant in mutants[:size]:
            result = sample[mutant.name]
            if anew:
                result.outcome, result.seeds = trial.SURVIVES, 0
            harmless = read_classes().get(mutant.name, "not labelled") not in HARMFUL
            if result.outcome != trial.SURVIVES or result.seeds >= seeds:
                continue
            if result.seeds and harmless:
                continue
            tried = trial.run(mutant.file.name, mutant.source(), range(result.seeds, seeds))
            result.outcome, result.seeds, result.by = tried
            if again and mutant.name in survived and result.outcome == trial.DIVERGES:
                result.missed_at_first = True
            print(mutant.name, result.place, result.outcome, result.by, flush=True)
            _save(stored)
    return sample


def main() -> int:
    """The command line."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--size", type=int, default=200, help="the number of mutants")
    parser.add_argument("--seed", type=int, default=0, help="of the sample")
    parser.add_argument("--seeds", type=int, default=SEEDS, help="at most this many for a mutant")
    parser.add_argument("--again", action="store_true", help="repeat the stored trials")
    parser.add_argument("--retry", nargs="+", default=[], metavar="NAME", help="after a fix")
    asked = parser.parse_args()
    if find_spec("mutmut") is None:
        parser.error('mutmut is missing; run pip install -e ".[mutation]"')
    results = read_results()
    for name in asked.retry:
        if name not in results:
            parser.error(f"--retry {name}: {RESULTS.name} has no such mutant")
        results[name] = Result(results[name].place, results[name].change, missed_at_first=True)
    try:
        sample = measure(results, asked.size, asked.seed, asked.seeds, asked.again)
        text = section(sample, read_classes())
    except BenchmarkError as error:
        parser.error(str(error))
    print(text)
    return 0


if __name__ == "__main__":
    sys.exit(main())
