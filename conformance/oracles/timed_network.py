"""A network whose messages take time. A link may carry a limited number of bytes in a tick."""

from collections import Counter, defaultdict, deque
from collections.abc import Callable, Collection, Hashable, Mapping, Sequence
from functools import partial
from heapq import heappop, heappush
from itertools import count
from random import Random
from typing import Any, NamedTuple

from ionian.conformance.oracles.commands import commands_in
from ionian.conformance.oracles.driven_cluster import DrivenCluster
from ionian.impl.liveness_oracle.guarantee import Link

_MAX_WRITES = 200
"""In one step of a node. Other runs report a node that has empty Readys forever."""
_SNAPSHOT_TICKS = 5
"""A snapshot has a connection of its own, so heartbeats overtake it."""


class _Due(NamedTuple):
    time: float
    order: int
    queue: Hashable
    """The link or the node. Its events keep their order."""
    happen: Callable[[], object]


class TimedNetwork:
    """Drives a cluster in steps of a tick or less. All times are in ticks.

    Only commands take room on a link. Messages to a node that is down are lost.
    `is_ordered` says that no message will overtake another, not even a snapshot.
    """

    def __init__(
        self,
        cluster: DrivenCluster,
        random: Random,
        capacity: float,
        delay: float | Mapping[Link, float],
        steps: int,
        *,
        is_ordered: bool = False,
    ) -> None:
        self.capacity = capacity
        """The bytes that each link carries in a tick."""
        self.delays = delay if isinstance(delay, Mapping) else dict.fromkeys(cluster.links, delay)
        self.jitter = 0.0
        """A message takes up to this much longer, so that others overtake it."""
        self.loss = 0.0
        """The probability that a message is lost."""
        self.sync = 0.0
        """The time that a write takes. The node handles its other events meanwhile."""
        self.slow_disks: Collection[int] = cluster.ids
        """The nodes whose writes take that time."""
        self.steps = steps
        """In one tick."""
        self.bytes_sent: Counter[Link] = Counter()
        self.snapshots_sent: Counter[Link] = Counter()
        self.snapshots_lost: Counter[Link] = Counter()
        self._cluster = cluster
        self._random = random
        self._is_ordered = is_ordered
        self._step = 0
        self._phases = {n: random.randrange(steps) for n in cluster.ids}
        self._free_at: defaultdict[Link, float] = defaultdict(float)
        self._due: list[_Due] = []
        self._order = count()
        for n in sorted(cluster.writing):
            self._at(self.now, n, partial(cluster.finish, n))
        if not is_ordered and hasattr(cluster, "hold_early_batches"):
            cluster.hold_early_batches()  # as a host of Raft does
        for waiting in cluster.links.values():
            for message in waiting:
                self._send(message)

    @property
    def now(self) -> float:
        """The time since the first step."""
        return self._step / self.steps

    def step(self, others: Sequence[Callable[[], object]] | None = None) -> None:
        """Due messages arrive. Then each node ticks if it is its turn, and does all its work.

        With `others`, such as requests, these events and those of all links come in any order.
        """
        c = self._cluster
        known = len(c.sent)
        self._step += 1
        due = []
        while self._due and self._due[0].time <= self.now:
            due.append(heappop(self._due))
        for happen in [each.happen for each in due] if others is None else self._mixed(due, others):
            happen()
        for n, host in c.hosts.items():
            if self._step % self.steps == self._phases[n]:
                c.tick(n)
            for _ in range(_MAX_WRITES):
                if not host.has_work():
                    break
                c.begin(n)
                if self.sync and n in self.slow_disks and host.must_sync():
                    self._at(self.now + self.sync, n, partial(c.finish, n))
                    break
                c.finish(n)
        for message in c.sent[known:]:
            self._send(message)

    def _mixed(
        self, due: Sequence[_Due], others: Sequence[Callable[[], object]]
    ) -> list[Callable[[], object]]:
        queues = defaultdict[Hashable, deque[Callable[[], object]]](deque)
        for each in due:
            queues[each.queue].append(each.happen)
        turns = [queues[each.queue] for each in due] + [deque([other]) for other in others]
        self._random.shuffle(turns)
        return [queue.popleft() for queue in turns]

    def _send(self, message: Any) -> None:
        link = message.sender, message.receiver
        size = _size_of(message)
        is_snapshot = hasattr(message, "snapshot")
        self.bytes_sent[link] += size
        self.snapshots_sent[link] += is_snapshot
        if self._cluster.hosts[message.receiver].node is None or self._random.random() < self.loss:
            self.snapshots_lost[link] += is_snapshot
            self._at(self.now, link, partial(self._arrive, message, is_lost=True))
        elif is_snapshot and not self._is_ordered:
            self._at(self.now + _SNAPSHOT_TICKS, link, partial(self._arrive, message))
        else:
            self._free_at[link] = max(self._free_at[link], self.now) + size / self.capacity
            delay = self.delays[link] + self._random.random() * self.jitter
            self._at(self._free_at[link] + delay, link, partial(self._arrive, message))

    def _at(self, time: float, queue: Hashable, happen: Callable[[], None]) -> None:
        heappush(self._due, _Due(time, next(self._order), queue, happen))

    def _arrive(self, message: Any, *, is_lost: bool = False) -> None:
        c = self._cluster
        link = message.sender, message.receiver
        position = next(at for at, waiting in enumerate(c.links[link]) if waiting is message)
        is_delivered = not is_lost and c.hosts[message.receiver].node is not None
        (c.deliver if is_delivered else c.lose)(*link, position)
        c.arrived(message, is_delivered)


def _size_of(message: Any) -> int:
    """The bytes of its commands. A Promise of Multi-Paxos has them in its votes."""
    if hasattr(message, "votes"):
        return sum(len(vote.command) for vote in message.votes)
    return sum(map(len, commands_in(message)))
