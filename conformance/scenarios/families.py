"""The families of runs. Each is a method whose arguments determine the run."""

from collections import Counter
from collections.abc import Hashable
from copy import deepcopy
from dataclasses import dataclass, replace
from functools import partial
from random import Random
from typing import Any

from ionian.conformance.oracles.violation import ContractViolation
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.draws import Draws
from ionian.conformance.scenarios.execution import SCRIPTED, Scenario, execute
from ionian.conformance.scenarios.extras import settings as extra_settings
from ionian.conformance.scenarios.extras.calls import extra_calls
from ionian.conformance.scenarios.extras.settings import Bounds
from ionian.conformance.scenarios.log_driver import drive_log
from ionian.conformance.scenarios.outcome import Outcome
from ionian.conformance.scenarios.random_runs.actions import Player
from ionian.conformance.scenarios.random_runs.ballots import InterruptedBallots
from ionian.conformance.scenarios.random_runs.focuses import ANY, ROOMY, WITH_IDS, WITH_ROLES
from ionian.conformance.scenarios.random_runs.generator import (
    Focus,
    LivenessCheck,
    Schedule,
    abstract_state,
)
from ionian.conformance.scenarios.random_runs.ids import draw_ids, unfinished_ballots
from ionian.conformance.scenarios.random_runs.roles import with_roles
from ionian.conformance.scenarios.replay import Play
from ionian.conformance.scenarios.scenario_settings import own_settings
from ionian.conformance.scenarios.two_clusters import two_clusters
from ionian.impl.options import draw_tested, options_of
from ionian.impl.simulation.cluster import CONFIGS, FORWARDING, with_fixed

UNDECIDED = "undecided"
"""Counted in `Outcome.covered`."""
WITHOUT_DEMANDS = "scripted runs with other settings"
OFF_COURSE = "scripted runs that broke a promise"
MODEL_BASED = "model-based runs"
WITH_OUTAGE = "runs with permanent faults"
_LONGEST_PREFIX = 600
"""A state that takes more events is too expensive to return to."""


