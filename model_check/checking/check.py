"""Checks a protocol at a scope, and returns a typed result.

It turns its arguments into a request for `schedule.py`.
"""

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from types import EllipsisType

from ionian.model_check.checking.deadlocks import with_deadlocks_checked
from ionian.model_check.checking.default_reductions import reduced_if_needed
from ionian.model_check.checking.rule_evidence import with_rule_evidence
from ionian.model_check.checking.schedule import run_schedule
from ionian.model_check.checking.small_defaults import limits_of_default_scope
from ionian.model_check.checking.vacuity import shortfall_of
from ionian.model_check.checking.witness_runs import with_witness_runs
from ionian.model_check.explore.common.contract import (
    Options,
    Progress,
    Save,
)
from ionian.model_check.explore.common.stages import Prover, Request
from ionian.model_check.explore.common.temporal import temporal
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.liveness.with_safety import explore_with_liveness
from ionian.model_check.shared.loading.scope_limits import searchable
from ionian.model_check.shared.running.evaluation import DEADLOCK, TYPE_INVARIANT
from ionian.model_check.shared.running.python_advice import with_python_notes
from ionian.model_check.shared.running.trace import Trace, check_start
from ionian.model_check.shared.verdicts.verdict import (
    resolve_names,
)
from ionian.platforms.engine_lock import exclusive, may_wait
from ionian.platforms.time_limit import one_clock
from ionian.spec.language import IonianError, Protocol

type Evidence = Callable[[Request, Result], Result]


@exclusive
def check(
    protocol: Protocol | type[Protocol],
    *,
    engine: str = "native",
    symmetry: bool | None = None,
    eager: bool | None = None,
    cover: bool | None = None,
    boxes: bool | None = None,
    rounds: bool | None = None,
    diagrams: bool | EllipsisType | None = ...,
    certify: bool = True,
    workers: int = 1,
    max_depth: int | None = None,
    max_memory: int | None = None,
    max_time: float | None = None,
    save: Save | None = None,
    on: str | None = None,
    constraints: tuple[str, ...] = (),
    properties: tuple[str, ...] | None = None,
    deadlock: bool | EllipsisType = ...,
    unfair: tuple[str, ...] = (),
    start: Trace | None = None,
    progress: Callable[[Progress], None] | None = None,
    times_preparation: bool = True,
    prover: Prover | None = None,
    walks: bool = False,
    rule_evidence: bool | Evidence = True,
    needs_witnesses: bool = True,
) -> Result:
    """Explore a protocol at its scope, and check its properties.

    An example is `check(Paxos(Scope(acceptor=3, ballot=2, value=2)))`.

    A class is checked at its default scope. Raises IonianError for options that do not fit the
    protocol, and SpecError if an expression of the spec is undefined.

    What is checked:

    - `properties` names those to check. The default is all, and that there is no deadlock: the
      name of this one is `deadlock`. `deadlock=False` lets the protocol end in any state.
    - With `deadlock=True`, a check passes only if there is no deadlock. If `eager` or `properties`
      leave deadlocks out, a second search follows, which may take far longer.
    - `unfair` names actions whose fairness is ignored, to see which liveness properties need it.
    - `start` begins at the last state of a trace that the protocol allows.
    - `constraints` names the spec's constraints that a state must satisfy to be expanded.
    - If a spec with `thorough_scopes` holds, a few seconds may go into finding the result's
      `tested_rules`, unless `rule_evidence` is False, or a function that takes this part over.
    - A search that reaches none of the spec's witnesses, or loses one that its parent reaches, is
      inconclusive. `needs_witnesses=False` leaves that to a caller who combines several scopes.

    Reductions:

    - If none of the four flags is given, there are none, unless the spec's `thorough_scopes` say
      that the scope needs its `default_reductions`. `eager=False` insists on the plain search.
    - `eager` turns on partial-order reduction and drops dead messages
      (`explore/prepare/reduction/messages.py`). By default, deadlocks are then not checked.
    - `cover` includes `eager`, and skips states that a state with more messages subsumes. With
      `save`, `on` or the interpreter, it is ignored with a warning.
    - `boxes` includes `cover`, and keeps a set of local states for each node if the spec allows
      that, also with `save` and `on`.
    - With `symmetry`, a large search over boxes goes round by round if the spec allows that.
      `rounds` turns this on or off for any scope.
    - A second pass certifies the verdict of these searches, unless `certify=False`.
    - A `prover` may prove properties that would otherwise disable a reduction. `assert_holds` and
      the command pass one.

    The search:

    - `engine` is "native" or "interpreter".
    - `diagrams` stores the states in decision diagrams; None does so once the search is large.
      By default, they answer only beyond 200 million states.
    - With `walks`, as in the command, a long search shares its time with random walks. They find
      deep violations sooner, but their counterexample may not be the shortest.
    - `workers` is the number of cores to use: by threads, or by processes in a search by rounds.
    - `on="ray"` explores on the machines of a Ray cluster.
    - `progress` receives the statistics so far. Once it has run for a second, a call that waits in
      another thread gets its turn.

    Limits:

    - `max_depth` counts steps, `max_memory` bytes, and `max_time` seconds. With
      `times_preparation=False`, the time begins after compiling.
    - With `save=Save(Path("folder"), resume=False)`, an unfinished search can be resumed.
    """
    has_sizes = not isinstance(protocol, type)
    protocol, answer = searchable(protocol), partial(_answer, rule_evidence=rule_evidence)
    check_start(protocol, start)
    options = Options(
        engine=engine,
        symmetry=bool(symmetry),
        eager=bool(eager),
        cover=bool(cover),
        boxes=bool(boxes),
        rounds=rounds,
        diagrams=False if diagrams is ... else diagrams,
        certify=certify,
        workers=workers,
        max_depth=max_depth,
        max_memory=max_memory,
        max_time=max_time,
        times_preparation=times_preparation,
        save=save,
        constraints=constraints,
        properties=properties,
        deadlock=deadlock is ... or bool(deadlock),
        unfair=unfair,
        start=None if start is None else (start.states[-1],),
        progress=progress and may_wait(progress),
    )
    with with_python_notes(protocol), one_clock():
        request = request_for(protocol, options)
        request = replace(request, on=on, start=start, prover=prover, walks=walks)
        if all(flag is None for flag in (symmetry, eager, cover, boxes)):
            result = reduced_if_needed(request, answer, may_use_diagrams=diagrams is ...)
        else:
            result = answer(request)
        if deadlock is not ... and deadlock:
            result = with_deadlocks_checked(request, result)
    if not (needs_witnesses and result):
        return result
    limits = () if has_sizes else limits_of_default_scope(type(protocol))
    shortfall = shortfall_of([result], search_for_witnesses)
    if shortfall is not None and shortfall.lack.is_grave:
        limits += (replace(shortfall.remark, effect="not_green"),)
    return replace(result, objections=(*result.objections, *limits))


