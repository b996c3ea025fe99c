"""Three hosts of any release in simulated time, with limited links and disks.

It uses only the hosts' events, so every release runs the same scenario. Times are in milliseconds.
"""

from collections import defaultdict, deque
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from heapq import heappop, heappush
from itertools import count
from math import inf
from random import Random
from types import ModuleType
from typing import Any, NamedTuple

from ionian.conformance.oracles.commands import commands_in

type Release = Callable[[str], ModuleType]
"""Imports a module of that release, such as `ionian.impl.host`."""

NODES = (1, 2, 3)
LEADER = 1
_TICK = 100
_HEADER_BYTES = 50
_DISK_BYTES_PER_MS = 200_000


@dataclass(frozen=True)
class Network:
    """Each link, in each direction."""

    megabits: float = 100
    delay: float = 20
    jitter: float = 0
    """A message takes up to this much longer, so that others overtake it."""
    loss: float = 0
    max_queued_bytes: float = inf
    """A link drops a message while more than this is waiting."""
    is_shared: bool = False
    """Each message is a request of its own, and the open requests share the link evenly."""

    @property
    def bytes_per_ms(self) -> float:
        """The capacity of a link."""
        return self.megabits * 125


class _Due(NamedTuple):
    time: float
    order: int
    happen: Callable[[], object]


class _Open(NamedTuple):
    """Commands that no node has applied yet."""

    last_index: int
    proposed_at: float


class _Request(NamedTuple):
    ends_at: float
    """A value of `_SharedLink.served`."""
    order: int
    message: Any


class _SharedLink:
    """The open requests of one link. All get the same rate, so a small one overtakes large ones."""

    def __init__(self) -> None:
        self.requests: list[_Request] = []
        """A heap."""
        self.served = 0.0
        """The bytes that the link has carried of a request that was always open."""
        self.changed_at = 0.0
        self.version = 0
        """Each change outdates the time at which the next request ends."""

    def pass_time(self, now: float, bytes_per_ms: float) -> None:
        if self.requests:
            self.served += (now - self.changed_at) * bytes_per_ms / len(self.requests)
        self.changed_at = now

    def queued_bytes(self) -> float:
        return sum(request.ends_at - self.served for request in self.requests)


class _NoState:
    def apply(self, command: bytes) -> None:
        pass


