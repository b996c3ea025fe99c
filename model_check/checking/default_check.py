"""`ionian check SPEC` without options: the default scope, then the spec's further small scopes.

A further scope can add a violation, an error or more coverage. If it does not finish, the verdict
of the default scope still holds, and says what is missing.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace

from ionian.model_check.checking.rule_coverage import (
    UNREACHED,
    distinguishing_options,
    reached_in,
    rule_caveats,
    untested_in_all,
)
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.contract import ending_in_order
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.loading.conditions import nothing_found
from ionian.model_check.shared.running.trace import Origin
from ionian.model_check.shared.verdicts.gate import Grounds
from ionian.model_check.shared.verdicts.verdict import EngineResult, as_json
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, naming
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.shell import joined
from ionian.spec.language import IonianError, Protocol, Scope

MAX_SECONDS = 30.0
"""The nominal seconds of each further scope (`explore/common/effort.py`)."""

_Search = Callable[[Protocol, float | None], Result]
"""Searches one scope, with a time limit or without."""


@dataclass(kw_only=True, repr=False)
class DefaultCheckResult(EngineResult):
    """The result of a default scope that holds, and those of the further scopes."""

    scope_list: ScopeList
    first: Result
    further: list[Result] = field(default_factory=list)

    @property
    def passed(self) -> list[Result]:
        """The results of the scopes in which all properties hold."""
        return [result for result in (self.first, *self.further) if result]

    @property
    def untested_rules(self) -> tuple[str, ...]:
        """The rules for which none of the passed scopes has evidence."""
        return untested_in_all(self.scope_list, self.passed)

    def options_for(self, result: Result) -> str:
        """The options that select a result's scope. Sizes that all scopes share are left out."""
        return distinguishing_options(result, [self.first, *self.further])

    def grounds(self) -> Grounds:
        """The caveats of the default scope, without those that a further scope has removed."""
        caveats = (*self._of_further_scopes(), *self._still_true())
        return replace(self.first.grounds(), caveats=caveats)

    def of_spec(self) -> tuple[Caveat, ...]:
        """Those of the default scope."""
        return self.first.of_spec()

    def so_far(self) -> str:
        """What was shown before Ctrl-C."""
        nothing = nothing_found(self.origin.protocol)
        return f"{nothing} in the default scope; a further scope is not decided"

    def _of_further_scopes(self) -> Iterator[Caveat]:
        for result in self.further:
            scope = self.options_for(result)
            if not result:
                reason = str(result.stopped or result.objection)
                yield Caveat("skipped", NOT_COVERED, (scope,), reason)
            elif result.not_certified:
                yield Caveat("skipped", f"not certified: {scope}", (), result.not_certified)
        yield from rule_caveats(self.scope_list, self.passed)

    def _still_true(self) -> Iterator[Caveat]:
        reached = {name for result in self.passed for name in reached_in(result)}
        for caveat in replace(self.first, untested_rules=()).grounds().caveats:
            if caveat.what not in UNREACHED:
                yield caveat
                continue
            names = (name for name in caveat.names if name not in reached)
            yield from naming(caveat.kind, caveat.what, names, caveat.fix, caveat.effect)

    def to_json(self) -> dict[str, object]:
        """The result of the default scope, or of a violated one, and a list of the others."""
        described = self.first if self.trace is None else self.further[-1]
        return {
            **described.to_json(),
            "verdict": self.verdict,
            "stopped": str(self.stopped or described.stopped),
            "certified": bool(self) and all(result.certified for result in self.passed),
            "further_scopes": as_json(self.further),
            "untested_in_all_scopes": list(self.untested_rules),
        }


@exclusive
def with_further_scopes(
    first: Result, scopes: tuple[Scope, ...], search: _Search
) -> DefaultCheckResult:
    """Search more scopes after the default one, up to a violation."""
    spec = type(first.origin.protocol)
    assert issubclass(spec, Protocol)
    found = DefaultCheckResult(origin=first.origin, scope_list=ScopeList.of(spec), first=first)
    with ending_in_order(found):
        for scope in scopes:
            result = _naming_the_scope(spec(scope), search)
            found.further.append(result)
            if result.trace is not None:
                found.origin = result.origin
                found.trace, found.explanation = result.trace, result.explanation
                break
            if result.stopped == "interrupted":
                raise KeyboardInterrupt
    return found


def _naming_the_scope(protocol: Protocol, search: _Search) -> Result:
    """The user has not chosen this scope, and needs it to reproduce an error."""
    try:
        with effort.only((effort.limit(MAX_SECONDS),)):
            return search(protocol, None)
    except IonianError as error:
        error.args = (f"{error}\nin the scope of: {joined(Origin.of(protocol).arguments())}",)
        raise
