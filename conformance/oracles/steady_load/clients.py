"""Clients that keep a stable cluster busy, and never repeat a request."""

from collections.abc import Callable, Iterator
from functools import partial
from math import inf
from random import Random

from ionian.conformance.oracles.checks import (
    promise,
)
from ionian.conformance.oracles.driven_cluster import DrivenCluster
from ionian.conformance.oracles.liveness_adapter import RunAdapter
from ionian.conformance.oracles.long_wait import LongWait, fail_promise
from ionian.conformance.oracles.permanent_faults import World
from ionian.conformance.oracles.steady_load.requests import Change, Command, Read, Request, Transfer
from ionian.conformance.oracles.timed_network import TimedNetwork
from ionian.impl.liveness_oracle.adapter import Leadership
from ionian.impl.liveness_oracle.membership_changes import draw_members
from ionian.impl.liveness_oracle.oracle import Stuck
from ionian.model_check.shared.words.wording import counted

KINDS = ("commands", "reads", "transfers", "membership changes", "compactions")
"""What the clients of a `World` can ask for."""
_SHORTEST_TIMEOUT = 3
"""In round trips. With a shorter election timeout, no cluster is stable."""
_FOLLOWING = 2
"""After this many round trips, all members follow a new leader."""
_MAX_OPEN, _FEW_OPEN = 24, 3
"""The commands that may be open at once: with roomy limits in the Config, and with small ones."""
_MAX_MISSED = 8
"""Each time that a storage lacks its snapshot excuses a round trip, but not forever."""
_CLIENTS = 3
"""The most members that submit a kind of request in one tick, on average."""
_BURSTS = (2, 2, 3, 3, 4, 8, 20)
"""Now and then, one member submits this many more."""
STABLE_LEADER = promise(
    "stable-leader",
    "A leader that a quorum hears is not deposed.",
    of=("raft", "multi-paxos", "your-raft"),
)
_SLOW_WRITE = 2
"""A slow disk takes a tick for the write under way, and one for the next."""
_NO_REFUSALS = promise(
    "no-refusals", "A stable cluster refuses a request only at a documented limit."
)


def _network_of(cluster: DrivenCluster, world: World, random: Random) -> TimedNetwork:
    """It loses nothing and keeps each link's order, but its messages take whole ticks."""
    delays = {link: random.randint(1, world.delay) for link in cluster.links}
    network = TimedNetwork(cluster, random, inf, delays, steps=1, is_ordered=True)
    network.sync = 1
    network.slow_disks = [] if world.slow_disk is None else [world.slow_disk]
    return network


