"""The scopes of `ionian check SPEC` without sizes: the default one, then the further small ones.

A further scope can add a violation, an error or more coverage. If it needs more than a fixed
effort, it is named as not covered. A limit of the user that stops a search leaves no verdict. A
question also tries scopes that are one size larger.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace

from ionian.model_check.checking.rule_coverage import (
    UNREACHED,
    distinguishing_options,
    reached_in,
    rule_caveats,
)
from ionian.model_check.checking.scope_plan import ScopePlan
from ionian.model_check.checking.several_scopes import SeveralScopes, way_out
from ionian.model_check.checking.vacuity import Witnesses, empty_scopes
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.contract import ending_in_order
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.common.shared_trials import sharing_trials
from ionian.model_check.explore.confirm.result import Result, after_a_loss, lost_witnesses
from ionian.model_check.shared.loading.conditions import nothing_found
from ionian.model_check.shared.running.trace import Origin, scope_option
from ionian.model_check.shared.verdicts.gate import Grounds
from ionian.model_check.shared.verdicts.quorum_notes import quorum_caveats
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, naming
from ionian.model_check.shared.words.wording import counted
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.shell import joined
from ionian.spec.language import IonianError, Protocol, Scope, SpecError

MAX_SECONDS = 30.0
"""The nominal seconds of each further scope (`explore/common/effort.py`)."""
SECONDS_FOR_LARGER = 3.0
"""The same for a scope that no spec lists, and which may therefore be far too large."""

type Search = Callable[[Protocol], Result]
"""Gets the scopes of a plan in their order, and gives each further one its `seconds_for`."""


@dataclass(kw_only=True, repr=False)
class DefaultCheckResult(SeveralScopes):
    """The results of the scopes of a plan."""

    plan: ScopePlan
    errors: dict[Scope, str]
    """Those of the larger scopes in which an expression is undefined, with the message."""

    @property
    def first(self) -> Result:
        """The result of the default scope, or of the one that has replaced it."""
        return self.results[0]

    @property
    def further(self) -> list[Result]:
        """The results of the other searches."""
        return self.results[1:]

    @property
    def cut_short(self) -> list[Result]:
        """The searches that a limit of the user or Ctrl-C has stopped."""
        return [each for each in self.results if each.stopped not in ("", effort.EFFORT_SPENT)]

    @property
    def unfinished(self) -> list[Result]:
        """The searches of listed scopes that have used up their effort."""
        spent = (each for each in self.results if each.stopped == effort.EFFORT_SPENT)
        return [each for each in spent if each.origin.scope not in self.plan.larger]

    def options_for(self, result: Result) -> str:
        """The options that select a result's scope. Sizes that all scopes share are left out."""
        if result.origin.scope in self.plan.larger:
            return self.raised_in(result.origin.scope)
        listed = [each for each in self.results if each.origin.scope not in self.plan.larger]
        return distinguishing_options(result, listed)

    def raised_in(self, scope: Scope) -> str:
        """The option that selects one of the larger scopes."""
        default = (self.scope_list.spec.default_scope or Scope()).sizes
        raised = (name for name, size in scope.sizes.items() if size > default.get(name, size))
        return " ".join(f"{scope_option(name)} {scope.sizes[name]}" for name in raised)

    def grounds(self) -> Grounds:
        """The caveats of the default scope, without those that a further scope has removed."""
        passed = self.passed
        caveats = (*self._of_further_scopes(passed), *self._still_true(passed))
        return replace(self.first.grounds(), caveats=caveats)

    def _of_history(self) -> tuple[Caveat, ...]:
        """A property that fails only beyond the history's bounds is not merely "not covered"."""
        return tuple(caveat for result in self.results for caveat in result._of_history())

    def of_spec(self) -> tuple[Caveat, ...]:
        """Those of the default scope. A further scope may have other quorums."""
        further = filter(None, (result.origin.protocol for result in self.passed[1:]))
        quorums = (caveat for protocol in further for caveat in quorum_caveats(protocol))
        return tuple(dict.fromkeys((*self.first.of_spec(), *quorums)))

    def context(self) -> tuple[Caveat, ...]:
        """That of the search which has decided the verdict."""
        if self.trace is not None:
            return self.results[-1].context()
        return [*self.cut_short, self.first][0].context()

    def so_far(self) -> str:
        """What was shown before a limit or Ctrl-C."""
        nothing = nothing_found(self.origin.protocol)
        scopes = counted(len(self.plan.scopes), "scope")
        if not self.passed:
            return f"{nothing} so far, but no scope is finished"
        return f"{nothing} in {len(self.passed)} of {scopes}; the rest is not decided"

    def _of_further_scopes(self, passed: list[Result]) -> Iterator[Caveat]:
        for larger, message in self.errors.items():
            yield Caveat("skipped", NOT_COVERED, (self.raised_in(larger),), message)
        for result in self.further:
            scope = self.options_for(result)
            if not result:
                reason = str(result.stopped or result.objection)
                yield Caveat("skipped", NOT_COVERED, (scope,), reason)
            elif result.not_certified:
                yield Caveat("skipped", f"not certified: {scope}", (), result.not_certified)
        empty = empty_scopes(passed)
        yield from (scope.caveat() for scope in empty)
        if not Witnesses.of(self.results).are_all_missed:
            named = [name for scope in empty for name in scope.missed]
            yield from rule_caveats(self.scope_list, passed, named)

    def _still_true(self, passed: list[Result]) -> Iterator[Caveat]:
        reached = {name for result in self.results for name in reached_in(result)}
        # A further scope may be large enough for a witness, although the default one is not.
        advice = {name: after_a_loss(each) for each in passed for name in lost_witnesses(each)}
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


def seconds_for(scope: Scope, plan: ScopePlan) -> float:
    """The nominal seconds of a further scope. The first one is searched to its end."""
    return SECONDS_FOR_LARGER if scope in plan.larger else MAX_SECONDS


@exclusive
def search_plan(protocol: Protocol, plan: ScopePlan, search: Search) -> DefaultCheckResult:
    """Search the scopes of a plan, up to a violation. Each lacks the protocol's removed rules."""
    spec = type(protocol)
    sized = [spec(scope, without=tuple(protocol.without)) for scope in plan.scopes]
    first = search(protocol if protocol.scope == sized[0].scope else sized[0])
    found = DefaultCheckResult(
        origin=first.origin,
        scope_list=ScopeList.of(spec),
        plan=plan,
        excluded=plan.excluded,
        errors={},
    )
    found.add(first)
    with ending_in_order(found), sharing_trials():
        for further in sized[1:]:
            if found.trace or first.objection or found.results[-1].stopped == "interrupted":
                break
            _add_scope(found, further, search)
    if found.trace is None and found.cut_short:
        found.stopped = found.stopped or found.cut_short[-1].stopped
    return found


def _add_scope(found: DefaultCheckResult, protocol: Protocol, search: Search) -> None:
    try:
        found.add(search(protocol))
    except IonianError as error:
        if protocol.scope in found.plan.larger and isinstance(error, SpecError):
            found.errors[protocol.scope] = str(error).partition("\n")[0]
            return
        name_the_scope(error, protocol)
        raise


def name_the_scope(error: IonianError, protocol: Protocol) -> None:
    """Add a scope that the user has not chosen to an error, so that it can be reproduced."""
    scope = f"in the scope of: {joined(Origin.of(protocol).arguments())}"
    error.args = ("\n".join([str(error), scope, *map(str, way_out(protocol))]),)
