"""A cluster in which every event is a method call.

So a failing run can be printed as Python, shortened and repeated.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Hashable, Mapping, Sequence
from contextlib import AbstractContextManager
from itertools import product
from random import Random
from typing import Any, ClassVar
from unittest.mock import patch

from ionian.conformance.oracles.elections import Elections
from ionian.conformance.oracles.liveness import PATIENCE, Stuck, World, demand_liveness, draw_world
from ionian.conformance.oracles.liveness_adapter import ClusterAdapter
from ionian.conformance.scenarios.limits import set_limit
from ionian.conformance.scenarios.replay import Move, Play
from ionian.conformance.scenarios.worst_case_caller import Advance, LaxCaller, relaxed
from ionian.impl.host import events
from ionian.impl.host.host import CommandLog, Host, LogHost
from ionian.impl.simulation import cluster as simulation


class ScriptedCluster:
    """Nodes 1..nodes. Each method is an event; an event that is not possible does nothing.

    Messages wait in order on the link from sender to receiver, until they are delivered or lost.
    Each protocol has a subclass.

    Args:
        nodes: the number of nodes.
        seed: of the nodes' random choices, such as election timeouts.
        settings: of the implementation's Config. With `lax`, the callers are those of `worst_case_caller.py`.
    """

    protocol: ClassVar[str]
    """The name of the implementation in the simulator."""
    checker_class: ClassVar[type[Any]]
    """The checker of the protocol."""
    refusals: ClassVar[tuple[type[Exception], ...]] = ()
    """What a node raises when it does not accept a command or a read."""
    needed: ClassVar[tuple[str, ...]] = ()
    """The settings without which there is no cluster."""
    brisk: ClassVar[Mapping[str, Any]] = {}
    """The settings with which a run needs few events."""
    weights: ClassVar[Mapping[str, float]] = {
        "message": 50,
        "write": 27,
        "tick": 7,
        "propose": 8,
        "crash": 1.5,
        "partition": 0.7,
    }
    """How often each kind of event happens in a random run:
    methods of RandomEvents, or of this class with a node as their argument.
    """
    has_roles: ClassVar[bool] = True
    """Whether a node has a `role`. If one lacks it, that is an error and turns no check off."""
    hurried: ClassVar[bool] = False
    cost: ClassVar[int] = 1
    """In the search for a shorter run, each event counts so many times."""

    def __init__(self, nodes: int = 3, seed: int = 0, **settings: Any) -> None:
        config = dict(settings)
        self._is_lax: bool = config.pop("lax", False)
        self.hosts: Mapping[int, Host] = self._make_hosts(nodes, seed, config)
        if self._is_lax:
            self.hosts = relaxed(self.hosts, seed)
        self.checker: Any = _ignore if self.hurried else self.checker_class(self.hosts)
        for host in self.hosts.values():
            host.observer = self._observe
        self._seed, self._settings = seed, settings
        self.links: dict[tuple[int, int], list[Any]] = {
            (a, b): [] for a in self.hosts for b in self.hosts
        }
        self.moves: list[Move] = []
        """The calls that had an effect."""
        self.calls = 0
        """Their number, with those that `recover` stands for."""
        self.sent: list[Any] = []
        """All messages so far."""
        self.history: dict[tuple[int, int], list[Any]] = {link: [] for link in self.links}
        """The same messages, for each link."""
        self.writing: set[int] = set()
        """The nodes whose disk write has not finished."""
        self.elections = Elections()
        self.requests = 0
        """The number of commands and reads so far."""
        self.refusal: Exception | None = None
        """Why a node refused the last request that was refused."""
        self.patience = PATIENCE // 5 if self.hurried else PATIENCE
        """A cluster is stuck if a client of `recover` waits for more ticks than this."""

    def _make_hosts(self, nodes: int, seed: int, settings: Mapping[str, Any]) -> Mapping[int, Host]:
        return simulation.SimulatedCluster(self.protocol, nodes, settings).hosts(seed, CommandLog)

    @staticmethod
    def hurrying() -> AbstractContextManager[object]:
        """New clusters have no checker, and their clients a fifth of the patience.

        So runs of stuck clusters are shortened quickly.
        """
        return patch.object(ScriptedCluster, "hurried", True)

    def play(self) -> Play:
        """The run so far. It can be repeated."""
        return Play(type(self), len(self.hosts), self._seed, self._settings, list(self.moves))

    def limit(self, name: str, value: int) -> None:
        """Change a limit in the code, given by its name or digits, until `limits_restored` ends."""
        self._note("limit", name, value)
        set_limit(self.package(), name, value)

    def optional_events(self) -> dict[str, float]:
        """More `weights`, for what the settings turn on."""
        return self.events_for(self._settings)

    @classmethod
    def events_for(cls, settings: Mapping[str, Any]) -> dict[str, float]:
        """The optional events of a cluster with these settings."""
        changes = "spares" in settings or settings.get("dynamic_members")
        clocks = {"disturb_clock": 5.0, "read": 6.0} if settings.get("lease_ticks") else {}
        return ({"reconfigure": 7.0} if changes else {}) | clocks

    def stage(self, n: int) -> Hashable:
        """How far a node is in a task of several stages; None if it has no such task."""
        return None

    def overwrites(self, n: int) -> bool:
        """Whether the node's unfinished write replaces something on its disk."""
        return False

    def role(self, n: int) -> str:
        """The role that the node takes itself to have.

        Empty if it is down, or if the protocol has no roles.
        """
        node = self.hosts[n].node
        return str(node.role.value) if self.has_roles and node is not None else ""

    @classmethod
    def package(cls) -> str:
        """The package of the implementation."""
        return f"ionian.impl.{cls.protocol.replace('-', '_')}"

    # --- Events at a node

    def _handle(self, event: events.Event) -> None:
        """Make an event happen at its host, which tells the checker."""
        if sent := self.hosts[event.host].handle(event):
            self._send(sent)

    def _observe(self, event: events.Event) -> None:
        self.checker(event)

    def _accepts(self, request: events.Event) -> bool:
        """The same for an event that a node may refuse."""
        try:
            self._handle(request)
        except self.refusals as refusal:
            self.refusal = refusal
            return False
        return True

    def tick(self, n: int) -> None:
        """The node's clock ticks."""
        if self.hosts[n].node is not None:
            self._note("tick", n)
            self._handle(events.Tick(n))
            self.elections.tick(n, self.role(n), self.hosts[n].node)

    def propose(self, n: int, command: bytes | None = None) -> bool:
        """A client's command arrives; by default a new one. Returns whether the node accepts it."""
        return self._request("propose", n, command, b"command %d", events.Propose)

    def propose_batch(self, n: int, count: int = 3) -> int | None:
        """Several new commands arrive together at a node of a replicated log.

        Returns the index that a leader gives the last one.
        """
        host = self.hosts[n]
        assert isinstance(host, LogHost), "only a replicated log takes batches"
        if host.node is None:
            return None
        self._note("propose_batch", n, count)
        commands = [b"command %d" % (self.requests + number) for number in range(1, count + 1)]
        self.requests += count
        return host.proposed_index if self._accepts(events.ProposeBatch(n, commands)) else None

    def read(self, n: int, context: bytes | None = None) -> bool:
        """A client's read arrives. Returns whether the node accepts it."""
        return self._request("read", n, context, b"read %d", events.Read)

    def _request(
        self,
        name: str,
        n: int,
        content: bytes | None,
        default: bytes,
        event: Callable[[int, bytes], events.Event],
    ) -> bool:
        host = self.hosts[n]
        if host.node is None:
            return False
        self._note(name, n, *([] if content is None else [content]))
        self.requests += 1
        content = default % self.requests if content is None else content
        return self._accepts(event(n, content))

    def begin(self, n: int) -> None:
        """The node hands out a Ready and starts to write it to disk."""
        if self.hosts[n].has_work() and n not in self.writing:
            self._note("begin", n)
            if not self._is_lax or self._has_work_after_advance(n):
                self.writing.add(n)
                self._handle(events.BeginWrite(n))

    def _has_work_after_advance(self, n: int) -> bool:
        """A lax caller may first have to confirm its last Ready."""
        host = self.hosts[n]
        if isinstance(host, LaxCaller) and host.owes_advance:
            self._handle(Advance(n))
        return host.has_work()

    def finish(self, n: int) -> None:
        """The disk write has finished."""
        if n in self.writing:
            self._note("finish", n)
            self.writing.remove(n)
            self._handle(events.FinishWrite(n))

    def crash(self, n: int, surviving: int = 0) -> None:
        """The node crashes. Of an unfinished disk write, the given number of parts survives."""
        if self.hosts[n].node is not None:
            self._note("crash", n, surviving)
            self.writing.discard(n)
            self._handle(events.Crash(n, surviving))

    def restart(self, n: int) -> None:
        """The node restarts from its disk."""
        if self.hosts[n].node is None:
            self._note("restart", n)
            self._handle(events.Restart(n))

    # --- The network

    def deliver(self, sender: int, receiver: int, position: int = 0, again: bool = False) -> None:
        """A message arrives, by default the oldest of its link.

        With `again`, a copy goes to the end of the link.
        """
        waiting = self.links[sender, receiver]
        if position >= len(waiting) or self.hosts[receiver].node is None:
            return
        self._note(
            "deliver",
            sender,
            receiver,
            *([position] if position or again else []),
            *([again] if again else []),
        )
        message = waiting.pop(position)
        if again:
            waiting.append(message)
        self._handle(events.Deliver(receiver, message))

    def redeliver(self, sender: int, receiver: int, number: int) -> None:
        """A copy of an old message arrives. `number` counts all messages of the link, from 0 on."""
        history = self.history[sender, receiver]
        if number < len(history) and self.hosts[receiver].node is not None:
            self._note("redeliver", sender, receiver, number)
            self._handle(events.Deliver(receiver, history[number]))

    def lose(self, sender: int, receiver: int, position: int = 0) -> None:
        """A message is lost."""
        waiting = self.links[sender, receiver]
        if position < len(waiting):
            self._note("lose", sender, receiver, *([position] if position else []))
            waiting.pop(position)

    def arrived(self, message: Any, delivered: bool) -> None:
        """Called when a message was delivered or lost."""

    def report_losses(self) -> None:
        """Called when the faults end: a sender that must hear of lost messages hears of them."""

    # --- Several events

    def call(self, moves: list[Move]) -> None:
        """Make the calls of a run."""
        for name, *arguments in moves:
            getattr(self, name)(*arguments)

    def work(self, n: int) -> None:
        """The node writes its Ready to disk."""
        self.begin(n)
        self.finish(n)

    def deliver_all(self, sender: int, receiver: int) -> None:
        """All messages of a link arrive."""
        for _ in list(self.links[sender, receiver]):
            self.deliver(sender, receiver)

    def cut(self, sender: int, receiver: int) -> None:
        """All messages of a link are lost."""
        for _ in list(self.links[sender, receiver]):
            self.lose(sender, receiver)

    def isolate(self, n: int) -> None:
        """All messages to and from a node are lost."""
        for other in self.hosts:
            self.cut(n, other)
            self.cut(other, n)

    def calm(self, rounds: int = 1) -> None:
        """Nothing fails for some rounds. In each, every node writes and every message arrives."""
        self.talk(list(self.hosts), rounds)

    def talk(self, group: Sequence[int], rounds: int = 3, waiting: Collection[type] = ()) -> None:
        """The nodes of a group write and hear each other.

        Messages to and from other nodes wait on their links, and so do some kinds of messages.
        """
        for _ in range(rounds):
            for n in group:
                self.work(n)
            self.carry(group, lambda message: type(message) in waiting)

    def carry(self, group: Sequence[int], is_held: Callable[[Any], bool]) -> None:
        """The messages within a group arrive, except those that are held on their links."""
        for link in product(group, group):
            position = 0
            for message in list(self.links[link]):
                if is_held(message):
                    position += 1
                else:
                    self.deliver(*link, position)
                    self.arrived(message, True)

    def recover(self, world: World | None = None) -> bool:
        """End the faults of the run, except those of a world.

        By default, the cluster's seed chooses the world.

        Returns True if clients are served, and False if that could not be decided. Raises Stuck if
        they wait for ever.
        """
        world = self._draw_world(Random(f"world of {self._seed}")) if world is None else world
        noted = len(self.moves)
        try:
            return self._serves(world)
        except Stuck as stuck:
            stuck.timeouts = str(self.elections or "")
            del self.moves[noted:]
            self._note("recover", world)
            raise

    def subject(self) -> ClusterAdapter:
        """The cluster as the judge of progress sees it."""
        return ClusterAdapter(self)

    def _draw_world(self, random: Random) -> World:
        return draw_world(random, self)

    def _serves(self, world: World) -> bool:
        demand_liveness(self, world, self._seed)
        return True

    def _send(self, sent: list[Any]) -> None:
        self.sent += sent
        for m in sent:
            self.links[m.sender, m.receiver].append(m)
            self.history[m.sender, m.receiver].append(m)

    def _note(self, *move: Any) -> None:
        self.calls += 1
        self.moves.append(move)


hurried = ScriptedCluster.hurrying


def _ignore(event: events.Event) -> None:
    """Stands for a checker."""
