"""`python -m benchmarks.edit_loop CHECKOUT`: checks and proofs beside another release.

Each command runs from start to exit, with an empty cache. `check raft` then runs again, with that
cache, after an edit of one action. The releases take turns, so a busy machine slows both alike.
A figure is the median of `--repeat` runs. The targets are for a comparison with 0.13.0, and must be
met by the clock and in processor time.
"""

import argparse
import compileall
import shutil
import sys
import tempfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from benchmarks.code_proofs import Run, run_command
from benchmarks.page import ROOT, BenchmarkError
from ionian.folders import FOLDERS

_PACKAGES = (*FOLDERS, "ionian")
_STATEMENT = "        self.role[n] = Role.CANDIDATE\n"
"""A line of the action `timeout`. The edit repeats it, so the states stay the same."""
_CLOCKS: dict[str, Callable[[Run], float]] = {
    "clock": lambda run: run.seconds,
    "processor": lambda run: run.processor_seconds,
}


@dataclass(frozen=True)
class _Work:
    """A command, and the largest share of the other release's time that it may take."""

    command: str
    target: float
    repeats_after_edit: bool = False


WORK = {
    "default": _Work("check raft", 0.75, repeats_after_edit=True),
    "paxos": _Work("check paxos", 1.0),
    "prove": _Work("prove raft", 1.0),
    "figure-8": _Work("check raft --nodes 5 --terms 5 --index 3", 1.0),
}


def copy_packages(checkout: Path, folder: Path) -> Path:
    """The packages of a checkout, with their bytecode, in a folder where they may be edited."""

    def links(parent: str, _: list[str]) -> Sequence[str]:
        return _PACKAGES if Path(parent) == checkout / "ionian" else ()

    for name in _PACKAGES:
        if (checkout / name).is_dir():  # the other checkout may have fewer folders
            shutil.copytree(checkout / name, folder / name, ignore=links)
    compileall.compile_dir(folder, quiet=2)
    return folder


def _turn(work: _Work, code: Path) -> dict[str, Run]:
    """The runs of one release, by their circumstances."""
    with tempfile.TemporaryDirectory() as cache:
        runs = {"empty cache": run_command(work.command, code, Path(cache), code)}
        if work.repeats_after_edit:
            with _edited(code / "spec" / "raft.py"):
                runs["after an edit"] = run_command(work.command, code, Path(cache), code)
    return runs


@contextmanager
def _edited(spec: Path) -> Iterator[None]:
    original = spec.read_text(encoding="utf-8")
    if original.count(_STATEMENT) != 1:
        raise BenchmarkError(f"{spec} has changed; choose another edit")
    spec.write_text(original.replace(_STATEMENT, 2 * _STATEMENT), encoding="utf-8")
    try:
        yield
    finally:
        spec.write_text(original, encoding="utf-8")


def _compared(work: _Work, ours: Path, theirs: Path, repeat: int) -> Iterator[str]:
    new: list[dict[str, Run]] = []
    old: list[dict[str, Run]] = []
    for _ in range(repeat):
        new.append(_turn(work, ours))
        old.append(_turn(work, theirs))
    for when in new[0]:
        yield f"{work.command}, {when} (target: {work.target:.2f})"
        for name, seconds_of in _CLOCKS.items():
            own = median(seconds_of(turn[when]) for turn in new)
            other = median(seconds_of(turn[when]) for turn in old)
            ratio = own / other
            verdict = "met" if ratio <= work.target else "NOT MET"
            times = f"{own:.1f} s beside {other:.1f} s"
            yield f"  {name}: {times}, {ratio:.2f} times as long: {verdict}"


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
