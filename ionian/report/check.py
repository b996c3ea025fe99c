"""The reports of `check`, `refine` and `simulate`: progress, counterexample, figures, verdict.

Other reports use its parts.
"""

from __future__ import annotations

import re
import shlex
import textwrap
from collections.abc import Callable, Collection, Sequence
from contextlib import AbstractContextManager
from typing import IO

from rich.console import Console
from rich.table import Table
from rich.text import Text

from ionian.report.caveats import meaning, routine_lines
from ionian.report.lanes import print_lanes
from ionian.report.terminal import TextConsole
from model_check.behaviour.evaluation import DEADLOCK, TYPE_INVARIANT
from model_check.behaviour.explain import Explanation
from model_check.behaviour.lanes import diagram, for_ever
from model_check.behaviour.progress import announced, live
from model_check.behaviour.trace import Origin, Trace
from model_check.behaviour.verdict import EXIT_STATUS, EngineResult, Judged
from model_check.behaviour.wording import counted, duration, in_bytes, number, summary_of
from model_check.explore.check import Result
from model_check.explore.contract import Figures, Progress
from model_check.explore.estimate import DISK_BYTES, estimate
from model_check.explore.ladder import Ladder
from model_check.explore.plan import ONE_PROCESS
from model_check.explore.refine import RefinementResult
from model_check.explore.simulate import Simulation
from spec.language import State, Step

_COLOURS = {0: "green", 1: "red", 3: "yellow"}
"""The colour of a verdict, by its exit status."""
BOX = "sets of states; --no-boxes counts single states"
_SHORT = 24
_LIKELY = 1e-6
"""If the probability of a fingerprint collision is at least this, the verdict names it."""
_MANY = 10**8
"""A search of more states than this should use wide fingerprints."""


def console(
    file: IO[str] | None = None, *, stderr: bool = False, width: int | None = None
) -> Console:
    """A console that prints texts unchanged. Without a terminal, it has 80 columns."""
    # In a notebook, rich would write into the cell instead of the file, and would force colours.
    return TextConsole(
        file=file,
        stderr=stderr,
        width=width,
        force_jupyter=False,
        force_terminal=None if file is None else file.isatty(),
        highlight=False,
        markup=False,
        emoji=False,
        soft_wrap=False,
    )


def live_progress(
    out: Console, *, with_verdict: bool = True
) -> AbstractContextManager[Callable[[Progress], None]]:
    """Show the progress of a search while the body runs, and a verdict whose report is slow."""
    return live(out, progress_line, with_verdict=with_verdict)


def progress_line(now: Progress) -> Text:
    """The figures of a running search, on one line."""
    if now.boxes or now.diagrams:
        unit = ("box", "boxes") if now.boxes else ("state", "states")
        found, tasks = counted(now.distinct_states, *unit), counted(now.frontier, "task")
        costs = f"{now.seconds:.0f} s  memory {in_bytes(now.memory)}"
        return Text(f"{found}  {tasks} left in this round  {costs}", style="dim")
    rate = now.distinct_states / now.seconds if now.seconds else 0
    return Text(
        f"depth {now.depth}  {number(now.distinct_states)} distinct of "
        f"{number(now.generated_states)} states  {number(round(rate))}/s\n"
        f"frontier {number(now.frontier)}  {now.seconds:.0f} s"
        + (f"  memory {in_bytes(now.memory)}" if now.memory else "")
        + (f"  busiest action {now.busiest_action}" if now.busiest_action else "")
        + (
            f"\nexpecting {_costs(now.expected, now.seconds / now.distinct_states, now.cover)}"
            if now.expected
            else ""
        ),
        style="dim",
    )


def expectation(result: Result) -> str:
    """How large an unfinished search will be, from its levels so far."""
    if result.boxes:
        return "estimate: none for boxes; --no-boxes estimates the slower search over states"
    if result.diagrams:
        return "estimate: none for diagrams; --estimate is for the slower search over states"
    expected = estimate(result.levels, result.bounds.max_depth)
    if expected is None:
        return "estimate: too early to say how many states there are"
    return f"estimate: {_costs(expected, result.seconds / result.distinct_states, result.cover)}"


