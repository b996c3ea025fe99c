"""A cluster in which every event is a method call.

So a failing run can be printed as Python, shrunk and repeated.
"""

import logging
import os
from collections import Counter
from collections.abc import Callable, Collection, Hashable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from contextvars import ContextVar
from dataclasses import replace
from importlib import import_module
from itertools import product
from random import Random
from types import ModuleType
from typing import Any, ClassVar, Self, cast

from ionian.conformance.oracles.checks import (
    Check,
)
from ionian.conformance.oracles.driven_cluster import Move
from ionian.conformance.oracles.elections import ELECTION_STARTS, LATE_ELECTION
from ionian.conformance.oracles.liveness import (
    PATIENCE,
    AdaptableCluster,
    Stuck,
    World,
    demand_liveness,
    draw_world,
)
from ionian.conformance.oracles.long_wait import LongWait, longest_wait
from ionian.conformance.oracles.promises import waivers
from ionian.conformance.oracles.search import is_brief
from ionian.conformance.oracles.violation import ContractViolation
from ionian.conformance.scenarios.enabled_logging import all_logging, logging_names
from ionian.conformance.scenarios.extras.short_reads import shorten_reads
from ionian.conformance.scenarios.limits import set_limit
from ionian.conformance.scenarios.replay import Play
from ionian.conformance.scenarios.run_data.commands import PLAIN, command_from
from ionian.conformance.scenarios.run_data.encoding import decode_at, with_copied_ids
from ionian.conformance.scenarios.run_data.first_state import STARTS, starting_at
from ionian.conformance.scenarios.worst_case_caller import Advance, LaxCaller, relaxed
from ionian.errors import IonianError
from ionian.impl.host.host import CommandLog, Host
from ionian.impl.raft import TraceLines
from ionian.impl.simulation.cluster import SimulatedCluster
from ionian.language.values.context import activate
from ionian.model_check.traces.reasons import Reason
from ionian.platforms.engine_lock import exclusive_methods

MAX_TICKS = 40
"""In a group with a majority, an election ends within this time."""
ROLES = ("proposers", "acceptors", "learners")
"""For Single-Decree Paxos: the settings that list the nodes of a role; by default all."""
_is_hurrying = ContextVar("is_hurrying", default=False)


