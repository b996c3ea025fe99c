"""`ionian check SPEC` without options: the default scope, then the spec's further small scopes.

A further scope can add a violation, an error or more coverage. If it does not finish, the verdict
of the default scope still holds, and says what is missing. `declared_scopes.py` decides whether a
violation in a further scope fails the check. A question also tries scopes that are one size larger.
"""

from __future__ import annotations

import typing
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from ionian.model_check.checking.declared_scopes import (
    DeclaredScopes,
    ScopeWarning,
    caveats_of_warnings,
)
from ionian.model_check.checking.rule_coverage import (
    UNREACHED,
    distinguishing_options,
    reached_in,
    rule_caveats,
    untested_in_all,
)
from ionian.model_check.checking.vacuity import Witnesses, empty_scopes
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.contract import ending_in_order
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.common.shared_trials import sharing_trials
from ionian.model_check.explore.confirm.result import Result, after_a_loss, lost_witnesses
from ionian.model_check.shared.loading.conditions import nothing_found
from ionian.model_check.shared.running.trace import Origin, scope_option
from ionian.model_check.shared.verdicts.gate import Grounds
from ionian.model_check.shared.verdicts.verdict import EngineResult, as_json
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, naming
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.shell import joined
from ionian.spec.language import IonianError, Protocol, Scope, SpecError

MAX_SECONDS = 30.0
"""The nominal seconds of each further scope (`explore/common/effort.py`)."""
SECONDS_FOR_LARGER = 3.0
"""The same for a scope that no spec lists, and which may therefore be far too large."""


class _Search(typing.Protocol):
    def __call__(
        self, protocol: Protocol, max_time: float | None, /, properties: tuple[str, ...] = ...
    ) -> Result:
        """Search one scope. After a warning, `properties` names those that are left to check."""


@dataclass(kw_only=True, repr=False)
class DefaultCheckResult(EngineResult):
    """The result of a default scope that holds, and those of the further scopes."""

    scope_list: ScopeList
    first: Result
    further: list[Result] = field(default_factory=list)
    larger: tuple[Scope, ...] = ()
    """The further scopes that no spec lists: each has one of the default sizes raised by one."""
    errors: dict[Scope, str] = field(default_factory=dict)
    """Those of the larger scopes in which an expression is undefined, with the message."""
    scope_warnings: list[ScopeWarning] = field(default_factory=list)
    """The violations that do not fail the check."""

    @property
    def passed(self) -> list[Result]:
        """The results of the scopes in which all properties hold."""
        warned = {warning.origin.scope for warning in self.scope_warnings}
        return [result for result in self.finished if result.origin.scope not in warned]

    @property
    def finished(self) -> list[Result]:
        """The passing results, also of the searches that a warning has left fewer properties."""
        return [result for result in (self.first, *self.further) if result]

    @property
    def untested_rules(self) -> tuple[str, ...]:
        """The rules for which none of the passed scopes has evidence."""
        return untested_in_all(self.scope_list, self.finished)

    def options_for(self, result: Result) -> str:
        """The options that select a result's scope. Sizes that all scopes share are left out."""
        if result.origin.scope in self.larger:
            return self.raised_in(result.origin.scope)
        listed = [each for each in self.further if each.origin.scope not in self.larger]
        return distinguishing_options(result, [self.first, *listed])

    def raised_in(self, scope: Scope) -> str:
        """The option that selects one of the larger scopes."""
        default = (self.scope_list.spec.default_scope or Scope()).sizes
        raised = (name for name, size in scope.sizes.items() if size > default.get(name, size))
        return " ".join(f"{scope_option(name)} {scope.sizes[name]}" for name in raised)

    def grounds(self) -> Grounds:
        """The caveats of the default scope, without those that a further scope has removed."""
        finished = self.finished
        caveats = (*self._of_further_scopes(finished), *self._still_true(finished))
        return replace(self.first.grounds(), caveats=caveats)

    def of_spec(self) -> tuple[Caveat, ...]:
        """Those of the default scope."""
        return self.first.of_spec()

    def so_far(self) -> str:
        """What was shown before Ctrl-C."""
        nothing = nothing_found(self.origin.protocol)
        return f"{nothing} in the default scope; a further scope is not decided"

    def _of_further_scopes(self, finished: list[Result]) -> Iterator[Caveat]:
        yield from caveats_of_warnings(self.scope_warnings)
        for larger, message in self.errors.items():
            yield Caveat("skipped", NOT_COVERED, (self.raised_in(larger),), message)
        for result in self.further:
            scope = self.options_for(result)
            if all(result is not each for each in finished):
                reason = str(result.stopped or result.objection)
                yield Caveat("skipped", NOT_COVERED, (scope,), reason)
            elif result.not_certified:
                yield Caveat("skipped", f"not certified: {scope}", (), result.not_certified)
        empty = empty_scopes(finished)
        yield from (scope.caveat() for scope in empty)
        if not Witnesses.of(finished).are_all_missed:
            named = [name for scope in empty for name in scope.missed]
            yield from rule_caveats(self.scope_list, finished, named)

    def _still_true(self, finished: list[Result]) -> Iterator[Caveat]:
        reached = {name for result in finished for name in reached_in(result)}
        # A further scope may be large enough for a witness, although the default one is not.
        advice = {name: after_a_loss(each) for each in finished for name in lost_witnesses(each)}
        advice |= dict.fromkeys(lost_witnesses(self.first), after_a_loss(self.first))
        for caveat in replace(self.first, untested_rules=()).grounds().caveats:
            if caveat.what not in UNREACHED:
                yield caveat
                continue
            names_by_fix = defaultdict[str, list[str]](list)
            for name in caveat.names:
                if name not in reached:
                    names_by_fix[advice.get(name, caveat.fix)].append(name)
            for fix, names in names_by_fix.items():
                yield from naming(caveat.kind, caveat.what, names, fix, caveat.effect)

    def to_json(self) -> dict[str, object]:
        """The result of the default scope, or of a violated one, and a list of the others."""
        described = self.first if self.trace is None else self.further[-1]
        empty = (scope.caveat() for scope in empty_scopes(self.finished))
        of_all = (*self.objections, *caveats_of_warnings(self.scope_warnings), *empty)
        return {
            **described.to_json(),
            "objection": self.objection or described.objection,
            "caveats": as_json((*of_all, *described.caveats)),
            "verdict": self.verdict,
            "stopped": str(self.stopped or described.stopped),
            "certified": bool(self) and all(result.certified for result in self.passed),
            "further_scopes": as_json(self.further),
            "scope_warnings": as_json(self.scope_warnings),
            "untested_in_all_scopes": list(self.untested_rules),
        }


