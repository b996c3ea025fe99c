"""The reports of `check`, `refine` and `simulate`: what was searched, and with which result."""

from collections.abc import Callable, Sequence
from functools import partial

from rich.console import Console
from rich.table import Table
from rich.text import Text

from ionian.model_check.explore.choose.entries import ONE_PROCESS
from ionian.model_check.explore.choose.methods import METHODS
from ionian.model_check.explore.common.contract import Figures
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.confirm.refinement import RefinementResult
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.explaining.columns import for_ever
from ionian.model_check.shared.running.evaluation import DEADLOCK, TYPE_INVARIANT
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS
from ionian.model_check.shared.words.wording import counted, duration, in_bytes, number, summary_of
from ionian.model_check.simulation.simulate import Simulation
from ionian.platforms.progress import announced
from ionian.report.counterexamples.counterexample import print_end, print_images, print_trace
from ionian.report.model_checking.reservations import with_reservations
from ionian.report.shared.printing import (
    also_gets_stderr,
    print_origin,
    print_verdict_and_caveats,
    put,
)
from ionian.report.shared.property_names import print_names, print_property_names

BOX = METHODS[Method.BOXES].remark
CERTIFIED = "; certified"
_UNFINISHED = "; not finished"
_LIKELY = 1e-6
"""If the probability of a fingerprint collision is at least this, the verdict names it."""
_MANY = 10**8
"""A search of more states than this should use wide fingerprints."""


def print_result(
    out: Console,
    result: Result,
    *,
    full: bool = False,
    stats: bool = False,
    shown: set[str] | None = None,
) -> None:
    """Print the report of a check: what was searched, the counterexample, and last the verdict.

    `full` shows all variables of a counterexample, or all properties that hold. `stats` shows how
    the engine has searched. `shown` has the notes that earlier scopes have printed.
    """
    print_search(out, result, stats=stats, shown=set() if shown is None else shown)
    if result.trace is None and result.unjudged is not None:
        out.print()
        print_trace(out, result.unjudged, full=full)
    what_holds = naming_properties(out, [result], full=full)
    print_end(out, result, _where(result, stats), full=full, what_holds=what_holds, stats=stats)


def naming_properties(out: Console, results: Sequence[Result], *, full: bool) -> Callable[[], None]:
    """A function that prints the properties which were checked in all of some scopes."""
    first = results[0]
    names = [name for name in first.properties if all(name in r.properties for r in results)]
    return partial(print_property_names, out, first.origin.protocol, names, full=full)


def print_search(
    out: Console, result: Result, *, stats: bool, shown: set[str], marks_unfinished: bool = False
) -> None:
    """Print what was searched. `shown` collects the notes, so that none is printed twice."""
    print_origin(out, result.origin)
    if result.found_by_walk and not (result.distinct_states or result.fallbacks):
        put(out, f"random walks, {duration(result.total_seconds)}", 0, style="dim")
        return
    searched = _searched(result, stats) + _UNFINISHED * bool(marks_unfinished and result.stopped)
    put(out, searched.replace(f" ({BOX})", "") if BOX in shown else searched, 0, style="dim")
    if result.no_diagrams == ONE_PROCESS:
        put(out, f"searched state by state: {ONE_PROCESS}", 0, style="dim")
    if stats and result.proved and result.found_nothing:
        proved = ", ".join(result.proved)
        put(out, f"proved by Z3, so that the reductions apply: {proved}", 0, style="dim")
    print_warnings(out, result, shown)
    shown.update([BOX] * result.boxes)
    if stats:
        _print_reductions(out, result)
        _print_audit(out, result)
        _print_cross_check(out, result)
        _print_coverage(out, result)
        _print_constraints(out, result)
        put(out, _figures(result), 0)


def search_in_a_line(result: Result) -> str:
    """What a search has covered, for a report of many scopes."""
    return _searched(result, stats=False, with_depth=False) + _UNFINISHED * bool(result.stopped)


