"""Describes a system under test: its cluster, its spec, and the runs that it needs."""

import typing
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from random import Random
from typing import Any

from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.enabled_logging import logging_names
from ionian.conformance.scenarios.execution import Scenario
from ionian.conformance.scenarios.log_driver import LogDriver
from ionian.conformance.scenarios.outcome import States
from ionian.conformance.scenarios.quick_runs import Order
from ionian.conformance.scenarios.random_runs.pending_work import PendingWork
from ionian.conformance.scenarios.random_runs.single_events import Situation
from ionian.language.declarations.optional_parts import not_taken_over
from ionian.spec.language import Protocol


class Route(typing.Protocol):
    """A behaviour of the spec that a cluster can follow."""

    @property
    def nodes(self) -> int:
        """The fewest nodes that it needs."""

    @property
    def settings(self) -> Mapping[str, object]:
        """The settings that it needs."""

    def follow(self, cluster: Any, random: Random) -> None:
        """Cause the events of its steps, as far as the nodes allow."""


@dataclass(frozen=True)
class System:
    """A system under test.

    Attributes:
        cluster: The class of its clusters.
        spec: The spec that it must follow.
        draw_settings: Draws the settings of a run, as in the implementation's Config.
        scenarios: Scripted runs, by the number of nodes; part of seeds 0 and 1.
        scenario_settings: The settings of the scenarios.
        situations: Scripted event sequences. Each is a kind of action.
        weighted: Whether the implementation accepts other quorum systems than majorities.
        make_node: For a user's Raft: `module:function` or `path/to/file.py:function`.
        routes: Behaviours of the spec that runs follow.
        beliefs: The kinds of peer state that the checker compares if the nodes expose them.
        draw_features: Draws settings that turn optional features on, for a number of nodes.
        proof: The proof of the spec, by its name in `ionian prove`; empty if there is none.
        full_ends: For each full liveness check, this many pairs of runs end with one command.
        brief_runs: The number of runs of a seed that focus on single events.
        diverge_logs: Implements the action `diverge_logs`.
        interruption: Implements the action `interrupt_changes`.
        overlap: Implements the action `overlap`.
        optional_checks: The checks that need an optional attribute, each with its caveat.
        clock_bound: The setting that says how wrong the clocks of leases may be.
        featured_runs: The number of runs of a seed that mix all small actions.
        outage_runs: The number of runs of a seed whose faults never end.
        has_lax_callers: Whether a third of the random runs have the setting `lax`.
        undefended_runs: The number of runs of a seed with many leaders, mostly without CheckQuorum.
        loaded_runs: The mean number of runs of a seed that end under a steady, concurrent load.
        one_way_losses: The start of the runs in which a node gets ahead of what others know of it.
        waived: The promises that a run may break without failing.
        fixed: Values of Config's options for all runs.
        variant: The file of `spec`, if that is a user's variant.
        has_sizes: Whether the implementation accepts a quorum size for each phase.
        runs_with_ids: The number of runs of a seed with ids from the whole allowed range.
        runs_with_roles: For Single-Decree Paxos, the number of runs of a seed with drawn roles.
        quick_runs: The unscripted runs of the short test, as in `quick_runs.py`.
        quick_extras: Its further runs, which have extras.
        order: Whether those and the scripted runs come first, or alone.
        quick_states: For each seed whose short test is over: `Outcome.quick_states`.
        disturbances: The scenarios of `recovery/`. Seed 0 has all, and each other seed two.
        pending_work: Draws the runs that interrupt a node's pending work.
        pending_runs: The number of those runs in a seed with 3 to 5 nodes.
        operator_calls: The start of the runs that draw the options of the feature "operators".
        log_driver: Tests the log by itself, in the last run of each seed.
        varies_data: Whether each random run draws its data (`run_data/`), and some their extras.
    """

    cluster: type[ScriptedCluster]
    spec: type[Protocol]
    draw_settings: Callable[[Random], dict[str, Any]]
    scenarios: Mapping[int, tuple[Scenario, ...]]
    scenario_settings: Mapping[str, Any]
    situations: Sequence[Situation] = ()
    weighted: bool = False
    make_node: str = ""
    routes: Sequence[Route] = ()
    beliefs: Sequence[str] = ()
    draw_features: Callable[[Random, int], dict[str, Any]] | None = None
    proof: str = ""
    full_ends: int = 2
    brief_runs: int = 5
    optional_checks: Mapping[str, str] = field(default_factory=dict)
    diverge_logs: Callable[[Any, Random], None] | None = None
    interruption: Callable[[Any, Random], None] | None = None
    clock_bound: str = "max_drift"
    featured_runs: int = 8
    outage_runs: int = 0
    has_lax_callers: bool = False
    undefended_runs: int = 0
    loaded_runs: float = 0
    overlap: Callable[[Any, Random], None] | None = None
    one_way_losses: Callable[[Any, Random], None] | None = None
    waived: tuple[str, ...] = ()
    fixed: Mapping[str, Any] = field(default_factory=dict)
    variant: str = ""
    has_sizes: bool = False
    runs_with_ids: int = 0
    runs_with_roles: int = field(default=0, kw_only=True)
    quick_runs: Mapping[int, Collection[int]] = field(default_factory=dict, kw_only=True)
    quick_extras: Mapping[int, Collection[int]] = field(default_factory=dict, kw_only=True)
    order: Order = field(default=Order.AS_PLANNED, kw_only=True)
    quick_states: Mapping[int, Sequence[States]] = field(default_factory=dict, kw_only=True)
    disturbances: Sequence[Scenario] = field(default=(), kw_only=True)
    pending_work: type[PendingWork[Any]] = field(default=PendingWork, kw_only=True)
    pending_runs: int = field(default=0, kw_only=True)
    operator_calls: Callable[[Any, Random], None] | None = field(default=None, kw_only=True)
    log_driver: type[LogDriver] | None = field(default=None, kw_only=True)
    varies_data: bool = field(default=False, kw_only=True)

    @property
    def name(self) -> str:
        """The name of the implementation: its folder in `impl`, or what the user has named."""
        return self.make_node or self.cluster.protocol.replace("-", "_")

    @property
    def place(self) -> str:
        """Where the implementation is."""
        return self.make_node or f"impl/{self.name}"

    @property
    def undrawn(self) -> tuple[str, ...]:
        """The options for which the variant's spec has no quorums or no steps."""
        if self.variant and "leases" in not_taken_over(self.spec):
            return ("lease_ticks",)
        if not (self.has_sizes and self.variant):
            return ()
        return ("quorums",) if self.spec.ir.quorum_kinds else ("phase_1_quorum", "phase_2_quorum")

    @cached_property
    def _has_logging(self) -> bool:
        return bool(logging_names(self.cluster.package()))
