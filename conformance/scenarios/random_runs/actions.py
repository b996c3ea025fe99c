"""The actions of random runs, and the player that turns them into events.

An action is valid in every state, so any list of actions is a run, and so is any part of that list.
A small action delivers only the messages that it causes. All others stay on their links until an
action asks for old messages. So messages outlive terms and restarts.
"""

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from random import Random
from typing import NamedTuple

from ionian.conformance.oracles.liveness import leader_of
from ionian.conformance.scenarios.cluster import MAX_TICKS, ScriptedCluster
from ionian.conformance.scenarios.random_runs.leader_changes import LeaderChanges, reach_next_stage
from ionian.conformance.scenarios.random_runs.old_exchanges import (
    draw_exchange,
    repeat_exchange,
    replay_exchange,
)
from ionian.conformance.scenarios.random_runs.single_events import RandomEvents, Situation
from ionian.conformance.scenarios.random_runs.stale_messages import deliver_stale


class Action(NamedTuple):
    """Something happens at a node. Then the messages that follow from it travel for a while."""

    kind: str
    node: int
    """Its position in the cluster, from 1 on. 0 means the current leader."""
    peers: tuple[int, ...]
    """The positions of all nodes, in the order in which they are reached."""
    reach: int
    """The number of other nodes that take part."""
    hops: int
    """How often messages travel: 1 for the requests alone, 2 with their replies, and so on."""
    seed: int = 0
    """The seed of the action's further choices."""


class ActionKind(NamedTuple):
    """A row of the table of actions."""

    play: Callable[[Player], object]
    weight: float = 0
    """How often it is drawn. With 0, only the runs that focus on this kind have it."""
    needs: str = "tick"
    """The event that a cluster must have in its `weights`."""
    fewest_nodes: int = 1


