"""Checks that election timeouts, and the waits of a refused proposer, cover their range evenly.

Other checks bound each single wait. A node that draws a new timeout at each tick keeps those
bounds, but nearly always starts early, and so splits votes far more often. Only many waits show it.
"""

from collections import Counter
from collections.abc import Callable, Sequence
from functools import partial

from ionian.conformance.oracles.checks import EVERY_PROTOCOL, promise
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.scenario_settings import with_settings

RANDOM_TIMEOUTS = promise(
    "random-timeouts",
    "Each wait has one timeout, drawn evenly from its range, so that split votes end (Raft, 5.2).",
    of=EVERY_PROTOCOL,
)
TICKS = 12
"""The number of lengths that a wait may have in these runs."""
_WAITS = 200
_MAX_DISTANCE = 0.2
"""Between the shares of waits up to some length, as seen and as expected (Kolmogorov and Smirnov).

Even draws exceed it with a probability below one in a million. A draw at each tick gives 0.3.
"""
_MAX_TICKS = 10 * TICKS


def unevenness(waits: Sequence[int], lengths: int) -> str:
    """Why some waits were not drawn evenly from at least this many lengths; empty if they were.

    The range itself may be shifted or wider: its ends are other promises.
    """
    counts = Counter(waits)
    seen = range(min(counts), max(counts) + 1)
    if len(counts) < lengths - 1:
        return f"have only the lengths {sorted(counts)}"
    for number, length in enumerate(seen, 1):
        share, even = sum(wait <= length for wait in waits) / len(waits), number / len(seen)
        if abs(share - even) > _MAX_DISTANCE:
            return (
                f"take {seen[0]} to {seen[-1]} ticks, but {share:.0%} of them end within {length} "
                f"instead of about {even:.0%}"
            )
    return ""


def _ticks_until_it_asks(c: ScriptedCluster, n: int) -> int | None:
    """Only this node's clock ticks. None if it stays silent."""
    c.work(n)
    sent = len(c.sent)
    for ticks in range(1, _MAX_TICKS):
        c.pass_time([n], 1)
        if len(c.sent) > sent:
            return ticks
    return None


def _after_a_start(c: ScriptedCluster) -> int | None:
    c.reboot(1)
    return _ticks_until_it_asks(c, 1)


def _after_an_unanswered_election(c: ScriptedCluster) -> int | None:
    return _ticks_until_it_asks(c, 1)


def _after_hearing_a_leader(c: ScriptedCluster) -> int | None:
    """The node that times out wins, and so the other one waits next."""
    ticks = _ticks_until_it_asks(c, 2 if c.role(1) == "leader" else 1)
    c.talk((1, 2), 6)
    return ticks


_KINDS: dict[str, Callable[[ScriptedCluster], int | None]] = {
    "after a start": _after_a_start,
    "after an unanswered election": _after_an_unanswered_election,
    "after it has heard a leader": _after_hearing_a_leader,
}


def demand_even_waits(c: ScriptedCluster, kind: str, wait: Callable[[], int | None]) -> None:
    """Call `wait` many times. It returns None for a wait without end, which other checks report."""
    waits: list[int] = []
    while len(waits) < _WAITS:
        if (ticks := wait()) is None:
            return
        waits.append(ticks)
    wrong = unevenness(waits, TICKS)
    c.demand(not wrong, f"{_WAITS} waits of a node {kind} {wrong}", RANDOM_TIMEOUTS)


@with_settings(election_ticks=TICKS, check_quorum=False)
def timeouts_are_even(c: ScriptedCluster) -> None:
    """A node waits many times for each reason. Thousands of ticks need a cluster without a spec."""
    for kind, wait in _KINDS.items():
        unchecked = c.with_ids(c.ids, election_ticks=TICKS, check_quorum=False)
        demand_even_waits(c, kind, partial(wait, unchecked))
