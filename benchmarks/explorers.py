"""Measures how fast Ionian and Spin explore the same states.

Spin takes part if it is installed, and runs `paxos.pml`.
"""

import re
import shutil
import tempfile
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from benchmarks.page import BenchmarkError, call, ionian

MODEL = Path(__file__).with_name("paxos.pml")
SPIN_SEARCHES = {"breadth-first": ("-DBFS",), "depth-first": ()}
PEER_SECONDS = 150
"""The time limit of a peer, in seconds."""


@dataclass(frozen=True)
class Space:
    """The states of a protocol at a scope."""

    spec: str
    sizes: Mapping[str, int]

    @property
    def name(self) -> str:
        """The name in tables: `Paxos, 3 acceptors, 3 ballots, 2 values`."""
        counts = [
            f"{size} {sort if sort == 'index' or size == 1 else sort + 's'}"
            for sort, size in self.sizes.items()
        ]
        return ", ".join([self.spec.capitalize(), *counts])

    @property
    def scope(self) -> tuple[str, ...]:
        """The scope as options of `ionian`."""
        return tuple(word for sort, size in self.sizes.items() for word in (f"--{sort}", str(size)))


@dataclass(frozen=True)
class Exploration:
    """One explorer on one space. `memory` is in bytes, as the explorer reports it."""

    explorer: str
    space: Space
    workers: int
    states: int
    depth: int
    seconds: float
    memory: int | None = None

    @property
    def rate(self) -> float:
        """Distinct states a second. A time below 1 ms counts as 1 ms."""
        return self.states / max(self.seconds, 0.001)


def explore(space: Space) -> list[Exploration]:
    """Explore a space with Ionian, with one worker and with two. Every property must hold."""
    plain = ("--no-symmetry", "--no-eager", "--no-diagrams")
    found = []
    for workers in (1, 2):
        command = ("check", space.spec, *space.scope, *plain, "--workers", str(workers))
        # The first run compiles the program. The second takes it from the cache.
        ionian(*command, IONIAN_PROGRAM="optimized")
        _, done = ionian(*command, IONIAN_PROGRAM="optimized")
        if done["verdict"] != "holds":
            raise BenchmarkError(f"{space.name}: the verdict is {done['verdict']}")
        counts = done["distinct_states"], done["depth"]
        found.append(
            Exploration("Ionian", space, workers, *counts, done["seconds"], done["memory"])
        )
    return found


def spin_missing() -> str:
    """Why Spin cannot run; empty if it can."""
    missing = [program for program in ("spin", "gcc") if shutil.which(program) is None]
    return f"Spin: no {' and no '.join(missing)} on the PATH" if missing else ""


def spin(space: Space) -> list[Exploration]:
    """Explore Paxos with Spin's own exact searches, on one core.

    The times are Spin's, without compiling.
    """
    with tempfile.TemporaryDirectory() as folder:
        call(["spin", f"-DBALLOTS={space.sizes['ballot']}", "-a", str(MODEL)], folder=folder)
        found = []
        for name, flags in SPIN_SEARCHES.items():
            call(
                [
                    "gcc",
                    "-O3",
                    "-w",
                    "-DSAFETY",
                    "-DNOREDUCE",
                    "-DMEMLIM=8000",
                    *flags,
                    "-o",
                    "pan",
                    "pan.c",
                ],
                folder=folder,
            )
            # Enough slots for all states (185,369 and some 8 million), without unused memory.
            slots = "-w20" if space.sizes["ballot"] < 4 else "-w24"
            output = call(["./pan", slots], folder=folder, limit=PEER_SECONDS)
            if int(_read(r"errors: (\d+)", output)):
                raise BenchmarkError(f"Spin, {name}: {space.name}: Spin finds an error")
            seconds = float(_read(r"elapsed time ([\d.e+-]+) seconds", output))
            states, depth = (
                int(_read(r"(\d+) states, stored", output)),
                int(_read(r"depth reached (\d+)", output)),
            )
            memory = int(float(_read(r"([\d.]+)\s+total actual memory", output)) * 1e6)
            found.append(Exploration(f"Spin, {name}", space, 1, states, depth, seconds, memory))
    return found


def agree(found: list[Exploration]) -> None:
    """Raise BenchmarkError if the explorers did not explore the same states."""
    for name in {e.space.name for e in found}:
        same = [e for e in found if e.space.name == name]
        if len({(e.states, e.depth) for e in same}) > 1:
            raise BenchmarkError(
                f"{name}: the explorers disagree: "
                f"{'; '.join(f'{e.explorer}: {e.states} states, depth {e.depth}' for e in same)}"
            )


def versions() -> dict[str, str]:
    """The versions of the peers that are installed."""
    found = {}
    if not spin_missing():
        found["Spin"] = call(["spin", "-V"]).split(" -- ")[0].strip().removeprefix("Spin Version ")
    return found


def _read(pattern: str, output: str) -> str:
    found = re.search(pattern, output)
    if found is None:
        raise BenchmarkError(f"no `{pattern}` in the output of a peer: {output[-200:]}")
    return found[1]
