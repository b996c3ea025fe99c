"""`python -m benchmarks.against_release [CHECKOUT] [--rows ROW ...]`: searches with reductions.

CHECKOUT is a folder with 195e72b9, as `git worktree add` makes one. It is not changed. With it, the
ratios to that release are printed, too. Without it, this checkout stands on both sides.

`--rows` also has `summit`, `ray` and `unreduced`, which need minutes, the extra `ray`, and Spin.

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
from dataclasses import dataclass, replace
from functools import cached_property
from importlib import import_module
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
from spec.language import IonianError

GIGABYTE = 10**9
MEMBERS = "deployed-raft --members 1"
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
    most_memory: float = 4 * GIGABYTE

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
        wanted, found = _times(self.most), self.row[-1]
        met = self.ours.seconds <= self.most * self.theirs.seconds
        if self.ours.memory >= self.most_memory:
            met, wanted = False, f"{wanted}, under {self.most_memory / 1e6:,.0f} MB"
        return f"{self.work}: {wanted}", found, "met" if met else "**not met**"


def _times(ratio: float) -> str:
    return f"{ratio:.2f} times as long" if ratio >= 1 else f"{1 / ratio:.2f} times as fast"


def median(runs: Sequence[Run]) -> Run:
    """The median time of some runs, with their greatest memory."""
    seconds = statistics.median(run.seconds for run in runs)
    return Run(seconds, runs[0].states, max(run.memory for run in runs))


class Release:
    """Runs `ionian check` of a checkout. Caches and bytecode are in a temporary folder."""

    program: tuple[str, ...] = ("-m", "ionian")
    clock = staticmethod(time.perf_counter)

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
        command = [sys.executable, *self.program, "check", *words.split(), "--json", str(report)]
        began = self.clock()
        call(command, words, folder=self.checkout, ends=(status,), **settings | environment)
        return Run(self.clock() - began)

    def cold(self, words: str) -> Run:
        """A command with an empty cache."""
        return self.command(words, IONIAN_CACHE_DIR=tempfile.mkdtemp(dir=self.folder))

    def search(self, words: str, status: int = 0, workers: int = 1, **environment: str) -> Run:
        """The search of a command, as the command has timed it."""
        self.command(
            f"{words} --workers {workers}", status, IONIAN_PROGRAM="optimized", **environment
        )
        found = json.loads((self.folder / "report.json").read_text(encoding="utf-8"))
        return Run(found["seconds"], found["distinct_states"], found["memory"])


class Comparison:
    """The measurements. Each public method is one choice of `--rows`."""

    def __init__(self, checkout: Path, folder: Path) -> None:
        self.old, self.new = Release(checkout, folder), Release(ROOT, folder)

    @cached_property
    def _unit(self) -> Run:
        """The release's search of Raft 3/3/2, which most targets refer to."""
        return self.old.search("raft --terms 3")

    @cached_property
    def _four_terms(self) -> Run:
        return self.new.search("raft --terms 4")

    def _in_units(self, work: str, ours: Run, most: float) -> Ratio:
        return Ratio(f"{work}, search", ours, "195e72b9, Raft 3/3/2", self._unit, most)

    def _paxos(self, ballots: int) -> Ratio:
        # The idle bound keeps every release to single states.
        words = f"paxos --ballots {ballots} --max-depth 99"
        ours, theirs = (side.search(words) for side in (self.new, self.old))
        demand_equal(ours, theirs)
        return Ratio(f"Paxos 3/{ballots}/2, search without reductions", ours, "195e72b9", theirs, 1)

    def first_run(self) -> Iterator[Ratio]:
        """The default scope, with an empty cache."""
        pairs = [(self.new.cold("raft"), self.old.cold("raft")) for _ in range(3)]
        ours, theirs = map(median, zip(*pairs, strict=True))
        yield Ratio("`check raft`, cold command", ours, "195e72b9", theirs, 0.55)

    def thorough(self) -> Iterator[Ratio]:
        """The ladder of scopes. That of the release lacks the three largest."""
        ours, theirs = (side.cold("raft --thorough") for side in (self.new, self.old))
        yield Ratio("`check raft --thorough`, cold command", ours, "195e72b9", theirs, 2)

    def raft(self) -> Iterator[Ratio]:
        """The largest scopes that the release finishes in seconds."""
        five = "raft --nodes 5 --index 1"
        for scope, words in (("3/3/2", "raft --terms 3"), ("5/2/1", five)):
            theirs = self.old.search(five) if words == five else self._unit
            ours = median([self.new.search(words) for _ in range(4)][1:])  # the first one compiles
            yield Ratio(f"Raft {scope}, search", ours, "195e72b9", theirs, 0.1, theirs.memory / 3)

    def larger(self) -> Iterator[Ratio]:
        """The largest scopes of the ladder."""
        yield self._in_units("Raft 5/2/2", self.new.search("raft --nodes 5"), 1)
        yield self._in_units("Raft 3/3/3", self.new.search("raft --terms 3 --index 3"), 1.5)
        yield self._in_units("Raft 3/4/2", self._four_terms, 3)

    def workers(self) -> Iterator[Ratio]:
        """Two threads beside one."""
        two = self.new.search("raft --terms 4", workers=2)
        demand_equal(self._four_terms, two)
        yield Ratio("Raft 3/4/2, search with 2 workers", two, "1 worker", self._four_terms, 1 / 1.6)

    def ray(self) -> Iterator[Ratio]:
        """Two simulated machines of one processor each, on the loopback address."""
        try:
            import_module("model_check.explore.parts.on_ray")  # it chooses that address
        except IonianError as missing:
            raise BenchmarkError(str(missing)) from None
        machine = {"num_cpus": 1, "object_store_memory": 500 << 20}
        one, cluster = self._four_terms, import_module("ray.cluster_utils").Cluster()
        # The workers get their cache and their mode from their machine.
        machine["env_vars"] = {"IONIAN_CACHE_DIR": self.new.cache, "IONIAN_PROGRAM": "optimized"}
        try:
            cluster.add_node(**machine, include_dashboard=False)
            cluster.add_node(**machine)
            two = self.new.search("raft --terms 4 --on ray", RAY_ADDRESS=cluster.address)
        finally:
            cluster.shutdown()
        demand_equal(one, two)
        yield Ratio("Raft 3/4/2, search on 2 simulated machines", two, "1 worker", one, 1 / 1.2)

    def members(self) -> Iterator[Ratio]:
        """Changes of members."""
        yield self._in_units("Members 3/2/1", self.new.search(MEMBERS), 1)
        yield self._in_units("Members 4/2/1", self.new.search(f"{MEMBERS} --nodes 4"), 6)

    def summit(self) -> Iterator[Ratio]:
        """Five nodes with three terms."""
        yield self._in_units(
            "Raft 5/3/1", self.new.search("raft --nodes 5 --terms 3 --index 1"), 20
        )

    def unreduced(self) -> Iterator[Ratio]:
        """Paxos with four ballots, beside the release and beside Spin."""
        yield (paxos := self._paxos(ballots=4))
        one = paxos.ours
        if missing := explorers.spin_missing():
            raise BenchmarkError(missing)
        space = explorers.Space("paxos", {"acceptor": 3, "ballot": 4, "value": 2})
        best = min(explorers.spin(space), key=lambda found: found.median)
        demand_equal(one, spin := Run(best.median, best.states))
        yield replace(paxos, beside=best.explorer, theirs=spin, most=1 / 2)


