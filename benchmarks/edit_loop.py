"""`python -m benchmarks.edit_loop CHECKOUT`: checks and proofs beside another release.

Each command runs from start to exit, with an empty cache. `check raft` then runs again, with that
cache, after an edit of one action, and so does a Raft that gets stuck, until its run is shown. The
releases take turns, but the clock needs an idle machine. A figure is the median of `--repeat` runs.
The targets are for a comparison with 0.14.0 on two cores.

The row `chain` is a bound, not a measured time: no number of cores makes a check shorter than its
longest chain of jobs (`job_chain.py`). It is compared with the other release's main thread.
"""

import argparse
import compileall
import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from statistics import median

from benchmarks.code_proofs import run_command
from benchmarks.page import ROOT, BenchmarkError
from ionian.folders import FOLDERS

_PACKAGES = (*FOLDERS, "ionian")
_STATEMENT = "        self.role[n] = Role.CANDIDATE\n"
"""A line of the action `timeout`. The edit repeats it, so the states stay the same."""
_STUCK = ROOT / "tests" / "ordinary_edits" / "designs" / "raft_ignores_refusals.py"
_CHAIN = Path(__file__).with_name("job_chain.py")
_CORE_FOR_EACH_JOB = 8


def copy_packages(checkout: Path, folder: Path) -> Path:
    """The packages of a checkout, with their bytecode, in a folder where they may be edited."""

    def links(parent: str, _: list[str]) -> Sequence[str]:
        return _PACKAGES if Path(parent) == checkout / "ionian" else ()

    for name in _PACKAGES:
        if (checkout / name).is_dir():  # the other checkout may have fewer folders
            shutil.copytree(checkout / name, folder / name, ignore=links)
    compileall.compile_dir(folder, quiet=2)
    return folder


@dataclass(frozen=True)
class _Figure:
    """Some seconds, and the largest share of the other release's that they may be."""

    name: str
    seconds: float
    target: float | None = None


type _Row = Callable[[Path, Path], Iterator[_Figure]]
"""Measures the packages in a folder, given a folder for the cache."""


def _timed(command: str, when: str, target: float, code: Path, cache: Path) -> Iterator[_Figure]:
    run = run_command(command, code, cache, code)
    yield _Figure(f"{command}, {when}, clock", run.seconds, target)
    yield _Figure(f"{command}, {when}, processor", run.processor_seconds)


def _no_slower(command: str) -> _Row:
    return partial(_timed, command, "empty cache", 1.0)


def _edits(code: Path, cache: Path) -> Iterator[_Figure]:
    yield from _no_slower("check raft")(code, cache)
    with _edited(code / "spec" / "raft.py"):
        yield from _timed("check raft", "after an edit", 0.75, code, cache)
    yield _Figure("a stuck run is first shown, clock", _until_stuck(code, cache), 0.5)


def _chains(code: Path, cache: Path) -> Iterator[_Figure]:
    yield _Figure("longest chain, empty cache, bound", _chain(code, cache), 0.5)
    with _edited(code / "spec" / "raft.py"):
        yield _Figure("longest chain, after an edit, bound", _chain(code, cache), 0.5)


ROWS: dict[str, _Row] = {
    "default": _edits,
    "chain": _chains,
    "paxos": _no_slower("check paxos"),
    "prove": _no_slower("prove raft"),
    "figure-8": _no_slower("check raft --nodes 5 --terms 5 --index 3"),
}


def _python(arguments: Sequence[str | Path], code: Path, cache: Path) -> subprocess.Popen[str]:
    return subprocess.Popen(
        [sys.executable, *arguments],
        cwd=code,
        env=os.environ | {"PYTHONPATH": str(code), "IONIAN_CACHE_DIR": str(cache)},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
    )


def _until_stuck(code: Path, cache: Path) -> float:
    began = time.perf_counter()
    with _python(["-u", "-m", "ionian", "check", _STUCK], code, cache) as command:
        is_shown = any("stuck after" in line for line in command.stdout or ())
        seconds = time.perf_counter() - began
        command.kill()
    if not is_shown:
        raise BenchmarkError(f"the check of {_STUCK} has shown no stuck run")
    return seconds


def _chain(code: Path, cache: Path) -> float:
    """Each job gets a process of its own, as on a larger machine, and so repeats some work."""
    has_jobs = (code / "ionian" / "checks" / "jobs.py").is_file()
    workers = [f"--workers={_CORE_FOR_EACH_JOB}"] if has_jobs else []
    with _python([_CHAIN, "check", "raft", *workers], code, cache) as command:
        output, _ = command.communicate()
    if command.returncode:
        raise BenchmarkError(f"`check raft` has failed:\n{output}")
    return float(output.split()[-1])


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


def _turn(row: _Row, code: Path) -> list[_Figure]:
    with tempfile.TemporaryDirectory() as cache:
        return list(row(code, Path(cache)))


def _compared(row: _Row, ours: Path, theirs: Path, repeat: int) -> Iterator[str]:
    turns = [(_turn(row, ours), _turn(row, theirs)) for _ in range(repeat)]
    for place, figure in enumerate(turns[0][0]):
        own = median(new[place].seconds for new, _ in turns)
        other = median(old[place].seconds for _, old in turns)
        ratio = own / other
        line = f"  {own:.1f} s beside {other:.1f} s, {ratio:.2f} times as long"
        if figure.target is not None:
            line += (
                f"; target {figure.target:.2f}: {'met' if ratio <= figure.target else 'NOT MET'}"
            )
        yield f"{figure.name}\n{line}"


def main(arguments: Sequence[str] | None = None) -> int:
    """Measure, and print the ratios. Returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path, metavar="CHECKOUT")
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=list(ROWS))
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
                for line in _compared(ROWS[name], ours, theirs, asked.repeat):
                    print(line, flush=True)
        except BenchmarkError as error:
            print(f"error: {error}", file=sys.stderr)
            return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
