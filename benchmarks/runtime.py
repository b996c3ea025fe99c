"""`python -m benchmarks.runtime [ROW ...] [--quick | --write]`: `Replica` in three processes.

The rows are rate, latency, failover, growth, snapshot, dicts, link and waiters; by default all.
PySyncObj takes part if it is installed. It runs with and without batches, and the better rate
counts. The round trip is between two processes with blocking sockets; the fsync follows an append,
with no other writer. The disk is that of `TMPDIR`.
"""

import asyncio
import math
import socket
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial
from itertools import combinations, product
from statistics import median

from benchmarks import pysyncobj_peer
from benchmarks.archives import RELEASE
from benchmarks.page import (
    PERFORMANCE,
    UNDER_STRESS,
    BenchmarkError,
    Figures,
    Row,
    print_targets,
    publish,
    table,
    target,
)
from benchmarks.replicas import (
    COMMAND,
    ELECTION_TIMEOUT,
    LONGEST,
    SPAWN,
    VALUE_BYTES,
    Cluster,
    Wait,
)
from benchmarks.slow_links import SlowLinks
from benchmarks.waiters import commands_for_each
from ionian.platforms.syncing import sync_file

_PAGE = """\
## Replicas

`python -m benchmarks.runtime rate latency waiters`. {machine}

Three processes on loopback share the cores and one disk, with default options, and sync every
write. Commands have 16 bytes, and are submitted in the leader's process. PySyncObj, a Raft library
for Python, writes nothing to disk here.

{rows}
"""
_STRESS = """\
## Replicas under stress

`python -m benchmarks.runtime failover growth snapshot dicts link`. {machine}

{rows}
"""
_SECTIONS = {
    _PAGE: ("rate", "latency", "waiters"),
    _STRESS: ("failover", "growth", "snapshot", "dicts", "link"),
}
_FILES = {_PAGE: PERFORMANCE, _STRESS: UNDER_STRESS}
_MIN_SHARE = 0.95
"""The share of the release's rate that replicas must keep."""


@dataclass
class Found(Figures):
    """The rows of the page, and of the targets."""

    quick: bool = False
    rows: list[Row] = field(default_factory=list)
    targets: list[Row] = field(default_factory=list)

    def aim(self, aim: str, figure: float, met: bool) -> None:
        """Note a target."""
        self.targets += target(aim, [("", f"{figure:.2f}", met)])


@dataclass
class _Load:
    """What one cluster has done in all its turns."""

    commands: int = 0
    seconds: float = 0
    processor_seconds: float = 0
    memory: int = 0

    def add(self, cluster: Cluster, window: int, seconds: float) -> None:
        leader = cluster.leader()
        used = cluster.processor_seconds()
        began = time.perf_counter()
        self.commands += cluster.ask(leader, "load", window, seconds)
        self.seconds += time.perf_counter() - began
        self.processor_seconds += cluster.processor_seconds() - used
        self.memory = max(self.memory, cluster.memory())

    @property
    def rate(self) -> float:
        return self.commands / self.seconds

    @property
    def cost(self) -> float:
        """The processor seconds of a command. Other programs disturb this less than the rate."""
        return self.processor_seconds / self.commands


def rate(found: Found) -> None:
    """Commands a second, in turns with the release, and beside PySyncObj."""
    turns, seconds = (1, 0.2) if found.quick else (8, 1)
    for window in (64, 1024):
        ours, released = _Load(), _Load()
        with Cluster() as cluster, Cluster(of_release=True) as release:
            for _ in range(turns):
                ours.add(cluster, window, seconds)
                released.add(release, window, seconds)
        cost = ours.cost * 1e6
        figure = f"{ours.rate:,.0f} commands/s; {cost:.0f} µs of processor time each, on all nodes"
        found.rows.append((f"{window:,} outstanding", figure))
        speed = ours.rate / released.rate
        efficiency = released.cost / ours.cost
        memory = ours.memory / released.memory
        aim = f"{window} outstanding: {_MIN_SHARE} of the rate of {RELEASE}"
        found.aim(aim, speed, speed >= _MIN_SHARE)
        found.aim(f"{aim}, by processor time", efficiency, efficiency >= _MIN_SHARE)
        found.aim(f"{window} outstanding: at most 1.2 times its memory", memory, memory <= 1.2)
        peer = partial(_peer, found, window, min(5, turns * seconds), ours.rate)
        found.attempt("PySyncObj", peer, pysyncobj_peer.missing())


def _peer(found: Found, window: int, seconds: float, ours: float) -> None:
    # With batches it waits for a timer, which costs much if few commands are outstanding.
    theirs = max(1, *(pysyncobj_peer.rate(window, seconds, batches) for batches in (True, False)))
    figure = f"{theirs:,.0f} commands/s; ratio {ours / theirs:.1f}"
    found.rows.append((f"PySyncObj, {window:,} outstanding", figure))
    found.aim(f"{window} outstanding: 3 times PySyncObj", ours / theirs, ours >= 3 * theirs)


