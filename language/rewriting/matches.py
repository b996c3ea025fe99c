"""Rewrites `match` as a chain of `elif`, and `assert_never` as an `assert`.

    match self.vote[n]:                 if self.vote[n] is None:
        case None:                          return False
            return False                elif self.vote[n] is not None and self.vote[n].ballot > b:
        case Vote(ballot=c) if c > b:       c = self.vote[n].ballot
            ...                             ...

A guard reads the subject in place of the captured names, which are set only below it. In Python, a
name keeps its captured value even if the guard fails. So that is refused wherever it could show.

`if test: a` with `else: assert_never(x)` becomes `assert test`, and then `a`. So a branch that
never runs need not return a value, or set a name. The same goes for the missing `case _` of a
`match` whose cases return the result, or set a name for the lines below.
"""

import ast
from collections.abc import Iterator, Mapping
from typing import TypeGuard, assert_never

from ionian.language.rewriting.desugaring import (
    always_returns,
    changes_state,
    stored_names,
    with_rest,
)
from ionian.language.rewriting.name_usage import bound_in, captured_names, read_in
from ionian.language.rewriting.origins import ORIGINS, Origin, copy_node, copy_tree, origin_of
from ionian.language.rewriting.patterns import (
    Patterns,
    Unsupported,
    compares_only,
    conjunction,
    place_of,
)
from ionian.language.rewriting.templates import assignment, expression, moved, names_in


def names_to_look_up(tree: ast.FunctionDef) -> Iterator[ast.expr]:
    """The names whose values `without_match` needs: of classes, and of what may be unreachable."""
    for node in ast.walk(tree):
        if isinstance(node, ast.MatchClass):
            yield node.cls
        elif called := _called_alone(node):
            yield called


def _called_alone(node: ast.AST) -> ast.expr | None:
    match node:
        case ast.Expr(ast.Call(called, [_], [])) | ast.Return(ast.Call(called, [_], [])):
            return called
    return None


def without_match(tree: ast.FunctionDef, values: Mapping[str, object]) -> ast.FunctionDef:
    """A function without these forms. Raises Unsupported.

    `values` has the value of each of the `names_to_look_up`, by its text.
    """
    has_match = any(isinstance(node, ast.Match) for node in ast.walk(tree))
    if not has_match and not any(value is assert_never for value in values.values()):
        return tree
    return _Rewriter(tree, values).function(tree, set())


