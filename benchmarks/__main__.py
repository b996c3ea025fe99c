"""`python -m benchmarks [--quick | --write]`: measure how fast Ionian explores, beside its peers.

`--write` updates docs/performance.md.

The peers take part if they are found: `spin` and `gcc` on the `PATH`, TLC through
`TLA2TOOLS_JAR=/path/to/tla2tools.jar` with `java`. All explorers of a space must find the same
number of distinct states and the same depth.

- Ionian times exploring, with compiled code at hand, all properties and witnesses checked, and
  links for shortest counterexamples kept.
- Spin runs `paxos.pml`: state packed into bytes, guards and updates in C, agreement and validity
  evaluated only where a step can break them. The times are its own, in hundredths of a second,
  after code generation and `gcc -O3`.
- TLC runs what `ionian export tla` writes, with two workers. The times include Java's start,
  because TLC gives whole seconds.
"""

from __future__ import annotations

import sys
import tempfile
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from importlib import metadata
from typing import Any

from benchmarks import explorers
from benchmarks.explorers import Exploration, Space
from benchmarks.page import PERFORMANCE, Figures, Row, ionian, print_targets, publish, table, target
from model_check.behaviour.wording import counted


def _paxos(ballots: int, repeats: int) -> Space:
    return Space("paxos", {"acceptor": 3, "ballot": ballots, "value": 2}, repeats)


def _raft(max_depth: int, workers: tuple[int, ...]) -> Space:
    return Space("raft", {"node": 3, "term": 2, "index": 1, "value": 1}, 1, workers, max_depth)


# Without symmetry, the first 19 levels of Raft's default scope have some 26 million states.
FULL = (_paxos(3, 7), _paxos(4, 3), _raft(19, (2,)))
QUICK = (_paxos(1, 2), _paxos(2, 2), _raft(8, (1, 2)))
LIMITS = {"check": 100, "break": 330}
"""The time limit of each command, in seconds. It is longer than the command's target."""

_LARGE = 1_000_000
"""Smaller searches are too short for a steady rate."""

_PAGE = """\
## Exploring

`python -m benchmarks`. {machine}

These searches use no reductions, and are timed without compiling. Spin runs
[a model written for speed](../benchmarks/paxos.pml), and compares whole states;
Ionian compares 64-bit fingerprints. One protocol does not show which tool is faster on your spec.

{explorations}

{commands}
"""


@dataclass
class Found(Figures):
    """All measured figures. A command has its seconds from start to exit, and its result."""

    explorations: list[Exploration] = field(default_factory=list)
    compilings: dict[str, tuple[float, float]] = field(default_factory=dict)
    commands: dict[str, tuple[float, Mapping[str, Any]]] = field(default_factory=dict)


def measure(quick: bool) -> Found:
    """Measure everything."""
    found, spaces = Found(), QUICK if quick else FULL

    def compiling(space: Space) -> None:
        found.compilings[replace(space, max_depth=None).name] = explorers.compiling(space)

    def command(name: str) -> None:
        with tempfile.TemporaryDirectory() as cache:
            found.commands[name] = ionian(name, "raft", limit=LIMITS[name], IONIAN_CACHE_DIR=cache)

    for space in spaces:
        found.attempt(
            f"Ionian, {space.name}",
            lambda space=space: found.explorations.extend(explorers.explore(space)),
        )
    for space in (spaces[0], spaces[2]):
        found.attempt(f"compiling, {space.name}", partial(compiling, space))
    for space in spaces[:2]:
        found.attempt(
            f"Spin, {space.name}",
            lambda space=space: found.explorations.extend(explorers.spin(space)),
            explorers.spin_missing(),
        )
    for properties in (True, False):
        found.attempt(
            "TLC",
            lambda properties=properties: found.explorations.extend(
                explorers.tlc(spaces[0], properties)
            ),
            explorers.tlc_missing(),
        )
    for name in () if quick else LIMITS:
        found.attempt(f"ionian {name} raft", partial(command, name))
    explorers.agree(found.explorations)
    return found


