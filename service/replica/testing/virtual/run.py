"""A simulated run: some episodes of faults under load, in each of which an operator may act.

The faults of an episode affect a minority of the nodes, or leave a majority connected. They last
until every other node, and the operator's call, has passed the liveness checks.
"""

import asyncio
from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from random import Random

from ionian.impl.liveness_oracle import oracle
from ionian.service.replica.errors import NotApplied, OutcomeUnknown, ReplicaError, described
from ionian.service.replica.member.replica import Replica
from ionian.service.replica.member.settings import Options
from ionian.service.replica.roster import Lease
from ionian.service.replica.testing.real_run import Outcome
from ionian.service.replica.testing.virtual import permanent_faults
from ionian.service.replica.testing.virtual.availability import BOUND, AvailabilityChecks
from ionian.service.replica.testing.virtual.faults import AT_ONCE, OF_A_NODE, OF_ALL, Faults
from ionian.service.replica.testing.virtual.load import Load
from ionian.service.replica.testing.virtual.loop import Stuck
from ionian.service.replica.testing.virtual.nodes import Node, Nodes
from ionian.service.replica.testing.virtual.objects import episodes
from ionian.service.replica.testing.virtual.process import World
from ionian.service.replica.testing.virtual.store import AttachedObject, VirtualStore

_ACTIONS = ("transfer", "members", "snapshot")
GROUPS = {
    "Faults of one node": OF_A_NODE,
    "Faults of the cluster": OF_ALL,
    "An operator's calls": _ACTIONS,
    "Faults that are never repaired": ("permanent",),
    "Scenarios with locks, queues and upgrades": episodes.OF_OBJECTS,
}
"""What `--faults` can name, under the headings that the help shows."""
KINDS = tuple(kind for kinds in GROUPS.values() for kind in kinds)
MAX_NODES = 9
_EPISODES = 2
_LONGEST = 1000.0


@dataclass(frozen=True)
class Plan:
    """A run. The seed chooses all the rest."""

    seed: int = 0
    nodes: int = 3
    faults: tuple[str, ...] = KINDS
    model: str = "register"
    clients: int = 5
    traces: Path | None = None
    """A real folder."""
    passenger: Callable[[], AttachedObject] | None = None
    least_commands: int = 0
    raft_options: Mapping[str, object] | None = None


class _Found(Exception):
    """The run cannot continue."""


def run(plan: Plan) -> Outcome:
    """Simulate a run. Its history and its traces still have to be checked."""
    world = World(plan.seed)
    scenario = _Scenario(plan, world)
    try:
        world.loop.run(scenario.play())
    except Stuck as error:
        world.find(f"the event loop is stuck: {error}")
    scenario.outcome.error = next(iter(world.findings), "")
    scenario.outcome.story = world.story
    if not world.findings:
        episodes.play(plan.seed, plan.nodes, plan.faults, scenario.outcome)
    return scenario.outcome


