"""The report of `check --thorough`."""

from collections.abc import Iterable
from functools import partial

from rich.console import Console
from rich.text import Text

from ionian.checks.result import CheckResult
from ionian.model_check.checking.thorough import ThoroughResult
from ionian.model_check.checking.vacuity import empty_scopes
from ionian.model_check.shared.running.trace import scope_option
from ionian.model_check.shared.words.wording import counted, duration, number
from ionian.platforms.shell import joined
from ionian.report.model_checking.check import (
    evidence,
    print_result,
    print_warnings,
    reductions,
)
from ionian.report.model_checking.reservations import with_reservations
from ionian.report.model_checking.scope_rows import print_walks
from ionian.report.model_checking.several_scopes import (
    Shown,
    print_outcome,
    print_scopes_searched,
    print_stuck_run_once,
    print_violation,
)
from ionian.report.shared.printing import put
from ionian.spec.language import ThoroughScope

_WIDEST_SCOPE = 31
"""With wider headings, a row must be tighter to fit into 80 columns."""


def print_scope_row(out: Console, thorough: ThoroughResult, entry: ThoroughScope) -> None:
    """Print the row of the scope that has just ended. The first row comes with the headings."""
    names = dict.fromkeys(name for each in thorough.scope_list.entries for name in each.scope.sizes)
    headings = {name: scope_option(name).removeprefix("--") for name in names}
    result = thorough.results[-1]
    is_tight = len("  ".join(headings.values())) > _WIDEST_SCOPE
    row = partial(_row, is_tight)
    unit = "sets" if result.boxes else "states"
    if len(thorough.results) == 1:
        removed = [word for rule in thorough.origin.without for word in ("--without", rule)]
        put(out, joined([thorough.origin.spec, "--thorough", *removed]), 0, style="bold")
        out.print(row(headings.values(), unit, "time", "verdict"), style="dim", soft_wrap=True)
    sizes = (f"{entry.scope.sizes.get(name, 0):>{len(text)}}" for name, text in headings.items())
    tested = len(thorough.newly_tested(result))
    tests = f", tests {counted(tested, 'new rule')}" if tested else ""
    if is_tight and tested:
        tests = f", {counted(tested, 'rule')}"
    verdict = f"holds{tests}" if result.verdict == "holds" else result.verdict
    if any(empty.result is result for empty in empty_scopes(thorough.passed)):
        verdict = "holds, but reaches less"
    if result.boxes != thorough.results[0].boxes:
        verdict += f" (counts {unit})"
    seconds = duration(result.total_seconds)
    out.print(row(sizes, number(result.distinct_states), seconds, verdict), soft_wrap=True)


def _row(is_tight: bool, sizes: Iterable[str], states: str, seconds: str, verdict: str) -> Text:
    gap = " " if is_tight else "  "
    start = gap.join(sizes)
    # Decision diagrams count hundreds of billions of states, so a short scope leaves them room.
    width = 15 if len(start) + 4 <= _WIDEST_SCOPE else 11
    return Text(gap.join([start, states.rjust(width), f"{seconds:>7}", verdict]))


def print_thorough_result(
    out: Console,
    found: CheckResult,
    thorough: ThoroughResult,
    *,
    full: bool,
    stats: bool,
    shown: Shown,
) -> None:
    """Print what follows the rows. A scope that does not pass gets its whole report."""
    for result in thorough.results:
        if result.trace is None and (stats or not result):
            out.print()
            if stats and (tested := thorough.newly_tested(result)):
                put(out, f"for the rules: {thorough.scope_list.written(tested)}", 0)
            print_result(out, result, full=full, stats=stats, shown=shown.notes)
    print_scopes_searched(out, found, stats=stats, shown=shown)
    if found.trace is not None:
        out.print()
        print_violation(out, found, full=full, stats=stats, shown=shown)
        return
    passed = thorough.passed
    if any(result.boxes for result in passed):
        put(out, "sets: the search handles whole sets of states at once", 0, style="dim")
    elif any(map(reductions, passed)):
        put(out, "states are counted after reductions", 0, style="dim")
    for result in passed:
        print_warnings(out, result, shown.notes)
    print_walks(out, found.walked)
    print_stuck_run_once(out, found, shown)
    out.print()
    meaning = with_reservations(_meaning(thorough) + evidence(passed), found)
    print_outcome(out, found, meaning, full=full, stats=stats)


def _meaning(thorough: ThoroughResult) -> str:
    scopes = thorough.scope_list
    where = counted(len(scopes.entries), "scope")
    found = f"the properties are true in every reachable state of {where}"
    if scopes.spec.ir.rules and not thorough.untested_rules:
        return f"{found}; each named rule is tested"
    return found
