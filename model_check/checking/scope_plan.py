"""Chooses the scopes of a check without sizes.

A spec that is meant for certain sizes says so in `init`, as in `require(len(Node) == 2)`. That
excludes some listed scopes. Each may also have raised another size, such as the terms, so it is
replaced by the nearest scope that `init` allows.
"""

from collections.abc import Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass
from itertools import combinations

from ionian.language.declarations.optional_parts import sizes_of_parts
from ionian.language.parsing.recovery import Outdated, parse_recovery
from ionian.model_check.explore.common.scope_lists import ScopeList, can_begin
from ionian.spec.language import Protocol, Scope, ScopeError


@dataclass(frozen=True)
class ScopePlan:
    """The scopes to search, in their order."""

    listed: tuple[Scope, ...]
    """The first is searched to its end. The others have a bounded effort."""
    larger: tuple[Scope, ...] = ()
    """For a question: the first scope with each of its sizes raised by one."""
    excluded: tuple[Scope, ...] = ()
    """The listed scopes that have no initial state."""

    @property
    def scopes(self) -> tuple[Scope, ...]:
        """All that are searched."""
        return (*self.listed, *self.larger)


def plan_for(
    protocol: Protocol, *, is_question: bool = False, needs: Collection[str] = ()
) -> ScopePlan:
    """The protocol's own scope, its default scope, and the further scopes of its list.

    `needs` are the properties and constraints that the user has named. A scope that switches one
    of them off is left out. If `init` excludes all scopes, the first remains, and its search fails.
    """
    spec = type(protocol)
    scope_list = ScopeList.of(spec)
    default = spec().scope
    wanted = dict.fromkeys([protocol.scope, default, *scope_list.further_scopes(default)])
    fitting = [scope for scope in wanted if has_properties(protocol, scope, needs)]
    listed = [scope for scope in fitting if can_begin(spec, scope, protocol.without)]
    excluded = tuple(scope for scope in fitting if scope not in listed)
    if not listed:
        return ScopePlan((protocol.scope,))
    usual = default if default in listed else listed[0]
    for scope in excluded:
        nearest = nearest_allowed(protocol, scope, usual)
        if not any(scope_list.includes(each, nearest) for each in listed):
            listed.append(nearest)
    raised = scope_list.one_size_larger(usual) if is_question else ()
    return ScopePlan(tuple(listed), tuple(each for each in raised if each not in listed), excluded)


def has_properties(protocol: Protocol, scope: Scope, names: Collection[str]) -> bool:
    """Whether a scope switches off none of the named properties that the protocol has."""
    return _property_names(protocol).intersection(names) <= _property_names(type(protocol)(scope))


def nearest_allowed(protocol: Protocol, scope: Scope, allowed: Scope) -> Scope:
    """A scope that `init` allows, and that takes as few sizes as possible from an allowed one."""
    spec = type(protocol)
    mixed = (each for each in _mixtures(scope, allowed) if can_begin(spec, each, protocol.without))
    return spec(next(mixed, allowed)).scope


def with_switch(protocol: Protocol, scope: Scope, switch: str) -> Scope | None:
    """A scope with a switch on, and as few others as `init` needs. None if there is none."""
    spec = type(protocol)
    others = [name for name, _ in spec.ir.switches if name != switch]
    for count in range(len(others) + 1):
        for also in combinations(others, count):
            switched = scope.replace(**dict.fromkeys((switch, *also), 1))
            if can_begin(spec, switched, protocol.without):
                return spec(switched).scope
    return None


def scope_for_switch(protocol: Protocol, switch: str) -> Scope | None:
    """The first listed scope with a switch on, because its author has sized it. Else our own."""
    spec = type(protocol)
    listed = (entry.scope for entry in ScopeList.of(spec).entries if switch in entry.scope.sizes)
    allowed = (scope for scope in listed if can_begin(spec, scope, protocol.without))
    return next(allowed, None) or with_switch(protocol, protocol.scope, switch)


def scopes_for_recovery(protocol: Protocol) -> list[Protocol]:
    """The scopes that the spec's `Recovery` declares, and then these with each further switch on.

    Raises SpecError for a mistake in the declaration.
    """
    spec = type(protocol)
    try:
        declared = parse_recovery(spec, Protocol).declared
    except Outdated:
        return [protocol]  # the check gives the reason
    usual = plan_for(protocol).listed[0]

    def resized(scope: Scope, sizes: Scope) -> Scope:
        with suppress(ScopeError):  # a variant may need more elements than its parent has declared
            return nearest_allowed(protocol, scope.replace(**sizes.sizes), scope)
        return scope

    first = resized(usual, declared.scope or Scope())
    plain = [first, *(resized(first, sizes) for sizes in declared.further_scopes)]
    scopes = list(plain)
    for switch, _ in spec.ir.switches:
        if not any(switch in scope.sizes for scope in scopes):
            sized = (scope.replace(**sizes_of_parts(spec, {switch: 1})) for scope in plain)
            scopes += filter(None, (with_switch(protocol, scope, switch) for scope in sized))
    return [spec(scope) for scope in dict.fromkeys(scopes)]


def _mixtures(scope: Scope, other: Scope) -> Iterator[Scope]:
    names = {**scope.sizes, **other.sizes}
    differing = [name for name in names if scope.sizes.get(name) != other.sizes.get(name)]
    for count in range(len(differing)):
        for taken in combinations(differing, count):
            kept = {name: size for name, size in scope.sizes.items() if name not in taken}
            yield Scope(
                **kept, **{name: other.sizes[name] for name in taken if name in other.sizes}
            )


def _property_names(protocol: Protocol) -> set[str]:
    return {each.name for each in protocol.ir.properties}
