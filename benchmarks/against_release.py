"""`python -m benchmarks.against_release [CHECKOUT] [--rows ROW ...]`: searches with reductions.

CHECKOUT is a folder with b66f991, as `git worktree add` makes one. It is not changed. With it, the
ratios to that release are printed, too. Without it, this checkout stands on both sides.

Short runs are repeated, and give their median. The gain of a second worker varies much between
runs: both cores stay busy, but the same search costs more processor time.
"""

from __future__ import annotations

import argparse
import json
import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from benchmarks import explorers
from benchmarks.page import (
    PERFORMANCE,
    ROOT,
    BenchmarkError,
    Figures,
    Row,
    call,
    print_targets,
    publish,
    table,
)

GIGABYTE = 10**9
FIGURE_8 = "--terms 4 --index 1 --without commit-only-entries-of-the-current-term"
_PAGE = """\
## Searches with reductions

`python -m benchmarks.against_release`. {machine}

Scopes are nodes/terms/entries, or acceptors/ballots/values. A *search* has one worker, and leaves
out compiling and the audit.
A *command* runs from start to exit on all cores; a cold one has an empty cache.

{rows}
"""


@dataclass(frozen=True)
class Run:
    """The figures of one command or search."""

    seconds: float
    states: int = 0
    memory: int = 0


@dataclass(frozen=True)
class Ratio:
    """A run beside another one. Its target is to take at most `most` times as long."""

    work: str
    ours: Run
    beside: str
    theirs: Run
    most: float

    @property
    def row(self) -> Row:
        """Both runs, and their ratio."""
        states = f"{self.ours.states:,}" if self.ours.states else ""
        memory = f"{self.ours.memory / 1e6:,.0f} MB" if self.ours.memory else ""
        times = f"{self.ours.seconds:.2f}", f"{self.beside}: {self.theirs.seconds:.2f} s"
        return self.work, states, memory, *times, _times(self.ours.seconds / self.theirs.seconds)

    @property
    def figures(self) -> Row:
        """The row of the page: only our run."""
        work, _, memory, seconds, *_ = self.row
        return work, seconds, memory

    @property
    def target(self) -> Row:
        """The row of the targets."""
        met = self.ours.seconds <= self.most * self.theirs.seconds and self.ours.memory < GIGABYTE
        return f"{self.work}: {_times(self.most)}", self.row[-1], "met" if met else "**not met**"


def _times(ratio: float) -> str:
    return f"{ratio:.2f} times as long" if ratio >= 1 else f"{1 / ratio:.2f} times as fast"


def _median(runs: Sequence[Run]) -> Run:
    seconds = statistics.median(run.seconds for run in runs)
    return Run(seconds, runs[0].states, max(run.memory for run in runs))


class Release:
    """Runs `ionian check` of a checkout. Caches and bytecode are in a temporary folder."""

    def __init__(self, checkout: Path, folder: Path) -> None:
        self.checkout, self.folder = checkout, folder
        self.cache = tempfile.mkdtemp(dir=folder)
        self.command("consensus")

    def command(self, words: str, status: int = 0, **environment: str) -> Run:
        """A command, from start to exit. It must end with this status."""
        report = self.folder / "report.json"
        settings = {
            "PYTHONPATH": str(self.checkout),
            "PYTHONDONTWRITEBYTECODE": "",
            "PYTHONPYCACHEPREFIX": str(self.folder / "bytecode"),
            "IONIAN_CACHE_DIR": self.cache,
            "IONIAN_PROGRAM": "",
        }
        command = [sys.executable, "-m", "ionian", "check", *words.split(), "--json", str(report)]
        began = time.perf_counter()
        call(command, words, folder=self.checkout, ends=(status,), **settings | environment)
        return Run(time.perf_counter() - began)

    def search(self, words: str, status: int = 0, workers: int = 1) -> Run:
        """The search of a command, as the command has timed it."""
        self.command(f"{words} --workers {workers}", status, IONIAN_PROGRAM="optimized")
        found = json.loads((self.folder / "report.json").read_text(encoding="utf-8"))
        return Run(found["seconds"], found["distinct_states"], found["memory"])


