"""Checks every scope in a spec's `thorough_scopes`: `check --thorough`."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import takewhile

from ionian.model_check.checking.rule_coverage import UNREACHED, rule_caveats
from ionian.model_check.checking.scope_plan import nearest_allowed
from ionian.model_check.checking.several_scopes import SeveralScopes
from ionian.model_check.checking.vacuity import empty_scopes
from ionian.model_check.explore.common.contract import ending_in_order
from ionian.model_check.explore.common.scope_lists import EXAMPLE, NOT_SHOWN, ScopeList, fallback_of
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.loading.conditions import nothing_found
from ionian.model_check.shared.running.trace import Origin, spec_reference
from ionian.model_check.shared.verdicts.gate import Grounds
from ionian.model_check.shared.verdicts.verdict import as_json
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, naming
from ionian.model_check.shared.words.wording import counted
from ionian.platforms.engine_lock import exclusive
from ionian.spec.language import IonianError, Protocol, ScopeError, ThoroughScope

SECONDS_BEFORE_FALLBACK = 60.0
"""The nominal seconds of a scope that has a `fallback`."""

EXPECTS_A_VIOLATION = "`thorough_scopes` expects a violation without"

type Search = Callable[[Protocol, float | None], Result]
"""Searches a scope, for at most some nominal seconds."""


@dataclass(kw_only=True, repr=False)
class ThoroughResult(SeveralScopes):
    """The result for each scope, up to the first violation. `origin` is that of the last one."""

    given_up: list[Result] = field(default_factory=list)
    """The unfinished searches of the scopes that their `fallback` has replaced."""

    def newly_tested(self, result: Result) -> tuple[str, ...]:
        """The rules for which a scope is the first to have evidence."""
        earlier = takewhile(lambda other: other is not result, self.results)
        known = {rule for other in earlier for rule in other.tested_rules}
        return tuple(rule for rule in result.tested_rules if rule not in known)

    @property
    def certified(self) -> bool:
        """Whether the verdict of each scope is certified."""
        return len(self.passed) == len(self.scope_list.entries) and all(
            r.certified for r in self.passed
        )

    def grounds(self) -> Grounds:
        """A scope without a passing verdict of its own counts as skipped."""
        passed = self.passed
        done = {result.origin.scope for result in passed}
        skipped = (str(entry.scope) for entry in self.scope_list.entries if entry.scope not in done)
        return Grounds(
            judged=len(passed),
            unit="scope",
            checked=tuple(dict.fromkeys(name for result in passed for name in result.checked)),
            caveats=(
                *naming("skipped", "not checked", skipped, self.so_far(), "not_green"),
                *self._of_scope_list(),
            ),
        )

    def so_far(self) -> str:
        """How many scopes have passed."""
        scopes = counted(len(self.scope_list.entries), "scope")
        nothing = nothing_found(self.origin.protocol)
        return f"{nothing} in {len(self.passed)} of {scopes}; the rest is not decided"

    def _of_scope_list(self) -> Iterator[Caveat]:
        scope_list = self.scope_list
        if wrong := [rule for rule in self.origin.without if scope_list.showing([rule])]:
            yield Caveat("never_reached", f"{EXPECTS_A_VIOLATION}: {scope_list.written(wrong)}")
        unfit = (str(entry.scope) for entry in scope_list.unfit)
        yield from naming("skipped", "inherited scopes that do not fit this spec", unfit)
        for result in self.given_up:
            yield Caveat("skipped", NOT_COVERED, (str(result.origin.scope),), str(result.stopped))
        empty = empty_scopes(self.passed)
        yield from (scope.caveat() for scope in empty)
        named = [name for scope in empty for name in scope.missed]
        yield from rule_caveats(scope_list, self.passed, named)
        if any(result.certified for result in self.passed):  # otherwise `of_spec` has the reason
            others = (
                f"{r.origin.scope} ({r.not_certified})" for r in self.passed if r.not_certified
            )
            yield from naming("skipped", "not certified", others)
        reached: dict[str, bool] = {}
        for result in self.passed:
            for name, count in result.coverage.items():
                reached[name] = reached.get(name, False) or count.enabled > 0
            for name, depth in result.witnesses.items():
                reached[name] = reached.get(name, False) or depth is not None
        yield from naming(
            "never_reached", "never reached", (name for name in reached if not reached[name])
        )

    def of_spec(self) -> tuple[Caveat, ...]:
        """The caveats that apply to every scope. One scope may cover what another omits."""
        of_scopes = [result.caveats for result in self.passed]
        shared: list[Caveat] = []
        for caveat in of_scopes[-1] if of_scopes else ():
            alike = [
                [other for other in others if other.what == caveat.what] for others in of_scopes
            ]
            if not all(alike) or caveat.what in UNREACHED or caveat.what.startswith(NOT_SHOWN):
                continue
            names = [
                n for n in caveat.names if all(any(n in c.names for c in some) for some in alike)
            ]
            if names or not caveat.names:
                shared.append(
                    replace(caveat, names=tuple(names), fix="" if caveat.routine else caveat.fix)
                )
        return tuple(shared)

    def rows(self) -> list[dict[str, object]]:
        """Each scope's result in JSON, with the rules that it was meant to test and has tested."""
        rows = []
        for entry, result in zip(self.scope_list.entries, self.results, strict=False):
            shows = [rule for rule in entry.shows if rule in result.tested_rules]
            rows.append({"shows": shows, **as_json(result)})
        return rows


