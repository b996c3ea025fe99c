"""A recorded run: repeats its calls, describes their effects, and prints them as Python."""

from bisect import bisect_left
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any

from ionian.conformance.oracles.describe import comment_on_event, describe_event, describe_message
from ionian.conformance.oracles.driven_cluster import Move
from ionian.conformance.oracles.liveness import Stuck, World
from ionian.conformance.oracles.promises import time_bounds_of
from ionian.conformance.scenarios.limits import equal_limits, limits_restored
from ionian.impl.host import events
from ionian.model_check.shared.running.trace import Trace

if TYPE_CHECKING:
    from ionian.conformance.scenarios.cluster import ScriptedCluster


_WAITS = ("recover", "demand_election")
_OF_CLOCKS = ("pause", "drift", "skew", "start_clock")
_WIDEST = 28
"""Comments start after this many characters of a call, in one column."""


@dataclass
class Play:
    """A run that can be repeated.

    Attributes:
        make: The class of the cluster.
        nodes: The number of nodes.
        seed: Seeds the nodes' random choices.
        settings: Options of the implementation's Config.
        moves: The method calls.
        waived: The names of the promises that the nodes may break.
        variant: The file of a variant of the spec; empty for the shipped spec.
    """

    make: type[ScriptedCluster]
    nodes: int
    seed: int
    settings: dict[str, Any]
    moves: list[Move] = field(default_factory=list)
    waived: tuple[str, ...] = ()
    variant: str = ""

    @property
    def ids(self) -> tuple[int, ...]:
        """The ids of the nodes."""
        return tuple(self.settings.get("ids", range(1, self.nodes + 1)))

    @property
    def limits(self) -> list[tuple[str, int]]:
        """The constants that the run makes small, with their values. Equal ones share an item."""
        lowered = [move[1:] for move in self.moves if move[0] == "limit"]
        package = self.make.package()
        return [("=".join(equal_limits(package, name)), value) for name, value in lowered]

    def cluster(self) -> ScriptedCluster:
        """A new cluster, before the first call."""
        cluster = self.make(self.nodes, self.seed, **self._keywords())
        cluster.is_replayable = True
        return cluster

    def _keywords(self) -> dict[str, Any]:
        given = {"waive": self.waived, "variant": self.variant}
        return self.settings | {name: value for name, value in given.items() if value}

    def with_time_bounds(self) -> Play:
        """The same run, but a stuck cluster fails at the first bound, without a long wait."""
        bounds = time_bounds_of(self.make.protocol)
        return replace(self, waived=tuple(name for name in self.waived if name not in bounds))

    @limits_restored()
    def replay(self) -> tuple[Exception | None, list[Move]]:
        """Repeat the run.

        Returns the failure, if there is one, and the calls up to there that had an effect.
        """
        cluster = self.cluster()
        try:
            cluster.call(self.moves)
        except Exception as error:
            return error, cluster.moves
        return None, cluster.moves

    def decisive(self) -> int | None:
        """For a stuck cluster: the index of the event after which it could not recover any more.

        None if a new cluster is stuck, too.
        """
        *before, recover = self.moves

        def recovers(count: int) -> bool:
            with self.make.hurrying():
                error, _ = replace(
                    self.with_time_bounds(), moves=[*before[:count], recover]
                ).replay()
                return not isinstance(error, Stuck)

        # Go back in growing steps to a moment at which the cluster recovers, then search between.
        stuck, step = len(before), 1
        while not recovers(good := max(0, stuck - step)):
            if good == 0:
                return None
            stuck, step = good, 2 * step
        return good + bisect_left(range(good + 1, stuck), True, key=lambda n: not recovers(n))

    @limits_restored()
    def behaviour(self, most: int) -> Trace:
        """The last steps of the spec that this run follows, at most this many.

        Their `lines` are the numbers of the calls, starting at 1.
        """
        cluster, lines = self.cluster(), list[int]()
        for line, (name, *arguments) in enumerate(self.moves, start=1):
            with suppress(Exception):  # the expected failure
                getattr(cluster, name)(*arguments)
            length = cluster.checker.run.length
            lines[length:] = [line] * (length - len(lines))
        found: Trace = cluster.checker.run.behaviour(most)
        return replace(found, lines=tuple(lines[-most:]))

    def as_code(self, scenario: Callable[..., None] | None = None) -> str:
        """The run as Python, with the effect of each call as a comment.

        For a scripted run, one call of `scenario` replaces the individual calls.
        """
        package = self.make.__module__.rpartition(".")[0]
        given = {"nodes": self.nodes, "seed": self.seed, **self._keywords()}
        arguments = ", ".join(f"{name}={value!r}" for name, value in given.items())
        calls = [as_call(move) for move in self.moves]
        width = min(_WIDEST, max(map(len, calls), default=0))
        comments = [effect.comment() for effect in self.effects()]
        lines = [
            f"{call:<{width}}  # {comment}" if comment else call
            for call, comment in zip(calls, comments, strict=True)
        ]
        imports = [f"from {package} import {self.make.__name__}"]
        if any(isinstance(argument, World) for move in self.moves for argument in move):
            imports.insert(0, "from ionian.conformance.oracles.liveness import World")
        if "quorums" in self.settings:
            imports.append("from ionian.impl.paxos import explicit, weighted")
        if scenario is not None:
            imports.append(f"from {scenario.__module__} import {scenario.__name__}")
            lines = [f"{scenario.__name__}(c)"]
        return "\n".join([*imports, "", f"c = {self.make.__name__}({arguments})", *lines])

    @limits_restored()
    def effects(self) -> list[Effect]:
        """The effect of each call."""
        if not self.moves:
            return []  # the nodes may not even start
        cluster = self.cluster()
        checker, found = cluster.checker, list[Effect]()

        def observe(event: events.Event) -> None:
            effect.event, effect.number = event, effect.number + 1
            checker(event)

        def attempted(event: events.Event, error: Exception) -> None:
            if not isinstance(error, cluster.refusals):
                effect.attempted = event

        cluster.checker = observe
        for host in cluster.hosts.values():
            host.on_failure = attempted
        for move in self.moves:
            name, *arguments = move
            before = {n: cluster.role(n) for n in cluster.hosts}
            effect = Effect(move, found[-1].number if found else 0)
            found.append(effect)
            cluster.description = ""
            with suppress(Exception):  # the expected failure
                effect.message = cluster.message_of(move)
                if name not in _WAITS:  # it is the last call, and would take long
                    getattr(cluster, name)(*arguments)
            effect.description = cluster.description
            effect.roles = [
                f"n{n} becomes {role}"
                for n in cluster.hosts
                if (role := cluster.role(n)) not in ("", before[n]) and name != "restart"
            ]
        return found


