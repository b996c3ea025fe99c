"""`python -m benchmarks.in_turns CHECKOUT`: the cores and `refine impl` against another release.

The two releases take turns, so a busy machine slows both alike. All times are processor times.
"""

import argparse
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence
from pathlib import Path
from statistics import median

from benchmarks.code_proofs import run_command
from benchmarks.page import ROOT, BenchmarkError

_CORE = """
import sys
from benchmarks.cores import {core}, rate
for line in sys.stdin:
    print(rate({core}, *map(int, line.split())), flush=True)
"""
_PROPOSALS = {"one by one": "500 1 0", "batches of 64": "16000 64 0", "alone": "300 1 1"}
"""The arguments of `cores.rate` for one turn."""
_CORE_TURNS = 60


class Worker(subprocess.Popen[str]):
    """A program in a checkout that answers each line with a number."""

    def __init__(self, checkout: Path, program: str) -> None:
        command = [sys.executable, "-c", program]
        pipe = subprocess.PIPE
        super().__init__(command, cwd=checkout, stdin=pipe, stdout=pipe, text=True)
        self._checkout = checkout

    def ask(self, line: object) -> float:
        """Take one turn."""
        assert self.stdout is not None, "it was started with pipes"
        print(line, file=self.stdin, flush=True)
        answer = self.stdout.readline()
        if not answer:
            raise BenchmarkError(f"the program in {self._checkout} has failed")
        return float(answer)


def core(checkout: Path, quick: bool) -> Iterator[str]:
    """The median ratio of the rates, for each way to propose entries (`cores.py`)."""
    return _rates("the core", _CORE.format(core="RAFT"), checkout, quick)


def multi_paxos(checkout: Path, quick: bool) -> Iterator[str]:
    """The same for Multi-Paxos without leases."""
    return _rates("Multi-Paxos", _CORE.format(core="MULTI_PAXOS"), checkout, quick)


def _rates(title: str, program: str, checkout: Path, quick: bool) -> Iterator[str]:
    turns = range(1 if quick else _CORE_TURNS)
    with Worker(ROOT, program) as ours, Worker(checkout, program) as theirs:
        for name, work in _PROPOSALS.items():
            ratios = [ours.ask(work) / theirs.ask(work) for _ in turns]
            yield f"{title}, {name}: {100 * median(ratios):.0f} % of the other rate"


def refinement(checkout: Path, quick: bool) -> Iterator[str]:
    """The full refinement tests, in processor time with that of their workers."""
    for name in ["raft"] if quick else ["raft", "multi-paxos", "paxos"]:
        command = f"refine impl {name}" + (" --seed 3" if quick else "")  # that run has one node
        new = _seconds(command, ROOT)
        old = _seconds(command, checkout.resolve())
        yield f"refine impl {name}: {new:.1f} s beside {old:.1f} s, {new / old:.2f} times as long"


def _seconds(command: str, checkout: Path) -> float:
    with tempfile.TemporaryDirectory() as cache:
        return run_command(command, checkout, Path(cache), checkout).processor_seconds


ROWS = {row.__name__: row for row in (core, multi_paxos, refinement)}


def main(arguments: Sequence[str] | None = None) -> int:
    """Measure, and print the ratios. Returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path, metavar="CHECKOUT")
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=list(ROWS))
    parser.add_argument("--quick", action="store_true", help="only check that it runs")
    asked = parser.parse_args(arguments)
    if not (asked.checkout / "benchmarks" / "cores.py").is_file():
        fix = "try `git worktree add DIR REVISION`"
        parser.error(f"{asked.checkout} is not a checkout of Ionian; {fix}")
    try:
        for name in asked.rows:
            for line in ROWS[name](asked.checkout, asked.quick):
                print(line, flush=True)
    except BenchmarkError as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
