"""Measures the linearizability checker on simulated histories."""

import tempfile
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from benchmarks.page import timed
from ionian.impl.simulation.cluster import SimulatedCluster
from ionian.impl.simulation.history import to_text
from ionian.impl.simulation.latency import MILLISECOND, SECOND
from ionian.impl.simulation.nemesis import draw_faults
from ionian.impl.simulation.simulation import Simulation
from ionian.impl.simulation.workload import Workload
from ionian.model_check.histories import MODELS, check_history, read_history

OPERATIONS, CLIENTS, NODES = 2_000, 50, 5
LONGEST = 60.0


@dataclass(frozen=True)
class Checked:
    """Histories of one kind, and the results of checking them."""

    kind: str
    histories: int
    operations: int
    """The number of operations in the longest history."""
    wrong: int
    """The number of verdicts that differ from the known ones."""
    undecided: int
    """Histories that were given up after LONGEST seconds."""
    slowest: float
    """Seconds of processor time."""

    @property
    def verdicts(self) -> str:
        """The verdicts, for the table."""
        wrong = [f"**{self.wrong} wrong**"] if self.wrong else []
        return (
            ", ".join([*wrong, *([f"{self.undecided} undecided"] if self.undecided else [])])
            or "as known"
        )


def simulated(keys: int, faults: bool, seeds: int) -> Checked:
    """Key-value histories of 2,000 operations by 50 clients of five Raft nodes."""
    name = f"simulated kv, {keys} key{'s' * (keys != 1)}, {'faults' if faults else 'no faults'}"
    with tempfile.TemporaryDirectory() as folder:
        paths = [Path(folder, f"{seed}.ndjson") for seed in range(seeds)]
        for seed, path in enumerate(paths):
            _simulate(keys, faults, seed, path)
        return _check(name, paths)


def _simulate(keys: int, faults: bool, seed: int, path: Path) -> None:
    cluster = SimulatedCluster("raft", NODES)
    schedule = draw_faults(seed, cluster.ids, 2 * SECOND) if faults else ()
    run = Simulation(cluster, Workload(object="kv", clients=CLIENTS, keys=keys), schedule, seed)
    while len(run.history) < OPERATIONS:
        run.run(run.now + MILLISECOND)
    run.settle(2 * SECOND)
    path.write_text(to_text(run.history), encoding="utf-8")


def _check(kind: str, histories: list[Path]) -> Checked:
    wrong, undecided, slowest, longest = 0, 0, 0.0, 0
    for path in histories:
        history = read_history(path, "ionian", MODELS["kv"])
        result, seconds = timed(
            partial(check_history, existing_data=False), history, MODELS["kv"], LONGEST
        )
        slowest, longest = max(slowest, seconds), max(longest, len(history.operations))
        undecided += result.verdict == "undecided"
        wrong += result.verdict not in ("undecided", "linearizable")
    return Checked(kind, len(histories), longest, wrong, undecided, slowest)
