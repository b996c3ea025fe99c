"""Draws the schedules of random runs from the table of actions.

A new schedule focuses on one kind of action, and mixes in others with its own weights (`swarm.py`).
A variation replays the path to a rarely covered state, and continues differently from there.
"""

from collections import Counter
from collections.abc import Callable, Hashable, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import Enum
from random import Random
from typing import Any, NamedTuple

from ionian.conformance.oracles.liveness import (
    World,
    bare_majority,
    draw_load,
    draw_permanent_faults,
)
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.random_runs.actions import Action, ActionKind
from ionian.conformance.scenarios.random_runs.swarm import varied

SHORT_TIMEOUTS = {"election_ticks": 3, "heartbeat_ticks": 1}
"""Settings with which elections take few events."""
_TOURNAMENT = 16
"""A variation starts from the rarest of this many random states."""


class LivenessCheck(Enum):
    """The liveness check at the end of a run. The last four cost more than most runs.

    Where members can change, the checks with faults also demand a membership change.
    """

    NONE = "none"
    ALL_NODES = "one command, with all nodes"
    BARE_MAJORITY = "one command, with a bare majority"
    OUTAGE = "one command, under permanent faults"
    FULL_OUTAGE = "all operations, under permanent faults"
    STEADY_WRITES = "all operations, under permanent faults and steady writes"
    FULL = "all operations, under changing faults"
    STEADY_LOAD = "concurrent requests at all members, without losses and without retries"

    @property
    def is_outage(self) -> bool:
        """Whether faults stay. Clients may then write faster than small limits allow."""
        return self in (
            LivenessCheck.OUTAGE,
            LivenessCheck.FULL_OUTAGE,
            LivenessCheck.STEADY_WRITES,
        )

    def check(self, cluster: ScriptedCluster, random: Random) -> bool:
        """Returns False if liveness stays undecided. Raises Stuck."""
        if self is LivenessCheck.NONE:
            return True
        if self is LivenessCheck.FULL:
            return cluster.recover()
        if self is LivenessCheck.STEADY_LOAD:
            return cluster.recover(draw_load(random, cluster))
        if self is LivenessCheck.ALL_NODES:
            world = World()
        elif self is LivenessCheck.BARE_MAJORITY:
            world = bare_majority(random, cluster)
        else:
            world = draw_permanent_faults(random, cluster)
        if self is LivenessCheck.STEADY_WRITES:
            world = replace(world, busy=True)
        elif self is not LivenessCheck.FULL_OUTAGE:
            world = replace(world, busy=world.busy and random.random() < 0.3)
            world = replace(world, brief=True, same_members=self is LivenessCheck.ALL_NODES)
        return cluster.recover(world)


class Focus(NamedTuple):
    """Runs that repeat one kind of action. Each run draws one item of each sequence."""

    kind: str
    runs: float
    """The mean number of such runs in a seed."""
    repeats: Sequence[int] = (1,)
    others: Sequence[int] = (0, 0, 1, 3)
    """The number of other actions before each repetition."""
    endings: Sequence[LivenessCheck] = (LivenessCheck.BARE_MAJORITY,)
    features: float = 0.15
    """The share of runs with optional features."""
    settings: Callable[[Random, dict[str, Any]], dict[str, Any]] = lambda _, drawn: drawn
    """Adapts the drawn settings to the action."""
    stabilized: float = 1
    """The share of runs that begin with a leader."""
    boost: float = 1
    """The first two seeds multiply `runs` by this, so that a quick check has enough of them."""


@dataclass(frozen=True)
class Schedule:
    """A random run."""

    nodes: int
    seed: int
    settings: Mapping[str, Any]
    actions: tuple[Action, ...] = ()
    ending: LivenessCheck = LivenessCheck.NONE


class Corpus:
    """Coverage feedback: the shortest known schedule that leads to each abstract state."""

    def __init__(self) -> None:
        self.visits: Counter[Hashable] = Counter()
        """The number of runs that have reached each state."""
        self._prefixes: dict[Hashable, Schedule] = {}

    def add(self, prefixes: Mapping[Hashable, Schedule]) -> None:
        """Note the states of one run."""
        for state, prefix in prefixes.items():
            self.visits[state] += 1
            if len(prefix.actions) <= len(self._prefixes.get(state, prefix).actions):
                self._prefixes[state] = prefix

    def rare(self, random: Random) -> Schedule | None:
        """The schedule that leads to a rarely visited state, if any state is known."""
        if not self._prefixes:
            return None
        states = random.choices([*self._prefixes], k=_TOURNAMENT)
        return self._prefixes[min(states, key=self.visits.__getitem__)]


def abstract_state(c: ScriptedCluster) -> Hashable:
    """For each node, without its id: its role, and whether it writes, reconfigures or lags."""
    applied = {n: getattr(host, "applied_index", 0) for n, host in c.hosts.items()}
    most = max(applied.values())
    nodes = [(c.role(n), n in c.writing, bool(c.stage(n)), applied[n] < most) for n in c.hosts]
    return tuple(sorted(nodes))


def weights_of(
    table: Mapping[str, ActionKind], cluster: type[ScriptedCluster], start: Schedule
) -> dict[str, float]:
    """The kinds of action that a run can have: rows of the table, and single calls of a node."""
    events = {**cluster.weights, **cluster.events_for(start.settings)}
    found = {
        name: kind.weight
        for name, kind in table.items()
        if kind.needs in events and kind.fewest_nodes <= start.nodes
    }
    calls = [name for name in events if name not in ScriptedCluster.weights and name not in table]
    return found | {name: events[name] for name in calls}


def draw_kinds(random: Random, weights: Mapping[str, float], count: int) -> list[str]:
    """Draw kinds of action, with new random weights."""
    return random.choices([*weights], varied(weights, random, ("elect", "propose")), k=count)


def draw_action(random: Random, kind: str, nodes: int) -> Action:
    """An action of a kind. Most happen at the leader, and reach a bare majority at most."""
    node = 0 if kind != "elect" and random.random() < 0.6 else random.randint(1, nodes)
    peers = tuple(random.sample(range(1, nodes + 1), nodes))
    reach = random.choice([1, nodes // 2, nodes // 2, nodes - 1])
    hops = random.choice([0, 0, 0, 1, 1, 2, 2, 3, 5])
    return Action(kind, node, peers, reach, hops, random.getrandbits(32))


def draw_focused(
    random: Random, focus: Focus, weights: Mapping[str, float], start: Schedule
) -> Schedule:
    """Give a new schedule its actions and its liveness check."""

    def without_hops(kind: str) -> Action:
        return draw_action(random, kind, start.nodes)._replace(hops=0)

    ending = random.choice(focus.endings)
    is_busy = ending.is_outage or ending is LivenessCheck.STEADY_LOAD
    actions = [] if is_busy else [without_hops("lower_limits")]
    if random.random() < focus.stabilized:
        actions.append(without_hops("stabilize"))
    repeats, others = random.choice(focus.repeats), random.choice(focus.others)
    kinds = draw_kinds(random, weights, repeats * others)
    for _ in range(repeats):
        actions += [draw_action(random, kinds.pop(), start.nodes) for _ in range(others)]
        actions.append(without_hops(focus.kind))
    return replace(start, actions=tuple(actions), ending=ending)