def targets(found: Found) -> list[Row]:
    """Each target with its figure."""
    ours = {(e.space.name, e.workers): e for e in found.explorations if e.explorer == "Ionian"}
    small = sorted(
        (e for e in ours.values() if e.space.sizes.get("ballot") == 3), key=lambda e: e.median
    )[:1]
    large = [
        e for (_, workers), e in ours.items() if workers == 2 and e.space.sizes.get("ballot") == 4
    ]
    raft = [e for (_, workers), e in ours.items() if workers == 2 and e.space.spec == "raft"]
    ratios = {
        name: e.median / ours[name, 2].median
        for (name, workers), e in ours.items()
        if workers == 1 and (name, 2) in ours and e.states > 5_000_000
    }
    check, breaking = ([found.commands[name]] if name in found.commands else [] for name in LIMITS)
    return [
        *target(
            "Paxos, 3 ballots: explored in under 0.15 s",
            [
                ("", f"{e.median:.3f} s with {counted(e.workers, 'worker')}", e.median < 0.15)
                for e in small
            ],
        ),
        *target(
            "Paxos, 4 ballots: at least 2,000,000 distinct states a second with 2 workers",
            [("", f"{e.rate:,.0f}", e.rate >= 2e6) for e in large],
        ),
        *target(
            "2 workers: at least 1.6 times 1 worker, on more than 5,000,000 states",
            [(n, f"{r:.2f} times", r >= 1.6) for n, r in ratios.items()],
        ),
        *target(
            "Raft, 3 nodes: at least 500,000 distinct states a second with 2 workers, "
            "over at least 20,000,000",
            [
                ("", f"{e.rate:,.0f} over {e.states:,}", e.rate >= 5e5 and e.states >= 2e7)
                for e in raft
            ],
        ),
        *target(
            "Compiling: at most 15 s the first time",
            [
                (name, f"{first:.1f} s", first <= 15)
                for name, (first, _) in found.compilings.items()
            ],
        ),
        *target(
            "Compiling: under 1 s from the cache",
            [
                (name, f"{cached:.2f} s", cached < 1)
                for name, (_, cached) in found.compilings.items()
            ],
        ),
        *target(
            "`ionian check raft` ends within 60 s with compilation",
            [
                (
                    "",
                    f"{wall:.1f} s, {result['verdict']}",
                    wall <= 60 and result["verdict"] == "holds",
                )
                for wall, result in check
            ],
        ),
        *target(
            "`ionian break raft` in under 5 minutes",
            [("", f"{wall:.0f} s", wall < 300) for wall, _ in breaking],
        ),
    ]


def _memory(e: Exploration) -> str:
    return "" if e.memory is None else f"{e.memory / 1e6:,.0f} MB"


def _exploration(e: Exploration) -> Row:
    times = f"{min(e.seconds):.3f}", f"{e.median:.3f}", str(len(e.seconds))
    return (
        e.space.name,
        e.explorer,
        str(e.workers),
        f"{e.states:,}",
        str(e.depth),
        *times,
        f"{e.rate:,.0f}",
        _memory(e),
    )


def _commands(found: Found) -> str:
    parts = []
    if "check" in found.commands:
        wall, result = found.commands["check"]
        missed = (
            ", ".join(name for name, depth in result["witnesses"].items() if depth is None)
            or "none"
        )
        times = (
            f"{wall:.1f} s ({result['compile_seconds']:.1f} s compiling, {result['seconds']:.1f} "
            "s exploring)"
        )
        parts.append(
            f"`ionian check raft`: {times}, {result['verdict']}, {result['distinct_states']:,} "
            f"boxes; witnesses not reached: {missed}."
        )
    if "break" in found.commands:
        wall, result = found.commands["break"]
        rows = [
            (
                r["rule"],
                r["verdict"],
                r["property"] or "",
                str(r["length"] or ""),
                f"{r['seconds']:.1f}",
            )
            for r in result["rules"]
        ]
        parts += [
            f"`ionian break raft`: {wall:.1f} s for {len(rows)} rules.",
            table(["rule removed", "verdict", "property", "steps", "s"], rows),
        ]
    return "\n\n".join(parts) or "None was measured."


def details(found: Found) -> str:
    """All figures, for whoever measures."""
    header = [
        "space",
        "explorer",
        "workers",
        "distinct states",
        "depth",
        "best s",
        "median s",
        "runs",
        "states/s",
        "memory",
    ]
    explorations = table(header, map(_exploration, found.explorations))
    compilings = [
        (name, f"{first:.1f}", f"{cached:.2f}")
        for name, (first, cached) in found.compilings.items()
    ]
    return "\n\n".join(
        [
            explorations,
            table(["compiling", "first s", "from the cache s"], compilings),
            _commands(found),
        ]
    )


def render(found: Found) -> str:
    """The section of the page."""
    large = sorted((e for e in found.explorations if e.states > _LARGE), key=lambda e: e.space.name)
    rows = [(e.space.name, e.explorer, str(e.workers), f"{e.rate:,.0f}", _memory(e)) for e in large]
    commands = [
        f"`ionian {name} raft` takes {wall:.1f} s"
        for name, (wall, _) in found.commands.items()
        if name != "check"  # `against_release` has that figure
    ]
    return found.page(
        _PAGE,
        {"llvmlite": metadata.version("llvmlite")} | explorers.versions(),
        explorations=table(["space", "explorer", "workers", "distinct states/s", "memory"], rows),
        commands=f"With an empty cache, {' and '.join(commands)}." if commands else "",
    )


def _page(quick: bool) -> tuple[str, bool]:
    found = measure(quick)
    print(details(found), end="\n\n")
    print_targets(targets(found))
    return render(found), found.failed


if __name__ == "__main__":
    sys.exit(publish(PERFORMANCE, _page))
