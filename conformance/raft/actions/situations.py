"""Situations specific to Raft: rounds of reads, leadership transfers, and snapshots."""

from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.scenarios.random_runs.situations import SITUATIONS as OF_LOGS
from ionian.conformance.scenarios.random_runs.situations import (
    deposed_without_notice,
    replace_leader,
)
from ionian.impl.raft.messages import InstallSnapshot


def lose_all(c: RaftCluster, sender: int, receiver: int) -> None:
    """All messages of a link are lost. A snapshot's sender is notified (requirement 8)."""
    for message in list(c.links[sender, receiver]):
        c.lose(sender, receiver)
        c.arrived(message, False)


def request_from_before_a_restart(c: RaftCluster, leader: int, other: int) -> None:
    """A leader restarts and is elected again.

    Only then is its old read request answered. The answer arrives during a new read, when others
    lead.
    """
    c.submit_read(leader)
    c.reboot(leader)
    c.elect_among(c.others(other), leader)
    c.work(leader)
    for position in reversed(range(len(c.links[leader, other]))):
        c.deliver(leader, other, position)
    c.work(other)
    deposed_without_notice(c, leader, other)
    c.receive(other, leader)


def cut_off_as_it_hands_over(c: RaftCluster, leader: int, other: int) -> None:
    """A leader is cut off just as it transfers leadership.

    Its successor commits more, and then a read arrives at the old leader.
    """
    c.transfer(leader, other)
    c.work(leader)
    c.deliver_all(leader, other)
    replace_leader(c, leader, other)
    c.read(leader)
    c.submit(leader)


def hand_over_to_a_node_that_is_down(c: RaftCluster, leader: int, other: int) -> None:
    """The leader's successor has just crashed."""
    c.crash(other)
    c.transfer(leader, other)
    for _ in range(3):
        c.tick(leader)
        c.replicate(leader, c.others(other))


def request_to_take_over_is_late(c: RaftCluster, leader: int, other: int) -> None:
    """A TimeoutNow arrives after the leader has given up the transfer and committed more."""
    c.transfer(leader, other)
    c.work(leader)
    for _ in range(6):
        c.tick(leader)
    c.replicate(leader, c.others(other))
    c.talk(c.ids)


def snapshot_under_way(c: RaftCluster, leader: int, other: int) -> None:
    """The leader has compacted entries that another node lacks. Its snapshot waits on the link."""
    majority = c.others(other)
    for _ in range(2):
        c.replicate(leader, majority)
    lose_all(c, leader, other)
    c.compact(leader)
    for _ in range(4):
        c.tick(leader)
        c.talk([leader, other], 2, waiting=(InstallSnapshot,))


def snapshot_is_lost(c: RaftCluster, leader: int, other: int) -> None:
    """A snapshot is lost, and its sender is notified."""
    snapshot_under_way(c, leader, other)
    lose_all(c, leader, other)


def crash_while_a_snapshot_is_written(c: RaftCluster, leader: int, other: int) -> None:
    """A snapshot has arrived, but its receiver crashes while it writes."""
    snapshot_under_way(c, leader, other)
    c.talk([leader, other], 1)
    c.begin(other)
    c.reboot(other, len(c.moves) % 3)


def snapshot_of_an_old_leader(c: RaftCluster, leader: int, other: int) -> None:
    """A snapshot arrives after its sender has crashed and another node leads."""
    snapshot_under_way(c, leader, other)
    c.crash(leader)
    replace_leader(c, leader)
    c.receive(leader, other)


def snapshots_overtake_a_write(c: RaftCluster, leader: int, other: int) -> None:
    """A node is still writing a snapshot when a later one arrives."""
    snapshot_under_way(c, leader, other)
    c.deliver_all(leader, other)
    c.begin(other)
    c.replicate(leader, c.others(other), 4)
    c.compact(leader)
    c.report(leader, other)
    c.tick(leader)
    c.work(leader)
    c.deliver_all(leader, other)
    c.talk([other])


def snapshot_is_not_available(c: RaftCluster, leader: int, other: int) -> None:
    """A node needs the leader's snapshot at a moment when the storage cannot provide it."""
    snapshot_is_lost(c, leader, other)
    c.tick(leader)
    c.begin_without_snapshot(leader)


def terms_ahead_of_the_longest_log(c: RaftCluster, leader: int, other: int) -> None:
    """The leader alone holds an entry, and restarts.

    Another node starts elections whose votes are lost. Then only a bare majority stays up.
    """
    c.submit(leader)
    for n in c.hosts:
        c.reboot(n)
    for _ in range(3):
        c.isolate(other)
        c.campaign(other)
        if c.role(other) == "pre-candidate":
            c.round_trip(other, *c.others(leader, other))
        c.work(other)
    c.isolate(other)
    c.isolate(leader)
    for n in c.others(leader, other)[: (len(c.hosts) - 1) // 2]:
        c.crash(n)


SITUATIONS = (
    *OF_LOGS,
    cut_off_as_it_hands_over,
    hand_over_to_a_node_that_is_down,
    request_to_take_over_is_late,
    snapshot_under_way,
    snapshot_is_lost,
    crash_while_a_snapshot_is_written,
    snapshot_of_an_old_leader,
    snapshots_overtake_a_write,
    snapshot_is_not_available,
    request_from_before_a_restart,
    terms_ahead_of_the_longest_log,
)
"""All situations of Raft."""
