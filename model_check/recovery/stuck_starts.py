"""Searches the starts of one scope for one that is stuck, and finds a run to it."""

import functools
import math
from collections.abc import Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass

import numpy as np

from ionian.errors import InternalError
from ionian.language.parsing.recovery import ParsedRecovery
from ionian.language.types import elements_of
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.contract import NotCompilable, Options, Stopped
from ionian.model_check.recovery import scopes
from ionian.model_check.recovery.after_faults import AfterFaults
from ionian.model_check.recovery.listing import EarlyStates, starts_in_boxes
from ionian.model_check.recovery.result import Undecided
from ionian.model_check.recovery.scopes import Live
from ionian.model_check.recovery.search import RecoverySearch
from ionian.model_check.recovery.starts import Starts
from ionian.model_check.shared.running.history import with_history
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Protocol, ScopeError, SpecError

_FIRST_STATES = 2_000
_GROWTH = 8

OBSTACLES = (Undecided, NotCompilable, ScopeError, SpecError, Stopped)
"""What may keep a search from answering. An error of the spec is no error of the check, because
it needs lost messages or a larger scope."""


def reason_for(obstacle: Exception) -> str:
    """One of the `OBSTACLES` in words. A limit that the user has set is raised again."""
    if isinstance(obstacle, Stopped) and str(obstacle) != effort.EFFORT_SPENT:
        raise obstacle
    if isinstance(obstacle, NotCompilable):
        return str(obstacle.args[0])
    return str(obstacle).partition("\n")[0]


@dataclass(frozen=True)
class Stuck:
    """A start that has failed in the first attempt, and has not recovered in the last one."""

    live: Live
    source: int
    has_leader: bool
    doubt: str = ""
    """Why the last attempt has not ended. Empty if it has."""


class StartSearch:
    """The searches for one scope of starts, under one declaration."""

    def __init__(
        self, protocol: Protocol, recovery: ParsedRecovery, limits: Options, seconds: float | None
    ) -> None:
        self.protocol = protocol
        self.recovery = recovery
        self.limits = limits
        self.seconds = seconds
        self.spare = scopes.spare_of(protocol, recovery)
        self.first_spare = scopes.first_spare(protocol, self.spare)
        self.nodes = elements_of(recovery.nodes, protocol.context.sizes)
        self.live_sets = scopes.live_sets(protocol, recovery.nodes, recovery.declared.max_down)
        self.own = AfterFaults(protocol, recovery, self.live_sets)
        self.searches: list[RecoverySearch] = []
        self._states: EarlyStates | None = None
        """The search that has listed the starts, if it knows a run to each."""

    def declaring(self, recovery: ParsedRecovery) -> StartSearch:
        """The searches for the same scope under another declaration."""
        return StartSearch(self.protocol, recovery, self.limits, self.seconds)

    def effort(self) -> AbstractContextManager[None]:
        """The body gets the whole effort anew."""
        return effort.only(() if self.seconds is None else (effort.limit(self.seconds),))

    def new_search(self, spare: scopes.Spare, live_sets: Sequence[Live] = ()) -> RecoverySearch:
        """A search with some further elements. By default, it is for the usual live sets."""
        larger = scopes.enlarged(self.protocol, spare)
        after_faults = AfterFaults(larger, self.recovery, live_sets or self.live_sets)
        self.searches.append(RecoverySearch(after_faults, self.limits))
        return self.searches[-1]

    @functools.cached_property
    def near(self) -> RecoverySearch:
        """The search of the first attempt."""
        return self.new_search(self.first_spare)

    @functools.cached_property
    def far(self) -> RecoverySearch:
        """The search of the last attempt."""
        return self.new_search(self.spare)

    def all_starts(self) -> Starts:
        """The starts of all reachable states."""
        if (starts := starts_in_boxes(self.own, self.live_sets, self.limits)) is not None:
            return starts
        self._states = EarlyStates(self.own, self.limits, math.inf)
        return self._states.starts(self.live_sets)

    def at_end(self, trace: Trace, live_sets: Sequence[Live] = ()) -> Starts:
        """The starts after a run."""
        return Starts.of_state(trace.states[-1], live_sets or self.live_sets, self.own)

    def possible(self, starts: Starts) -> Starts:
        """The starts in which the spec itself has stopped no live node."""
        if self.own.stops_a_live_node is None:
            return starts
        is_stopped = self.near.stop_live_nodes(self.near.packed(starts))
        return starts.select(np.flatnonzero(~is_stopped))

    def first_stuck(self, starts: Starts, *, needs_leader: bool = False) -> Stuck | None:
        """Starts with a leader come first: they need no new terms, so "never" may follow."""
        if not len(starts):
            return None
        near = self.near
        has_leader = near.have_leaders(near.packed(starts))
        order = np.argsort(~has_leader, kind="stable")
        starts = starts.select(order)
        rows = near.packed(starts)
        far_rows = functools.cache(lambda: self.far.packed(starts))
        end = int(has_leader.sum()) if needs_leader else len(starts)
        begin = 0
        while (k := near.first_stuck(rows, begin, end)) is not None:
            doubt = ""
            try:
                is_stuck = self.far.first_stuck(far_rows(), k, k + 1) is not None
            except OBSTACLES as obstacle:
                doubt = reason_for(obstacle)
                is_stuck = True
                if isinstance(obstacle, Stopped):
                    doubt = self._doubt_alone(starts.select(np.array([k])))
            if is_stuck:
                source = int(starts.sources[k])
                return Stuck(starts.live_in(k), source, bool(has_leader[order[k]]), doubt)
            begin = k + 1
        return None

    def _doubt_alone(self, start: Starts) -> str:
        """The effort has ended in this start, so it gets more. Raises Stopped if it recovers."""
        try:
            with self.effort():
                self.far.reset()
                if self.far.first_stuck(self.far.packed(start), 0, 1) is not None:
                    return ""
        except OBSTACLES as obstacle:
            return reason_for(obstacle)
        raise Stopped(effort.EFFORT_SPENT)

    def run_to(self, stuck: Stuck) -> tuple[Trace, Stuck]:
        """A short run to a stuck start. Boxes keep no runs, so covering looks for an early one."""
        states = self._states
        max_states = _FIRST_STATES
        while states is None:
            early = EarlyStates(self.own, self.limits, max_states)
            starts = self.possible(early.starts(self.live_sets))
            if found := self.first_stuck(starts, needs_leader=stuck.has_leader):
                stuck = found
                states = early
            elif early.is_complete and stuck.doubt:
                raise Undecided(stuck.doubt)
            elif early.is_complete:
                raise InternalError("internal error: a stuck start is in a box, but in no run")
            max_states *= _GROWTH
        with self.effort():
            trace = with_history(self.protocol, states.run_to(stuck.source, stuck.live))
        if trace is None:
            raise Undecided("the history of the run to it exceeds the scope")
        return trace, stuck
