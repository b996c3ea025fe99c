"""Reads the `thorough_scopes` of a spec, and says in which scopes it expects a rule to matter.

An entry *shows* a rule if its author claims that removing the rule causes a violation there. A
larger scope has the runs of a smaller one, or similar runs, so the rule is expected in every scope
that includes the entry's. Constants have no such order: they must be equal. These claims only
choose scopes. A verdict needs the evidence of `checking/rule_evidence.py`.

A variant inherits the list, also if it has a `default_scope` or further sorts. Otherwise a new
counter would hide the bug of Figure 8, which needs more terms than the default scope has.
"""

import math
import sys
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import product

from ionian.language.declarations.optional_parts import not_taken_over
from ionian.language.declarations.scope_lists import declares_scopes
from ionian.language.declarations.scope_sizes import kind_names, sort_option
from ionian.language.errors import nearest_or
from ionian.language.scope_bounds.running import UNDEFINED
from ionian.language.unedited import is_unedited
from ionian.model_check.shared.running.trace import scope_option
from ionian.model_check.shared.words.caveats import Caveat
from ionian.spec.language import IonianError, Protocol, Scope, ScopeError, SpecError, ThoroughScope

EXAMPLE = 'thorough_scopes = (ThoroughScope(Scope(node=3), shows=("a rule",)),)'
NOT_SHOWN = "no evidence that the check exercises"
_MAX_NAMED = 10
_MAX_STEP = 3


