"""The settings of the runs, and scripted runs for cases that random runs rarely reach.

Correct code passes each scenario, and some particular bug fails it.
"""

from random import Random
from typing import Any

from ionian.conformance.oracles.liveness import World
from ionian.conformance.raft.actions.diverging_logs import DivergingLogs
from ionian.conformance.raft.actions.interrupted_changes import interrupt_changes
from ionian.conformance.raft.actions.one_way_losses import one_way_losses
from ionian.conformance.raft.actions.operator_calls import operator_calls
from ionian.conformance.raft.actions.overlaps import overlap
from ionian.conformance.raft.actions.pending_work import PendingRaftWork
from ionian.conformance.raft.actions.situations import (
    SITUATIONS,
    snapshot_under_way,
    terms_ahead_of_the_longest_log,
)
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.raft.log_driver import RaftLogDriver
from ionian.conformance.raft.model_based_runs.follow import stored_routes
from ionian.conformance.raft.refinement.rules.monitor import OPTIONAL_CHECKS
from ionian.conformance.raft.scripted_runs.contract import CONTRACT_RUNS
from ionian.conformance.raft.scripted_runs.first_attempt import (
    FIRST_ATTEMPTS,
    refusal_follows_a_vote,
)
from ionian.conformance.raft.scripted_runs.membership_changes import (
    MEMBERSHIP_CHANGES,
    next_voter_leads,
    successor_of_a_removed_leader_crashes,
)
from ionian.conformance.raft.scripted_runs.needed_candidates import NEEDED_CANDIDATES
from ionian.conformance.raft.scripted_runs.operator_calls import OPERATOR_CALLS
from ionian.conformance.raft.scripted_runs.resource_use import RESOURCE_USE
from ionian.conformance.raft.scripted_runs.stale_state import STALE_STATE, clocks_begin_below_zero
from ionian.conformance.scenarios import quick_runs
from ionian.conformance.scenarios.cluster import MAX_TICKS
from ionian.conformance.scenarios.even_timeouts import timeouts_are_even
from ionian.conformance.scenarios.freedoms import FREEDOMS_OF_LOGS
from ionian.conformance.scenarios.recovery.bounded_calls import long_log_is_read_in_batches
from ionian.conformance.scenarios.recovery.disturbances import DISTURBANCES, compaction_under_load
from ionian.conformance.scenarios.runs import Runs
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.impl.options import draw_tested
from ionian.impl.raft import Config
from ionian.impl.raft.messages import InstallSnapshot
from ionian.spec.raft_family.deployed_raft import DeployedRaft

SETTINGS = {"election_ticks": 3, "pre_vote": False, "check_quorum": False}
"""Short election timeouts, and no pre-votes."""
_DRAWN_FIRST = ("election_ticks", "heartbeat_ticks", "pre_vote", "check_quorum", "max_inflight")
"""Another order would give each seed other runs, and tests name the seeds that find a bug."""


def flush(c: RaftCluster, sender: int, receiver: int) -> None:
    """The sender writes, and all its messages arrive except snapshots."""
    c.work(sender)
    c.carry((sender, receiver), lambda m: m.sender != sender or isinstance(m, InstallSnapshot))


def wait(c: RaftCluster, n: int) -> None:
    """Let the node's election timeout pass, whatever its length."""
    for _ in range(2 * SETTINGS["election_ticks"]):
        c.tick(n)
    c.tick_until(n, lambda: c.role(n) != "follower", c.longest_timeout(n))


def old_snapshot(c: RaftCluster) -> None:
    """A snapshot arrives twice.

    The second time, its receiver has compacted more than it covers, and holds more than it knows to
    be committed.
    """
    c.elect(1)
    snapshot_under_way(c, 1, 3)
    c.deliver(1, 3, again=True)
    c.report(1, 3)
    c.propose(1)
    for _ in range(4):
        flush(c, 3, 1)
        c.tick(1)
        flush(c, 1, 3)
    c.compact(3)
    c.propose(1)
    flush(c, 1, 2)
    flush(c, 2, 1)
    c.cut(1, 3, keep=1)
    c.propose(1)
    held = c.hosts[3].disk.storage.last_index()
    for _ in range(MAX_TICKS):
        if c.hosts[3].disk.storage.last_index() >= held + 2:
            break
        c.tick(1)
        flush(c, 1, 3)
        flush(c, 3, 1)
    c.deliver(1, 3)
    c.calm(3)


