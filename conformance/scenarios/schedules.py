"""Runs made of large actions, such as a whole election.

A schedule is a list of actions. It means something in every state, so it can follow any other run.
An action delivers only the messages that it causes. All others stay on their links until an action
asks for old messages. So messages outlive terms and restarts.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Mapping, Sequence
from random import Random
from typing import Any, NamedTuple, Protocol

from ionian.conformance.judges.ending import leader_of
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.echoes import echo
from ionian.conformance.scenarios.situations import MOST_TICKS, propose_many, reboot, rest
from ionian.conformance.scenarios.swarm import varied

_LENGTH = 40
"""The number of actions in a schedule."""
_STAGE_ROUNDS = 6
"""Most stages end within so many rounds of messages."""
_KINDS = {
    "elect": 5,
    "propose": 5,
    "heartbeat": 3,
    "read": 2,
    "old_messages": 4,
    "old_message": 2,
    "reboot": 1.5,
    "stall": 1,
    "compact": 2,
    "transfer": 0.5,
}
"""The methods of Player, and how often each is drawn."""
_OPTIONAL = {"echo": 3}
"""More of them, for clusters whose random runs have these events."""


class Action(NamedTuple):
    """Something happens at a node. Then the messages that follow from it travel for a while."""

    kind: str
    node: int
    """0 stands for the present leader."""
    peers: tuple[int, ...]
    """All nodes, in the order in which they are reached."""
    reach: int
    """The number of other nodes that take part."""
    hops: int
    """How often messages travel: 1 for the requests alone, 2 with their replies, and so on."""


class Schedule(list[Action]):
    """The actions of a run. The seed gives the settings of a guided one."""

    def __init__(self, seed: int, actions: Sequence[Action]) -> None:
        super().__init__(actions)
        self.seed, self.actions = seed, tuple(self)

    def __hash__(self) -> int:  # type: ignore[override]  # it was a tuple in 0.3.0
        return hash(self.actions)


class Route(Protocol):
    """A behaviour of the spec that a cluster can follow."""

    @property
    def nodes(self) -> int:
        """The fewest nodes that it needs."""

    @property
    def settings(self) -> Mapping[str, object]:
        """The settings that it needs."""

    def follow(self, cluster: Any, random: Random) -> None:
        """Cause the events that the steps stand for, as far as the nodes go along."""


class Player:
    """Turns actions into the events of a cluster."""

    def __init__(self, cluster: ScriptedCluster) -> None:
        self.c = cluster
        self._stalled = 0
        """The node whose disk finishes no write."""
        self._old: dict[tuple[int, int], int] = {}
        """How many messages at the front of each link stay there."""

    def play(self, action: Action) -> None:
        """Make an action happen."""
        c = self.c
        n = action.node or leader_of(c) or action.peers[-1]
        others = [peer for peer in action.peers if peer != n]
        self._old = {link: len(waiting) for link, waiting in c.links.items()}
        group = [n, *others[: action.reach]]
        if hasattr(self, f"_{action.kind}"):
            getattr(self, f"_{action.kind}")(n, group)
        else:  # one of the cluster's optional events
            c.call([(action.kind, n)])
        self._travel(group, action.hops)

    def try_next_stage(self, action: Action, random: Random) -> None:
        """All nodes talk, but only until the leader's stage changes.

        Then an action tries that stage.

        Some stages, such as a joint configuration, are too short for actions at random moments.
        """
        c, leader = self.c, leader_of(self.c)
        if leader is None or c.stage(leader) is None:
            return
        before = c.stage(leader)
        for _ in range(_STAGE_ROUNDS):
            c.talk(rest(c), 1)
            c.work(leader)
            if c.stage(leader) != before:
                kind = random.choice(["poll", "poll", "silence", action.kind])
                self.play(action._replace(kind=kind, node=leader, reach=len(c.hosts), hops=0))
                return

    def _travel(self, group: Sequence[int], hops: int) -> None:
        c = self.c
        links = [((a, b), c.links[a, b]) for a in group for b in group]
        for _ in range(hops):
            before = len(c.moves)
            for n in group:
                (c.begin if n == self._stalled else c.work)(n)
            for link, waiting in links:
                for message in waiting[self._old[link] :]:
                    c.deliver(*link, self._old[link])
                    c.arrived(message, True)
            if len(c.moves) == before:
                return

    def _elect(self, n: int, group: Sequence[int]) -> None:
        c = self.c
        if not c.role(n):  # Single-Decree Paxos: a ballot begins with a proposal
            c.propose(n)
        for number in range(MOST_TICKS // 2):
            if c.role(n) == "leader" or (number and not c.role(n)):
                return
            c.tick(n)
            if c.hosts[n].has_work():
                self._travel(group, 2)
                if c.role(n) == "candidate":
                    self._travel(group, 2)
                    return
            if c.role(n) == "pre-candidate":  # voters that still hear a leader ignore it
                for voter in group[1:]:
                    c.tick(voter)

    def _propose(self, n: int, _: Sequence[int]) -> None:
        propose_many(self.c, n, 1 + len(self.c.moves) % 2)

    def _heartbeat(self, n: int, _: Sequence[int]) -> None:
        self.c.tick(n)

    def _silence(self, n: int, _: Sequence[int]) -> None:
        """A node hears nothing for longer than any of its timeouts."""
        for _tick in range(2 * self.c.hosts[n].config.election_ticks + 2):
            self.c.work(n)
            self.c.tick(n)

    def _poll(self, n: int, group: Sequence[int]) -> None:
        """A read reaches one node after the other, so an answer shows whose reply was the last."""
        self.c.read(n)
        for peer in group[1:]:
            self._travel([n, peer], 2)
            self.c.work(n)

    def _read(self, n: int, _: Sequence[int]) -> None:
        self.c.read(n)

    def _old_messages(self, n: int, group: Sequence[int]) -> None:
        self._old[group[-1], n] = 0

    def _old_message(self, n: int, _: Sequence[int]) -> None:
        for sender in rest(self.c, n):
            if waiting := self._old[sender, n]:
                self.c.deliver(sender, n, len(self.c.moves) % waiting, again=True)

    def _echo(self, n: int, _: Sequence[int]) -> None:
        echo(self.c, n, Random(len(self.c.moves)))

    def _reboot(self, n: int, _: Sequence[int]) -> None:
        self.c.begin(n)
        reboot(self.c, n, len(self.c.moves) % 4)

    def _stall(self, n: int, _: Sequence[int]) -> None:
        self._stalled = 0 if self._stalled else n

    def _compact(self, n: int, _: Sequence[int]) -> None:
        self.c.call([("compact", n)])

    def _transfer(self, n: int, group: Sequence[int]) -> None:
        self.c.call([("transfer", n, group[-1])])


class Guide:
    """Draws schedules from the actions that a cluster has."""

    def __init__(
        self,
        cluster: type[ScriptedCluster],
        nodes: int,
        random: Random,
        more: Mapping[str, float] | None = None,
    ) -> None:
        self._random, self._ids = random, range(1, nodes + 1)
        self._kinds = {
            kind: weight
            for kind, weight in _KINDS.items()
            if kind not in ("compact", "transfer") or hasattr(cluster, kind)
        }
        self._kinds |= {
            kind: weight for kind, weight in _OPTIONAL.items() if kind in cluster.weights
        }
        self._kinds |= more or {}
        self.visits: Counter[Hashable] = Counter()
        self._ways: dict[Hashable, Schedule] = {}

    def draw(self) -> Schedule:
        """The next schedule. After `learn`, most continue from a rare state."""
        random = self._random
        start = Schedule(random.randrange(1_000_000), ())
        if self._ways and random.random() < 0.7:
            start = self._ways[
                min(random.choices([*self._ways], k=16), key=self.visits.__getitem__)
            ]
        weights = varied(self._kinds, random, needed=("elect", "propose"))
        kinds = random.choices([*self._kinds], weights, k=_LENGTH)
        return Schedule(start.seed, [*start, *map(self._action, kinds)])

    def learn(self, schedule: Schedule, states: Sequence[Hashable]) -> None:
        """Note the state after each action of a schedule."""
        self.visits.update({*states})
        for count, state in enumerate(states[:_LENGTH], 1):
            self._ways.setdefault(state, Schedule(schedule.seed, schedule[:count]))

    def _action(self, kind: str) -> Action:
        random, nodes = self._random, len(self._ids)
        node = 0 if kind != "elect" and random.random() < 0.6 else random.choice(self._ids)
        reach = random.choice([1, nodes // 2, nodes // 2, nodes - 1])
        return Action(
            kind,
            node,
            tuple(random.sample(self._ids, nodes)),
            reach,
            random.choice([0, 0, 0, 1, 1, 2, 2, 3, 5]),
        )
