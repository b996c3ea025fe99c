"""`python -m benchmarks.walks CHECKOUT`: what the walks beside a search find, and what they cost.

CHECKOUT is a folder with e79ec7dc, which has no such walks. Each command runs from start to exit
on all cores, with an empty cache.
"""

from __future__ import annotations

import argparse
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from benchmarks.against_release import Ratio, Release, median
from benchmarks.page import ROOT, Row, print_targets, target

_MAX_SECONDS, _MAX_COST = 120, 1.1


def _deep_violation(ours: Release, _: Release) -> list[Row]:
    words = f"benchmarks/deep_violation.py --max-time {2 * _MAX_SECONDS}"
    cache = tempfile.mkdtemp(dir=ours.folder)
    seconds = ours.command(words, status=1, IONIAN_CACHE_DIR=cache).seconds
    aim = f"a deep violation with five nodes: at most {_MAX_SECONDS} s"
    return target(aim, [("", f"{seconds:.0f} s", seconds <= _MAX_SECONDS)])


def _raft(ours: Release, _: Release) -> list[Row]:
    words = "raft --nodes 5 --no-certify"
    runs = ours.cold(words), ours.cold(f"{words} --no-walks")
    return [Ratio("Raft 5/2/2, beside --no-walks", runs[0], "", runs[1], _MAX_COST).target]


def _paxos(ours: Release, theirs: Release) -> list[Row]:
    words = "paxos --acceptors 5 --ballots 4"
    new, old = zip(*((ours.cold(words), theirs.cold(words)) for _ in range(3)), strict=True)
    return [Ratio("Paxos 5/4/2, beside e79ec7dc", median(new), "", median(old), _MAX_COST).target]


ROWS = {"deep": _deep_violation, "raft": _raft, "paxos": _paxos}


def main(arguments: Sequence[str] | None = None) -> int:
    """Print the targets, with their figures."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path, metavar="CHECKOUT")
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=list(ROWS))
    asked = parser.parse_args(arguments)
    checkout = asked.checkout.resolve()
    if not (checkout / "ionian" / "__main__.py").is_file():
        parser.error(f"{checkout} is not a checkout of Ionian; try `git worktree add DIR e79ec7dc`")
    with tempfile.TemporaryDirectory() as folder:
        ours, theirs = Release(ROOT, Path(folder)), Release(checkout, Path(folder))
        print_targets([line for row in asked.rows for line in ROWS[row](ours, theirs)])
    return 0


if __name__ == "__main__":
    sys.exit(main())
