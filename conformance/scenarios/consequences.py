"""Asks of each broken promise what follows if the promised thing never happens.

A leader that keeps a transfer open, or leads without a quorum, breaks only a promise while the
faults of its run keep changing. If they stayed, its cluster could be stuck forever. So a run that
has broken a promise is repeated up to that moment, and continues with a check of liveness:

- A node whose election is late ticks on alone, until it starts one.
- Clients must be served without faults, while the leader cannot receive, and while any one node is
  down. As always, the oracle keeps only those faults that the cluster must tolerate.

The code that keeps its promises has no such runs.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from random import Random

from ionian.conformance.oracles.driven_cluster import Move
from ionian.conformance.oracles.elections import LATE_ELECTION
from ionian.conformance.oracles.liveness import World, leader_of
from ionian.conformance.scenarios.cluster import ScriptedCluster

_BRIEF = World(in_flight_lost=True, brief=True, same_members=True)


@dataclass(frozen=True)
class LateElection:
    """The calls up to a tick at which a node's election is late."""

    calls: list[Move]
    node: int

    def __call__(self, c: ScriptedCluster) -> None:
        """Repeat them, and wait for that election."""
        c.call(self.calls)
        c.demand_election(self.node)


@dataclass(frozen=True)
class LastingWorld:
    """The calls up to a broken promise, and the faults that stay."""

    calls: list[Move]
    world: World
    has_deaf_leader: bool = False
    """Whether all messages to the leader of that moment are lost, too."""

    def __call__(self, c: ScriptedCluster) -> None:
        """Repeat them, and demand that clients are served."""
        c.call(self.calls)
        world, leader = self.world, leader_of(c)
        if self.has_deaf_leader and leader is not None:
            world = replace(world, cuts=tuple((n, leader) for n in c.others(leader)))
        c.recover(world)


type Continuation = LateElection | LastingWorld


def continuations(c: ScriptedCluster, is_scripted: bool) -> list[Continuation]:
    """The ways in which a finished run continues from its broken promises.

    Random runs are many, so each takes one way for one of its promises.
    """
    if not c.promises.moments or not c.has_time_bounds:
        return []
    elections, firsts = [*_late_elections(c)], dict[str, int]()
    for check, moments in c.promises.moments.items():
        firsts.setdefault(check.name, moments[0])
    moments = sorted({*firsts.values()})
    if is_scripted:
        return [*elections, *(way for moment in moments for way in _worlds(c, moment))]
    random = Random(f"consequences of {c.calls} calls")
    if elections and random.random() < 0.5:
        return [random.choice(elections)]
    return [random.choice([*_worlds(c, random.choice(moments))])]


def _late_elections(c: ScriptedCluster) -> Iterator[LateElection]:
    """The first late tick of each node, for each rule. A slow voter must not hide another case."""
    for check, moments in c.promises.moments.items():
        seen = set()
        for moment in filter(None, moments) if check.name == LATE_ELECTION else ():
            match c.moves[moment - 1 : moment]:
                case [("tick", n)] if n not in seen:
                    seen.add(n)
                    yield LateElection(c.moves[:moment], n)


def _worlds(c: ScriptedCluster, moment: int) -> Iterator[LastingWorld]:
    calls = c.moves[:moment]
    yield LastingWorld(calls, World(same_members=True))
    if c.has_roles:
        yield LastingWorld(calls, _BRIEF, has_deaf_leader=True)
    for n in c.ids:
        yield LastingWorld(calls, replace(_BRIEF, down=(n,)))