class Player:
    """Plays the actions of one run. `node`, `group` and `random` are those of the current one."""

    def __init__(
        self, cluster: ScriptedCluster, table: Mapping[str, ActionKind] | None = None, seed: int = 0
    ) -> None:
        self.c, self.random = cluster, Random(seed)
        self.node, self.group = 1, [1]
        self.chaos = RandomEvents(cluster, self.random)
        self.happened: Counter[str] = self.chaos.happened
        self.leaders = LeaderChanges(cluster, self.random)
        self._table = table or ACTIONS
        self._stalled: int | None = None
        """The node whose disk finishes no write."""
        self._held: set[int] = set()
        """The ids of the messages that stay on their links."""

    def play(self, action: Action) -> None:
        """Make an action happen. A kind that is not in the table names a method of the cluster."""
        self.random.seed(action.seed)
        peers = [self.c.ids[position - 1] for position in action.peers]
        node = self.c.ids[action.node - 1] if action.node else leader_of(self.c)
        self.node = peers[-1] if node is None else node
        others = [peer for peer in peers if peer != self.node]
        self.group = [self.node, *others[: action.reach]]
        self._held = {id(message) for waiting in self.c.links.values() for message in waiting}
        if action.kind in self._table:
            self._table[action.kind].play(self)
        else:
            self.c.call([(action.kind, self.node)])
        self._travel(self.group, action.hops)

    def _travel(self, group: Sequence[int], hops: int) -> None:
        c = self.c
        for _ in range(hops):
            before = len(c.moves)
            for n in group:
                (c.begin if n == self._stalled else c.work)(n)
            c.carry(group, lambda message: id(message) in self._held)
            if len(c.moves) == before:
                return

    def _elect(self) -> None:
        c, n = self.c, self.node
        if not c.role(n):  # Single-Decree Paxos: a ballot begins with a proposal
            c.propose(n)
        for number in range(MAX_TICKS // 2):
            if c.role(n) == "leader" or (number and not c.role(n)):
                return
            c.tick(n)
            if c.hosts[n].has_work():
                self._travel(self.group, 2)
                if c.role(n) == "candidate":
                    self._travel(self.group, 2)
                    return
            if c.role(n) == "pre-candidate":  # voters that still hear a leader ignore it
                for voter in self.group[1:]:
                    c.tick(voter)

    def _split_vote(self) -> None:
        """Several nodes time out, some twice. Then messages are reordered, and nodes restart."""
        c, random = self.c, self.random
        for n in random.choices(c.ids, k=5):
            self.node, self.group = n, [n]
            self._elect()
        for n in random.choices(c.ids, k=4 * len(c.ids)):
            c.work(n)
            c.carry(c.ids, lambda _: random.random() < 0.7)
            if random.random() < 0.15:
                c.reboot(n)

    def _silence(self) -> None:
        """A node hears nothing for longer than any of its timeouts."""
        for _ in range(2 * self.c.hosts[self.node].config.election_ticks + 2):
            self.c.work(self.node)
            self.c.tick(self.node)

    def _poll(self) -> None:
        """A read reaches one node after the other, so an answer shows whose reply was the last."""
        self.c.read(self.node)
        for peer in self.group[1:]:
            self._travel([self.node, peer], 2)
            self.c.work(self.node)

    def _next_stage(self) -> None:
        """Some stages, such as a joint configuration, are too brief to be hit by chance."""
        self.node = leader_of(self.c) or self.node
        self.group = [
            self.node,
            *self.random.sample(self.c.others(self.node), len(self.c.hosts) - 1),
        ]
        if self.c.stage(self.node) is None:
            self.c.call([("reconfigure", self.node)])
        for _ in range(self.random.randint(1, 2)):
            reach_next_stage(self.c, self.node, self.c.ids)
        if probe := self.random.choice([self._poll, self._silence, None]):
            probe()

    def _old_messages(self) -> None:
        self._held -= {*map(id, self.c.links[self.group[-1], self.node])}

    def _old_message(self) -> None:
        for sender in self.c.others(self.node):
            if waiting := self.c.links[sender, self.node]:
                self.c.deliver(sender, self.node, self.random.randrange(len(waiting)), again=True)

    def _old_exchange(self) -> None:
        replay_exchange(self.c, draw_exchange(self.c, self.random), self.random)

    def _repeat_exchange(self) -> None:
        repeat_exchange(self.c, self.random.choice(self.c.ids), self.random)

    def _reboot(self) -> None:
        self.c.begin(self.node)
        self.c.crash(self.node, self.random.randrange(4))
        keeps_machine = hasattr(self.c, "resume") and self.random.random() < 0.3
        self.c.call([("resume" if keeps_machine else "restart", self.node)])

    def _stall(self) -> None:
        self._stalled = self.node if self._stalled is None else None


def situation_kind(situation: Situation) -> ActionKind:
    """The row for a situation."""
    return ActionKind(lambda p: p.chaos.situation(situation), 0.08, fewest_nodes=2)


ACTIONS = {
    "heartbeat": ActionKind(lambda p: p.c.tick(p.node), 3),
    "propose": ActionKind(lambda p: p.c.propose_many(p.node, p.random.randint(1, 2)), 5),
    "elect": ActionKind(Player._elect, 5, "write"),
    "split_vote": ActionKind(Player._split_vote, fewest_nodes=2),
    "reboot": ActionKind(Player._reboot, 1.5),
    "old_messages": ActionKind(Player._old_messages, 4),
    "old_message": ActionKind(Player._old_message, 2),
    "echo": ActionKind(lambda p: deliver_stale(p.c, p.node, p.random), 3, "write"),
    "old_exchange": ActionKind(Player._old_exchange, 2, "write"),
    "repeat_exchange": ActionKind(Player._repeat_exchange, 0, "write", fewest_nodes=2),
    "stall": ActionKind(Player._stall, 1, "write"),
    "silence": ActionKind(Player._silence, 1, "read"),
    "poll": ActionKind(Player._poll, 2, "write"),
    "transfer": ActionKind(
        lambda p: p.c.call([("transfer", p.node, p.group[-1])]), 1, "transfer_to_next"
    ),
    "next_stage": ActionKind(Player._next_stage, 5, "reconfigure"),
    "few_events": ActionKind(lambda p: p.chaos.events(20), 5),
    "many_events": ActionKind(lambda p: p.chaos.events(200)),
    "change_leader": ActionKind(lambda p: p.leaders.change(), 0.3, fewest_nodes=3),
    "stabilize": ActionKind(lambda p: p.c.stabilize(), 0.3),
    "lower_limits": ActionKind(lambda p: p.chaos.lower_limits()),
}
"""The table of actions. `Draws.actions` adds the rows of an implementation."""
