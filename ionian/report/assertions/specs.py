"""`assert_holds(MyProtocol, Scope(node=3))`, for tests of your own protocols.

A failure prints the counterexample.
"""

import io
import sys
from collections.abc import Collection
from dataclasses import replace
from typing import Any

from ionian.model_check.checking.check import check, request_for, search_for_witnesses
from ionian.model_check.checking.default_check import DefaultCheckResult, search_plan
from ionian.model_check.checking.scope_plan import plan_for
from ionian.model_check.checking.several_scopes import add_proof, add_walks, needs_walks
from ionian.model_check.checking.vacuity import Demands, empty_scopes, unless_vacuous
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.saved.spec_digest import added_by_releases
from ionian.model_check.prove.on_demand import prover
from ionian.model_check.shared.loading.scope_limits import searchable
from ionian.model_check.shared.words.caveats import Caveat
from ionian.platforms.engine_lock import exclusive
from ionian.report.model_checking.any_check import print_check
from ionian.report.model_checking.several_scopes import Shown
from ionian.report.shared.printing import advice_in_python, console
from ionian.shipped_proofs.beside_a_check import proving
from ionian.spec.language import Protocol, Scope

_OF_ONE_SEARCH = ("save", "start", "on")
_FOR_ALL_PARTS = ("workers", "max_time", "max_memory", "max_depth", "properties", "constraints")
_STRICTER = Caveat("never_reached", "an assertion allows nothing unreached", effect="not_green")


@exclusive
def assert_holds(
    spec: Protocol | type[Protocol],
    scope: Scope | None = None,
    *,
    unreached: Collection[str] = (),
    proof: bool = True,
    **options: Any,
) -> Result:
    """Check a protocol (a class at a scope, or an instance) and return the result.

    `options` are those of `check`. Raises AssertionError with the whole report if a property is
    violated, if the search did not finish, or if the search reached too little: a witness was not
    reached, an action was never possible because of the scope, or the first condition of a
    `@leads_to` was never true. `unreached` names those for which this is fine.

    A class without a scope is checked as by the command: in all its listed scopes and, unless
    `proof=False`, by its proof, with random walks if that breaks. The result is then that of the
    default scope, and its `warnings` name what stays open.
    """
    __tracebackhide__ = True
    protocol = searchable(spec, scope)
    has_sizes = scope is not None or not isinstance(spec, type)
    settings = {"prover": prover, **options, "needs_witnesses": False}
    found: Result | DefaultCheckResult
    if has_sizes or any(options.get(name) is not None for name in _OF_ONE_SEARCH):
        asked = None if isinstance(spec, type) else scope
        found = replace(check(protocol, **settings), asked_scope=asked)
        searches = [found]
    else:
        found = _in_all_scopes(protocol, settings, proof)
        searches = found.results
    # A test may be older than a shipped witness, and an upgrade of Ionian must not fail it.
    allowed = {*unreached, *added_by_releases(protocol)}
    failing = (caveat for caveat in found.caveats if caveat.effect == "fails_assertion")
    missed = [name for caveat in failing for name in caveat.names if name not in allowed]
    if missed and searches[0].rounds and options.get("rounds") is None:
        # Only a search without rounds can show that they are out of reach.
        again = options | {"rounds": False}
        return assert_holds(spec, scope, unreached=unreached, proof=proof, **again)
    demands = Demands(has_sizes=has_sizes, unreached=allowed)
    judged = unless_vacuous(found, searches, search_for_witnesses, demands)
    if found and missed:
        misses = "found no run to" if searches[0].rounds else "never reached"
        fix = f"Raise the scope, or allow it: unreached={missed}"
        if judged:
            judged = replace(judged, objections=(*judged.objections, _STRICTER))
        raise _error(judged, f"{misses} {', '.join(missed)}. {fix}")
    if not judged:
        raise _error(judged, _failure(judged))
    return judged if isinstance(judged, Result) else _with_warnings(judged)


def _in_all_scopes(protocol: Protocol, settings: dict[str, Any], proof: bool) -> DefaultCheckResult:
    given = {name: settings[name] for name in _FOR_ALL_PARTS if name in settings}
    options = request_for(protocol, Options(**given, deadlock=True)).options
    plan = plan_for(protocol, needs=(*(options.properties or ()), *options.constraints))

    def search(sized: Protocol) -> Result:
        is_first = sized.scope == plan.scopes[0]
        return check(sized, **(settings if is_first else settings | {"rule_evidence": False}))

    found = search_plan(protocol, plan, search)
    if proof:
        with proving(type(protocol), (), options, in_this_process=True) as attempt:
            if attempt is not None:
                add_proof(found, attempt)
        if attempt is not None and settings.get("walks", True) and needs_walks(found):
            add_walks(found, options)
    if found.stopped == "interrupted":
        raise KeyboardInterrupt  # the user wants to end the tests, not to fail this one
    return found


def _with_warnings(found: DefaultCheckResult) -> Result:
    """The result of the first scope, with what the other parts of the check leave open."""
    printed = [str(scope.caveat()) for scope in empty_scopes(found.passed)]
    if found.proof is not None and not found.is_proved:
        printed.append(f"not proved: {found.proof.obstacle}")
    for warning in printed:
        # Python's own warnings would fail the tests of a project that turns them into errors.
        print(f"warning: {warning}", file=sys.stderr)  # noqa: T201
    unfinished = (result for result in found.further if not result)
    uncovered = [f"{each.origin.scope} is not covered: {_failure(each)}" for each in unfinished]
    return replace(found.first, warnings=[*found.first.warnings, *printed, *uncovered])


def _error(found: Result | DefaultCheckResult, headline: str) -> AssertionError:
    if isinstance(found, DefaultCheckResult) and found.is_one_search:
        found = replace(found.first, objections=found.objections)
    protocol = found.origin.protocol
    text = io.StringIO()
    with advice_in_python(protocol):
        print_check(console(text), found, shown=Shown())
    return AssertionError(f"{protocol!r}: {headline}\n\n{text.getvalue()}")


def _failure(found: Result | DefaultCheckResult) -> str:
    """The verdict with its reason, because pytest's summary shows only the first line."""
    return f"{found.verdict}, {found.property or found.stopped or found.objection}"
