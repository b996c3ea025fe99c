"""`python -m benchmarks.state_comparison [--quick]`: the cost of comparing and of storing states.

For the rates, two clusters of three processes take turns of one second: this code, and release
0.6.0. The turns last long enough for several comparisons. On a busy machine, trust the ratio of
processor time more than that of the rates.

For the longest wait, `snapshot` holds the GIL for 2.5 s, and a follower restarts while one client
writes. Release 0.5.0 is the yardstick there, because it compares no states.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from benchmarks.archives import unpack
from benchmarks.page import ROOT, BenchmarkError, Row, print_targets, target
from benchmarks.state_node import VALUE_BYTES
from ionian.impl.runtime.testing.ports import reserve_address

RELEASE = "178ef6a1"
WITHOUT_COMPARISON = "ca3ebfdc"
_SLOW_SNAPSHOT = 2.5
_NOISE = 0.1
"""Seconds by which the longest waits of two runs of one release may differ."""
_WINDOW = 64
_TURNS = {1_000: 20, 50_000_000: 60}
"""By the size of the state."""


class _Cluster:
    def __init__(
        self, stack: ExitStack, size: int, release: str | None, snapshot_seconds: float = 0
    ) -> None:
        self._stack = stack
        self._root = Path(stack.enter_context(TemporaryDirectory(prefix="ionian-benchmark-")))
        if release is not None:
            unpack(ROOT / "tests/data/stored" / release / "impl.tar.xz", self._root)
        self._code = ROOT if release is None else self._root
        self._arguments = [str(snapshot_seconds), *(reserve_address(stack) for _ in range(size))]
        self._processes: dict[int, subprocess.Popen[bytes]] = {}
        for node in range(1, size + 1):
            self.start(node)

    def start(self, node: int) -> None:
        """Start or restart a node."""
        if node in self._processes:
            self._processes[node].communicate()
        program = [sys.executable, "-P", str(ROOT / "benchmarks" / "state_node.py")]
        command = [*program, str(self._root / str(node)), str(node), *self._arguments]
        environment = os.environ | {"PYTHONPATH": str(self._code)}
        pipe = subprocess.PIPE
        process = subprocess.Popen(command, env=environment, stdin=pipe, stdout=pipe)
        self._processes[node] = self._stack.enter_context(process)
        self._stack.callback(process.kill)

    def ask(self, node: int, *call: object) -> Any:
        process = self._processes[node]
        assert process.stdin
        assert process.stdout
        process.stdin.write(json.dumps(call).encode() + b"\n")
        process.stdin.flush()
        if not (line := process.stdout.readline()):
            raise BenchmarkError("a node has ended")
        return json.loads(line)

    def processor_seconds(self) -> float:
        return float(sum(self.ask(node, "status")["used"] for node in self._processes))


@dataclass
class _Load:
    cluster: _Cluster
    commands: int = 0
    seconds: float = 0
    compared: set[int] = field(default_factory=set)

    def add(self, seconds: float) -> None:
        status = self.cluster.ask(1, "status")
        commands, took = self.cluster.ask(status["leader"], "load", _WINDOW, seconds)
        self.commands += commands
        self.seconds += took
        self.compared.add(status["compared"])


def _rate(size: int, turns: int, seconds: float) -> list[Row]:
    with ExitStack() as stack:
        ours, theirs = loads = [_Load(_Cluster(stack, 3, each)) for each in (None, RELEASE)]
        for load in loads:
            load.cluster.ask(1, "fill", size // VALUE_BYTES, False)
        before = [load.cluster.processor_seconds() for load in loads]
        for turn in range(turns):
            for load in loads if turn % 2 else reversed(loads):
                load.add(seconds)
        cost, their_cost = (
            (load.cluster.processor_seconds() - used) / load.commands
            for load, used in zip(loads, before, strict=True)
        )
    ratio = ours.commands / ours.seconds / (theirs.commands / theirs.seconds)
    figure = f"{ratio:.3f}; per processor second {their_cost / cost:.3f}"
    figure += f"; {len(ours.compared) - 1} comparisons"
    aim = f"a state of {size:,} bytes: no fewer commands per second than {RELEASE}"
    return target(aim, [("", figure, ratio >= 1)])


def _snapshot(rows: int) -> list[Row]:
    ratios = []
    for release in (None, WITHOUT_COMPARISON):
        with ExitStack() as stack:
            cluster = _Cluster(stack, 1, release)
            cluster.ask(1, "fill", rows, True)
            seconds, pickled = cluster.ask(1, "snapshot")
            ratios.append(seconds / pickled)
    aim = f"a snapshot of {rows:,} small dataclasses: at most 3 times pickle's time"
    figure = f"{ratios[0]:.2f}; {WITHOUT_COMPARISON}: {ratios[1]:.2f}"
    return target(aim, [("", figure, ratios[0] <= 3)])


def _longest_wait(release: str | None, scale: float) -> float:
    with ExitStack() as stack:
        cluster = _Cluster(stack, 3, release, _SLOW_SNAPSHOT * scale)
        cluster.ask(1, "status")
        time.sleep(2 * scale)  # for the comparison after the start
        cluster.ask(1, "fill", 1, False)
        for node in (3, 2, 1):  # so that each knows how long that takes
            cluster.ask(node, "snapshot")
        time.sleep(22 * scale)  # for the periodic comparison
        leader = cluster.ask(1, "status")["leader"]
        follower = leader % 3 + 1
        cluster.start(follower)
        cluster.ask(follower, "status")
        return float(cluster.ask(leader, "longest_wait", 16 * scale))


def _restart(scale: float) -> list[Row]:
    ours, wanted, last = (_longest_wait(r, scale) for r in (None, WITHOUT_COMPARISON, RELEASE))
    aim = f"the longest wait of a write when a follower restarts: as in {WITHOUT_COMPARISON}"
    figure = f"{ours:.3f} s; {WITHOUT_COMPARISON}: {wanted:.3f} s; {RELEASE}: {last:.3f} s"
    return target(aim, [("", figure, ours <= wanted + _NOISE)])


def main(words: Sequence[str]) -> int:
    """Print the targets."""
    if set(words) - {"--quick"}:
        print("error: the only option is --quick", file=sys.stderr)
        return 2
    rows = _snapshot(5000 if words else 500_000)
    for size, turns in _TURNS.items():
        rows += _rate(size // 100, 1, 0.1) if words else _rate(size, turns, 1)
    rows += _restart(0.02 if words else 1)
    print_targets(rows)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
