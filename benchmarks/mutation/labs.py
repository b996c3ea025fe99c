"""Grades each mutant of correct solutions of a lab, and prints the survivors without a reason.

A mutant gets the last stage before the proof, which demands all that the earlier ones do.
Each result is saved at once in build/mutation, and the next call continues from there.
"""

import argparse
import gc
import json
import sys
import tempfile
import tomllib
from importlib.util import find_spec
from pathlib import Path
from random import Random
from unittest.mock import patch

from benchmarks.mutation.lab_mutants import mutants_of
from benchmarks.page import ROOT, table
from ionian.conformance.campaign import Campaign
from ionian.conformance.labs.grading import loaded, run_stage
from ionian.conformance.labs.solution import Solution
from ionian.conformance.labs.stages import FIGURE_8, LEARNER, SKELETONS
from ionian.errors import IonianError
from ionian.platforms.files import write_file
from ionian.platforms.garbage import rare_collections
from tests.conformance.labs.lab_files import SOLUTIONS, write

_LAST_STAGES = {"raft": FIGURE_8, "paxos": LEARNER}
_RESULTS = ROOT / "build" / "mutation" / "labs"


def reasons_for(solution: str) -> dict[str, str]:
    """Why each survivor is safe and live."""
    text = Path(__file__).with_name("lab_survivors.toml").read_text(encoding="utf-8")
    return tomllib.loads(text).get(solution, {})


@rare_collections()
def survives(lab: str, source: str) -> bool:
    """Whether the grader passes a file."""
    with tempfile.TemporaryDirectory() as folder, patch.object(Campaign, "shorten_failure"):
        file = Path(folder, f"my_{lab}.py")
        file.write_text(source, encoding="utf-8")
        try:
            with loaded(solution := Solution(file), _LAST_STAGES[lab]):
                campaign = run_stage(solution, _LAST_STAGES[lab], 0)
        except IonianError:
            return False
    if campaign.stopped:
        raise KeyboardInterrupt
    return bool(campaign)


def _measure(lab: str, file: Path, again: bool) -> dict[str, bool]:
    if not survives(lab, file.read_text(encoding="utf-8")):
        sys.exit(f"{file} fails without a mutation")
    _RESULTS.mkdir(parents=True, exist_ok=True)
    saved = _RESULTS / f"{file.stem}.json"
    results = json.loads(saved.read_bytes()) if saved.exists() and not again else {}
    mutants, reasons = mutants_of(file, ROOT / SKELETONS[lab]), reasons_for(file.stem)
    # In a random order, the results so far are a fair sample.
    for number, (name, source) in enumerate(Random(0).sample([*mutants.items()], len(mutants)), 1):
        if name not in results or (results[name] and name not in reasons):
            results[name] = survives(lab, source)
            write_file(saved, json.dumps(results, indent=0))
        if results[name] and name not in reasons:
            print(f"{file.stem}, {number} of {len(mutants)}, survives: {name}", flush=True)
    return {name: results[name] for name in mutants}


def main() -> int:
    """The command line. The status is 1 if a survivor has no reason."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("lab", choices=[*SOLUTIONS])
    parser.add_argument("files", nargs="*", type=Path, help="by default, the tests' solutions")
    parser.add_argument("--again", action="store_true", help="repeat the saved trials")
    asked = parser.parse_args()
    if find_spec("mutmut") is None:
        parser.error('mutmut is missing; run pip install -e ".[mutation]"')
    gc.freeze()  # or each trial would end with a search of all modules for garbage
    rows, status = [], 0
    with tempfile.TemporaryDirectory() as folder:
        shipped = [
            write(Path(folder), asked.lab, handlers=name).rename(Path(folder, f"{name}.py"))
            for name in SOLUTIONS[asked.lab]
        ]
        for file in asked.files or shipped:
            results = _measure(asked.lab, file, asked.again)
            survivors = {name for name in results if results[name]}
            unexplained = survivors - reasons_for(file.stem).keys()
            rows.append(
                (file.stem, *(str(len(each)) for each in (results, survivors, unexplained)))
            )
            status |= bool(unexplained)
    print(table(["solution", "mutants", "survivors", "without a reason"], rows))
    return status


if __name__ == "__main__":
    sys.exit(main())
