"""The timers and retries that only Raft has. See `conformance/scenarios/first_attempt.py`."""

from functools import partial
from itertools import permutations

from ionian.conformance.oracles.liveness import leadership
from ionian.conformance.oracles.steady_load.requests import Transfer
from ionian.conformance.raft.actions.situations import lose_all, snapshot_under_way
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.scenarios import first_attempt
from ionian.conformance.scenarios.contract import ELECTS, LONG, stabilized
from ionian.conformance.scenarios.even_timeouts import RANDOM_TIMEOUTS
from ionian.conformance.scenarios.first_attempt import (
    DEADLINE,
    TIMEOUT,
    applied_by,
    elect_at_once,
    served_by,
    timed,
    within,
)
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.impl.raft.messages import InstallSnapshot, RequestVote

_LEASE = 40
_SPLITS = 12
"""Two timeouts are equal in one attempt of three."""


@timed
def transfers_take_one_election(c: RaftCluster) -> None:
    """After an abandoned transfer, leadership moves to a successor that lags."""
    elect_at_once(c, 1)
    c.transfer(1, 3)
    c.pass_time((1, 2), 2 * TIMEOUT - 1)  # the leader's check of its quorum is due next
    c.isolate(3)
    wanted = c.hosts[1].disk.storage.hard_state().current_term + 1, 3
    c.propose(1)
    c.transfer(1, 3)
    late = "n3 did not take over from n1 in one election"
    within(c, TIMEOUT - 2, lambda: leadership(c) == wanted, late, hops=1, bound=Transfer.bound)


@timed
def quorum_waits_for_a_snapshot(c: RaftCluster) -> None:
    """The leader's only follower refuses heartbeats, because its snapshot is slow and then lost."""
    elect_at_once(c, 1)
    snapshot_under_way(c, 1, 3)
    c.crash(2)
    for _ in range(2 * TIMEOUT):
        c.tick(1)
        c.talk((1, 3), waiting=[InstallSnapshot])
    lose_all(c, 1, 3)
    within(c, DEADLINE, applied_by(c, [3]), "n1 did not send its lost snapshot again")


@timed
def crash_loses_a_delivered_snapshot(c: RaftCluster) -> None:
    """The leader hears that its snapshot has arrived, but the follower has not written it."""
    elect_at_once(c, 1)
    snapshot_under_way(c, 1, 3)
    c.deliver_all(1, 3)
    c.report(1, 3)
    c.reboot(3)
    c.crash(2)
    within(c, DEADLINE, applied_by(c, [3]), "n1 did not send its snapshot again")


@timed
def votes_are_slow(c: RaftCluster) -> None:
    """The votes, and then the first replies to the leader, take nearly a timeout."""
    c.campaign(1)
    for rounds in (3, 1):
        c.calm(rounds)
        c.pass_time([1], TIMEOUT - 1)


@with_settings(election_ticks=TIMEOUT, pre_vote=False)
def timeouts_vary(c: RaftCluster) -> None:
    """No node hears another, so all elections fail."""
    for n in c.ids:
        c.pass_time([n], 12 * TIMEOUT)
    varies = all(len({*c.elections.timeouts(n)}) > 1 for n in c.hosts)
    c.demand(varies, f"a node's timeout never changes: {c.elections}", RANDOM_TIMEOUTS)


@with_settings(election_ticks=3, pre_vote=False)
def split_votes_end(c: RaftCluster) -> None:
    """The two nodes of a bare quorum become candidates at the same moment, with equal clocks.

    They restart between the attempts, so that timeouts which are drawn only once meet, too.
    """
    c.crash(3)
    tick = partial(c.pass_time, (1, 2), 1)
    for _ in range(_SPLITS):
        for n in (1, 2):
            c.reboot(n)
            c.isolate(n)
            c.campaign(n)
        for _ in range(LONG):
            if not leadership(c):
                tick()
        c.demand_by_now(lambda: leadership(c), "n1 and n2 split each vote", ELECTS, tick)
        c.talk((1, 2))


@with_settings(election_ticks=TIMEOUT)
def stale_node_times_out_too(c: RaftCluster) -> None:
    """The leader is down. Whenever the node with the best log times out, the other one does too.

    That one must get no pre-vote, or they split every vote (`spec/raft_family/pre_vote.py`).
    """
    leader, *others = stabilized(c)
    c.propose(leader)
    c.pass_time((leader, others[0]), 2)
    c.crash(leader)
    c.isolate(leader)

    def time_out_together() -> None:
        for n, peer in permutations(others):
            for _ in range(c.longest_timeout(n)):
                if not any(type(m) is RequestVote for m in c.links[n, peer]):
                    c.pass_time([n], 1)
        c.pass_time(others, DEADLINE)

    time_out_together()
    late = f"n{others[0]} has the best log, but wins no election"
    c.demand_by_now(lambda: leadership(c), late, ELECTS, time_out_together)


@with_settings(election_ticks=TIMEOUT, pre_vote=False, check_quorum=False, lease_ticks=_LEASE)
def lease_ends_before_the_election(c: RaftCluster) -> None:
    """An idle leader crashes long after its last entry. Its successor has nothing to wait for."""
    elect_at_once(c, 1)
    c.pass_time(c.ids, 3)
    c.pause(1.2 * _LEASE)
    c.crash(1)
    elect_at_once(c, 2)
    within(c, DEADLINE, served_by(c, 2, [2]), "the old lease has ended, but nothing was applied")


@with_settings(election_ticks=TIMEOUT, pre_vote=False)
def refusal_follows_a_vote(c: RaftCluster) -> None:
    """Of five nodes, one votes, and then refuses the candidate's request of an earlier term."""
    for _ in range(2):
        c.campaign(1)
        c.pass_time([1], 1)
    c.mute(1, but=(2, 3))
    while len(c.links[1, 2]) > 1:
        c.deliver(1, 2, 1)
    for voter in (2, 3):
        c.deliver_all(1, voter)
        c.pass_time([voter], 1)
        c.deliver_all(voter, 1)
    within(c, 3, lambda: leadership(c), "n1 has the votes of a majority, but did not win")


FIRST_ATTEMPTS = (
    *first_attempt.FIRST_ATTEMPTS,
    transfers_take_one_election,
    quorum_waits_for_a_snapshot,
    crash_loses_a_delivered_snapshot,
    votes_are_slow,
    timeouts_vary,
    split_votes_end,
    stale_node_times_out_too,
    lease_ends_before_the_election,
)
