"""`python -m benchmarks.quick_test CHECKOUT`: `refine impl raft` after an edit, beside 0.11.0.

Each command runs once from start to exit, on all cores and with an empty cache.
"""

import argparse
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

from benchmarks.code_proofs import Run, run_command
from benchmarks.edit_loop import copy_packages
from benchmarks.page import ROOT, BenchmarkError

_COMPARISON = "self.term(first + position) != terms[position]"
"""The test in `Log.conflict`, which each row replaces."""
_CORRECT = "terms[position] != self.term(position + first)"
_WRONG = _COMPARISON.replace("!=", "<")
_TEST, _AGAINST = "refine impl raft", "refine impl raft --against HEAD"


class Work(NamedTuple):
    """A command, and the highest ratio of processor times that meets its target, if it has one."""

    command: str
    target: float | None = None
    edit: str = _CORRECT


WORK = {
    "quick": Work(f"{_TEST} --quick", 1.25),
    "quick-against": Work(f"{_AGAINST} --quick"),
    "report": Work(_TEST, edit=_WRONG),
    "full": Work(_TEST, 1.1),
    "full-against": Work(_AGAINST),
    "proof": Work("prove impl raft"),
}


def _measured(checkout: Path, command: str, edit: str) -> Run:
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryDirectory() as empty:
        code = copy_packages(checkout, Path(folder))
        git = ["git", "-c", "user.name=Benchmark", "-c", "user.email=benchmark@example.org"]
        for words in ("init", "add *.py", "commit --message=Base"):
            subprocess.run([*git, *words.split()], cwd=code, check=True, capture_output=True)
        file = code / "impl" / "raft" / "log.py"
        source = file.read_text(encoding="utf-8")
        if source.count(_COMPARISON) != 1:
            raise BenchmarkError(f"Log.conflict has changed in {checkout}; choose another edit")
        file.write_text(source.replace(_COMPARISON, edit), encoding="utf-8")
        return run_command(command, code, Path(empty), code, status=int(edit == _WRONG))


def _row(work: Work, checkout: Path) -> str:
    new, old = (_measured(each, work.command, work.edit) for each in (ROOT, checkout))
    ratio = new.processor_seconds / old.processor_seconds
    wall = f"{new.seconds:.1f} s beside {old.seconds:.1f} s"
    processor = f"processor {new.processor_seconds:.1f} s beside {old.processor_seconds:.1f} s"
    row = f"{wall}; {processor}, {ratio:.2f} times"
    if work.target is None:
        return row
    return f"{row} (target {work.target:g}, {'met' if ratio <= work.target else 'missed'})"


def main() -> int:
    """The command line."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path, metavar="CHECKOUT")
    parser.add_argument("--rows", nargs="+", choices=WORK, default=list(WORK))
    asked = parser.parse_args()
    if not (asked.checkout / "impl" / "raft").is_dir():
        fix = "try `git worktree add DIR a765f0b5`"
        parser.error(f"{asked.checkout} is not a checkout of Ionian; {fix}")
    try:
        for name in asked.rows:
            print(f"{name}: {_row(WORK[name], asked.checkout)}", flush=True)
    except BenchmarkError as error:
        parser.error(str(error))
    return 0


if __name__ == "__main__":
    sys.exit(main())
