"""`python -m benchmarks.recovery [--quick | --write]`: what a disturbance costs the cores.

This uses the network of `conformance/scenarios/recovery/`, with real sizes and default options.
"""

import sys
from collections.abc import Callable
from math import inf
from random import Random

from benchmarks.page import UNDER_STRESS, BenchmarkError, publish, table
from ionian.conformance.multi_paxos import MultiPaxosCluster
from ionian.conformance.oracles.liveness_adapter import leader_of
from ionian.conformance.oracles.timed_network import TimedNetwork
from ionian.conformance.raft import RaftCluster
from ionian.conformance.scenarios.cluster import ScriptedCluster, hurried
from ionian.conformance.scenarios.recovery.storage_reads import count_reads

_PAGE = """\
## Recovery

`python -m benchmarks.recovery`. Three nodes with default options run in simulated time, so the
figures do not depend on the machine. A tick is 100 ms, and a write takes no time. Each link carries
100 Mbit/s of commands, with a delay of 20 ms. A steady load is 200 commands of 10 kB and 50 reads
in a second.

{rows}

To compare a core with an earlier commit, use
[`ionian refine impl --against`](../docs/how-to/compare-with-a-revision.md).
"""
_TICK_MS = 100
_STEP_MS = 2
_DELAY_MS = 20
_CAPACITY = 1_250_000
"""Bytes in a tick."""
_MAX_SECONDS = 60
_COMMAND = bytes(10_000)


class _Simulation:
    """Three nodes, one of which leads."""

    def __init__(self, kind: type[ScriptedCluster], seed: int = 0) -> None:
        with hurried():
            self.cluster = kind(3, seed)
        self.storages = count_reads(self.cluster)
        self.leader = self.cluster.elect_among(self.cluster.ids)
        self.follower = self.cluster.others(self.leader)[0]
        delay = _DELAY_MS / _TICK_MS
        steps = _TICK_MS // _STEP_MS
        self.links = TimedNetwork(self.cluster, Random(seed), _CAPACITY, delay, steps)
        self.accepted = 0
        self.wait(200)

    def wait(self, ms: int) -> None:
        for _ in range(ms // _STEP_MS):
            self.links.step()
        self.leader = leader_of(self.cluster) or self.leader

    def propose(self, count: int, command: bytes = _COMMAND) -> None:
        self.accepted += sum(self.cluster.propose(self.leader, command) for _ in range(count))

    def serve(self) -> None:
        """20 ms of the steady load."""
        self.propose(2)
        self.wait(4)
        self.cluster.read(self.leader)
        self.wait(6)
        self.propose(2)
        self.wait(10)

    def applied(self, n: int) -> int:
        return len(self.cluster.hosts[n].machine.commands)

    def commit_without_follower(self, count: int, command: bytes = _COMMAND) -> None:
        self.cluster.crash(self.follower)
        self.links.capacity = inf
        for _ in range(10):
            self.propose(count // 10, command)
            self.wait(_TICK_MS)
        self.links.capacity = _CAPACITY

    def seconds_until(self, is_done: Callable[[], bool]) -> float:
        """Under the steady load. Raises BenchmarkError if the cluster does not recover."""
        began = self.links.now
        seconds = 0.0
        while not is_done():
            self.serve()
            seconds = (self.links.now - began) * _TICK_MS / 1000
            if seconds > _MAX_SECONDS:
                raise BenchmarkError(f"{self.cluster.protocol}: no recovery in {_MAX_SECONDS} s")
        return seconds

    def seconds_to_catch_up(self) -> float:
        """Until the follower is less than a tick's commands behind the clients."""
        return self.seconds_until(lambda: self.accepted - self.applied(self.follower) < 20)


def _reads_to_catch_up(entries: int, size: int = 1 << 16) -> str:
    s = _Simulation(RaftCluster)
    s.commit_without_follower(entries, bytes(size))
    s.storages[s.leader].bytes_read = 0
    s.links.bytes_sent.clear()
    s.cluster.restart(s.follower)
    s.seconds_to_catch_up()
    factor = s.storages[s.leader].bytes_read / s.links.bytes_sent[s.leader, s.follower]
    return f"the leader reads {factor:.1f} bytes for each one that it sends it"


def _reads_of_large_ones(entries: int) -> str:
    return _reads_to_catch_up(entries, 1_000_000)


def _reads_after_a_failover(reads: int, *, compacts: bool = False) -> str:
    s = _Simulation(RaftCluster)
    s.cluster.crash(s.leader)
    s.wait(5000)
    s.propose(5 * reads, bytes(1000))
    s.wait(2000)
    if compacts:
        s.cluster.subject().compact(s.leader)
    storage = s.storages[s.leader]
    storage.bytes_read = 0
    for _ in range(reads):
        s.cluster.read(s.leader)
        s.wait(_STEP_MS)
    s.wait(_TICK_MS)
    if len(s.cluster.hosts[s.leader].answered) != reads:
        raise BenchmarkError("raft: some reads after a failover were not answered")
    return f"the leader reads {storage.bytes_read:,} bytes and {storage.snapshots_read:,} snapshots"


def _reads_after_a_compaction(reads: int) -> str:
    return _reads_after_a_failover(reads, compacts=True)


def _reordering(megabytes: int) -> str:
    s = _Simulation(RaftCluster)
    s.commit_without_follower(100 * megabytes)
    s.cluster.restart(s.follower)
    s.links.jitter = 2 / _TICK_MS
    return f"it catches up in {s.seconds_to_catch_up():.1f} s"


def _burst(megabytes: int) -> str:
    s = _Simulation(MultiPaxosCluster)
    s.propose(100 * megabytes)
    seconds = s.seconds_to_catch_up()
    copies = s.links.bytes_sent[s.leader, s.follower] / (s.accepted * len(_COMMAND))
    return f"the backlog goes in {seconds:.1f} s, with {copies:.1f} copies of a command"


def _pause(megabytes: int, seed: int) -> float:
    s = _Simulation(MultiPaxosCluster, seed)
    s.commit_without_follower(10 * megabytes, bytes(100_000))
    earlier = s.accepted
    s.cluster.crash(s.leader)
    s.cluster.restart(s.follower)
    return s.seconds_until(lambda: s.applied(s.leader) > earlier)


def _lagging_survivor(megabytes: int) -> str:
    longest = max(_pause(megabytes, seed) for seed in range(10))
    return f"commits pause for at most {longest:.1f} s in 10 seeds"


def measure(quick: bool) -> tuple[str, bool]:
    """The section of the page, and whether something failed."""

    def row(scenario: str, result: Callable[[int], str], size: int) -> tuple[str, str]:
        size //= 10 if quick else 1
        return scenario.format(f"{size:,}"), result(size)

    rows = [
        row("Raft, under load: a follower lacks {} entries of 64 KiB", _reads_to_catch_up, 4000),
        row("Raft, under load: a follower lacks {} entries of 1 MB", _reads_of_large_ones, 300),
        row("Raft: {} reads while the former leader is down", _reads_after_a_failover, 1000),
        row("Raft: {} such reads after a compaction", _reads_after_a_compaction, 1000),
        row("Raft, under load with 2 ms of jitter: a follower lacks {} MB", _reordering, 30),
        row("Multi-Paxos, under load: a burst of {} MB", _burst, 10),
        row("Multi-Paxos: the leader fails, and a survivor lacks {} MB", _lagging_survivor, 30),
    ]
    return _PAGE.format(rows=table(("scenario", "result"), rows)), False


if __name__ == "__main__":
    sys.exit(publish(UNDER_STRESS, measure))
