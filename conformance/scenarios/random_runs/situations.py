"""Situations: scripted event sequences of replicated logs that rarely occur by chance.

Each is an action of random runs (`actions.py`), and also the focus of some of them. In each, the
first node is the leader, unless a random run has none at that moment, and the second is any other
node. Nodes may be down.
"""

from collections.abc import Callable
from itertools import product
from typing import Any

from ionian.conformance.scenarios.cluster import ScriptedCluster


def replace_leader(c: ScriptedCluster, leader: int, successor: int | None = None) -> None:
    """The other nodes elect a new leader, if possible `successor`, and commit a command."""
    others = c.others(leader)
    c.propose(c.elect_among(others, successor))
    c.talk(others)


def deposed_without_notice(c: ScriptedCluster, leader: int, other: int) -> None:
    """The leader is cut off.

    It still takes commands and reads, while the others elect a new leader and commit more.
    """
    c.submit(leader)
    replace_leader(c, leader, other)
    c.read(leader)
    c.submit(leader)
    c.receive(leader, other)  # its old messages


def read_kept_over_a_loss_of_leadership(c: ScriptedCluster, leader: int, other: int) -> None:
    """The answers that confirm a read arrive only after others have led and committed more."""
    c.submit_read(leader)
    majority = c.others(leader)
    for n in majority:
        c.receive(leader, n)
    replace_leader(c, leader, other)
    c.read(leader)
    for n in majority:
        c.deliver(n, leader)
    c.work(leader)
    c.elect_among([leader, *majority], leader)


def overlapping_reads(c: ScriptedCluster, leader: int, other: int) -> None:
    """A second read arrives at any node while the confirmations of the first are in flight."""
    for first, second in product((leader, other), repeat=2):
        c.read(first)
        c.tell(first, leader)
        for n in c.others(leader):
            c.deliver_all(first, n)
            c.tell(leader, n)
        c.read(second)
        c.tell(second, leader)
        c.talk(sorted(c.hosts, key=lambda n: n == leader), 1)
        c.tell(leader, second)
        c.talk(c.ids)


def answer_from_before_a_restart(c: ScriptedCluster, leader: int, other: int) -> None:
    """A node's answer arrives after its receiver has crashed, restarted and been elected again."""
    c.propose(leader)
    c.tell(leader, other)
    c.reboot(leader)
    c.elect_among(c.others(other), leader)
    c.submit(leader)
    c.receive(other, leader)


def crash_within_a_write(c: ScriptedCluster, leader: int, other: int) -> None:
    """A node crashes while it writes entries. Some of them are on its disk."""
    c.propose_many(leader, 3)
    c.work(leader)
    c.deliver_all(leader, other)
    c.begin(other)
    c.reboot(other, len(c.moves) % 5)
    c.talk([leader, other])


def slow_disk_at_the_leader(c: ScriptedCluster, leader: int, other: int) -> None:
    """Only one other node is up.

    It has acknowledged a command before the leader's own write ends; nothing else happens then.
    """
    for n in c.others(leader, other)[: (len(c.hosts) - 1) // 2]:
        c.crash(n)
    c.propose(leader)
    c.begin(leader)
    for _ in range(2):
        c.answer(leader, *c.others(leader))
    c.finish(leader)
    c.talk(c.ids)


def many_commands(c: ScriptedCluster, leader: int, other: int) -> None:
    """More commands arrive than fit into one batch, then none."""
    c.propose_many(leader, 6)
    c.replicate(other, c.ids)


def everybody_restarts(c: ScriptedCluster, leader: int, other: int) -> None:
    """All nodes crash while messages are in flight.

    A new leader is elected, and the old messages arrive.
    """
    c.submit(leader)
    c.deliver_all(leader, other)
    c.begin(other)
    for n in c.hosts:
        c.crash(n, len(c.moves) % 3)
    for n in c.hosts:
        c.restart(n)
    c.elect_among(c.ids, other)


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
