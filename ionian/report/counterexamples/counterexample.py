"""Prints a run of a spec, and why it violates a property or a refinement."""

import math
import re
from collections.abc import Callable, Collection, Iterator, Sequence

from rich.console import Console
from rich.text import Text

from ionian.model_check.shared.explaining.columns import Answers, first_title, for_ever
from ionian.model_check.shared.explaining.explain import Explanation
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.verdicts.verdict import EngineResult
from ionian.model_check.shared.words.wording import summary_of
from ionian.report.counterexamples.columns import print_columns
from ionian.report.counterexamples.other_invariants import other_invariants
from ionian.report.counterexamples.questions import answers_in, diagram_with_answers
from ionian.report.counterexamples.shown_first import with_those_first
from ionian.report.shared.printing import print_verdict_and_caveats, put
from ionian.spec.language import Protocol, State, Step

_SHORT = 24


def print_end(
    out: Console,
    result: EngineResult,
    found: str,
    *,
    full: bool,
    what_holds: Callable[[], None] | None = None,
    stats: bool = True,
) -> None:
    """Print the end of a report: the counterexample, if there is one, then the verdict."""
    if result.trace is not None and result.explanation is not None:
        out.print()
        print_counterexample(out, result.trace, result.explanation, full=full)
    out.print()
    print_verdict_and_caveats(out, result, found, what_holds=what_holds, stats=stats)


def print_trace(out: Console, trace: Trace, *, full: bool = False) -> None:
    """Print a run as a table. `full` shows all variables that each step changes."""
    if full or trace.origin.protocol is None:
        protocol = trace.origin.protocol
        start = "initial state" if protocol is None else first_title(protocol, trace.initial)
        print_steps(
            out, start, [step for step, _ in trace.steps], trace.states, answers=answers_in(trace)
        )
        if trace.loop is not None:
            put(out, f"then {for_ever(trace.loop, len(trace.steps))}", 6)
    else:
        protocol = trace.origin.protocol
        print_columns(out, with_those_first(diagram_with_answers(protocol, trace), protocol, trace))


def print_steps(
    out: Console,
    start: str,
    steps: Sequence[Step],
    states: Sequence[State],
    matters: Collection[str] | None = None,
    answers: Sequence[Answers] = (),
) -> None:
    """Print the first state, then each step with its changes.

    If the last step evaluates an undefined expression, there is no state after it.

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
    _print_answers(out, answers, 0)
    for position, step in enumerate(steps, start=1):
        put(out, f"{position:>4}  {step}", 6, first=0, style="bold")
        if position < len(states):
            for line in states[position - 1].diff(states[position]) or ["(nothing changes)"]:
                put(out, line, 8)
            _print_answers(out, answers, position)
    for legend in filter(None, (each.legend for each in answers)):
        put(out, legend, 0, style="dim")


def _print_answers(out: Console, answers: Sequence[Answers], number: int) -> None:
    for each in answers:
        put(out, each.line(number), 8, style="cyan" if each.changes_at(number) else "dim")


def print_counterexample(
    out: Console, trace: Trace, explanation: Explanation, *, full: bool = False
) -> None:
    """Print a behaviour, then the violated property, the conjunct that fails, and its values."""
    print_trace(out, trace, full=full)
    out.print()
    print_explanation(out, explanation)
    print_other_invariants(out, trace.origin.protocol, trace)


def print_other_invariants(out: Console, protocol: Protocol | None, trace: Trace) -> None:
    """Print which further invariants are false at the end of a counterexample."""
    for line in other_invariants(protocol, trace) if protocol is not None else ():
        put(out, line, 2, first=0)


def print_explanation(out: Console, found: Explanation) -> None:
    """Print a violated property.

    The text has its meaning, the failing conjunct with its place, and the values that falsify it.
    """
    put(out, f"{summary_of(found.doc) or found.property}  ({found.place})", 0, style="bold")
    for depth, line in reason_lines(found, width=out.width):
        put(out, line, 2 + 2 * depth)


def reason_lines(
    found: Explanation, depth: int = 0, width: float = math.inf
) -> Iterator[tuple[int, str]]:
    """The lines of a reason, and of those within it, each with its depth of nesting.

    Short values share a line, as long as it fits into `width` with its indentation.
    """
    lines = [f"{found.label}: {found.conjunct}  ({found.conjunct_place})"]
    if found.given:
        lines.append(f"given: {' and '.join(found.given)}")
    facts = found.facts()
    lines += _joined([text for text in facts if len(text) <= _SHORT], width - 2 - 2 * depth)
    lines += [text for text in facts if len(text) > _SHORT]
    lines.append(_difference(found))
    yield from ((depth, line) for line in lines if line)
    for inner in found.inner:
        yield depth, f"{inner.property}:"
        yield from reason_lines(inner, depth + 1, width)


def _joined(facts: Sequence[str], width: float) -> list[str]:
    """Wrapping between words would separate a name from its value."""
    lines: list[str] = []
    for fact in facts:
        if lines and len(longer := f"{lines[-1]}, {fact}") <= width:
            lines[-1] = longer
        else:
            lines.append(fact)
    return lines


def _difference(found: Explanation) -> str:
    """For two records that should be equal and are so in part: what differs.

    In a small scope, two writes often carry the same value.
    """
    values = dict(found.values)
    sides = [
        re.fullmatch(r"(\w+)\(([^(){}\[\]]*)\)", values.get(side, ""))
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
        if same and different
        else ""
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
