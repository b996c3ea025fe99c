"""Measures three members of `ionian serve` beside three of etcd. Both keep their defaults.

`python -m benchmarks.serve rates` measures only the rates, which takes about a minute.
`stress` measures the rest.
"""

import asyncio
import shutil
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from statistics import median

import psutil
import uvloop

from benchmarks import page
from benchmarks.serve.clusters import ETCD, IONIAN, NO_ETCD, Cluster, until
from benchmarks.serve.load import NO_H2LOAD, Client, rate

_LOADS = {("writes", 1): 0.7, ("writes", 64): 1.0, ("reads", 1): 0.7, ("reads", 64): 1.3}
"""By kind and outstanding calls: the share of etcd's rate that Ionian aims at."""
_PROGRAMS = (IONIAN, ETCD)
_COLUMNS = ["", "Ionian", "etcd", "ratio"]
_ELECTION_TIMEOUT = 1.0
_SECTION = """## Serving etcd's API

`python -m benchmarks.serve rates`: three members on loopback, fsync on, values of 256 bytes, \
linearizable reads. For the rates, h2load calls the leader with one key, and shares the cores. \
A member of Ionian can use little more than one core; etcd can use all.

{table}

{machine}
"""
_STRESS = """## Serving under stress

`python -m benchmarks.serve stress`: three members lose their leader, and take many keys.

{table}

{machine}
"""


@dataclass(frozen=True)
class Effort:
    """How much is measured."""

    rounds: int
    calls: int
    """The calls in a round with one outstanding call. The others have ten times as many."""
    kills: int
    keys: int


FULL = Effort(rounds=7, calls=1000, kills=11, keys=1_000_000)
QUICK = Effort(rounds=1, calls=50, kills=1, keys=2000)


@dataclass
class Figures:
    """The figures of one server. The lists have a figure for each round."""

    rates: dict[tuple[str, int], list[float]] = field(default_factory=lambda: defaultdict(list))
    costs: dict[tuple[str, int], list[float]] = field(default_factory=lambda: defaultdict(list))
    """The processor seconds of all members, for one call."""
    failovers: list[float] = field(default_factory=list)
    memory: int = 0
    """The most bytes that a member has had resident."""
    slowest_write: float = 0
    elections: int = 0


def _processor_seconds(cluster: Cluster) -> float:
    return sum(sum(psutil.Process(node.process.pid).cpu_times()[:2]) for node in cluster.running)


def _peak_memory(cluster: Cluster) -> int:
    files = [Path(f"/proc/{node.process.pid}/status").read_text() for node in cluster.running]
    return max(int(text.partition("VmHWM:")[2].split()[0]) for text in files) * 1024


def _term(cluster: Cluster) -> int:
    return max(int(until(node.status)["raftTerm"]) for node in cluster.running)


def _rate(cluster: Cluster, figures: Figures, load: tuple[str, int], effort: Effort) -> None:
    kind, outstanding = load
    calls = effort.calls * min(outstanding, 10)
    leader = cluster.leader()
    spent = _processor_seconds(cluster)
    figures.rates[load].append(rate(leader, kind, outstanding, calls))
    figures.costs[load].append((_processor_seconds(cluster) - spent) / calls)


async def _failover(cluster: Cluster, figures: Figures) -> None:
    leader = cluster.leader()
    async with Client(next(node for node in cluster.nodes if node is not leader).client) as client:
        await client.put(0)
        began = time.monotonic()
        leader.kill()
        await client.until_written()
        figures.failovers.append(time.monotonic() - began)
    cluster.start(leader)
    until(leader.is_healthy)


async def _many_keys(cluster: Cluster, figures: Figures, keys: int) -> None:
    term = _term(cluster)
    async with Client(cluster.leader().client) as client:
        figures.slowest_write = await client.fill(keys)
        if (await client.count()).count != keys:
            raise page.BenchmarkError("keys are missing")
        for node in cluster.nodes:
            until(node.is_healthy)
        figures.memory = _peak_memory(cluster)
        await client.empty()
        if (await client.count()).count:
            raise page.BenchmarkError("keys are left")
    figures.elections = _term(cluster) - term


@contextmanager
def _side_by_side(root: Path) -> Iterator[list[Cluster]]:
    """The servers take turns, so that a change in the machine's speed reaches both."""
    with ExitStack() as opened:
        yield [
            opened.enter_context(Cluster(program, root / f"small-{number}", 3))
            for number, program in enumerate(_PROGRAMS)
        ]


