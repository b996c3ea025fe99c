"""`python -m benchmarks.edit_loop CHECKOUT`: `ionian check raft` beside another release.

Each command runs from start to exit, first with an empty cache, and then after an edit of one
action. The releases take turns, so a busy machine slows both alike. A figure is the median
processor time of `--repeat` runs.
"""

import argparse
import compileall
import shutil
import sys
import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from benchmarks.code_proofs import Run, run_command
from benchmarks.page import ROOT, BenchmarkError
from ionian.folders import FOLDERS

_PACKAGES = (*FOLDERS, "ionian")
_STATEMENT = "        self.role[n] = Role.CANDIDATE\n"
"""A line of the action `timeout`. The edit repeats it, so the states stay the same."""
WORK = {
    "default": "check raft",
    "smallest-figure-8": "check raft --terms 4 --index 1",
    "figure-8": "check raft --nodes 5 --terms 5 --index 3",
}


@dataclass(frozen=True)
class _Turn:
    empty_cache: Run
    after_edit: Run


def copy_packages(checkout: Path, folder: Path) -> Path:
    """The packages of a checkout, with their bytecode, in a folder where they may be edited."""

    def links(parent: str, _: list[str]) -> Sequence[str]:
        return _PACKAGES if Path(parent) == checkout / "ionian" else ()

    for name in _PACKAGES:
        if (checkout / name).is_dir():  # the other checkout may have fewer folders
            shutil.copytree(checkout / name, folder / name, ignore=links)
    compileall.compile_dir(folder, quiet=2)
    return folder


def _turn(command: str, code: Path) -> _Turn:
    spec = code / "spec" / "raft.py"
    original = spec.read_text(encoding="utf-8")
    if original.count(_STATEMENT) != 1:
        raise BenchmarkError(f"{spec} has changed; choose another edit")
    with tempfile.TemporaryDirectory() as cache:
        empty_cache = run_command(command, code, Path(cache), code)
        spec.write_text(original.replace(_STATEMENT, 2 * _STATEMENT), encoding="utf-8")
        after_edit = run_command(command, code, Path(cache), code)
    spec.write_text(original, encoding="utf-8")
    return _Turn(empty_cache, after_edit)


def _compared(command: str, ours: Path, theirs: Path, repeat: int) -> Iterator[str]:
    new: list[_Turn] = []
    old: list[_Turn] = []
    for _ in range(repeat):
        new.append(_turn(command, ours))
        old.append(_turn(command, theirs))
    cold = _ratio([turn.empty_cache for turn in new], [turn.empty_cache for turn in old])
    yield f"{command}, empty cache: {cold}"
    warm = _ratio([turn.after_edit for turn in new], [turn.after_edit for turn in old])
    yield f"{command}, after an edit: {warm}"


def _ratio(new: list[Run], old: list[Run]) -> str:
    ours = median(run.processor_seconds for run in new)
    theirs = median(run.processor_seconds for run in old)
    return f"{ours:.1f} s beside {theirs:.1f} s, {ours / theirs:.2f} times as long"


def main(arguments: Sequence[str] | None = None) -> int:
    """Measure, and print the ratios. Returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path, metavar="CHECKOUT")
    parser.add_argument("--rows", nargs="+", choices=WORK, default=list(WORK))
    parser.add_argument("--repeat", type=int, choices=range(1, 10), default=3, metavar="N")
    asked = parser.parse_args(arguments)
    if not (asked.checkout / "spec" / "raft.py").is_file():
        fix = "try `git worktree add DIR REVISION`"
        parser.error(f"{asked.checkout} is not a checkout of Ionian; {fix}")
    with tempfile.TemporaryDirectory() as folder:
        ours = copy_packages(ROOT, Path(folder, "new"))
        theirs = copy_packages(asked.checkout, Path(folder, "old"))
        try:
            for name in asked.rows:
                for line in _compared(WORK[name], ours, theirs, asked.repeat):
                    print(line, flush=True)
        except BenchmarkError as error:
            print(f"error: {error}", file=sys.stderr)
            return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