@dataclass(frozen=True)
class ScopeList:
    """A spec's `thorough_scopes`, with all sizes filled in and rule names as in commands."""

    spec: type[Protocol]
    entries: tuple[ThoroughScope, ...]
    unfit: tuple[ThoroughScope, ...] = field(default=(), kw_only=True)
    """The inherited entries whose sizes the spec refuses."""
    excluded: tuple[Scope, ...] = field(default=(), kw_only=True)
    """The scopes that `with_initial_states` has removed."""
    walks: tuple[ThoroughScope, ...] = field(default=(), kw_only=True)
    """The entries with `walk`. No search explores them, so they are not among `entries`."""

    @classmethod
    def of(cls, spec: type[Protocol], checked: Scope | None = None) -> ScopeList:
        """The list that a spec declares or inherits. Raises SpecError if it is invalid.

        `checked` has the sizes for the sorts and constants that the default scope lacks.
        """
        default = spec.default_scope or Scope()
        if checked is not None:
            lacking = (spec.scope_names().keys() - default.sizes) & checked.sizes.keys()
            default = default.replace(**{name: checked.sizes[name] for name in lacking})
        found = cls._declared_by(next(_owners(spec), spec), spec, default)
        if found.has_known_costs or not (found.entries or found.unfit):
            return found
        # `--thorough` must cover no less than a plain check.
        own = _first_accepted(spec, [default])
        if own is None or any(found.includes(entry.scope, own) for entry in found.entries):
            return found
        return replace(found, entries=(ThoroughScope(own), *found.entries))

    @classmethod
    def _declared_by(cls, owner: type, spec: type[Protocol], default: Scope) -> ScopeList:
        entries = list[ThoroughScope]()
        unfit = list[ThoroughScope]()
        walks = list[ThoroughScope]()
        try:
            for entry in _entries_for(spec, owner, vars(owner).get("thorough_scopes", ())):
                if entry.walk:
                    walks += _walk_entries(entry, owner, spec, default)
                elif owner is spec:
                    completed = spec._complete(default.replace(**entry.scope.sizes))
                    entries.append(replace(entry, scope=completed))
                    spec._complete(fallback_of(entries[-1]) or completed)  # refuses a wrong name
                elif scope := _first_accepted(spec, _adapted(entry.scope, owner, spec, default)):
                    # With the variant's sizes, two of the parent's entries may become the same.
                    same = [n for n, each in enumerate(entries) if each.scope == scope]
                    if not same or entry.shows:
                        entries.append(replace(entry, scope=scope))
                    elif entry.by_default:
                        entries[same[0]] = replace(entries[same[0]], by_default=True)
                else:
                    unfit.append(entry)
        except IonianError as error:
            raise spec.ir.place.error(f"`thorough_scopes` of {spec.ir.name}: {error}") from None
        return cls(spec, tuple(entries), unfit=tuple(unfit), walks=tuple(walks))

    def with_initial_states(self) -> ScopeList:
        """The list without the scopes that a guard of `init` or the quorums exclude."""
        excluded = [entry for entry in self.entries if not can_begin(self.spec, entry.scope)]
        entries = tuple(entry for entry in self.entries if entry not in excluded)
        if not entries and self.entries and self.spec.default_scope:
            entries = (ThoroughScope(self.spec._complete(None)),)
        return replace(self, entries=entries, excluded=tuple(entry.scope for entry in excluded))

    def further_scopes(self, default: Scope) -> tuple[Scope, ...]:
        """The scopes that belong to the default check, unless the default scope includes them.

        A variant inherits them even if it has a list of its own, so that it is tested no less.
        Only a class with its own default scope can leave one out, by listing it again.
        A guard of `init` may exclude some of them.
        """
        is_further: dict[Scope, bool] = {}
        for owner in _owners(self.spec):
            declared = self._declared_by(owner, self.spec, default)
            for entry in (*declared.entries, *declared.walks):
                if entry.by_default or "default_scope" in vars(owner):
                    is_further.setdefault(entry.scope, entry.by_default)
        marked = (scope for scope in is_further if is_further[scope])
        further = [scope for scope in marked if not self.includes(default, scope)]
        for scope in self._inherited_defaults(default):
            if not any(self.includes(other, scope) for other in (default, *further)):
                further.append(scope)
        return tuple(further)

    def _inherited_defaults(self, default: Scope) -> Iterator[Scope]:
        """The default scopes of the bases that have a list, unless a nearer list includes them.

        Two ballots test each rule of Paxos, but a leader that adopts the wrong vote needs three.
        """
        nearer = list[Scope]()
        walked = list[Scope]()
        for owner in _owners(self.spec):
            if not vars(owner)["thorough_scopes"]:
                return  # an empty list declares that the scopes of the bases are too large
            scope = _first_accepted(self.spec, _adapted(Scope(), owner, self.spec, default))
            is_new = scope and not any(self.includes(other, scope) for other in (default, *nearer))
            if scope and is_new and scope not in walked:
                yield scope
            declared = self._declared_by(owner, self.spec, default)
            nearer += [each.scope for each in declared.entries]
            walked += [each.scope for each in declared.walks]

    def to_walk(self, default: Scope) -> tuple[ThoroughScope, ...]:
        """The entries with `walk` in the nearest list that has any. An empty list inherits none."""
        for owner in _owners(self.spec):
            walks = self._declared_by(owner, self.spec, default).walks
            if walks or not vars(owner)["thorough_scopes"]:
                return walks
        return ()

    def one_size_larger(self, scope: Scope, skipped: Collection[str] = ()) -> list[Scope]:
        """For each sort of a scope, the next larger scope that the spec allows, if it has one."""
        sorts = (name for name in scope.sizes if name in self.spec.sort_names())
        raised = (self._with_more(name, scope) for name in sorts if name not in skipped)
        return list(dict.fromkeys(filter(None, raised)))

    def _with_more(self, sort: str, scope: Scope) -> Scope | None:
        """`init` may demand an odd cluster, or tie two sizes, as in `len(Node) == 3 * f + 1`."""
        kinds = kind_names(self.spec.ir)
        # The size of a quorum is for one number of nodes.
        stale = {each for each, kind in kinds.items() if sort_option(kind.sort.name) == sort}
        sizes = {name: size for name, size in scope.sizes.items() if name not in stale}
        numbers = {*self.spec.sort_names(), *dict(self.spec.ir.constants)} - {sort}
        tied = [{name: size + 1} for name, size in sizes.items() if name in numbers]
        for step, other in product(range(1, _MAX_STEP + 1), [{}, *tied]):
            raised = Scope(**sizes | other | {sort: sizes[sort] + step})
            larger = _first_accepted(self.spec, [raised])
            if larger and can_begin(self.spec, larger):
                return larger
        return None

    @property
    def author(self) -> type:
        """The class that declares the list: the spec itself, or one of its bases."""
        return next(_owners(self.spec), self.spec)

    @property
    def speaks_of_rules(self) -> bool:
        """Whether a check looks for evidence that it tests each rule. That needs a list."""
        return bool(self.entries or self.unfit)

    @property
    def has_known_costs(self) -> bool:
        """False if a subclass of the author sets the default scope: its states grow differently."""
        classes = self.spec.__mro__
        return not any("default_scope" in vars(c) for c in classes[: classes.index(self.author)])

    @property
    def with_known_costs(self) -> tuple[ThoroughScope, ...]:
        """The entries whose `seconds` and `unreduced` say something about this spec."""
        return self.entries if self.has_known_costs else ()

    @property
    def seconds(self) -> float:
        """Roughly how long all the scopes take. 0 if the spec gives no time."""
        return sum(entry.seconds for entry in self.entries)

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

    def expected_in(self, scope: Scope) -> tuple[str, ...]:
        """The rules that may matter in a scope. Those of the latest entries come first."""
        within = [entry for entry in self.entries if self.includes(scope, entry.scope)]
        shown = (rule for entry in reversed(within) for rule in entry.shows)
        return (*dict.fromkeys(shown), *self.rules_without_scope)

    def not_shown(
        self, rules: Sequence[str], checked: Sequence[Scope], *, advises: bool = True
    ) -> Iterator[Caveat]:
        """The caveats about rules without evidence in the checked scopes, by the scope to try."""
        by_scope: dict[Scope | None, list[str]] = {}
        for rule in rules:
            to_try = self._scope_to_try(rule, checked) if advises else None
            by_scope.setdefault(to_try, []).append(rule)
        if len(rules) > _MAX_NAMED:
            best = max(by_scope, key=lambda scope: len(by_scope[scope]))
            yield self._not_shown(f"{len(rules)} of the spec's rules", best, checked)
            return
        for scope, some in by_scope.items():
            which = f"the {'rule' if len(some) == 1 else 'rules'} {self.written(some)}"
            yield self._not_shown(which, scope, checked)

    def _not_shown(self, which: str, scope: Scope | None, checked: Sequence[Scope]) -> Caveat:
        if scope is None:
            return Caveat("never_reached", f"{NOT_SHOWN} {which}", routine=True)
        known = (self.spec.default_scope or Scope(), *checked)
        names = dict.fromkeys(name for each in (scope, *checked) for name in each.sizes)
        options = " ".join(
            f"{scope_option(name, self.spec)} {scope.sizes.get(name, 0)}"
            for name in names
            if any(each.sizes.get(name, 0) != scope.sizes.get(name, 0) for each in known)
        )
        fix = f"try {options}" if options else ""
        return Caveat("never_reached", f"{NOT_SHOWN} {which}", (), fix, routine=True)

    def _scope_to_try(self, rule: str, checked: Sequence[Scope]) -> Scope | None:
        """The first scope that may test a rule, and that `init` allows."""
        scopes = self._scopes_for(rule, checked)
        return next((scope for scope in scopes if can_begin(self.spec, scope)), None)

    def _scopes_for(self, rule: str, checked: Sequence[Scope]) -> Iterator[Scope]:
        """The listed scopes that expect a rule and have more runs, and then a larger one."""
        # A scope that only widens a plain check may be smaller in the size that the rule needs.
        for entry in (each for each in self.entries if each.shows or not each.by_default):
            is_new = not any(self.includes(scope, entry.scope) for scope in checked)
            if is_new and rule in self.expected_in(entry.scope):
                yield entry.scope
        showing = self.showing([rule])
        # An unedited spec is searched for evidence only in its listed scopes, so more may not help.
        if showing and showing.scope not in checked and is_unedited(self.spec.ir.place.file):
            yield showing.scope
        start = checked[-1] if showing is None else showing.scope
        larger = {
            name: max(scope.sizes.get(name, 0) for scope in checked) + 1
            for name in self.spec.sort_names()
            if name in start.sizes
        }
        yield start.replace(**larger)

    @property
    def rules_without_scope(self) -> tuple[str, ...]:
        """The rules that no entry shows."""
        return tuple(rule for rule, _ in self.spec.ir.rules if self.showing([rule]) is None)

    def written(self, rules: Iterable[str]) -> str:
        """Some rules as the spec writes them, in quotes."""
        names = dict(self.spec.ir.rules)
        return ", ".join(f'"{names[rule]}"' for rule in rules)

    def scope_for(self, removed: Collection[str], default: Scope) -> Scope:
        """A scope that shows one of some removed rules: the default, unless it tests none.

        A check with `--without` begins there, unless its options select a single scope.
        """
        others = set(removed).difference(self.untested(default))
        entry = self.showing(removed)
        return default if entry is None or self.showing(others) else entry.scope

    def unreduced_scope(self, scope: Scope) -> Scope | None:
        """A scope whose search ends without `--eager`: the given one if possible.

        None if unknown.
        """
        known = [entry.scope for entry in self.with_known_costs if entry.unreduced]
        if self.spec.default_scope is not None and "eager" not in self.spec.default_reductions:
            known.append(self.spec.default_scope)
        if any(self.includes(each, scope) for each in known):
            return scope
        return known[-1] if known else None