class TimedCluster:
    """It starts with node 1 as its leader, on links without faults."""

    def __init__(
        self, release: Release, protocol: str, seed: int, sync: float, options: Mapping[str, int]
    ) -> None:
        self.now = 0.0
        self.network = Network()
        self.down: set[int] = set()
        """These nodes get no ticks and no messages."""
        self.latencies: list[float] = []
        """For each proposal: the time until a node has applied it."""
        self.messages = 0
        self.bytes_sent = 0
        self.bytes_accepted = 0
        self._sync = sync
        self._random = Random(seed)
        self._events = release("ionian.impl.host.events")
        core = release(f"ionian.impl.{protocol}")
        self._refused = core.ProposalRefused
        hosts = release("ionian.impl.host")
        make = hosts.RaftHost if protocol == "raft" else hosts.MultiPaxosHost
        configs = [core.Config(n, NODES, **options) for n in NODES]
        self._hosts = {c.id: make(c, self._random.randrange, _NoState) for c in configs}
        self._due: list[_Due] = []
        self._order = count()
        self._free_at: defaultdict[tuple[int, int], float] = defaultdict(float)
        self._shared: defaultdict[tuple[int, int], _SharedLink] = defaultdict(_SharedLink)
        self._busy: set[int] = set()
        self._open: deque[_Open] = deque()
        self._elect()

    def _elect(self) -> None:
        while self._hosts[LEADER].node.leader != LEADER:
            self._tick(LEADER)
            self.run(6 * (self.network.delay + self._sync))
        for n in NODES:
            self._after(self._random.random() * _TICK, partial(self._start_clock, n))
        self.run(5 * _TICK)

    def _start_clock(self, n: int) -> None:
        self.every(_TICK, partial(self._tick, n))

    def every(self, period: float, happen: Callable[[], object]) -> None:
        """Do something now, and then periodically."""
        happen()
        self._after(period, partial(self.every, period, happen))

    def at_random(self, mean_period: float, happen: Callable[[], object], random: Random) -> None:
        """Do something now, and then at independent random times."""
        happen()
        again = partial(self.at_random, mean_period, happen, random)
        self._after(random.expovariate(1 / mean_period), again)

    def run(self, duration: float) -> None:
        """Let time pass."""
        end = self.now + duration
        while self._due and self._due[0].time <= end:
            due = heappop(self._due)
            self.now = due.time
            due.happen()
        self.now = end

    def propose(self, commands: list[bytes]) -> None:
        """Pass commands to a node that leads. Without one, they are dropped."""
        for n, host in self._hosts.items():
            if n not in self.down and host.node.leader == n:
                try:
                    self._handle(self._events.ProposeBatch(n, commands))
                except self._refused:
                    return
                self.bytes_accepted += sum(map(len, commands))
                self._open.append(_Open(host.proposed_index, self.now))
                return

    def open_ages(self) -> list[float]:
        """For how long each proposal has waited that no node has applied yet."""
        return [self.now - proposal.proposed_at for proposal in self._open]

    def lag(self, n: int) -> int:
        """How many entries a node has yet to apply that another one has applied."""
        applied: dict[int, int] = {n: host.applied_index for n, host in self._hosts.items()}
        return max(applied.values()) - applied[n]

    def _after(self, delay: float, happen: Callable[[], object]) -> None:
        heappush(self._due, _Due(self.now + delay, next(self._order), happen))

    def _tick(self, n: int) -> None:
        self._handle(self._events.Tick(n))

    def _handle(self, event: Any) -> None:
        if event.host not in self.down:
            self._hosts[event.host].handle(event)
            if event.host not in self._busy:
                self._busy.add(event.host)
                self._after(0, partial(self._begin_write, event.host))

    def _begin_write(self, n: int) -> None:
        host = self._hosts[n]
        if not host.has_work():
            self._busy.remove(n)
            return
        self._send(host.handle(self._events.BeginWrite(n)))
        duration = self._sync + _bytes_to_write(host.writing) / _DISK_BYTES_PER_MS
        self._after(duration if host.must_sync() else 0, partial(self._finish_write, n))

    def _finish_write(self, n: int) -> None:
        host = self._hosts[n]
        self._send(host.handle(self._events.FinishWrite(n)))
        host.completed.clear()
        while self._open and self._open[0].last_index <= host.applied_index:
            self.latencies.append(self.now - self._open.popleft().proposed_at)
        self._begin_write(n)

    def _send(self, messages: list[Any]) -> None:
        network = self.network
        bytes_per_ms = network.bytes_per_ms
        for m in messages:
            if m.receiver in self.down:
                continue
            size = sum(map(len, commands_in(m)))
            self.messages += 1
            self.bytes_sent += size
            if network.is_shared:
                self._begin_request(m, size + _HEADER_BYTES)
                continue
            wait = max(self._free_at[m.sender, m.receiver] - self.now, 0)
            if wait * bytes_per_ms > network.max_queued_bytes:
                continue
            wait += (size + _HEADER_BYTES) / bytes_per_ms
            self._free_at[m.sender, m.receiver] = self.now + wait
            self._deliver(m, wait)

    def _deliver(self, m: Any, wait: float) -> None:
        network = self.network
        if self._random.random() >= network.loss:
            delay = wait + network.delay + self._random.random() * network.jitter
            self._after(delay, partial(self._handle, self._events.Deliver(m.receiver, m)))

    def _begin_request(self, m: Any, size: int) -> None:
        link = self._shared[m.sender, m.receiver]
        link.pass_time(self.now, self.network.bytes_per_ms)
        limit = self.network.max_queued_bytes
        if limit == inf or link.queued_bytes() <= limit:
            heappush(link.requests, _Request(link.served + size, next(self._order), m))
            self._await_request(link)

    def _await_request(self, link: _SharedLink) -> None:
        link.version += 1
        if link.requests:
            left = max(link.requests[0].ends_at - link.served, 0)
            wait = left * len(link.requests) / self.network.bytes_per_ms
            self._after(wait, partial(self._end_request, link, link.version))

    def _end_request(self, link: _SharedLink, version: int) -> None:
        if version == link.version:
            link.pass_time(self.now, self.network.bytes_per_ms)
            self._deliver(heappop(link.requests).message, 0)
            self._await_request(link)


def _bytes_to_write(ready: Any) -> int:
    runs = ready.votes if hasattr(ready, "votes") else [ready.entries] if ready.entries else []
    return sum(len(command) for run in runs for command in run.commands)
