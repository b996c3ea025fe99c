"""`python -m benchmarks.mutation.scopes raft`: does a plain check refute each unsafe mutant?

Each mutant replaces the spec in a copy of Ionian, as a user's edit would, and gets the command
`ionian check`. One that has no proof and no run also gets `--thorough`. A violation there is a
*miss* of the plain check, and the goal is to have none. The others are listed, to be read.

The mutants are shuffled, so the first N are a fair sample. Each result is saved in
`build/mutation`, and the next run continues from there.
"""

import argparse
import hashlib
import json
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from pathlib import Path
from typing import Any

from benchmarks.mutation.spec_mutants import SpecMutant, mutants_of
from benchmarks.page import ROOT, BenchmarkError, table
from ionian.folders import FOLDERS
from ionian.model_check.recovery.result import STUCK
from ionian.platforms.files import write_file
from ionian.version import __version__


class Fate(StrEnum):
    """What the plain check says about a mutant."""

    REJECTED = "an error of the spec"
    SEARCHED = "VIOLATED in a listed scope"
    WALKED = "VIOLATED by walks, after the proof broke"
    VACUOUS = "INCONCLUSIVE, because it has lost a witness"
    STUCK = "VIOLATED or INCONCLUSIVE, because it does not recover"
    PROVED = "PROVED"
    UNPROVED = "INCONCLUSIVE, because the proof breaks"
    MISSED = "missed: the same, but VIOLATED with --thorough"
    PASSED = "missed: status 0 without a proof"


_MISSES = (Fate.MISSED, Fate.PASSED)


@dataclass(frozen=True)
class Finding:
    """The fate of a mutant, with the scope that refutes it, or the obstacle to its proof."""

    fate: Fate
    detail: str = ""


def finding_for(mutant: SpecMutant, spec: str, seconds: float) -> Finding:
    """Check a mutant of a shipped spec. `seconds` limits each scope of `--thorough`."""
    with tempfile.TemporaryDirectory() as folder:
        # A copy of `spec/` alone would count as the user's own, whose proof is retried for longer.
        for name in ("ionian", *FOLDERS):
            shutil.copytree(ROOT / name, Path(folder, name))
        Path(folder, "spec", f"{spec}.py").write_text(mutant.source, encoding="utf-8")
        found = _checked(folder, spec)
        if found is None:
            return Finding(Fate.REJECTED)
        if found.get("property") == STUCK:
            return Finding(Fate.STUCK, found["recovery"][-1]["finding"])
        if found["verdict"] == "violated":
            fate = Fate.WALKED if found.get("walked_scopes") else Fate.SEARCHED
            return Finding(fate, _scope_of(found))
        if any(map(_is_lost_witness, found["caveats"])):
            return Finding(Fate.VACUOUS)
        if found["verdict"] == "holds":
            return Finding(Fate.PROVED if found["proof"]["verdict"] == "proved" else Fate.PASSED)
        if not found["lost_proofs"]:
            raise BenchmarkError(f"{mutant.name} has no row for this: {found['objection']}")
        only_searches = ("--no-proof", "--no-recovery")
        more = _checked(folder, spec, "--thorough", *only_searches, "--max-time", str(seconds))
    if more is None or more["verdict"] == "violated":
        return Finding(Fate.MISSED, _scope_of(more["rungs"][-1]) if more else Fate.REJECTED)
    return Finding(Fate.UNPROVED, found["proof"]["open"] or found["proof"]["refusal"])


def _is_lost_witness(caveat: dict[str, Any]) -> bool:
    return (caveat["kind"], caveat["effect"]) == ("never_reached", "not_green")


def _checked(folder: str, *arguments: str) -> dict[str, Any] | None:
    """The JSON of a check; None for an error of the spec. Python prefers the folder's Ionian."""
    command = [sys.executable, "-m", "ionian", "check", *arguments]
    # A certificate changes no verdict, and the lemmas along a run are only for its reader.
    command += ["--no-certify", "--no-broken-lemmas", "--json", "-"]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode == 2:
        return None
    if done.returncode not in (0, 1, 3):
        raise BenchmarkError(f"the check ended with status {done.returncode}: {done.stderr}")
    found: dict[str, Any] = json.loads(done.stdout)
    return found


def _scope_of(result: dict[str, Any]) -> str:
    return ", ".join(f"{name}={size}" for name, size in result["scope"].items())


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def findings_for(
    mutants: Sequence[SpecMutant], spec: str, seconds: float, saved: Path
) -> dict[str, Finding]:
    """The finding for each mutant by its name, up to Ctrl-C. Saved ones are not sought again."""
    known = json.loads(saved.read_text(encoding="utf-8")) if saved.exists() else {}
    found = {}
    try:
        for mutant in mutants:
            # The source has the scope list, so another list begins a new run.
            key = _digest(f"{__version__} {seconds} {mutant.source}")
            if key not in known:
                known[key] = vars(finding_for(mutant, spec, seconds))
                write_file(saved, json.dumps(known, indent=1))
                print(f"{mutant.name}: {known[key]['fate']}", file=sys.stderr, flush=True)
            found[mutant.name] = Finding(Fate(known[key]["fate"]), known[key]["detail"])
    except KeyboardInterrupt:
        print("interrupted; the next run continues here", file=sys.stderr)
    return found


def summary(found: dict[str, Finding], total: int) -> str:
    """The mutants by their fate, the scopes that have decided, and each to be read."""
    fates = Counter(finding.fate for finding in found.values())
    rows = [(fate.value, str(fates[fate])) for fate in Fate]
    lines = [table([f"{len(found)} of {total} mutants", "number"], rows)]
    refuted = (each for each in found.values() if each.fate in (Fate.SEARCHED, Fate.WALKED))
    scopes = Counter(each.detail for each in refuted)
    lines += [f"refuted in {scope}: {count}" for scope, count in scopes.most_common()]
    for name, each in found.items():
        if each.fate in (Fate.STUCK, Fate.UNPROVED, *_MISSES):
            lines.append(f"{each.fate.name.lower()}: {name} ({each.detail})")
    return "\n".join(lines)


def main(arguments: Sequence[str] | None = None) -> int:
    """The command line. The status is 1 if the plain check has missed a mutant."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("spec", choices=["raft", "paxos"])
    parser.add_argument("--mutants", type=int, metavar="N", help="only the first N")
    parser.add_argument("--seconds", type=float, default=10.0, help="for each scope of --thorough")
    parser.add_argument("--folder", type=Path, default=ROOT / "build" / "mutation")
    asked = parser.parse_args(arguments)
    mutants = mutants_of(ROOT / "spec" / f"{asked.spec}.py")
    mutants.sort(key=lambda each: _digest(each.name))
    asked.folder.mkdir(parents=True, exist_ok=True)
    saved = asked.folder / f"checks-{asked.spec}.json"
    found = findings_for(mutants[: asked.mutants], asked.spec, asked.seconds, saved)
    print(summary(found, len(mutants)))
    return int(any(finding.fate in _MISSES for finding in found.values()))


if __name__ == "__main__":
    sys.exit(main())