async def _measure(effort: Effort, root: Path) -> list[Figures]:
    found = [Figures() for _ in _PROGRAMS]
    for number, program in enumerate(_PROGRAMS):
        with Cluster(program, root / f"large-{number}", 3) as cluster:
            await _many_keys(cluster, found[number], effort.keys)
    with _side_by_side(root) as clusters:
        for _ in range(effort.kills):
            for cluster, figures in zip(clusters, found, strict=True):
                await _failover(cluster, figures)
    return found


def _row(name: str, values: Sequence[float], digits: int = 0) -> page.Row:
    ours, theirs = values
    ratio = f"{ours / theirs:.2f}" if theirs else ""
    return (name, f"{ours:,.{digits}f}", f"{theirs:,.{digits}f}", ratio)


def _rate_rows(both: Sequence[Figures]) -> list[page.Row]:
    rows = [
        _row(f"{kind}/s, {n} outstanding", [median(f.rates[kind, n]) for f in both])
        for kind, n in _LOADS
    ]
    costs = [median(f.costs["writes", 64]) * 1e6 for f in both]
    return [*rows, _row("processor µs/write, 64 outstanding", costs)]


def _rows(both: Sequence[Figures], effort: Effort) -> list[page.Row]:
    failovers = [median(f.failovers) for f in both]
    return [
        _row(f"failover, s, median of {effort.kills}", failovers, 2),
        _row(f"{effort.keys:,} keys: peak MB", [f.memory / 1e6 for f in both]),
        _row("slowest write while loading, s", [f.slowest_write for f in both], 2),
        _row("elections while loading, reading and deleting the keys", [f.elections for f in both]),
    ]


def _print_rate_targets(ours: Figures, theirs: Figures) -> None:
    rates = {load: median(ours.rates[load]) / median(theirs.rates[load]) for load in _LOADS}
    by_load = [
        (f"{aim} for {kind}, {n}", f"{rates[kind, n]:.2f}", rates[kind, n] >= aim)
        for (kind, n), aim in _LOADS.items()
    ]
    page.print_targets(page.target("share of etcd's rate", by_load))


def _print_targets(ours: Figures, theirs: Figures) -> None:
    failover = median(ours.failovers) / median(theirs.failovers)
    memory = ours.memory / theirs.memory
    wait = ("", f"{ours.slowest_write:.2f} s", ours.slowest_write <= _ELECTION_TIMEOUT)
    page.print_targets(
        [
            *page.target("failover no slower", [("", f"{failover:.2f}", failover <= 1)]),
            *page.target("no election", [("", str(ours.elections), not ours.elections)]),
            *page.target("no more memory", [("", f"{memory:.2f}", memory <= 1)]),
            *page.target("no write waits for an election timeout", [wait]),
        ]
    )


def _check_programs() -> None:
    if shutil.which(ETCD[0]) is None:
        raise page.BenchmarkError(NO_ETCD)
    if shutil.which("h2load") is None:
        raise page.BenchmarkError(NO_H2LOAD)


def _section(template: str, rows: list[page.Row]) -> str:
    version = page.call([*ETCD, "--version"]).split()[2]
    return template.format(table=page.table(_COLUMNS, rows), machine=page.conditions(etcd=version))


def rates(quick: bool) -> tuple[str, bool]:
    """The section on rates."""
    _check_programs()
    effort = QUICK if quick else FULL
    both = [Figures() for _ in _PROGRAMS]
    with tempfile.TemporaryDirectory() as root, _side_by_side(Path(root)) as clusters:
        for load in [*_LOADS] * effort.rounds:
            for cluster, figures in zip(clusters, both, strict=True):
                _rate(cluster, figures, load, effort)
    _print_rate_targets(*both)
    return _section(_SECTION, _rate_rows(both)), False


def stress(quick: bool) -> tuple[str, bool]:
    """The section on failovers and many keys."""
    _check_programs()
    effort = QUICK if quick else FULL
    with tempfile.TemporaryDirectory() as root, asyncio.Runner(loop_factory=uvloop.Loop) as runner:
        both = runner.run(_measure(effort, Path(root)))
    _print_targets(*both)
    return _section(_STRESS, _rows(both, effort)), False


def main(words: Sequence[str]) -> int:
    """Measure the sections that are named, or both."""
    sections = {"rates": (page.PERFORMANCE, rates), "stress": (page.UNDER_STRESS, stress)}
    names = [word for word in words if word in sections] or list(sections)
    options = [word for word in words if word not in sections]
    return max(page.publish(*sections[name], options) for name in names)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
