"""Times `ionian check` in a checkout, for a ratio between two releases."""

from __future__ import annotations

import json
import statistics
import sys
import tempfile
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from benchmarks.page import (
    BenchmarkError,
    Row,
    call,
)

GIGABYTE = 10**9


@dataclass(frozen=True)
class Run:
    """The figures of one command or search."""

    seconds: float
    states: int = 0
    memory: int = 0


@dataclass(frozen=True)
class Ratio:
    """A run compared with another one. Its target is to take at most `most` times as long."""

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


def demand_equal(one: Run, other: Run) -> None:
    """Raise BenchmarkError unless two searches count the same states."""
    if one.states != other.states:
        raise BenchmarkError(f"the searches disagree: {one.states:,} and {other.states:,} states")
