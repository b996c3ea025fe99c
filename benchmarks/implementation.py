"""`python -m benchmarks.implementation [--quick | --write]`: measure the implementation.

`--write` updates docs/reference/performance.md.

`cores.py` and `histories.py` have the methods. The compiled core needs mypyc and a C compiler.
"""

import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

from benchmarks import compiled, cores, histories
from benchmarks.cores import MULTI_PAXOS, RAFT, Core, Rates
from benchmarks.histories import Checked
from benchmarks.page import PERFORMANCE, Figures, Row, print_targets, publish, table, target

_PAGE = """\
## The implementation

`python -m benchmarks.implementation`. {machine}

### Cores

A core here is a node without I/O, not a processor.
Three of them run in one process, in memory, and commit and apply entries of 16 bytes.
The figures are entries per second of processor time, the best of {repeats} runs.

{rates}

### Linearizability

Simulated key-value histories have 2,000 operations by 50 clients, on one key or ten. 90 % of the
written values are never read. {histories}
"""


@dataclass
class Found(Figures):
    """All measured figures."""

    rates: dict[str, Rates] = field(default_factory=dict)
    lengths: dict[str, list[float]] = field(default_factory=dict)
    histories: list[Checked] = field(default_factory=list)


def measure(scale: int, repeats: int) -> Found:
    """Measure everything; `scale` divides the number of entries."""
    found = Found()

    def core(of: Core) -> None:
        found.rates[of.name] = cores.rates(of, scale, repeats)
        found.lengths[of.name] = cores.cost_by_length(of, 4_000 // scale)

    def compiled_core() -> None:
        with tempfile.TemporaryDirectory() as folder:
            compiled.build(Path(folder))
            found.rates["Raft, compiled"] = compiled.rates(Path(folder), scale, repeats)

    def simulated() -> None:
        for keys, faults in ((10, False), (10, True), (1, False), (1, True)):
            found.histories.append(histories.simulated(keys, faults, seeds=max(1, 10 // scale)))

    found.attempt("the Raft core", lambda: core(RAFT))
    found.attempt("the Multi-Paxos core", lambda: core(MULTI_PAXOS))
    found.attempt("the compiled core", compiled_core, compiled.missing())
    found.attempt("simulated histories", simulated)
    return found


def targets(found: Found) -> list[Row]:
    """Each target with its figure."""
    rows: list[Row] = []
    for name, share in (("Raft", 1), ("Multi-Paxos", 2)):
        for what, least, of in (
            ("one by one", 50_000 // share, "one_by_one"),
            ("in batches of 64", 800_000 // share, "batches"),
        ):
            best = [max(getattr(found.rates[name], of))] if name in found.rates else []
            rows += target(
                f"{name} core: at least {least:,} entries/s {what}",
                [("", f"{rate:,.0f}", rate >= least) for rate in best],
            )
        growth = (
            [max(found.lengths[name]) / found.lengths[name][0]] if name in found.lengths else []
        )
        aim = f"{name} core: a step costs no more with 1,000,000 entries than with 1,000"
        rows += target(aim, [("", f"{times:.2f} times at most", times <= 1.5) for times in growth])
    slowest = max((checked.slowest for checked in found.histories), default=0.0)
    right = not any(checked.wrong or checked.undecided for checked in found.histories)
    measured = [("", f"{slowest:.3f} s at most", right and slowest < 2)] if found.histories else []
    return rows + target("Histories: each has the known verdict in under 2 s", measured)


def render(found: Found, repeats: int) -> str:
    """The section of the page."""
    rates = [
        (name, f"{max(r.one_by_one):,.0f}", f"{max(r.batches):,.0f}")
        for name, r in found.rates.items()
    ]
    slowest = max((checked.slowest for checked in found.histories), default=0.0)
    verdicts = ", ".join(sorted({checked.verdicts for checked in found.histories}))
    checks = (
        f"The slowest check takes {slowest:.2f} s of processor time, and the verdicts are "
        f"{verdicts}."
        if verdicts
        else ""
    )
    return found.page(
        _PAGE,
        {},
        repeats=repeats,
        rates=table(["core", "one by one", "batches of 64"], rates),
        histories=checks,
    )


def _page(quick: bool) -> tuple[str, bool]:
    scale, repeats = (100, 1) if quick else (1, 3)
    found = measure(scale, repeats)
    print_targets(targets(found))
    return render(found, repeats), found.failed


if __name__ == "__main__":
    sys.exit(publish(PERFORMANCE, _page))
