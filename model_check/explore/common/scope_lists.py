"""Reads the ladder of a spec, and says what a scope can test.

A larger scope has the runs of a smaller one, or runs like them. So a rule counts as tested in
each scope that includes the rung that shows it. Constants have no such order: they must be equal.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace

from ionian.spec.language import IonianError, Protocol, Scope, ScopeError, ThoroughScope
from ionian.spec.language.declarations.optional_parts import not_taken_over
from ionian.spec.language.declarations.scope_lists import scope_list_name

EXAMPLE = 'thorough_scopes = (ThoroughScope(Scope(node=3), shows=("a rule",)), ThoroughScope(Scope(node=5)))'


@dataclass(frozen=True)
class Ladder:
    """The rungs of a spec, with whole scopes, and with rules in the command line's form."""

    spec: type[Protocol]
    rungs: tuple[ThoroughScope, ...]

    @classmethod
    def of(cls, spec: type[Protocol]) -> Ladder:
        """The ladder that a spec declares or inherits. Raises SpecError if it does not fit.

        A class with a `default_scope` of its own inherits none: its states grow differently.
        """
        sized = (c for c in spec.__mro__ if scope_list_name(c) or "default_scope" in vars(c))
        owner = next(sized)
        attribute = scope_list_name(owner)
        declared = vars(owner).get(attribute, ())
        try:
            if not isinstance(declared, tuple | list) or not all(map(_is_rung, declared)):
                raise IonianError(f"expected a tuple of rungs; write {EXAMPLE}")
            lacking = () if owner is spec else not_taken_over(spec)
            rungs = (rung for rung in declared if not any(map(rung.scope.sizes.get, lacking)))
            return cls(spec, tuple(_completed(spec, owner, rung) for rung in rungs))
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
        """The first rung that shows one of some rules."""
        return next((rung for rung in self.rungs if set(rung.shows) & set(rules)), None)

    def untested(self, scope: Scope) -> tuple[str, ...]:
        """The rules that only rungs beyond a scope show."""
        within = [rung for rung in self.rungs if self.includes(scope, rung.scope)]
        tested = {rule for rung in within for rule in rung.shows}
        shown = dict.fromkeys(rule for rung in self.rungs for rule in rung.shows)
        return tuple(rule for rule in shown if rule not in tested)

    @property
    def on_no_rung(self) -> tuple[str, ...]:
        """The rules that no rung shows."""
        return tuple(rule for rule, _ in self.spec.ir.rules if self.showing([rule]) is None)

    def written(self, rules: Iterable[str]) -> str:
        """Some rules as the spec writes them, in quotes."""
        names = dict(self.spec.ir.rules)
        return ", ".join(f'"{names[rule]}"' for rule in rules)

    def scope_for(self, removed: Collection[str], default: Scope) -> Scope:
        """A scope that shows one of some removed rules: the default, unless it tests none."""
        others = set(removed).difference(self.untested(default))
        rung = self.showing(removed)
        return default if rung is None or self.showing(others) else rung.scope

    def unreduced_scope(self, scope: Scope) -> Scope | None:
        """A scope whose search ends without `--eager`: the given one if possible.

        None if unknown.
        """
        known = [rung.scope for rung in self.rungs if rung.unreduced]
        if self.spec.default_scope is not None and "eager" not in self.spec.default_reductions:
            known.append(self.spec.default_scope)
        if any(self.includes(each, scope) for each in known):
            return scope
        return known[-1] if known else None


def _is_rung(rung: object) -> bool:
    if not isinstance(rung, ThoroughScope) or not isinstance(rung.shows, tuple | list):
        return False
    return isinstance(rung.scope, Scope) and all(isinstance(rule, str) for rule in rung.shows)


def _completed(spec: type[Protocol], owner: type, rung: ThoroughScope) -> ThoroughScope:
    scope = spec._complete((spec.default_scope or Scope()).replace(**rung.scope.sizes))
    # A variant may have lost a rule of the class that declares the ladder.
    author = owner if issubclass(owner, Protocol) else spec
    rules = [author.rule_named(name) for name in rung.shows]
    kept = dict(spec.ir.rules)
    return replace(rung, scope=scope, shows=tuple(rule for rule in rules if rule in kept))
