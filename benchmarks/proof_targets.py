"""`python -m benchmarks.proof_targets CHECKOUT`: the proofs beside 178ef6a1, and a single call.

CHECKOUT is a folder with 178ef6a1, as `git worktree add` makes one. All ratios are of processor
time. `--quick` runs only the proofs of Paxos and of one node, to see that the program works.
"""

from __future__ import annotations

import argparse
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from benchmarks.code_proofs import Run, after_a_change, ratio_of, run_command
from benchmarks.page import ROOT, print_targets

_SPECS = ("raft", "deployed-raft", "durable-raft")
_SIMPLE_CALL = "report_snapshot"
_PARTLY_PROVED = 3
"""The exit status of `--call`."""


def _without_a_cache(words: str, checkout: Path) -> Run:
    with tempfile.TemporaryDirectory() as cache:
        return run_command(words, checkout, Path(cache), checkout)


def measure(checkout: Path, quick: bool) -> None:
    """Print each target with its ratio."""
    nodes = " --nodes 1" if quick else ""
    whole = f"prove impl raft{nodes}"
    commands = [whole, *[f"prove {spec}" for spec in (["paxos"] if quick else _SPECS)]]
    rows, ours = [], {}
    for words in commands:
        ours[words], before = (_without_a_cache(words, each) for each in (ROOT, checkout))
        rows += ratio_of(f"`{words}`, beside 178ef6a1", 1, ours[words], before)
    with tempfile.TemporaryDirectory() as cache:
        options = f"{nodes} --call {_SIMPLE_CALL}"
        call = after_a_change(_SIMPLE_CALL, "core.py", Path(cache), options, ROOT, _PARTLY_PROVED)
    aim = f"`--call {_SIMPLE_CALL}` after an edit, beside the whole proof"
    print_targets(rows + ratio_of(aim, 0.1, call, ours[whole]))


def main(arguments: Sequence[str] | None = None) -> int:
    """Read the command line."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path, metavar="CHECKOUT")
    parser.add_argument("--quick", action="store_true")
    asked = parser.parse_args(arguments)
    checkout = asked.checkout.resolve()
    if not (checkout / "ionian" / "__main__.py").is_file():
        parser.error(f"{checkout} is not a checkout of Ionian; try `git worktree add DIR 178ef6a1`")
    measure(checkout, asked.quick)
    return 0


if __name__ == "__main__":
    sys.exit(main())
