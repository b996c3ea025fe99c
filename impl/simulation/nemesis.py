"""Chooses clusters and fault schedules at random, from a seed.

Each run has its own mix: some have no crashes, some have nothing but crashes, some have a slow
network or no CheckQuorum. This finds more errors than runs that each contain everything (Groce et
al., "Swarm Testing", 2012).
"""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from random import Random
from typing import Final

from ionian.impl.options import draw_simulated, lowered
from ionian.impl.simulation.cluster import CONFIGS, SimulatedCluster
from ionian.impl.simulation.faults import (
    ChangeMembers,
    Compact,
    Crash,
    Drift,
    Fault,
    OneWay,
    Partition,
    SlowDisk,
    StrandLeader,
    Transfer,
    Unreliable,
)
from ionian.impl.simulation.latency import MILLISECOND, SECOND, Exponential
from ionian.impl.simulation.network import Link

LENGTHS: Final = (1 * MILLISECOND, 4_000 * MILLISECOND)
"""The range for the duration of a fault. A host may be back during an election, or long
after it.
"""
INTERVALS: Final = (50 * MILLISECOND, 800 * MILLISECOND)
"""The range for the mean time between two faults. Each schedule has its own."""

type _Draw = Callable[[Random, tuple[int, ...], int, int], Fault]
"""Creates a fault from a random source, the hosts, and the times of its beginning and end."""


def _even(random: Random, low: int, high: int) -> int:
    """A random time, uniform on a logarithmic scale."""
    return int(low * (high / low) ** random.random())


def _some(random: Random, hosts: tuple[int, ...]) -> tuple[int, ...]:
    """At least one host, but not all; often a minority."""
    return tuple(sorted(random.sample(hosts, random.randint(1, max(1, len(hosts) - 1)))))


KINDS: Final[dict[str, _Draw]] = {
    "crash": lambda r, hosts, at, until: Crash(at, until, (r.choice(hosts),)),
    "torn-write": lambda r, hosts, at, until: Crash(
        at, until, (r.choice(hosts),), surviving=r.randrange(4)
    ),
    "outage": lambda _, hosts, at, until: Crash(at, until, hosts),
    "partition": lambda r, hosts, at, until: Partition(at, until, _some(r, hosts)),
    "one-way": lambda r, hosts, at, until: OneWay(at, until, _some(r, hosts)),
    "unreliable": lambda r, _, at, until: Unreliable(
        at,
        until,
        loss=round(r.uniform(0, 0.3), 2),
        duplication=round(r.uniform(0, 0.3), 2),
        reordering=round(r.uniform(0, 0.5), 2),
    ),
    "slow-disk": lambda r, hosts, at, until: SlowDisk(
        at, until, r.choice(hosts), factor=round(r.uniform(5, 100), 1)
    ),
    "drift": lambda r, hosts, at, until: Drift(
        at, until, r.choice(hosts), factor=round(2 ** r.uniform(-3, 3), 2)
    ),
    "transfer": lambda r, hosts, at, _: Transfer(at, r.choice(hosts)),
    "compact": lambda r, hosts, at, _: Compact(at, r.choice(hosts)),
}
"""The kinds of faults, by their names on the command line."""


def draw_cluster(seed: int, protocol: str, nodes: int) -> SimulatedCluster:
    """A cluster with random settings, network, disks and clocks.

    Raises ValueError if the protocol is unknown.
    """
    random = Random(f"cluster of {seed}")
    settings = draw_simulated(random, CONFIGS[protocol]) if protocol in CONFIGS else {}
    link = Link(Exponential(random.choice((50, 500)), random.choice((50, 500, 3_000))))
    disk = Exponential(random.choice((20, 200)), random.choice((20, 200, 5_000)))
    return SimulatedCluster(
        protocol,
        nodes,
        settings,
        link,
        disk=disk,
        clocks={n: round(random.uniform(0.95, 1.05), 3) for n in range(1, nodes + 1)},
    )


def draw_faults(
    seed: int, hosts: tuple[int, ...], duration: int, kinds: Iterable[str] = tuple(KINDS)
) -> tuple[Fault, ...]:
    """A random schedule of faults for a run.

    Args:
        seed: The same seed, hosts, duration and kinds give the same schedule.
        hosts: The hosts of the cluster.
        duration: In microseconds. Every fault has ended by then.
        kinds: Names from KINDS. A schedule has about half of them, and at least one.

    Raises:
        ValueError: A kind is unknown.
    """
    names = list(kinds)
    for name in names:
        if name not in KINDS:
            raise ValueError(f"unknown kind of fault {name!r}; the kinds are {', '.join(KINDS)}")
    random, schedule, now = Random(f"faults of {seed}"), [], 0
    names = [name for name in names if random.random() < 0.5] or names
    interval = _even(random, *INTERVALS)
    while names:
        now += 1 + int(random.expovariate(1 / interval))
        until = now + _even(random, *LENGTHS)
        if now >= duration:
            break
        schedule.append(KINDS[random.choice(names)](random, hosts, now, min(until, duration)))
    return tuple(schedule)


def draw_outage(seed: int, hosts: tuple[int, ...], at: int, until: int) -> tuple[Fault, ...]:
    """A minority of the hosts that is down at the end of a run, when all other faults have ended.

    In some runs, no host is down.
    """
    random = Random(f"outage of {seed}")
    down = random.sample(hosts, random.randint(0, (len(hosts) - 1) // 2))
    return (Crash(at, until, tuple(sorted(down))),) if down else ()


def draw_changes(seed: int, hosts: tuple[int, ...], duration: int) -> tuple[Fault, ...]:
    """Membership changes at random times. Any hosts may become the voters, and others learners."""
    random = Random(f"changes of {seed}")
    interval = 2 * _even(random, *INTERVALS)
    now = random.randrange(min(interval, duration))
    schedule = []
    while now < duration:
        voters = sorted(random.sample(hosts, random.randint(1, len(hosts))))
        learners = [n for n in hosts if n not in voters and random.random() < 0.5]
        schedule.append(ChangeMembers(now, tuple(voters), tuple(learners)))
        now += 1 + int(random.expovariate(1 / interval))
    return tuple(schedule)


def draw_strandings(seed: int, duration: int) -> tuple[Fault, ...]:
    """Isolate the leader for one second out of every two. Random faults seldom test a lease."""
    first = Random(f"strandings of {seed}").randrange(SECOND // 2, SECOND)
    starts = range(first, duration, 2 * SECOND)
    return tuple(StrandLeader(at, min(at + SECOND, duration)) for at in starts)


def with_leases(seed: int, cluster: SimulatedCluster) -> SimulatedCluster:
    """A cluster of Raft or Multi-Paxos with random leases.

    Long ones outlast an election, so new leaders must wait.
    """
    random = Random(f"leases of {seed}")
    lease = draw_simulated(random, CONFIGS[cluster.protocol], "leases")
    if cluster.protocol == "multi-paxos":
        lease["max_clock_error"] = random.choice((1, 10))
    return _with_settings(cluster, lease)


def with_spares(seed: int, cluster: SimulatedCluster, spares: int) -> SimulatedCluster:
    """A cluster of Raft whose members can change, with random options for these changes."""
    options = draw_simulated(Random(f"members of {seed}"), CONFIGS[cluster.protocol], "members")
    return _with_settings(replace(cluster, spares=spares), options)


def _with_settings(cluster: SimulatedCluster, drawn: Mapping[str, object]) -> SimulatedCluster:
    settings = lowered(CONFIGS[cluster.protocol], {**cluster.settings, **drawn})
    return replace(cluster, settings=settings)
