"""`python -m benchmarks.throughput [--quick | --write]`: how fast clusters are simulated, and checked against their specs, on one core.

It writes a section of docs/performance.md. All times are processor time.
"""

from __future__ import annotations

import sys
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator
from functools import partial
from itertools import product
from pathlib import Path

from benchmarks.page import PERFORMANCE, conditions, publish, timed
from conformance.campaign import IMPLEMENTATIONS
from conformance.making.outcome import Outcome
from conformance.raft.cluster import Cluster as CheckedCluster
from impl.raft.trace_lines import TraceLines
from impl.simulation.cluster import PROTOCOLS, Cluster
from impl.simulation.latency import SECOND
from impl.simulation.nemesis import draw_cluster, draw_faults
from impl.simulation.simulation import Simulation
from impl.simulation.workload import Workload
from model_check.traces.validate import check_trace

SECTION = """\
## Simulation, refinement and traces

`python -m benchmarks.throughput`. {machine}
An event is a message that arrives, a tick, a command, a disk write, a crash or a restart.
The time includes the work of the nodes and of the network, on one core.

```text
{figures}
```
"""
NODES = (3, 5)


def simulate(cluster: Cluster, seconds: int, faulty: bool, seed: int, tracer: TraceLines | None = None) -> Counter[str]:
    """Simulate five clients that use a register, with all kinds of faults or without any. Counts the events."""
    faults = draw_faults(seed, cluster.ids, seconds * SECOND) if faulty else ()
    run = Simulation(cluster, Workload(object="decree" if cluster.protocol == "paxos" else "register"), faults, seed, tracer=tracer)
    run.run(seconds * SECOND)
    return Counter(events=run.events)


def steady(seed: int, nodes: int) -> Outcome:
    """A run without faults: one leader, and one command after another."""
    cluster = CheckedCluster(nodes, seed)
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
    """A line with the events a second in the runs of some seeds: the best repetition, all repetitions, and the counts."""
    found = []
    for _ in range(repeats):
        counts, seconds = timed(lambda: sum(map(run, range(seeds)), Counter()))
        found.append(counts["events"] / seconds)
    return f"  {name:46} {max(found):>8,.0f}   ({', '.join(f'{r:,.0f}' for r in found)}) of {', '.join(f'{n:,} {what}' for what, n in counts.items())}"


def traces(nodes: int, seeds: int, seconds: int) -> str:
    """A line with the lines of traces that are validated a second, and the seconds of the simulation without and with a tracer."""
    count = plain = traced = validating = 0
    for seed in range(seeds):
        lines, run = [], partial(simulate, draw_cluster(seed, "raft", nodes), seconds, True, seed)
        plain += timed(run)[1]
        traced += timed(run, TraceLines(lines.append))[1]
        with tempfile.NamedTemporaryFile() as file:
            Path(file.name).write_text("".join(f"{line}\n" for line in lines), encoding="utf-8")
            result, spent = timed(check_trace, Path(file.name))
        assert result.verdict == "valid", result
        count, validating = count + len(lines), validating + spent
    return f"  {nodes} nodes, faults  {count / validating:>8,.0f} of {count:,} lines;  {plain:.2f} s, {traced:.2f} s"


def figures(quick: bool) -> Iterator[str]:
    """Measure, line by line."""
    repeats = 1 if quick else 3
    yield "simulated events per second of processor time: best (all)"
    for protocol, nodes, faulty in product(PROTOCOLS, NODES, (False, True)):
        run = partial(simulate, Cluster(protocol, nodes), 1 if quick else 6, faulty)
        yield rates(f"{protocol}, {nodes} nodes, {'faults' if faulty else 'no faults'}", run, 5, repeats)
    yield "events checked against the spec, per second of processor time: best (all)"
    for protocol, nodes in product(PROTOCOLS, NODES):
        runs = IMPLEMENTATIONS[protocol.replace("-", "_")]
        kinds = [("anything at any time", runs.chaos, 20), ("simulated, with faults", runs.simulation, 20)]
        if protocol == "raft":
            kinds.append(("one command after another", steady, 2))
        for kind, run, seeds in kinds:
            yield rates(f"{protocol}, {nodes} nodes, {kind}", partial(check, run, nodes), 1 if quick else seeds, repeats)
    yield "lines validated per second of processor time; seconds of the simulation without a tracer, and with one"
    for nodes in NODES:
        yield traces(nodes, 1, 1) if quick else traces(nodes, 10, 5)


def _section(quick: bool) -> tuple[str, bool]:
    return SECTION.format(machine=conditions(), figures="\n".join(figures(quick))), False


if __name__ == "__main__":
    sys.exit(publish(PERFORMANCE, _section))
