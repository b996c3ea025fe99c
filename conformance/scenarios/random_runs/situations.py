"""Situations of replicated logs: events that belong together, but rarely meet by chance.

Random runs put them anywhere (`single_events.py`). As a run of its own, each one starts in a cluster at
rest and ends with `recover`. In each, the first node is the leader, unless a random run has none at
that moment, and the second is any other node. Nodes may be down.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from itertools import product
from typing import Any

from ionian.conformance.scenarios.cluster import ScriptedCluster

MOST_TICKS = 40
"""In a group with a majority, an election ends within this time."""


def rest(c: ScriptedCluster, *without: int) -> list[int]:
    """All other nodes."""
    return [n for n in c.hosts if n not in without]


def reboot(c: ScriptedCluster, n: int, surviving: int = 0) -> None:
    """A node crashes and restarts.

    Of an unfinished disk write, the given number of parts survives.
    """
    c.crash(n, surviving)
    c.restart(n)


def propose_many(c: ScriptedCluster, n: int, count: int) -> None:
    """Commands arrive at a node, one after the other."""
    for _ in range(count):
        c.propose(n)


def tell(c: ScriptedCluster, sender: int, receiver: int) -> None:
    """The sender writes, all its messages arrive, and the receiver writes."""
    c.work(sender)
    c.deliver_all(sender, receiver)
    c.work(receiver)


def answer(c: ScriptedCluster, sender: int, *receivers: int) -> None:
    """Each receiver in turn gets what the sender has sent, and writes. Its replies arrive."""
    for n in receivers:
        c.deliver_all(sender, n)
        c.work(n)
        c.deliver_all(n, sender)


def round_trip(c: ScriptedCluster, sender: int, *receivers: int) -> None:
    """The sender writes, and the receivers answer."""
    c.work(sender)
    answer(c, sender, *receivers)


def pass_time(c: ScriptedCluster, group: Sequence[int], ticks: int) -> None:
    """The clocks of a group tick, and its nodes hear each other."""
    for _ in range(ticks):
        for n in group:
            c.tick(n)
        c.talk(group)


def elect_among(c: ScriptedCluster, group: Sequence[int], first: int | None = None) -> int:
    """Time passes in a group until one of its nodes leads.

    `first` has a faster clock, so that it wins if possible.
    """
    for number in range(MOST_TICKS):
        leader = next((n for n in group if c.role(n) == "leader"), None)
        if leader is not None:
            return leader
        for n in group:
            if n == first or first is None or number % 3 == 0:
                c.tick(n)
        c.talk(group)
    return group[0]


def stabilize(c: ScriptedCluster) -> None:
    """One node leads, and a command is committed everywhere."""
    leader = elect_among(c, list(c.hosts))
    c.propose(leader)
    c.talk(list(c.hosts))


def replace_leader(c: ScriptedCluster, leader: int, successor: int | None = None) -> None:
    """The other nodes elect a new leader, if possible `successor`, and commit a command."""
    others = rest(c, leader)
    c.propose(elect_among(c, others, successor))
    c.talk(others)


def deposed_without_notice(c: ScriptedCluster, leader: int, other: int) -> None:
    """The leader is cut off.

    It still takes commands and reads, while the others elect a new leader and commit more.
    """
    c.propose(leader)
    c.work(leader)
    replace_leader(c, leader, other)
    c.read(leader)
    c.propose(leader)
    c.work(leader)
    c.deliver_all(leader, other)  # its old messages
    c.work(other)


def read_kept_over_a_loss_of_leadership(c: ScriptedCluster, leader: int, other: int) -> None:
    """The answers that confirm a read arrive only after others have led and committed more."""
    c.read(leader)
    c.work(leader)
    majority = rest(c, leader)
    for n in majority:
        c.deliver_all(leader, n)
        c.work(n)
    replace_leader(c, leader, other)
    c.read(leader)
    for n in majority:
        c.deliver(n, leader)
    c.work(leader)
    elect_among(c, [leader, *majority], leader)


def overlapping_reads(c: ScriptedCluster, leader: int, other: int) -> None:
    """A second read arrives at any node while the confirmations of the first are on their way."""
    for first, second in product((leader, other), repeat=2):
        c.read(first)
        tell(c, first, leader)
        for n in rest(c, leader):
            c.deliver_all(first, n)
            tell(c, leader, n)
        c.read(second)
        tell(c, second, leader)
        c.talk(sorted(c.hosts, key=lambda n: n == leader), 1)
        tell(c, leader, second)
        c.talk(rest(c))


def answer_from_before_a_restart(c: ScriptedCluster, leader: int, other: int) -> None:
    """A node's answer arrives after its receiver has crashed, restarted and been elected again."""
    c.propose(leader)
    tell(c, leader, other)
    reboot(c, leader)
    elect_among(c, rest(c, other), leader)
    c.propose(leader)
    c.work(leader)
    c.deliver_all(other, leader)
    c.work(leader)


def crash_within_a_write(c: ScriptedCluster, leader: int, other: int) -> None:
    """A node crashes while it writes entries. Some of them are on its disk."""
    propose_many(c, leader, 3)
    c.work(leader)
    c.deliver_all(leader, other)
    c.begin(other)
    reboot(c, other, len(c.moves) % 5)
    c.talk([leader, other])


def slow_disk_at_the_leader(c: ScriptedCluster, leader: int, other: int) -> None:
    """Only one other node is up.

    It has acknowledged a command before the leader's own write ends; nothing else happens then.
    """
    for n in rest(c, leader, other)[: (len(c.hosts) - 1) // 2]:
        c.crash(n)
    c.propose(leader)
    c.begin(leader)
    for _ in range(2):
        answer(c, leader, *rest(c, leader))
    c.finish(leader)
    c.talk(list(c.hosts))


def many_commands(c: ScriptedCluster, leader: int, other: int) -> None:
    """More commands arrive than fit into one batch, then none."""
    propose_many(c, leader, 6)
    c.propose(other)
    c.talk(list(c.hosts))


def everybody_restarts(c: ScriptedCluster, leader: int, other: int) -> None:
    """All nodes crash while messages are on their way.

    A new leader is elected, and the old messages arrive.
    """
    c.propose(leader)
    c.work(leader)
    c.deliver_all(leader, other)
    c.begin(other)
    for n in c.hosts:
        c.crash(n, len(c.moves) % 3)
    for n in c.hosts:
        c.restart(n)
    elect_among(c, list(c.hosts), other)


SITUATIONS: tuple[Callable[[Any, int, int], None], ...] = (
    deposed_without_notice,
    read_kept_over_a_loss_of_leadership,
    overlapping_reads,
    answer_from_before_a_restart,
    crash_within_a_write,
    slow_disk_at_the_leader,
    many_commands,
    everybody_restarts,
)
"""The situations of every replicated log."""