def read_after_the_round(c: RaftCluster) -> None:
    """A deposed leader accepts a read while a reply to its last heartbeat is still in flight."""
    c.elect(1)
    c.submit_read(1)
    for follower in (2, 3):
        c.receive(1, follower, count=1)
    c.receive(2, 1, count=1)
    c.mute(1)
    c.campaign(2)
    c.talk((2, 3), 6)
    c.read(1)
    c.receive(3, 1)


def read_in_a_minority(c: RaftCluster) -> None:
    """A leader in a minority accepts a read.

    The other three nodes have already elected a new leader, and committed more.
    """
    c.elect(1)
    c.propose(1)
    c.calm(3)
    wait(c, 3)
    c.talk((3, 4, 5), 6)
    c.read(1)
    c.round_trip(1, 2)
    c.work(1)


def replaced_while_written(c: RaftCluster) -> None:
    """A leader is still writing an entry when its successor replaces the entry."""
    c.elect(1)
    c.propose(1)
    c.begin(1)
    c.mute(1)
    wait(c, 2)
    c.talk((2, 3), 6)
    c.work(2)
    c.deliver_all(2, 1)
    c.finish(1)
    c.work(1)


def snapshot_within_the_log(c: RaftCluster) -> None:
    """A follower receives a snapshot that ends before its own last entry.

    It learns that this entry is committed, too.
    """
    c.elect(1)
    c.calm(2)
    for _ in range(3):
        c.submit(1)
    c.deliver(1, 3, 1, again=True)  # the second call overtakes the first, and is refused
    c.work(3)
    for position in (0, 1, 0):
        c.deliver(1, 3, position)
    c.work(3)
    c.cut(3, 1, keep=1)
    c.deliver(1, 2)
    c.deliver(1, 2)
    flush(c, 2, 1)
    c.work(1)
    c.work(1)
    c.compact(1)
    c.cut(1, 3)
    c.receive(3, 1, count=1)
    c.deliver(1, 2)
    flush(c, 2, 1)
    for _ in range(3):
        c.work(1)
        c.tick(1)
    c.receive(1, 3)


def answer_of_an_earlier_term(c: RaftCluster) -> None:
    """A deposed leader leads again, and only then receives a reply from its first term."""
    c.elect(1)
    c.submit(1)
    c.receive(1, 2, count=2)
    c.cut(1, 3)
    for candidate, other in ((3, 1), (1, 3)):
        wait(c, candidate)
        c.talk((candidate, other), 6)
    c.receive(2, 1)


def campaign(c: RaftCluster, n: int, voters: tuple[int, ...]) -> None:
    """Node n starts an election, and only these voters hear of it."""
    wait(c, n)
    c.round_trip(n, *voters)
    c.work(n)


def acknowledgement_of_replaced_entries(c: RaftCluster) -> None:
    """Node 1 leads again.

    Then node 2's reply from its first term arrives, for entries that node 1 no longer has. It must
    not count for newer ones.
    """
    c.elect(1)
    c.calm(2)
    c.propose_many(1, 3)
    c.tell(1, 2)
    c.mute(1)
    campaign(c, 3, (4, 5))
    for _ in range(4):
        flush(c, 3, 1)
        c.deliver_all(1, 3)
        c.tick(3)
    campaign(c, 1, (3, 4))
    c.answer(1, 3)
    c.receive(2, 1)