def _costs(expected: tuple[int, int], seconds: float, cover: bool) -> str:
    """States, time and disk of a whole search, if each state takes some seconds."""
    times = " to ".join(_long(count * seconds) for count in expected)
    if cover:  # a saved search has no covering, and many more states
        return f"{_range(expected)} states in all, {times}"
    disk = " to ".join(in_bytes(count * DISK_BYTES) for count in expected)
    return f"{_range(expected)} states in all, {times}; --save needs {disk} of disk"


def _long(seconds: float) -> str:
    """A duration of seconds to days, roughly."""
    for unit, size, most in (("s", 1, 120), ("min", 60, 120), ("h", 3600, 48)):
        if seconds < most * size:
            return f"{seconds / size:.0f} {unit}"
    return f"{seconds / 86400:.0f} days"


def _range(expected: tuple[int, int]) -> str:
    """Two numbers with two digits that count: `1,200,000 to 8,500,000`."""
    return " to ".join(number(int(float(f"{count:.1e}"))) for count in expected)


def put(out: Console, text: str, indent: int, *, first: int | None = None, style: str = "") -> None:
    """Print an indented text.

    It is wrapped at the console's width, and the lines after the first are indented further.
    """
    start = " " * (indent if first is None else first)
    wrapped = textwrap.wrap(
        text,
        out.width,
        initial_indent=start,
        subsequent_indent=" " * (indent + 2),
        break_on_hyphens=False,
        drop_whitespace=True,
    )
    for line in wrapped or [""]:
        out.print(Text(line, style=style), soft_wrap=True)


def print_result(out: Console, result: Result, *, full: bool = False, stats: bool = False) -> None:
    """Print the report of a check: what was searched, the counterexample, and last the verdict.

    `full` shows all variables of a counterexample, `stats` the counts behind the verdict.
    """
    print_origin(out, result.origin)
    put(out, _searched(result), 0, style="dim")
    if result.no_diagrams == ONE_PROCESS:
        put(out, f"searched state by state: {ONE_PROCESS}", 0, style="dim")
    if result.proved and result.found_nothing:
        put(out, f"shown by Z3, to keep the reductions: {', '.join(result.proved)}", 0, style="dim")
    print_warnings(out, result)
    if stats:
        _print_reductions(out, result)
        _print_audit(out, result)
        _print_coverage(out, result)
        _print_constraints(out, result)
        put(out, _figures(result), 0)
    if result.trace is None and result.unjudged is not None:
        out.print()
        print_trace(out, result.unjudged, full=full)
    print_end(out, result, _where(result), full=full, joint="; but ")


def print_end(
    out: Console, result: EngineResult, found: str, *, full: bool, joint: str = "; "
) -> None:
    """Print the end of a report: the counterexample, if there is one, then the verdict."""
    if result.trace is not None and result.explanation is not None:
        out.print()
        print_counterexample(out, result.trace, result.explanation, full=full)
    out.print()
    print_judgement(out, result, found, joint)


def print_judgement(out: Console, result: Judged, found: str, joint: str = "; ") -> None:
    """Print a verdict with all its caveats. `found` is its meaning, unless one rules it out."""
    caveats = result.caveats
    print_verdict(out, result.verdict, meaning(found, caveats, joint if result else "; "))
    for line in routine_lines(caveats):
        put(out, line, 0, style="dim")


def print_verdict(out: Console, verdict: str, where: str) -> None:
    """Print a verdict with its meaning, wrapped between words."""
    for line in verdict_line(verdict, where).wrap(out, out.width):
        line.rstrip()
        out.print(line)


def print_origin(out: Console, origin: Origin) -> None:
    """Print what was checked, as arguments for a command."""
    _print_command(out, shlex.join(origin.arguments()), "bold")


