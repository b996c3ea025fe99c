"""`python -m benchmarks.recovery --against COMMIT...`: the cores beside those of earlier commits.

Each row is a steady load on a faulty network (`timed_cluster.py`), with the same seeds for each
release. Unless it says otherwise, links carry 100 Mbit/s with a delay of 20 ms, a sync takes 2 ms,
and clients send 200 commands of 10 kB in a second. "One request each" means that the messages in
flight share their link, so that small ones overtake large ones. Their delay is 1 ms by default.

A cell has the means of the seeds: the median time until a command is applied, in ms / its 99th
percentile / the copies that a follower is sent of each command. A command that is still open at the
end counts with its age. After a semicolon come the seconds in which an absent follower catches up.
"""

import argparse
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from functools import partial
from importlib import import_module
from math import inf
from random import Random
from statistics import mean, median
from typing import NamedTuple

from benchmarks.page import ROOT
from benchmarks.timed_cluster import Network, Release, TimedCluster
from ionian.conformance.refactor_check.differential.loading import Copy
from ionian.conformance.refactor_check.source_diff.revision import read_revision
from ionian.errors import IonianError

_MAX_RATIO = 1.2
"""The aim for each time, beside the best of the earlier commits."""
_MAX_CATCH_UP_MS = 30_000
_MAX_MESSAGES = 100_000
"""A run that floods its links ends early. Its follower then never catches up."""
_STEP_MS = 10
_ABSENT = 3


class Client(NamedTuple):
    """It proposes some commands of one size together, periodically."""

    period_ms: float
    commands: int
    size: int
    is_random: bool = False
    """Whether the period is only a mean. Commands then sometimes queue on a link that has room."""


_USUAL = (Client(10, 2, 10_000),)
_BUSY = (Client(1, 1, 5000),)
_BURSTS = (Client(50, 10, 10_000),)
_MIXED = (Client(50, 5, 10_000), Client(1000, 1, 1_100_000))
_SMALL_AND_LARGE = (Client(50, 100, 100), Client(500, 1, 1_100_000))
_REQUESTS = Network(delay=1, is_shared=True)
_LIMITED_REQUESTS = Network(delay=1, max_queued_bytes=32e6, is_shared=True)


def _small_with(size: int, period_ms: float = 2000) -> tuple[Client, ...]:
    return Client(5, 1, 100), Client(period_ms, 1, size)


def _half_large(size: int, percent: int) -> tuple[Client, ...]:
    """Half of the commands have 200 bytes. The others take this share of a link."""
    period_ms = size / (_REQUESTS.bytes_per_ms * percent / 100)
    return Client(period_ms, 1, 200, is_random=True), Client(period_ms, 1, size, is_random=True)


@dataclass(frozen=True)
class Row:
    """One scenario."""

    name: str
    network: Network = field(default_factory=Network)
    clients: tuple[Client, ...] = _USUAL
    duration_ms: int = 6000
    """Of the measurement, or of the absence before it."""
    is_one_down: bool = False
    is_one_absent: bool = False
    """Whether a follower is away at first. The network has its faults from the return on."""
    sync_ms: float = 2
    max_batch_bytes: int = 1 << 20
    max_inflight: int | None = None
    """Only Raft has this option."""


def _behind(
    name: str,
    network: Network,
    clients: tuple[Client, ...] = _BURSTS,
    absence_ms: int = 15_000,
    max_batch_bytes: int = 1 << 20,
) -> Row:
    return Row(
        name, network, clients, absence_ms, is_one_absent=True, max_batch_bytes=max_batch_bytes
    )


