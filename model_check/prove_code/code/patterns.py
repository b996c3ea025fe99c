"""The patterns of a `match` statement, for symbolic values.

Python's own `match` would test the class of the model, so `case int():` would never match a
symbolic integer. `rewriting.py` therefore turns each pattern into calls of the functions here,
which ask the models for classes, lengths and attributes. `case Vote(term=t):` becomes roughly:

    captures(subject, instance(lambda: Vote, "term", named("t", test(lambda _: True))))
"""

from collections.abc import Callable, Sequence
from typing import Any

from ionian.model_check.prove_code.code.attributes import looked_up
from ionian.model_check.prove_code.code.calls import is_instance
from ionian.model_check.prove_code.values.choices import resolve
from ionian.model_check.prove_code.values.lists import List, content_of, length
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided

type Captures = dict[str, object]
type Pattern = Callable[[Any, Captures], bool]
"""Whether a value matches. It adds the names that it captures."""
_MISSING = object()
_MATCH_THEMSELVES = (bool, bytes, dict, float, frozenset, int, list, set, str, tuple)


def captures(value: object, pattern: Pattern) -> Captures | None:
    """The captured names; None if the value does not match."""
    captured: Captures = {}
    return captured if pattern(value, captured) else None


def test(passes: Callable[[object], bool]) -> Pattern:
    """A literal, a dotted name, or `_`."""
    return lambda value, _: bool(passes(value))


def named(name: str, pattern: Pattern) -> Pattern:
    """`pattern as name`."""

    def matches(value: object, found: Captures) -> bool:
        found[name] = value
        return pattern(value, found)

    return matches


def either(*patterns: Pattern) -> Pattern:
    """`a | b`. Python requires that all capture the same names."""
    return lambda value, found: any(pattern(value, found) for pattern in patterns)


def _each(patterns: Sequence[Pattern], values: Sequence[object], found: Captures) -> bool:
    return all(pattern(value, found) for pattern, value in zip(patterns, values, strict=True))


def sequence(star: int | None, *patterns: Pattern) -> Pattern:
    """`[a, *b]`. `star` is the position of the pattern for the rest."""

    def matches(value: Any, found: Captures) -> bool:
        value = resolve(value)
        count = len(patterns)
        if not is_instance(value, Sequence) or is_instance(value, str | bytes):
            return False
        size = length(value)
        if star is None:
            return bool(size == count) and _each(patterns, [value[i] for i in range(count)], found)
        if size < count - 1:
            return False
        after = count - 1 - star
        rest = content_of(value[star : size - after])
        parts = [value[i] for i in (*range(star), *range(-after, 0))]
        parts.insert(star, List(rest) if now.is_symbolic else rest)
        return _each(patterns, parts, found)

    return matches


def instance(find: Callable[[], type], keywords: str, *patterns: Pattern) -> Pattern:
    """`Class(a, b=c)`. The keywords belong to the last patterns."""

    def matches(given: object, found: Captures) -> bool:
        cls: object = find()
        value = resolve(given)
        names = keywords.split()
        if not isinstance(cls, type):
            raise TypeError("called match pattern must be a class")
        if not is_instance(value, cls):
            return False
        if cls in _MATCH_THEMSELVES and len(patterns) == 1 and not names:
            return patterns[0](value, found)
        names[:0] = getattr(cls, "__match_args__", ())[: len(patterns) - len(names)]
        if len(set(names)) != len(patterns):
            raise Undecided(f"the pattern does not fit the fields of {cls.__name__}")
        parts = []
        for name in names:
            parts.append((looked_up if now.is_symbolic else getattr)(value, name, _MISSING))
            if parts[-1] is _MISSING:
                return False
        return _each(patterns, parts, found)

    return matches
