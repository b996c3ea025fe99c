"""Seeded runs of an implementation, each checked until it ends or fails."""

from __future__ import annotations

import gc
import traceback
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass, field, replace
from functools import partial
from random import Random
from typing import Any, TypeAlias

from ionian.conformance.judges.checker import RefinementChecker
from ionian.conformance.judges.ending import World, bare_majority, draw_strain
from ionian.conformance.judges.violation import BrokenDuty
from ionian.conformance.scenarios.chaos import Chaos, Recorder, Situation
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.limits import limits_restored
from ionian.conformance.scenarios.outcome import Failure, Outcome
from ionian.conformance.scenarios.play import Play
from ionian.conformance.scenarios.quorums import draw_quorums
from ionian.conformance.scenarios.schedules import Guide, Player, Route
from ionian.conformance.scenarios.situations import settle
from ionian.conformance.scenarios.strains import strand_leaders
from ionian.conformance.scenarios.successions import IMPATIENT, Successions
from ionian.conformance.scenarios.two_clusters import two_clusters
from ionian.impl.host.events import Event
from ionian.impl.simulation.cluster import SimulatedCluster
from ionian.impl.simulation.nemesis import draw_faults
from ionian.impl.simulation.simulation import Simulation
from ionian.impl.simulation.workload import Workload
from ionian.spec.language import Protocol
from ionian.spec.language.errors import IonianError, shown_place

CHAOTIC_EVENTS = 2_000
SIMULATED_TIME = 1_000_000
"""Microseconds of virtual time."""
_SCENARIO_SEEDS = 2
"""The first seeds have the scenarios, too. By default, they have clusters of 3 and of 5 nodes."""
_REPEATED_SIZES = (2, 5, 7, 8)
"""By default, these early seeds have a size of cluster that an earlier one had."""
_BRIEF = 5
"""The number of brief runs of a seed."""
_BRIEF_EVENTS = 1_000
SCRIPTED, UNDECIDED = "scripted runs", "undecided"
"""Counted in `Outcome.covered`."""
GUIDED = "guided runs"
ROUTED = "runs from the explorer"
STRAINED = "runs with lasting faults"
_AFTER_A_ROUTE = 10
"""The number of random actions at the end of a route."""
_FEATURED = 12
"""The number of runs of a seed with optional features."""
_RIVALRIES = 25
"""The number of runs of a seed in which logs diverge. Under five nodes, they rarely can."""
_INTERRUPTIONS = 8
"""Those with interrupted changes of members. They are for small clusters, which need each node."""
_MORE_ACTIONS = {"silence": 1, "poll": 2}
"""Further actions of the longer ones (`schedules.Player`), and how often each is drawn."""

Scenario: TypeAlias = Callable[[Any], None]
"""A scripted run. Its argument is a new cluster."""
_own_settings: dict[Scenario, Mapping[str, Any]] = {}


def with_settings(**settings: Any) -> Callable[[Scenario], Scenario]:
    """Give a scenario these settings, and the defaults of Config for all others."""

    def note(scenario: Scenario) -> Scenario:
        _own_settings[scenario] = settings
        return scenario

    return note


@dataclass
class _NoStart(Exception):
    """A node has raised an error before the first event of a run."""

    failure: Failure