class _Rewriter:
    def __init__(self, tree: ast.FunctionDef, values: Mapping[str, object]) -> None:
        self._values = values
        self._taken = names_in(tree) | bound_in(tree)
        closures = [node for line in tree.body for node in ast.walk(line) if _is_closure(node)]
        self._read_by_closures = set[str]().union(*(read_in([each]) for each in closures))

    def function(self, tree: ast.FunctionDef, above: set[str]) -> ast.FunctionDef:
        found = copy_node(tree)
        found.body = self._block(tree.body, above | {each.arg for each in tree.args.args}, [])
        return found

    def _block(
        self, body: list[ast.stmt], above: set[str], below: list[ast.stmt]
    ) -> list[ast.stmt]:
        """`above` has the names that may be set before a block, and `below` what may follow it."""
        found: list[ast.stmt] = []
        lines = self._with_never_inside(body)
        while lines:
            line = lines.pop()
            earlier = above.union(*map(stored_names, lines), *map(captured_names, lines))
            found[:0] = self._statement(line, earlier, found + below)
        return found

    def _is_never(self, line: ast.stmt) -> bool:
        called = _called_alone(line)
        return called is not None and self._values.get(ast.unparse(called)) is assert_never

    def _with_never_inside(self, body: list[ast.stmt]) -> list[ast.stmt]:
        """An `assert_never` below a choice moves into the branches that reach it."""
        *others, last = body
        if not others or not self._is_never(last):
            return list(body)
        match others[-1]:
            case ast.If() as choice:
                return [*others[:-1], with_rest(choice, [last])]
            case ast.Match(cases=cases) as choice if all(always_returns(c.body) for c in cases):
                whole = copy_node(choice)
                whole.cases = [*cases, _default_case(last)]
                return [*others[:-1], whole]
        return list(body)

    def _statement(self, line: ast.stmt, above: set[str], below: list[ast.stmt]) -> list[ast.stmt]:
        match line:
            case ast.Match():
                return self._match(line, above, below)
            case ast.If(_, then, otherwise):
                choice = copy_node(line)
                choice.body = self._block(then, above, below)
                choice.orelse = self._block(otherwise, above, below) if otherwise else []
                return _without_dead_branch(choice)
            case ast.For(target, _, body):
                loop = copy_node(line)
                # The next iteration follows, too.
                loop.body = self._block(body, above | names_in(target), [line, *below])
                return [loop]
            case ast.FunctionDef():
                return [self.function(line, above)]
        return [_unreachable(line)] if self._is_never(line) else [line]

    def _match(self, line: ast.Match, above: set[str], below: list[ast.stmt]) -> list[ast.stmt]:
        is_simple = all(compares_only(case.pattern) for case in line.cases)
        is_simple = is_simple and not changes_state(line.subject)
        patterns = Patterns(self._values, shares_subject=is_simple)
        named: list[ast.stmt] = []
        subject = line.subject if is_simple else self._evaluated_once(line, named)
        meanings = [patterns.matched(subject, case.pattern) for case in line.cases]
        bodies = [
            self._body(case, meaning.captures, above, below)
            for case, meaning in zip(line.cases, meanings, strict=True)
        ]
        chain = [_unreachable(line)] if _must_match(bodies, above, below) else []
        cases = list(zip(line.cases, meanings, bodies, strict=True))
        for case, (tests, captures), body in reversed(cases):
            at = place_of(case.pattern)
            if is_simple and not tests and case is line.cases[0]:
                tests.append(expression(at, "S == S", S=subject))  # the subject may be undefined
            if not tests and not case.guard:
                chain = body
                continue
            test = conjunction(tests, at)
            if case.guard:
                guard = self._guard(case.guard, captures, chain + below)
                test = expression(case.guard, "A and B", A=test, B=guard)
            choice = ast.copy_location(ast.If(test, body, chain), case.pattern)
            choice.end_lineno = line.end_lineno
            choice.end_col_offset = line.end_col_offset
            chain = _without_dead_branch(choice)
        return named + chain

    def _body(
        self,
        case: ast.match_case,
        captures: dict[str, ast.expr],
        above: set[str],
        below: list[ast.stmt],
    ) -> list[ast.stmt]:
        body = self._block(case.body, above | captures.keys(), below)
        if origin_of(body[0]).is_unreachable:
            return body
        at = place_of(case.pattern)
        return [*(assignment(_target(name, at), value) for name, value in captures.items()), *body]

    def _evaluated_once(self, line: ast.Match, named: list[ast.stmt]) -> ast.expr:
        """A subject that is safe to repeat. The assignments that it needs are added to `named`."""
        headings = [part for case in line.cases for part in (case.pattern, case.guard) if part]
        rebound = set[str]().union(*map(bound_in, headings))

        is_stable = not changes_state(line.subject)

        def kept_or_named(value: ast.expr, is_tested: bool) -> ast.expr:
            # A variable stays in place, so that reports show it, and a test for None applies to it.
            stays = is_stable and _is_path(value) and rebound.isdisjoint(names_in(value))
            if stays and (is_tested or isinstance(value, ast.Name)):
                return value
            # Python evaluates the whole subject, even a part that no pattern tests.
            at = ast.copy_location(ast.Pass(), value)
            name = self._new_name()
            named.append(assignment(_target(name, at), value))
            return value if stays else expression(at, name)

        match line.subject:
            case ast.Tuple(values) if not any(isinstance(v, ast.Starred) for v in values):
                whole = ast.Tuple([kept_or_named(value, False) for value in values], ast.Load())
                return ast.copy_location(whole, line.subject)
        first = line.cases[0].pattern
        return kept_or_named(line.subject, not isinstance(first, ast.MatchAs | ast.MatchOr))

    def _new_name(self) -> str:
        number = 1
        while f"matched{number}" in self._taken:
            number += 1
        self._taken.add(f"matched{number}")
        return f"matched{number}"

    def _guard(
        self, guard: ast.expr, captures: dict[str, ast.expr], after: list[ast.stmt]
    ) -> ast.expr:
        """A guard with values in place of the captured names. `after` runs if it fails."""
        if not captures:
            return guard
        instead = "capture the value under another name"
        for name in sorted(captures.keys() & bound_in(guard)):
            raise Unsupported(guard, f"binds `{name}`, which its pattern captures", instead)
        for name in sorted(captures.keys() & (read_in(after) | self._read_by_closures)):
            problem = f"may fail, and `{name}` would keep the captured value for later lines"
            raise Unsupported(guard, problem, instead)

        class Substitution(ast.NodeTransformer):
            def visit_Name(self, node: ast.Name) -> ast.expr:
                return moved(captures[node.id], node, "guard") if node.id in captures else node

        found: ast.expr = Substitution().visit(copy_tree(guard))
        return found


