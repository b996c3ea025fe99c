"""Checks whether a spec can always recover, in the order that `__init__.py` describes."""

from collections.abc import Iterator
from dataclasses import replace

from ionian.language.parsing.down_nodes import DownMark
from ionian.language.parsing.recovery import Outdated, ParsedRecovery, parse_recovery
from ionian.language.parsing.recovery_roles import listing
from ionian.model_check.explore.common.contract import Options, Stopped, time_is_up
from ionian.model_check.recovery.alarms import Confirmed, confirmed, fewer_faults
from ionian.model_check.recovery.crashed_nodes import always_spares_a_quorum, is_set_only_by_faults
from ionian.model_check.recovery.prohibitions import forbidden_by
from ionian.model_check.recovery.result import Finding, RecoveryResult, Remedy, Undecided
from ionian.model_check.recovery.starts import first_state, refuse_inner_maps
from ionian.model_check.recovery.stuck_starts import OBSTACLES, StartSearch, reason_for
from ionian.model_check.recovery.undeclared import kept_holders, received_from
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.model_check.shared.words.caveats import Caveat, naming
from ionian.model_check.shared.words.wording import listed
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.progress import doing
from ionian.platforms.threads import shortage
from ionian.platforms.time_limit import TimeLimit
from ionian.spec.language import Protocol

