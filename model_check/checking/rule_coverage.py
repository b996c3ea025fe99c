"""What the results of several scopes together show about the rules of a spec."""

from collections.abc import Collection, Iterator, Sequence

from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.confirm.result import Result, lost_witnesses
from ionian.model_check.shared.running.trace import scope_option
from ionian.model_check.shared.words.caveats import Caveat, naming
from ionian.spec.language import Scope

UNREACHED = ("never taken", "never reached", "never possible in this scope")
"""One scope may lack such an action or witness, so a combined verdict merges these caveats."""


def untested_in_all(scope_list: ScopeList, passed: Sequence[Result]) -> tuple[str, ...]:
    """The rules for which none of some passing results has evidence."""
    if not scope_list.speaks_of_rules:
        return ()
    tested = {rule for result in passed for rule in result.tested_rules}
    return tuple(rule for rule, _ in scope_list.spec.ir.rules if rule not in tested)


def may_test_more(scope_list: ScopeList, scope: Scope, passed: Sequence[Result]) -> bool:
    """Whether it is worth seeking evidence in a further scope. Each failed search takes seconds."""
    untested = untested_in_all(scope_list, passed)
    listed = [entry for entry in scope_list.entries if entry.scope == scope]
    if listed and not any(entry.shows for entry in listed):
        # This scope only widens the check. It may still be the first to include a rule's scope.
        tried = {rule for each in passed for rule in scope_list.expected_in(each.origin.scope)}
        promising = set(scope_list.expected_in(scope)) - tried
        return not promising.union(scope_list.rules_without_scope).isdisjoint(untested)
    return bool(untested)


def rule_caveats(
    scope_list: ScopeList, passed: Sequence[Result], named: Collection[str] = ()
) -> Iterator[Caveat]:
    """The rules without evidence, and what the scopes that were meant for them never reached.

    That another scope has reached those states helps these rules only if it includes theirs.
    `named` are the actions and witnesses that another caveat already lists.
    """
    untested = untested_in_all(scope_list, passed)
    if not untested or not passed:
        return
    anywhere = {name for result in passed for name in reached_in(result)}
    # If the spec has lost some behaviour, then no larger scope is likely to test its rules.
    has_lost = any(not anywhere.issuperset(lost_witnesses(result)) for result in passed)
    scopes = [result.origin.scope for result in passed]
    yield from scope_list.not_shown(untested, scopes, advises=not has_lost)
    left = anywhere.difference(named)
    meant = [entry.scope for entry in scope_list.entries if set(entry.shows) & set(untested)]
    for result in passed:
        if result.origin.scope in meant and (options := distinguishing_options(result, passed)):
            scope = result.origin.scope
            larger = (other for other in passed if scope_list.includes(other.origin.scope, scope))
            reached = {
                name for other in larger if other is not result for name in reached_in(other)
            }
            unreached = (c for c in result.caveats if c.what in UNREACHED)
            names = [name for c in unreached for name in c.names if name in left - reached]
            left -= set(names)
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
