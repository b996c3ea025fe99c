"""`python -m benchmarks.rounds RELEASE [--quick]`: large scopes of Raft, beside a release.

Each command runs once, certified, with an empty cache. RELEASE is a checkout, and T its time for
`ionian check raft --terms 4`.
"""

from __future__ import annotations

import argparse
import sys
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from benchmarks.code_proofs import Run, run_command
from benchmarks.page import ROOT, Row, table, target

_FIGURE_8 = "--without commit-only-entries-of-the-current-term"


@dataclass(frozen=True)
class _Target:
    words: str
    multiple: float
    gigabytes: float = 4
    status: int = 0


_OF_T = (
    _Target("check raft --terms 4", 0.6),
    _Target("check raft --nodes 5 --terms 4", 1, 1),
    _Target("check raft --nodes 7 --terms 3", 1, 1),
    _Target(f"check raft --nodes 5 --terms 4 {_FIGURE_8}", 3, status=1),
    _Target("check raft --nodes 5 --terms 5 --index 3", 5, 2),
    _Target("check raft --nodes 7 --terms 5 --index 3", 20),
)
_NO_SLOWER = (
    "check raft",
    "break raft",
    "check paxos --acceptors 5 --ballots 4",
    "check durable-raft",
)


def _cold(words: str, checkout: Path, status: int = 0) -> Run:
    with tempfile.TemporaryDirectory() as cache:
        return run_command(words, checkout, Path(cache), checkout, status)


def _rows(wanted: _Target, beside: Run, name: str) -> list[Row]:
    run = _cold(wanted.words, ROOT, wanted.status)
    ratio, memory = run.seconds / beside.seconds, run.memory / 1e9
    found = f"{ratio:.2f} {name}; {run.seconds:.1f} s, {run.processor_seconds:.1f} processor s"
    is_met = ratio <= wanted.multiple and memory <= wanted.gigabytes
    aim = f"`ionian {wanted.words}`: {wanted.multiple:g} {name}"
    return target(aim, [("", f"{found}, {run.memory / 1e6:,.0f} MB", is_met)])


def main(arguments: Sequence[str] | None = None) -> int:
    """Read the command line."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("release", type=Path)
    parser.add_argument("--quick", action="store_true", help="leave out the two largest scopes")
    asked = parser.parse_args(arguments)
    release = asked.release.resolve()
    unit = _cold(_OF_T[0].words, release)
    rows: list[Row] = []
    for each in _OF_T[: -2 if asked.quick else None]:
        rows += _rows(each, unit, "T")
    for words in _NO_SLOWER:
        rows += _rows(_Target(words, 1), _cold(words, release), "of the release's time")
    print(f"T = {unit.seconds:.1f} s\n\n{table(['target', 'found', ''], rows)}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