@exclusive_methods
class ScriptedCluster(AdaptableCluster):
    """The nodes 1..nodes with their checker. Each protocol has a subclass.

    Args:
        nodes: the number of nodes.
        seed: seeds the nodes' random choices, such as election timeouts.
        waive: the names of promises that the nodes may break.
        variant: a file with a variant of the spec, and with its mapping.
        settings: options of the implementation's Config. `lax` selects the callers of
            `worst_case_caller.py`, and `ids` gives the nodes other ids than 1..nodes.
            `logged` enables all logging. `run_data/` explains the settings for a run's data,
            and `extras/` has `short_reads` and `extra_calls`.
    """

    protocol: ClassVar[str]
    """The name of the implementation in the simulator."""
    checker_class: ClassVar[type[Any]]
    """The checker of the protocol."""
    has_variants: ClassVar[bool] = False
    """Whether that checker takes a variant."""
    needed: ClassVar[tuple[str, ...]] = ()
    """The required settings, which shrinking must keep."""
    brisk: ClassVar[Mapping[str, Any]] = {}
    """The settings with which a run needs few events."""
    fields: ClassVar[Mapping[str, Callable[[Any], object]]] = {}
    """How to read each variable from a node's memory. Only the report of a failure does that."""
    weights: ClassVar[Mapping[str, float]] = {
        "message": 50,
        "write": 27,
        "tick": 7,
        "propose": 8,
        "crash": 1.5,
        "partition": 0.7,
    }
    """The frequency of each event: a method of RandomEvents, or one of this class for a node."""
    extra_weights: ClassVar[Mapping[str, float]] = {}
    """The same for the methods that only `extras/calls.py` draws."""
    simulated: ClassVar[type[SimulatedCluster]] = SimulatedCluster
    """Creates the hosts, and gives them their ids."""
    hurried: bool = False
    """Whether it has no checker, because of its class or of `hurrying`."""
    cost: ClassVar[int] = 1
    """The weight of one event in the budget of the shrinker."""
    description: str = ""
    """For a report: what the last call has done, if no event of a host says that."""

    def __init__(
        self,
        nodes: int = 3,
        seed: int = 0,
        *,
        waive: Collection[str] = (),
        variant: str | os.PathLike[str] = "",
        **settings: Any,
    ) -> None:
        self.variant = os.fspath(variant)
        if variant and not self.has_variants:
            raise IonianError(f"only the code in impl/ has variants, such as {variant}")
        self.hurried = self.hurried or _is_hurrying.get()
        config = dict(settings)
        self._is_lax: bool = config.pop("lax", False)
        self._patterns: Sequence[bytes] = config.pop("commands", (PLAIN,))
        self._tries_reserved: bool = config.pop("reserved", False)
        is_encoded = config.pop("encoded", False)
        self.short_reads: int = config.pop("short_reads", 0)
        config.pop("extra_calls", None)  # the calls are moves, so a replay must not add them again
        # A node may ask for the log level only once, when it starts.
        with self._enable_logging() if config.pop("logged", False) else nullcontext():
            hosts = self._make_hosts(nodes, seed, config)
            if self._is_lax:
                hosts = relaxed(hosts, seed)
            for host in hosts.values() if self.short_reads else ():
                shorten_reads(host, self.short_reads)
        for host in hosts.values() if is_encoded else ():
            decode_at(host, self.protocol)
        if self.hurried:
            super().__init__(hosts, lambda _: None, PATIENCE // 5)
        else:
            options = {"variant": self.variant} if variant else {}
            super().__init__(hosts, self.checker_class(hosts, **options), PATIENCE)
        self._seed, self._settings = seed, settings
        self._reads = Counter[int]()
        self.promises.waived = waivers(self.protocol, waive)
        self.follows_script = True
        """Whether demands count. They assume the script's settings."""
        self.is_replayable = False
        """Whether `moves` is known to be the whole run. A user's script may also call a node."""
        if counts := getattr(self.checker, "command_counts", None):
            counts.has_missed_commands = self._has_missed_commands

    def _enable_logging(self) -> AbstractContextManager[None]:
        """Enable it in each event, at no cost to other clusters. Returns the same context."""
        loggers = [v for v in logging_names(self.package()) if isinstance(v, logging.Logger)]
        vars(self)["_handle"] = all_logging(loggers)(self._handle)
        return all_logging(loggers)

    def _has_missed_commands(self) -> bool:
        """No event shows `hosts[n].node.propose(...)`. A fault of the node recurs without it."""
        if self.is_replayable:
            return False
        play = self.play()
        try:
            play.cluster().call(play.moves)
        except Exception:
            return False
        finally:
            activate(self.checker.run.protocol.context)
        return True

    def _make_hosts(self, nodes: int, seed: int, settings: Mapping[str, Any]) -> Mapping[int, Host]:
        core = import_module(self.package())
        return create_hosts(self.simulated, core, self.protocol, nodes, seed, settings)

    def command_of(self, request: int) -> bytes:
        """The command that a request with this number has by default."""
        return command_from(self._patterns, request)

    @staticmethod
    @contextmanager
    def hurrying() -> Iterator[None]:
        """Speed up shrinking: new clusters have no checker, and a fifth of the usual patience."""
        token = _is_hurrying.set(True)
        try:
            yield
        finally:
            _is_hurrying.reset(token)

    def play(self) -> Play:
        """The run so far. It can be repeated."""
        waived = tuple(self.promises.waived)
        start = Play(type(self), len(self.hosts), self._seed, self._settings)
        return replace(start, moves=[*self.moves], waived=waived, variant=self.variant)

    def with_ids(self, ids: tuple[int, ...], **settings: Any) -> Self:
        """A new cluster of this class, without a checker."""
        make = type("Unchecked", (type(self),), {"hurried": True})
        other = cast("Self", make(len(ids), ids=ids, **settings))
        other.promises = self.promises
        return other

    def limit(self, name: str, value: int) -> None:
        """Change a limit in the code, given by its name or digits, until `limits_restored` ends."""
        self._note("limit", name, value)
        set_limit(self.package(), name, value)

    def optional_events(self) -> dict[str, float]:
        """Additional `weights` for the features that the settings enable."""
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

    @classmethod
    def package(cls) -> str:
        """The package of the implementation."""
        return f"ionian.impl.{cls.protocol.replace('-', '_')}"

    def _has_work_after_advance(self, n: int) -> bool:
        """A lax caller may first have to confirm its last Ready."""
        host = self.hosts[n]
        if self._is_lax and isinstance(host, LaxCaller) and host.owes_advance:
            self._handle(Advance(n))
            return host.has_work()
        return True

    def next_context(self, n: int) -> bytes:
        """A lax caller numbers the reads of each node by itself, so contexts repeat."""
        if not self._is_lax:
            return super().next_context(n)
        return b"read %d" % (self._reads[n] + 1)

    def read(self, n: int, context: bytes | None = None) -> bool:
        """A client's read arrives. Returns whether the node accepts it."""
        is_accepted = super().read(n, context)
        self._reads[n] += self.hosts[n].node is not None
        return is_accepted

    def configure(self, n: int, option: str, value: object) -> None:
        """A node that is down gets another value of an option, for its next start."""
        host = self.hosts[n]
        if host.node is None:
            self._note("configure", n, option, value)
            host.config = replace(host.config, **{option: value})

    # --- Several events

    def call(self, moves: list[Move]) -> None:
        """Make the calls of a run."""
        for name, *arguments in moves:
            getattr(self, name)(*arguments)

    def deliver_all(self, sender: int, receiver: int) -> None:
        """All messages of a link arrive."""
        for _ in list(self.links[sender, receiver]):
            self.deliver(sender, receiver)

    def isolate(self, n: int) -> None:
        """All messages to and from a node are lost."""
        for other in self.hosts:
            self.cut(n, other)
            self.cut(other, n)

    def calm(self, rounds: int = 1) -> None:
        """Nothing fails for some rounds. In each, every node writes and every message arrives."""
        self.talk(self.ids, rounds)

    def talk(self, group: Sequence[int], rounds: int = 3, waiting: Collection[type] = ()) -> None:
        """The nodes of a group write and exchange messages.

        Messages to and from other nodes wait on their links, and so do some kinds of messages.
        """
        for _ in range(rounds):
            before = self.calls
            for n in group:
                self.work(n)
            self.carry(group, lambda message: type(message) in waiting)
            if self.calls == before:
                return

    def carry(self, group: Sequence[int], is_held: Callable[[Any], bool]) -> None:
        """The messages within a group arrive, except those that are held on their links."""
        for link in filter(self.links.get, product(group, group)):
            position = 0
            for message in list(self.links[link]):
                if is_held(message):
                    position += 1
                else:
                    self.deliver(*link, position)
                    self.arrived(message, True)

    def others(self, *without: int) -> list[int]:
        """All other nodes."""
        return [n for n in self.hosts if n not in without]

    def reboot(self, n: int, surviving: int = 0) -> None:
        """A node crashes and restarts.

        Of an unfinished disk write, the given number of parts survives.
        """
        self.crash(n, surviving)
        self.restart(n)

    def restart_with(self, n: int, option: str, value: object) -> None:
        """A node crashes, and restarts with another value of an option."""
        self.crash(n)
        self.configure(n, option, value)
        self.restart(n)

    def propose_many(self, n: int, count: int) -> None:
        """Commands arrive at a node, one after the other."""
        for _ in range(count):
            self.propose(n)

    def tell(self, sender: int, receiver: int) -> None:
        """The sender writes, all its messages arrive, and the receiver writes."""
        self.work(sender)
        self.receive(sender, receiver)

    def answer(self, sender: int, *receivers: int) -> None:
        """Each receiver in turn gets what the sender has sent, and writes. Its replies arrive."""
        for n in receivers:
            self.receive(sender, n)
            self.deliver_all(n, sender)

    def round_trip(self, sender: int, *receivers: int) -> None:
        """The sender writes, and the receivers answer."""
        self.work(sender)
        self.answer(sender, *receivers)

    def pass_time(self, group: Sequence[int], ticks: int) -> None:
        """The clocks of a group tick, and its nodes exchange messages."""
        for _ in range(ticks):
            for n in group:
                self.tick(n)
            self.talk(group)

    def tick_until(self, n: int, is_done: Callable[[], object], most: int = MAX_TICKS) -> None:
        """Only one node's clock ticks, until a condition holds or `most` ticks have passed."""
        for _ in range(most):
            if is_done():
                return
            self.tick(n)

    def elect_among(self, group: Sequence[int], first: int | None = None) -> int:
        """Time passes in a group until one of its nodes leads.

        `first` has a faster clock, so that it wins if possible.
        """
        for number in range(MAX_TICKS):
            leader = next((n for n in group if self.role(n) == "leader"), None)
            if leader is not None:
                return leader
            for n in group:
                if n == first or first is None or number % 3 == 0:
                    self.tick(n)
            self.talk(group)
        return group[0]

    def stabilize(self) -> None:
        """One node leads, and a command is committed everywhere."""
        self.replicate(self.elect_among(self.ids), self.ids)

    def submit(self, n: int) -> None:
        """A command arrives at a node, which then writes."""
        self.propose(n)
        self.work(n)

    def submit_read(self, n: int) -> None:
        """A read arrives at a node, which then writes."""
        self.read(n)
        self.work(n)

    def receive(self, sender: int, receiver: int, count: int | None = None) -> None:
        """The oldest messages of a link arrive, by default all, and the receiver writes."""
        for _ in self.links[sender, receiver][:count]:
            self.deliver(sender, receiver)
        self.work(receiver)

    def mute(self, sender: int, *, but: Collection[int] = ()) -> None:
        """A node's waiting messages are lost, except those to some receivers."""
        for receiver in self.others(*but):
            self.cut(sender, receiver)

    def replicate(self, n: int, group: Sequence[int], rounds: int = 3) -> None:
        """A command arrives at a node, and a group exchanges messages."""
        self.propose(n)
        self.talk(group, rounds)

    # --- Checks

    def demand(self, holds: object, otherwise: str, rule: str) -> None:
        """Raise ContractViolation unless a condition holds, or its rule is a waived promise.

        `otherwise` says what is wrong. All later demands still count after a broken promise, so
        a script must not rely on a promise for a demand of safety or liveness.
        """
        if holds or not self.follows_script:
            return
        if not (isinstance(rule, Check) and self.promises.excuses(rule, otherwise)):
            raise _unmet(self.checker.events, otherwise, rule)

    def demand_by_now(
        self, is_done: Callable[[], object], otherwise: str, bound: Check, tick: Callable[[], None]
    ) -> None:
        """Demand that something has happened. If the bound is waived, `tick` lets time pass."""
        if is_done() or not self.follows_script:
            return
        noted, events = len(self.moves), self.checker.events
        try:
            wait = LongWait(self, bound, Stuck(otherwise))
            while not is_done():
                wait.tick()
                tick()
        except Stuck as stuck:
            more = f"; {stuck.waited:,} more ticks did not help" if stuck.waited else ""
            del self.moves[noted:]  # thousands of idle ticks would hide the cause
            raise _unmet(events, otherwise + more, stuck.rule) from None

    def demand_election(self, n: int) -> None:
        """Only this node's clock ticks, and it hears nobody. If it owes an election, it starts one.

        The rules for timers know whether it does: each further tick then breaks their promise.
        """
        if self.role(n) in ("", "leader"):
            return
        adapter, noted, events = self.subject(), len(self.moves), self.checker.events
        before = self.role(n), adapter.term_at(n)
        # The search for a shorter run waits less. The run that it finds gets the whole wait.
        ticks = MAX_TICKS if is_brief() else longest_wait(self)
        try:
            for _ in range(ticks):
                last = len(self.moves)
                self.pass_time([n], 1)
                if self.role(n) != "follower" and (self.role(n), adapter.term_at(n)) != before:
                    return
        finally:
            del self.moves[noted:]  # thousands of idle ticks would hide the cause
            self._note("demand_election", n)
        moments = self.promises.moments
        if any(check.name == LATE_ELECTION and moments[check][-1] > last for check in moments):
            wrong = f"n{n} hears no leader, but has started no election for {ticks:,} ticks"
            raise _unmet(events, wrong, ELECTION_STARTS)

    def recover(self, world: World | None = None) -> bool:
        """End all faults except the permanent ones of `world`, and check liveness.

        By default, the cluster's seed chooses the world.

        Returns True if clients are served, and False if that could not be decided. Raises Stuck if
        they wait forever.
        """
        world = self._draw_world(Random(f"world of {self._seed}")) if world is None else world
        noted = len(self.moves)
        try:
            return self._serves(world)
        except Stuck as stuck:
            stuck.timeouts = str(self.elections or "")
            stuck.calls = [*self.moves]
            del self.moves[noted:]
            self._note("recover", world)
            raise

    def _draw_world(self, random: Random) -> World:
        return draw_world(random, self)

    def _serves(self, world: World) -> bool:
        demand_liveness(self, world, self._seed)
        return True


hurried = ScriptedCluster.hurrying


def _unmet(events: int, otherwise: str, rule: str) -> ContractViolation:
    return ContractViolation(events, "the run ends", reason=Reason(otherwise, rule))


def create_hosts(
    simulated: type[SimulatedCluster],
    core: ModuleType,
    protocol: str,
    nodes: int,
    seed: int,
    given: Mapping[str, Any],
) -> Mapping[int, Host]:
    """The hosts for a run's settings. `simulated` and `core` may be of an old revision."""
    config, spares = dict(given), dict[str, Any]()
    ids = tuple(config.pop("ids", range(1, nodes + 1)))
    if "ids" in given:
        if len(ids) != nodes or len(set(ids)) != nodes:
            raise IonianError(f"ids: give {nodes} distinct ids, one for each node; got {ids}")
        simulated = with_copied_ids(simulated, ids)
    if start := {name: config.pop(name) for name in STARTS[protocol] if name in config}:
        simulated = starting_at(simulated, core, start)
    if protocol == "paxos" and config.keys() & ROLES:
        return _with_roles(simulated(protocol, nodes).hosts(seed, CommandLog), config)
    tracer = TraceLines(len, ids) if config.pop("traced", False) else None
    if "spares" in config:
        spares["spares"] = min(config.pop("spares"), nodes - 1)  # shrinking may remove nodes
        config["dynamic_members"] = True
    cluster = simulated(protocol, nodes - sum(spares.values()), config, **spares)
    hosts = cluster.hosts(seed, CommandLog, tracer)
    for host in hosts.values():
        if hasattr(host, "holds_early_batches"):
            host.holds_early_batches = False  # each delivery is a move of the run
    return hosts


def _with_roles(hosts: Mapping[int, Host], settings: Mapping[str, Any]) -> Mapping[int, Host]:
    """Restart new hosts with these settings, because the simulator gives each node all roles."""
    ids = tuple(hosts)
    arguments: dict[str, Any] = {**dict.fromkeys(ROLES, ids), **settings}
    for role in ROLES:
        nodes = arguments[role]
        if not {*nodes} <= {*ids} or not (nodes or role == "learners"):
            raise IonianError(f"{role}: give some of the nodes {ids}; got {nodes}")
    for n, host in hosts.items():
        host.config = type(host.config)(n, **arguments)
        host.crash()
        host.restart()
    return hosts