def latency(found: Found) -> None:
    """One command at a time, in turns with the release and with its two unavoidable parts."""
    commands, released, trips, syncs = [], [], [], []
    used = 0.0
    with (
        Cluster() as cluster,
        Cluster(of_release=True) as release,
        _echo() as link,
        (cluster.root / "probe").open("ab", 0) as file,
    ):
        leader = cluster.leader()
        for _ in range(1 if found.quick else 10):
            used -= cluster.processor_seconds()
            commands += cluster.ask(leader, "latencies", 200)
            used += cluster.processor_seconds()
            released += release.ask(release.leader(), "latencies", 200)
            trips += _times(lambda: (link.send(COMMAND), link.recv(100)))
            syncs += _times(lambda: (file.write(COMMAND), sync_file(file.fileno())))
    cost = used / len(commands) * 1e3
    ours, trip, sync = (1e3 * median(times) for times in (commands, trips, syncs))
    ratio = ours / (trip + sync)
    parts = f"{ratio:.1f} times a round trip ({trip:.2f} ms) plus an fsync ({sync:.2f} ms)"
    figure = f"{ours:.2f} ms: {parts}; {cost:.2f} ms of processor time on all nodes"
    found.rows.append(("1 outstanding, median", figure))
    found.aim("1 outstanding: at most 1.5 times (round trip + fsync)", ratio, ratio <= 1.5)
    share = median(commands) / median(released)
    found.aim(f"1 outstanding: at most 1.1 times the time of {RELEASE}", share, share <= 1.1)


def _times(work: Callable[[], object]) -> Iterator[float]:
    for _ in range(200):
        began = time.perf_counter()
        work()
        yield time.perf_counter() - began


@contextmanager
def _echo() -> Iterator[socket.socket]:
    with socket.create_server(("127.0.0.1", 0)) as server:
        link = socket.create_connection(server.getsockname())
        with server.accept()[0] as theirs:
            process = SPAWN.Process(target=_repeat, args=(theirs,), daemon=True)
            process.start()
    with link:
        yield link
    process.join()


def _repeat(link: socket.socket) -> None:
    while data := link.recv(100):
        link.send(data)


def failover(found: Found) -> None:
    """From the leader's kill to the result of a command at another node."""
    waits = []
    with Cluster() as cluster:
        for _ in range(1 if found.quick else 10):
            leader = cluster.leader()
            cluster.ask(leader, "load", 64, 0.1)
            began = time.perf_counter()
            cluster.kill(leader)
            cluster.ask(leader % 3 + 1, "latencies", 1)
            waits.append((time.perf_counter() - began) / ELECTION_TIMEOUT)
            cluster.start(leader)
    figure = (
        f"median {median(waits):.2f} election timeouts, worst of {len(waits)}: {max(waits):.2f}"
    )
    found.rows.append(("writes resume after the leader's kill", figure))
    found.aim("writes resume within 2.5 election timeouts", max(waits), max(waits) <= 2.5)