@dataclass(frozen=True)
class Families(Draws):
    """A system under test, which can make a single run of each family."""

    def cluster_for(self, scenario: Scenario, nodes: int) -> ScriptedCluster:
        """A new cluster with the settings of a scenario."""
        settings = own_settings.get(scenario, self.scenario_settings)
        return self._start(nodes, 0, {**settings}).cluster()

    def _start(self, nodes: int, seed: int, settings: dict[str, Any]) -> Play:
        return Play(self.cluster, nodes, seed, settings, waived=self.waived, variant=self.variant)

    def scenario(self, happens: Scenario, nodes: int, **neutral: Any) -> Outcome:
        """A scripted run. Its own demands hold only for the settings that it was written for.

        The `neutral` settings change no event.
        """
        own = own_settings.get(happens, self.scenario_settings)
        settings = with_fixed(self.cluster.protocol, own, self.fixed)
        start = self._start(nodes, 0, settings | neutral)
        options = options_of(CONFIGS[self.cluster.protocol]) if self.fixed else {}
        usual = {name: option.default for name, option in options.items()} | FORWARDING | {**own}
        if all(usual[name] == value for name, value in self.fixed.items()):
            outcome = execute(start, happens, Counter([SCRIPTED]), needs_scenario=ContractViolation)
            outcome.covered.update([OFF_COURSE] if outcome.broken else [])
            return outcome

        def without_demands(cluster: ScriptedCluster) -> None:
            cluster.follows_script = False
            happens(cluster)

        return execute(start, without_demands, Counter([SCRIPTED, WITHOUT_DEMANDS]))

    def with_copies(self, happens: Scenario, nodes: int) -> Outcome:
        """A scripted run in which equal terms are different objects."""
        terms = extra_settings.large_terms(self.cluster.protocol)
        return self.scenario(happens, nodes, encoded=True, **terms)

    def beside_another_cluster(self, seed: int, nodes: int, extras: str = "") -> Outcome:
        """A run while a second cluster with other settings works in the same process."""
        random = Random(f"two clusters {seed}")
        settings = self.draw_settings(random)
        if self.draw_features is not None and seed % 4 != 2:
            settings |= self.draw_features(random, 1) | self.draw_features(random, 1)
        settings = self._with_extras(self._completed(random, settings), nodes, extras)
        start = self._start(nodes, seed, settings)
        return execute(start, two_clusters, Counter(), needs_scenario=Exception)

    def disturbed(self, happens: Scenario, seed: int, nodes: int, extras: str = "") -> Outcome:
        """A run of `recovery/`, with the sizes and rates of a seed."""
        settings = self._with_extras(own_settings[happens], nodes, extras, Bounds.BACKLOG)
        start = self._start(nodes, seed, settings)
        return execute(start, happens, Counter(), needs_scenario=Exception)

    def routed(self, number: int, seed: int, nodes: int, extras: str = "") -> Outcome:
        """A run that follows one of the routes, and continues with random actions."""
        route, random = self.routes[number], Random(f"route {number} of {seed}")
        settings = {**self._settings(random, nodes), **route.settings}
        start = Schedule(nodes, seed, self._completed(random, settings))
        schedule = self._continued(random, start, LivenessCheck.BARE_MAJORITY)
        follow = partial(route.follow, random=random)
        outcome = self.generated(schedule, follow, extras, starts_at_zero=True)
        return outcome + Outcome(0, 0, runs=0, covered=Counter([MODEL_BASED]))

    def after_one_way_losses(self, number: int, seed: int, nodes: int, extras: str = "") -> Outcome:
        """A run that begins with `one_way_losses`. Then all nodes must apply a command."""
        losses, random = self.one_way_losses, Random(f"one-way losses {number} of {seed}")
        assert losses is not None, "the plan has such runs"
        schedule = replace(self.draw_start(random, nodes, ROOMY), ending=LivenessCheck.ALL_NODES)
        return self.generated(schedule, lambda cluster: losses(cluster, random), extras)

    def with_pending_work(self, number: int, seed: int, nodes: int, extras: str = "") -> Outcome:
        """A run of `random_runs/pending_work.py`. Some end with a brief check of liveness."""
        random = Random(f"pending work {number} of {seed}")
        focus = Focus("propose", 1, features=0.5, settings=self.pending_work.draw_settings)
        start = self.draw_start(random, nodes, focus)
        if start.settings.get("spares"):  # a quorum must be possible without any one voter
            start = replace(start, settings={**start.settings, "spares": int(nodes > 3)})
        ending = random.choice([LivenessCheck.ALL_NODES, LivenessCheck.NONE])
        schedule = replace(start, ending=ending)
        return self.generated(schedule, lambda c: self.pending_work(c, random).play(), extras)

    def with_operator_calls(self, seed: int, nodes: int, extras: str = "") -> Outcome:
        """A run that begins with `operator_calls`. Then all nodes must apply a command."""
        calls, random = self.operator_calls, Random(f"operator calls of {seed}")
        assert calls is not None, "the plan has such runs"
        start = self.draw_start(random, nodes, ANY._replace(features=0.5))
        options = draw_tested(random, CONFIGS[self.cluster.protocol], "operators")
        settings = with_fixed(self.cluster.protocol, {**start.settings, **options}, self.fixed)
        schedule = replace(start, settings=settings, ending=LivenessCheck.ALL_NODES)
        return self.generated(schedule, lambda cluster: calls(cluster, random), extras)

    def log_alone(self, seed: int) -> Outcome:
        """A run of `log_driver.py`."""
        driver = self.log_driver
        assert driver is not None, "the plan has such runs"

        def settings(random: Random) -> dict[str, Any]:
            return self._completed(random, driver.settings_from(self.draw_settings(random), random))

        def with_extras(random: Random) -> dict[str, Any]:
            protocol = self.cluster.protocol
            drawn = self.draw_settings(random) | extra_settings.draw_options(random, protocol, {})
            drawn |= extra_settings.draw_storage(random, protocol)
            return self._completed(random, driver.settings_from(drawn, random))

        return drive_log(driver, seed, settings, self.waived, with_extras)

    def with_any_ids(self, number: int, seed: int, nodes: int, extras: str = "") -> Outcome:
        """A random run whose nodes have ids from the whole allowed range."""
        random = Random(f"ids {number} of {seed}")
        schedule = self.draw(random, WITH_IDS, nodes)
        if "quorums" in schedule.settings:  # such a system names the nodes 1, 2 and so on
            return self.generated(schedule, extras=extras)
        ids = draw_ids(random, self.cluster.protocol, nodes)
        schedule = replace(schedule, settings={**schedule.settings, "ids": ids})
        if self.cluster.has_roles:
            return self.generated(schedule, extras=extras)
        return self.generated(schedule, lambda c: unfinished_ballots(c, random), extras)

    def with_any_roles(self, number: int, seed: int, nodes: int, extras: str = "") -> Outcome:
        """A run of Single-Decree Paxos with random roles, which begins with interrupted ballots."""
        random = Random(f"roles {number} of {seed}")
        schedule = self.draw(random, WITH_ROLES, nodes)
        settings = {**schedule.settings}
        if "quorums" not in settings and random.random() < 0.2:
            settings["ids"] = draw_ids(random, self.cluster.protocol, nodes)
        if not self.variant:  # its mapping may keep a proposer's state at the node's acceptor
            settings = with_roles(random, settings, settings.get("ids", range(1, nodes + 1)))
        schedule = replace(schedule, settings=settings)
        return self.generated(schedule, lambda c: InterruptedBallots(c, random).play(), extras)

    def generated(
        self,
        schedule: Schedule,
        prologue: Scenario = lambda _: None,
        extras: str = "",
        *,
        starts_at_zero: bool = False,
    ) -> Outcome:
        """The run of a schedule. Its coverage pairs steps of the spec with abstract states."""
        is_timed = schedule.ending.is_outage or schedule.ending is LivenessCheck.STEADY_LOAD
        bounds = Bounds.REQUESTS if is_timed else Bounds.ANY
        extended = self._with_extras(schedule.settings, schedule.nodes, extras, bounds)
        schedule = replace(schedule, settings=extended)
        data = self._data_of(schedule, starts_at_zero)
        settings = deepcopy(extended) | {name: data[name] for name in data if name not in extended}
        start = self._start(schedule.nodes, schedule.seed, settings)
        covered = Counter({WITH_OUTAGE: int(schedule.ending.is_outage)})
        states: dict[Hashable, Schedule] = {}

        def go(cluster: ScriptedCluster) -> None:
            player, spec = Player(cluster, self.actions, schedule.seed), cluster.checker.run
            player.chaos.happened = covered
            with extra_calls(cluster):
                prologue(cluster)
                for played, action in enumerate(schedule.actions, 1):
                    before = spec.length
                    player.play(action)
                    if spec.length > before and cluster.calls + cluster.requests < _LONGEST_PREFIX:
                        prefix = replace(schedule, actions=schedule.actions[:played])
                        states.setdefault((spec.actions[-1], abstract_state(cluster)), prefix)
            covered[UNDECIDED] += not schedule.ending.check(cluster, player.random)

        return replace(execute(start, go, covered), states=states)
