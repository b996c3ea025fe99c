"""The report of a `check` without sizes: each scope once, the walks, and then one verdict."""

from dataclasses import dataclass, field

from rich.console import Console

from ionian.model_check.checking.default_check import DefaultCheckResult
from ionian.model_check.checking.further_walks import Walked
from ionian.model_check.checking.several_scopes import SeveralScopes
from ionian.model_check.shared.loading.conditions import nothing_found
from ionian.model_check.shared.words.wording import counted
from ionian.report.model_checking.check import (
    holds_in,
    naming_properties,
    print_further_search,
    print_result,
    print_search,
)
from ionian.report.model_checking.reservations import with_reservations
from ionian.report.shared.printing import (
    print_caveats,
    print_verdict,
    print_verdict_and_caveats,
    put,
)


@dataclass
class Shown:
    """What a command has printed before its report."""

    notes: set[str] = field(default_factory=set)
    has_searches: bool = False


def print_before_walks(out: Console, found: SeveralScopes, *, stats: bool, shown: Shown) -> None:
    """Print the result of the listed scopes, because the walks may take a minute."""
    print_scopes_searched(out, found, stats=stats, shown=shown)
    scopes = counted(len(found.passed), "scope")
    why = "the spec has no proof" if found.proof is None else "the proof breaks"
    nothing = nothing_found(found.origin.protocol)
    put(out, f"{nothing} in {scopes}, but {why}; random walks follow", 0, style="yellow")


def print_default_check(
    out: Console, found: DefaultCheckResult, *, full: bool, stats: bool, shown: Shown
) -> None:
    """Print what was searched in each scope, and then one verdict."""
    print_scopes_searched(out, found, stats=stats, shown=shown)
    if found.trace is not None:
        print_violation(out, found, full=full, stats=stats, shown=shown)
        return
    print_walks(out, found)
    out.print()
    print_outcome(out, found, _meaning(found) if found.passed else "", full=full, stats=stats)


def print_scopes_searched(out: Console, found: SeveralScopes, *, stats: bool, shown: Shown) -> None:
    """Print the searches that have found no run, unless that is done. `--thorough` has its rows."""
    if shown.has_searches or not isinstance(found, DefaultCheckResult):
        return
    shown.has_searches = True
    if found.first.trace is None:
        print_search(out, found.first, stats=stats, shown=shown.notes, marks_unfinished=True)
    for result in found.further:
        if result.trace is None:
            options = found.options_for(result)
            print_further_search(out, result, options, stats=stats, shown=shown.notes)


def print_violation(
    out: Console, found: SeveralScopes, *, full: bool, stats: bool, shown: Shown
) -> None:
    """Print the report of the violated scope, and what the other parts of the check add to it."""
    assert found.violated is not None
    print_result(out, found.violated, full=full, stats=stats, shown=shown.notes)
    print_caveats(out, [each for each in found.caveats if each not in found.violated.caveats])


def print_walks(out: Console, found: SeveralScopes) -> None:
    """Print a line for each scope in which random walks have found nothing."""
    for walked in found.walked or ():
        put(out, f"{found.sizes_of(walked.origin.scope)}: {_walks_in(walked)}", 0, style="dim")


def _walks_in(walked: Walked) -> str:
    parts = [counted(walked.walks, "walk")]
    if walked.constraints:
        parts.append(counted(len(walked.constraints), "constraint"))
    return ", ".join(filter(None, [*parts, walked.unfinished]))


def print_outcome(
    out: Console, found: SeveralScopes, meaning: str, *, full: bool, stats: bool
) -> None:
    """Print a verdict without a run. The scopes are above it."""

    def what_holds() -> None:
        print_proved(out, found)
        naming_properties(out, found.passed, full=full)()

    print_verdict_and_caveats(out, found, meaning, what_holds=what_holds, stats=stats, scopes=())


def print_proved(out: Console, found: SeveralScopes) -> None:
    """Print the second verdict, if the proof holds."""
    if found.proof is not None and found.proof.is_proved:
        print_verdict(out, "proved", f"for {found.proof.sizes}")


def _meaning(found: DefaultCheckResult) -> str:
    passed = found.passed
    rules = found.scope_list.spec.ir.rules if found.scope_list.speaks_of_rules else ()
    meaning = holds_in(passed, counted(len(passed), "scope") if passed[1:] else "this scope")
    if len(passed) > 1 and len(rules) > 1 and not found.untested_rules:
        meaning += f"\ntogether, these scopes test all {len(rules)} rules"
    return with_reservations(meaning, found)
