"""Confirms a stuck start, and describes it. From here on, no obstacle can lead to a pass."""

from contextlib import suppress
from dataclasses import dataclass, replace

from ionian.language.errors import shown_place
from ionian.language.execution.action_arguments import initial_choices
from ionian.language.values import show
from ionian.model_check.recovery import remedies, scopes
from ionian.model_check.recovery.blocked_steps import Guards
from ionian.model_check.recovery.certificate import is_certified
from ionian.model_check.recovery.crashed_nodes import Crash, crash_in
from ionian.model_check.recovery.edited_code import edited_methods
from ionian.model_check.recovery.listing import replayed_in
from ionian.model_check.recovery.result import STUCK, Alarm, Edit, Finding, Undecided
from ionian.model_check.recovery.scopes import Live
from ionian.model_check.recovery.search import Following, RecoverySearch
from ionian.model_check.recovery.starts import PackedStarts, Starts, first_state
from ionian.model_check.recovery.stuck_starts import OBSTACLES, StartSearch, Stuck, reason_for
from ionian.model_check.shared.running.history import projected
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import NotEnabled, Protocol, State


@dataclass(frozen=True)
class Confirmed:
    """What has become of a stuck start."""

    finding: Finding
    alarm: Alarm | None
    reason: str = ""
    """With UNCONFIRMED: the obstacle."""
    crash: Crash = Crash()


def fewer_faults(check: StartSearch) -> Confirmed | None:
    """The alarm if a quorum is stuck even in the initial state, but more nodes are not.

    A new cluster has the whole scope to itself, so the first attempt decides.
    """
    protocol = check.protocol
    no_steps = Trace(Origin.of(protocol), first_state(protocol))

    def stuck_among(live_sets: list[Live], search: RecoverySearch) -> Live | None:
        starts = check.possible(check.at_end(no_steps, live_sets))
        k = search.first_stuck(search.packed(starts), 0, len(starts)) if len(starts) else None
        return None if k is None else starts.live_in(k)

    if (live := stuck_among(check.live_sets, check.near)) is None:
        return None
    for max_down in reversed(range(len(check.nodes) - len(live))):
        more = scopes.live_sets(protocol, check.recovery.nodes, max_down)
        if stuck_among(more, check.new_search(check.first_spare, more)) is None:
            following = check.near.following(check.near.packed(check.at_end(no_steps, [live])))
            owner = check.recovery.first_owner
            alarm = replace(
                _described(check, _bare(check, no_steps, live), following, check.near),
                max_down=max_down,
                parent="" if owner is type(protocol) else owner.__name__,
                remedies=remedies.for_assumptions(check, no_steps, live, check.first_spare),
            )
            return Confirmed(Finding.FEWER_FAULTS, alarm)
    return None


def confirmed(check: StartSearch, stuck: Stuck, run: Trace | None) -> Confirmed:
    """The finding for a stuck start. `run` leads to it, if one is known already."""
    if run is None:
        try:
            with check.effort():
                if found := fewer_faults(check):
                    return found
        except OBSTACLES as obstacle:
            reason_for(obstacle)  # the start is stuck, however many nodes would rescue it
        try:
            with check.effort():
                run, stuck = check.run_to(stuck)
        except OBSTACLES as obstacle:
            return Confirmed(Finding.UNCONFIRMED, None, reason_for(obstacle))
    try:
        if stuck.doubt:
            raise Undecided(stuck.doubt)
        with check.effort():
            return _in_the_last_attempt(check, run, stuck.live)
    except OBSTACLES as obstacle:
        reason = reason_for(obstacle)
    return Confirmed(Finding.UNCONFIRMED, _of_the_first_attempt(check, run, stuck.live), reason)