@dataclass
class Effect:
    """The effect of a method call.

    Attributes:
        move: The call.
        number: Which event of the run it causes, starting at 1; that of the event before where it
            causes none.
        event: The event, as far as it got before a failure.
        message: What is delivered or lost.
        roles: The nodes whose role changes.
        attempted: The event, if the node raised an error in it.
        description: The call in words, if its event does not describe it.
    """

    move: Move
    number: int
    event: events.Event | None = None
    message: Any = None
    roles: list[str] = field(default_factory=list)
    attempted: events.Event | None = None
    description: str = field(default="", kw_only=True)

    def comment(self) -> str:
        """What the call itself does not show."""
        if self.message is not None:
            return "; ".join([describe_message(self.message), *self.roles])
        comment = self.description or ("" if self.event is None else comment_on_event(self.event))
        return "; ".join([*([comment] if comment else []), *self.roles])

    def is_minor(self) -> bool:
        """Whether a short description of the run can leave it out."""
        if self.description:
            return False
        if self.event is None:  # a message is lost, or a command refused
            return bool(self.move[0] not in (*_WAITS, *_OF_CLOCKS, "configure"))
        return isinstance(self.event, events.BeginWrite) and not self.event.messages

    def __str__(self) -> str:
        match self.move:
            case "recover", world:
                return f"the faults end, and clients send requests; {world}".removesuffix("; ")
            case "demand_election", n:
                return f"n{n} keeps ticking, and no message reaches it"
            case "pause", ticks:
                return f"{ticks:g} ticks of real time pass, but no timer fires"
            case "drift", n, is_fast:
                return f"the clock of n{n} runs {'fast' if is_fast else 'slow'}"
            case "skew", n, is_ahead:
                return f"the clock of n{n} is {'ahead' if is_ahead else 'behind'}"
            case "start_clock", n, ticks:
                return f"the clock of n{n} starts at {ticks:,.0f} ticks"
            case "configure", n, option, value:
                return f"n{n} gets {option}={value!r}"
            case "lose", _, receiver, *_:
                return f"{describe_message(self.message, short=True)} to n{receiver} is lost"
        happened = self.event or self.attempted
        what = as_call(self.move) if happened is None else describe_event(happened, short=True)
        return "; ".join([self.description or what, *self.roles])


def as_call(move: Move) -> str:
    """A move as Python."""
    name, *arguments = move
    return f"c.{name}({', '.join(map(repr, arguments))})"
