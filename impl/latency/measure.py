"""Measures operations on a simulated cluster, one after the other.

An operation begins when a client's request reaches its node, and ends when that node has the
answer. The next one begins after a pause in which all effects of the last one have ended. So
nothing waits in a queue, and the measured time consists of messages and writes.
"""

from collections.abc import Mapping
from typing import Any

from ionian.impl.host.events import Event, Propose, Read
from ionian.impl.latency.errors import LatencyError
from ionian.impl.latency.methods import Method
from ionian.impl.latency.minimum import Deployment
from ionian.impl.simulation.cluster import SimulatedCluster
from ionian.impl.simulation.latency import MILLISECOND, Constant, Exponential, Latency
from ionian.impl.simulation.machines import Request
from ionian.impl.simulation.network import Link, Way
from ionian.impl.simulation.simulation import Simulation
from ionian.impl.simulation.workload import Workload

_NEVER = 1e9
"""Slows down the clocks of the nodes that must not start an election."""
_LEASE_TICKS = {"raft": 8, "multi-paxos": 10**9}
"""Raft's lease is shorter than an election timeout, so it adds nothing to an outage.

The lease of Multi-Paxos outlasts the measurement, so no read queues behind the write of a renewal.
"""
_UNLIKELY = 10
"""A random time is almost never more than this many times its mean."""


def measure(
    deployment: Deployment,
    method: Method,
    leader: int,
    client: int,
    fsync: int,
    operations: int,
    seed: int,
    raft_options: Mapping[str, Any] | None = None,
) -> list[int]:
    """The microseconds that each operation takes, in the order of the run.

    Args:
        deployment: The nodes and their regions.
        method: The kind of operation.
        leader: The leader, if the method has one.
        client: The node that the client asks.
        fsync: The time of a synchronous write in microseconds.
        operations: The number of operations.
        seed: Determines all random choices.
        raft_options: Options of Config, for a method of Raft.
    """
    if method.protocol == "paxos":  # one cluster has one value to choose
        return [
            time
            for i in range(operations)
            for time in _run(deployment, method, client, client, fsync, 1, (seed << 32) + i)
        ]
    options = raft_options if method.protocol == "raft" else None
    return _run(deployment, method, leader, client, fsync, operations, seed, options)


def _run(
    deployment: Deployment,
    method: Method,
    leader: int,
    client: int,
    fsync: int,
    operations: int,
    seed: int,
    options: Mapping[str, Any] | None = None,
) -> list[int]:
    rest = _rest(deployment, fsync)
    clocks = {n + 1: _NEVER for n in range(len(deployment.places)) if n != leader}
    settings = {"lease_ticks": _LEASE_TICKS[method.protocol]} if method.leases else {}
    cluster = SimulatedCluster(
        method.protocol,
        len(deployment.places),
        settings | {**(options or {})},
        links=links(deployment),
        disk=Constant(fsync),
        tick=10 * rest,
        clocks=clocks,
    )
    watch = Stopwatch(client + 1, method.reads, operations, rest)
    run = Simulation(cluster, Workload(clients=0), seed=seed, observer=watch)
    if method.protocol != "paxos":
        timeout = run.hosts[leader + 1].config.election_ticks * cluster.tick
        run.run(until=3 * timeout)  # an election begins after 1 to 2 timeouts
        assert run.hosts[leader + 1].node.leader == leader + 1, "only its clock ticks"
    if method.leases:  # the lease of an idle leader has ended; reads renew it
        run.handle(Read(leader + 1, b"first"))
        run.run(until=run.now + rest)
    watch.start(run)
    while len(watch.times) < operations:
        done = len(watch.times)
        run.run(until=run.now + 2 * rest * (operations - done))
        if options and len(watch.times) == done:
            raise LatencyError("--set: an operation does not end; it may wait for a tick")
        assert len(watch.times) > done, "no operation waits for long: nothing is lost"
    return watch.times


def links(deployment: Deployment) -> dict[Way, Link]:
    """The network between the hosts 1, 2, ... of a simulated cluster."""
    nodes = range(len(deployment.places))
    return {
        (a + 1, b + 1): Link(_one_way(deployment, (a, b))) for a in nodes for b in nodes if a != b
    }


def _one_way(deployment: Deployment, way: Way) -> Latency:
    """Half a round trip.

    For an odd number of microseconds, one direction is rounded down and the other up.
    """
    up = way[0] > way[1]
    low, more = (
        (time + up) // 2 for time in (deployment.round_trip(*way), deployment.jitter(*way))
    )
    return Exponential(low, more) if more else Constant(low)


def _rest(deployment: Deployment, fsync: int) -> int:
    """A time in microseconds after which all effects of an operation have ended."""
    regions = range(len(deployment.topology.regions))
    pairs = [(a, b) for a in regions for b in regions]
    longest = max(
        deployment.topology.round_trip[a][b] + _UNLIKELY * deployment.topology.jitter[a][b]
        for a, b in pairs
    )
    return 2 * longest + 4 * fsync + MILLISECOND


class Stopwatch:
    """A client that asks one node again and again. It sees the answer in the events of the run."""

    def __init__(self, host: int, reads: bool, operations: int, rest: int) -> None:
        self.times: list[int] = []
        self._host, self._reads, self._operations, self._rest = host, reads, operations, rest
        self._began = 0
        self._asked = b""

    def start(self, run: Simulation) -> None:
        """Start the first operation."""
        self._run = run
        run.schedule(0, self._begin, self._host, None)

    def _begin(self, target: int, _: Any) -> None:
        run, number = self._run, len(self.times)
        self._began = run.now
        if self._reads:
            self._asked = b"%d" % number
            run.handle(Read(target, self._asked))
        else:
            self._asked = Request(0, number + 1, "write", "key", (number,)).encode()
            run.handle(Propose(target, self._asked))

    def __call__(self, event: Event) -> None:
        """An event has happened at a host."""
        if event.host != self._host or not self._asked:
            return
        run = self._run
        host = run.hosts[event.host]
        answers = host.answered if self._reads else [command for command, _ in host.completed]
        if self._asked in answers:
            self._asked = b""
            self.times.append(run.now - self._began)
            if len(self.times) < self._operations:
                run.schedule(self._rest, self._begin, host.id, None)
