"""Scripted runs with leases. Each gives a node the opportunity to break one rule."""

from random import Random
from typing import Any

from ionian.conformance.multi_paxos.cluster import MultiPaxosCluster
from ionian.conformance.multi_paxos.failing_calls import clock_fails
from ionian.conformance.oracles.checks import (
    promise,
)
from ionian.conformance.scenarios.contract import demand_rest
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.impl.multi_paxos import Config
from ionian.impl.multi_paxos.messages import LeaseRequest
from ionian.impl.options import draw_tested

_LEASE, _ERROR = 12, 2
_SURELY_OVER = _LEASE + 4 * _ERROR
"""After this many ticks, a lease has ended on every clock."""
_LEASE_READS = promise("lease-reads", "A leader keeps its lease, and reads by it.")
_SETTINGS = {
    "check_quorum": False,
    "election_ticks": 3,
    "heartbeat_ticks": 1,
    "lease_ticks": _LEASE,
    "max_clock_error": _ERROR,
}
_leased = with_settings(**_SETTINGS)


def draw_leases(random: Random, _nodes: int) -> dict[str, Any]:
    """Leases that end before an election or long after it, with exact clocks or bad ones."""
    return draw_tested(random, Config, "leases") | {"max_clock_error": random.choice([0, 0.5, 2])}


def _hold(c: MultiPaxosCluster, n: int, voter: int) -> None:
    """A node leads, and asks one voter for a lease."""
    c.lead(n, voter)
    c.tick(n)
    c.ask(n, voter)


@_leased
def holder_reads_alone(c: MultiPaxosCluster) -> None:
    """A leader renews its lease in time, so no read needs a message. n3 votes only once."""
    _hold(c, 1, 2)
    c.ask(1, 3)
    for reads in range(1, 2 * _LEASE):
        c.propose(1)
        c.tell(1, 2)
        c.deliver_all(2, 1)  # the command is committed, and not yet applied
        c.submit_read(1)
        c.demand(
            len(c.hosts[1].answered) == reads,
            "n1 leads and hears a quorum, but does not answer a read alone",
            _LEASE_READS,
        )
        c.pause(1)
        c.tick(1)
        c.ask(1, 2)


@_leased
def lease_runs_out(c: MultiPaxosCluster) -> None:
    """A leader with a late clock is cut off, and reads. A successor with early clocks writes."""
    _hold(c, 1, 2)
    for n in c.hosts:
        c.skew(n, n != 1)
    c.lead(3, 2)
    c.propose(3)
    for _ in range(_SURELY_OVER):
        c.pause(1)
        _hold(c, 3, 2)
        c.submit_read(1)


@_leased
def voter_restarts(c: MultiPaxosCluster) -> None:
    """The only node that two quorums share restarts while its lease vote runs."""
    _hold(c, 1, 2)
    c.reboot(2)
    _hold(c, 3, 2)


@_leased
def successor_reads_early(c: MultiPaxosCluster) -> None:
    """A new leader has its lease, but not yet the command that its predecessor has committed."""
    _hold(c, 1, 2)
    c.choose(1, 2)
    c.pause(_SURELY_OVER)
    c.lead(3, 2)
    for _ in range(3):
        c.ask(3, 2)
        c.submit_read(3)


@_leased
def deposed_leader_asks_again(c: MultiPaxosCluster) -> None:
    """A leader wakes up after the lease of its successor has ended, too."""
    for n in (1, 3, 1):
        _hold(c, n, 2)
        c.pause(_SURELY_OVER)


@_leased
def old_lease_request(c: MultiPaxosCluster) -> None:
    """The first request for a lease arrives again, after a renewal."""
    _hold(c, 1, 2)
    earlier = len(c.history[1, 2])
    c.pause(_LEASE - 1)
    _hold(c, 1, 2)
    for number in range(earlier):
        c.redeliver(1, 2, number)
    c.work(2)


@_leased
def lease_request_overtakes_the_prepare(c: MultiPaxosCluster) -> None:
    """A leader learns of its successor from a request for a lease. Then it gets a command."""
    _hold(c, 1, 2)
    c.lead(3, 2)
    c.propose(3)
    demand_rest(c, 3)  # the command waits for the old lease
    c.carry((1, 3), lambda m: type(m) is not LeaseRequest or m.sender != 3)
    c.receive(3, 1, count=1)
    c.submit(1)


@with_settings(**_SETTINGS, lax=True)
def elected_before_its_advance(c: MultiPaxosCluster) -> None:
    """One write has a node's vote for the old lease, and its own ballot. It wins before `advance`.

    That vote must not count for its own lease. A lax caller delays only some calls of `advance`.
    """
    for _ in range(6):
        c.pause(_SURELY_OVER)
        for n in c.ids:
            c.isolate(n)
        c.reboot(1)
        c.lead(1, 3)
        c.work(1)
        c.cut(1, 3)
        c.deliver_all(1, 2)
        c.tick_until(2, lambda: c.role(2) == "candidate")
        c.work(2)
        c.answer(2, 1, 3)
        c.propose(2)
        for _ in range(3):
            c.ask(2, 3)


LEASE_SCENARIOS = (
    clock_fails,
    holder_reads_alone,
    lease_runs_out,
    voter_restarts,
    successor_reads_early,
    deposed_leader_asks_again,
    old_lease_request,
    lease_request_overtakes_the_prepare,
    elected_before_its_advance,
)
