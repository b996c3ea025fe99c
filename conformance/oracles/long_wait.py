"""Tells a slow cluster from a stuck one, by waiting far beyond the bound that it has missed."""

from ionian.conformance.oracles.checks import EVERY_PROTOCOL, Check, liveness
from ionian.conformance.oracles.driven_cluster import DrivenCluster
from ionian.impl.liveness_oracle.oracle import Stuck

SERVICE = liveness(
    "service", "A quorum whose nodes can talk to each other serves its clients.", of=EVERY_PROTOCOL
)

_FACTOR = 4
"""The wait lasts this many times the patience of the liveness oracle."""
_MAX_EVENTS = 100_000
"""A busy cluster gets fewer ticks, because each takes a hundred events."""


def longest_wait(cluster: DrivenCluster) -> int:
    """After this many more ticks, what has not happened counts as never happening."""
    return _FACTOR * cluster.patience


def fail_promise(cluster: DrivenCluster, promise: Check, found: Stuck) -> None:
    """Clients have noticed a broken promise. Raises `found` unless the promise is waived."""
    if not cluster.promises.excuses(promise, str(found)):
        found.rule = promise
        raise found


class LongWait:
    """The wait after a missed bound. Raises `late` at once, unless that bound is waived."""

    def __init__(self, cluster: DrivenCluster, bound: Check, late: Stuck) -> None:
        self._cluster, self._bound, self._late = cluster, bound, late
        self._is_first = bound.name not in cluster.promises.broken
        self._last_event = cluster.calls + _MAX_EVENTS
        self._ticks = 0
        fail_promise(cluster, bound, late)

    def tick(self) -> None:
        """The client still waits. Eventually, this raises `late` as a failure of liveness."""
        cluster = self._cluster
        if self._ticks < longest_wait(cluster) and cluster.calls < self._last_event:
            self._ticks += 1
            return
        if self._is_first:
            del cluster.promises.broken[self._bound.name]
        self._late.rule, self._late.waited = SERVICE, self._ticks
        raise self._late
