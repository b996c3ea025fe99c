"""The liveness check at the end of a run, and the faults under which it takes place.

`impl/liveness_oracle` defines and checks the guarantee, because the specs of the runs have no
liveness properties. Each run starts the oracle in a different state and a different `World`.

Single-Decree Paxos has no leader. There, each proposer that is asked learns the chosen value.
"""

import itertools
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from random import Random
from typing import ClassVar

from ionian.conformance.oracles.checks import (
    EVERY_PROTOCOL,
    safety,
    time_bound,
)
from ionian.conformance.oracles.driven_cluster import DrivenCluster
from ionian.conformance.oracles.liveness_adapter import RunAdapter, leader_of, leadership
from ionian.conformance.oracles.long_wait import LongWait, fail_promise
from ionian.conformance.oracles.permanent_faults import World
from ionian.conformance.oracles.steady_load.clients import KINDS, STABLE_LEADER, SteadyLoad
from ionian.conformance.oracles.steady_load.requests import Transfer
from ionian.impl.liveness_oracle.guarantee import Outage, draw_outage, within_guarantee
from ionian.impl.liveness_oracle.membership_changes import Operator
from ionian.impl.liveness_oracle.oracle import LivenessOracle, Stuck
from ionian.impl.paxos import Phase
from ionian.platforms.engine_lock import exclusive_methods

__all__ = [
    "PATIENCE",
    "Stuck",
    "World",
    "bare_majority",
    "demand_liveness",
    "draw_load",
    "draw_permanent_faults",
    "draw_world",
    "leader_of",
    "leadership",
]

PATIENCE = 1_000
"""The bound on each operation, in ticks. A correct cluster needs at most a fifth of them."""
_CHANGES_IN_A_ROW = 3
_LEADER_CHANGES = 20
"""After a run, at most this many elections and transfers are still under way."""
_RECOVERY = time_bound(
    "recovery-time",
    "Under faults, an operation takes at most 1,000 ticks, or 250 beside steady writes.",
    of=("raft", "multi-paxos", "paxos"),
)
_SAME_COMMANDS = safety(
    "same-commands", "All nodes apply the same commands, in the same order.", of=EVERY_PROTOCOL
)


@exclusive_methods
class AdaptableCluster(DrivenCluster):
    """A cluster that the liveness oracle can check."""

    has_time_bounds: ClassVar[bool] = True
    """Whether `patience` is a promise of the code. If not, it is the longest wait."""

    def subject(self) -> RunAdapter:
        """The adapter for the oracle."""
        return RunAdapter(self)


# --- Worlds


def draw_permanent_faults(random: Random, cluster: AdaptableCluster) -> World:
    """A random world whose faults never end, often with steady writes."""
    s = cluster.subject()
    outage = draw_outage(random, s.nodes, leader_of(cluster), s.is_quorum)
    outage = within_guarantee(outage, s.promise, s.nodes, s.is_quorum)
    return World(
        down=tuple(sorted(outage.down)),
        cuts=tuple(sorted(outage.cuts)),
        in_flight_lost=random.random() < 0.5,
        busy=random.random() < 0.3,
        lasting=True,
    )


def draw_world(random: Random, cluster: AdaptableCluster) -> World:
    """A random world with slow parts, whose faults change later."""
    world = replace(draw_permanent_faults(random, cluster), busy=False, lasting=False)
    up = [n for n in cluster.hosts if n not in world.down]
    if world.outage != Outage() and random.random() < 0.5:
        world = replace(world, late=True)
    if len(up) > 1 and random.random() < 0.3:
        sender, receiver = random.sample(up, 2)
        world = replace(world, bad_link=(sender, receiver))
    if random.random() < 0.4:
        world = replace(world, slow_disk=random.choice(up))
    if cluster.subject().margin > 0 and random.random() < 0.3:
        world = replace(world, slow_clock=random.choice(up))
    return world