ROWS = (
    Row("no fault"),
    Row("1 % loss", Network(loss=0.01)),
    Row("5 % loss", Network(loss=0.05)),
    Row("20 % loss", Network(loss=0.2)),
    Row("a node down, 5 % loss", Network(loss=0.05), is_one_down=True),
    Row("a node down, 20 % loss", Network(loss=0.2), is_one_down=True),
    Row("delay 120 ms, 5 % loss", Network(delay=120, loss=0.05)),
    Row("jitter 15 ms", Network(jitter=15)),
    Row("jitter 40 ms", Network(jitter=40)),
    Row("jitter 40 ms, 5 % loss", Network(jitter=40, loss=0.05)),
    Row("1,000 proposals a second, jitter 5 ms", Network(jitter=5), _BUSY, 3000),
    Row("1,000 proposals a second, 1 % loss", Network(loss=0.01), _BUSY, 3000),
    Row(
        "10 Gbit/s, batches of 1 kB, jitter 20 ms",
        Network(megabits=10_000, jitter=20),
        (Client(10, 20, 1000),),
        duration_ms=1500,
        max_batch_bytes=1000,
    ),
    _behind("30 MB behind, jitter 2 ms", Network(jitter=2)),
    _behind("30 MB behind, 5 % loss", Network(loss=0.05)),
    _behind(
        "30 MB behind, 1 Gbit/s, batches of 64 kB, jitter 20 ms",
        Network(megabits=1000, jitter=20),
        max_batch_bytes=1 << 16,
    ),
    _behind("30 MB behind, send queue of 4 MB", Network(max_queued_bytes=4e6)),
    _behind(
        "10 MB behind, 40 Mbit/s, batches of 20 kB, jitter 30 ms",
        Network(megabits=40, jitter=30),
        absence_ms=5000,
        max_batch_bytes=20_000,
    ),
    _behind("30 MB behind, mixed sizes, jitter 2 ms", Network(jitter=2), _MIXED),
    Row("mixed sizes, syncs of 50 ms", Network(), _SMALL_AND_LARGE, 20_000, sync_ms=50),
    Row("5 MB/s, syncs of 150 ms", Network(), (Client(10, 6, 8200),), 10_000, sync_ms=150),
    Row("commands of 1 MB, 5 % loss", Network(loss=0.05), _small_with(1_000_000, 1000)),
    Row(
        "commands of 1 MB, a node down, 20 % loss",
        Network(loss=0.2),
        _small_with(1_000_000, 1000),
        is_one_down=True,
    ),
    Row(
        "commands of 1 MB, a node down, 5 % loss",
        Network(loss=0.05),
        _small_with(1_000_000, 1000),
        duration_ms=30_000,
        is_one_down=True,
    ),
    Row(
        "commands of 300 kB, a window of 8 batches of 64 kB, 1 Gbit/s, jitter 60 ms",
        Network(megabits=1000, delay=5, jitter=60),
        (Client(1000 / 60, 1, 300_000, is_random=True),),
        max_batch_bytes=1 << 16,
        max_inflight=8,
    ),
    Row("10 MB/s, jitter 40 ms", Network(jitter=40), (Client(10, 10, 10_000),)),
    Row("one request each, commands of 400 kB", _REQUESTS, _small_with(400_000)),
    Row("one request each, commands of 1 MB", _REQUESTS, _small_with(1_000_000)),
    Row("one request each, commands of 4 MB", _REQUESTS, _small_with(4_000_000)),
    Row(
        "one request each, commands of 1 MB, send queue of 32 MB",
        _LIMITED_REQUESTS,
        _small_with(1_000_000),
    ),
    _behind("one request each, 30 MB behind, send queue of 32 MB", _LIMITED_REQUESTS),
    *(
        Row(
            f"one request each, delay 5 ms, commands of {size // 1000} kB at {percent} % of a link",
            Network(delay=5, is_shared=True),
            _half_large(size, percent),
            duration_ms=10_000,
        )
        for size, percent in ((100_000, 20), (100_000, 40), (250_000, 30), (500_000, 20))
    ),
)


class Figures(NamedTuple):
    """Of one run, or the means of several."""

    median_ms: float
    tail_ms: float
    copies: float
    catch_up_seconds: float
    """0 if no follower was absent, and infinite if it has not caught up."""

    def __str__(self) -> str:
        cell = f"{self.median_ms:.0f} / {self.tail_ms:.0f} / {self.copies:.1f}"
        if self.catch_up_seconds == inf:
            return f"{cell}; never"
        return f"{cell}; {self.catch_up_seconds:.1f}" if self.catch_up_seconds else cell


