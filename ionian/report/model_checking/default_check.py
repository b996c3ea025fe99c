"""The report of a `check` that has searched further scopes after the default one."""

from __future__ import annotations

from rich.console import Console

from ionian.model_check.checking.declared_scopes import caveats_of_warnings
from ionian.model_check.checking.default_check import DefaultCheckResult
from ionian.model_check.shared.words.wording import counted
from ionian.report.model_checking.check import (
    holds_in,
    naming_properties,
    print_further_search,
    print_result,
    print_search,
)
from ionian.report.model_checking.reservations import with_reservations
from ionian.report.shared.printing import print_finding, print_verdict_and_caveats


def print_default_check(
    out: Console, found: DefaultCheckResult, *, full: bool = False, stats: bool = False
) -> None:
    """Print what was searched in each scope, and then one verdict."""
    shown: set[str] = set()
    print_scopes_searched(out, found, stats=stats, shown=shown)
    if found.trace is not None:
        print_result(out, found.further[-1], full=full, stats=stats, shown=shown)
        for caveat in caveats_of_warnings(found.scope_warnings):
            print_finding(out, str(caveat))
        return
    out.print()
    what_holds = naming_properties(out, found.passed, full=full)
    scopes = [result.origin for result in found.passed]
    print_verdict_and_caveats(
        out, found, _meaning(found), what_holds=what_holds, stats=stats, scopes=scopes
    )


def print_scopes_searched(
    out: Console, found: DefaultCheckResult, *, stats: bool, shown: set[str]
) -> None:
    """Print the searches that have found no run."""
    print_search(out, found.first, stats=stats, shown=shown)
    for result in found.further:
        if result.trace is None:
            print_further_search(out, result, found.options_for(result), stats=stats, shown=shown)


def _meaning(found: DefaultCheckResult) -> str:
    passed, rules = found.passed, found.scope_list.spec.ir.rules
    meaning = holds_in(passed, counted(len(passed), "scope"))
    if len(passed) > 1 and len(rules) > 1 and not found.untested_rules:
        meaning += f"\ntogether, these scopes test all {len(rules)} rules"
    return with_reservations(meaning, found.finished, found.scope_warnings)