def bare_majority(random: Random, cluster: DrivenCluster) -> World:
    """A brief world in which as many nodes as possible are down.

    Each of the others is then needed.
    """
    ids = sorted(
        cluster.hosts,
        key=lambda n: (cluster.hosts[n].node is not None, n != leader_of(cluster), random.random()),
    )
    return World(down=tuple(sorted(ids[: (len(ids) - 1) // 2])), in_flight_lost=True, brief=True)


def draw_load(random: Random, cluster: AdaptableCluster) -> World:
    """A random world without losses, in which all members keep submitting requests."""
    promise = cluster.subject().promise
    commands, reads, transfers, changes, compactions = KINDS
    requests = random.choice([[commands, reads]] * 4 + [[commands], [reads]])
    requests += [transfers] if promise.transfers and random.random() < 0.5 else []
    requests += [changes] if promise.changes else []
    requests += [compactions] if promise.transfers and random.random() < 0.5 else []
    world = World(requests=tuple(requests))
    return random.choice(
        [
            *[world] * 3,
            replace(world, delay=2),
            replace(world, slow_disk=random.choice([leader_of(cluster) or 1, *cluster.ids])),
            replace(world, down=bare_majority(random, cluster).down),
        ]
    )


# --- Demands


def demand_liveness(cluster: AdaptableCluster, world: World, seed: int = 0) -> None:
    """Let clients use the cluster in a world. Raises Stuck if they wait forever.

    Unless the world is brief or lasting, other nodes are then down instead, and finally none.
    """
    # The oracle is a coroutine because it also checks `Replica`. Here it never suspends.
    with suppress(StopIteration):
        Clients(cluster, seed).use_all(world).send(None)
        raise AssertionError("the oracle has suspended")


class _Oracle(LivenessOracle):
    """It names its checks, and continues after a promise that is waived."""

    def __init__(self, cluster: AdaptableCluster, adapter: RunAdapter) -> None:
        super().__init__(adapter)
        self._cluster = cluster
        self._accepted_at: int | None = None

    async def insist(
        self,
        what: str,
        at: int | None,
        ask: Callable[[int], bool],
        missing: Callable[[list[int]], str],
    ) -> None:
        under = None

        def noted(n: int) -> bool:
            nonlocal under
            before, leads = len(self._cluster.moves), self.leadership()
            is_repeated = self._accepted_at is not None and leads == under
            if not (is_accepted := ask(n)):
                self._accepted_at = None
            elif len(self._cluster.moves) > before and not is_repeated:
                self._accepted_at, under = before, leads
            return is_accepted

        await super().insist(what, at, noted, missing)
        self._accepted_at = None

    def on_failed_transfer(self, reason: str) -> None:
        fail_promise(self._cluster, Transfer.bound, self.stuck(reason))

    def on_deposed(self, reason: str) -> None:
        fail_promise(self._cluster, STABLE_LEADER, self.stuck(reason))

    def on_waiting(self, waited: int, explain: Callable[[], Stuck]) -> None:
        patience = self.adapter.promise.patience
        if not self._cluster.has_time_bounds:
            super().on_waiting(waited, explain)
        elif waited == patience:
            late = explain()
            late.accepted_at = self._accepted_at
            self._long_wait = LongWait(self._cluster, _RECOVERY, late)
        elif waited > patience:
            self._long_wait.tick()


class Clients:
    """The clients and the operator of a cluster."""

    def __init__(self, cluster: AdaptableCluster, seed: int = 0) -> None:
        self._cluster, self._seed = cluster, seed
        self._adapter = cluster.subject()
        self._oracle = _Oracle(cluster, self._adapter)
        self._random = Random(f"operator of {seed}")
        self._operator = Operator(self._oracle, self._random)

    async def use_all(self, world: World) -> None:
        """Use the cluster in a world, and in those that follow it."""
        if world.requests:
            await self._use_steadily(world)
            return
        await self._use(world)
        if self._adapter.promise.changes:
            await self._change_members(world)
        if world.brief or world.lasting:
            return
        if world.outage != Outage():
            await self._use(World(down=self._spare_nodes(), in_flight_lost=True))
        if world != World():
            await self._use(World())

    async def _use(self, world: World) -> None:
        oracle = self._oracle
        self._adapter.enter(world)
        if other_faults := str(replace(world, down=(), cut=None, cuts=())):
            oracle.since.append(other_faults)
        await self._impose(Outage() if world.late else world.outage)
        if not self._cluster.has_roles:
            await self._use_paxos()
        elif world.brief:
            await oracle.demand_commands()
        else:
            await oracle.demand_first_service()
            if world.late:
                await self._impose(world.outage)
            if world.lasting or oracle.outage.cuts:
                await oracle.demand_lasting_leader()
            await oracle.demand_service()
            self._compare()

    async def _use_steadily(self, world: World) -> None:
        """Let the cluster become stable, and then put it under load."""
        adapter, oracle = self._adapter, self._oracle
        before = oracle.leadership()
        await self._use(World(down=world.down, brief=True))
        if not adapter.members((await oracle.demand_leader()).node).is_settled:
            await self._impose(Outage())  # a new voter is down
            before = None
        # All members follow a leader once they have applied a command that it has accepted.
        for _ in range(_LEADER_CHANGES):
            if (leads := await oracle.demand_leader()) == before:
                SteadyLoad(adapter, leads, world, self._seed).run()
                return
            before = leads
            await oracle.demand_commands()
        oracle.on_deposed("no message is lost, but the leader keeps changing")

    async def _impose(self, outage: Outage) -> None:
        await self._oracle.impose(outage)
        if self._adapter.promise.changes:
            await self._operator.demand_end()

    async def _change_members(self, world: World) -> None:
        """Change the members while the faults last. Then those who have missed it come back."""
        oracle, operator = self._oracle, self._operator
        if world.same_members:
            await self._impose(Outage())
            return
        for _ in range(1 if world.brief else _CHANGES_IN_A_ROW):
            await operator.demand_any_change()
        await operator.demand_notice_of_removal()
        self._adapter.enter(World())
        await self._impose(Outage())
        await self._use_each_member()
        if len(oracle.served()) < len(self._adapter.nodes):
            await oracle.demand_lasting_leader()
            await operator.demand_notice_of_removal()
        await oracle.impose(Outage(frozenset(self._spare_nodes())))
        await oracle.demand_commands()

    async def _use_each_member(self) -> None:
        """Read at all members at once, and then write. That takes few events.

        Only if one of these requests is late does the oracle send them one by one.
        """
        s, oracle = self._adapter, self._oracle
        for writes in (False, True) if s.promise.forwards else (False,):
            requests = {n: s.commands(1) if writes else s.read() for n in oracle.served()}
            for n, request in requests.items():
                request.ask(n)
            await oracle.tick()
            if not all(request.has_ended(n) for n, request in requests.items()):
                await oracle.demand_at_each_member()
                return

    def _spare_nodes(self) -> tuple[int, ...]:
        """As many nodes as a quorum can do without: the leader, and those without faults."""
        s, leader, well = self._adapter, leader_of(self._cluster), self._oracle.quorum()
        quorum = frozenset(s.nodes)
        for n in sorted(s.nodes, key=lambda n: (n != leader, n not in well, self._random.random())):
            if s.is_quorum(quorum - {n}):
                quorum -= {n}
        return tuple(n for n in s.nodes if n not in quorum)

    def _compare(self) -> None:
        """Nodes may lag behind, but must have applied the same commands."""
        s = self._adapter
        up = [n for n in s.nodes if n not in s.outage.down]
        first = max(up, key=lambda n: len(s.applied(n)))
        for n in up:
            for number, (a, b) in enumerate(zip(s.applied(first), s.applied(n), strict=False), 1):
                if a != b:
                    differ = f"n{first} and n{n} have applied different commands"
                    found = self._oracle.stuck(f"{differ}, from number {number:,} on")
                    found.rule = _SAME_COMMANDS
                    raise found

    async def _use_paxos(self) -> None:
        """Wait for the proposals of the run, and then ask each proposer."""
        s, hosts = self._adapter, self._cluster.hosts
        proposers = sorted(s.config.proposers)
        served = [n for n in proposers if s.is_quorum(s.outage.partners(n, s.nodes))]
        for n in served:
            if hosts[n].node.proposer.phase is not Phase.IDLE:
                lack = "it still does not know the chosen value"
                await self._wait_at(n, "command", lack, lambda m: hosts[m].node.chosen is not None)
        for n in served:
            for what, request in (("command", s.commands(1)), ("read", s.read())):
                request.ask(n)
                await self._wait_at(n, what, "has still not answered it", request.has_ended)

    async def _wait_at(self, n: int, what: str, lack: str, is_done: Callable[[int], bool]) -> None:
        late = f"n{n} accepted a {what} {self._adapter.promise.patience:,} ticks ago, but {lack}"
        for waited in itertools.count():
            self._oracle.on_waiting(waited, lambda: self._oracle.stuck(late))
            await self._oracle.tick()
            if is_done(n):
                return
