"""Measures the outage after the loss of a leader: the time without a successful write.

Ten clients write all the time, and retry if no answer comes. So the cluster is under load when its
leader crashes, and some followers lack the latest entries.
"""

from collections.abc import Mapping
from itertools import pairwise
from typing import Any

from ionian.impl.latency.errors import LatencyError
from ionian.impl.latency.measure import links
from ionian.impl.latency.minimum import Deployment
from ionian.impl.latency.topology import MICROSECONDS
from ionian.impl.raft import Config, Role
from ionian.impl.simulation.cluster import SimulatedCluster
from ionian.impl.simulation.latency import Constant, Exponential
from ionian.impl.simulation.simulation import Simulation
from ionian.impl.simulation.workload import Workload

ROUND_TRIPS = 10
"""An election timeout is at least this many round trips, as etcd's documentation recommends."""
_USUAL = 1000 * MICROSECONDS
"""etcd's default."""
_MAX_TIMEOUTS = 100
"""If a cluster answers nobody for this many election timeouts, it never will."""
_ANSWERS = 10
"""After this many answers, the cluster works normally."""


def election_timeout(deployment: Deployment, fsync: int, wanted: int | None = None) -> int:
    """The election timeout in microseconds.

    By default, it is one second, or longer if the network or the disks are slow.

    Raises:
        LatencyError: The wanted timeout is so short that followers would start elections before
            they can hear from a leader.
    """
    if wanted is None:
        return max(_USUAL, ROUND_TRIPS * max(deployment.longest_round_trip, fsync))
    least = max(MICROSECONDS, 2 * (deployment.longest_round_trip + fsync))
    if wanted < least:
        where = f"{wanted / MICROSECONDS:g} ms is too short for {deployment.topology.name}"
        raise LatencyError(
            f"--election-timeout: {where}; choose at least {least / MICROSECONDS:g} ms, "
            "which is two round trips and two fsyncs"
        )
    return wanted


def outage(
    deployment: Deployment,
    fsync: int,
    timeout: int,
    seed: int,
    options: Mapping[str, Any] | None = None,
) -> int:
    """Microseconds from the last write under a crashing leader to the first under the next one.

    Args:
        deployment: The nodes and their regions.
        fsync: The time of a synchronous write in microseconds.
        timeout: The election timeout in microseconds. A node waits for 1 to 2 times this long.
        seed: Determines all random choices.
        options: Options of Raft's Config.

    Raises:
        LatencyError: No leader is elected, because the election timeout is too short.
    """
    nodes = len(deployment.places)
    options = options or {}
    tick = max(1, timeout // options.get("election_ticks", Config.election_ticks))
    patience = timeout // Config.election_ticks
    cluster = SimulatedCluster(
        "raft", nodes, options, links=links(deployment), disk=Constant(fsync), tick=tick
    )
    moment = timeout // 100
    run = Simulation(
        cluster,
        Workload(reads=0, clients=10, think=Exponential(0, moment), timeout=patience, pause=moment),
        seed=seed,
    )
    while len(_answers(run)) < _ANSWERS or not _leaders(run):
        _run_until(run, tick, timeout)
    crashed_at, leaders = run.now, _leaders(run)
    run.crash(max(leaders, key=leaders.__getitem__))
    while (longest := _longest_pause(run, crashed_at)) < timeout // 2:
        _run_until(run, tick, timeout)
    return longest


def _run_until(run: Simulation, time: int, timeout: int) -> None:
    if run.now > _MAX_TIMEOUTS * timeout:
        raise LatencyError(
            f"no leader is stable with {timeout / MICROSECONDS:g} ms as election timeout; "
            "choose a longer --election-timeout or a shorter --fsync"
        )
    run.run(until=run.now + time)


def _leaders(run: Simulation) -> dict[int, int]:
    """The nodes that are leader, with their terms.

    There are several while an earlier leader has not heard of the next one.
    """
    return {
        host.id: host.node.current_term
        for host in run.hosts.values()
        if host.node is not None and host.node.role is Role.LEADER
    }


def _answers(run: Simulation) -> list[int]:
    """The times at which clients learned that their writes succeeded, in ascending order."""
    return sorted(operation.returned for operation in run.history if operation.returned is not None)


def _longest_pause(run: Simulation, since: int) -> int:
    """The longest time without a successful write that ended after `since`; 0 if there is none."""
    return max(
        (later - earlier for earlier, later in pairwise(_answers(run)) if later > since), default=0
    )