def _print_command(out: Console, command: str, style: str) -> None:
    """Print a command so that it can be copied: a long one continues after a backslash."""
    lines = textwrap.wrap(
        command,
        out.width - 2,
        subsequent_indent="  ",
        break_on_hyphens=False,
        break_long_words=False,
    )
    out.print(Text(" \\\n".join(lines), style=style), soft_wrap=True)


def _searched(result: Result) -> str:
    """What the search covered, in one sentence."""
    bounds = result.bounds
    found = [_states(result)]
    # The depth of covering leaves out the steps that only send, so it is not the length of a run.
    if not result.cover and not result.depths_are_bounds:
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
            f"{counted(result.endless_ends, 'endless run')} not judged, because the scope ends "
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
    return ", ".join([*found, duration(result.compile_seconds + result.seconds)])


def _states(result: Result) -> str:
    """The number of states, and whether it is less than that of all reachable states."""
    if result.boxes:
        return f"{kept(result)} ({BOX})"
    if result.diagrams:
        return f"{kept(result)}{' after reductions' * bool(result.ignored)} (in diagrams)"
    return f"{kept(result)} after reductions" if reductions(result) else kept(result)


def kept(result: Result) -> str:
    """What a search has kept, with its unit."""
    count = result.distinct_states
    return counted(count, "box", "boxes") if result.boxes else counted(count, "state")


def reductions(result: Result) -> list[str]:
    """The reductions that were used, in words."""
    history = [f"unread history ignored ({', '.join(result.ignored)})"] if result.ignored else []
    return [
        *["symmetry"] * result.symmetry,
        *["partial-order reduction, dead messages dropped"] * result.eager,
        *["covering (depths leave out steps that only send)"] * (result.cover and not result.boxes),
        *["covering, boxes (depths count only the steps between boxes)"] * result.boxes,
        *history,
    ]


def _print_reductions(out: Console, result: Result) -> None:
    if used := reductions(result):
        put(out, f"reductions: {', '.join(used)}", 0, style="dim")
    if result.loose:
        loose = ", ".join(result.loose)
        put(out, f"the boxes also hold unreachable states; loose: {loose}", 0, style="dim")
    if result.no_boxes:
        put(out, f"no boxes: {result.no_boxes}", 0, style="dim")
    if result.no_diagrams not in ("", ONE_PROCESS):
        put(out, f"no diagrams: {result.no_diagrams}", 0, style="dim")
    if result.depths_are_bounds:
        put(out, "depths are lower bounds: they leave out steps of a single node", 0, style="dim")


def _print_audit(out: Console, result: Result | Simulation) -> None:
    """Say that CPython has repeated a sample of a native search."""
    if result.audited_states and EXIT_STATUS[result.verdict] == 0:
        states = counted(result.audited_states, "state")
        put(out, f"audit: CPython agrees on a sample of {states}", 0, style="dim")


def print_warnings(out: Console, result: Figures) -> None:
    """Print the warnings of a search or of random walks."""
    for warning in result.warnings:
        is_on_screen = out.is_terminal and console(stderr=True).is_terminal and warning in announced
        if not is_on_screen:
            put(out, f"warning: {warning}", 0, style="yellow")


def print_trace(out: Console, trace: Trace, *, full: bool = False) -> None:
    """Print a behaviour in lanes. `full` shows all variables that each step changes."""
    if full or trace.origin.protocol is None:
        print_steps(out, "initial state", [step for step, _ in trace.steps], trace.states)
        if trace.loop is not None:
            put(out, f"then {for_ever(trace.loop, len(trace.steps))}", 6)
    else:
        print_lanes(out, diagram(trace.origin.protocol, trace))


