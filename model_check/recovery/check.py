"""Checks whether a spec can always recover, in the order that `__init__.py` describes."""

import functools
import math
from contextlib import AbstractContextManager
from dataclasses import dataclass, replace

import numpy as np

from ionian.language.parsing.recovery import Outdated, ParsedRecovery, parse_recovery
from ionian.language.types import SetType, elements_of
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.contract import NotCompilable, Options, Stopped, time_is_up
from ionian.model_check.recovery import scopes
from ionian.model_check.recovery.after_faults import AfterFaults
from ionian.model_check.recovery.blocked_steps import Guards
from ionian.model_check.recovery.certificate import is_certified
from ionian.model_check.recovery.crashed_nodes import refuse_crashed_nodes
from ionian.model_check.recovery.listing import EarlyStates, replayed, starts_in_boxes
from ionian.model_check.recovery.result import STUCK, Alarm, Finding, RecoveryResult, Undecided
from ionian.model_check.recovery.scopes import Live
from ionian.model_check.recovery.search import Following, RecoverySearch
from ionian.model_check.recovery.starts import PackedStarts, Starts, first_state, refuse_inner_maps
from ionian.model_check.shared.running.history import with_history
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.progress import doing
from ionian.platforms.threads import shortage
from ionian.platforms.time_limit import TimeLimit
from ionian.spec.language import Map, Protocol, ScopeError, SpecError, State

EFFORT_SECONDS = 10.0
"""The nominal seconds for all starts of a scope. An alarm gets as many again, for its report."""
_FIRST_STATES = 2_000
_GROWTH = 8


@exclusive
def check_recovery(
    protocol: Protocol,
    *,
    after: Trace | None = None,
    effort_seconds: float | None = EFFORT_SECONDS,
    max_time: float | None = None,
    max_memory: int | None = None,
) -> RecoveryResult:
    """Check the starts of a protocol's scope. Its class must declare a `Recovery`.

    With `after`, only the starts at the end of that run are checked. Raises SpecError for a
    mistake in the declaration.
    """
    unknown = RecoveryResult(origin=Origin.of(protocol), finding=Finding.NOT_COVERED)
    try:
        recovery = parse_recovery(type(protocol), Protocol)
    except Outdated as misfit:
        return replace(unknown, reason=str(misfit))
    limits = Options(max_time=max_time, max_memory=max_memory)
    timer = TimeLimit(max_time)
    try:
        with timer.running(), doing("checking recovery"):
            check = _Check(protocol, recovery, limits, effort_seconds)
            unknown = replace(unknown, lost=check.lost, kept=check.kept)
            return check.result(unknown, after)
    except (KeyboardInterrupt, Stopped) as stop:
        reason = time_is_up(max_time) if timer.has_interrupted else str(stop) or "interrupted"
        return replace(unknown, reason=reason, is_stopped=reason != effort.EFFORT_SPENT)
    except MemoryError as error:
        return replace(unknown, reason=shortage(error), is_stopped=True)
    except (Undecided, NotCompilable) as error:
        return replace(unknown, reason=error.args[0])
    except (ScopeError, SpecError) as error:
        # It needs lost messages or a larger scope, so it is no error in the scopes of the check.
        return replace(unknown, reason=str(error).partition("\n")[0])


@dataclass(frozen=True)
class _Stuck:
    """A start that has failed in both scopes."""

    live: Live
    source: int
    has_leader: bool


