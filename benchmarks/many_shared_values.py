"""`python -m benchmarks.many_shared_values RELEASE [ROW ...]`: the boxes of `durable-raft`.

A crash takes messages back in that spec, so most of its sets are shared variables, and nearly each
box has a shared value of its own. RELEASE is another checkout. Each command has two workers and an
empty cache. The row `violation` of `workers.py` has the related target for a search by rounds.
"""

from __future__ import annotations

import argparse
import json
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from benchmarks.against_release import Run
from benchmarks.page import ROOT, BenchmarkError, Row, print_targets, target
from benchmarks.workers import measure

WHOLE = {
    "one-term": ("check durable-raft --nodes 3 --terms 1", 0.35),
    "raft": ("check raft", 1),
    "5/5/3": ("check raft --nodes 5 --terms 5 --index 3", 1),
    "plain-boxes": ("check raft --terms 3 --index 2 --no-rounds", 1),
}
"""Each command, with the most time that it may take, as a part of the release's."""
UNFINISHED = "check durable-raft --nodes 3"


def _whole(words: str, most: float, release: Path) -> list[Row]:
    new, old = (measure(f"{words} --workers 2", checkout) for checkout in (ROOT, release))
    ratio = new.seconds / old.seconds
    found = f"{ratio:.2f} ({new}; release {old})"
    return target(f"`{words}`", [(f"wall time, at most {most:g}", found, ratio <= most)])


def _boxes_within(seconds: float, checkout: Path) -> Run:
    """The figures of one search. With rounds, a release may abandon its boxes and begin again."""
    with tempfile.TemporaryDirectory() as folder:
        report = Path(folder, "report.json")
        options = f"--no-rounds --workers 2 --max-time {seconds} --json {report}"
        measure(f"{UNFINISHED} {options}", checkout, status=3)
        found = json.loads(report.read_text(encoding="utf-8"))
    if not (found["boxes"] and found["distinct_states"]):
        raise BenchmarkError(f"{checkout} has no boxes after {seconds:g} s; raise --seconds")
    return Run(found["seconds"], found["distinct_states"], found["memory"])


def _unfinished(seconds: float, release: Path) -> list[Row]:
    runs = [_boxes_within(seconds, checkout) for checkout in (ROOT, release)]
    rate, old_rate = (run.states / run.seconds for run in runs)
    size, old_size = (run.memory / run.states for run in runs)
    rates = f"{rate / old_rate:.2f} ({rate:,.0f}; release {old_rate:,.0f})"
    sizes = f"{size / old_size:.2f} ({size:,.0f}; release {old_size:,.0f})"
    measured = [
        ("boxes a second, at least 3", rates, rate >= 3 * old_rate),
        ("bytes for each box, at most 0.5", sizes, size <= old_size / 2),
    ]
    return target(f"`{UNFINISHED}`", measured)


def main(arguments: Sequence[str] | None = None) -> int:
    """Read the command line."""
    names = ["two-terms", *WHOLE]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("release", type=Path)
    parser.add_argument("rows", nargs="*", default=names, help=f"some of {', '.join(names)}")
    parser.add_argument("--seconds", type=float, default=60, help="the time limit of two-terms")
    asked = parser.parse_args(arguments)
    if unknown := set(asked.rows).difference(names):
        parser.error(f"unknown row `{min(unknown)}`; the rows are {', '.join(names)}")
    release = asked.release.resolve()
    for name in asked.rows:
        if name in WHOLE:
            print_targets(_whole(*WHOLE[name], release))
        else:
            print_targets(_unfinished(asked.seconds, release))
    return 0


if __name__ == "__main__":
    sys.exit(main())