def print_steps(
    out: Console,
    start: str,
    steps: Sequence[Step],
    states: Sequence[State],
    matters: Collection[str] | None = None,
) -> None:
    """Print the first state, then each step with its changes.

    If the last step has no value, there is no state after it.

    `matters` names the variables of the first state that are shown first; the others follow,
    marked. None for no such order.
    """
    out.print(Text(f"   0  {start}", style="bold"))
    others = [name for name, _ in states[0].items() if matters is not None and name not in matters]
    for heading, names in (
        ("", [name for name, _ in states[0].items() if name not in others]),
        ("not read by this step or property:", others),
    ):
        if heading and names:
            put(out, heading, 6, style="dim")
        for line in repr(
            State(tuple(names), tuple(states[0][name] for name in names))
        ).splitlines():
            put(out, line, 8, style="dim" if heading else "")
    for position, step in enumerate(steps, start=1):
        put(out, f"{position:>4}  {step}", 6, first=0, style="bold")
        if position < len(states):
            for line in states[position - 1].diff(states[position]) or ["(nothing changes)"]:
                put(out, line, 8)


def print_counterexample(
    out: Console, trace: Trace, explanation: Explanation, *, full: bool = False
) -> None:
    """Print a behaviour, then the violated property, the conjunct that fails, and its values."""
    print_trace(out, trace, full=full)
    out.print()
    print_explanation(out, explanation)


def print_explanation(out: Console, found: Explanation) -> None:
    """Print a violated property.

    The text has its meaning, the failing conjunct with its place, and the values that falsify it.
    """
    put(out, f"{summary_of(found.doc) or found.property}  ({found.place})", 0, style="bold")
    put(out, f"false: {found.conjunct}  ({found.conjunct_place})", 2)
    if found.given:
        put(out, f"given: {' and '.join(found.given)}", 2)
    shown = found.facts()
    short = [text for text in shown if len(text) <= _SHORT]
    if short:
        put(out, ", ".join(short), 2)
    for text in shown:
        if text not in short:
            put(out, text, 2)
    if difference := _difference(found):
        put(out, difference, 2)


def _difference(found: Explanation) -> str:
    """For two records that should be equal and are so in part: what differs.

    In a small scope, two writes often carry the same value.
    """
    values = dict(found.values)
    sides = [
        re.fullmatch(r"(\w+)\(([^()]*)\)", values.get(side, ""))
        for side in found.conjunct.split(" == ")
    ]
    if len(sides) != 2 or sides[0] is None or sides[1] is None or sides[0][1] != sides[1][1]:
        return ""
    one, other = (side[2].split(", ") for side in sides if side)
    same = [field for field in one if field in other]
    different = [field.partition("=")[0] for field in one if field not in other]
    return (
        f"Not the same {sides[0][1]}: {', '.join(different)} differs. In this small scope, "
        f"both have {', '.join(same)}."
        if same
        else ""
    )