class _Scenario:
    def __init__(self, plan: Plan, world: World) -> None:
        self._plan = plan
        self._world = world
        random = self._random = Random(f"faults of {plan.seed}")
        self._ballast = random.choice((0, 0, 400_000)) if "slow" in plan.faults else 0
        options = Options(
            snapshot_bytes=random.choice((500, 3000, 50_000)),
            lease=random.choice((None, None, Lease(random.choice((0.5, 1.5)), 0.05))),
            record=plan.traces,
            timeout=BOUND,
            raft_options=plan.raft_options,
        )
        self._nodes = Nodes(world, plan.nodes, self._make, options)
        self._faults = Faults(world, self._nodes, random)
        self._load = Load(world, self._nodes, plan.model, plan.seed)
        self._outsiders: list[Node] = []
        self.outcome = Outcome(self._load.history)

    def _make(self, version: int) -> VirtualStore:
        passenger = None if self._plan.passenger is None else self._plan.passenger()
        return VirtualStore(version, self._ballast, passenger, self._world.find)

    async def play(self) -> None:
        nodes = self._nodes
        try:
            async with asyncio.timeout(_LONGEST):
                await asyncio.gather(*map(nodes.start, nodes.members))
                self._load.start(self._plan.clients)
                with self._checking_liveness("at the start") as service:
                    await service.demand_answers(nodes.members)
                    await service.demand_burst(nodes.members)
                for _ in range(_EPISODES):
                    await self._episode()
                if self._draw(["permanent"], 0.3 if self._plan.faults[1:] else 1):
                    await self._permanent_episode()
                await self._count()
        except (_Found, ReplicaError, TimeoutError) as error:
            self._world.find(str(error) if type(error) is _Found else described(error))
        await nodes.end(*self._outsiders)
        await self._load.end()

    async def _count(self) -> None:
        await self._load.end()
        members = self._nodes.members
        while len((await self._counts_at(members[0])).keys()) < self._plan.least_commands:
            with self._checking_liveness("at the end") as service:
                await service.demand_writes(members[0], 20)
        for node in members:
            self.outcome.counts[node.id] = await self._counts_at(node)

    async def _counts_at(self, node: Node) -> dict[int, int]:
        if node.replica is None:
            raise _Found(f"node {node.id} is not running at the end")
        return await node.call(lambda replica: replica.read(lambda s: dict(s.store.counts)))

    # --- Episodes

    def _draw(self, kinds: Sequence[str], chance: float) -> str:
        """One of these kinds, if the plan has any; else empty."""
        allowed = [kind for kind in kinds if kind in self._plan.faults]
        return self._random.choice(allowed) if allowed and self._random.random() < chance else ""

    def _draw_victims(self, kind: str) -> list[Node]:
        members = self._random.sample(self._nodes.members, len(self._nodes.members))
        leader = self._nodes.leader()
        if self._random.random() < 0.4:
            members.sort(key=lambda node: node is not leader)
        most = min((len(members) - 1) // 2, 1 if kind == "versions" else MAX_NODES)
        return members[: self._random.randint(1, most)] if kind and most else []

    async def _episode(self) -> None:
        of_all = self._draw(OF_ALL, 0.5)
        kind = self._draw(OF_A_NODE, 0.6 if of_all else 0.95)
        # No guard can know of a fault that has not shown yet.
        deeds = [action for action in _ACTIONS if action != "members" or kind in ("", *AT_ONCE)]
        action = self._draw(deeds, 0.6)
        victims = self._draw_victims(kind)
        healthy = [node for node in self._nodes.members if node not in victims]
        names = [name for name in (of_all, kind * bool(victims), action) if name]
        self.outcome.faults.update(names)
        during = f"during {' and '.join(names) or 'no fault'}"
        self._world.tell(f"{during}; victims: {[node.id for node in victims]}")

        term = self._term()
        if of_all:
            await self._faults.strike_all(of_all)
        for victim in victims:
            await self._faults.strike(kind, victim, healthy)
        await asyncio.sleep(self._random.choice((0, 0.1, 1.5)))
        target = self._random.choice([*victims, *self._nodes.members])
        acting = asyncio.create_task(self._act(action, self._random.choice(healthy), target))
        await asyncio.sleep(self._random.uniform(0, 0.5))
        serving = [node for node in healthy if action != "members" or node is not target]
        # A transfer needs its target. A removal must leave a healthy majority.
        left = len(self._nodes.members) - 1
        is_promised = {"transfer": target in healthy, "members": 2 * len(serving) > left}
        with self._checking_liveness(during) as service:
            await service.demand_answers(serving)
            await service.demand_burst(serving)
            if is_promised.get(action, True):
                await service.demand_end("the operator's call", acting)
        if names == ["slow"] and self._term() > term:
            raise _Found("a slow link alone has caused an election")

        self._world.tell("all faults end")
        acting.cancel()
        await asyncio.wait([acting])
        await self._faults.heal()
        if action == "members":
            await self._replace(target)
        with self._checking_liveness(f"after {during[7:]}") as service:
            await service.demand_answers(self._nodes.members)

    async def _permanent_episode(self) -> None:
        self.outcome.faults.update(["permanent"])
        nodes, spare = self._nodes, self._nodes.new()
        self._outsiders += [*nodes.members, spare]
        with self._checking_liveness("during permanent faults"):
            await permanent_faults.demand_progress(
                self._world, nodes, spare, self._load, self._random
            )

    def _term(self) -> int:
        return max(node.replica.status().term for node in self._nodes.members if node.replica)

    async def _act(self, action: str, caller: Node, target: Node) -> str:
        """The operator does not know which nodes are healthy.

        Returns why the call failed, if so.
        """
        calls: dict[str, Callable[[Replica[VirtualStore]], Awaitable[object]]] = {
            "transfer": lambda replica: replica.transfer_leadership(target.id, timeout=_LONGEST),
            "members": lambda replica: replica.remove_member(target.id, timeout=_LONGEST),
            "snapshot": lambda replica: replica.snapshot(timeout=_LONGEST),
        }
        if action and caller.replica is not None and len(self._nodes.members) > 1:
            self._world.tell(f"the operator calls {action} at node {caller.id}, for {target.id}")
            try:
                await caller.call(calls[action])
            except (NotApplied, OutcomeUnknown) as error:
                return str(error)
        return ""

    async def _replace(self, old: Node) -> None:
        """Whether or not its removal has happened, a new node takes its place."""
        nodes = self._nodes
        new = nodes.new()
        self._outsiders += [old, new]
        caller = self._random.choice([n for n in nodes.running() if n is not old] or [old])
        await nodes.start(new)
        address = new.members[new.id]
        await caller.call(lambda replica: replica.replace_member(old.id, new.id, address))
        nodes.members = [*(node for node in nodes.members if node is not old), new]
        await nodes.close(old)

    # --- Liveness

    @contextmanager
    def _checking_liveness(self, when: str) -> Iterator[AvailabilityChecks]:
        """End the run if the liveness oracle finds a violation."""
        try:
            yield AvailabilityChecks(
                self._world, self._nodes, self._load, self._random, self._ballast
            )
        except oracle.Stuck as stuck:
            for line in (*stuck.since, *stuck.nodes):
                self._world.tell(line)
            raise _Found(f"{when}, {stuck}") from None
