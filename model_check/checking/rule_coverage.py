"""What the results of several scopes together show about the rules of a spec."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.running.trace import scope_option
from ionian.model_check.shared.words.caveats import Caveat, naming

UNREACHED = ("never taken", "never reached", "never possible in this scope")
"""One scope may lack such an action or witness, so a combined verdict merges these caveats."""


def untested_in_all(scope_list: ScopeList, passed: Sequence[Result]) -> tuple[str, ...]:
    """The rules for which none of some passing results has evidence."""
    tested = {rule for result in passed for rule in result.tested_rules}
    return tuple(rule for rule, _ in scope_list.spec.ir.rules if rule not in tested)


def rule_caveats(scope_list: ScopeList, passed: Sequence[Result]) -> Iterator[Caveat]:
    """The rules without evidence, and what the scopes that were meant for them never reached.

    That another scope has reached those states helps these rules only if it includes theirs.
    """
    untested = untested_in_all(scope_list, passed)
    if not untested or not passed:
        return
    yield from scope_list.not_shown(untested, [result.origin.scope for result in passed])
    meant = [entry.scope for entry in scope_list.entries if set(entry.shows) & set(untested)]
    for result in passed:
        if result.origin.scope in meant and (options := distinguishing_options(result, passed)):
            scope = result.origin.scope
            larger = (other for other in passed if scope_list.includes(other.origin.scope, scope))
            reached = {
                name for other in larger if other is not result for name in reached_in(other)
            }
            unreached = (c for c in result.caveats if c.what in UNREACHED)
            names = (name for caveat in unreached for name in caveat.names if name not in reached)
            yield from naming("never_reached", f"never reached with {options}", names, routine=True)


def reached_in(result: Result) -> Iterator[str]:
    """The actions that a search has found enabled, and the witnesses that it has reached."""
    yield from (name for name, count in result.coverage.items() if count.enabled)
    yield from (name for name, depth in result.witnesses.items() if depth is not None)


def distinguishing_options(result: Result, results: Sequence[Result]) -> str:
    """The options that select a result's scope. Sizes that all results share are left out."""
    scopes = [each.origin.scope for each in results]
    return " ".join(
        f"{scope_option(name, result.origin.protocol)} {size}"
        for name, size in result.origin.scope.sizes.items()
        if any(scope.sizes.get(name) != size for scope in scopes)
    )