def search_for_witnesses(protocol: Protocol, like: Result) -> Result:
    """Find out what a protocol reaches, with the engine and the reductions of another search."""
    return check(
        protocol,
        engine=like.engine,
        symmetry=like.symmetry,
        eager=like.eager,
        cover=like.cover,
        boxes=like.boxes,
        certify=False,
        properties=(TYPE_INVARIANT,),
        rule_evidence=False,
        needs_witnesses=False,
    )


def _answer(request: Request, rule_evidence: bool | Evidence) -> Result:
    """Search, and then find runs to the witnesses and, on request, for the rules."""
    part = with_rule_evidence if rule_evidence is True else rule_evidence
    evidence = [part] if part else []
    return run_schedule(request, explore_with_liveness, with_witness_runs, *evidence)


def request_for(protocol: Protocol | type[Protocol], asked: Options) -> Request:
    """The request for some options as a user gives them. Raises IonianError for a wrong name."""
    protocol, options, chosen = searchable(protocol), asked.with_implied_flags(), asked.properties
    if chosen is not None:
        of_liveness = (p.name for p in temporal(protocol))
        chosen = resolve_names(protocol, "property", chosen, DEADLOCK, *of_liveness)
    if not asked.deadlock and DEADLOCK in (chosen or ()):
        raise IonianError("--no-deadlock excludes --property deadlock; leave one of them out")
    deadlock = DEADLOCK in chosen if chosen is not None else asked.deadlock and not options.eager
    constraints = resolve_names(protocol, "constraint", asked.constraints)
    options = replace(options, properties=chosen, deadlock=deadlock, constraints=constraints)
    return Request(protocol, options)
