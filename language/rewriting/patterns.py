"""Turns the pattern of a `case` into a test, and a value for each name that it captures.

    case Vote(ballot=0, value=v):       s is not None and s.ballot == 0;  v = s.value

Every value of a spec has one static type. So a class pattern or a tuple pattern can fail only for
None, or never match at all. The test `s is not None` notes the `Shape` that it represents, and
the parser refuses it for any other type. CPython runs that same test.
"""

import ast
import dataclasses
from collections.abc import Mapping
from typing import NamedTuple

from ionian.language.rewriting.origins import ORIGINS, Shape, origin_of
from ionian.language.rewriting.templates import expression, moved


class Unsupported(Exception):
    """Syntax that no rewrite covers. The parser reports it, unless it is in a `@column`."""

    def __init__(self, node: ast.AST, problem: str, instead: str) -> None:
        super().__init__(problem)
        self.node = node
        self.problem = problem
        self.instead = instead


class Matched(NamedTuple):
    """What a pattern means. Python evaluates the tests in this order."""

    tests: list[ast.expr]
    captures: dict[str, ast.expr]


def place_of(pattern: ast.pattern) -> ast.stmt:
    """A node at the place of a pattern, for a template."""
    return ast.copy_location(ast.Pass(), pattern)


def conjunction(tests: list[ast.expr], at: ast.stmt) -> ast.expr:
    """`a and b and c`."""
    if len(tests) > 1:
        return ast.copy_location(ast.BoolOp(ast.And(), tests), at)
    return tests[0] if tests else expression(at, "True")


def compares_only(pattern: ast.pattern) -> bool:
    """Whether a pattern neither takes a value apart nor names it."""
    if isinstance(pattern, ast.MatchOr):
        return all(map(compares_only, pattern.patterns))
    return _is_wildcard(pattern) or isinstance(pattern, ast.MatchValue | ast.MatchSingleton)


def _is_wildcard(pattern: ast.pattern) -> bool:
    return isinstance(pattern, ast.MatchAs) and pattern.pattern is None and pattern.name is None


