"""Makes the runs of the plain command with twins, and shortens one in which they differ."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, fields, replace
from functools import partial
from typing import Any, ClassVar

from conformance import raft
from conformance.against.probes import Probes
from conformance.against.twins import Difference, Obstacle, OldCode, Twins
from conformance.explaining.shorten import shorten
from conformance.making.cluster import Play, ScriptedCluster
from conformance.making.outcome import Failure, Outcome
from conformance.making.runs import Runs
from impl.host import Host, MultiPaxosHost, RaftHost
from impl.host.events import Deliver, Event, FinishWrite
from impl.raft.messages import Message
from impl.simulation.machines import Sessions
from impl.simulation.simulation import Simulation
from impl.simulation.workload import OBJECTS

_CANDIDATES = 5
"""So many of the shortest differing runs are kept, because a scripted one may not be repeatable."""


@dataclass(frozen=True)
class Example:
    """A run that ends with a difference."""

    difference: Difference
    play: Play
    length: int
    """The number of its events when it was found."""
    is_repeatable: bool = False


@dataclass
class Extent:
    """The largest figures of the runs. A mistake beyond them cannot show."""

    log: int = 0
    lag: int = 0
    """By how many entries the logs of a message's sender and receiver have differed."""

    def note(self, hosts: Mapping[int, Host], event: Event) -> None:
        """Look at the hosts after an event."""
        if type(event) is Deliver:
            own, other = _log_length(hosts[event.host]), _log_length(hosts[event.message.sender])
            self.lag = max(self.lag, abs(own - other))
        elif type(event) is FinishWrite:
            self.log = max(self.log, _log_length(hosts[event.host]))


@dataclass
class Behaviour:
    """The comparison of the old and the new code, so far."""

    old: OldCode
    probes: Sequence[Probes] = ()
    differing: int = 0
    """The number of runs with a difference."""
    obstacles: Counter[str] = field(default_factory=Counter)
    """The number of runs that were not compared to their end, for each reason."""
    extent: Extent = field(default_factory=Extent)
    examples: list[Example] = field(default_factory=list)
    """The shortest first."""

    def watching(self, runs: Runs) -> Runs:
        """The same runs, with twins."""
        given = {part.name: getattr(runs, part.name) for part in fields(runs)}
        given["cluster"] = _with_twins(runs.cluster, self)
        return _WatchedRuns(**given, behaviour=self, plain=runs.cluster)

    def shorten_example(self, runs: Runs) -> None:
        """Replace the examples by one short run. Ctrl-C ends the search early."""
        make = _with_twins(runs.cluster, _Search(self.old))
        make.hurried = True  # the search needs no checker
        for example in self.examples:
            play = replace(example.play, make=make)
            error, _ = play.replay()
            if isinstance(error, _Differs):
                found = shorten(Failure(error, play, example.length), runs)
                assert isinstance(found.error, _Differs), "the shorter run fails in the same way"
                self.examples = [Example(found.error.difference, found.play, example.length, True)]
                return

    def end_run(self, play: Callable[[], Play], reason: Difference | Obstacle) -> None:
        """A run cannot be compared any further."""
        if isinstance(reason, Obstacle):
            self.obstacles[reason.reason] += 1
            return
        self.differing += 1
        found = play()
        self.examples.append(Example(reason, found, len(found.moves)))
        self.examples.sort(key=lambda example: example.length)
        del self.examples[_CANDIDATES:]


@dataclass
class _Differs(Exception):
    """A difference, as the failure that the search for a shorter run needs."""

    difference: Difference


class _Search(Behaviour):
    """It counts nothing, and a difference ends its run."""

    def end_run(self, play: Callable[[], Play], reason: Difference | Obstacle) -> None:
        if isinstance(reason, Difference):
            raise _Differs(reason)


class _WithTwins(ScriptedCluster):
    behaviour: ClassVar[Behaviour]

    def __init__(self, nodes: int = 3, seed: int = 0, **settings: Any) -> None:
        super().__init__(nodes, seed, **settings)
        for probes in self.behaviour.probes:
            probes.begin_run(has_features=bool(self.optional_events()))
        end = partial(self.behaviour.end_run, self.play)
        self._twins = Twins(self.behaviour.old, self.hosts, self.play(), end)

    def _handle(self, event: Event) -> None:
        self._twins.follow(event, super()._handle)
        self.behaviour.extent.note(self.hosts, event)

    def limit(self, name: str, value: int) -> None:
        # A number within a function can be made small only in the function's own code.
        for probes in self.behaviour.probes:
            probes.remove()
        super().limit(name, value)
        self._twins.limit(name, value)
        for probes in self.behaviour.probes:
            probes.insert()


class _RaftWithTwins(_WithTwins, raft.RaftCluster):
    def begin_without_snapshot(self, n: int) -> None:
        with self._twins.without_snapshot():
            super().begin_without_snapshot(n)

    def _send_offer(self, message: Message) -> None:
        self._twins.offer(message)
        super()._send_offer(message)


def _with_twins(plain: type[ScriptedCluster], behaviour: Behaviour) -> type[ScriptedCluster]:
    bases = (_RaftWithTwins,) if plain is raft.RaftCluster else (_WithTwins, plain)
    # A run that is printed as Python imports its class from that module's package.
    return type(plain.__name__, bases, {"behaviour": behaviour, "__module__": plain.__module__})


@dataclass(frozen=True, kw_only=True)
class _WatchedRuns(Runs):
    behaviour: Behaviour
    plain: type[ScriptedCluster]

    def run(self, seed: int, nodes: int) -> Outcome:
        """A failing run loses its twins and probes, so it is shortened as in the plain command."""
        try:
            for probes in self.behaviour.probes:
                probes.insert()
            outcome = super().run(seed, nodes)
        finally:
            for probes in self.behaviour.probes:
                probes.remove()
        if outcome.failure is None:
            return outcome
        play = replace(outcome.failure.play, make=self.plain)
        return replace(outcome, failure=replace(outcome.failure, play=play))

    def watch(self, simulation: Simulation, play: Callable[[], Play]) -> None:
        """Give the hosts of the simulator twins, too."""
        behaviour, hosts, enter = self.behaviour, simulation.hosts, simulation.enter
        for probes in behaviour.probes:
            probes.begin_run(has_features=False)
        machine = partial(Sessions, OBJECTS[self.workload.object])
        twins = Twins(behaviour.old, hosts, play(), partial(behaviour.end_run, play), machine)

        def follow(host: Host, event: Event) -> list[Any]:
            sent = twins.follow(event, partial(enter, host))
            behaviour.extent.note(hosts, event)
            return sent

        simulation.enter = follow


def _log_length(host: Host) -> int:
    """On its disk, with compacted entries. Single-Decree Paxos has no log."""
    if isinstance(host, RaftHost):
        return host.disk.storage.last_index()
    return host.disk.storage.log.last_slot if isinstance(host, MultiPaxosHost) else 0
