"""Chooses the settings of the unproved switches that a check searches.

Two features may each be safe, and unsafe together. So a few switches are searched in every
combination. With more, that would take hours: each is turned on once, then all, and then none.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from itertools import combinations

from ionian.model_check.checking.scope_plan import has_properties, scope_for_switch
from ionian.model_check.explore.common.scope_lists import ScopeList, can_begin
from ionian.model_check.shared.running.trace import scope_option
from ionian.model_check.shared.words.caveats import Caveat, not_covered
from ionian.model_check.shared.words.wording import listed
from ionian.spec.language import Protocol, Scope

MAX_COMBINED = 3

type Setting = frozenset[str]
"""The switches that are on."""


@dataclass(frozen=True, kw_only=True)
class SwitchPlan:
    """The scopes to search after the listed ones, in their order."""

    scopes: tuple[Scope, ...] = ()
    excluded: tuple[str, ...] = ()
    """The options of each combination that `init` does not allow."""
    partly_combined: tuple[str, ...] = ()
    """The switches, if some of their combinations are left out."""

    @property
    def is_complete(self) -> bool:
        """Whether each setting is searched, proved or excluded."""
        return not self.partly_combined

    def caveats(self) -> Iterator[Caveat]:
        """The settings that are not searched."""
        if self.excluded:
            what = f"excluded by `init`: {'; '.join(self.excluded)}"
            yield Caveat("skipped", what, routine=True)
        if self.partly_combined:
            yield from not_covered(
                "skipped", f"other combinations of {listed(self.partly_combined)}"
            )


def plan_switches(
    protocol: Protocol,
    unproved: Sequence[str],
    searched: Sequence[Scope],
    *,
    is_proved_without_them: bool,
    needs: Collection[str] = (),
) -> SwitchPlan:
    """The scopes for the settings that no search has had. `init` must allow the protocol's scope.

    `needs` are the properties and constraints that the user has named. A setting that switches one
    of them off is left out.
    """
    names = [name for name, _ in type(protocol).ir.switches]
    scopes = list(searched)
    for switch in unproved:
        if not any(switch in scope.sizes for scope in scopes):
            scopes += filter(None, [scope_for_switch(protocol, switch)])
    tried = {frozenset(names).intersection(scope.sizes) for scope in scopes}
    excluded = []
    for setting in _wanted(names, unproved, protocol.scope):
        if setting in tried or (is_proved_without_them and setting.isdisjoint(unproved)):
            continue
        tried.add(setting)
        sizes = {name: int(name in setting) for name in names}
        scope = _scope_with(protocol, sizes, searched)
        if scope is None:
            options = (f"{scope_option(name, protocol)} {size}" for name, size in sizes.items())
            excluded.append(" ".join(options))
        elif has_properties(protocol, scope, needs):
            scopes.append(scope)
    left = 2 ** len(names) - len(tried)
    if is_proved_without_them:
        left -= 2 ** (len(names) - len(unproved)) - sum(each.isdisjoint(unproved) for each in tried)
    return SwitchPlan(
        scopes=tuple(scopes[len(searched) :]),
        excluded=tuple(excluded),
        partly_combined=tuple(names) if left else (),
    )


def _wanted(names: Sequence[str], unproved: Sequence[str], usual: Scope) -> Iterator[Setting]:
    # A proved switch is proved only while the unproved ones are off, so it is varied too.
    varied = names if len(names) <= MAX_COMBINED else unproved
    if len(varied) <= MAX_COMBINED:
        fixed = frozenset(name for name in names if name not in varied and name in usual.sizes)
        for count in range(len(varied) + 1):
            yield from map(fixed.union, combinations(varied, count))
    yield frozenset(names)
    yield frozenset()


def _scope_with(
    protocol: Protocol, setting: dict[str, int], searched: Sequence[Scope]
) -> Scope | None:
    """A listed scope with this setting, because its author has sized it. Else a searched one."""
    spec = type(protocol)
    entries = (entry.scope for entry in ScopeList.of(spec).entries)
    as_listed = (
        scope
        for scope in entries
        if all(scope.sizes.get(name, 0) == size for name, size in setting.items())
    )
    changed = (scope.replace(**setting) for scope in (protocol.scope, *searched))
    allowed = (each for each in (*as_listed, *changed) if can_begin(spec, each, protocol.without))
    return next((spec(scope).scope for scope in allowed), None)
