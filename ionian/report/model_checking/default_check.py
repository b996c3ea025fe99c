"""The report of a `check` that has searched further scopes after the default one."""

from __future__ import annotations

from rich.console import Console

from ionian.model_check.checking.default_check import DefaultCheckResult
from ionian.model_check.shared.words.wording import counted
from ionian.report.model_checking.check import (
    holds_in,
    naming_properties,
    print_result,
    print_search,
)
from ionian.report.shared.printing import print_verdict_and_caveats


def print_default_check(
    out: Console, found: DefaultCheckResult, *, full: bool = False, stats: bool = False
) -> None:
    """Print what was searched in each scope, and then one verdict."""
    shown: set[str] = set()
    for result in (found.first, *found.further):
        if result.trace is not None:
            print_result(out, result, full=full, stats=stats, shown=shown)
            return
        print_search(out, result, stats=stats, shown=shown)
    out.print()
    what_holds = naming_properties(out, found.passed, full=full)
    scopes = [result.origin for result in found.passed]
    print_verdict_and_caveats(
        out, found, _meaning(found), what_holds=what_holds, stats=stats, scopes=scopes
    )


def _meaning(found: DefaultCheckResult) -> str:
    passed, rules = found.passed, found.scope_list.spec.ir.rules
    meaning = holds_in(passed, counted(len(passed), "scope"))
    if len(passed) > 1 and len(rules) > 1 and not found.untested_rules:
        return f"{meaning}\ntogether, these scopes test all {len(rules)} rules"
    return meaning
