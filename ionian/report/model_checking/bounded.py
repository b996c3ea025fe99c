"""The reports of `ionian bmc` and `ionian induct`."""

import io
import itertools
from collections.abc import Callable
from functools import partial

from rich.console import Console
from rich.table import Table
from rich.text import Text

from ionian.language import ir
from ionian.model_check.bounded.bmc import BmcResult
from ionian.model_check.bounded.counterexample import Counterexample
from ionian.model_check.bounded.induction import InductionResult
from ionian.model_check.shared.words.wording import counted, duration, number
from ionian.platforms.progress import shown_early
from ionian.report.counterexamples.counterexample import (
    print_change,
    print_counterexample,
    print_end,
    print_explanation,
    print_steps,
)
from ionian.report.counterexamples.questions import answers_in_steps
from ionian.report.model_checking.cross_check import MISSED, print_cross_check, refuted
from ionian.report.shared.printing import (
    also_gets_stderr,
    console,
    print_origin,
    print_verdict_and_caveats,
    put,
)
from ionian.report.shared.property_names import in_order, print_names, print_property_names
from ionian.spec.language import Protocol


def print_bmc(out: Console, result: BmcResult, *, full: bool = False, stats: bool = False) -> None:
    """Print the report of bounded model checking. The options are those of `print_result`."""
    print_origin(out, result.origin)
    through = (
        f", through states that satisfy {' and '.join(result.bounds.constraints)}"
        if result.bounds.constraints
        else ""
    )
    start = f" from {result.bounds.start}" if result.bounds.start else ""
    put(
        out,
        f"Z3 looks for a violation within {counted(result.max_depth, 'step')}{start}{through}.",
        0,
        style="dim",
    )
    if stats and result.verdict == "holds":
        print_cross_check(out, result.cross_check)
    if stats:
        _print_depths(out, result)
    names = result.properties
    what_holds = partial(print_property_names, out, result.origin.protocol, names, full=full)
    print_end(out, result, _where(result), full=full, what_holds=what_holds)


def _print_depths(out: Console, result: BmcResult) -> None:
    """Print the cost of each depth, and how symmetry has made the search smaller."""
    table = Table("steps", "seconds", box=None, pad_edge=False)
    for depth, seconds in enumerate(result.depth_seconds):
        table.add_row(str(depth), f"{seconds:.2f}")
    out.print()
    out.print(table)
    put(out, f"{number(result.clauses)} clauses, {duration(result.seconds)} in all", 0)
    if result.ordered_sorts:
        put(
            out,
            f"symmetry: a new element of {' or '.join(result.ordered_sorts)} is always the "
            "next unused one",
            0,
        )


def _where(result: BmcResult) -> str:
    """The meaning of the verdict."""
    if result.cross_check is not None and result.cross_check.refutation is not None:
        return refuted(result.cross_check.refutation)
    if result.verdict == "violated" and result.bounds.constraints:
        steps = counted(result.depth, "step")
        start = f" from {result.bounds.start}" if result.bounds.start else ""
        return f"{result.property} after {steps}{start}\na shorter run may exist"
    if result.verdict == "violated":
        return (
            f"{result.property} after {counted(result.depth, 'step')}, "
            f"the fewest from {result.bounds.start or 'the start'}"
        )
    return f"no run of up to {counted(result.depth, 'step')} in this scope violates a property"


def print_induction(out: Console, result: InductionResult, stats: bool = False) -> None:
    """Print the report of an attempt at induction."""
    print_origin(out, result.origin)
    put(out, f"Z3 tries {_how(result)}.", 0, style="dim")
    if stats:
        print_cross_check(out, result.cross_check)
    if stats and result.goals:
        table = Table("property", "", box=None, pad_edge=False)
        table.add_column("seconds", justify="right")
        for name, (word, seconds) in result.goals.items():
            table.add_row(
                name,
                Text(word, style="" if word == "inductive" else "bold yellow"),
                f"{seconds:.2f}",
            )
        out.print()
        out.print(table)
    out.print()
    for word in ("inductive", "not inductive"):
        names = [name for name, (found, _) in result.goals.items() if found == word]
        if (
            names
            and result.verdict != "holds"
            and (result.cross_check is None or result.trace is None)
        ):
            put(out, f"{word}: {', '.join(names)}", 0)
    if result.counterexample is not None and result.verdict != "violated":
        out.print()
        print_counterexample_to_induction(
            out,
            None if result.origin.protocol is None else result.origin.protocol.ir,
            result.counterexample,
            cluster=result.origin.protocol,
        )
        out.print()
    if result.trace is not None and result.explanation is not None:
        print_counterexample(out, result.trace, result.explanation)
        out.print()
    what_holds = partial(_print_goals, out, result)
    print_verdict_and_caveats(out, result, _induction_where(result), what_holds=what_holds)


