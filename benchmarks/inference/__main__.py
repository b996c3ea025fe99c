"""`python -m benchmarks.inference [--write]`: time `ionian prove --suggest`."""

from __future__ import annotations

import os
import sys
from dataclasses import dataclass
from pathlib import Path

from benchmarks.page import PERFORMANCE, Row, call, conditions, publish, table

FOLDER = Path(__file__).parent
TEXTBOOK = {
    "lock_server": "LockServer",
    "toy_consensus": "ToyConsensus",
    "commit_with_crashes": "Commit",
}

_PAGE = """\
## Finding lemmas

`python -m benchmarks.inference`. {machine}

Processor seconds of `ionian prove SPEC --suggest`, the final proof included. No lemma is given.

{rows}
"""


@dataclass(frozen=True)
class Run:
    """One command: whether it ended in PROVED, the lemmas that it printed, and its seconds."""

    proved: bool
    lemmas: int
    seconds: float


def prove(spec: str, *options: str) -> Run:
    """Run `ionian prove` once."""
    before = os.times()
    output = call([sys.executable, "-m", "ionian", "prove", spec, *options], ends=(0, 3))
    after = os.times()
    seconds = after.children_user - before.children_user
    seconds += after.children_system - before.children_system
    found = Run("\nPROVED" in output, output.count("@lemma("), seconds)
    print(f"{Path(spec).name} {' '.join(options)}: {found}", flush=True)
    return found


def _span(numbers: list[float], form: str) -> str:
    low, high = format(min(numbers), form), format(max(numbers), form)
    return low if low == high else f"{low} to {high}"


def _row(what: str, runs: list[Run], note: str = "") -> Row:
    proved = f"{sum(run.proved for run in runs)} of {len(runs)}"
    seconds = _span([run.seconds for run in runs], ".1f")
    return what, proved, _span([run.lemmas for run in runs], "d"), seconds + note


def _textbook(names: list[str]) -> Row:
    runs, ratios = [], []
    for name in names:
        file = FOLDER / "textbook" / f"{name}.py"
        runs.append(prove(f"{file}:{TEXTBOOK[name]}", "--suggest"))
        ratios.append(runs[-1].seconds / prove(f"{file}:Proof", "--jobs", "1").seconds)
    note = f"; {_span(ratios, '.1f')} times the proof with given lemmas"
    return _row("[textbook specs](../benchmarks/inference/textbook)", runs, note)


def _page(quick: bool) -> tuple[str, bool]:
    rows = [_textbook(list(TEXTBOOK)[: 1 if quick else None])]
    if not quick:
        runs = [prove(str(file), "--suggest") for file in sorted(FOLDER.glob("protocols/*.py"))]
        rows.append(_row("[protocols of the field](../benchmarks/inference/protocols)", runs))
        rows.append(_row("`spec/paxos.py`", [prove("spec/paxos.py", "--suggest")]))
    header = ["specs", "proved", "lemmas", "s"]
    return _PAGE.format(machine=conditions(), rows=table(header, rows)), False


if __name__ == "__main__":
    sys.exit(publish(PERFORMANCE, _page))
