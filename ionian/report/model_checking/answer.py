"""The report of `check --witness` and `check --invariant`: the run, and then yes or no."""

from collections.abc import Sequence

from rich.console import Console

from ionian.checks.questions import Answer
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.loading.conditions import FILE, Claim
from ionian.model_check.shared.running.itf import Json
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.words.wording import counted, summary_of
from ionian.report.counterexamples.counterexample import (
    print_other_invariants,
    print_trace,
    reason_lines,
)
from ionian.report.model_checking.check import evidence, length_of_run, print_search
from ionian.report.model_checking.reservations import with_reservations
from ionian.report.model_checking.scope_rows import print_walks
from ionian.report.model_checking.several_scopes import (
    Shown,
    print_proved,
    print_scopes_searched,
)
from ionian.report.shared.printing import print_verdict_and_caveats, put


def print_answer(
    out: Console,
    answer: Answer,
    *,
    full: bool = False,
    stats: bool = False,
    shown: Shown | None = None,
) -> None:
    """Print what was searched, the run with its values, and the answer."""
    shown = shown or Shown()
    checked = answer.checked
    is_one_search = isinstance(checked.searched, Result)
    if not is_one_search:
        print_scopes_searched(out, checked, stats=stats, shown=shown)
    elif answer.trace is None:
        print_search(out, answer.searches[0], stats=stats, shown=shown.notes)
    if answer.trace is not None:
        print_search(out, _with_the_run(answer), stats=stats, shown=shown.notes)
    else:
        print_walks(out, checked.walked)
    out.print()
    if answer.trace is None:
        print_claims(out, answer.claims)
        # The verdict then has only the objection.
        if checked.objection and checked.searched.objections:
            put(out, _without_a_run(answer), 0)
        scopes = [answer.origin] if is_one_search else []
    else:
        _print_run(out, answer, answer.trace, full=full)
        scopes = [answer.trace.origin]
    out.print()

    def what_holds() -> None:
        if answer.is_proved:
            print_proved(out, checked)

    meaning = _meaning(answer, stats)
    print_verdict_and_caveats(
        out, answer, meaning, what_holds=what_holds, stats=stats, scopes=scopes
    )


def _with_the_run(answer: Answer) -> Result:
    found = answer.checked.violated
    assert found is not None
    return found


def print_claims(out: Console, claims: Sequence[Claim]) -> None:
    """Print each condition, with the name by which the rest of a report calls it."""
    for claim in claims:
        name = claim.name if claim.body else claim.condition.kind
        put(out, f"{name}: {claim.condition.text}", 0, style="bold")


def _print_run(out: Console, answer: Answer, run: Trace, *, full: bool) -> None:
    # This one names the claim, so the table can show the variables that the claim reads.
    print_trace(out, answer.checked.trace or run, full=full)
    out.print()
    print_claims(out, [answer.violated] if answer.violated else [])
    for depth, line in _reason(answer, out.width):
        put(out, line, 2 + 2 * depth)
    print_other_invariants(out, run.origin.protocol, run)


def _reason(answer: Answer, width: float) -> list[tuple[int, str]]:
    """The lines that explain the end of the run, each with its depth of nesting."""
    found = answer.explanation
    if found is None:  # the time limit was reached
        return []
    lines = [(0, summary_of(found.doc))] if found.doc else []
    for depth, line in reason_lines(found, width=width):
        # The condition is printed just above, so its parts need no place.
        lines.append((depth, line.partition(f"  ({FILE}:")[0]))
    return lines


def reason_for_page(answer: Answer) -> Json:
    """The head of the run's page. None if the page can take it from the spec."""
    claim = answer.violated
    if claim is None or not claim.body:
        return None
    value = "true" if answer.witness else "false"
    return {
        "verdict": answer.verdict.upper(),
        "is_good": bool(answer),
        "name": claim.condition.text,
        "doc": f"This is {value} {'for the last step' if claim.on_step else 'in the last state'}.",
        "values": [line for _, line in _reason(answer, float("inf"))],
    }


def _meaning(answer: Answer, stats: bool) -> str:
    if answer.trace is not None:
        length = length_of_run(_with_the_run(answer), stats)
        if answer:
            return f"yes, this can happen after {length}"
        return f"{answer.checked.property} is false after {length}"
    if answer.witness:
        return _without_a_run(answer)
    return with_reservations(f"yes, {_without_a_run(answer)}", answer.checked)


def _without_a_run(answer: Answer) -> str:
    """What the searches have shown, if none has found a run."""
    passed = answer.passed
    scopes = "this scope" if len(passed) == 1 else f"these {counted(len(passed), 'scope')}"
    units = " and ".join(sorted({"step" if each.on_step else "state" for each in answer.claims}))
    is_bounded = any(result.bounds for result in passed)
    where = f"{units} within the bounds above" if is_bounded else f"reachable {units}"
    ending = evidence(passed)
    if answer.witness:
        if len(passed) > 1:
            scopes = f"this scope, nor in {counted(len(passed) - 1, 'further one')}"
        return f"not in {scopes}: it is false in every {where}{ending}"
    subject = "each" if answer.claims[1:] else "this"
    return f"{subject} is true in every {where} of {scopes}{ending}"
