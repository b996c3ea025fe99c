"""`python -m benchmarks.throughput [--quick | --write]`:
how fast clusters are simulated, and checked against their specs, on one core.

It writes a section of docs/performance.md. All times are processor time, and include the work of
the nodes and of the network.
"""

from __future__ import annotations

import sys
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from benchmarks.page import PERFORMANCE, conditions, publish, timed
from conformance.campaign import IMPLEMENTATIONS
from conformance.making.outcome import Outcome
from conformance.raft.cluster import RaftCluster
from impl.raft.trace_lines import TraceLines
from impl.simulation.cluster import PROTOCOLS, SimulatedCluster
from impl.simulation.latency import SECOND
from impl.simulation.nemesis import draw_cluster, draw_faults
from impl.simulation.simulation import Simulation
from impl.simulation.workload import Workload
from model_check.traces.validate import check_trace

SECTION = """\
## Simulation, refinement and traces

`python -m benchmarks.throughput`. {machine}

The figures are per second of processor time, for three nodes under faults.
An event is a message, a tick, a command, a disk write, a crash or a restart.

```text
{figures}
```
"""
NODES = 3


def simulate(
    cluster: SimulatedCluster,
    seconds: int,
    faulty: bool,
    seed: int,
    tracer: TraceLines | None = None,
) -> Counter[str]:
    """Simulate five clients that use a register, with all kinds of faults or without any.

    Counts the events.
    """
    faults = draw_faults(seed, cluster.ids, seconds * SECOND) if faulty else ()
    run = Simulation(
        cluster,
        Workload(object="decree" if cluster.protocol == "paxos" else "register"),
        faults,
        seed,
        tracer=tracer,
    )
    run.run(seconds * SECOND)
    return Counter(events=run.events)


def steady(seed: int, nodes: int) -> Outcome:
    """A run without faults: one leader, and one command after another."""
    cluster = RaftCluster(nodes, seed)
    cluster.elect(1)
    for number in range(1_000):
        cluster.propose(1)
        cluster.calm(2)
        if number % 100 == 0:
            cluster.tick(1)
    return Outcome(cluster.checker.events, cluster.checker.run.length)


def check(run: Callable[[int, int], Outcome], nodes: int, seed: int) -> Counter[str]:
    """Check a run against its spec. Counts the events, and the steps of the spec."""
    outcome = run(seed, nodes)
    assert outcome.failure is None, outcome.failure
    return Counter(events=outcome.events, steps=outcome.steps)


def rates(name: str, run: Callable[[int], Counter[str]], seeds: int, repeats: int) -> str:
    """A line with the events a second in the runs of some seeds:
    the best repetition, and the number of events.
    """
    found = []
    for _ in range(repeats):
        counts, seconds = timed(lambda: sum(map(run, range(seeds)), Counter()))
        found.append(counts["events"] / seconds)
    return f"{name:32} {max(found):>8,.0f} in runs of {counts['events']:,} events"


def traces(nodes: int, seeds: int, seconds: int) -> str:
    """A line with the lines of traces that are validated a second."""
    count = validating = 0
    for seed in range(seeds):
        lines = []
        simulate(draw_cluster(seed, "raft", nodes), seconds, True, seed, TraceLines(lines.append))
        with tempfile.NamedTemporaryFile() as file:
            Path(file.name).write_text("".join(f"{line}\n" for line in lines), encoding="utf-8")
            result, spent = timed(check_trace, Path(file.name))
        assert result.verdict == "valid", result
        count, validating = count + len(lines), validating + spent
    return f"{'a trace, validated':32} {count / validating:>8,.0f} in runs of {count:,} lines"


def figures(quick: bool) -> Iterator[str]:
    """Measure, line by line."""
    repeats, seeds = (1, 1) if quick else (3, 20)
    yield rates(
        "raft, simulated",
        partial(simulate, SimulatedCluster("raft", NODES), 1 if quick else 6, True),
        5,
        repeats,
    )
    for protocol in PROTOCOLS:
        run = IMPLEMENTATIONS[protocol.replace("-", "_")].simulation
        yield rates(f"{protocol}, with its spec", partial(check, run, NODES), seeds, repeats)
    yield rates("raft, with its spec, no faults", partial(check, steady, NODES), 1, repeats)
    yield traces(NODES, 1, 1) if quick else traces(NODES, 10, 5)


def _section(quick: bool) -> tuple[str, bool]:
    return SECTION.format(machine=conditions(), figures="\n".join(figures(quick))), False


if __name__ == "__main__":
    sys.exit(publish(PERFORMANCE, _section))