def _print_goals(out: Console, result: InductionResult) -> None:
    protocol = result.origin.protocol
    stated = [] if protocol is None else in_order(type(protocol), result.goals)
    print_names(out, dict.fromkeys([*(each.name for each in stated), *result.goals]))


def _how(result: InductionResult) -> str:
    few = (
        f" with at most {result.slots} members in {' and in '.join(result.bounded)}"
        if result.bounded
        else ""
    )
    if result.k == 1:
        return f"every step from every state{few} that satisfies all invariants"
    return f"every {result.k} steps through different states{few} that satisfy all invariants"


def print_counterexample_to_induction(
    out: Console,
    protocol: ir.ProtocolIR | None,
    found: Counterexample,
    start: str = "a state that satisfies all invariants",
    word: str = "This step does not preserve",
    cluster: Protocol | None = None,
) -> None:
    """Print the states and steps, and the property that fails at the end.

    If the user asked, also say whether the first state is reachable.

    Variables that neither the steps nor the property read come last. `cluster` is the protocol at
    the sizes of the states, which `--show` needs.
    """
    title = "Counterexample to induction"
    if found.steps:
        title += ": a step from some state, perhaps not a reachable one"
    matters = None if protocol is None else _variables_that_matter(protocol, found)
    answers = () if cluster is None else answers_in_steps(cluster, found.steps, found.states)

    def print_to(target: Console) -> None:
        target.print(Text(title))
        print_steps(target, start, found.steps, found.states, matters, answers)
        target.print()
        _print_failed_goal(target, found, word)

    if _is_on_screen(out, print_to):
        put(out, "The counterexample to induction is shown above.", 0)
    else:
        print_to(out)
    if found.reachable:
        words = {
            "reachable": "State 0 is reachable",
            "not reachable": "State 0 is not reachable at this scope, so this is not a violation",
        }
        put(
            out,
            f"{words.get(found.reachable, 'It is not known whether state 0 is reachable')} "
            f"({found.searched}).",
            0,
        )


def _is_on_screen(out: Console, print_to: Callable[[Console], None]) -> bool:
    """Whether the reader has seen this very text beside the progress."""
    if not shown_early or not also_gets_stderr(out):
        return False
    text = io.StringIO()
    print_to(console(text, width=out.width))
    return any(text.getvalue() in finding for finding in shown_early)


def _print_failed_goal(out: Console, found: Counterexample, word: str) -> None:
    if found.explanation is not None:
        put(out, f"{word} {found.goal}:", 0, style="bold yellow")
        print_explanation(out, found.explanation)
    elif found.images:
        what = (
            f"No step of the abstract protocol ({found.goal}) does this"
            if found.steps
            else f"The abstract protocol ({found.goal}) does not start like this"
        )
        put(out, f"{what}:", 0, style="bold yellow")
        print_change(out, *found.images)
    else:
        put(
            out,
            "This step evaluates an undefined expression:"
            if found.without_value
            else f"{word} {found.goal}",
            0,
            style="bold yellow",
        )
        if found.without_value:
            put(out, found.without_value, 2)


def _variables_that_matter(protocol: ir.ProtocolIR, found: Counterexample) -> set[str] | None:
    """The variables that the steps or the violated property read, or that the steps change.

    None for all: the goal is not a property.
    """
    goal = next((p for p in protocol.properties if p.name == found.goal), None)
    if goal is None:
        return None
    actions = [protocol.action(step.action) for step in found.steps]
    parts = ir.walk_all(
        (goal.body, *(part for act in actions for part in (*act.parameters, *act.body)))
    )
    changed = {
        name
        for before, after in itertools.pairwise(found.states)
        for name, value in before.items()
        if after[name] != value
    }
    return changed | {item.variable for item in parts if isinstance(item, ir.Read)}


def _induction_where(result: InductionResult) -> str:
    """The meaning of the verdict."""
    if result.cross_check is not None and result.cross_check.refutation is not None:
        beyond = (
            "CPython found this run; "
            f"Z3 tried only sets of up to {counted(result.slots, 'member')} (--max-set-size)"
        )
        return refuted(result.cross_check.refutation, beyond if result.bounded else MISSED)
    if result.violation is not None:
        return (
            f"{result.property} after {counted(result.violation.depth, 'step')}, "
            "the fewest possible"
        )
    if result.counterexample is not None and result.counterexample.reachable == "reachable":
        return "the step above can happen; correct the spec"
    if result.counterexample is None:
        are = counted(len(result.goals), "property is", "properties together are")
        return f"{are} inductive in this scope"
    if result.counterexample.reachable != "not reachable":
        return "no violation found\nif state 0 is unreachable, add an invariant that excludes it"
    return "no violation found; add an invariant that excludes state 0"
