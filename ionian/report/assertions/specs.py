"""`assert_holds(MyProtocol, Scope(node=3))`, for tests of your own protocols.

A failure prints the counterexample.
"""

from __future__ import annotations

import io
import sys
from collections.abc import Collection
from dataclasses import replace
from typing import Any

from ionian.model_check.checking.check import check
from ionian.model_check.checking.declared_scopes import caveats_of_warnings
from ionian.model_check.checking.default_check import with_further_scopes
from ionian.model_check.checking.vacuity import empty_scopes
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.saved.spec_digest import added_by_releases
from ionian.model_check.prove.on_demand import prover
from ionian.model_check.shared.loading.scope_limits import searchable
from ionian.platforms.engine_lock import exclusive
from ionian.report.model_checking.check import print_result
from ionian.report.shared.printing import advice_in_python, console
from ionian.spec.language import Protocol, Scope


@exclusive
def assert_holds(
    spec: Protocol | type[Protocol],
    scope: Scope | None = None,
    *,
    unreached: Collection[str] = (),
    **options: Any,
) -> Result:
    """Check a protocol (a class at a scope, or an instance) and return the result.

    `options` are those of `check`. Raises AssertionError with the whole report if a property is
    violated, if the search did not finish, or if the search reached too little: a witness was not
    reached, an action was never possible because of the scope, or the first condition of a
    `@leads_to` was never true. `unreached` names those for which this is fine.

    With only a class, the spec's further small scopes follow the default one, as for the command.
    What the command only warns about is printed, and added to the result's `warnings`.
    """
    __tracebackhide__ = True
    result = _assert_in_one_scope(spec, scope, unreached, options)
    if isinstance(spec, type) and scope is None and options.keys() <= {"workers"}:
        return _assert_in_further_scopes(spec, result, options)
    return result


def _assert_in_one_scope(
    spec: Protocol | type[Protocol],
    scope: Scope | None,
    unreached: Collection[str],
    options: dict[str, Any],
) -> Result:
    __tracebackhide__ = True
    protocol = searchable(spec, scope)
    result = check(protocol, **{"prover": prover, **options})
    result = replace(result, asked_scope=None if isinstance(spec, type) else scope)
    failing = [caveat for caveat in result.caveats if caveat.effect == "fails_assertion"]
    # A test may be older than a shipped witness, and an upgrade of Ionian must not fail it.
    allowed = added_by_releases(protocol)
    needed = (name for caveat in failing for name in caveat.names if name not in allowed)
    missed = [name for name in needed if name not in unreached]
    if missed and result.rounds and options.get("rounds") is None:
        # Only a search without rounds can show that they are out of reach.
        return _assert_in_one_scope(spec, scope, unreached, options | {"rounds": False})
    if not result or missed:
        found = (
            _failure(result)
            if not result
            else f"{'found no run to' if result.rounds else 'never reached'} {', '.join(missed)}. "
            f"Raise the scope, or allow it: unreached={missed}"
        )
        raise _error(protocol, result, found)
    return result


def _assert_in_further_scopes(
    spec: type[Protocol], first: Result, options: dict[str, Any]
) -> Result:
    """Returns the first result, with the warnings about the further scopes."""
    __tracebackhide__ = True

    def search(protocol: Protocol, _: float | None, properties: tuple[str, ...] = ()) -> Result:
        chosen = properties or None
        return check(protocol, prover=prover, properties=chosen, rule_evidence=False, **options)

    scopes = ScopeList.of(spec).further_scopes(first.origin.scope)
    found = with_further_scopes(first, scopes, search)
    if found.stopped == "interrupted":
        raise KeyboardInterrupt
    warnings = [*first.warnings]
    empty = (scope.caveat() for scope in empty_scopes(found.finished))
    for caveat in (*caveats_of_warnings(found.scope_warnings), *empty):
        warnings.append(str(caveat).removeprefix("warning: "))
        # Python's own warnings would fail the tests of a project that turns them into errors.
        print(f"warning: {warnings[-1]}", file=sys.stderr)  # noqa: T201
    for result in found.further:
        if result.trace is not None:
            raise _error(spec(result.origin.scope), result, _failure(result))
        if not result:
            warnings.append(f"{result.origin.scope} is not covered: {_failure(result)}")
    return replace(first, warnings=warnings)


def _error(protocol: Protocol, result: Result, headline: str) -> AssertionError:
    text = io.StringIO()
    with advice_in_python(protocol):
        print_result(console(text), result)
    return AssertionError(f"{protocol!r}: {headline}\n\n{text.getvalue()}")


def _failure(result: Result) -> str:
    """The verdict with its reason, because pytest's summary shows only the first line."""
    return f"{result.verdict}, {result.property or result.stopped or result.objection}"
