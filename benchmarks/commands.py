"""`python -m benchmarks.commands checks|proofs [--quick | --write]`: how long a user waits."""

import argparse
import sys
import tempfile
from collections.abc import Sequence
from functools import partial
from importlib import metadata
from pathlib import Path

from benchmarks.code_proofs import run_command
from benchmarks.page import PERFORMANCE, ROOT, Figures, Row, publish, table

_CHECKS = """\
## Checks

`python -m benchmarks.commands checks`. {machine}

Each command runs once, from start to exit, on all cores and with an empty cache. So its time
includes compiling, the certificate and the audit.
Memory is that of all its processes together.
[The evidence](../explanation/evidence.md#checked) has the numbers of states.

{rows}
"""
_PROOFS = """\
## Proofs

`python -m benchmarks.commands proofs`. {machine}

These commands are measured like [the checks](#checks).

{rows}
"""
_PAGES = {"checks": _CHECKS, "proofs": _PROOFS}
_LIBRARIES = {"checks": "llvmlite", "proofs": "z3-solver"}
_COMMANDS = {
    "checks": (
        "check raft",
        "check raft --terms 3 --index 3",
        "check raft --nodes 5",
        "check raft --terms 4",
        "check raft --nodes 5 --terms 5 --index 3",
        "check deployed-raft --members 1",
        "check paxos --acceptors 5 --ballots 4",
        "check paxos --acceptors 7 --ballots 4",
    ),
    "proofs": (
        "prove paxos",
        "prove raft",
        "prove durable-raft",
    ),
}


def measure(kind: str, quick: bool) -> tuple[str, bool]:
    """The section of the page, and whether a command failed."""
    found, rows = Figures(), list[Row]()

    def add_row(words: str) -> None:
        with tempfile.TemporaryDirectory() as cache:
            run = run_command(words, ROOT, Path(cache))
        times = f"{run.seconds:.1f}", f"{run.processor_seconds:.1f}"
        rows.append((f"`ionian {words}`", *times, f"{run.memory / 1e6:,.0f} MB"))

    for words in _COMMANDS[kind][: 1 if quick else None]:
        found.attempt(words, partial(add_row, words))
    versions = {_LIBRARIES[kind]: metadata.version(_LIBRARIES[kind])}
    shown = table(["command", "s", "processor s", "memory"], rows)
    return found.page(_PAGES[kind], versions, rows=shown), found.failed


def main(arguments: Sequence[str] | None = None) -> int:
    """Read the command line."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("kind", choices=_COMMANDS)
    asked, others = parser.parse_known_args(arguments)
    return publish(PERFORMANCE, partial(measure, asked.kind), others)


if __name__ == "__main__":
    sys.exit(main())