class _Check:
    """The check of one scope of starts."""

    def __init__(
        self, protocol: Protocol, recovery: ParsedRecovery, limits: Options, seconds: float | None
    ) -> None:
        self.protocol = protocol
        self.recovery = recovery
        self.limits = limits
        self.seconds = seconds
        self.own = AfterFaults(protocol, recovery)
        self.spare = scopes.spare_of(protocol, recovery)
        self.nodes = elements_of(recovery.nodes, protocol.context.sizes)
        self.live_sets = scopes.live_sets(protocol, recovery.nodes, recovery.declared.max_down)
        lost = {*recovery.declared.messages, *recovery.declared.remembered}
        sets = (v.name for v in self.own.kept if isinstance(v.type, SetType))
        self.kept = tuple(name for name in sets if name not in lost)
        self.lost = tuple(v.name for v in protocol.ir.variables if v.name in lost)
        self.searches: list[RecoverySearch] = []

    def result(self, unknown: RecoveryResult, after: Trace | None) -> RecoveryResult:
        """The verdict. Raises Undecided or Stopped if there is none."""
        refuse_inner_maps(self.own, [self.protocol.sort_names()[name].cls for name in self.spare])
        with self._effort():
            starts, states = self._all_starts() if after is None else (self._at_end(after), None)
            stuck = self._first_stuck(starts)
        found = replace(
            unknown,
            finding=Finding.RECOVERS,
            max_down=len(self.nodes) - min(map(len, self.live_sets)),
            starts=len(starts),
            searched_states=sum(search.expanded for search in self.searches),
        )
        if stuck is None:
            return found
        try:
            with self._effort():
                finding, alarm = self._confirmed(stuck, states, after)
        except Stopped as stop:
            if str(stop) != effort.EFFORT_SPENT:
                raise
            reason = "a start seems stuck, but the effort to confirm it is used up"
            raise Undecided(reason) from None
        return replace(found, finding=finding, alarm=alarm)

    def _effort(self) -> AbstractContextManager[None]:
        return effort.only(() if self.seconds is None else (effort.limit(self.seconds),))

    def _new_search(self, spare: scopes.Spare) -> RecoverySearch:
        after_faults = AfterFaults(scopes.enlarged(self.protocol, spare), self.recovery)
        self.searches.append(RecoverySearch(after_faults, self.limits))
        return self.searches[-1]

    @functools.cached_property
    def near(self) -> RecoverySearch:
        return self._new_search(scopes.first_spare(self.protocol, self.spare))

    @functools.cached_property
    def far(self) -> RecoverySearch:
        return self._new_search(self.spare)

    # --- Finding a stuck start

    def _all_starts(self) -> tuple[Starts, EarlyStates | None]:
        """The starts, and the search that has listed them if it knows a run to each."""
        if (starts := starts_in_boxes(self.own, self.live_sets, self.limits)) is not None:
            return starts, None
        states = EarlyStates(self.own, self.limits, math.inf)
        return states.starts(self.live_sets), states

    def _at_end(self, trace: Trace) -> Starts:
        return Starts.of_state(trace.states[-1], self.live_sets, self.own)

    def _first_stuck(self, starts: Starts, *, needs_leader: bool = False) -> _Stuck | None:
        """Starts with a leader come first: they need no new terms, so "never" may follow."""
        near = self.near
        has_leader = near.have_leaders(starts.packed(near.layout, near.after_faults))
        order = np.argsort(~has_leader, kind="stable")
        starts = starts.select(order)
        rows = starts.packed(near.layout, near.after_faults)
        far_rows = functools.cache(lambda: starts.packed(self.far.layout, self.far.after_faults))
        end = int(has_leader.sum()) if needs_leader else len(starts)
        begin = 0
        while (k := near.first_stuck(rows, begin, end)) is not None:
            if self.far.first_stuck(far_rows(), k, k + 1) is not None:
                return _Stuck(starts.live_in(k), int(starts.sources[k]), bool(has_leader[order[k]]))
            begin = k + 1
        return None

    def _run_to(self, stuck: _Stuck, states: EarlyStates | None) -> tuple[Trace, Live]:
        """A short run to a stuck start. Boxes keep no runs, so covering looks for an early one."""
        max_states = _FIRST_STATES
        while states is None:
            early = EarlyStates(self.own, self.limits, max_states)
            starts = early.starts(self.live_sets)
            if found := self._first_stuck(starts, needs_leader=stuck.has_leader):
                stuck, states = found, early
            elif early.is_complete:
                raise Undecided("a start seems stuck, but no run leads to it")
            max_states *= _GROWTH
        trace = with_history(self.protocol, states.run_to(stuck.source, stuck.live))
        if trace is None:
            raise Undecided("a start seems stuck, but the history of its run exceeds the scope")
        return trace, stuck.live

    # --- Confirming it

    def _confirmed(
        self, stuck: _Stuck, states: EarlyStates | None, after: Trace | None
    ) -> tuple[Finding, Alarm]:
        if after is not None and after.steps:
            return self._alarm(after, stuck.live)
        if found := self._fewer_faults():
            return found
        if after is not None:
            return self._alarm(after, stuck.live)
        return self._alarm(*self._run_to(stuck, states))

    def _fewer_faults(self) -> tuple[Finding, Alarm] | None:
        """The alarm if a quorum is stuck even in the initial state, but more nodes are not.

        A new cluster has the whole scope to itself, so the first attempt decides.
        """
        near = self.near
        no_steps = Trace(Origin.of(self.protocol), first_state(self.protocol))

        def stuck_among(live_sets: list[Live]) -> Live | None:
            starts = Starts.of_state(no_steps.initial, live_sets, self.own)
            k = near.first_stuck(starts.packed(near.layout, near.after_faults), 0, len(starts))
            return None if k is None else starts.live_in(k)

        if (live := stuck_among(self.live_sets)) is None:
            return None
        for max_down in reversed(range(len(self.nodes) - len(live))):
            if stuck_among(scopes.live_sets(self.protocol, self.recovery.nodes, max_down)) is None:
                following = near.following(_start_after(no_steps, live, near))
                alarm = self._described(no_steps, live, following, near)
                owner = self.recovery.first_owner
                parent = "" if owner is type(self.protocol) else owner.__name__
                return Finding.FEWER_FAULTS, replace(alarm, max_down=max_down, parent=parent)
        return None

    def _alarm(self, trace: Trace, live: Live) -> tuple[Finding, Alarm]:
        far = self.far
        refuse_crashed_nodes(far.after_faults, _end_of(trace, far.after_faults), live)
        start = _start_after(trace, live, far)
        following = far.following(start)
        is_exact = not self._meets_a_bound(following, trace, live) and is_certified(far, start)
        finding = Finding.NEVER if is_exact else Finding.NOT_WITHIN_BOUNDS
        return finding, self._described(trace, live, following, far)

    def _described(
        self, trace: Trace, live: Live, following: Following, search: RecoverySearch
    ) -> Alarm:
        sizes = self.protocol.scope.sizes
        spare = ((name, search.protocol.scope.sizes[name] - sizes[name]) for name in self.spare)
        declared = self.recovery.declared
        idle = [name for name in following.never_enabled if name not in declared.faults]
        timers = [name for name in idle if name in declared.timers and following.always_has_leader]
        guards = Guards(following.sample, search.after_faults)
        possible = [name for name in search.actions if name not in (*idle, *declared.faults)]
        blocked = guards.blocked([name for name in idle if name not in timers])
        hindered = guards.new_guards(possible)
        if not (hindered or blocked):
            hindered = guards.later_guards(possible)
        return Alarm(
            trace=replace(trace, violates=STUCK),
            live=tuple(str(node) for k, node in enumerate(self.nodes) if k in live),
            down=tuple(str(node) for k, node in enumerate(self.nodes) if k not in live),
            goal=self.recovery.goal.name,
            waiting_timers=tuple(timers),
            spare=tuple((name, count) for name, count in spare if count),
            following_states=following.states,
            blocked=blocked,
            hindered=hindered,
        )

    def _meets_a_bound(self, following: Following, trace: Trace, live: Live) -> bool:
        """A bound may also limit a parameter, as for ballots. A smaller scope then has less."""
        if following.leaves_scope or not self.spare:
            return following.leaves_scope
        smaller = self._new_search({name: count - 1 for name, count in self.spare.items()})
        there = smaller.following(_start_after(trace, live, smaller))
        return (there.states, there.messages) != (following.states, following.messages)


def _start_after(trace: Trace, live: Live, search: RecoverySearch) -> PackedStarts:
    after_faults = search.after_faults
    starts = Starts.of_state(_end_of(trace, after_faults), [live], after_faults)
    return starts.packed(search.layout, after_faults)


def _end_of(trace: Trace, after_faults: AfterFaults) -> State:
    """The state after a run in a larger scope. CPython replays it, so that state is reachable."""
    spec = after_faults.spec
    steps = [step for step, _ in trace.steps]
    for initial in spec.initial_states(any_history=True):
        if _extends(initial, trace.initial) and (run := replayed(spec, initial, steps)):
            return run.states[-1]
    raise Undecided("a start seems stuck, but its run is not possible in a larger scope")


def _extends(larger: State, smaller: State) -> bool:
    """Whether a state of a larger scope differs only by the entries for new keys."""
    return all(
        set(smaller[name].items()) <= set(value.items())
        if isinstance(value, Map)
        else smaller[name] == value
        for name, value in larger.items()
    )
