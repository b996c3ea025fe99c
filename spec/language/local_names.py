"""Parses the statements that set local names.

An `if` that does nothing else becomes one conditional value for each name that all its branches
set. So such a name is valid below the `if`, and no engine needs a local that is set in two places.
"""

from __future__ import annotations

import ast

from ionian.spec.language import ir
from ionian.spec.language.choices import enabled
from ionian.spec.language.expressions import ExpressionParser
from ionian.spec.language.narrowing import after
from ionian.spec.language.types import NoneType, SetType, Type

_CALLED_BY_NAME = ("all", "any", "max", "min", "len", "sum", "int")


class Branch(ast.expr):
    """The value that a branch gives to a name, after the branch's other assignments."""

    _fields = ("value",)

    def __init__(self, others: list[ast.stmt], value: ast.expr) -> None:
        self.others, self.value = others, value


def names_set_by(node: ast.stmt) -> list[str]:
    """The names that a statement sets on every path. Empty if it also does something else."""
    match node:
        case ast.Assign(targets=[ast.Name(id=name)]):
            return [name]
        case ast.If(test=test, body=then, orelse=otherwise):
            # Each link of a chain of `elif` asks again, so the rest is read only if it matters.
            if (first := _names_set_in(then)) and not _receives(test):
                return sorted(first & _names_set_in(otherwise))
    return []


def _names_set_in(branch: list[ast.stmt]) -> set[str]:
    """Empty if the branch does something else, or sets a name twice."""
    found: set[str] = set()
    for statement in branch:
        names = names_set_by(statement)
        if not names or found.intersection(names):
            return set()
        if isinstance(statement, ast.Assign) and _receives(statement.value):
            return set()
        found.update(names)
    return found


def _receives(value: ast.expr) -> bool:
    """Whether an expression takes a message out of a channel."""
    calls = (node for node in ast.walk(value) if isinstance(node, ast.Call))
    return any(ast.unparse(call.func).endswith(".receive") for call in calls)


def _sets_to_nothing(node: ast.stmt) -> bool:
    """Such a value has a type only beside that of the other branch."""
    return isinstance(node, ast.Assign) and ast.unparse(node.value) in ("None", "Set()")


def _value_of(name: str, node: ast.stmt) -> ast.expr:
    """One expression for the value that a statement gives to a name."""
    if isinstance(node, ast.Assign):
        return node.value
    assert isinstance(node, ast.If)
    choice = ast.IfExp(node.test, _branch(name, node.body), _branch(name, node.orelse))
    return ast.copy_location(choice, node)


def _branch(name: str, body: list[ast.stmt]) -> Branch:
    """Each name gets all the statements, so a search drops the whole `if` as history, or none."""
    (own,) = (statement for statement in body if name in names_set_by(statement))
    if own is body[-1] or _sets_to_nothing(own):
        found = Branch([each for each in body if each is not own], _value_of(name, own))
    else:
        found = Branch(body, ast.copy_location(ast.Name(name), own))
    return ast.copy_location(found, found.value)


class LocalNames(ExpressionParser):
    """Turns assignments to local names into IR."""

    def lets(self, node: ast.stmt) -> list[ir.Let]:
        """The IR of a statement that only sets names."""
        texts = {name: _value_of(name, node) for name in names_set_by(node)}
        values = {name: self.named(text) for name, text in texts.items()}
        lets = {name: self._let(node, name, value) for name, value in values.items()}
        self.env.plain_sets |= {lets[name].name for name in lets if self._changeable(texts[name])}
        return list(lets.values())

    def _untyped(self, node: ast.expr) -> bool:
        return super()._untyped(node.value if isinstance(node, Branch) else node)

    def _changeable(self, node: ast.expr) -> bool:
        return super()._changeable(node.value if isinstance(node, Branch) else node)

    def _Branch(self, node: Branch, expected: Type | None) -> ir.Expr:
        lets: list[ir.Let] = []
        with self.env.inner():
            for statement in node.others:
                if (
                    _sets_to_nothing(statement)
                    and names_set_by(statement)[0] not in self.env.locals
                ):
                    continue
                lets += self.lets(statement)
                self.env.known = after(lets, self.env.known)
            body = (self.kept if node.others else self.named)(node.value, expected)
            if expected is None and body in self.env.known:
                body = self._unwrapped(body)
        for let in reversed(lets):
            body = ir.LetIn(type=body.type, name=let.name, value=let.value, body=body)
        return body

    def _let(self, node: ast.stmt, name: str, value: ir.Expr) -> ir.Let:
        if name in self.env.locals:
            self.source.error(
                node, f"`{name}` already has a value, which cannot change", "choose another name"
            )
        # A script may define any name below the class.
        in_file = name in self.source.names and "__reading__" not in vars(
            self.definitions.members.cls
        )
        # `from ionian import *` must not take this name from a spec that has used it before.
        in_file = in_file and self.source.names[name] is not enabled
        if name in self.env.states or in_file or name in _CALLED_BY_NAME:
            self.source.error(
                node,
                f"`{name}` already means something else in this file or in Python",
                "choose another name",
            )
        if isinstance(value.type, NoneType) or (
            isinstance(value.type, SetType) and isinstance(value.type.of, NoneType)
        ):
            self.source.error(
                node,
                f"the type of `{name}` is unknown here",
                f"write `{ast.unparse(node).partition(' = ')[2]}` directly where you need it",
            )
        self.env.assigned.add(name)
        return ir.Let(
            name=self.env.bind(name, value.type), value=value, place=self.source.place(node)
        )