def small_scope_of(spec: type[Protocol]) -> Scope | None:
    """The default scope. A variant that raises that of a shipped spec does not make it small."""
    own = spec.default_scope
    known = _unedited_base(spec).default_scope
    return own.replace(**known.sizes) if own and known else own


def _unedited_base(spec: type[Protocol]) -> type[Protocol]:
    """The nearest spec with a shipped text. Only for such a text is the cost of a scope known."""
    for base in spec.__mro__:
        file = getattr(sys.modules.get(base.__module__), "__file__", None)
        is_spec = issubclass(base, Protocol) and not base.__module__.startswith("ionian.proofs.")
        if is_spec and file and is_unedited(file):
            return base
    return Protocol


def nearest_declared_scope(protocol: Protocol) -> Scope | None:
    """The default or listed scope that is most like the protocol's, and is smaller in some size."""
    listed, own = ScopeList.of(type(protocol)), protocol.scope
    scopes = [entry.scope for entry in listed.with_known_costs]
    scopes += filter(None, map(fallback_of, listed.with_known_costs))
    declared = filter(None, [small_scope_of(listed.spec), *scopes])

    def distance(scope: Scope) -> tuple[bool, int]:
        names = {*own.sizes, *scope.sizes}
        steps = [scope.sizes.get(name, 0) - own.sizes.get(name, 0) for name in names]
        return max(steps) > 0, sum(map(abs, steps))

    others = (scope for scope in declared if not listed.includes(scope, own))
    return min(others, key=distance, default=None)