@exclusive
def check_thoroughly(
    protocol: Protocol,
    search: Search,
    ended: Callable[[ThoroughResult, ThoroughScope], None] = lambda *_: None,
) -> ThoroughResult:
    """Search each scope, without the protocol's removed rules. `ended` is called after each.

    Raises IonianError if the spec has no `thorough_scopes`.
    """
    spec = type(protocol)
    scope_list = _with_nearest_allowed(protocol, ScopeList.of(spec).with_initial_states())
    origin = Origin.of(protocol)
    found = ThoroughResult(origin=origin, scope_list=scope_list, excluded=scope_list.excluded)
    if not found.scope_list.entries:
        name = spec_reference(spec)
        raise IonianError(
            f"{name} has no `thorough_scopes`; leave out --thorough, or add {EXAMPLE}"
        )
    with ending_in_order(found):
        for position in range(len(scope_list.entries)):
            result = _search_entry(found, position, protocol, search)
            found.add(result)
            found.seconds += result.total_seconds
            found.origin = result.origin
            found.stopped = result.stopped or found.stopped
            ended(found, found.scope_list.entries[position])
            if result.trace is not None or result.stopped == "interrupted":
                break
    return found


def _with_nearest_allowed(protocol: Protocol, scope_list: ScopeList) -> ScopeList:
    """The list with a substitute for each scope that `init` excludes, as in a plain check."""
    entries = list(scope_list.entries)
    for scope in scope_list.excluded:
        nearest = nearest_allowed(protocol, scope, protocol.scope)
        if not any(scope_list.includes(entry.scope, nearest) for entry in entries):
            entries.append(ThoroughScope(nearest))
    return replace(scope_list, entries=tuple(entries))


def _search_entry(
    found: ThoroughResult, position: int, protocol: Protocol, search: Search
) -> Result:
    """Search a listed scope. If it does not finish, its fallback takes its place in the list."""
    entries = list(found.scope_list.entries)
    entry = entries[position]
    at_scope = partial(type(protocol), without=tuple(protocol.without))
    smaller = fallback_of(entry)
    if smaller is None:
        return search(at_scope(entry.scope), None)
    result = search(at_scope(entry.scope), SECONDS_BEFORE_FALLBACK)
    if result.trace is not None or result.stopped in ("", "interrupted"):
        return result
    try:
        instead = at_scope(smaller)
    except ScopeError:
        return result  # a variant may need the larger sizes
    found.given_up.append(result)
    found.seconds += result.total_seconds
    entries[position] = replace(entry, scope=instead.scope, fallback=None)
    found.scope_list = replace(found.scope_list, entries=tuple(entries))
    return search(instead, None)