EFFORT_SECONDS = 10.0
"""The nominal seconds for all starts of a scope. Each step towards an alarm gets as many again."""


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
    mistake in the declaration, and InternalError if two engines disagree about a stuck start.
    """
    unknown = RecoveryResult(origin=Origin.of(protocol), finding=Finding.NOT_COVERED)
    try:
        # A stored run must open, even if its spec has yet to say where a role goes.
        recovery = parse_recovery(type(protocol), Protocol, may_lose_roles=after is not None)
    except Outdated as misfit:
        return replace(unknown, reason=str(misfit))
    limits = Options(max_time=max_time, max_memory=max_memory)
    timer = TimeLimit(max_time)
    try:
        with timer.running(), doing("checking recovery"):
            try:
                check = StartSearch(protocol, recovery, limits, effort_seconds)
            except OBSTACLES as obstacle:
                return replace(unknown, reason=reason_for(obstacle))
            return _kept_and_emptied(check, after).with_finding_in_run()
    except (KeyboardInterrupt, Stopped) as stop:
        reason = time_is_up(max_time) if timer.has_interrupted else str(stop) or "interrupted"
        return replace(unknown, reason=reason, is_stopped=True)
    except MemoryError as error:
        return replace(unknown, reason=shortage(error), is_stopped=True)


def _kept_and_emptied(check: StartSearch, after: Trace | None) -> RecoveryResult:
    """A pass must not rest on a set that may be a network. So each such set is tried both ways."""
    kept = _result(check, after)
    names = received_from(check.own)
    if kept.is_stuck or not names:
        return kept
    emptied = _result(_with_messages(check, names), after)
    # One of the sets may be a sender's memory, whose loss lets it repeat a lost message.
    if emptied.finding is Finding.RECOVERS and names[1:] and forbidden_by(names, check.own):
        for name in names:
            if (alone := _result(_with_messages(check, (name,)), after)).is_stuck:
                names = (name,)
                emptied = alone
                break
    if emptied.alarm is not None:
        # The sets may have made the starts too many, and yet be of no help after this run.
        if kept.reason and (also_kept := _result(check, emptied.alarm.trace)).is_stuck:
            return also_kept
        which = listed(names)
        holds = "hold" if names[1:] else "holds"
        remedies = (
            Remedy(f"{which} {holds} messages", listing("messages", names)),
            Remedy(f"nothing in {which} is ever lost", listing("durable", names)),
        )
        alarm = replace(emptied.alarm, remedies=remedies, undeclared=names)
        return replace(emptied, finding=Finding.NEEDS_DECLARATION, reason="", alarm=alarm)
    return kept if emptied.finding is Finding.RECOVERS and kept.reason else emptied


def _with_messages(check: StartSearch, names: tuple[str, ...]) -> StartSearch:
    declared = check.recovery.declared
    as_messages = replace(declared, messages=(*declared.messages, *names))
    return check.declaring(replace(check.recovery, declared=as_messages))


def _result(check: StartSearch, after: Trace | None) -> RecoveryResult:
    """The verdict under one declaration."""
    declared = check.recovery.declared
    lost = {*declared.messages, *declared.remembered}
    unknown = RecoveryResult(
        origin=Origin.of(check.protocol),
        finding=Finding.NOT_COVERED,
        lost=tuple(v.name for v in check.protocol.ir.variables if v.name in lost),
        kept=kept_holders(check.own),
    )
    try:
        count, found = _searched(check, after)
    except OBSTACLES as obstacle:
        return replace(unknown, reason=reason_for(obstacle))
    if found is not None and (mark := _mark_of_crashes(check, found)):
        result = _result(check.declaring(_with_down(check.recovery, mark)), after)
        counted = Caveat("assumed", f"in a recovery, `{mark}` means that a node is down")
        return replace(result, caveats=(*result.caveats, replace(counted, routine=True)))
    passed = replace(
        unknown,
        finding=Finding.RECOVERS,
        max_down=len(check.nodes) - min(map(len, check.live_sets)),
        starts=count,
        searched_states=sum(search.expanded for search in check.searches),
    )
    if found is None:
        return replace(passed, caveats=tuple(_gaps(check)))
    return replace(passed, finding=found.finding, reason=found.reason, alarm=found.alarm)


def _searched(check: StartSearch, after: Trace | None) -> tuple[int, Confirmed | None]:
    """The number of starts, and what has become of the first one that is stuck."""
    protocol = check.protocol
    refuse_inner_maps(check.own, [protocol.sort_names()[name].cls for name in check.spare])
    # The whole check may have ended with this finding, which needs no search in the larger scope.
    if after is not None and after.states == (first_state(protocol),):
        try:
            with check.effort():
                if found := fewer_faults(check):
                    return len(check.live_sets), found
        except OBSTACLES as obstacle:
            reason_for(obstacle)
    with check.effort():
        starts = check.possible(check.all_starts() if after is None else check.at_end(after))
        if after is None and not len(starts):
            raise Undecided("in every state, `down` is true of a node of each quorum")
        stuck = check.first_stuck(starts)
    return len(starts), None if stuck is None else confirmed(check, stuck, after)


def _mark_of_crashes(check: StartSearch, found: Confirmed) -> DownMark | None:
    """The mark of the nodes that are down, if the spec leaves no doubt about it.

    A node that a fault keeps from every step may also be stuck, because of a bug in its restart.
    But a spec that never lets this happen to a whole quorum counts these nodes as its failures.
    """
    mark = found.crash.mark
    if mark is None or not is_set_only_by_faults(mark, check.own):
        return None
    try:
        with check.effort():
            starts = check.all_starts()
    except OBSTACLES as obstacle:
        reason_for(obstacle)
        return None
    return mark if always_spares_a_quorum(mark, starts, check.live_sets) else None


def _with_down(recovery: ParsedRecovery, mark: DownMark) -> ParsedRecovery:
    return replace(recovery, is_down=mark.as_helper(recovery.nodes))


def _gaps(check: StartSearch) -> Iterator[Caveat]:
    """The parts of the definition that a pass does not cover."""
    own = check.near.after_faults
    has_down_nodes = min(map(len, check.live_sets)) < len(check.nodes)
    gaps = {
        "steps that a recovery may take while any node is down, as they have no actor": (
            own.without_actor() if has_down_nodes else ()
        ),
        "steps of a recovery that may read messages which have not reached their node": (
            own.delivery.unchecked
        ),
        "messages that may reach any live node in a recovery": own.delivery.unaddressed,
        "steps that a recovery may take because a lost message no longer forbids them": (
            forbidden_by(own.messages, own)
        ),
    }
    for what, names in gaps.items():
        yield from naming("assumed", what, names, routine=True)
