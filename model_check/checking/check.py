"""Checks a protocol at a scope, and returns a typed result.

It validates the options, runs an explorer, and lets CPython confirm the answer.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from dataclasses import replace
from functools import partial

from ionian.model_check.explore.common.contract import (
    BY_STUTTER,
    NotCompilable,
    Options,
    Outcome,
    Progress,
    Save,
    auditing,
    interruptible,
    with_some_engine,
)
from ionian.model_check.explore.common.cost import is_costly
from ionian.model_check.explore.common.ladder import Ladder
from ionian.model_check.explore.common.temporal import temporal, wanted
from ionian.model_check.explore.common.time_limit import (
    TimeLimit,
    in_time,
    one_clock,
    seconds_on_clock,
)
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.plan import Plan, evaluated, plan
from ionian.model_check.explore.prepare.decided_properties import Prover, search_the_rest
from ionian.model_check.explore.prepare.normal_form.steps import searched
from ionian.model_check.explore.prepare.reduction.locality import NotLocal
from ionian.model_check.explore.prepare.reduction.messages import MessageReduction
from ionian.model_check.explore.search import interpreter
from ionian.model_check.explore.search.audit.reference import AuditError
from ionian.model_check.explore.search.audit.search import audit_search
from ionian.model_check.explore.search.earlier_edge import may_lack_steps
from ionian.model_check.shared.explaining.explain import name_only
from ionian.model_check.shared.explaining.refusal import no_initial_state
from ionian.model_check.shared.loading.scope_limits import searchable
from ionian.model_check.shared.process.progress import announce
from ionian.model_check.shared.running.evaluation import DEADLOCK, TYPE_INVARIANT
from ionian.model_check.shared.running.history import projected, unread_history, with_history
from ionian.model_check.shared.running.trace import Origin, Trace, replay_path
from ionian.model_check.shared.verdicts.overflow import Attempt, despite_history
from ionian.model_check.shared.verdicts.verdict import (
    Bounds,
    EngineError,
    check_names,
    confirm,
    properties_of,
    resolve_names,
    words_of_start,
)
from ionian.spec.language import IonianError, Protocol

FLEETS = ("ray",)
_OF_LIVENESS = ("stopped", "temporal", "lasso", "vacuous", "endless_ends", "unjudged")
_SHORT_SAVED_SEARCH = 60.0
_SECOND_OPINION = 10.0
"""The seconds in which the interpreter looks for a violation after an audit has failed."""


def check(
    protocol: Protocol | type[Protocol],
    *,
    engine: str = "native",
    symmetry: bool = False,
    eager: bool = False,
    cover: bool = False,
    boxes: bool = False,
    diagrams: bool | None = False,
    workers: int = 1,
    max_depth: int | None = None,
    max_memory: int | None = None,
    max_time: float | None = None,
    save: Save | None = None,
    on: str | None = None,
    constraints: tuple[str, ...] = (),
    properties: tuple[str, ...] | None = None,
    deadlock: bool = True,
    unfair: tuple[str, ...] = (),
    start: Trace | None = None,
    progress: Callable[[Progress], None] | None = None,
    search: str = "breadth-first",
    times_preparation: bool = True,
    prover: Prover | None = None,
) -> Result:
    """Explore a protocol at its scope, and check its properties.

    An example is `check(Paxos(Scope(acceptor=3, ballot=2, value=2)))`.

    `properties` names those to check. The default is all, and that there is no deadlock: the name
    of this one is `deadlock`. `deadlock=False` lets the protocol end in any state. `search` has no
    effect: every search is breadth-first. A class is checked at its default scope. With
    `times_preparation=False`, `max_time` begins after compiling. `unfair` names actions whose
    fairness is ignored: what must happen in the end, even so? `eager` turns on partial-order
    reduction and drops dead messages (`explore/prepare/reduction/messages.py`). Deadlocks are
    then not checked. `cover` includes `eager`, and leaves out states that only lack messages. With
    `save`, `on` or the interpreter, it is left out with a warning. `boxes` includes `cover`, and
    keeps a set of local states for each node if the spec allows that, also with `save` and `on`.
    `diagrams` counts all states without listing them; None does so once the search is large.
    `on="ray"` explores on the machines of a Ray cluster. `max_memory` is in bytes, `max_time` in
    seconds. An unfinished search can go on from the folder of `save`. `start` begins at the last
    state of a trace instead of the initial states. Raises IonianError for options that do not fit
    the protocol, and SpecError if an expression of the spec has no value. A `prover` may settle
    properties that would cost a reduction; `assert_holds` and the command pass one.
    """
    protocol, cover = searchable(protocol), cover or boxes
    chosen = (
        None
        if properties is None
        else resolve_names(
            protocol, "property", properties, DEADLOCK, *(p.name for p in temporal(protocol))
        )
    )
    check_names("search", (search,), ("breadth-first", "depth-first"))
    if not deadlock and DEADLOCK in (chosen or ()):
        raise IonianError("--no-deadlock excludes --property deadlock; leave one of them out")
    options = Options(
        engine=engine,
        symmetry=symmetry,
        eager=eager or cover,
        cover=cover,
        boxes=boxes,
        diagrams=diagrams,
        workers=workers,
        max_depth=max_depth,
        max_memory=max_memory,
        max_time=max_time,
        times_preparation=times_preparation,
        save=save,
        constraints=resolve_names(protocol, "constraint", constraints),
        properties=chosen,
        deadlock=DEADLOCK in chosen if chosen is not None else deadlock and not (eager or cover),
        unfair=unfair,
        start=None if start is None else (start.states[-1],),
        progress=progress,
    )
    with one_clock():
        return _confirmed_result(protocol, options, on, start, prover)


def _confirmed_result(
    protocol: Protocol, options: Options, on: str | None, start: Trace | None, prover: Prover | None
) -> Result:
    """Search for a violation of safety, then of liveness. CPython confirms what is found."""
    untested = Ladder.of(type(protocol)).untested(protocol.scope)
    if prover and options.eager and not (options.save or on or start):
        result = search_the_rest(protocol, options, prover, partial(_run_search, on=None))
    else:
        result = _run_search(protocol, options, on, start)
    result.untested_rules = untested
    if options.properties is None and result.found_nothing and not result.temporal:
        _add_liveness(protocol, options, result)
    if result.trace is not None:
        _confirm_in_time(protocol, options, result, result.trace)
    return result


def _confirm_in_time(protocol: Protocol, options: Options, result: Result, trace: Trace) -> None:
    """Let CPython confirm a violation, and explain it if there is time."""
    name, seconds = trace.violates, options.max_time
    if seconds is None:
        result.trace, result.explanation = confirm(protocol, name, trace)
        return
    confirmed = in_time(seconds, lambda: confirm(protocol, name, trace, name_only))
    if confirmed is None:
        _give_up(result, options, name)
        return
    explained = in_time(seconds, lambda: confirm(protocol, name, trace))
    result.trace, result.explanation = explained or confirmed
    if explained is None:
        result.warnings.append(
            "the time limit has ended the search for the part of the property that is false"
        )


def _give_up(result: Result, options: Options, name: str) -> None:
    """The time is up before CPython has confirmed a violation. Only a confirmed one is reported."""
    result.trace, result.stopped = None, _time_is_up(options)
    result.warnings.append(
        f"`{name}` seems violated, but CPython had no time to confirm it; raise --max-time"
    )


def _time_is_up(options: Options) -> str:
    return f"time limit of {options.max_time:g} s"


def _add_liveness(protocol: Protocol, options: Options, result: Result) -> None:
    """Check the temporal properties that a reduced search has left out.

    If bounds exclude them, name them.
    """
    names = tuple(p.name for p in temporal(protocol))
    if not names or options.constraints or options.start or result.depth == options.max_depth:
        result.not_checked = names
        return
    left = options.max_time
    if left is not None and not options.times_preparation:
        left = max(0.0, round(left - result.seconds, 1))
    whole = replace(
        _unreduced(options), properties=names, deadlock=False, max_depth=None, max_time=left
    )
    found = search(protocol, whole, None)
    result.warnings += [
        "liveness takes a second search, without reductions; --property NAME checks safety alone",
        *found.warnings,
    ]
    result.seconds += found.compile_seconds + found.seconds
    result.properties += found.temporal
    result.checked += found.temporal
    result.needs_history = result.needs_history or found.needs_history
    result.hidden = result.hidden or found.hidden
    result.left_scope |= found.left_scope
    for name in ("trace", *_OF_LIVENESS):
        setattr(result, name, getattr(found, name))


def _unreduced(options: Options) -> Options:
    """The same search in memory, without reductions."""
    plain = replace(options, symmetry=False, eager=False, cover=False, boxes=False)
    return replace(plain, diagrams=False, save=None)


def search(
    protocol: Protocol, options: Options, on: str | None, start: Trace | None = None
) -> Result:
    """The search of `check` and `refine`.

    It follows its plan (`plan.py`). Five discoveries lead to a second search: boxes give up, the
    native engine has no room, history outgrows the scope, a property forbids a stutter,
    or the audit disagrees. The caller must confirm that a trace violates its property.
    """

    def with_engine(engine: str) -> Result:
        asked = replace(options, engine=engine)
        try:
            return as_planned(plan(protocol, asked, on))
        except NotLocal as reason:
            return as_planned(plan(protocol, asked, on, gave_up=str(reason)))

    def as_planned(planned: Plan) -> Result:
        for warning in planned.warnings:
            announce(warning)
        result = _with_least_history(protocol, planned.options, on, start)
        result.no_boxes = planned.no_boxes
        result.no_diagrams = result.no_diagrams or planned.no_diagrams
        if options.diagrams and result.no_diagrams:
            result.warnings.append(f"searched without diagrams: {result.no_diagrams}")
        result.warnings += planned.warnings
        result.is_unaudited = not planned.options.audit
        return result

    try:
        if options.save or on:  # only the native engine has these
            return with_engine(options.engine)
        return with_some_engine(options.engine, with_engine)
    except AuditError as error:
        return _second_opinion(protocol, options, start, error)


_run_search = search  # within `check`, `search` is a parameter


def _second_opinion(
    protocol: Protocol, options: Options, start: Trace | None, error: AuditError
) -> Result:
    """The violation that the interpreter finds after a failed audit. Without one, raise `error`."""
    seconds = min(options.max_time or math.inf, seconds_on_clock() + _SECOND_OPINION)
    plain = replace(_unreduced(options), engine="interpreter", max_time=seconds)
    unaudited = replace(plan(protocol, plain, None).options, audit=False)
    result = _with_least_history(protocol, unaudited, None, start)
    if result.trace is None:
        raise error
    result.warnings.append(
        f"the audit finds that {error.finding}. The interpreter has answered instead; "
        "please report this as a bug."
    )
    return result


def _with_least_history(
    protocol: Protocol, options: Options, on: str | None, start: Trace | None
) -> Result:
    """Search without unread history. If other history outgrows the scope, search again."""

    def run(attempt: Attempt) -> Result:
        if attempt.protocol is protocol:
            return _with_own_fairness(protocol, options, on, start)
        knows_ends = all(p.name not in attempt.lost for p in protocol.ir.of_kind("may_end"))
        kept = {v.name for v in attempt.protocol.ir.variables}
        again = replace(
            options,
            save=None,
            ignored=tuple(name for name in options.ignored if name in kept),
            properties=attempt.kept(options.properties),
            deadlock=options.deadlock and knows_ends,
        )
        found = _search(attempt.protocol, again, on, attempt.start)
        found.ignored += tuple(v.name for v in protocol.ir.variables if v.name not in kept)
        return found

    return despite_history(protocol, evaluated(protocol, options), run, start)


def _with_own_fairness(
    protocol: Protocol, options: Options, on: str | None, start: Trace | None
) -> Result:
    """One search. A loop must not be fair only through history that no liveness property reads."""
    result = _search(protocol, options, on, start)
    if result.lasso is None and result.unjudged is None:
        return result
    claims = (p for p in temporal(protocol) if p.name in result.temporal)
    ignored = unread_history(protocol.ir, *claims)
    if ignored != options.ignored:
        alone = replace(options, properties=result.temporal, deadlock=False, save=None)
        found = _search(protocol, replace(alone, ignored=ignored), None, start)
        for name in ("trace", "hidden", *_OF_LIVENESS):
            setattr(result, name, getattr(found, name))
    return result


def _search(protocol: Protocol, options: Options, on: str | None, start: Trace | None) -> Result:
    """One search without the history in `options.ignored`. A counterexample has all history."""
    smaller = searched(protocol, options)
    options = replace(
        options, start=None if start is None else (projected(start.states[-1], smaller),)
    )
    outcome = (_resumed if options.as_written else _explore_in_time)(smaller, options, on)
    if not outcome.distinct_states and not outcome.stopped and not smaller.initial_states():
        raise no_initial_state(protocol)
    if outcome.violation is not None and outcome.violation.property.startswith(BY_STUTTER):
        name = outcome.violation.property.removeprefix(BY_STUTTER)
        result = _search(protocol, replace(options, eager=False, cover=False, save=None), on, start)
        result.warnings.append(
            "searched without --eager: it leaves out steps that change nothing, "
            f"and `{name}` forbids these"
        )
        return result
    result = Result(
        **vars(outcome),
        origin=Origin.of(protocol),
        engine=options.engine,
        symmetry=options.symmetry,
        eager=options.eager,
        cover=options.cover,
        ignored=options.ignored,
        unfair=options.unfair,
        properties=options.properties
        or (*properties_of(protocol), *([DEADLOCK] if options.deadlock else []), *outcome.temporal),
        bounds=Bounds(options.constraints, options.max_depth, words_of_start(start)),
    )
    own = tuple(name for name in result.properties if name != TYPE_INVARIANT)
    asked = own if options.properties is None else options.properties
    result.checked = (options.refinement,) if options.refinement else asked
    found = "" if outcome.lasso is None else outcome.lasso.violates
    if outcome.violation is not None:
        found = outcome.violation.property
    replay = partial(_replayed, protocol, smaller, options, result, start)
    if found and in_time(options.max_time, replay) is None:
        _give_up(result, options, found)
    return result


def _replayed(
    protocol: Protocol, smaller: Protocol, options: Options, result: Result, start: Trace | None
) -> Result:
    """The result, with the trace of the violation that the search of `smaller` has found."""
    trace = result.lasso
    if (violation := result.violation) is not None:
        trace = violation.trace or replay_path(
            smaller, violation.path, options.start, MessageReduction(smaller, options).forget
        )
        trace = replace(trace, violates=violation.property)
    assert trace is not None
    result.trace = with_history(protocol, trace, start)
    if result.trace is None and not options.ignored:
        raise EngineError(
            f"internal error: CPython does not confirm `{trace.violates}`; "
            "please report it with the command"
        )
    if result.trace is None:
        result.needs_history = trace.violates
        result.hidden = (
            f"{trace.violates} fails in a run whose history needs a key beyond the scope"
        )
    return result


def _resumed(protocol: Protocol, options: Options, on: str | None) -> Outcome:
    """Go on with the search of an earlier release. If it may have lost steps, search again."""
    doubtful = may_lack_steps(protocol.ir)
    try:
        outcome = _explore_in_time(protocol, options, on)
        doubtful &= outcome.left_scope
        if not doubtful or outcome.stopped:
            return outcome
    except (AuditError, NotCompilable):
        if not doubtful:
            raise
    outcome = _explore_in_time(protocol, replace(options, save=None), on)
    outcome.warnings.append(
        f"searched again without the folder: an earlier release may have skipped steps of "
        f"`{min(doubtful)}` at the edge of the scope"
    )
    return outcome


def _explore_in_time(protocol: Protocol, options: Options, on: str | None) -> Outcome:
    """Run the explorer and the audit within their time.

    A saved search must get further each time. So a short limit leaves out its preparation, and it
    is interrupted only within a costly state.
    """
    is_short = options.save is not None and (options.max_time or 0) < _SHORT_SAVED_SEARCH
    is_plain = options.times_preparation and options.save is None
    limit = TimeLimit(
        options.max_time,
        counts_preparation=options.times_preparation and not is_short,
        interrupts_search=is_plain or is_costly(protocol),
    )

    def explore() -> Outcome:
        with limit.running():
            outcome = _explore(protocol, options, on)
            if options.audit and outcome.found_nothing and outcome.distinct_states:
                with auditing(outcome):
                    audit_search(protocol, options, outcome)
            return outcome

    outcome = interruptible(explore, Outcome())
    if limit.has_interrupted and outcome.stopped:
        outcome.stopped = _time_is_up(options)
    return outcome


def _explore(protocol: Protocol, options: Options, on: str | None) -> Outcome:
    """Run the explorer.

    One search serves safety and liveness, unless it is on disk or on many machines.
    """
    explore, endless = explorer_of(options.engine, on), wanted(protocol, options)
    if endless and not options.save and not on:
        return _check_liveness(protocol, options, endless)
    safety = explore(protocol, options)
    if not endless or safety.violation is not None or safety.stopped:
        return safety
    found = _check_liveness(protocol, replace(options, save=None), endless)
    safety.warnings.append(
        f"{'--on ' + on if on else '--save'} covers safety only; liveness is checked afterwards, "
        "in the memory of this machine"
    )
    safety.seconds += found.seconds
    return replace(safety, **{name: getattr(found, name) for name in _OF_LIVENESS})


def explorer_of(engine: str, on: str | None = None) -> Callable[[Protocol, Options], Outcome]:
    """The function that explores with this engine, on this machine or on a fleet."""
    check_names("fleet", () if on is None else (on,), FLEETS)
    if on == "ray":
        if engine != "native":
            raise IonianError(
                f"only the native engine explores on Ray; leave --engine {engine} out"
            )
        from ionian.model_check.explore.search.distributed.on_ray import explore_on_ray  # noqa: PLC0415  # an extra

        return explore_on_ray
    if engine == "interpreter":
        return interpreter.explore
    from ionian.model_check.explore.native import choice  # noqa: PLC0415  # only native runs need LLVM

    return choice.explore


def _check_liveness(protocol: Protocol, options: Options, names: tuple[str, ...]) -> Outcome:
    from ionian.model_check.liveness.check import check_liveness  # noqa: PLC0415  # imports NumPy

    return check_liveness(protocol, options, names)