def fallback_of(entry: ThoroughScope) -> Scope | None:
    """An entry's fallback, with all sizes."""
    return entry.fallback and entry.scope.replace(**entry.fallback.sizes)


def quick_scopes(spec: type[Protocol]) -> list[Scope]:
    """The scopes that a spec lists without a time, except those that only widen a plain check.

    A plain check bounds the effort of these, so their author need not know that they are quick.
    """
    entries = (entry for entry in ScopeList.of(spec).with_known_costs if not entry.seconds)
    return [entry.scope for entry in entries if entry.shows or not entry.by_default]


def is_known_slow(protocol: Protocol) -> bool:
    """Whether the spec, or one that it extends, lists a time for a scope that is no larger."""
    entries = (entry for each in _lists_of_bases(protocol) for entry in each.entries)
    return any(_is_no_larger(entry.scope, protocol) for entry in entries if entry.seconds)


def needs_reductions(protocol: Protocol) -> bool:
    """Whether the spec, or one that it extends, lists a scope that is no larger as needing them.

    A list says so by marking only other scopes as `unreduced`. The default scope of a shipped spec
    is sized for its reductions, too.
    """
    if "eager" not in protocol.default_reductions:
        return False
    shipped = _unedited_base(type(protocol))
    default = shipped.default_scope if "eager" in shipped.default_reductions else None
    return _is_large(protocol, [default] if default else [])