def longer_but_older_log(c: RaftCluster) -> None:
    """A candidate has more entries than the voter, whose last entry is of a later term."""
    c.elect(1)
    c.propose_batch(1)
    c.work(1)
    c.reboot(1)
    c.isolate(1)
    c.campaign(2)
    c.talk((2, 3), 4)
    for _ in range(2):
        campaign(c, 1, (3,))


@with_settings(**SETTINGS, max_batch_bytes=1)
def old_entries_with_a_new_commit_index(c: RaftCluster) -> None:
    """A follower's acknowledgements were lost.

    The leader sends an entry again that is before the follower's commit index.
    """
    c.elect(1)
    for arrives in (True, False):
        c.propose_batch(1)
        c.talk((1, 2), 4)
        (c.deliver_all if arrives else c.cut)(1, 3)
        c.work(3)
        c.cut(3, 1)
    c.tick(1)
    c.talk((1, 3), 4)


@with_settings()
def longest_log_has_an_old_term(c: RaftCluster) -> None:
    """Only n1 can win, and only a refusal can tell it the current term."""
    c.elect(1)
    terms_ahead_of_the_longest_log(c, 1, 2)
    c.recover(World(down=(3,)))


SCENARIOS = {
    3: (
        old_snapshot,
        snapshot_within_the_log,
        read_after_the_round,
        replaced_while_written,
        answer_of_an_earlier_term,
        longer_but_older_log,
        old_entries_with_a_new_commit_index,
        longest_log_has_an_old_term,
        *CONTRACT_RUNS[3],
        *FIRST_ATTEMPTS,
        *MEMBERSHIP_CHANGES,
        *NEEDED_CANDIDATES[3],
        *STALE_STATE[3],
        *RESOURCE_USE,
        *FREEDOMS_OF_LOGS,
        timeouts_are_even,
        long_log_is_read_in_batches,
        clocks_begin_below_zero,
        *OPERATOR_CALLS,
    ),
    5: (
        read_in_a_minority,
        acknowledgement_of_replaced_entries,
        *CONTRACT_RUNS[5],
        *STALE_STATE[5],
        refusal_follows_a_vote,
        next_voter_leads,
        successor_of_a_removed_leader_crashes,
        *NEEDED_CANDIDATES[5],
    ),
}
"""The scenarios, by the number of nodes."""


def draw_settings(random: Random) -> dict[str, Any]:
    """Settings that make rare events frequent: impatient nodes, small batches, narrow windows."""
    return draw_tested(random, Config, first=_DRAWN_FIRST)


def draw_features(random: Random, nodes: int) -> dict[str, Any]:
    """Changing members, leases or both, and sometimes a tracer. Long leases outlast an election."""
    members = {"spares": random.randrange(nodes)}
    leases = draw_tested(random, Config, "leases")
    features: dict[str, Any] = dict(random.choice([members, members, leases, members | leases]))
    return features | ({"traced": True} if random.random() < 0.1 else {})


RUNS = Runs(
    RaftCluster,
    DeployedRaft,
    draw_settings,
    SCENARIOS,
    SETTINGS,
    situations=SITUATIONS,
    routes=tuple(stored_routes().values()),
    optional_checks=OPTIONAL_CHECKS,
    draw_features=draw_features,
    proof="deployed-raft",
    outage_runs=8,
    has_lax_callers=True,
    full_ends=6,
    brief_runs=2,
    undefended_runs=1,
    diverge_logs=lambda cluster, random: DivergingLogs(cluster, random).play(),
    interruption=interrupt_changes,
    overlap=overlap,
    loaded_runs=2.5,
    one_way_losses=one_way_losses,
    runs_with_ids=4,
    disturbances=(*DISTURBANCES, compaction_under_load),
    pending_work=PendingRaftWork,
    pending_runs=8,
    operator_calls=operator_calls,
    log_driver=RaftLogDriver,
    varies_data=True,
    quick_runs=quick_runs.RAFT,
    quick_extras=quick_runs.RAFT_WITH_EXTRAS,
)
"""How `impl/raft` is run."""
