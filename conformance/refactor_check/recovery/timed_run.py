"""Runs a load on the hosts of any version, in simulated time.

It uses only the hosts' events, so every version gets the same clients and faults. Each node, link
and client has its own random numbers, so that a change in one does not shift the others.
"""

from collections import deque
from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial
from itertools import permutations
from math import ceil, inf
from random import Random
from types import ModuleType
from typing import Any, NamedTuple

from ionian.conformance.oracles.commands import commands_in
from ionian.conformance.refactor_check.recovery.figures import Figures, Waits
from ionian.conformance.refactor_check.recovery.links import OrderedLink, Schedule, SharedLink
from ionian.conformance.refactor_check.recovery.loads import SMALL_BYTES, Load
from ionian.impl.simulation.latency import MILLISECOND, SECOND, Uniform
from ionian.impl.simulation.network import Link

HOSTS = {"raft": "RaftHost", "multi_paxos": "MultiPaxosHost"}
"""The class of the host, for each core that replicates a log."""
_TICK = 100 * MILLISECOND
_LEADER = 1
_FOLLOWER = 2
_FAULTS_AT = SECOND
_LEADER_IS_DOWN = 3 * SECOND
_TIME_TO_FINISH = 8 * SECOND
_MAX_ELECTION_TICKS = 1000
_HEADER_BYTES = 50
_DISK_BYTES_PER_MICROSECOND = 1000
_BATCH_BYTES = 1 << 20
_CALLS_FOR_A_BATCH = 20
"""For each node, several times the usual number."""
_SPARE_BATCHES = 200


class Core(NamedTuple):
    """One version of a core, and the options that differ from its defaults."""

    module: Callable[[str], ModuleType]
    """Imports a module of that version, such as `ionian.impl.host`."""
    protocol: str
    options: Mapping[str, object]


class _Machine:
    """A state machine that only counts."""

    size = 0

    def apply(self, command: bytes) -> None:
        self.size += len(command)


class _Offer(NamedTuple):
    commands: list[bytes]
    time: float


def measure(core: Core, load: Load) -> Figures:
    """Run a load. Raises whatever that version raises."""
    return _TimedRun(core, load).run()