def unreduced_scopes(protocol: Protocol) -> list[Scope]:
    """The scopes that the spec, or one that it extends, lists as small enough without `eager`."""
    entries = (entry for each in _lists_of_bases(protocol) for entry in each.entries)
    return [entry.scope for entry in entries if entry.unreduced]


def is_only_slow_unreduced(protocol: Protocol) -> bool:
    """Whether this is the default scope of a shipped spec, and below those that its lists reduce.

    The plain search then ends within minutes, as that of `DurableRaft` does with two nodes.
    """
    default = _unedited_base(type(protocol)).default_scope or Scope()
    is_within = ScopeList(type(protocol), ()).includes(default, protocol.scope)
    return is_within and not _is_large(protocol, [])


def _is_large(protocol: Protocol, unlisted: Sequence[Scope]) -> bool:
    large = list(unlisted)
    for each in _lists_of_bases(protocol):
        if known := [entry.scope for entry in each.entries if entry.unreduced]:
            if any(each.includes(scope, protocol.scope) for scope in known):
                return False
            large += [entry.scope for entry in each.entries if not entry.unreduced]
    return any(_is_no_larger(scope, protocol) for scope in large)


def _lists_of_bases(protocol: Protocol) -> Iterator[ScopeList]:
    bases = filter(declares_scopes, type(protocol).__mro__)
    return (ScopeList.of(base) for base in bases if issubclass(base, Protocol))


def _is_no_larger(scope: Scope, protocol: Protocol) -> bool:
    own = protocol.scope.sizes
    return all(own.get(name, 0) >= size for name, size in scope.sizes.items())


def _owners(spec: type[Protocol]) -> Iterator[type]:
    """The classes that declare a list, the nearest first."""
    return filter(declares_scopes, spec.__mro__)


def _entries_for(spec: type[Protocol], owner: type, declared: object) -> Iterator[ThoroughScope]:
    """The entries of a class, without the parts and the rules that a variant of it lacks."""
    if not isinstance(declared, tuple | list) or not all(map(_is_entry, declared)):
        raise IonianError(f"expected a tuple of ThoroughScope; write {EXAMPLE}")
    for entry in declared:
        if entry.constraints and not entry.walk:
            raise IonianError("only walks obey `constraints`; add walk=True, or remove them")
        if entry.walk and (entry.shows or entry.by_default):
            raise IonianError("walk=True excludes `shows` and `by_default`; write two entries")
    lacking = () if owner is spec else (*not_taken_over(spec), *spec.dropped_switches)
    author = owner if issubclass(owner, Protocol) else spec
    rules = _rules_named(author, [name for entry in declared for name in entry.shows])
    kept = dict(spec.ir.rules)
    for entry in declared:
        if not any(map(entry.scope.sizes.get, lacking)):
            shown = (rules[name] for name in entry.shows if name in rules)
            yield replace(entry, shows=tuple(rule for rule in shown if rule in kept))