@dataclass(frozen=True)
class Runs:
    """An implementation, and how its runs are made.

    Attributes:
        cluster: The class of its clusters.
        spec: The spec that it must follow.
        draw_settings: Draws the settings of a run, as in the implementation's Config.
        scenarios: Scripted runs, by the number of nodes; part of seeds 0 and 1.
        scenario_settings: The settings of the scenarios.
        workload: What the clients of the simulator do.
        situations: Events that belong together. They happen in random runs, and in short runs of
            their own.
        weighted: Whether the implementation accepts other quorum systems than majorities.
        guided_runs: Has no effect. Programs for earlier releases give it.
        make_node: Of a user's Raft: `module:function` or `path/to/file.py:function`.
        routes: Behaviours of the spec that runs follow.
        beliefs: What the checker compares if the nodes show it.
        draw_features: Draws settings that turn optional features on, for a number of nodes.
        proof: The proof of the spec, by its name in `ionian prove`; empty if there is none.
        full_ends: In later seeds, one of so many situations ends with a full recovery.
        brief_runs: The number of brief runs of a seed.
        rivalry: Makes the events of a short run in which logs diverge.
        interruption: Makes those of one in which changes of members are interrupted.
        optional_checks: What is checked only if the nodes show it, with the words for its absence.
        clock_bound: The setting that says how wrong the clocks of leases may be.
        featured_runs: The number of runs of a seed with optional features. In half as many further
            ones, leaders follow each other quickly.
        strained_runs: The number of runs of a seed whose faults never end.
        has_lax_callers: Whether a third of the random runs have the setting `lax`.
        full_seeds: Of the later seeds, one of so many has the simulated and the brief runs.
    """

    cluster: type[ScriptedCluster]
    spec: type[Protocol]
    draw_settings: Callable[[Random], dict[str, Any]]
    scenarios: Mapping[int, tuple[Scenario, ...]]
    scenario_settings: Mapping[str, Any]
    workload: Workload = Workload()
    situations: Sequence[Situation] = ()
    weighted: bool = False
    guided_runs: int = 0
    make_node: str = ""
    routes: Sequence[Route] = ()
    beliefs: Sequence[str] = ()
    draw_features: Callable[[Random, int], dict[str, Any]] | None = None
    proof: str = ""
    full_ends: int = 2
    brief_runs: int = _BRIEF
    optional_checks: Mapping[str, str] = field(default_factory=dict)
    rivalry: Callable[[Any, Random], None] | None = None
    interruption: Callable[[Any, Random], None] | None = None
    clock_bound: str = "max_drift"
    featured_runs: int = _FEATURED
    strained_runs: int = 0
    has_lax_callers: bool = False
    full_seeds: int = 1

    @property
    def name(self) -> str:
        """The name of the implementation: its folder in `impl`, or what the user has named."""
        return self.make_node or self.cluster.protocol.replace("-", "_")

    @property
    def place(self) -> str:
        """Where the implementation is."""
        return self.make_node or f"impl/{self.name}"

    def surroundings(self) -> AbstractContextManager[None]:
        """The context in which runs are made and repeated."""
        return nullcontext()

    def refuse_unjudged(self, covered: Counter[str]) -> None:
        """After runs without a failure: raise IonianError if some were beyond the checker."""

    def run(self, seed: int, nodes: int) -> Outcome:
        """The runs of one seed, up to the first that fails."""
        total = Outcome(0, 0, runs=0)
        for planned in self.plan(seed, nodes):
            total += self.make(planned)
            # A finished run is a cycle of garbage, and is cheapest to free while it is young.
            gc.collect(0)
            if total.failure is not None:
                break
        return total

    def make(self, planned: Callable[[], Outcome]) -> Outcome:
        """One run of `plan`."""
        try:
            return planned()
        except _NoStart as stopped:
            return Outcome(0, 0, stopped.failure)

    def _start(self, nodes: int, seed: int, **settings: Any) -> ScriptedCluster:
        play = Play(self.cluster, nodes, seed, settings)
        try:
            return play.cluster()
        except IonianError:
            raise
        except Exception as error:
            _refuse_unreadable(error)
            raise _NoStart(Failure(error, play, 0)) from error

    def plan(self, seed: int, nodes: int) -> Iterator[Callable[[], Outcome]]:
        """The runs of a seed, not yet made. None depends on those before it."""

        def some(run: Callable[[int, int, int], Outcome], count: int) -> list[partial[Outcome]]:
            return [partial(run, number, seed, nodes) for number in range(count)]

        for happens in self.scenarios.get(nodes, ()) if seed < _SCENARIO_SEEDS else ():
            yield partial(self.scenario, happens, nodes)
        if not self.make_node:  # a user's Raft has no settings
            yield partial(self.beside_another_cluster, seed, nodes)
        if nodes > 1:
            yield from some(self.situation, len(self.situations))
        for number, route in enumerate(self.routes):
            if route.nodes <= nodes and (seed == 0 or (number + seed) % 7 == 0):
                yield partial(self.routed, number, seed, nodes)
        yield partial(self.chaos, seed, nodes)
        if nodes > 2:
            yield from some(self.strained, self.strained_runs)
        if self.rivalry is not None and nodes > 2:
            yield from some(self.rivalries, _RIVALRIES if nodes >= 5 else 2)
        if self.interruption is not None and 1 < nodes < 5:
            yield from some(self.interruptions, _INTERRUPTIONS)
        if self.draw_features is not None:
            yield from some(self.featured, self.featured_runs)
            if nodes > 2:
                yield from some(self.successions, self.featured_runs // 2)
        if seed > 9 and seed % self.full_seeds != 0:
            return
        if not self.make_node:  # the simulator runs only Ionian's own implementations
            yield partial(self.simulation, seed, nodes)
        # Brief runs end with one command. To let a cluster recover fully takes longer than the run,
        # so many of these reach more states of the spec.
        for number in range(self.brief_runs):
            name = f"brief run {number} of {seed}"
            yield partial(self._random_run, name, seed, nodes, _BRIEF_EVENTS, brief=True)

    def _settings(self, random: Random, nodes: int) -> dict[str, Any]:
        """Random settings of a run, with a quorum system if the implementation has a choice."""
        settings = self.draw_settings(random)
        quorums = draw_quorums(random, nodes) if self.weighted else None
        return settings if quorums is None else {**settings, "quorums": quorums}

    def _caller(self, name: str) -> dict[str, bool]:
        """The setting for the callers of the run with this name."""
        is_lax = self.has_lax_callers and Random(f"callers of {name}").random() < 1 / 3
        return {"lax": True} if is_lax else {}

    def cluster_for(self, scenario: Scenario, nodes: int) -> ScriptedCluster:
        """A new cluster with the settings of a scenario."""
        return self._start(nodes, 0, **_own_settings.get(scenario, self.scenario_settings))

    def scenario(self, happens: Scenario, nodes: int) -> Outcome:
        """A scripted run."""
        cluster = self.cluster_for(happens, nodes)
        outcome = self._followed(
            lambda: happens(cluster), cluster.checker, cluster.play, Counter([SCRIPTED])
        )
        if outcome.failure is not None and (
            isinstance(outcome.failure.error, BrokenDuty) or not cluster.moves
        ):
            return replace(outcome, failure=replace(outcome.failure, duty=happens))
        return outcome

    def beside_another_cluster(self, seed: int, nodes: int) -> Outcome:
        """A run while a second cluster with other settings works in the same process."""
        cluster = self._start(nodes, seed, **self.draw_settings(Random(f"two clusters {seed}")))
        outcome = self._followed(partial(two_clusters, cluster), cluster.checker, cluster.play)
        if outcome.failure is None:
            return outcome
        return replace(outcome, failure=replace(outcome.failure, duty=two_clusters))

    def situation(self, number: int, seed: int, nodes: int) -> Outcome:
        """A short run with one of the situations.

        Once each size of cluster has had them all, many end briefly.
        """
        brief = seed > 9 and (number + seed) % self.full_ends != 1
        brief |= seed in _REPEATED_SIZES and (number + seed) % 2 == 0
        name = f"situation {number} of {seed}"
        return self._random_run(name, seed, nodes, situation=self.situations[number], brief=brief)

    def chaos(self, seed: int, nodes: int, count: int = CHAOTIC_EVENTS) -> Outcome:
        """A run in which anything may happen at any time.

        At its end the faults stop, and the cluster must serve clients again.
        """
        return self._random_run(f"chaos {seed}", seed, nodes, count)

    def _random_run(
        self,
        name: str,
        seed: int,
        nodes: int,
        count: int = 0,
        *,
        situation: Situation | None = None,
        brief: bool = False,
    ) -> Outcome:
        """Run `count` random events, or a situation in a cluster at rest.

        Sometimes another situation comes first. The name seeds the choices.
        """
        random = Random(name)
        cluster = self._start(nodes, seed, **self._settings(random, nodes), **self._caller(name))
        chaos = Chaos(cluster, random, self.situations)

        def go() -> None:
            chaos.lower_limits()
            if situation is not None:
                settle(cluster)
                if random.random() < 0.5:
                    chaos.situation()
                chaos.situation(situation)
            for _ in range(count):
                chaos.event()
            chaos.happened[UNDECIDED] += not cluster.recover(
                bare_majority(random, cluster) if brief else None
            )

        return self._followed(go, cluster.checker, cluster.play, chaos.happened)

    def guided(
        self,
        guide: Guide,
        nodes: int,
        world: Callable[[Random, ScriptedCluster], World] | None = None,
    ) -> Outcome:
        """The run of a guide's next schedule, for programs of 0.3.0."""
        schedule, covered = guide.draw(), Counter([GUIDED])
        c = self._start(nodes, schedule.seed, **self._settings(Random(schedule.seed), nodes))

        def go() -> None:
            player, states = Player(c), []
            for action in schedule:
                player.play(action)
                states.append(tuple(sorted((c.role(n), n in c.writing) for n in c.hosts)))
            guide.learn(schedule, states)
            if world is not None:
                covered[UNDECIDED] += not c.recover(world(Random(len(c.moves)), c))

        return self._followed(go, c.checker, c.play, covered)

    def featured(self, number: int, seed: int, nodes: int) -> Outcome:
        """A run with optional features, in which large actions and single events take turns."""
        assert self.draw_features is not None, "the implementation has optional features"
        random = Random(f"features {number} of {seed}")
        settings = self._settings(random, nodes) | self.draw_features(random, nodes)
        settings |= self._caller(f"features {number} of {seed}")
        cluster = self._start(nodes, random.randrange(1000), **settings)
        chaos = Chaos(cluster, random, self.situations)
        guide = Guide(self.cluster, nodes, random, cluster.optional_events() | _MORE_ACTIONS)

        def go() -> None:
            chaos.lower_limits()
            settle(cluster)
            player = Player(cluster)
            between = random.choice([0, 0, 5, 20])
            for action in guide.draw():
                if random.random() < 0.3:
                    player.try_next_stage(action, random)
                player.play(action)
                for _ in range(between):
                    chaos.event()
            world = bare_majority(random, cluster) if number else None
            chaos.happened[UNDECIDED] += not cluster.recover(world)

        return self._followed(go, cluster.checker, cluster.play, chaos.happened)

    def successions(self, number: int, seed: int, nodes: int) -> Outcome:
        """A short run with optional features, in which each leader leaves unfinished work."""
        assert self.draw_features is not None, "the implementation has optional features"
        random = Random(f"successions {number} of {seed}")
        settings = self._settings(random, nodes) | IMPATIENT
        settings |= self.draw_features(random, nodes)
        if "spares" in settings:  # the first voters must be able to lose their leader
            settings["spares"] = min(settings["spares"], nodes - 3)
        settings |= self._caller(f"successions {number} of {seed}")
        cluster = self._start(nodes, random.randrange(1000), **settings)
        return self._followed(Successions(cluster, random).play, cluster.checker, cluster.play)

    def strained(self, number: int, seed: int, nodes: int) -> Outcome:
        """A run with the default defences, in which all but a quorum stays broken."""
        name = f"strain {number} of {seed}"
        random = Random(name)
        if self.draw_features is None:
            settings = self._settings(random, nodes)
        else:
            settings = IMPATIENT | self._caller(name)
            settings |= self.draw_features(random, nodes) if number % 3 != 2 else {}
        if "spares" in settings:  # the first voters must be able to lose one
            settings["spares"] = random.randint(nodes > 3, nodes - 3)
        cluster = self._start(nodes, random.randrange(1000), **settings)
        covered = Counter([STRAINED])

        def go() -> None:
            strand_leaders(cluster, random)
            world = draw_strain(random, cluster)
            if number % 2 == 1:  # most hard starts show in the first command, which is cheap
                world = replace(world, brief=True, same_members=True)
            covered[UNDECIDED] += not cluster.recover(world)

        return self._followed(go, cluster.checker, cluster.play, covered)

    def rivalries(self, number: int, seed: int, nodes: int) -> Outcome:
        """A short run in which leaders replace each other's entries, while one disk is slow."""
        rivalry = self.rivalry
        assert rivalry is not None, "the implementation has such runs"
        random = Random(f"rivalry {number} of {seed}")
        settings = self._settings(random, nodes) | IMPATIENT
        if random.random() < 0.7:  # bursts and quick elections need the defaults, and no defences
            settings = {**self.scenario_settings}
        settings |= self._caller(f"rivalry {number} of {seed}")
        cluster = self._start(nodes, random.randrange(1000), **settings)

        def go() -> None:
            Chaos(cluster, random).lower_limits()
            rivalry(cluster, random)

        return self._followed(go, cluster.checker, cluster.play)

    def interruptions(self, number: int, seed: int, nodes: int) -> Outcome:
        """A short run in which nodes crash within changes of members."""
        assert self.interruption is not None, "the implementation has such runs"
        random = Random(f"interruption {number} of {seed}")
        settings = self._settings(random, nodes) | IMPATIENT | {"spares": random.randrange(nodes)}
        cluster = self._start(nodes, random.randrange(1000), **settings)
        go = partial(self.interruption, cluster, random)
        return self._followed(go, cluster.checker, cluster.play)

    def routed(self, number: int, seed: int, nodes: int) -> Outcome:
        """A run that follows one of the routes, and goes on with random actions."""
        route = self.routes[number]
        random = Random(f"route {number} of {seed}")
        cluster = self._start(nodes, seed, **{**self._settings(random, nodes), **route.settings})
        covered = Counter([ROUTED])

        def go() -> None:
            route.follow(cluster, random)
            player = Player(cluster)
            guide = Guide(self.cluster, nodes, random, cluster.optional_events())
            for action in guide.draw()[:_AFTER_A_ROUTE]:
                player.play(action)
            covered[UNDECIDED] += not cluster.recover(bare_majority(random, cluster))

        return self._followed(go, cluster.checker, cluster.play, covered)

    def simulation(self, seed: int, nodes: int) -> Outcome:
        """A run of the simulator, with faults and clients."""
        settings = self._settings(Random(f"settings of {seed}"), nodes)
        cluster = SimulatedCluster(self.cluster.protocol, nodes, settings)

        def observe(event: Event) -> None:
            recorder(event)

        simulation = Simulation(
            cluster,
            self.workload,
            draw_faults(seed, cluster.ids, SIMULATED_TIME),
            seed=seed,
            observer=observe,
        )
        recorder = Recorder(self.cluster.checker_class(simulation.hosts), simulation.hosts.values())
        simulation.strict = True

        def go() -> None:
            with recorder.noting_errors():
                simulation.run(SIMULATED_TIME)

        def play() -> Play:
            return Play(self.cluster, nodes, seed, settings, recorder.moves())

        self.watch(simulation, play)
        return self._followed(go, recorder.checker, play)

    def watch(self, simulation: Simulation, play: Callable[[], Play]) -> None:
        """Let a subclass observe a run of the simulator, before it begins.

        Such a run has no ScriptedCluster that the subclass could extend.
        """

    @staticmethod
    def _followed(
        go: Callable[[], None],
        checker: RefinementChecker,
        play: Callable[[], Play],
        covered: Counter[str] | None = None,
    ) -> Outcome:
        failure = None
        try:
            with limits_restored():
                go()
        except IonianError:
            raise  # the checker cannot judge this implementation
        except Exception as error:  # whatever it is, it is what was looked for
            _refuse_unreadable(error)
            failed = play()
            failure = Failure(error, failed, len(failed.moves))
        steps = Counter(checker.run.actions)
        return Outcome(
            checker.events,
            steps.total(),
            failure,
            covered=steps + Counter(checker.covered()) + (covered or Counter()),
        )


def _refuse_unreadable(error: Exception) -> None:
    """Raise IonianError if the checker itself has missed an attribute of a node.

    Such an error does not show that the implementation is wrong.
    """
    frame = traceback.extract_tb(error.__traceback__)[-1]
    place = shown_place(frame.filename, frame.lineno or 0)
    if (
        isinstance(error, AttributeError)
        and error.obj is not None
        and place.startswith("conformance/")
    ):
        raise IonianError(
            f"{type(error.obj).__name__} has no attribute `{error.name}`, which {place} reads. "
            "Restore it, or change that line"
        ) from error
