"""Scripted runs in which a node's state outlives the role, the log or the message that it is for.

Each needs several faults in one order, so random runs miss them.
"""

from ionian.conformance.oracles.liveness import World
from ionian.conformance.raft.actions.situations import lose_all
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.impl.raft.messages import InstallSnapshot

_BRISK = {"election_ticks": 3, "pre_vote": False, "check_quorum": False}
_LEASE = 8


def _win(c: RaftCluster, n: int, *voters: int) -> None:
    """Only these voters hear of a node's election. It has sent nothing as leader."""
    c.campaign(n)
    c.round_trip(n, *voters)


@with_settings(**_BRISK, lease_ticks=_LEASE)
def deposed_leader_returns(c: RaftCluster) -> None:
    """A deposed leader accepts commands and a read. It loses the commands, and leads again."""
    c.elect(1)
    c.pause(2 * _LEASE)
    _win(c, 2, 3)
    c.pass_time([2, 3], 1)
    c.pause(2 * _LEASE)
    c.propose(2)
    c.pass_time([2, 3], 2)
    c.read(1)
    c.propose_many(1, 8)
    c.work(1)
    c.isolate(1)
    c.pass_time(c.ids, 3)
    c.transfer(2, 1)
    c.pass_time(c.ids, 2)
    c.pause(2 * _LEASE)
    for _ in range(3):
        c.propose(1)
        c.pass_time(c.ids, 1)
        c.submit_read(1)


@with_settings(**_BRISK, lease_ticks=_LEASE)
def clocks_begin_below_zero(c: RaftCluster) -> None:
    """A deadline that starts as 0 then lies in the future. A new leader gets a read at once."""
    for n in c.ids:
        c.start_clock(n, -1000.0 * n)
    _win(c, 3, 2)
    c.submit_read(3)
    c.calm(4)
    c.submit_read(3)
    c.pause(2 * _LEASE)
    c.submit_read(3)
    deposed_leader_returns(c)


@with_settings(**_BRISK)
def conflict_right_after_a_restart(c: RaftCluster) -> None:
    """The first event of a restarted node replaces one of its entries."""
    c.elect(1)
    c.submit(1)
    c.isolate(1)
    c.reboot(1)
    _win(c, 2, 3)
    c.work(2)
    c.lose(2, 1)  # the request for its vote
    c.receive(2, 1)


@with_settings(**_BRISK)
def snapshot_reaches_a_candidate(c: RaftCluster) -> None:
    """A snapshot is the first message that a beaten candidate gets from its leader."""
    c.campaign(3)
    c.work(3)
    _win(c, 1, 2)
    c.replicate(1, (1, 2), 6)
    c.compact(1)
    c.isolate(3)
    c.tick(1)
    c.talk((1, 3))


# A follower that has been silent since the last check of the quorum would get no snapshot.
@with_settings(election_ticks=12, pre_vote=False, check_quorum=False)
def snapshot_is_answered_with_a_later_term(c: RaftCluster) -> None:
    """Its receiver has committed more, and answers before the caller reports the transfer."""
    c.elect(1)
    c.propose(1)
    c.pass_time((1, 2), 2)
    c.transfer(1, 2)
    c.pass_time((1, 2), 4)
    c.isolate(3)
    held = c.hosts[2].disk.storage.last_index()
    for _ in range(4):
        c.pass_time([2], 1)
        c.receive(2, 3)
        if c.hosts[3].disk.storage.last_index() >= held:
            break
        c.deliver_all(3, 2)
    c.isolate(3)
    c.compact(2, keep=1)
    c.pass_time([2], 1)
    if c.links[2, 3]:
        c.deliver(2, 3, again=True)  # a copy, of whose arrival the caller does not hear
    c.tell(3, 2)
    c.pass_time([2], 1)


@with_settings(**_BRISK)
def snapshots_arrive_in_reverse(c: RaftCluster) -> None:
    """A snapshot overtakes an older one. Their sender gets both reports after a restart."""
    c.elect(1)
    for _ in range(2):
        c.replicate(1, (1, 2), 6)
        c.compact(1)
        c.offer_snapshot(1, 3)
    c.reboot(1)
    snapshots = [at for at, m in enumerate(c.links[1, 3]) if type(m) is InstallSnapshot]
    for position in reversed(snapshots):
        c.deliver(1, 3, position)
        c.report(1, 3)
        c.work(3)


@with_settings(**_BRISK, max_inflight=1)
def narrow_window(c: RaftCluster) -> None:
    """A follower's first batch fills its window, and is lost."""
    _win(c, 1, 2)
    c.work(1)
    lose_all(c, 1, 3)
    c.recover(World(brief=True))


@with_settings(**_BRISK, max_inflight=2)
def window_opens_at_compacted_entries(c: RaftCluster) -> None:
    """The leader compacts what waits for a follower's window. Then its snapshot is not at hand."""
    c.elect(1)
    c.calm(2)
    for _ in range(4):
        c.replicate(1, (1, 2), 4)
    c.compact(1)
    c.answer(1, 3)
    c.begin_without_snapshot(1)
    c.recover(World(brief=True))


@with_settings(**_BRISK, max_batch_bytes=1)
def two_leaders_within_a_write(c: RaftCluster) -> None:
    """One leader replaces the end of a slow write, and the next one all of it, by a snapshot."""
    c.elect(1)
    c.propose_many(1, 3)
    c.begin(1)
    c.receive(1, 2, count=2)
    c.deliver_all(1, 5)
    c.begin(5)
    c.reboot(1)
    c.isolate(1)
    _win(c, 2, 3, 4)
    c.work(2)
    c.deliver_all(2, 5)
    c.isolate(2)
    _win(c, 3, 1, 4)
    c.talk((1, 3, 4), 6)
    c.compact(3)
    c.submit(3)
    c.isolate(5)
    c.offer_snapshot(3, 5)
    c.offer(3, 5, 1, c.hosts[3].disk.storage.last_index())
    c.deliver_all(3, 5)
    c.finish(5)
    c.work(5)


@with_settings(**_BRISK)
def refusal_of_an_earlier_leadership(c: RaftCluster) -> None:
    """A refusal arrives after the acknowledgement. Two terms later, that follower rightly refuses.

    In between, another leader has replaced the acknowledged entries. A leader that remembers its
    first term takes the second refusal for a lost disk.
    """
    c.elect(1)
    c.calm(2)
    c.propose_batch(1, 2)
    c.work(1)
    c.mute(1)
    first_refusal = len(c.history[2, 1])
    c.tick(1)
    c.talk((1, 2), 4)
    c.redeliver(2, 1, first_refusal)
    c.isolate(1)
    _win(c, 3, 4, 5)
    c.talk((3, 2), 4)
    c.isolate(3)
    c.tick(1)
    c.talk((1, 4))
    _win(c, 1, 4, 5)
    c.pass_time((1, 2, 4, 5), 3)


STALE_STATE = {
    3: (
        deposed_leader_returns,
        conflict_right_after_a_restart,
        snapshot_reaches_a_candidate,
        snapshot_is_answered_with_a_later_term,
        snapshots_arrive_in_reverse,
        narrow_window,
        window_opens_at_compacted_entries,
    ),
    5: (two_leaders_within_a_write, refusal_of_an_earlier_leadership),
}
"""The runs, by the number of nodes."""