def _searched(result: Result, stats: bool, with_depth: bool = True) -> str:
    """What the search covered, in one sentence."""
    bounds = result.bounds
    found = [_states(result, stats)]
    # The depth of covering leaves out the steps that only send, so it is not the length of a run.
    if with_depth and not result.cover and not result.depths_are_bounds:
        found.append(f"up to {counted(result.depth, 'step')} from {bounds.start or 'the start'}")
    elif bounds.start:
        found.append(f"from {bounds.start}")
    if result.scope_ends:
        found.append(
            f"{number(result.scope_ends)} of them {'end' if result.scope_ends > 1 else 'ends'} "
            "only because of the scope"
        )
    if result.endless_ends:
        found.append(
            f"{counted(result.endless_ends, 'infinite run')} not checked, because the scope ends "
            f"{'it' if result.endless_ends == 1 else 'them'}"
        )
    if bounds.max_depth is not None:
        found.append(f"at most {bounds.max_depth} steps deep")
    if bounds.actions:
        found.append(f"only {len(bounds.actions)} of the actions")
    if bounds.constraints:
        many = f"{len(bounds.constraints)} constraints (--stats explains them)"
        which = many if bounds.constraints[1:] else bounds.constraints[0]
        found.append(f"only through states that satisfy {which}")
    if result.collision_chance > _LIKELY:
        wider_prints = (
            " (--save DIR uses wider fingerprints)"
            if result.distinct_states > _MANY and result.fingerprint_bits == 64
            else ""
        )
        found.append(
            f"probability of a fingerprint collision {result.collision_chance:.1g}{wider_prints}"
        )
    if result.trace is not None:
        # The search needs fewer states with one value, but a run is clearer with a value for each
        # request.
        wider = result.trace.origin.scope.sizes
        found += [
            f"the run is shown with {counted(wider[name], name)}"
            for name, size in result.origin.scope.sizes.items()
            if wider[name] != size
        ]
    return ", ".join([*found, duration(result.total_seconds)])


def _states(result: Result, stats: bool) -> str:
    """The number of states, and whether it is less than that of all reachable states."""
    if result.trace is not None and result.fallbacks and not result.distinct_states:
        return "a run was found before the search had counted its states"
    row = METHODS[result.method]
    is_reduced = reductions(result) and row.unit == row.plain_unit
    found = (kept if stats else in_plain_words)(result) + " after reductions" * bool(is_reduced)
    return f"{found} ({row.remark})" if stats and row.remark else found


def in_plain_words(result: Result) -> str:
    """Like `kept`, for a reader who does not know what a box is."""
    return counted(result.distinct_states, *METHODS[result.method].plain_unit)


def kept(result: Result) -> str:
    """What a search has kept, with its unit."""
    return counted(result.distinct_states, *METHODS[result.method].unit)


def reductions(result: Result) -> list[str]:
    """The reductions that were used, in words."""
    history = [f"unread history ignored ({', '.join(result.ignored)})"] if result.ignored else []
    return [*["symmetry"] * result.symmetry, *METHODS[result.method].reductions, *history]


def _print_reductions(out: Console, result: Result) -> None:
    if used := reductions(result):
        put(out, f"reductions: {', '.join(used)}", 0, style="dim")
    if result.certified:
        put(out, f"certificate: checked in {duration(result.certify_seconds)}", 0, style="dim")
    if result.loose:
        loose = ", ".join(result.loose)
        put(
            out,
            f"the boxes may also hold unreachable states; over-approximated: {loose}",
            0,
            style="dim",
        )
    if result.no_rounds:
        put(out, f"no rounds: {result.no_rounds}", 0, style="dim")
    if result.no_boxes:
        put(out, f"no boxes: {result.no_boxes}", 0, style="dim")
    if result.no_diagrams not in ("", ONE_PROCESS):
        put(out, f"no decision diagrams: {result.no_diagrams}", 0, style="dim")
    if result.depths_are_bounds:
        put(out, "depths are lower bounds: they leave out steps of a single node", 0, style="dim")


def _print_audit(out: Console, result: Result | Simulation) -> None:
    """Say that CPython has repeated a sample of a native search."""
    if result.audited_states and EXIT_STATUS[result.verdict] == 0:
        states = counted(result.audited_states, "state")
        put(out, f"audit: CPython agrees on a sample of {states}", 0, style="dim")


def _print_cross_check(out: Console, result: Result) -> None:
    """Say how much CPython has confirmed of a search by rounds."""
    if checked := result.cross_checked:
        of_runs = f"{counted(checked.states_of_runs, 'state')} of sorted runs"
        drawn = f"{number(checked.drawn_states)} drawn from the boxes"
        exits = counted(checked.exits, "exit")
        put(out, f"cross-check: CPython agrees on {of_runs}, {drawn}, and {exits}", 0, style="dim")


