"""`python -m benchmarks.mutation.scopes raft`: does a plain check refute every unsafe mutant?

Each mutant of the spec is searched in the scopes of a plain `ionian check`. If it survives, it is
searched in the other scopes of `--thorough`, and in the default scope with each size raised by one.
A violation there is a *miss* of the plain check, and the goal is to have none. These further
searches have a bounded effort, so a mutant stays *undecided* if one of them does not finish.

The searches are those of the command, but without certificates, because only violations count.
The mutants are shuffled, so the first N are a fair sample. Each result is saved in
`build/mutation`, and the next run continues from there.
"""

from __future__ import annotations

import argparse
import hashlib
import inspect
import json
import sys
import tempfile
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from pathlib import Path

from benchmarks.mutation.spec_mutants import SpecMutant, mutants_of
from benchmarks.page import ROOT, table
from ionian.model_check.checking.check import check
from ionian.model_check.checking.declared_scopes import node_sorts
from ionian.model_check.checking.default_check import MAX_SECONDS
from ionian.model_check.checking.vacuity import Witnesses
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.prepare.reduction.messages import is_eager_by_default
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.platforms.files import write_file
from ionian.spec.language import Protocol, Scope, SpecError


class Fate(StrEnum):
    """What the searches have shown about a mutant."""

    REJECTED = "an error of the spec"
    REFUTED = "refuted by the plain check"
    VACUOUS = "inconclusive, because it reaches no witness"
    MISSED = "missed: refuted only in another scope"
    UNDECIDED = "undecided: some search did not finish"
    SAFE = "safe in all scopes"


@dataclass(frozen=True)
class Finding:
    """The fate of a mutant, with the scope that refutes it, or those that did not finish."""

    fate: Fate
    scopes: Sequence[str] = ()


def plain_scopes(spec: type[Protocol]) -> list[Scope]:
    """The scopes of a plain check, in its order."""
    default = spec().scope
    return [default, *ScopeList.of(spec).further_scopes(default)]


def other_scopes(spec: type[Protocol]) -> list[Scope]:
    """The larger and the thorough scopes, except those within a plain one with the same nodes."""
    listed = ScopeList.of(spec)
    plain = plain_scopes(spec)
    nodes = node_sorts(spec)

    def is_new(scope: Scope) -> bool:
        alike = (each for each in plain if all(each.sizes[n] == scope.sizes[n] for n in nodes))
        return not any(listed.includes(each, scope) for each in alike)

    others = [*listed.one_size_larger(plain[0]), *(entry.scope for entry in listed.entries)]
    return list(filter(is_new, dict.fromkeys(others)))


def finding_for(mutant: SpecMutant, spec: type[Protocol], seconds: float) -> Finding:
    """Search a mutant until a scope refutes it. `seconds` bounds each of the other scopes."""
    plain = plain_scopes(spec)
    passed = list[Result]()
    unfinished = list[str]()
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, f"mutant_{_digest(mutant.source)}.py")
        file.write_text(mutant.source, encoding="utf-8")
        for scope in (*plain, *other_scopes(spec)):
            is_plain = scope in plain
            if not is_plain and Witnesses.of(passed).are_all_missed:
                return Finding(Fate.VACUOUS)
            try:
                edited = find_protocol(f"{file}:{spec.__name__}")
                result = _search(edited(scope), MAX_SECONDS if is_plain else seconds)
            except SpecError:
                return Finding(Fate.REJECTED if is_plain else Fate.MISSED, [str(scope)])
            if result.trace is not None:
                return Finding(Fate.REFUTED if is_plain else Fate.MISSED, [str(scope)])
            if result.stopped:
                unfinished.append(str(scope))
            elif is_plain:
                passed.append(result)
    return Finding(Fate.UNDECIDED if unfinished else Fate.SAFE, unfinished)


def _search(protocol: Protocol, seconds: float) -> Result:
    is_eager = is_eager_by_default(protocol)
    with effort.only((effort.limit(seconds),)):
        result = check(
            protocol,
            symmetry="symmetry" in protocol.default_reductions,
            boxes=is_eager,
            diagrams=False if is_eager else None,
            walks=True,
            certify=False,
            rule_evidence=False,
        )
    if result.stopped == "interrupted":
        raise KeyboardInterrupt
    return result


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def findings_for(
    mutants: Sequence[SpecMutant], spec: type[Protocol], seconds: float, saved: Path
) -> dict[str, Finding]:
    """The finding for each mutant by its name, up to Ctrl-C. Saved ones are not sought again."""
    known = json.loads(saved.read_text(encoding="utf-8")) if saved.exists() else {}
    found = {}
    try:
        for mutant in mutants:
            # The source has the scope list, so another list begins a new run.
            key = _digest(f"{seconds} {mutant.source}")
            if key not in known:
                known[key] = vars(finding_for(mutant, spec, seconds))
                write_file(saved, json.dumps(known, indent=1))
                print(f"{mutant.name}: {known[key]['fate']}", file=sys.stderr, flush=True)
            found[mutant.name] = Finding(Fate(known[key]["fate"]), known[key]["scopes"])
    except KeyboardInterrupt:
        print("interrupted; the next run continues here", file=sys.stderr)
    return found


def summary(found: dict[str, Finding], total: int) -> str:
    """The mutants by their fate, the scopes that have decided, and each miss."""
    fates = Counter(finding.fate for finding in found.values())
    rows = [(fate.value, str(fates[fate])) for fate in Fate]
    lines = [table([f"{len(found)} of {total} mutants", "number"], rows)]
    for fate, title in ((Fate.REFUTED, "first refuted in"), (Fate.UNDECIDED, "unfinished in")):
        scopes = Counter(s for each in found.values() if each.fate is fate for s in each.scopes)
        lines += [f"{title} {scope}: {count}" for scope, count in scopes.most_common()]
    missed = {name: each for name, each in found.items() if each.fate is Fate.MISSED}
    lines += [f"missed: {name}, in {each.scopes[0]}" for name, each in missed.items()]
    return "\n".join(lines)


def main(arguments: Sequence[str] | None = None) -> int:
    """The command line. The status is 1 if the plain check has missed a mutant."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("spec", choices=["raft", "paxos"])
    parser.add_argument("--mutants", type=int, metavar="N", help="only the first N")
    parser.add_argument("--seconds", type=float, default=2.0, help="nominal, for each other scope")
    parser.add_argument("--folder", type=Path, default=ROOT / "build" / "mutation")
    asked = parser.parse_args(arguments)
    spec = find_protocol(asked.spec)
    mutants = sorted(mutants_of(Path(inspect.getfile(spec))), key=lambda each: _digest(each.name))
    asked.folder.mkdir(parents=True, exist_ok=True)
    saved = asked.folder / f"scopes-{asked.spec}.json"
    found = findings_for(mutants[: asked.mutants], spec, asked.seconds, saved)
    print(summary(found, len(mutants)))
    return int(any(finding.fate is Fate.MISSED for finding in found.values()))


if __name__ == "__main__":
    sys.exit(main())
