"""`python -m benchmarks.state_comparison [--quick]`: the cost of comparing and of storing states.

Two clusters of three processes take turns of one second: this code, with its automatic comparison,
and ca3ebfdc, which has none. The turns last long enough for several comparisons. On a busy machine,
trust the ratio of processor time more than that of the rates.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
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

RELEASE = "ca3ebfdc"
_WINDOW = 64
_TURNS = {1_000: 20, 50_000_000: 60}
"""By the size of the state."""


class _Cluster:
    def __init__(self, stack: ExitStack, size: int, is_release: bool) -> None:
        root = Path(stack.enter_context(TemporaryDirectory(prefix="ionian-benchmark-")))
        if is_release:
            unpack(ROOT / "tests/data/stored" / RELEASE / "impl.tar.xz", root)
        environment = os.environ | {"PYTHONPATH": str(root if is_release else ROOT)}
        addresses = [reserve_address(stack) for _ in range(size)]
        program = [sys.executable, "-P", str(ROOT / "benchmarks" / "state_node.py")]
        self._processes: dict[int, subprocess.Popen[bytes]] = {}
        for node in range(1, size + 1):
            command = [*program, str(root / str(node)), str(node), *addresses]
            pipe = subprocess.PIPE
            process = subprocess.Popen(command, env=environment, stdin=pipe, stdout=pipe)
            self._processes[node] = stack.enter_context(process)
            stack.callback(process.kill)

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
        ours, theirs = loads = [_Load(_Cluster(stack, 3, release)) for release in (False, True)]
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
    aim = f"a state of {size:,} bytes: at least 0.97 times the commands per second of {RELEASE}"
    return target(aim, [("", figure, ratio >= 0.97)])


def _snapshot(rows: int) -> list[Row]:
    ratios = []
    for is_release in (False, True):
        with ExitStack() as stack:
            cluster = _Cluster(stack, 1, is_release)
            cluster.ask(1, "fill", rows, True)
            seconds, pickled = cluster.ask(1, "snapshot")
            ratios.append(seconds / pickled)
    aim = f"a snapshot of {rows:,} small dataclasses: at most 3 times pickle's time"
    return target(aim, [("", f"{ratios[0]:.2f}; {RELEASE}: {ratios[1]:.2f}", ratios[0] <= 3)])


def main(words: Sequence[str]) -> int:
    """Print the targets."""
    if set(words) - {"--quick"}:
        print("error: the only option is --quick", file=sys.stderr)
        return 2
    rows = _snapshot(5000 if words else 500_000)
    for size, turns in _TURNS.items():
        rows += _rate(size // 100, 1, 0.1) if words else _rate(size, turns, 1)
    print_targets(rows)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
