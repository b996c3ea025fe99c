"""Draws single events: anything may happen at any time."""

from collections import Counter
from collections.abc import Callable, Sequence
from itertools import accumulate
from random import Random
from typing import Any

from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.limits import limits_of
from ionian.conformance.scenarios.random_runs.stale_messages import deliver_stale
from ionian.conformance.scenarios.random_runs.swarm import varied

_NEEDED = ("message", "write", "tick", "propose")
"""Without one of these kinds of events, nothing would happen. The others are off in some runs."""
_PATIENCE = 60
"""After this many messages, other links and disks become slow."""
_SLOW = 0.03
"""The relative speed of a slow link or disk."""
_FULL = 20
"""A link with more messages than this loses some."""
_LIMITS = (1, 2, 3)
"""What a limit in the code may become."""

type Situation = Callable[[Any, int, int], None]
"""A scripted sequence of events that rarely occurs by chance.
Its arguments: the cluster, its leader, another node.
"""


class RandomEvents:
    """Samples the events of a run.

    Each run has other kinds of faults, so that together they cover all (swarm testing: Groce et
    al., 2012).

    Args:
        cluster: the cluster.
        random: the source of the random choices.
        situations: what may happen besides single events.
    """

    def __init__(
        self, cluster: ScriptedCluster, random: Random, situations: Sequence[Situation] = ()
    ) -> None:
        self.cluster, self.random = cluster, random
        self.ids = cluster.ids
        kinds = {
            **cluster.weights,
            **cluster.optional_events(),
            **({"situation": 0.7} if situations and len(self.ids) > 1 else {}),
        }
        self._situations = random.sample(situations, min(3, len(situations)))
        self._kinds = [getattr(self, f"_{name}", None) or getattr(cluster, name) for name in kinds]
        self._cumulative = list(accumulate(varied(kinds, random, _NEEDED)))
        self._slow_disks = random.choice([0.0, 0.0, 0.3])
        """The probability that a disk is slow for a while."""
        self._tearing = random.choice([0.0, 0.1, 0.5])
        """The probability of a crash within a write that replaces something."""
        self._stalled: set[int] = set()
        self._loss = random.choice([0.0, 0.03, 0.15])
        self._duplication = random.choice([0.02, 0.2])
        self._reordering = random.choice([0.05, 0.3])
        self._recovery = random.choice([0.05, 0.3])
        """The probability that a crashed node restarts when it is sampled."""
        self._apart: frozenset[int] = frozenset()
        """The nodes that are cut off from the others."""
        self._paces: dict[tuple[int, int], float] = {}
        self._until_new_paces = 0
        self._roles: dict[int, str] = {}
        self.happened: Counter[str] = Counter()
        """How often each situation arose."""

    def lower_limits(self) -> None:
        """Make some of the limits in the code small."""
        for name in limits_of(self.cluster.package()):
            if self.random.random() < 0.5:
                self.cluster.limit(name, self.random.choice(_LIMITS))

    def events(self, count: int) -> None:
        """Make this many events happen."""
        for _ in range(count):
            self.event()

    def event(self) -> None:
        """Make one more event happen."""
        n = self.random.choice(self.ids)
        if self._has_new_role(n):
            self._echo(n)
        elif self.cluster.hosts[n].node is not None:
            self.random.choices(self._kinds, cum_weights=self._cumulative)[0](n)
        elif self.random.random() < self._recovery:
            self.cluster.restart(n)

    def situation(self, happens: Situation | None = None) -> None:
        """A situation arises; by default a random one."""
        happens = happens or self.random.choice(self._situations)
        leaders = [n for n in self.ids if self.cluster.role(n) == "leader"]
        leader = leaders[0] if leaders else self.random.choice(self.ids)
        other = self.random.choice(self.cluster.others(leader))
        self.happened[happens.__name__] += 1
        happens(self.cluster, leader, other)

    def _situation(self, _: int) -> None:
        self.situation()

    def _message(self, _: int) -> None:
        c, random = self.cluster, self.random
        self._until_new_paces -= 1
        if self._until_new_paces < 0:
            self._until_new_paces = _PATIENCE
            self._paces = {link: random.choice([1, 1, _SLOW]) for link in c.links}
            self._stalled = {n for n in self.ids if random.random() < self._slow_disks}
        busy = [link for link, waiting in c.links.items() if waiting]
        if not busy:
            return
        link = random.choices(busy, [self._paces[link] for link in busy])[0]
        waiting = c.links[link]
        position = random.randrange(len(waiting)) if random.random() < self._reordering else 0
        message = waiting[position]
        lost = (
            random.random() < self._loss or len(waiting) > _FULL or len(self._apart & {*link}) == 1
        )
        if lost:
            c.lose(*link, position)
        else:
            c.deliver(*link, position, random.random() < self._duplication)
        c.arrived(message, not lost)

    def _has_new_role(self, n: int) -> bool:
        """Whether a node has just begun to count replies. Old ones are most dangerous then."""
        if "echo" not in self.cluster.weights:
            return False
        before, role = self._roles.get(n), self.cluster.role(n)
        self._roles[n] = role
        return role not in (before, "follower", "")

    def _echo(self, n: int) -> None:
        deliver_stale(self.cluster, n, self.random)

    def _write(self, n: int) -> None:
        c, random = self.cluster, self.random
        if n not in c.writing:
            c.begin(n)
            if c.overwrites(n) and random.random() < self._tearing:
                c.crash(n, random.randint(1, 3))
        elif n not in self._stalled or random.random() < _SLOW:
            c.finish(n)

    def _crash(self, n: int) -> None:
        down = sum(host.node is None for host in self.cluster.hosts.values())
        # Mostly a majority stays up; otherwise the cluster could do nothing.
        if 2 * (down + 1) < len(self.ids) or self.random.random() < 0.1:
            self.cluster.crash(n, self.random.randrange(4))

    def _partition(self, n: int) -> None:
        others = self.cluster.others(n)
        # A minority, perhaps with a leader.
        company = self.random.sample(others, self.random.randint(0, max(0, (len(others) - 1) // 2)))
        self._apart = frozenset() if self._apart else frozenset((n, *company))