class Comparison:
    """The measurements. Each public method is one choice of `--rows`."""

    def __init__(self, checkout: Path, folder: Path) -> None:
        self.old, self.new = Release(checkout, folder), Release(ROOT, folder)

    @cached_property
    def _old_cold(self) -> Run:
        return self.old.command("raft")

    @cached_property
    def _old_search(self) -> Run:
        _ = self._old_cold  # while the cache is still empty
        return _median([self.old.search("raft") for _ in range(2)])

    def _raft(self, work: str, ours: Run, most: float) -> Ratio:
        return Ratio(f"{work}, search", ours, "b66f991, Raft 3/2/2", self._old_search, most)

    def raft(self) -> Iterator[Ratio]:
        """The default scope."""
        yield self._raft("Raft 3/2/2", _median([self.new.search("raft") for _ in range(3)]), 1 / 10)
        pairs = [(self.new.command("raft"), self.old.command("raft")) for _ in range(3)]
        ours, theirs = map(_median, zip(*pairs, strict=True))
        yield Ratio("`check raft`, warm command", ours, "b66f991", theirs, 1 / 2)

    def five_nodes(self) -> Iterator[Ratio]:
        """Raft with five nodes."""
        yield self._raft("Raft 5/2/1", self.new.search("raft --nodes 5 --index 1"), 4)

    def figure_8(self) -> Iterator[Ratio]:
        """The violation, without constraints."""
        yield self._raft("Figure 8 at 3/4/1", self.new.search(f"raft {FIGURE_8}", status=1), 4)

    def three_terms(self) -> Iterator[Ratio]:
        """Raft with three terms and two entries."""
        yield self._raft("Raft 3/3/2", self.new.search("raft --terms 3"), 8)

    def thorough(self) -> Iterator[Ratio]:
        """The ladder of scopes."""
        ours = self.new.command("raft --thorough", IONIAN_CACHE_DIR=str(self.new.folder / "empty"))
        work = "`check raft --thorough`, cold command"
        yield Ratio(work, ours, "b66f991, cold `check raft`", self._old_cold, 20)

    def symmetry(self, depth: int = 18) -> Iterator[Ratio]:
        """Paxos with five acceptors, up to a depth."""
        words = f"paxos --acceptors 5 --symmetry --max-depth {depth}"
        ours, theirs = self.new.search(words), self.old.search(words)
        _demand_equal(ours, theirs)
        yield Ratio(
            f"Paxos 5/3/2, symmetry, search to depth {depth}", ours, "b66f991", theirs, 1 / 15
        )

    def whole_symmetry(self) -> Iterator[Ratio]:
        """The same to its end, for which b66f991 needs minutes."""
        return self.symmetry(36)

    def unreduced(self) -> Iterator[Ratio]:
        """Paxos with four ballots: two workers beside one, and one beside Spin."""
        pairs = [
            [self.new.search("paxos --ballots 4", workers=n) for n in (1, 2)] for _ in range(2)
        ]
        one, two = map(_median, zip(*pairs, strict=True))
        _demand_equal(one, two)
        yield Ratio("Paxos 3/4/2, search with 2 workers", two, "1 worker", one, 1 / 1.6)
        if missing := explorers.spin_missing():
            raise BenchmarkError(missing)
        space = explorers.Space("paxos", {"acceptor": 3, "ballot": 4, "value": 2})
        best = min(explorers.spin(space), key=lambda found: found.median)
        _demand_equal(one, spin := Run(best.median, best.states))
        yield Ratio("Paxos 3/4/2, search", one, best.explorer, spin, 1 / 2)


def _demand_equal(one: Run, other: Run) -> None:
    if one.states != other.states:
        raise BenchmarkError(f"the searches disagree: {one.states:,} and {other.states:,} states")


ROWS: dict[str, Callable[[Comparison], Iterator[Ratio]]] = {
    name.replace("_", "-"): method for name, method in vars(Comparison).items() if name[0] != "_"
}


def measure(checkout: Path, rows: Sequence[str], quick: bool) -> tuple[str, bool]:
    """The section of the page, and whether a row failed."""
    found, ratios = Figures(), list[Ratio]()
    with tempfile.TemporaryDirectory() as folder:
        comparison = Comparison(checkout, Path(folder))
        if quick:
            ratios += comparison.symmetry(depth=6)
        for name in () if quick else rows:
            found.attempt(name, lambda name=name: ratios.extend(ROWS[name](comparison)))
    if checkout != ROOT:
        header = ["work", "states", "memory", "s", "beside", "ratio"]
        print(table(header, (ratio.row for ratio in ratios)), end="\n\n")
        print_targets(ratio.target for ratio in ratios)
    figures = table(["work", "s", "memory"], (ratio.figures for ratio in ratios))
    return found.page(_PAGE, {}, rows=figures), found.failed


def main(arguments: Sequence[str] | None = None) -> int:
    """Read the command line. `--quick` and `--write` are as for the other benchmarks."""
    parser = argparse.ArgumentParser(description=__doc__, epilog="Also: --quick, or --write.")
    parser.add_argument("checkout", type=Path, nargs="?", default=ROOT, metavar="CHECKOUT")
    usual = [name for name in ROWS if name not in ("whole-symmetry", "unreduced")]
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=usual)
    asked, others = parser.parse_known_args(arguments)
    checkout = asked.checkout.resolve()
    if not (checkout / "ionian" / "__main__.py").is_file():
        parser.error(f"{checkout} is not a checkout of Ionian; try `git worktree add DIR b66f991`")
    return publish(PERFORMANCE, lambda quick: measure(checkout, asked.rows, quick), others)


if __name__ == "__main__":
    sys.exit(main())