class SteadyLoad:
    """The clients of a cluster whose members all follow one leader, and have applied its log."""

    def __init__(self, adapter: RunAdapter, leads: Leadership, world: World, seed: int) -> None:
        self._adapter, self._cluster, self._kinds = adapter, adapter.cluster, world.requests
        self._random = Random(f"load of {seed}")
        self._network = _network_of(self._cluster, world, self._random)
        self._up = [n for n, host in self._cluster.hosts.items() if host.node is not None]
        heartbeat: int = self._cluster.hosts[leads.node].config.heartbeat_ticks
        self._round_trip = 2 * world.delay + _SLOW_WRITE * bool(world.slow_disk) + heartbeat
        """In ticks. It includes a heartbeat, because a node may send its news only with that."""
        self._now = 0
        self._leads = leads
        self._members = {*adapter.members(leads.node).nodes}.intersection(self._up)
        """The members that are up, and that no open change adds or removes."""
        self._rates = {kind: self._random.choice([0.2, 1]) for kind in KINDS[:2]}
        self._open: list[Request] = []
        self._positions: dict[Request, int] = {}
        """The call of each accepted request, by its position in the run."""
        self._overdue: dict[Request, LongWait] = {}
        self._ending: set[object] = set()
        """The terms whose leaders hand over."""
        self._steady_from = 0
        """When the last leader change stops delaying requests."""
        self._queue = 0 if adapter.has_room() else _FEW_OPEN
        """The round trips for which a request may wait behind others."""

    def run(self) -> None:
        """Raise Stuck if a request is late, or if one is refused without a documented reason."""
        if self._adapter.promise.election_ticks <= _SHORTEST_TIMEOUT * self._round_trip:
            return
        for _ in range(self._random.randint(6, 20)):
            if not self._tick([*self._requests(), *self._operations()]):
                return
        early = {*self._open}
        while self._open:
            if not self._tick([] if early.isdisjoint(self._open) else [*self._requests()]):
                return

    # --- Submitting

    def _requests(self) -> Iterator[Callable[[], None]]:
        """The commands and reads of one tick. Each kind arrives at one member at least."""
        random = self._random
        members = sorted({*self._adapter.members(self._leads.node).nodes} & {*self._up})
        for kind, submit in (("commands", self._propose), ("reads", self._read)):
            if kind in self._kinds:
                rate = self._rates[kind] * _CLIENTS / max(_CLIENTS, len(members))
                clients = [random.choice(members), *(n for n in members if random.random() < rate)]
                if random.random() < 0.15:
                    clients += clients[:1] * random.choice(_BURSTS)
                yield from (partial(submit, n) for n in clients)

    def _operations(self) -> Iterator[Callable[[], None]]:
        """What an operator asks for in one tick: at most one transfer and one change at a time."""
        promise, random = self._adapter.promise, self._random
        open_kinds = {*map(type, self._open)}
        can_catch_up = promise.election_ticks > (2 + self._queue) * self._round_trip
        can_transfer = promise.transfers and can_catch_up and Transfer not in open_kinds
        can_change = promise.changes and Change not in open_kinds
        if "transfers" in self._kinds and can_transfer and random.random() < 0.15:
            yield self._transfer
        if "membership changes" in self._kinds and can_change and random.random() < 0.3:
            yield self._change
        if "compactions" in self._kinds and random.random() < 0.2:
            yield partial(self._adapter.compact, random.choice([self._leads.node, *self._members]))

    def _propose(self, n: int) -> None:
        c, adapter = self._cluster, self._adapter
        count, is_forwarded = self._random.choice([1, 1, 1, 2]), c.role(n) != "leader"
        waiting = sum(len(r.commands) for r in self._open if isinstance(r, Command))
        has_joiners = any(isinstance(r, Change) and self._joiners_lag(r) for r in self._open)
        if waiting + count > (self._queue or _MAX_OPEN) or (self._queue and has_joiners):
            return
        if is_forwarded and not adapter.promise.forwards:
            return
        commands = [c.command_of(c.requests + number) for number in range(1, count + 1)]
        c.refusal = None
        c.propose_batch(n, count) if commands[1:] else c.propose(n)
        request = Command(n, adapter.term_at(n), self._now, commands, is_forwarded)
        self._note(request, c.refusal is None)

    def _read(self, n: int) -> None:
        context = self._cluster.next_context(n)
        request = Read(n, self._adapter.term_at(n), self._now, context)
        self._note(request, self._cluster.read(n))

    def _transfer(self) -> None:
        term, leader = self._leads
        others = {*self._adapter.members(leader).voters} & {*self._up} - {leader}
        if others and self._cluster.role(leader) == "leader" and not self._hands_over():
            target = self._random.choice(sorted(others))
            self._adapter.transfer(leader, target)
            self._ending.add(term)
            self._note(Transfer(leader, term, self._now, target), True)

    def _change(self) -> None:
        adapter, (term, leader) = self._adapter, self._leads
        # A former member with a later term would depose the leader that adds it.
        nodes = [n for n in self._up if not adapter.is_ahead(n, leader)]
        goal = draw_members(self._random, nodes, present := adapter.members(leader))
        is_possible = goal != present and {*goal.nodes} <= {*nodes}
        if is_possible and self._cluster.role(leader) == "leader":
            change = Change(leader, term, self._now, goal, adapter.log_length(leader))
            self._note(change, is_accepted := adapter.change(leader, goal))
            if is_accepted:
                self._members &= {*goal.nodes}

    def _note(self, request: Request, is_accepted: bool) -> None:
        if is_accepted:
            self._open.append(request)
            self._positions[request] = len(self._cluster.moves) - 1
        elif not self._may_refuse(request):
            refusal = f"n{request.node} refuses {request}: {self._adapter.refusal()}"
            stuck = self._stuck(f"the leader is stable, but {refusal}")
            fail_promise(self._cluster, _NO_REFUSALS, stuck)

    # --- The exceptions to the rule

    def _hands_over(self) -> bool:
        """Whether the leader transfers leadership, or has appended its own removal."""
        term, leader = self._leads
        members = self._adapter.members(leader)
        if members.is_settled and leader not in members.voters:
            self._ending.add(term)
        return term in self._ending

    def _may_refuse(self, request: Request) -> bool:
        is_moving = self._hands_over() or self._now < self._steady_from
        is_full = isinstance(request, Command) and self._adapter.may_overload()
        return is_moving or is_full or request.node not in self._members

    def _may_lose(self, request: Request) -> bool:
        is_for_a_former_leader = request.term != self._leads.term or self._hands_over()
        is_cut_off = is_for_a_former_leader or request.node not in self._members
        if isinstance(request, Command):
            return request.is_forwarded and (is_cut_off or self._adapter.may_overload())
        return isinstance(request, Read) and is_cut_off

    def _joiners_lag(self, change: Change) -> bool:
        applied = len(self._adapter.applied(self._leads.node))
        return any(len(self._adapter.applied(n)) < applied for n in change.goal.nodes)

    def _bound(self, request: Request) -> int:
        """In round trips."""
        missed = min(self._adapter.missed_snapshots(), _MAX_MISSED)
        backlog = request.log_length if isinstance(request, Change) and self._queue else 0
        return request.round_trips + self._queue + missed + backlog

    def _start(self, request: Request) -> int:
        """The tick from which the bound counts."""
        if isinstance(request, Transfer):
            return request.accepted
        is_awaited = any(isinstance(other, Transfer) for other in self._open)
        if is_awaited or (self._hands_over() and not isinstance(request, Change)):
            return self._now  # the transfer or the change has a bound of its own
        return max(request.accepted, self._steady_from)

    # --- Checking

    def _tick(self, requests: list[Callable[[], None]]) -> bool:
        """Let a tick pass. Returns whether the cluster is still stable."""
        if (early := self._random.choice(self._up)) not in self._network.slow_disks:
            requests = [*requests, partial(self._cluster.work, early)]
        self._network.step(requests)
        self._now += 1
        if not self._follow_leader():
            return False
        transfers = [r for r in self._open if isinstance(r, Transfer)]
        self._open = [request for request in self._open if self._waits(request)]
        # If a change has cancelled a transfer, its target may still start an election.
        return all(r in self._open or r.term != self._leads.term for r in transfers)

    def _follow_leader(self) -> bool:
        adapter, leads = self._adapter, self._adapter.leadership()
        if self._hands_over():
            if leads is not None and leads.term != self._leads.term:
                self._leads = leads
                wait = adapter.lease_wait() * len(adapter.nodes) / len(self._up)
                self._steady_from = self._now + _FOLLOWING * self._round_trip + round(wait)
        elif leads != self._leads:
            if not adapter.promise.bears_cuts and len(self._members) < len(self._up):
                return False  # a node that has missed its removal may start an election
            stuck = self._stuck(f"no message was lost, but n{self._leads.node} was deposed")
            fail_promise(self._cluster, STABLE_LEADER, stuck)
            return False
        return True

    def _waits(self, request: Request) -> bool:
        missing = request.missing(self._adapter, self._members)
        if not missing:
            if isinstance(request, Change):
                self._members = {*request.goal.nodes}
            return False
        bound = self._bound(request)
        if self._may_lose(request):
            return self._now - request.accepted < 2 * self._round_trip
        if self._now - self._start(request) <= bound * self._round_trip:
            return True
        if request in self._overdue:
            self._overdue[request].tick()
            return True
        ago = counted(self._now - request.accepted, "tick")
        late = self._stuck(
            f"n{request.node} accepted {request} {ago} ago, but {missing}. While no message is "
            f"lost, that takes at most {bound} round trips of {self._round_trip} ticks"
        )
        late.accepted_at = self._positions[request]
        if isinstance(request, Transfer):  # a leader gives it up, so waiting cannot help
            fail_promise(self._cluster, request.bound, late)
            return False
        self._overdue[request] = LongWait(self._cluster, request.bound, late)
        return True

    def _stuck(self, wait: str) -> Stuck:
        return Stuck(wait, self._adapter.describe())