def run(release: Release, protocol: str, row: Row, seed: int) -> Figures:
    """One run of a row."""
    options = {"max_batch_bytes": row.max_batch_bytes}
    if row.max_inflight is not None and protocol == "raft":
        options["max_inflight"] = row.max_inflight
    c = TimedCluster(release, protocol, seed, row.sync_ms, options)
    if row.is_one_down or row.is_one_absent:
        c.down.add(_ABSENT)
    c.network = Network(row.network.megabits) if row.is_one_absent else row.network
    for client in row.clients:
        propose = partial(c.propose, [bytes(client.size)] * client.commands)
        if client.is_random:  # its times must not depend on the release
            c.at_random(client.period_ms, propose, Random(f"{client.size} bytes, seed {seed}"))
        else:
            c.every(client.period_ms, propose)
    end = c.now + row.duration_ms
    while c.now < end and c.messages < _MAX_MESSAGES:
        c.run(_STEP_MS)
    catch_up_seconds = _catch_up(c, row) if row.is_one_absent else 0
    times = sorted(c.latencies + c.open_ages())
    copies = c.bytes_sent / c.bytes_accepted / (2 - len(c.down))
    return Figures(median(times), times[len(times) * 99 // 100], copies, catch_up_seconds)


def _catch_up(c: TimedCluster, row: Row) -> float:
    """The seconds until the absent follower lacks less than the commands of 250 ms."""
    c.down.clear()
    c.network = row.network
    c.latencies.clear()
    began = c.now
    most = sum(250 * client.commands / client.period_ms for client in row.clients)
    while c.lag(_ABSENT) >= most:
        if c.now - began > _MAX_CATCH_UP_MS or c.messages > _MAX_MESSAGES:
            return inf
        c.run(_STEP_MS)
    return (c.now - began) / 1000


def misses(ours: Figures, earlier: Sequence[Figures]) -> list[str]:
    """The times that exceed the aim, each with its ratio to the best earlier one."""
    names = {"median": "median_ms", "99th percentile": "tail_ms", "catching up": "catch_up_seconds"}
    found = []
    for name, part in names.items():
        best = min(getattr(figures, part) for figures in earlier)
        if getattr(ours, part) > _MAX_RATIO * best:
            found.append(f"{name} {getattr(ours, part) / best:.2f}")
    return found


def lines(earlier: dict[str, Release], rows: Sequence[Row], seeds: int) -> Iterator[str]:
    """A table for each protocol, line by line."""
    for protocol in ("raft", "multi_paxos"):
        header = [protocol.replace("_", "-"), *earlier, "this tree", f"above {_MAX_RATIO} times"]
        yield f"\n| {' | '.join(header)} |"
        yield "|---" * len(header) + "|"
        for row in rows:
            cells = []
            for release in (*earlier.values(), import_module):
                runs = [run(release, protocol, row, seed) for seed in range(seeds)]
                cells.append(Figures(*map(mean, zip(*runs, strict=True))))
            missed = ", ".join(misses(cells[-1], cells[:-1]))
            yield f"| {' | '.join([row.name, *map(str, cells), missed])} |"


def main(arguments: Sequence[str]) -> int:
    """Print the tables. Returns the exit status."""
    parser = argparse.ArgumentParser(prog="python -m benchmarks.recovery", description=__doc__)
    parser.add_argument("--against", nargs="+", required=True, metavar="COMMIT")
    parser.add_argument("--seeds", type=int, default=3, metavar="N", help="default: 3")
    parser.add_argument("--rows", default="", metavar="TEXT", help="only rows with this text")
    asked = parser.parse_args(arguments)
    rows = [row for row in ROWS if asked.rows in row.name]
    if not rows:
        parser.error(f"--rows: no row's name has {asked.rows!r}; one is {ROWS[0].name!r}")
    if asked.seeds < 1:
        parser.error(f"--seeds: {asked.seeds} must be at least 1")
    try:
        copies = {name: Copy(read_revision(ROOT, name).files) for name in asked.against}
    except IonianError as error:
        parser.error(str(error))
    for line in lines({name: copy.module for name, copy in copies.items()}, rows, asked.seeds):
        print(line, flush=True)
    return 0