def demand_equal(one: Run, other: Run) -> None:
    """Raise BenchmarkError unless two searches count the same states."""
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
            ratios += [comparison._paxos(ballots=2)]
        for name in () if quick else rows:
            found.attempt(name, lambda name=name: ratios.extend(ROWS[name](comparison)))
    if checkout != ROOT:
        header = ["work", "kept", "memory", "s", "beside", "ratio"]
        print(table(header, (ratio.row for ratio in ratios)), end="\n\n")
        print_targets(ratio.target for ratio in ratios)
    figures = table(["work", "s", "memory"], dict.fromkeys(ratio.figures for ratio in ratios))
    return found.page(_PAGE, {}, rows=figures), found.failed


def main(arguments: Sequence[str] | None = None) -> int:
    """Read the command line. `--quick` and `--write` are as for the other benchmarks."""
    parser = argparse.ArgumentParser(description=__doc__, epilog="Also: --quick, or --write.")
    parser.add_argument("checkout", type=Path, nargs="?", default=ROOT, metavar="CHECKOUT")
    usual = [name for name in ROWS if name not in ("summit", "ray", "unreduced")]
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=usual)
    asked, others = parser.parse_known_args(arguments)
    checkout = asked.checkout.resolve()
    if not (checkout / "ionian" / "__main__.py").is_file():
        parser.error(f"{checkout} is not a checkout of Ionian; try `git worktree add DIR 195e72b9`")
    return publish(PERFORMANCE, lambda quick: measure(checkout, asked.rows, quick), others)


if __name__ == "__main__":
    sys.exit(main())
