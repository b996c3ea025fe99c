"""One run of `ionian run`: draws a cluster and its faults from a seed, and simulates them."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ionian.impl.raft import TraceLines
from ionian.impl.simulation.cluster import SimulatedCluster, with_fixed
from ionian.impl.simulation.faults import Fault
from ionian.impl.simulation.latency import MILLISECOND, SECOND
from ionian.impl.simulation.nemesis import (
    KINDS,
    draw_changes,
    draw_cluster,
    draw_faults,
    draw_outage,
    draw_strandings,
    with_leases,
    with_spares,
)
from ionian.impl.simulation.simulation import Simulation
from ionian.impl.simulation.workload import Workload
from ionian.model_check.histories import MODELS, History, Operation, Result, check_history
from ionian.model_check.shared.words.wording import counted
from ionian.report.implementations.simulated_runs import PATIENCE, Run

MEMBERS = "members"
FAULT_KINDS = (*KINDS, MEMBERS)
_SPARES = 2
"""A run with membership changes has this many spare nodes."""


def _with_features(
    cluster: SimulatedCluster,
    seed: int,
    faults: tuple[str, ...],
    leases: bool | None,
    drift: int | None,
    clock_error: int | None,
) -> SimulatedCluster:
    """Add spare nodes and leases, if they are asked for. By default, the seed decides."""
    if (
        cluster.protocol == "raft"
        and MEMBERS in faults
        and (faults != FAULT_KINDS or seed % 2 == 0)
    ):
        cluster = with_spares(seed, cluster, _SPARES)
    if drift is not None:
        return replace(with_leases(seed, cluster), drift=drift / 100)
    if clock_error is not None:
        return replace(with_leases(seed, cluster), clock_error=clock_error * MILLISECOND)
    if leases or (leases is None and seed % 3 == 0):
        return with_leases(seed, cluster)
    return cluster


def _draw_schedule(
    seed: int, cluster: SimulatedCluster, seconds: int, faults: tuple[str, ...]
) -> list[Fault]:
    """The faults and membership changes of a seed, in chronological order."""
    schedule = list(
        draw_faults(
            seed, cluster.ids, seconds * SECOND, [kind for kind in faults if kind != MEMBERS]
        )
    )
    if cluster.spares:
        schedule += draw_changes(seed, cluster.ids, seconds * SECOND)
    if cluster.settings.get("lease_ticks") and {"partition", "drift"} <= set(faults):
        schedule += draw_strandings(seed, seconds * SECOND)
    schedule.sort(key=lambda fault: fault.at)
    return schedule


def simulate_run(
    seed: int,
    traced: list[str] | None,
    *,
    protocol: str,
    nodes: int,
    seconds: int,
    faults: tuple[str, ...],
    model: str,
    clients: int,
    leases: bool | None,
    drift: int | None,
    clock_error: int | None = None,
    fixed: Mapping[str, Any] | None = None,
) -> Run:
    """Simulate the run of a seed, and check the clients' history.

    After the seed's faults end, the cluster gets time to serve its clients.
    """
    cluster, end = draw_cluster(seed, protocol, nodes), seconds * SECOND + 1
    if protocol != "paxos":
        cluster = _with_features(cluster, seed, faults, leases, drift, clock_error)
    cluster = replace(cluster, settings=with_fixed(protocol, cluster.settings, fixed or {}))
    workload = Workload(object="decree" if protocol == "paxos" else model, clients=clients)
    schedule = _draw_schedule(seed, cluster, seconds, faults)
    tracer = None if traced is None else TraceLines(traced.append, cluster.ids)
    simulation = Simulation(cluster, workload, schedule, seed, tracer=tracer)
    try:
        simulation.run(end)
        changed = simulation.completes_change(PATIENCE * SECOND)
        overloaded = not changed and simulation.outruns_a_voter()
        end = simulation.now
        if changed and "crash" in faults:
            for outage in draw_outage(
                seed, simulation.operator.goal.voters, end, end - 1 + 2 * PATIENCE * SECOND
            ):
                schedule.append(outage)
                simulation.inject(outage)
        served = simulation.serves_clients(PATIENCE * SECOND)
        simulation.settle(workload.patience)
        if overloaded:
            changed = simulation.completes_change(PATIENCE * SECOND)
    except Exception as error:  # any exception of the implementation under test is a finding
        return Run(simulation, schedule, error=error)
    except KeyboardInterrupt:
        return Run(
            simulation,
            schedule,
            Result(_history(simulation), MODELS[model], "undecided", 0.0, stopped="interrupted"),
        )
    result = check_history(_history(simulation), MODELS[model], existing_data=False)
    if served and changed:
        return Run(simulation, schedule, result)
    return Run(
        simulation, schedule, result, unserved_from=end, change_completed=changed or not served
    )


def _history(simulation: Simulation) -> History:
    """The history in the form in which `ionian linearize` reads it from a file."""
    operations = [
        Operation(
            str(o.client),
            o.operation,
            o.key,
            o.arguments,
            o.outcome,
            o.result,
            o.invoked_event,
            o.returned_event,
            line,
        )
        for line, o in enumerate(simulation.history, 1)
    ]
    return History(
        f"{simulation.cluster.protocol}, {counted(simulation.cluster.nodes, 'node')}, "
        f"seed {simulation.seed}",
        operations,
    )