def _must_match(bodies: list[list[ast.stmt]], above: set[str], below: list[ast.stmt]) -> bool:
    """Whether a function would lack its result, or the value of a name, if no case applied."""
    going_on = [body for body in bodies if not always_returns(body)]
    if not below:
        returns = (n for body in bodies for line in body for n in _within_scope(line))
        return any(map(_returns_a_value, returns))
    set_by_each = [{name for line in body for name in stored_names(line)} for body in going_on]
    return bool(going_on) and bool(set.intersection(*set_by_each) & read_in(below) - above)


def _returns_a_value(node: ast.AST) -> bool:
    return isinstance(node, ast.Return) and ast.unparse(node) not in ("return", "return None")


def _unreachable(at: ast.stmt) -> ast.stmt:
    """For an `assert_never`, or for the end of a `match` that must not be reached."""
    line = ast.copy_location(ast.Assert(expression(at, "False")), at)
    ORIGINS[line] = Origin(is_unreachable=True, lacks_default=isinstance(at, ast.Match))
    return line


def _without_dead_branch(choice: ast.If) -> list[ast.stmt]:
    """If one branch begins with an unreachable line, an `assert` and the other branch."""
    negation = expression(choice.test, "not T", T=choice.test)
    for dead, test, other in (
        (choice.orelse, choice.test, choice.body),
        (choice.body, negation, choice.orelse),
    ):
        if dead and (origin := origin_of(dead[0])).is_unreachable:
            line = ast.copy_location(ast.Assert(test), dead[0])
            # One `assert_never` may end several branches, and each has a test of its own.
            made = (choice.lineno, choice.col_offset)
            ORIGINS[line] = Origin(made=made, lacks_default=origin.lacks_default)
            return [line, *other]
    return [choice]


def _default_case(line: ast.stmt) -> ast.match_case:
    return ast.match_case(ast.copy_location(ast.MatchAs(), line), None, [line])


def _target(name: str, at: ast.stmt) -> ast.expr:
    return ast.copy_location(ast.Name(name, ast.Store()), at)


def _is_path(node: ast.expr) -> bool:
    """Whether an expression only selects fields and entries, as `self.vote[n]` does."""
    kinds = ast.Name | ast.Attribute | ast.Subscript | ast.Tuple | ast.Constant | ast.Load
    return all(isinstance(part, kinds) for part in ast.walk(node))


def _is_closure(node: ast.AST) -> TypeGuard[ast.stmt]:
    match node:
        case ast.FunctionDef() | ast.Assign(value=ast.Lambda()):
            return True
    return False


def _within_scope(node: ast.AST) -> Iterator[ast.AST]:
    """A node and its parts, without those of inner functions."""
    if not isinstance(node, ast.FunctionDef):
        yield node
        for part in ast.iter_child_nodes(node):
            yield from _within_scope(part)