def print_warnings(out: Console, result: Figures, shown: set[str] | None = None) -> None:
    """Print the warnings that the reader has not seen yet, and add them to `shown`."""
    shown = set() if shown is None else shown
    for warning in result.warnings:
        if warning not in shown and not (warning in announced and also_gets_stderr(out)):
            put(out, f"warning: {warning}", 0, style="yellow")
        shown.add(warning)


def _print_coverage(out: Console, result: Figures) -> None:
    """Print how often each action was evaluated and enabled, and how many new states it led to.

    Then the witnesses that were reached.
    """
    table = Table(box=None, pad_edge=False)
    table.add_column("action", overflow="fold")
    method = result.method if isinstance(result, Result) else Method.STATES
    only, in_runs = METHODS[method].enabled, method is Method.ROUNDS
    for heading in (only,) if only else ("evaluated", "enabled", "new states"):
        table.add_column(heading, justify="right")
    for name, count in result.coverage.items():
        counts = [count.enabled] if only else [count.evaluated, count.enabled, count.new]
        table.add_row(Text(name), *map(number, counts))
    if result.coverage or not in_runs:
        out.print()
        out.print(table)
    unit = "step" if in_runs else "depth"
    if reached := [
        f"{name} ({unit} {depth})" for name, depth in result.witnesses.items() if depth is not None
    ]:
        put(out, f"witnesses reached: {', '.join(reached)}", 0)


def _print_constraints(out: Console, result: Result) -> None:
    """Print what each constraint of the search means."""
    if result.origin.protocol is not None:
        for constraint in result.origin.protocol.ir.of_kind("constraint"):
            if constraint.name in result.bounds.constraints:
                put(
                    out,
                    f"constraint {constraint.name}: "
                    f"{summary_of(constraint.doc) or 'not documented'}",
                    0,
                )


def _figures(result: Result) -> str:
    _, unit = METHODS[result.method].unit
    compiled = (
        f"compiling {duration(result.compile_seconds)}, " if result.engine == "native" else ""
    )
    if result.abandoned_seconds:
        compiled = f"abandoned searches {duration(result.abandoned_seconds)}, {compiled}"
    rate = (
        f" ({number(round(result.distinct_states / result.seconds))} {unit}/s)"
        if result.seconds >= 0.01
        else ""
    )
    chance = result.collision_chance
    collision = (
        f"{unit} compared in full"
        if chance == 0
        else f"probability of a fingerprint collision: {chance:.1e}"
    )
    return (
        f"{number(result.distinct_states)} distinct {unit}, {number(result.generated_states)} "
        f"generated, depth {result.depth}; "
        f"{compiled}exploring {duration(result.seconds)}{rate}, memory {in_bytes(result.memory)}; "
        f"{collision}"
    )


def _where(result: Result, stats: bool) -> str:
    """The meaning of the verdict."""
    if result.trace is not None and result.trace.loop is not None:
        return (
            f"{result.property}: after {counted(result.trace.loop, 'step')}, "
            f"{for_ever(result.trace.loop, len(result.trace.steps))}"
        )
    if result.trace is not None:
        return f"{result.property} after {length_of_run(result, stats)}"
    return with_reservations(holds_in([result], "this scope"), result)


def length_of_run(result: Result, stats: bool) -> str:
    """The number of steps of a finite counterexample, and whether fewer may suffice."""
    assert result.trace is not None
    steps = counted(len(result.trace.steps) - result.steps_before_start, "step")
    return steps + _shortest(result, stats)


def holds_in(results: Sequence[Result], scopes: str) -> str:
    """The meaning of HOLDS for the same properties in some scopes, which `scopes` names."""
    result = results[0]
    own = [
        name
        for name in result.properties
        if name not in (TYPE_INVARIANT, DEADLOCK, *result.temporal)
    ]
    states = "state within the bounds above" if result.bounds else f"reachable state of {scopes}"
    groups = ((own, states), (result.temporal, "fair run"))
    checked = ", and ".join(
        f"{counted(len(names), 'property is', 'properties are')} true in every {where}"
        for names, where in groups
        if names
    )
    if not checked:
        checked = (
            f"there is no deadlock in any {states}"
            if result.properties == (DEADLOCK,)
            else "no error was found, but the spec has no property to check"
        )
    return checked + evidence(results)


