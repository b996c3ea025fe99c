"""`assert_holds(MyProtocol, Scope(node=3))`, for tests of your own protocols.

A failure prints the counterexample.
"""

import io
import sys
from collections.abc import Collection
from dataclasses import replace
from typing import Any

from ionian.checks.check_spec import check_spec
from ionian.checks.request import CheckRequest
from ionian.checks.result import CheckResult
from ionian.model_check.checking.vacuity import empty_scopes
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.saved.spec_digest import added_by_releases
from ionian.model_check.shared.loading.scope_limits import searchable
from ionian.platforms.engine_lock import exclusive
from ionian.report.model_checking.any_check import print_check
from ionian.report.model_checking.several_scopes import Shown
from ionian.report.shared.printing import advice_in_python, console
from ionian.spec.language import Protocol, Scope


@exclusive
def assert_holds(
    spec: Protocol | type[Protocol],
    scope: Scope | None = None,
    *,
    unreached: Collection[str] = (),
    proof: bool = True,
    recovery: bool = True,
    **options: Any,
) -> Result:
    """Check a protocol (a class at a scope, or an instance) and return the result.

    `options` are those of `check`. Raises AssertionError with the whole report if a property is
    violated, if the search did not finish, or if the search reached too little: a witness was not
    reached, an action was never possible because of the scope, or the first condition of a
    `@leads_to` was never true. `unreached` names those for which this is fine.

    Without a scope, it is checked as by the command: in all its listed scopes and, unless
    `proof=False`, by its proof. Unless `recovery=False`, the cluster must also be able to recover.
    The result is then that of the default scope, and its `warnings` name what stays open.
    """
    __tracebackhide__ = True
    protocol = searchable(spec, scope)
    request = CheckRequest(
        spec=type(protocol),
        protocol=protocol,
        has_sizes=scope is not None or protocol.__has_sizes__,
        settings={"progress": None, **options},
        proves=proof,
        checks_recovery=recovery,
        walks=options.get("walks", True),
        # A test may be older than a shipped witness, and an upgrade of Ionian must not fail it.
        unreached={*unreached, *added_by_releases(protocol)},
        asked_scope=None if isinstance(spec, type) else scope,
        in_this_process=True,
    )
    found = check_spec(request)
    if found.stopped == "interrupted" and not request.has_one_scope:
        raise KeyboardInterrupt  # the user wants to end the tests, not to fail this one
    if found.stuck is None and (missed := list(found.unreached)):
        by_rounds = found.searches[0].rounds
        if by_rounds and options.get("rounds") is None:
            # Only a search without rounds can show that they are out of reach.
            again = options | {"rounds": False, "recovery": recovery}
            return assert_holds(spec, scope, unreached=unreached, proof=proof, **again)
        misses = "found no run to" if by_rounds else "never reached"
        fix = f"Raise the scope, or allow it: unreached={missed}"
        raise _error(found, f"{misses} {', '.join(missed)}. {fix}")
    if not found:
        raise _error(found, _failure(found))
    return _with_warnings(found)


def _with_warnings(found: CheckResult) -> Result:
    """The result of the first scope, with what the other parts of the check leave open."""
    first, *further = found.searches
    printed = [str(scope.caveat()) for scope in empty_scopes(found.passed_as_listed)]
    printed += found.proof.warnings if found.proof is not None else ()
    if found.proof is not None and not found.is_proved:
        printed.append(f"not proved: {found.proof.obstacle}")
    printed += (f"recovery is not covered: {each.reason}" for each in found.recovery if each.reason)
    for warning in printed:
        # Python's own warnings would fail the tests of a project that turns them into errors.
        print(f"warning: {warning}", file=sys.stderr)  # noqa: T201
    unfinished = (result for result in further if not result)
    uncovered = [f"{each.origin.scope} is not covered: {_failure(each)}" for each in unfinished]
    return replace(first, warnings=[*first.warnings, *printed, *uncovered])


def _error(found: CheckResult, headline: str) -> AssertionError:
    protocol = found.origin.protocol
    text = io.StringIO()
    with advice_in_python(protocol):
        print_check(console(text), found, shown=Shown())
    return AssertionError(f"{protocol!r}: {headline}\n\n{text.getvalue()}")


def _failure(found: Result | CheckResult) -> str:
    """The verdict with its reason, because pytest's summary shows only the first line."""
    return f"{found.verdict}, {found.property or found.stopped or found.objection}"