def _print_coverage(out: Console, result: Figures) -> None:
    """Print how often each action was evaluated and enabled, and how many new states it led to.

    Then the witnesses that were reached.
    """
    table = Table(box=None, pad_edge=False)
    table.add_column("action", overflow="fold")
    in_boxes = isinstance(result, Result) and result.boxes
    in_sets = in_boxes or (isinstance(result, Result) and result.diagrams)
    only = "enabled in boxes" if in_boxes else "enabled"
    for heading in (only,) if in_sets else ("evaluated", "enabled", "new states"):
        table.add_column(heading, justify="right")
    for name, count in result.coverage.items():
        counts = [count.enabled] if in_sets else [count.evaluated, count.enabled, count.new]
        table.add_row(Text(name), *map(number, counts))
    out.print()
    out.print(table)
    if reached := [
        f"{name} (depth {depth})" for name, depth in result.witnesses.items() if depth is not None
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
    unit = "boxes" if result.boxes else "states"
    compiled = (
        f"compiling {duration(result.compile_seconds)}, " if result.engine == "native" else ""
    )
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


def _where(result: Result) -> str:
    """The meaning of the verdict."""
    if result.trace is not None and result.trace.loop is not None:
        return (
            f"{result.property}: after {counted(result.trace.loop, 'step')}, "
            f"{for_ever(result.trace.loop, len(result.trace.steps))}"
        )
    if result.trace is not None:
        return (
            f"{result.property} after {counted(len(result.trace.steps), 'step')}{_shortest(result)}"
        )
    own = [
        name
        for name in result.properties
        if name not in (TYPE_INVARIANT, DEADLOCK, *result.temporal)
    ]
    states = "state within the bounds above" if result.bounds else "reachable state of this scope"
    groups = ((own, states), (result.temporal, "fair run"))
    checked = ", and ".join(
        f"{counted(len(names), 'property', 'properties')}, in every {where}"
        for names, where in groups
        if names
    )
    if not checked:
        checked = (
            f"no deadlock in any {states}"
            if result.properties == (DEADLOCK,)
            else "no error was found, but the spec has no property to check"
        )
    return checked


def _shortest(result: Result) -> str:
    """Whether a shorter counterexample may exist."""
    protocol = result.origin.protocol
    if (
        result.eager
        and protocol
        and Ladder.of(type(protocol)).unreduced_scope(protocol.scope) == protocol.scope
    ):
        return "; --no-eager finds the shortest run"
    if result.eager or result.bounds.constraints or result.bounds.actions:
        return "; a shorter run may exist"
    # A limit of the depth does not matter: the search is breadth-first.
    return (
        f", the fewest from {result.bounds.start}"
        if result.bounds.start
        else ", the fewest possible"
    )


def print_images(out: Console, abstract: str, trace: Trace, images: tuple[State, ...]) -> None:
    """Print the last step of a trace as the abstract protocol sees it, which forbids it.

    A trace without steps shows its initial state instead.
    """
    what = (
        f"No step of {abstract} does what step {len(trace.steps)} does to its state"
        if images[1:]
        else f"{abstract} does not start in this state"
    )
    put(out, f"{what}:", 0, style="bold")
    print_change(out, *images)


def print_change(out: Console, before: State, after: State | None = None) -> None:
    """Print what changes between two states, or all of a single state."""
    for line in repr(before).splitlines() if after is None else before.diff(after):
        put(out, line, 2)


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
    put(out, f"{_states(result)}, {compared}, {duration(result.seconds)}{depth}", 0, style="dim")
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
        print_judgement(
            out, result, f"step {len(result.trace.steps)} is not a step of {result.abstract}"
        )
        return
    where = f"in every reachable state of this scope{depth}"
    found = f"every step is a step of {result.abstract} or a stutter, {where}"
    print_judgement(out, result, found, "; but ")


def print_simulation(
    out: Console, result: Simulation, *, full: bool = False, stats: bool = False
) -> None:
    """Print the report of random walks. The options are those of `print_result`."""
    print_origin(out, result.origin)
    walked = (
        f"{counted(result.walks, 'walk')}, {counted(result.steps, 'step')}, "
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
        return f"{result.property} in walk {result.walks}; a shorter run may exist"
    return "in these walks"


def print_next(out: Console, text: str) -> None:
    """Print the next useful command, if there is one."""
    for line in text.splitlines():
        if line.startswith("next: ionian "):
            _print_command(out, line, "dim")
        else:
            put(out, line, 0, style="dim")


def verdict_line(verdict: str, where: str) -> Text:
    """The last line of a report."""
    colour = "red" if verdict == "not_proved" else _COLOURS[EXIT_STATUS[verdict]]
    return Text(verdict.replace("_", " ").upper(), style=f"bold {colour}") + Text(
        f"  {where}", style="not bold default"
    )


def print_verdict_on_file(out: Console, verdict: str, where: str) -> None:
    """Print a verdict that names a file.

    In a terminal it is wrapped between words; elsewhere it stays one line, for `grep`.
    """
    out.print(verdict_line(verdict, where), soft_wrap=not out.is_terminal)