def _in_the_last_attempt(check: StartSearch, run: Trace, live: Live) -> Confirmed:
    far = check.far
    larger = _in_scope_of(far, run)
    start = _start(far, larger.states[-1], live)
    following = far.following(start)
    alarm = _described(check, _bare(check, run, live), following, far)
    crash = Crash()
    if check.recovery.is_down is None:
        later = [projected(state, far.after_faults.spec) for state in following.sample]
        crash = crash_in(far.after_faults, larger, live, later)
    found = remedies.for_crash(crash) or remedies.for_assumptions(check, run, live, check.spare)
    alarm = replace(alarm, remedies=found)
    if crash.revived_by:
        reason = f"a live node can do nothing until `{crash.revived_by}`, which is a fault"
        return Confirmed(Finding.UNCONFIRMED, alarm, reason, crash)
    is_exact = not _meets_a_bound(check, following, run, live) and is_certified(far, start)
    return Confirmed(Finding.NEVER if is_exact else Finding.NOT_WITHIN_BOUNDS, alarm, crash=crash)


def _of_the_first_attempt(check: StartSearch, run: Trace, live: Live) -> Alarm:
    """As much as can be said about a start that is not confirmed."""
    alarm = replace(_bare(check, run, live), remedies=remedies.for_spare(check, run))
    try:
        with check.effort():
            following = check.near.following(_start(check.near, run.states[-1], live))
            return _described(check, alarm, following, check.near)
    except OBSTACLES as obstacle:
        reason_for(obstacle)
    return alarm


def _meets_a_bound(check: StartSearch, following: Following, run: Trace, live: Live) -> bool:
    """A bound may also limit a parameter, as for ballots. A smaller scope then has less."""
    if following.leaves_scope or not check.spare:
        return following.leaves_scope
    smaller = check.new_search({name: count - 1 for name, count in check.spare.items()})
    there = smaller.following(_start(smaller, _in_scope_of(smaller, run).states[-1], live))
    return (there.states, there.messages) != (following.states, following.messages)


def _in_scope_of(search: RecoverySearch, run: Trace) -> Trace:
    if (larger := replayed_in(search.after_faults.spec, run)) is None:
        raise Undecided("its run is not possible in a larger scope")
    return larger


def _start(search: RecoverySearch, state: State, live: Live) -> PackedStarts:
    return search.packed(Starts.of_state(state, [live], search.after_faults))


def _bare(check: StartSearch, run: Trace, live: Live) -> Alarm:
    """An alarm without anything about the states that follow."""
    methods = edited_methods(check.protocol, check.recovery.first_owner)
    return Alarm(
        trace=replace(run, violates=STUCK),
        live=tuple(str(node) for k, node in enumerate(check.nodes) if k in live),
        down=tuple(str(node) for k, node in enumerate(check.nodes) if k not in live),
        goal=check.recovery.goal.name,
        waiting_timers=(),
        spare=(),
        following_states=0,
        blocked=(),
        hindered=(),
        edits=tuple(Edit(m.tree.name, shown_place(m.place.file, m.place.line)) for m in methods),
        init_arguments=_arguments_of_init(check.protocol, run.initial),
    )


def _arguments_of_init(protocol: Protocol, initial: State) -> tuple[tuple[str, str], ...]:
    init = protocol.ir.init
    for arguments in initial_choices(init, protocol.context):
        with suppress(NotEnabled):
            if protocol.initial_state(*arguments) == initial:
                pairs = zip(init.parameters, arguments, strict=True)
                return tuple((parameter.name, show(value)) for parameter, value in pairs)
    return ()


def _described(
    check: StartSearch, alarm: Alarm, following: Following, search: RecoverySearch
) -> Alarm:
    sizes = check.protocol.scope.sizes
    spare = ((name, search.protocol.scope.sizes[name] - sizes[name]) for name in check.spare)
    declared = check.recovery.declared
    idle = [name for name in following.never_enabled if name not in declared.faults]
    timers = [name for name in idle if name in declared.timers and following.always_has_leader]
    edited = edited_methods(check.protocol, check.recovery.first_owner)
    guards = Guards(following.sample, search.after_faults, edited)
    possible = [name for name in search.actions if name not in (*idle, *declared.faults)]
    blocked = guards.blocked([name for name in idle if name not in timers])
    hindered = guards.new_guards(possible)
    if not (hindered or blocked):
        hindered = guards.later_guards(possible)
    return replace(
        alarm,
        waiting_timers=tuple(timers),
        spare=tuple((name, count) for name, count in spare if count),
        following_states=following.states,
        blocked=blocked,
        hindered=hindered,
    )
