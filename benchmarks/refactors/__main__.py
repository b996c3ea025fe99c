"""`python -m benchmarks.refactors CHECKOUT`: the proof of Raft and `--against`, beside 5bfc5f04.

Each command runs from start to exit, and the releases take turns. The proof and the first edit
begin with an empty cache. Each later edit replaces the one before it, and keeps the cache. So the
first edit runs whenever a later one is selected.
"""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from benchmarks.code_proofs import Run, run_command
from benchmarks.edit_loop import copy_packages
from benchmarks.page import ROOT, BenchmarkError
from benchmarks.refactors.edits import EDITS

_PROOF, _FIRST = "proof", "quorum"
_TARGETS = {_PROOF: 0.55, **dict.fromkeys(EDITS, 1.15), _FIRST: 0.6, "vote": 0.6}
"""For each row, the highest ratio of wall times that meets its target."""


def _repository(checkout: Path, folder: Path) -> Path:
    copy_packages(checkout, folder)
    (folder / ".gitignore").write_text("__pycache__\n", encoding="utf-8")
    git = ["git", "-c", "user.name=Benchmark", "-c", "user.email=benchmark@example.org"]
    without_hooks = os.environ | {"GIT_CONFIG_GLOBAL": os.devnull}
    for words in ("init --quiet --initial-branch=main", "add --all", "commit --quiet -m Start"):
        subprocess.run([*git, *words.split()], cwd=folder, env=without_hooks, check=True)
    return folder


def _measure(row: str, code: Path, is_quick: bool) -> Run:
    cache = code.parent / ("cache of the proof" if row == _PROOF else "cache")
    cache.mkdir(exist_ok=True)
    core = "paxos --nodes 1" if is_quick else "raft"
    if row == _PROOF:
        return run_command(f"prove impl {core}", code, cache, code)
    seeds = "--seeds 1" if is_quick else ""
    # An edit that loses the proof would look fast.
    command = f"refine impl {core} --against HEAD --keep-proof {seeds}"
    with EDITS[row].applied(code):
        return run_command(command, code, cache, code)


def _compared(ours: Run, theirs: Run, target: float) -> str:
    ratio = ours.seconds / theirs.seconds
    verdict = "met" if ratio <= target else "missed"
    times = f"{ours.seconds:.0f} s beside {theirs.seconds:.0f} s, {ratio:.2f} times"
    used = f"{ours.processor_seconds:.0f} beside {theirs.processor_seconds:.0f} processor seconds"
    return f"{times} (target {target:g}, {verdict}); {used}"


def main(arguments: Sequence[str] | None = None) -> int:
    """Measure, and print the ratios. Returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path, metavar="CHECKOUT")
    parser.add_argument("--rows", nargs="+", choices=_TARGETS, default=list(_TARGETS))
    parser.add_argument("--quick", action="store_true", help="check Paxos, to test this program")
    asked = parser.parse_args(arguments)
    if not (asked.checkout / "spec" / "raft.py").is_file():
        fix = "try `git worktree add DIR 5bfc5f04`"
        parser.error(f"{asked.checkout} is not a checkout of Ionian; {fix}")
    rows = {*asked.rows, _FIRST} if EDITS.keys() & asked.rows else {*asked.rows}
    status = 0
    with tempfile.TemporaryDirectory() as folder:
        new = _repository(ROOT, Path(folder, "new", "code"))
        old = _repository(asked.checkout, Path(folder, "old", "code"))
        for row in [each for each in _TARGETS if each in rows]:
            try:
                ours, theirs = (_measure(row, code, asked.quick) for code in (new, old))
                print(f"{row}: {_compared(ours, theirs, _TARGETS[row])}", flush=True)
            except BenchmarkError as error:
                print(f"error: {row}: {error}", file=sys.stderr)
                status = 2
    return status


if __name__ == "__main__":
    sys.exit(main())