class Patterns:
    """Translates patterns. `classes` has the value of each name that a class pattern begins with.

    With `shares_subject`, all tests have the subject as it is written, and not a copy of it.
    """

    def __init__(self, classes: Mapping[str, object], *, shares_subject: bool) -> None:
        self._classes = classes
        self._shares_subject = shares_subject

    def matched(self, subject: ast.expr, pattern: ast.pattern) -> Matched:
        """The meaning of a pattern for a subject that may be evaluated any number of times."""
        match pattern:
            case ast.MatchValue(value):
                return Matched([self._test(subject, pattern, "S == V", V=value)], {})
            case ast.MatchSingleton(constant):
                return Matched([self._test(subject, pattern, f"S is {constant}")], {})
            case ast.MatchAs(inner, name):
                tests, captures = self.matched(subject, inner) if inner else Matched([], {})
                own = {name: moved(subject, place_of(pattern), "captured")} if name else {}
                return Matched(tests, captures | own)
            case ast.MatchOr():
                return self._alternatives(subject, pattern)
            case ast.MatchSequence():
                return self._tuple(subject, pattern)
            case ast.MatchClass():
                return self._instance(subject, pattern)
        instead = "a map has every key, so match its entries: `match table[a], table[b]:`"
        raise Unsupported(pattern, "is a mapping pattern", instead)

    def _test(
        self, subject: ast.expr, pattern: ast.pattern, text: str, **parts: ast.expr
    ) -> ast.expr:
        # Each copy has a conversion of its own.
        at = place_of(pattern)
        own = subject if self._shares_subject else moved(subject, at, "tested")
        return expression(at, text, S=own, **parts)

    def _has_shape(self, subject: ast.expr, shape: Shape) -> ast.expr:
        test = self._test(subject, shape.pattern, "S is not None")
        ORIGINS[test] = origin_of(test)._replace(shape=shape)
        return test

    def _all(self, first: list[ast.expr], parts: list[tuple[ast.expr, ast.pattern]]) -> Matched:
        whole = Matched(first, {})
        for part, pattern in parts:
            tests, captures = self.matched(part, pattern)
            whole.tests.extend(tests)
            whole.captures.update(captures)
        return whole

    def _alternatives(self, subject: ast.expr, pattern: ast.MatchOr) -> Matched:
        """The first alternative that matches gives the names their values."""
        at = place_of(pattern)
        choices = [self.matched(subject, choice) for choice in pattern.patterns]
        places = map(place_of, pattern.patterns)
        tests = list(map(conjunction, (choice.tests for choice in choices), places))
        captures = dict(choices[-1].captures)
        for test, choice in reversed(list(zip(tests[:-1], choices, strict=False))):
            for name, value in choice.captures.items():
                if ast.dump(value) != ast.dump(captures[name]):
                    either = ast.IfExp(test, value, captures[name])
                    captures[name] = moved(either, at, f"captured {name}")
        return Matched([ast.copy_location(ast.BoolOp(ast.Or(), tests), pattern)], captures)

    def _tuple(self, subject: ast.expr, pattern: ast.MatchSequence) -> Matched:
        at = place_of(pattern)
        shape = Shape(pattern)
        inner: dict[int, ast.pattern] = {}
        offset = 0
        for position, part in enumerate(pattern.patterns):
            if not isinstance(part, ast.MatchStar):
                inner[position - offset] = part
            elif part.name:
                raise Unsupported(part, "captures a list", "write `*_`, or name each value")
            else:
                offset = len(pattern.patterns)  # the positions after it count from the end
        if not isinstance(subject, ast.Tuple):
            parts = [(expression(at, f"S[{i}]", S=subject), part) for i, part in inner.items()]
            return self._all([self._has_shape(subject, shape)], parts)
        if not shape.fits_length(len(subject.elts)):
            problem = f"never matches a tuple of length {len(subject.elts)}"
            raise Unsupported(pattern, problem, "write one pattern for each value")
        return self._all([], [(subject.elts[i], part) for i, part in inner.items()])

    def _instance(self, subject: ast.expr, pattern: ast.MatchClass) -> Matched:
        cls = self._classes[ast.unparse(pattern.cls)]
        if not isinstance(cls, type):
            instead = "name a record or a sort that is defined or imported above the protocol"
            raise Unsupported(pattern.cls, "is not a class", instead)
        at = place_of(pattern)
        fields = zip(_fields_in(pattern, cls), pattern.patterns + pattern.kwd_patterns, strict=True)
        parts = [(expression(at, f"S.{name}", S=subject), part) for name, part in fields]
        return self._all([self._has_shape(subject, Shape(pattern, cls))], parts)


def _fields_in(pattern: ast.MatchClass, cls: type) -> list[str]:
    """The field for each argument of a class pattern."""
    if not dataclasses.is_dataclass(cls):
        if pattern.patterns or pattern.kwd_patterns:
            instead = "only a record has fields: capture the value with a name, or compare it"
            raise Unsupported(pattern, f"takes `{cls.__name__}` apart", instead)
        return []
    by_position = getattr(cls, "__match_args__", ())
    if len(pattern.patterns) > len(by_position):
        problem = f"has more fields by position than `{cls.__name__}`"
        raise Unsupported(pattern, problem, "name each field: `field=pattern`")
    names = [*by_position[: len(pattern.patterns)], *pattern.kwd_attrs]
    known = [field.name for field in dataclasses.fields(cls)]
    for name in names:
        if name not in known:
            instead = f"`{cls.__name__}` has {', '.join(known)}"
            raise Unsupported(pattern, f"names `{name}`, which is not a field", instead)
        if names.count(name) > 1:
            raise Unsupported(pattern, f"has the field `{name}` twice", "remove one")
    return names