class _TimedRun:
    def __init__(self, core: Core, load: Load) -> None:
        self._load = load
        self._schedule = Schedule()
        self._events = core.module("ionian.impl.host.events")
        package = core.module(f"ionian.impl.{core.protocol}")
        self._refused = package.ProposalRefused
        self._has_clocks = bool(core.options.get("lease_ticks"))
        make = getattr(core.module("ionian.impl.host"), HOSTS[core.protocol])
        if self._has_clocks and core.protocol == "multi_paxos":
            make = partial(make, max_clock_error=0)
        ids = tuple(range(1, load.nodes + 1))
        self._hosts = {
            n: make(package.Config(n, ids, **core.options), self._random(n).randrange, _Machine)
            for n in ids
        }
        kind = SharedLink if load.shared else OrderedLink
        self._links = {
            way: kind(self._schedule, self._random(way), self._deliver)
            for way in permutations(ids, 2)
        }
        self._up_since = dict.fromkeys(ids, 0.0)
        """Only of the nodes that are up."""
        self._offers: deque[_Offer] = deque()
        """No leader has accepted these yet. Their clients keep trying."""
        self._waits = Waits()
        self._sent = self._messages = 0
        self._max_calls = _max_calls(load)

    def _random(self, purpose: object) -> Random:
        return Random(f"{purpose}, seed {self._load.seed}")

    def run(self) -> Figures:
        load = self._load
        schedule = self._schedule
        self._elect()
        self._start_faults()
        clients_end = schedule.now + load.seconds * SECOND
        self._start_clients()
        while schedule.now < clients_end + _TIME_TO_FINISH and schedule.calls < self._max_calls:
            schedule.run(_TICK, self._max_calls)
            self._propose()
            if schedule.now >= clients_end and self._is_finished():
                break
        if self._offers:
            self._waits.client_waits(self._offers[0].time, schedule.now)
        for n, since in self._up_since.items():
            self._waits.node_waits(self._hosts[n].applied_index, since, schedule.now)
        applied = sum(host.machine.size for host in self._hosts.values())
        return self._waits.figures(schedule.now, self._sent, self._messages, applied)

    def _is_finished(self) -> bool:
        applied = min(self._hosts[n].applied_index for n in self._up_since)
        is_waiting = self._offers or self._waits.has_open_commands
        return not is_waiting and applied == self._waits.commit_index

    def _elect(self) -> None:
        """Only the first leader's clock runs, and the links have no faults yet."""
        self._set_capacity(self._load.megabits)
        for _ in range(_MAX_ELECTION_TICKS):
            self._handle(self._events.Tick(_LEADER))
            self._schedule.run(_TICK + 6 * self._load.sync_ms * MILLISECOND, self._max_calls)
            if self._hosts[_LEADER].node.leader == _LEADER:
                break
        # If that has elected nobody, the figures include an ordinary election.
        for n in self._hosts:
            self._schedule.after(self._random(f"clock {n}").random() * _TICK, self._tick, n)

    # --- Faults

    def _start_faults(self) -> None:
        load = self._load
        after = self._schedule.after
        delay = load.delay_ms * MILLISECOND
        jitter = load.jitter_ms * MILLISECOND
        path = Link(Uniform(delay, delay + jitter), load.loss / 100)
        for way, link in self._links.items():
            link.path = path.worse(load.follower_loss / 100, 0, 0) if _FOLLOWER in way else path
            link.max_queued_bytes = load.queue_mb * 1e6 or inf
        if load.outage_ms:
            after(_FAULTS_AT, self._set_cut, True)
            after(_FAULTS_AT + load.outage_ms * MILLISECOND, self._set_cut, False)
        if load.slow_ms:
            after(_FAULTS_AT, self._set_capacity, load.megabits / 10)
            after(_FAULTS_AT + load.slow_ms * MILLISECOND, self._set_capacity, load.megabits)
        if load.absence_ms:
            self._crash(_FOLLOWER)
            after(load.absence_ms * MILLISECOND, self._restart, _FOLLOWER)
        if load.down:
            self._crash(load.nodes)
        if load.failover:
            crash_at = max(_FAULTS_AT, load.absence_ms * MILLISECOND) + _TICK
            after(crash_at, self._crash, _LEADER)
            after(crash_at + _LEADER_IS_DOWN, self._restart, _LEADER)

    def _set_cut(self, is_cut: bool) -> None:
        for link in self._links.values():
            link.path = replace(link.path, cut=is_cut)

    def _set_capacity(self, megabits: float) -> None:
        for link in self._links.values():
            link.set_capacity(megabits)

    def _crash(self, n: int) -> None:
        host = self._hosts[n]
        self._waits.node_waits(host.applied_index, self._up_since.pop(n), self._schedule.now)
        self._call(self._events.Crash(n))

    def _restart(self, n: int) -> None:
        self._up_since[n] = self._schedule.now
        self._handle(self._events.Restart(n))

    # --- Clients

    def _start_clients(self) -> None:
        load = self._load
        command = bytes(load.size)
        for client, rate, commands in (
            ("client", load.rate, [command] * load.batch),
            ("small client", load.small_rate, [bytes(SMALL_BYTES)]),
        ):
            random = self._random(client)
            seconds = 0.0
            while rate and (seconds := seconds + random.expovariate(rate)) < load.seconds:
                self._schedule.after(seconds * SECOND, self._offer, commands)
        if load.burst:
            self._schedule.after(_FAULTS_AT, self._offer, [command] * load.burst)

    def _offer(self, commands: list[bytes]) -> None:
        self._offers.append(_Offer(commands, self._schedule.now))
        self._propose()

    def _propose(self) -> None:
        """Pass the waiting commands to the leader that most nodes follow."""
        if not self._offers:
            return
        followed = {n: self._hosts[n].node.leader for n in self._up_since}
        leaders = [n for n, leader in followed.items() if leader == n]
        if not leaders:
            return
        leader = max(leaders, key=[*followed.values()].count)
        while self._offers:
            try:
                self._call(self._events.ProposeBatch(leader, self._offers[0].commands[:]))
            except self._refused:
                break
            index = self._hosts[leader].proposed_index
            self._waits.accepted(index, self._offers.popleft().time, self._schedule.now)
        self._begin_write(leader)

    # --- Hosts

    def _call(self, event: Any) -> list[Any]:
        if self._has_clocks:
            event.now = self._schedule.now / _TICK
        sent: list[Any] = self._hosts[event.host].handle(event)
        return sent

    def _handle(self, event: Any) -> None:
        if event.host in self._up_since:
            self._call(event)
            self._begin_write(event.host)

    def _tick(self, n: int) -> None:
        self._schedule.after(_TICK, self._tick, n)
        self._handle(self._events.Tick(n))

    def _deliver(self, message: Any) -> None:
        self._handle(self._events.Deliver(message.receiver, message))

    def _begin_write(self, n: int) -> None:
        host = self._hosts[n]
        if host.writing is None and host.has_work():
            self._send(self._call(self._events.BeginWrite(n)))
            duration = 0.0
            if host.must_sync():
                duration = _bytes_to_write(host.writing) / _DISK_BYTES_PER_MICROSECOND
                duration += self._load.sync_ms * MILLISECOND
            self._schedule.after(duration, self._finish_write, (host, host.writing))

    def _finish_write(self, write: tuple[Any, object]) -> None:
        host, ready = write
        if host.writing is not ready:  # the host has crashed since
            return
        applied_index = host.applied_index
        now = self._schedule.now
        self._send(self._call(self._events.FinishWrite(host.id)))
        if host.applied_index > applied_index:
            host.completed.clear()
            self._waits.node_waits(applied_index, self._up_since[host.id], now)
            self._waits.applied(host.applied_index, now)
        self._begin_write(host.id)

    def _send(self, messages: list[Any]) -> None:
        for m in sorted(messages, key=_place_in_the_log) if len(messages) > 1 else messages:
            if m.receiver in self._up_since:
                size = _HEADER_BYTES + sum(map(len, commands_in(m)))
                for vote in getattr(m, "votes", ()):  # of a Promise
                    size += len(vote.command)
                self._sent += size
                self._messages += 1
                self._links[m.sender, m.receiver].send(m, size)


def _place_in_the_log(message: Any) -> float:
    """A core promises no order within a Ready, so no figure may depend on that of its batches."""
    place: float = getattr(message, "prev_log_index", inf)
    return getattr(message, "first_slot", place) if hasattr(message, "commands") else place


def _max_calls(load: Load) -> int:
    """A run that floods its links ends early. The limit is the same for each version."""
    in_a_batch = max(_BATCH_BYTES // load.size, 1)
    in_a_second = load.rate * ceil(load.batch / in_a_batch) + load.small_rate
    batches = load.seconds * in_a_second + load.burst // in_a_batch + _SPARE_BATCHES
    return _CALLS_FOR_A_BATCH * load.nodes * batches


def _bytes_to_write(ready: Any) -> int:
    runs = ready.votes if hasattr(ready, "votes") else [ready.entries] if ready.entries else []
    return sum(sum(map(len, run.commands)) for run in runs)