def evidence(results: Sequence[Result]) -> str:
    """The end of a passing verdict: how many properties are certified, and how many proved.

    A property counts as proved if the verdict of any of the scopes relies on its proof.
    """
    proved = {name for result in results for name in result.proved}
    by_solver = f"{len(proved)} proved by Z3"
    if not results or not all(result.certified for result in results):
        return f"; {by_solver}" if proved else ""
    if proved:
        return f"; {len(set(results[0].certified_properties) - proved)} certified, {by_solver}"
    return "; safety is certified" if results[0].temporal else CERTIFIED


def _shortest(result: Result, stats: bool) -> str:
    """Where the steps of a counterexample are counted from, and whether fewer may suffice."""
    start = f" from {result.bounds.start}" if result.bounds.start else ""
    if result.found_by_walk:
        return f"{start}\na random walk found this run, so it may not be the shortest"
    if result.bounds.constraints or result.bounds.actions:
        return f"{start}\na shorter run may exist"
    protocol = result.origin.protocol
    if (
        stats
        and result.eager
        and protocol
        and ScopeList.of(type(protocol)).unreduced_scope(protocol.scope) == protocol.scope
    ):
        return f"{start}\n--no-eager finds the shortest run"
    if result.eager:
        return f"{start}\na shorter run may exist"
    # A depth limit does not matter: the search is breadth-first.
    return f", the fewest{start or ' possible'}"


def print_refinement(out: Console, result: RefinementResult, *, full: bool, stats: bool) -> None:
    """Print what was compared, the counterexample, and the verdict.

    The last step of the counterexample is also shown in the abstract protocol.
    """
    print_origin(out, result.origin)
    depth = (
        "" if result.bounds.max_depth is None else f", at most {result.bounds.max_depth} steps deep"
    )
    steps = "all their steps" if result.boxes else counted(result.transitions, "step")
    compared = f"{steps} compared with {result.abstract}"
    if result.rounds:  # the boxes establish the invariants that this proof assumes
        compared = f"every step compared with {result.abstract} by Z3"
    searched = f"{_states(result, stats)}, {compared}, {duration(result.total_seconds)}{depth}"
    put(out, searched, 0, style="dim")
    print_warnings(out, result)
    if stats:
        _print_reductions(out, result)
        _print_audit(out, result)
        put(out, f"{result.engine} engine, mapping `{result.mapping}`, depth {result.depth}", 0)
    out.print()
    if result.trace is not None:
        print_trace(out, result.trace, full=full)
        out.print()
        print_images(out, result.abstract, result.trace, result.images)
        out.print()
    if result.trace is not None:
        print_verdict_and_caveats(
            out, result, f"step {len(result.trace.steps)} is not a step of {result.abstract}"
        )
        return
    found = f"every step in this scope is a step of {result.abstract} or a stutter{depth}"
    found += CERTIFIED * result.certified
    what_holds = partial(print_names, out, [f"the refinement mapping {result.mapping}"])
    print_verdict_and_caveats(out, result, found, what_holds=what_holds, stats=stats)


def print_simulation(
    out: Console, result: Simulation, *, full: bool = False, stats: bool = False
) -> None:
    """Print the report of random walks. The options are those of `print_result`."""
    print_origin(out, result.origin)
    walked = (
        f"{counted(result.walks, 'run')}, {counted(result.steps, 'step')}, "
        f"{counted(result.distinct_states, 'state')}"
    )
    put(
        out,
        f"{walked}, seed {result.seed}, {duration(result.compile_seconds + result.seconds)}",
        0,
        style="dim",
    )
    print_warnings(out, result)
    if stats:
        _print_audit(out, result)
        _print_coverage(out, result)
    print_end(out, result, _after_walks(result), full=full)


def _after_walks(result: Simulation) -> str:
    """The meaning of the verdict on random walks."""
    if result.trace is not None:
        return f"{result.property} in run {result.walks}\na shorter run may exist"
    return f"no property fails in {counted(result.walks, 'random run')}"
