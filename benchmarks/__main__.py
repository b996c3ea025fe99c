"""`python -m benchmarks [--quick | --write]`: compare the speed of Ionian and Spin.

Spin takes part if `spin` and `gcc` are on the `PATH`. Both explorers must find the same number of
distinct states and the same depth.

- Ionian times exploring, with compiled code in the cache, all properties and witnesses checked, and
  links for shortest counterexamples kept.
- Spin runs `paxos.pml`: state packed into bytes, guards and updates in C, agreement and validity
  evaluated only where a step can break them. The times are its own, in hundredths of a second,
  after code generation and `gcc -O3`.
"""

import sys
from importlib import metadata

from benchmarks import explorers
from benchmarks.explorers import Exploration, Space
from benchmarks.page import PERFORMANCE, Figures, Row, publish, table

_PAGE = """\
## Exploring

`python -m benchmarks`. {machine}

Each explorer visits the same states of Paxos with three acceptors and two values, one by one:
without reductions or decision diagrams. Each row is one run, without compilation time. Spin runs
[a model written for speed](../../benchmarks/paxos.pml), and compares whole states; Ionian compares
64-bit fingerprints. One protocol does not show which tool is faster on your spec.

{rows}
"""
_HEADER = ("explorer", "workers", "ballots", "distinct states/s", "memory")


def paxos(ballots: int) -> Space:
    """The space of a measurement."""
    return Space("paxos", {"acceptor": 3, "ballot": ballots, "value": 2})


def _row(run: Exploration) -> Row:
    memory = "" if run.memory is None else f"{run.memory / 1e6:,.0f} MB"
    ballots = run.space.sizes["ballot"]
    return run.explorer, str(run.workers), str(ballots), f"{round(run.rate, -3):,.0f}", memory


def measure(quick: bool) -> tuple[str, bool]:
    """The section of the page, and whether an explorer failed."""
    space = paxos(2 if quick else 4)
    found, runs = Figures(), list[Exploration]()
    found.attempt("Ionian", lambda: runs.extend(explorers.explore(space)))
    found.attempt("Spin", lambda: runs.extend(explorers.spin(space)), explorers.spin_missing())
    explorers.agree(runs)
    versions = {"llvmlite": metadata.version("llvmlite")} | explorers.versions()
    return found.page(_PAGE, versions, rows=table(_HEADER, map(_row, runs))), found.failed


if __name__ == "__main__":
    sys.exit(publish(PERFORMANCE, measure))
