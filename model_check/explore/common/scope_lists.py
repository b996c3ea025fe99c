"""Reads the `thorough_scopes` of a spec, and says which rules a scope can test.

A scope *shows* a rule if removing the rule causes a violation there. A larger scope has the runs of
a smaller one, or similar runs. So a rule counts as tested in every scope that includes one that
shows it. Constants have no such order: they must be equal.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace

from ionian.spec.language import IonianError, Protocol, Scope, ScopeError, ThoroughScope
from ionian.spec.language.declarations.optional_parts import not_taken_over
from ionian.spec.language.declarations.scope_lists import scope_list_name

EXAMPLE = 'thorough_scopes = (ThoroughScope(Scope(node=3), shows=("a rule",)),)'


@dataclass(frozen=True)
class ScopeList:
    """A spec's `thorough_scopes`, with all sizes filled in and rule names as in commands."""

    spec: type[Protocol]
    entries: tuple[ThoroughScope, ...]

    @classmethod
    def of(cls, spec: type[Protocol]) -> ScopeList:
        """The list that a spec declares or inherits. Raises SpecError if it is invalid.

        A class with a `default_scope` of its own inherits none: its states grow differently.
        """
        sized = (c for c in spec.__mro__ if scope_list_name(c) or "default_scope" in vars(c))
        owner = next(sized)
        attribute = scope_list_name(owner)
        declared = vars(owner).get(attribute, ())
        try:
            if not isinstance(declared, tuple | list) or not all(map(_is_entry, declared)):
                raise IonianError(f"expected a tuple of ThoroughScope; write {EXAMPLE}")
            lacking = () if owner is spec else not_taken_over(spec)
            entries = (entry for entry in declared if not any(map(entry.scope.sizes.get, lacking)))
            return cls(spec, tuple(_completed(spec, owner, entry) for entry in entries))
        except IonianError as error:
            if owner is not spec and isinstance(error, ScopeError):
                return cls(spec, ())  # the class has more sorts than its base, or needs larger ones
            raise spec.ir.place.error(f"`{attribute}` of {spec.ir.name}: {error}") from None

    def includes(self, scope: Scope, other: Scope) -> bool:
        """Whether a scope has no smaller sort than another scope, and the same constants."""
        constants = {name for name, _ in self.spec.ir.constants}
        for name, size in other.sizes.items():
            own = scope.sizes.get(name, 0)
            if own < size or (name in constants and own != size):
                return False
        return True

    def showing(self, rules: Collection[str]) -> ThoroughScope | None:
        """The first entry that shows one of the given rules."""
        return next((entry for entry in self.entries if set(entry.shows) & set(rules)), None)

    def untested(self, scope: Scope) -> tuple[str, ...]:
        """The rules that are shown only by entries that `scope` does not include."""
        within = [entry for entry in self.entries if self.includes(scope, entry.scope)]
        tested = {rule for entry in within for rule in entry.shows}
        shown = dict.fromkeys(rule for entry in self.entries for rule in entry.shows)
        return tuple(rule for rule in shown if rule not in tested)

    @property
    def rules_without_scope(self) -> tuple[str, ...]:
        """The rules that no entry shows."""
        return tuple(rule for rule, _ in self.spec.ir.rules if self.showing([rule]) is None)

    def written(self, rules: Iterable[str]) -> str:
        """Some rules as the spec writes them, in quotes."""
        names = dict(self.spec.ir.rules)
        return ", ".join(f'"{names[rule]}"' for rule in rules)

    def scope_for(self, removed: Collection[str], default: Scope) -> Scope:
        """A scope that shows one of some removed rules: the default, unless it tests none."""
        others = set(removed).difference(self.untested(default))
        entry = self.showing(removed)
        return default if entry is None or self.showing(others) else entry.scope

    def unreduced_scope(self, scope: Scope) -> Scope | None:
        """A scope whose search ends without `--eager`: the given one if possible.

        None if unknown.
        """
        known = [entry.scope for entry in self.entries if entry.unreduced]
        if self.spec.default_scope is not None and "eager" not in self.spec.default_reductions:
            known.append(self.spec.default_scope)
        if any(self.includes(each, scope) for each in known):
            return scope
        return known[-1] if known else None


def _is_entry(entry: object) -> bool:
    if not isinstance(entry, ThoroughScope) or not isinstance(entry.shows, tuple | list):
        return False
    return isinstance(entry.scope, Scope) and all(isinstance(rule, str) for rule in entry.shows)


def _completed(spec: type[Protocol], owner: type, entry: ThoroughScope) -> ThoroughScope:
    scope = spec._complete((spec.default_scope or Scope()).replace(**entry.scope.sizes))
    # A variant may have dropped a rule of the class that declares the list.
    author = owner if issubclass(owner, Protocol) else spec
    rules = [author.rule_named(name) for name in entry.shows]
    kept = dict(spec.ir.rules)
    return replace(entry, scope=scope, shows=tuple(rule for rule in rules if rule in kept))
