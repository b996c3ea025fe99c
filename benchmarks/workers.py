"""`python -m benchmarks.workers RELEASE [ROW ...]`: how a search by rounds uses its workers.

RELEASE is another checkout. Each command has an empty cache, and must end with HOLDS,
except in the row `violation`, which compares two workers with one.
A small check runs in turns with the release, and the pair with the median ratio counts.

The *serial share* is the part of the processor time during which at most one thread of all the
command's processes can run. A thread that only waits for a core can run, so the share hardly
depends on the number of cores or on their load. Memory counts a shared page once. Both need Linux.
"""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import psutil

from benchmarks.page import ROOT, BenchmarkError, Row, print_targets, target

LARGE = {
    "5/5/3": "check raft --nodes 5 --terms 5 --index 3",
    "7/5/3": "check raft --nodes 7 --terms 5 --index 3",
}
SMALL = {
    "3/1/1": "check raft --nodes 3 --terms 1 --index 1",
    "5/4/2": "check raft --nodes 5 --terms 4 --index 2",
    "bare": "check raft",
    "terms": "check raft --terms 4",
    "paxos": "check paxos --acceptors 5 --ballots 4 --values 2",
    "unanimous": f"check {ROOT / 'benchmarks/unanimous.py'} --nodes 3 --terms 3 --index 2",
}
VIOLATION = f"check {ROOT / 'benchmarks/late_violation.py'} --terms 4 --index 3 --no-broken-lemmas"
_PAUSE, _MEMORY_PAUSE = 0.02, 0.5


@dataclass(frozen=True)
class Run:
    """The figures of one command, with all its processes."""

    seconds: float
    processor_seconds: float
    serial_share: float
    memory: int

    def __str__(self) -> str:
        times = f"{self.seconds:.1f} s, {self.processor_seconds:.1f} processor s"
        return f"{times}, {self.serial_share:.0%} serial, {self.memory / 1e6:,.0f} MB"


class Sampler:
    """Observes a process and its children."""

    def __init__(self, process: int) -> None:
        self._root = psutil.Process(process)
        self._used: dict[Path, int] = {}
        self._memory_due = 0.0
        self.serial = self.total = self.memory = 0

    def sample(self) -> None:
        """Count the nanoseconds since the last call as serial, unless two threads can run now."""
        processes, runnable, used = [self._root, *self._root.children()], 0, 0
        for thread in _threads(processes):
            with suppress(OSError):  # it may end meanwhile
                runnable += (thread / "stat").read_bytes().rpartition(b") ")[2].startswith(b"R")
                so_far = int((thread / "schedstat").read_bytes().split()[0])
                used += so_far - self._used.get(thread, 0)
                self._used[thread] = so_far
        self.total += used
        self.serial += used if runnable < 2 else 0
        if time.monotonic() > self._memory_due:
            with suppress(psutil.Error):
                self.memory = max(self.memory, sum(x.memory_full_info().pss for x in processes))
                self._memory_due = time.monotonic() + _MEMORY_PAUSE


def _threads(processes: list[psutil.Process]) -> Iterator[Path]:
    for process in processes:
        with suppress(OSError):
            yield from Path(f"/proc/{process.pid}/task").iterdir()


def measure(words: str, checkout: Path = ROOT, status: int = 0) -> Run:
    """Run a command of a checkout, which must end with this status."""
    with tempfile.TemporaryDirectory() as cache, tempfile.TemporaryFile() as output:
        environment = os.environ | {"PYTHONPATH": str(checkout), "IONIAN_CACHE_DIR": cache}
        command = [sys.executable, "-m", "ionian", *words.split()]
        before, began = os.times(), time.perf_counter()
        child = subprocess.Popen(command, cwd=checkout, env=environment, stdout=output)
        sampler = Sampler(child.pid)
        while child.poll() is None:
            sampler.sample()
            time.sleep(_PAUSE)
        seconds, after = time.perf_counter() - began, os.times()
        output.seek(0)
        report = b" ".join(output.read().split())
    if child.returncode != status or b"not certified" in report:
        raise BenchmarkError(f"ionian {words} lacks its expected verdict in {checkout}")
    used = after.children_user - before.children_user
    used += after.children_system - before.children_system
    return Run(seconds, used, sampler.serial / sampler.total, sampler.memory)


def _at_most(what: str, found: float, limit: float, runs: str = "") -> tuple[str, str, bool]:
    return f"{what}, at most {limit:g}", f"{found:.2f} {runs}", found <= limit


def _large(words: str, release: Path) -> list[Row]:
    old = measure(f"{words} --workers 2", release)
    one, two, eight = (measure(f"{words} --workers {count}") for count in (1, 2, 8))
    cost = eight.processor_seconds / one.processor_seconds
    measured = [
        _at_most("2 workers, wall time", two.seconds / old.seconds, 0.7, f"({two}; release {old})"),
        _at_most("2 workers, memory", two.memory / old.memory, 1.5),
        _at_most("8 workers, serial share", eight.serial_share, 0.2, f"({eight})"),
        _at_most("8 workers, processor time of one", cost, 1.3, f"(one: {one})"),
        _at_most("8 workers, memory", eight.memory / old.memory, 1.5),
    ]
    return target(f"`{words}`", measured)


def _small(words: str, release: Path, turns: int) -> list[Row]:
    pairs = [(measure(words), measure(words, release)) for _ in range(turns)]
    new, old = sorted(pairs, key=lambda pair: pair[0].seconds / pair[1].seconds)[turns // 2]
    ratio = new.seconds / old.seconds
    return target(f"`{words}`", [_at_most("wall time", ratio, 1, f"({new}; release {old})")])


def _violation(release: Path, turns: int) -> list[Row]:
    measured = []
    for name, checkout in {"this tree": ROOT, "the release": release}.items():
        commands = [f"{VIOLATION} --workers {count}" for count in (2, 1)]
        pairs = [[measure(words, checkout, status=1) for words in commands] for _ in range(turns)]
        two, one = sorted(pairs, key=lambda pair: pair[0].seconds / pair[1].seconds)[turns // 2]
        measured.append(_at_most(name, two.seconds / one.seconds, 1, f"({two}; one: {one})"))
    return target("a violation: the wall time of two workers over that of one", measured)


def main(arguments: Sequence[str] | None = None) -> int:
    """Read the command line."""
    names = [*LARGE, *SMALL, "violation"]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("release", type=Path)
    parser.add_argument("rows", nargs="*", default=names, help=f"some of {', '.join(names)}")
    parser.add_argument("--turns", type=int, default=5, help="the pairs of runs of a small check")
    asked = parser.parse_args(arguments)
    if unknown := set(asked.rows).difference(names):
        parser.error(f"unknown row `{min(unknown)}`; the rows are {', '.join(names)}")
    release = asked.release.resolve()
    for name in asked.rows:
        if name in LARGE:
            print_targets(_large(LARGE[name], release))
        elif name == "violation":
            print_targets(_violation(release, asked.turns))
        else:
            print_targets(_small(SMALL[name], release, asked.turns))
    return 0


if __name__ == "__main__":
    sys.exit(main())
