"""Scripted runs in which the first attempt after a fault must succeed.

The liveness check of a random run waits for 1,000 ticks, so it accepts a needless election or
delay. Here an election timeout is many heartbeats long, and a deadline is a few heartbeats. A node
may still postpone each message until its next tick. Without faults, `oracles/steady_load/` applies.

These runs and those of each protocol require the following. The tests have a mutant for each
requirement, in `timing_mutants.py` or among the generated deletions.

- The first candidate wins, also one timeout after its leader has crashed. Raft draws a new timeout
  for each election.
- With CheckQuorum, a leader stays for one timeout after its election, and after a quorum's answers.
- A leadership transfer takes one request and one election, also after an abandoned one.
- A leader's command does not wait for a heartbeat. The news of its commit may, and so may a read.
- A lost command, reply, commit or snapshot is repaired within seven heartbeats.
- A new leader commits within seven heartbeats after the old lease has certainly ended.
- A Paxos proposer repairs a loss in one `retry_ticks`, and a refusal in one `backoff_ticks`.
"""

from collections.abc import Callable, Sequence

from ionian.conformance.oracles.checks import (
    Check,
    time_bound,
)
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.scenario_settings import with_settings

TIMEOUT, DEADLINE, _LEASE = 16, 7, 40
"""In ticks."""
FIRST_ATTEMPT = time_bound("first-attempt", "While no message is lost, the first attempt succeeds.")
_COMMANDS_LEAVE = time_bound(
    "commit-time", "A leader sends a command without waiting for a heartbeat."
)
timed = with_settings(election_ticks=TIMEOUT, heartbeat_ticks=1)


def within(
    c: ScriptedCluster,
    ticks: int,
    is_done: Callable[[], object],
    what: str,
    hops: int = 6,
    bound: Check = FIRST_ATTEMPT,
) -> None:
    """Demand that something happens in time, while messages travel this many hops in each tick."""

    def tick() -> None:
        c.call([("tick", n) for n in c.hosts])
        c.calm(hops)

    c.calm(hops)
    for _ in range(ticks - 1):
        if is_done():
            return
        tick()
    late = f"{what} within {ticks} ticks, although all messages arrived in that time"
    if bound.is_time_bound:
        c.demand_by_now(is_done, late, bound, tick)
    else:
        c.demand(is_done(), late, bound)


def elect_at_once(c: ScriptedCluster, n: int, losses: int = 0) -> None:
    """A node times out before the others. It wins the first election whose requests arrive."""
    for _ in range(losses + 1):
        c.work(n)
        c.isolate(n)
        c.tick_until(n, c.hosts[n].has_work, 2 * TIMEOUT)
    within(c, 3, lambda: "leader" in map(c.role, c.hosts), f"n{n}'s election did not succeed")
    c.calm(4)


def applied_by(c: ScriptedCluster, nodes: Sequence[int]) -> Callable[[], bool]:
    """Whether some nodes have applied the command that was proposed last."""
    command = b"command %d" % c.requests
    return lambda: all(command in c.hosts[n].machine.commands for n in nodes)


def served_by(c: ScriptedCluster, n: int, nodes: Sequence[int]) -> Callable[[], bool]:
    """A client sends node n a command. The result says whether some nodes have applied it.

    After a refusal, each call of the result sends another one. No wait would help a refused one.
    """
    is_applied: Callable[[], bool] | None = None

    def is_served() -> bool:
        nonlocal is_applied
        if is_applied is None and c.propose(n):
            is_applied = applied_by(c, nodes)
        return is_applied is not None and is_applied()

    is_served()
    return is_served


@timed
def one_retry_repairs_a_loss(c: ScriptedCluster) -> None:
    """Messages are lost once: requests for votes, a command, its replies, and its commit."""
    elect_at_once(c, 1, losses=1)
    for group, hops in [((1, 2, 3), 0), ((1, 2, 3), 1), ((1, 2, 3), 2), *[((1, 2), 4)] * 2]:
        c.replicate(1, group, hops)
        c.call([("work", n) for n in group])
        c.isolate(1)
        within(c, DEADLINE, applied_by(c, c.ids), "n1 did not repair a loss")


@with_settings(election_ticks=TIMEOUT, heartbeat_ticks=1, lease_ticks=_LEASE)
def failover_takes_one_election(c: ScriptedCluster) -> None:
    """The leader crashes. Its voters wait for one timeout, and its successor for one lease."""
    elect_at_once(c, 1)
    c.crash(1)
    c.call([("tick", 3)] * TIMEOUT)
    elect_at_once(c, 2)
    c.call([("pause", 1.2 * _LEASE)])
    within(c, DEADLINE, served_by(c, 2, (2, 3)), "the old lease has ended, but nothing was applied")


@with_settings(election_ticks=TIMEOUT, heartbeat_ticks=TIMEOUT - 4)
def heartbeats_are_rare(c: ScriptedCluster) -> None:
    """A command follows the commit of another. At most one of them meets a heartbeat in time."""
    elect_at_once(c, 1)
    for _ in range(2):
        if c.propose(1):
            late = "n1 did not apply its command"
            within(c, DEADLINE - 2, applied_by(c, [1]), late, bound=_COMMANDS_LEAVE)


FIRST_ATTEMPTS = (one_retry_repairs_a_loss, failover_takes_one_election, heartbeats_are_rare)
"""The runs that apply to every replicated log, for three nodes."""
