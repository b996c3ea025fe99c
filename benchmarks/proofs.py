"""`python -m benchmarks.proofs [--write]`:
time the proofs and bounded checks with several seeds, and compare them with mypyvy.

`OLDER_Z3` may name a folder with an older z3-solver (`pip install --no-deps --target FOLDER
z3-solver==4.13.4.0`). The proofs are then repeated with it. mypyvy takes part if `MYPYVY` is the
path of its `mypyvy.py`, and this Python can run it; it proves simpler models of the same protocols.
Both comparisons are only printed.
"""

from __future__ import annotations

import os
import re
import shlex
import sys
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from benchmarks.page import (
    PERFORMANCE,
    ROOT,
    Row,
    call,
    conditions,
    ionian,
    print_targets,
    publish,
    table,
    target,
)

SEEDS = range(2)
OLDER, PEER = "OLDER_Z3", "MYPYVY"

FIGURE_8 = (
    "--nodes",
    "3",
    "--terms",
    "4",
    "--index",
    "1",
    "--from",
    "docs/figure-8.itf.json",
    "--depth",
    "8",
)
FIGURE_8_RULE = ("--without", "commit only entries of the current term")
BOUNDED = {"deep": ("bmc", "raft", "--terms", "3", "--depth", "10")}
NEAR = ("bmc", "raft", *FIGURE_8_RULE, *FIGURE_8)

COVERS = {
    "paxos": "`spec/paxos.py`, with all messages: agreement, validity, refinement of Voting",
    "raft": (
        "`spec/raft.py`, with all messages, restarts and truncation: the properties of Figure 3, "
        "refinement of a replicated log"
    ),
    "paxos_epr": "an abstract model of Paxos: agreement",
    "raft_epr": (
        "an abstract model of Raft without restarts, roles and commit indices: "
        "two values committed at one index are equal"
    ),
}

_PAGE = """\
## Proofs

`python -m benchmarks.proofs`. {machine}

Times run from start to exit. Paxos and Raft are proved with several seeds, and the slowest run is
shown.

{runs}
"""


@dataclass(frozen=True)
class Measured:
    """A run of `ionian`: its seconds from start to exit, and its result."""

    arguments: tuple[str, ...]
    seconds: float
    result: Mapping[str, Any]

    @property
    def spec(self) -> str:
        """The protocol."""
        return self.arguments[1]

    @property
    def command(self) -> str:
        """The command as a user types it."""
        return shlex.join(("ionian", *self.arguments)).replace("'", '"')

    @property
    def slowest(self) -> float:
        """The seconds of the slowest obligation of a proof."""
        return max((o["seconds"] for o in self.result.get("obligations", [])), default=0.0)


def measure(*arguments: str, older: str = "") -> Measured:
    """Run `ionian` once. `older` may name a folder with another z3-solver."""
    found = Measured(
        arguments, *ionian(*arguments, PYTHONPATH=os.pathsep.join(filter(None, (older, str(ROOT)))))
    )
    print(f"{found.command}: {found.result['verdict']}, {found.seconds:.1f} s", flush=True)
    return found


def prove(older: str = "") -> list[Measured]:
    """Run the whole proofs with each seed."""
    return [
        measure("prove", spec, "--jobs", "2", "--seed", str(seed), older=older)
        for spec in ("paxos", "raft")
        for seed in SEEDS
    ]


def targets(proofs: Sequence[Measured], bounded: Sequence[Measured]) -> list[Row]:
    """Each target with the worst figure."""
    rows: list[Row] = []
    for spec, limit in (("paxos", 5), ("raft", 60)):
        own = [m for m in proofs if m.spec == spec]
        worst, proved = (
            max(m.seconds for m in own),
            all(m.result["verdict"] == "proved" for m in own),
        )
        rows += target(
            f"{spec}, whole, {len(own)} seeds: under {limit} s",
            [("", f"{worst:.1f} s", proved and worst < limit)],
        )
    slowest = max(m.slowest for m in proofs)
    rows += target("no obligation over 10 s", [("", f"{slowest:.1f} s", slowest <= 10)])
    for m in bounded:
        if m.arguments in BOUNDED.values():
            rows += target(
                f"`{m.command}`: holds, under 5 minutes",
                [("", f"{m.seconds:.0f} s", m.result["verdict"] == "holds" and m.seconds < 300)],
            )
    return rows


def worst_runs(proofs: Sequence[Measured]) -> list[Measured]:
    """For each spec, a run that failed, or else the slowest."""
    ranked = sorted(proofs, key=lambda m: (m.spec, m.result["verdict"] != "proved", m.seconds))
    return list({m.spec: m for m in ranked}.values())


def proof_table(proofs: Sequence[Measured]) -> str:
    """A row for each whole proof."""
    return table(
        ["command", "solver", "verdict", "obligations", "s", "slowest obligation s"],
        [
            (
                f"`{m.command}`",
                m.result["solver"],
                m.result["verdict"],
                str(len(m.result["obligations"])),
                f"{m.seconds:.1f}",
                f"{m.slowest:.2f}",
            )
            for m in proofs
        ],
    )


def peer(own: Sequence[Measured]) -> str:
    """The times of mypyvy's models beside ours, and what each proof covers."""
    rows = [
        (
            f"Ionian, `{m.spec}`",
            COVERS[m.spec],
            str(len(m.result["obligations"])),
            m.result["verdict"],
            f"{m.seconds:.1f}",
        )
        for m in own
    ]
    program = os.environ.get(PEER)
    if not program or not Path(program).is_file():
        return f"Not measured: set {PEER} to the path of mypyvy.py."
    for model in ("paxos_epr", "raft_epr"):
        file = Path(program).resolve().parent.parent / "examples" / f"{model}.pyv"
        began = time.perf_counter()
        output = call([sys.executable, program, "verify", str(file)], "mypyvy")
        verdict = "proved" if output.rstrip().endswith("all ok!") else "not proved"
        checks = str(len(re.findall(r"ok\. \(", output)))
        rows.append(
            (
                f"mypyvy, `{model}`",
                COVERS[model],
                checks,
                verdict,
                f"{time.perf_counter() - began:.1f}",
            )
        )
    return table(["", "what is proved", "checks", "verdict", "s"], rows)


def _page(quick: bool) -> tuple[str, bool]:
    if quick:
        return proof_table([measure("prove", "voting")]), False
    proofs, older = prove(), os.environ.get(OLDER, "")
    others = [
        measure("prove", spec, "--jobs", "2")
        for spec in ("multi-paxos", "deployed-raft", "any-raft")
    ]
    bounded = [measure(*arguments) for arguments in (*BOUNDED.values(), NEAR)]
    print(
        proof_table([*proofs, *others, *(prove(older) if older else [])]),
        peer(worst_runs(proofs)),
        sep="\n\n",
        end="\n\n",
    )
    print_targets(targets(proofs, bounded))
    rows = [
        (f"`{m.command}`", m.result["verdict"], f"{m.seconds:.1f}")
        for m in (*worst_runs(proofs), *others, *bounded)
    ]
    solver = proofs[0].result["solver"]
    return _PAGE.format(
        machine=conditions(solver=solver), runs=table(["command", "verdict", "s"], rows)
    ), False


if __name__ == "__main__":
    sys.exit(publish(PERFORMANCE, _page))
