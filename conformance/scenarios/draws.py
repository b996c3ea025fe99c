"""Draws the settings, the data and the actions of a random run."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import cached_property, partial
from random import Random
from typing import Any

from ionian.conformance.scenarios.cluster import ROLES
from ionian.conformance.scenarios.extras import settings as extra_settings
from ionian.conformance.scenarios.extras.settings import Bounds
from ionian.conformance.scenarios.option_values import with_feature_options
from ionian.conformance.scenarios.random_runs.actions import ACTIONS, ActionKind, situation_kind
from ionian.conformance.scenarios.random_runs.focuses import ANY, LOADED, few_spares
from ionian.conformance.scenarios.random_runs.generator import (
    SHORT_TIMEOUTS,
    Focus,
    LivenessCheck,
    Schedule,
    draw_action,
    draw_focused,
    draw_kinds,
    weights_of,
)
from ionian.conformance.scenarios.random_runs.quorums import draw_quorums, draw_sizes
from ionian.conformance.scenarios.run_data.draw import draw_data
from ionian.conformance.scenarios.system import System
from ionian.impl.simulation.cluster import with_fixed

_CONTINUATION = 10
"""The number of actions after a rare state, or after a route."""


@dataclass(frozen=True)
class Draws(System):
    """A system under test, and what can be drawn for its runs."""

    @cached_property
    def actions(self) -> dict[str, ActionKind]:
        """The table of actions, with the rows of this implementation."""
        table = ACTIONS | {happens.__name__: situation_kind(happens) for happens in self.situations}
        if diverge := self.diverge_logs:
            table["diverge_logs"] = ActionKind(lambda p: diverge(p.c, p.random), fewest_nodes=3)
        if interrupt := self.interruption:
            kind = ActionKind(lambda p: interrupt(p.c, p.random), 0, "reconfigure", fewest_nodes=2)
            table["interrupt_changes"] = kind
        if overlap := self.overlap:
            table["overlap"] = ActionKind(lambda p: overlap(p.c, p.random), 0.2, fewest_nodes=2)
        return table

    def focuses(self, nodes: int) -> list[Focus]:
        """How a seed divides its random runs among the kinds of action."""

        def short_timeouts(random: Random, drawn: dict[str, Any]) -> dict[str, Any]:
            # Permanent faults are only survivable with the defaults, such as CheckQuorum.
            return random.choice([{}, {}, drawn]) | SHORT_TIMEOUTS if self.draw_features else drawn

        def undefended(random: Random, drawn: dict[str, Any]) -> dict[str, Any]:
            if not self.cluster.has_roles:
                return drawn
            return {**self.scenario_settings} if random.random() < 0.7 else drawn | SHORT_TIMEOUTS

        def small_batches(random: Random, drawn: dict[str, Any]) -> dict[str, Any]:
            # A log mixes the work of several leaders if each entry has a message of its own.
            return undefended(random, drawn) | {"max_batch_bytes": random.choice([1, 1, 1000])}

        def with_spares(random: Random, drawn: dict[str, Any]) -> dict[str, Any]:
            return drawn | SHORT_TIMEOUTS | {"spares": random.randrange(nodes)}

        def roomy(random: Random, _: dict[str, Any]) -> dict[str, Any]:
            # Only the default limits leave room for steady writes.
            return SHORT_TIMEOUTS | ({"spares": 1} if self.interruption else {})

        brief = (LivenessCheck.BARE_MAJORITY, LivenessCheck.ALL_NODES)
        mostly_brief = (LivenessCheck.FULL, *brief * self.full_ends)
        faulty = (LivenessCheck.BARE_MAJORITY, LivenessCheck.OUTAGE, LivenessCheck.NONE)
        outages = (LivenessCheck.OUTAGE,) * 3 + (LivenessCheck.FULL_OUTAGE,)
        steady = (LivenessCheck.STEADY_WRITES,)
        mixed = self.featured_runs if self.draw_features else 0
        short = partial(Focus, others=(0, 0, 0, 1), endings=(LivenessCheck.NONE,))
        situation = partial(Focus, runs=1 if self.make_node else 0.5, endings=mostly_brief, boost=2)
        # Further faults could depose the leader, and so undo the harm of a situation.
        undisturbed = partial(Focus, others=(0,), endings=(LivenessCheck.ALL_NODES,), features=0)
        leaders = partial(short, "change_leader", features=0.7, settings=short_timeouts)
        changing = partial(short, features=0, settings=with_spares)
        cold = partial(short, features=0, settings=undefended, stabilized=0)
        found = [
            *(situation(happens.__name__) for happens in self.situations),
            *(undisturbed(happens.__name__, 0.1, boost=10) for happens in self.situations),
            short("reboot", 0.5, (4,), boost=10),
            short("repeat_exchange", 0 if self.make_node else 1, (5,), boost=3),
            changing("next_stage", mixed / 2 if self.interruption else 0, (3,), endings=faulty),
            Focus("many_events", self.brief_runs, (5, 10), (0, 2), mostly_brief, stabilized=0.3),
            Focus("propose", mixed, others=(20, 50), endings=faulty, features=0.85, boost=2),
            leaders(self.outage_runs, (0, 1, 2, 2, 3), endings=outages),
            leaders(0.8 * mixed, (5,), features=1),
            cold("change_leader", self.undefended_runs, (8,), settings=small_batches, boost=3),
            cold("split_vote", 0 if self.make_node else 3, boost=10),
            changing("propose", 0.2 if mixed else 0, endings=steady, settings=roomy, boost=8),
            LOADED._replace(runs=self.loaded_runs),
            short("overlap", 3, (3,), features=0.3, settings=partial(few_spares, nodes), boost=2),
            cold("diverge_logs", 25 if nodes >= 5 else 2, boost=3),  # it rarely works with fewer
            changing("interrupt_changes", 6 if nodes < 5 else 0),
        ]
        possible = [name for name, kind in self.actions.items() if kind.fewest_nodes <= nodes]
        return [focus for focus in found if focus.kind in possible]

    def draw(self, random: Random, focus: Focus, nodes: int) -> Schedule:
        """A new schedule."""
        start = self.draw_start(random, nodes, focus)
        return draw_focused(random, focus, weights_of(self.actions, self.cluster, start), start)

    def draw_start(self, random: Random, nodes: int, focus: Focus = ANY) -> Schedule:
        """A schedule with random settings and no actions."""
        settings = focus.settings(random, self._settings(random, nodes))
        if self.draw_features is not None and random.random() < focus.features:
            # The first voters must be enough for the action.
            settings |= self.draw_features(
                random, nodes + 1 - self.actions[focus.kind].fewest_nodes
            )
        settings = self._completed(random, settings)
        seed = random.randrange(1000)
        if self._has_logging and seed % 2:
            settings |= {"logged": True}
        return Schedule(nodes, seed, self._with_sizes(settings, nodes, seed) | self._caller(random))

    def _with_sizes(self, settings: dict[str, Any], nodes: int, seed: int) -> dict[str, Any]:
        """Some runs have a quorum size for each phase."""
        if not self.has_sizes or "phase_1_quorum" in self.undrawn or "quorums" in settings:
            return settings
        return settings | draw_sizes(Random(f"sizes of {seed}"), nodes)

    def _continued(self, random: Random, start: Schedule, ending: LivenessCheck) -> Schedule:
        kinds = draw_kinds(random, weights_of(self.actions, self.cluster, start), _CONTINUATION)
        more = [draw_action(random, kind, start.nodes) for kind in kinds]
        return replace(start, actions=(*start.actions, *more), ending=ending)

    def _settings(self, random: Random, nodes: int) -> dict[str, Any]:
        """Random settings of a run, with a quorum system if the implementation has a choice."""
        settings = self.draw_settings(random)
        has_systems = self.weighted and "quorums" not in self.undrawn
        quorums = draw_quorums(random, nodes) if has_systems else None
        return settings if quorums is None else {**settings, "quorums": quorums}

    def _completed(self, random: Random, drawn: Mapping[str, Any]) -> dict[str, Any]:
        """Drawn settings, with the options of their features, and with the fixed values."""
        protocol = self.cluster.protocol
        drawn = {name: value for name, value in drawn.items() if name not in self.undrawn}
        return with_fixed(protocol, with_feature_options(random, protocol, drawn), self.fixed)

    def _caller(self, random: Random) -> dict[str, bool]:
        return {"lax": True} if self.has_lax_callers and random.random() < 1 / 3 else {}

    def _with_extras(
        self, settings: Mapping[str, Any], nodes: int, extras: str, bounds: Bounds = Bounds.ANY
    ) -> dict[str, Any]:
        """A family's settings, and those that the string `extras` seeds. It may be empty."""
        if not extras:
            return {**settings}
        random = Random(f"extras of {extras}")
        protocol = self.cluster.protocol
        more = extra_settings.draw_options(random, protocol, self._settings(random, nodes))
        if bounds is Bounds.BACKLOG:
            more = extra_settings.for_load(random, more)
        else:
            more |= extra_settings.draw_storage(random, protocol)
        if self.draw_features is not None and random.random() < 0.3:
            more |= self.draw_features(random, 1)
        if settings.keys() & extra_settings.NAMING_NODES:
            more.pop("quorums", None)
        else:
            more = self._with_sizes(more, nodes, random.randrange(1000))
        if not (settings.keys() | more.keys()) & {"quorums", *ROLES}:
            more |= extra_settings.draw_ids(random, nodes)
        if not self.variant:  # its own variables and mapping start at zero
            more |= extra_settings.draw_terms(random, protocol)
        more |= {"encoded": True, "extra_calls": random.randrange(1000)}
        merged = more | {**settings}
        if bounds is Bounds.ANY and random.random() < 0.2:
            merged |= self.draw_settings(random)
        return self._completed(random, merged)

    def _data_of(self, schedule: Schedule, starts_at_zero: bool) -> dict[str, Any]:
        """It does not depend on the actions, so a variation of a run has the same data."""
        if not self.varies_data:
            return {}
        random = Random(f"data of {schedule.seed} with {schedule.nodes} nodes")
        # A variant's own variables and mapping start at zero.
        starts_at_zero |= bool(self.variant)
        return draw_data(random, self.cluster.protocol, starts_at_zero=starts_at_zero)