@exclusive
def with_further_scopes(
    first: Result,
    scopes: tuple[Scope, ...],
    search: _Search,
    *,
    larger: Sequence[Scope] = (),
    strict: bool = False,
) -> DefaultCheckResult:
    """Search more scopes after the default one, and then the `larger` ones, up to a violation.

    With `strict`, no violation is only a warning.
    """
    spec = type(first.origin.protocol)
    assert issubclass(spec, Protocol)
    found = DefaultCheckResult(
        origin=first.origin, scope_list=ScopeList.of(spec), first=first, larger=tuple(larger)
    )
    declared = DeclaredScopes(spec=spec) if strict else DeclaredScopes.of(spec)
    with ending_in_order(found), sharing_trials():
        for scope in (*scopes, *larger):
            try:
                _add_scope(found, spec(scope, without=first.origin.without), declared, search)
            except SpecError as error:
                if scope not in larger:
                    raise
                found.errors[scope] = str(error).partition("\n")[0]
            if found.trace is not None:
                break
    return found


def _add_scope(
    found: DefaultCheckResult, protocol: Protocol, declared: DeclaredScopes, search: _Search
) -> None:
    is_listed = protocol.scope not in found.larger
    bounded = partial(_naming_the_scope, search, MAX_SECONDS if is_listed else SECONDS_FOR_LARGER)
    for outcome in declared.search(protocol, bounded, is_listed=is_listed):
        if isinstance(outcome, ScopeWarning):
            found.scope_warnings.append(outcome)
            continue
        found.further.append(outcome)
        if outcome.trace is not None:
            found.origin = outcome.origin
            found.trace = outcome.trace
            found.explanation = outcome.explanation
        if outcome.stopped == "interrupted":
            raise KeyboardInterrupt


def _naming_the_scope(
    search: _Search, seconds: float, protocol: Protocol, properties: tuple[str, ...] | None
) -> Result:
    """The user has not chosen this scope, and needs it to reproduce an error."""
    try:
        with effort.only((effort.limit(seconds),)):
            if properties is None:
                return search(protocol, None)
            return search(protocol, None, properties=properties)
    except IonianError as error:
        error.args = (f"{error}\nin the scope of: {joined(Origin.of(protocol).arguments())}",)
        raise
