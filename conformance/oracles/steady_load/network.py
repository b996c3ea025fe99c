"""A network that loses nothing and keeps each link's order, but whose messages take ticks."""

from collections import deque
from collections.abc import Callable, Sequence
from functools import partial
from random import Random

from ionian.conformance.oracles.driven_cluster import DrivenCluster
from ionian.conformance.oracles.permanent_faults import World
from ionian.impl.liveness_oracle.guarantee import Link

_MAX_WRITES = 200
"""In one tick of a node. The checker reports a node that has empty Readys forever."""
_SLOW_WRITE = 2
"""A slow disk takes a tick for the write under way, and one for the next."""


class TimedNetwork:
    """Drives a cluster tick by tick. Messages to a node that is down are lost."""

    def __init__(self, cluster: DrivenCluster, world: World, random: Random) -> None:
        self._cluster, self._random = cluster, random
        self._slow_disk = world.slow_disk
        self._delays = {link: random.randint(1, world.delay) for link in cluster.links}
        self._arrivals: dict[Link, deque[int]] = {link: deque() for link in cluster.links}
        """When each message of a link is due."""
        self.up = [n for n, host in cluster.hosts.items() if host.node is not None]
        self.now = 0
        heartbeat: int = cluster.hosts[self.up[0]].config.heartbeat_ticks
        self.round_trip = 2 * world.delay + _SLOW_WRITE * bool(world.slow_disk) + heartbeat
        """In ticks. It includes a heartbeat, because a node may send its news only with that."""

    def tick(self, requests: Sequence[Callable[[], object]]) -> None:
        """Due messages and these requests arrive in any order. Then each node ticks and writes."""
        c = self._cluster
        for link, arrivals in self._arrivals.items():
            arrivals += [self.now + self._delays[link]] * (len(c.links[link]) - len(arrivals))
        self.now += 1
        events = [*requests]
        for link, arrivals in self._arrivals.items():
            while arrivals and arrivals[0] <= self.now:
                arrivals.popleft()
                events.append(partial(self._deliver, link))
        if (early := self._random.choice(self.up)) != self._slow_disk:
            events.append(partial(c.work, early))
        self._random.shuffle(events)
        for event in events:
            event()
        for n in self.up:
            c.tick(n)
            self._write(n)

    def _deliver(self, link: Link) -> None:
        c, arrives = self._cluster, link[1] in self.up
        message = c.links[link][0]
        (c.deliver if arrives else c.lose)(*link)
        c.arrived(message, arrives)

    def _write(self, n: int) -> None:
        c = self._cluster
        c.finish(n)
        for _ in range(_MAX_WRITES):
            c.begin(n)
            if n not in c.writing or (n == self._slow_disk and c.hosts[n].must_sync()):
                return
            c.finish(n)
