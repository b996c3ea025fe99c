"""`python -m benchmarks.spec_proofs CHECKOUT [SPEC ...]`: proofs of specs, with and without hints.

CHECKOUT is a folder with 5bfc5f04, as `git worktree add` makes one. All ratios are of wall time,
with an empty cache. The first spec is also proved without its hints.
"""

from __future__ import annotations

import argparse
import shutil
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from benchmarks.code_proofs import run_command
from benchmarks.page import ROOT, Row, print_targets

_SPECS = ("raft", "paxos", "multi-paxos", "deployed-raft", "durable-raft")
_PACKAGES = ("ionian", "spec", "impl", "model_check", "conformance", "proofs")
_MAX_SLOWDOWN_WITHOUT_HINTS = 20


def _seconds(spec: str, checkout: Path) -> float:
    with tempfile.TemporaryDirectory() as cache:
        return run_command(f"prove {spec}", checkout, Path(cache), checkout).seconds


def _seconds_without_hints(spec: str) -> float:
    hints = shutil.ignore_patterns("*.hints.json")
    with tempfile.TemporaryDirectory() as folder:
        for package in _PACKAGES:
            shutil.copytree(ROOT / package, Path(folder, package), ignore=hints)
        return _seconds(spec, Path(folder))


def _row(aim: str, most: float, ours: float, other: float) -> Row:
    figure = f"{ours / other:.2f} ({ours:.1f} s and {other:.1f} s)"
    return [f"{aim}: at most {most}", figure, "met" if ours <= most * other else "**not met**"]


def measure(checkout: Path, specs: Sequence[str]) -> None:
    """Print each target with its ratio."""
    rows = []
    for spec in specs:
        ours = _seconds(spec, ROOT)
        rows.append(_row(f"`prove {spec}`, beside 5bfc5f04", 1, ours, _seconds(spec, checkout)))
        if spec == specs[0]:
            aim = f"`prove {spec}` without hints, beside with them"
            rows.append(_row(aim, _MAX_SLOWDOWN_WITHOUT_HINTS, _seconds_without_hints(spec), ours))
    print_targets(rows)


def main(arguments: Sequence[str] | None = None) -> int:
    """Read the command line."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path, metavar="CHECKOUT")
    parser.add_argument("specs", nargs="*", metavar="SPEC", default=_SPECS)
    asked = parser.parse_args(arguments)
    checkout = asked.checkout.resolve()
    if not (checkout / "ionian" / "__main__.py").is_file():
        parser.error(f"{checkout} is not a checkout of Ionian; try `git worktree add DIR 5bfc5f04`")
    measure(checkout, asked.specs)
    return 0


if __name__ == "__main__":
    sys.exit(main())
