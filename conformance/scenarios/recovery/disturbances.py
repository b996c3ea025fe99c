"""One run for each kind of disturbance. The cluster's seed draws its sizes and rates."""

from math import inf

from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.recovery.load import BATCH_BYTES, ELECTION_TICKS, Load
from ionian.conformance.scenarios.scenario_settings import with_settings

_scaled_down = with_settings(max_batch_bytes=BATCH_BYTES, election_ticks=ELECTION_TICKS)


def _commit_a_backlog(load: Load) -> None:
    """The nodes that are up commit many batches. Unlimited links replace a long wait."""
    capacity = load.links.capacity
    load.links.capacity = inf
    load.burst()
    load.run(5)
    load.links.capacity = capacity


def _leave_behind(load: Load) -> int:
    """A follower goes down, and misses many batches. Returns that follower."""
    follower = load.random.choice(load.cluster.others(load.leader))
    load.cluster.crash(follower)
    _commit_a_backlog(load)
    return follower


@_scaled_down
def burst_under_load(c: ScriptedCluster) -> None:
    """Under a steady load, one burst fills the links for several election timeouts."""
    load = Load(c, "burst")
    load.burst()
    load.demand_recovery()


@_scaled_down
def losses_under_load(c: ScriptedCluster) -> None:
    """Under a steady load, a burst arrives just when the links lose messages for a moment."""
    load = Load(c, "losses")
    load.links.loss = load.draw(1, 0.5)
    load.burst()
    load.run(2)
    load.links.loss = 0
    load.demand_recovery()


@_scaled_down
def slow_spell_under_load(c: ScriptedCluster) -> None:
    """For a while, the links carry less than the steady load. Later, the disks become slow."""
    load = Load(c, "slow spell")
    factor = load.draw(12, 6)
    load.links.capacity /= factor
    load.run(ELECTION_TICKS)
    load.links.capacity *= factor
    load.demand_recovery()
    load.links.sync = load.draw(1, 0.5)
    with load.mixed_sizes():
        load.demand_prompt_applying(2 * ELECTION_TICKS)
    load.links.sync = 0
    load.demand_recovery()


@_scaled_down
def absence_under_load(c: ScriptedCluster) -> None:
    """Under a steady load, a follower returns far behind."""
    load = Load(c, "absence")
    load.restart(_leave_behind(load))
    load.demand_recovery()


@_scaled_down
def reordering_under_load(c: ScriptedCluster) -> None:
    """Under a steady load, a follower catches up while messages overtake each other."""
    load = Load(c, "reordering")
    load.restart(_leave_behind(load))
    load.links.jitter = load.draw(1, 0.5, 0.1)
    load.demand_recovery()


@_scaled_down
def failover_under_load(c: ScriptedCluster) -> None:
    """Under a steady load, the leader goes down for good. Its successor's log keeps growing."""
    load = Load(c, "failover")
    load.cluster.crash(load.leader)
    load.demand_recovery()
    load.run(4 * ELECTION_TICKS)
    load.demand_recovery()


@_scaled_down
def lagging_survivor_under_load(c: ScriptedCluster) -> None:
    """Under a steady load, the leader goes down. A follower that is far behind times out first."""
    load = Load(c, "lagging survivor")
    follower = _leave_behind(load)
    load.cluster.crash(load.leader)
    load.run(2)
    for n in load.cluster.others(load.leader):
        load.restart(n)  # so that no node still waits for the old leader
    load.run(1)
    load.cluster.tick_until(follower, lambda: load.cluster.role(follower) != "follower")
    load.demand_recovery()


@_scaled_down
def compaction_under_load(c: ScriptedCluster) -> None:
    """Under a steady load, the leader compacts what a follower that is down has missed."""
    load = Load(c, "compaction")
    load.cluster.crash(load.leader)
    follower = load.leader
    load.demand_recovery()
    load.run(2 * ELECTION_TICKS)
    load.cluster.subject().compact(load.leader)
    load.run(ELECTION_TICKS)
    load.restart(follower)
    load.demand_recovery()


DISTURBANCES = (
    burst_under_load,
    losses_under_load,
    slow_spell_under_load,
    absence_under_load,
    reordering_under_load,
    failover_under_load,
    lagging_survivor_under_load,
)
"""The runs that apply to every replicated log, for three nodes or more."""