def growth(found: Found) -> None:
    """The most memory and disk so far. Both rise and fall with each snapshot, so it looks often."""
    step = 10 if found.quick else 2000
    sizes: dict[str, list[int]] = {"memory": [], "disk": []}
    with Cluster() as cluster:
        leader = cluster.leader()
        for _ in range(1000):
            cluster.ask(leader, "load", step // 2, math.inf, step)
            sizes["memory"].append(cluster.memory())
            sizes["disk"].append(max(map(cluster.disk, cluster.members)))
    for name, seen in sizes.items():
        early, late = max(seen[:100]), max(seen)
        what = f"peak {name} use of a node, up to {100 * step:,} and {1000 * step:,} commands"
        found.rows.append((what, f"{early / 1e6:.2f} MB and {late / 1e6:.2f} MB"))
        found.aim(f"{name} grows at most 1.2 times", late / early, late <= 1.2 * early)


def snapshot(found: Found) -> None:
    """Two nodes write a large snapshot under load. Then the third gets it, and restores it."""
    keys = 10_000 if found.quick else 1_000_000
    end = time.monotonic() + LONGEST
    with Cluster() as cluster:
        leader = cluster.leader()
        term = cluster.ask(leader, "status").term
        late = leader % 3 + 1
        cluster.kill(late)
        cluster.ask(leader, "latencies", keys // 2000, 2000)
        waits = cluster.ask(leader, "latencies", 3, bytes(1 << 20))  # now a snapshot is due
        while not cluster.ask(leader, "status").snapshot_index and time.monotonic() < end:
            waits += cluster.ask(leader, "latencies", 10)
        began = time.perf_counter()
        cluster.start(late)
        cluster.ask(late, "status")
        caught_up = time.perf_counter() - began
        size = cluster.disk(late)
        elections = max(cluster.ask(node, "status").term for node in cluster.members) - term
    if size < keys * VALUE_BYTES:
        raise BenchmarkError(f"the late node has only {size} bytes")
    times = f"commands waited up to {max(waits):.1f} s; a node caught up in {caught_up:.1f} s"
    what = f"a snapshot of {size / 1e6:.0f} MB, {keys:,} keys"
    found.rows.append((what, f"{elections} elections; {times}"))
    found.aim("a large snapshot causes no election", elections, elections == 0)


def dicts(found: Found) -> None:
    """A snapshot of small dicts, beside pickle. Then all nodes want one at once."""
    keys = 10_000 if found.quick else 1_000_000
    with Cluster(snapshot_bytes=1 << 40) as cluster:
        leader = _fill(cluster, keys)
        ours = cluster.ask(leader, "snapshot")
        pickled = cluster.ask(leader, "pickle")
        cluster.ask(leader, "latencies", 1)
        silence = _longest_without_majority(cluster.ask_all(list(cluster.members), "silences"))
    ratio = f"{ours / pickled:.2f} times pickle's"
    what = f"a snapshot of {keys:,} small dicts"
    found.rows.append((what, f"{ours:.2f} s of processor time: {ratio}"))
    found.rows.append(
        ("longest time without a quorum while all nodes take a snapshot", f"{silence:.2f} s")
    )
    found.aim("a snapshot: at most 1.5 times pickle's time", ours / pickled, ours <= 1.5 * pickled)
    found.aim("a majority answers throughout; seconds without", silence, silence < ours / 4)


def _fill(cluster: Cluster, keys: int) -> int:
    cluster.ask(cluster.leader(), "latencies", keys // 2000, -2000)
    return cluster.leader()


def _longest_without_majority(waits: list[list[Wait]]) -> float:
    """The longest overlap of the stale reads of two nodes."""
    pairs = (pair for one, other in combinations(waits, 2) for pair in product(one, other))
    return max(0, *(min(a.ended, b.ended) - max(a.began, b.began) for a, b in pairs))


def link(found: Found) -> None:
    """One large command, with a relay of 16 Mbit/s before each node."""
    size, rate = (400_000 if found.quick else 4_000_000), 2e6
    cluster = Cluster()
    with SlowLinks(cluster, rate), cluster:
        leader = cluster.leader()
        term = cluster.ask(leader, "status").term
        (seconds,) = cluster.ask(leader, "latencies", 1, bytes(size))
        elections = max(cluster.ask(node, "status").term for node in cluster.members) - term
    ratio = seconds / (size / rate)
    figure = f"{seconds:.2f} s, {ratio:.2f} times its transfer; {elections} elections"
    found.rows.append((f"a command of {size / 1e6:g} MB at 16 Mbit/s", figure))
    is_met = ratio <= 2 and not elections
    found.aim("it takes at most 2 times its transfer, with no election", ratio, is_met)


def waiters(found: Found) -> None:
    """The commands for each of 6 waiters, and for each of 60, at one node."""
    for what, at_queue in (("lock handover", False), ("queue item", True)):
        few, many = (asyncio.run(commands_for_each(n, at_queue=at_queue)) for n in (6, 60))
        found.rows.append((f"commands per {what}", f"{few:g} with 6 waiters, {many:g} with 60"))
        found.aim(f"{what}: as many commands with 60 waiters as with 6", many / few, many == few)


ROWS = {
    row.__name__: row for row in (rate, latency, failover, growth, snapshot, dicts, link, waiters)
}


def _page(template: str, names: Sequence[str], quick: bool) -> tuple[str, bool]:
    found = Found(quick=quick)
    for name in names:
        found.attempt(name, partial(ROWS[name], found))
    print_targets(found.targets)
    versions = {"PySyncObj": pysyncobj_peer.version()} if "rate" in names else {}
    rows = table(["what", "figure"], found.rows)
    return found.page(template, versions, rows=rows), found.failed


def main(words: Sequence[str]) -> int:
    """Measure the rows that are named."""
    names = [word for word in words if word in ROWS] or list(ROWS)
    options = [word for word in words if word not in ROWS]
    status = 0
    for template, rows in _SECTIONS.items():
        chosen = [name for name in rows if name in names]
        if "--write" in words and 0 < len(chosen) < len(rows):
            print(f"error: --write replaces a section; name {' '.join(rows)}", file=sys.stderr)
            return 2
        if chosen:
            measure = partial(_page, template, chosen)
            status = max(status, publish(_FILES[template], measure, options))
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
