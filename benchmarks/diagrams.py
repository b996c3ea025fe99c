"""`python -m benchmarks.diagrams [CHECKOUT] [--rows ROW ...]`: searches over decision diagrams.

CHECKOUT is a folder with d62713c0, as `git worktree add` makes one. Its explicit-state search is
the baseline of the targets. Without CHECKOUT, this checkout's search is.

Scopes are acceptors/ballots/values. Each search has one worker, and leaves out compiling and the
audit. Each count of Paxos must equal that of `paxos_states.py`.
"""

from __future__ import annotations

import argparse
import os
import sys
import tempfile
from collections.abc import Callable, Iterator, Sequence
from functools import cached_property
from pathlib import Path

from benchmarks.against_release import GIGABYTE, Ratio, Release, Run, demand_equal, median
from benchmarks.page import ROOT, Figures, print_targets, table
from benchmarks.paxos_states import levels

_SINGLE_STATES = "--no-boxes"
"""Both releases accept this option, and search state by state with it."""


class InProcessorTime(Release):
    """Its commands time themselves by the processor, so other load matters little."""

    program = (
        "-c",
        "import runpy, time; time.perf_counter = time.process_time; "
        "runpy.run_module('ionian', run_name='__main__')",
    )
    clock = staticmethod(lambda: os.times().children_user + os.times().children_system)


class Comparison:
    """The measurements. Each public method is one choice of `--rows`."""

    def __init__(self, checkout: Path, folder: Path, quick: bool) -> None:
        self.old, self.new = InProcessorTime(checkout, folder), InProcessorTime(ROOT, folder)
        self.ballots = 2 if quick else 4

    @cached_property
    def _unit(self) -> Run:
        return self.old.search(f"paxos --ballots {self.ballots} {_SINGLE_STATES}")

    def _paxos(self, acceptors: int, ballots: int, most: float, gigabytes: int = 1) -> Ratio:
        ours = self.new.search(f"paxos --acceptors {acceptors} --ballots {ballots} --diagrams")
        demand_equal(ours, Run(0, sum(levels(acceptors, ballots, 2))))
        work, beside = f"Paxos {acceptors}/{ballots}/2", f"explicit states, 3/{self.ballots}/2"
        return Ratio(work, ours, beside, self._unit, most, gigabytes * GIGABYTE)

    def small(self) -> Iterator[Ratio]:
        """The scope of the baseline."""
        yield self._paxos(3, self.ballots, 0.05)

    def larger(self) -> Iterator[Ratio]:
        """Scopes with more states than memory has bytes."""
        yield self._paxos(7, 3, 0.5)
        yield self._paxos(5, 4, 2)

    def summit(self) -> Iterator[Ratio]:
        """The largest scopes."""
        yield self._paxos(7, 4, 30, gigabytes=8)
        yield self._paxos(5, 5, 30, gigabytes=8)

    def multi_paxos(self) -> Iterator[Ratio]:
        """The largest scope that we know to end within a minute, state by state."""
        words = "multi-paxos --ballots 3 --values 1"
        ours, theirs = self.new.search(words), self.old.search(f"{words} {_SINGLE_STATES}")
        demand_equal(ours, theirs)
        yield Ratio("Multi-Paxos 3/3/1, 2 slots", ours, "explicit states", theirs, 0.1)

    def unchanged(self) -> Iterator[Ratio]:
        """Work without decision diagrams, which must not get slower."""
        pairs = [(self.new.cold("paxos"), self.old.cold("paxos")) for _ in range(3)]
        ours, theirs = map(median, zip(*pairs, strict=True))
        yield Ratio("`check paxos`, cold command", ours, "d62713c0", theirs, 1)
        for scope, words in (("3/3/3", "raft --terms 3 --index 3"), ("5/2/2", "raft --nodes 5")):
            yield Ratio(
                f"Raft {scope}", self.new.search(words), "d62713c0", self.old.search(words), 1
            )


ROWS: dict[str, Callable[[Comparison], Iterator[Ratio]]] = {
    name.replace("_", "-"): method for name, method in vars(Comparison).items() if name[0] != "_"
}


def measure(checkout: Path, rows: Sequence[str], quick: bool) -> int:
    """Print the ratios and their targets. The status is 1 if a row has failed."""
    found, ratios = Figures(), list[Ratio]()
    with tempfile.TemporaryDirectory() as folder:
        comparison = Comparison(checkout, Path(folder), quick)
        for name in ["small"] if quick else rows:
            found.attempt(name, lambda name=name: ratios.extend(ROWS[name](comparison)))
    header = ["work", "states", "memory", "s", "beside", "ratio"]
    print(table(header, (ratio.row for ratio in ratios)), end="\n\n")
    print_targets(ratio.target for ratio in ratios)
    return int(found.failed)


def main(arguments: Sequence[str] | None = None) -> int:
    """Read the command line."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path, nargs="?", default=ROOT, metavar="CHECKOUT")
    usual = [name for name in ROWS if name != "unchanged"]
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=usual)
    parser.add_argument("--quick", action="store_true", help="only check that it runs")
    asked = parser.parse_args(arguments)
    checkout = asked.checkout.resolve()
    if not (checkout / "ionian" / "__main__.py").is_file():
        parser.error(f"{checkout} is not a checkout of Ionian; try `git worktree add DIR d62713c0`")
    return measure(checkout, asked.rows, asked.quick)


if __name__ == "__main__":
    sys.exit(main())
