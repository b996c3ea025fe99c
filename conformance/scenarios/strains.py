"""Short runs that leave the judge of progress a hard start.

Each leader is cut off just as it has written something new: its first entry, or a stage of a change
of members. That reaches one node at most. So logs and configurations differ when the lasting faults
begin, and former leaders may not know that they are deposed.
"""

from __future__ import annotations

from random import Random

from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.situations import pass_time, rest, settle
from ionian.conformance.scenarios.successions import IMPATIENT

ROUNDS = 12
"""Without faults, a change ends within so many rounds of messages."""
_TICKS = 12
"""Nodes that can elect a leader nearly always do so within this time."""


def strand_leaders(c: ScriptedCluster, random: Random) -> None:
    """Elect up to three leaders, and cut each off."""
    settle(c)
    group = rest(c)
    for number in range(random.choice([0, 1, 2, 2, 3])):
        leader = _next_leader(c, group)
        if leader is None:
            return
        # The last node is a spare one, if there is any.
        reached = random.choice([random.choice(rest(c, leader)), rest(c, leader)[-1]])
        if number == 0 or random.random() < 0.5:
            _make_requests(c, random, leader, [n for n in group if n != reached])
        c.work(leader)
        for _ in range(random.choice([0, 0, 1, 2])):
            reach_next_stage(c, leader, group)
        if random.random() < 0.7:
            c.tick(leader)
            c.talk([leader, reached], random.choice([2, 4]))
        for n in c.hosts:
            c.isolate(n)
        group = rest(c, leader)
        if random.random() < 0.5:  # that node is the first to miss its leader
            pass_time(c, [reached], 2 * IMPATIENT["election_ticks"])


def _make_requests(c: ScriptedCluster, random: Random, leader: int, group: list[int]) -> None:
    """One request, or two. The second replaces a change that waits for a node outside the group."""
    if "reconfigure" not in c.optional_events():
        c.propose(leader)
        return
    if random.random() < 0.5:
        c.call([("change_members", leader, tuple(c.hosts))])
        c.talk(group)
    if random.random() < 0.8:
        c.call([("reconfigure", leader)])


def reach_next_stage(c: ScriptedCluster, leader: int, group: list[int]) -> None:
    """A group talks, until the leader has written the next configuration. No other node has it."""
    before = c.stage(leader)
    for _ in range(ROUNDS):
        if before is None or c.stage(leader) != before:
            return
        c.talk(group, 1)
        c.work(leader)


def _next_leader(c: ScriptedCluster, group: list[int]) -> int | None:
    """A leader of the group. If it is new, it has sent nothing yet."""
    for ticking in group * _TICKS:
        for _ in range(2):
            if leaders := [n for n in group if c.role(n) == "leader"]:
                return leaders[0]
            c.talk(group, 1)
        c.tick(ticking)
    return None
