"""Checks that a node's memory does not grow with its history.

Such growth is slow, so no short run suffers from it. A scripted run therefore repeats the same work
and compares the counts. `recovery/` bounds the traffic.
"""

import gc
from collections.abc import Callable
from enum import Enum
from itertools import pairwise
from types import FunctionType, MethodType, ModuleType

from ionian.conformance.oracles.checks import promise
from ionian.conformance.scenarios.cluster import ScriptedCluster

ELECTION_TICKS = 4
BRISK = {"election_ticks": ELECTION_TICKS, "heartbeat_ticks": 1}
_ROUNDS = 5
"""A count that rises in each of this many rounds is taken to rise forever."""
_SHARED = (type, FunctionType, MethodType, ModuleType, Enum)
"""These lead out of a node, to its caller or to the rest of the program."""

_MEMORY = promise(
    "bounded-memory", "A node forgets compacted configurations, chosen runs and abandoned reads."
)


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