def _walk_entries(
    entry: ThoroughScope, owner: type, spec: type[Protocol], default: Scope
) -> list[ThoroughScope]:
    """The entry with all sizes. An inherited one may not fit, or name a deleted constraint."""
    known = [each.name for each in spec.ir.of_kind("constraint")]
    scope: Scope | None
    if owner is spec:
        scope = spec._complete(default.replace(**entry.scope.sizes))
        for name in entry.constraints:
            if name not in known:
                instead = nearest_or(name, known, "name a method that is marked @constraint")
                raise IonianError(f"`{name}` is not a constraint; {instead}")
    else:
        scope = _first_accepted(spec, _adapted(entry.scope, owner, spec, default))
    constraints = tuple(name for name in entry.constraints if name in known)
    return [replace(entry, scope=scope, constraints=constraints)] if scope else []


def _is_entry(entry: object) -> bool:
    if not isinstance(entry, ThoroughScope):
        return False
    if not all(isinstance(names, tuple | list) for names in (entry.shows, entry.constraints)):
        return False
    if not isinstance(entry.seconds, int | float) or not 0 <= entry.seconds < math.inf:
        return False
    has_scopes = isinstance(entry.scope, Scope) and isinstance(entry.fallback, Scope | None)
    return has_scopes and all(isinstance(rule, str) for rule in (*entry.shows, *entry.constraints))


def _rules_named(author: type[Protocol], names: Iterable[str]) -> dict[str, str]:
    """The rule for each name. Raises SpecError for a name that may be misspelled.

    If the other names cover all rules, an unknown one is that of a deleted guard. Deleting a guard
    is how readers inject a bug, so they must get the counterexample, and not this error.
    """
    rules, errors = dict[str, str](), list[SpecError]()
    for name in names:
        try:
            rules[name] = author.rule_named(name)
        except SpecError as error:
            errors.append(error)
    if errors and set(dict(author.ir.rules)) - set(rules.values()):
        raise errors[0]
    return rules


def _adapted(listed: Scope, owner: type, spec: type[Protocol], default: Scope) -> Iterator[Scope]:
    """The scopes that a variant may explore for an inherited entry, the preferred one first."""
    # A size that the entry leaves out must not shrink: two nodes cannot show Figure 8.
    inherited = getattr(owner, "default_scope", None) or Scope()
    preferred = _at_least(default, inherited, spec).replace(**listed.sizes)
    # The variant may name an element that only its own sizes have.
    for scope in (preferred, _at_least(preferred, default, spec)):
        sizes = dict(scope.sizes)
        for kind in spec.ir.quorum_kinds:
            name = sort_option(kind.name)
            voters = sort_option(kind.sort.name)
            is_for_others = sizes.get(voters) != default.sizes.get(voters)
            if is_for_others and name not in {*listed.sizes, *inherited.sizes}:
                sizes.pop(name, None)  # the size of a quorum is for one number of nodes
        yield Scope(**sizes)


def _at_least(scope: Scope, least: Scope, spec: type[Protocol]) -> Scope:
    """A scope in which no sort is smaller than in another."""
    sorts = spec.sort_names().keys() & scope.sizes.keys() & least.sizes.keys()
    return scope.replace(**{name: max(scope.sizes[name], least.sizes[name]) for name in sorts})


def _first_accepted(spec: type[Protocol], scopes: Iterable[Scope]) -> Scope | None:
    for scope in scopes:
        with suppress(ScopeError):
            return spec._complete(scope)
    return None


def can_begin(spec: type[Protocol], scope: Scope, without: Collection[str] = ()) -> bool:
    """Whether a spec has an initial state in a scope."""
    try:
        return bool(spec(scope, without=tuple(without)).initial_states(any_history=True))
    except ScopeError:
        return False
    except UNDEFINED:
        return True  # the search reports this error, with its place
