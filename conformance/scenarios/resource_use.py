"""Scripted runs for a node's traffic and memory, which must not grow with its history.

Such growth is slow, so no short run suffers from it. These runs repeat the same work and compare
the counts, or count the copies of a command. They leave room for some retransmissions.
"""

from __future__ import annotations

import gc
from collections import Counter
from collections.abc import Callable
from enum import Enum
from itertools import pairwise
from types import FunctionType, MethodType, ModuleType

from ionian.conformance.oracles.checks import promise
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.contract import commands_in, stabilized
from ionian.conformance.scenarios.runs import with_settings

ELECTION_TICKS = 4
BRISK = {"election_ticks": ELECTION_TICKS, "heartbeat_ticks": 1}
_ROUNDS = 5
"""A count that rises in each of this many rounds is taken to rise forever."""
_SHARED = (type, FunctionType, MethodType, ModuleType, Enum)
"""These lead out of a node, to its caller or to the rest of the program."""

_MEMORY = promise(
    "bounded-memory", "A node forgets compacted configurations, and reads that it has given up."
)
_IDLE_TRAFFIC = promise("no-resend-loop", "An idle leader sends no more as its log grows.")
_FEW_COPIES = promise("no-resend-loop", "A leader sends a follower only a few copies of a command.")


def _count_held(node: object, kind: type) -> int:
    """How many values of a type a node keeps in memory, whatever the names of its variables."""
    seen, waiting = {id(node): node}, [node]
    while waiting:
        for value in gc.get_referents(waiting.pop()):
            if id(value) not in seen and not isinstance(value, _SHARED):
                seen[id(value)] = value
                waiting.append(value)
    return sum(isinstance(value, kind) for value in seen.values())


def _keeps_rising(counts: list[int]) -> bool:
    return all(earlier < later for earlier, later in pairwise(counts))


def demand_bounded_memory(
    c: ScriptedCluster, n: int, work: Callable[[], None], kind: type, what: str
) -> None:
    """Repeat some work, after which a node needs no new values of a type. `what` names them.

    Other values do not count: a cache with a limit would fill for longer than this run lasts.
    """
    counts = []
    for _ in range(_ROUNDS):
        work()
        counts.append(_count_held(c.hosts[n].node, kind))
    c.demand(not _keeps_rising(counts), f"n{n} keeps more and more {what}: {counts}", _MEMORY)


def demand_few_copies(c: ScriptedCluster, leader: int, follower: int, most: int) -> None:
    """So far, a leader has sent a follower each command at most this many times."""
    copies = Counter(command for m in c.history[leader, follower] for command in commands_in(m))
    del copies[b""]  # all empty commands look the same
    for command, times in copies.most_common(1):
        wrong = f"n{leader} has sent n{follower} {command!r} {times} times; {most} are enough"
        c.demand(times <= most, wrong, _FEW_COPIES)


@with_settings(**BRISK)
def commands_overlap(c: ScriptedCluster) -> None:
    """Each command arrives before the last one is committed. No message is lost."""
    leader, *followers = stabilized(c)
    for _ in range(12):
        c.replicate(leader, c.ids, 1)
    for follower in followers:
        demand_few_copies(c, leader, follower, 3)


@with_settings(**BRISK)
def follower_stays_silent(c: ScriptedCluster) -> None:
    """The others commit more and more. In between, the leader is idle."""
    leader, voter, silent = stabilized(c)
    counts = []
    for _ in range(_ROUNDS):
        c.propose(leader)
        c.pass_time((leader, voter), 2)
        c.cut(leader, silent)
        c.pass_time((leader, voter), 1)
        counts.append(sum(len(commands_in(m)) for m in c.links[leader, silent]))
    wrong = f"n{leader} is idle, but sends n{silent} more and more commands in a tick: {counts}"
    c.demand(not _keeps_rising(counts), wrong, _IDLE_TRAFFIC)


RESOURCE_USE = (commands_overlap, follower_stays_silent)
"""The runs that apply to every replicated log, for three nodes."""
