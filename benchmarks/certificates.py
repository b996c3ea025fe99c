"""`python -m benchmarks.certificates CHECKOUT`: what certification adds to `ionian check`.

CHECKOUT is a folder with e79ec7dc, which certifies nothing. Each command runs from start to exit
on all cores: first with an empty cache, and later with the machine code of two earlier runs.
"""

from __future__ import annotations

import argparse
import sys
import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from benchmarks.against_release import Ratio, Run
from benchmarks.code_proofs import run_command
from benchmarks.page import ROOT, print_targets, table


@dataclass(frozen=True)
class Target:
    """Some checks, and the greatest ratio of their times."""

    specs: tuple[str, ...]
    most: float


_VARIANTS = ("pre_vote", "transfer", "flexible_raft")
ROWS = {
    "shipped": Target(("raft", "deployed-raft", "any-raft", "durable-raft"), 1.5),
    "large": Target(("raft --terms 3 --index 3", "raft --nodes 5"), 2),
    "largest": Target(("raft --terms 4",), 2),
    "variants": Target(tuple(f"tests/data/variants/{name}.py" for name in _VARIANTS), 2),
}


def _runs(words: str, checkout: Path) -> dict[str, Run]:
    with tempfile.TemporaryDirectory() as cache:
        cold, _, warm = (run_command(f"check {words}", checkout, Path(cache)) for _ in range(3))
    return {
        "cold": Run(cold.seconds, memory=cold.memory),
        "warm": Run(warm.seconds, memory=warm.memory),
    }


def _ratios(target: Target, checkout: Path, certify: bool) -> Iterator[Ratio]:
    for spec in target.specs:
        words = spec if certify else f"{spec} --no-certify"
        ours, theirs = _runs(words, ROOT), _runs(spec, checkout)
        most = target.most if certify else 1.1  # random walks may take a tenth
        for cache, old in theirs.items():
            beside = f"e79ec7dc, {old.memory / 1e6:,.0f} MB"
            yield Ratio(f"{words}, {cache}", ours[cache], beside, old, most, 2 * old.memory)


def main(arguments: Sequence[str] | None = None) -> int:
    """Print the ratios and their targets."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path, metavar="CHECKOUT")
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=list(ROWS))
    parser.add_argument("--certify", action=argparse.BooleanOptionalAction, default=True)
    asked = parser.parse_args(arguments)
    checkout = asked.checkout.resolve()
    if not (checkout / "ionian" / "__main__.py").is_file():
        parser.error(f"{checkout} is not a checkout of Ionian; try `git worktree add DIR e79ec7dc`")
    ratios = [r for row in asked.rows for r in _ratios(ROWS[row], checkout, asked.certify)]
    header = ["work", "states", "memory", "s", "beside", "ratio"]
    print(table(header, (ratio.row for ratio in ratios)), end="\n\n")
    print_targets(ratio.target for ratio in ratios)
    return 0


if __name__ == "__main__":
    sys.exit(main())
