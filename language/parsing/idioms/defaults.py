"""Finds an expression for the default of a parameter or a field.

Python evaluates a default once, at the definition, where it sees the names of the class's body and
the earlier values of the module's names. At a call, the same text may mean something else. So the
stored value decides, and the text is used only if it still gives that value.
"""

import ast
import enum
from collections.abc import Callable
from typing import NamedTuple

from ionian.language.introspection.functions import ABSENT
from ionian.language.parsing.context import Parser
from ionian.language.rewriting.origins import copy_tree
from ionian.language.rewriting.templates import names_in


class Default(NamedTuple):
    """A default as it is written, and as Python has stored it."""

    written: ast.expr
    stored: object


_EMPTY: dict[object, str] = {
    set: "set()",
    frozenset: "frozenset()",
    list: "[]",
    tuple: "()",
    int: "0",
}


def of_factory(written: ast.expr, factory: Callable[[], object]) -> Default:
    """The default of `field(default_factory=...)`, for the classes whose result is known."""
    if factory not in _EMPTY:
        return Default(written, ABSENT)
    return Default(ast.parse(_EMPTY[factory], mode="eval").body, factory())


def at_call(parser: Parser, call: ast.Call, name: str, default: Default) -> ast.expr:
    """An expression that has the value of a default at the place of a call."""
    if default.stored is ABSENT:
        problem = f"a spec cannot call the `default_factory` of `{ast.unparse(call.func)}.{name}`"
        parser.source.error(call, problem, f"pass `{name}` in this call")
    if _gives(parser, default.written, default.stored):
        written = _Numbers(parser).visit(copy_tree(default.written))
        assert isinstance(written, ast.expr)
        for used in names_in(written):
            parser.depend_on(used)
        return written
    if literal := _literal(default.stored):
        return literal
    problem = f"the default `{name}={ast.unparse(default.written)}` means something else here"
    parser.source.error(call, f"{problem} than at its definition", f"pass `{name}` in this call")


def _gives(parser: Parser, written: ast.expr, stored: object) -> bool:
    env, source = parser.env, parser.source
    if names_in(written) & {*env.locals, *env.states, *env.closures, *source.local}:
        return False
    try:
        value = eval(ast.unparse(written), source.names)
    except Exception:  # a default may be any Python
        return False
    return type(value) is type(stored) and bool(value == stored)


def _literal(value: object) -> ast.expr | None:
    if value is None or (isinstance(value, int) and not isinstance(value, enum.Enum)):
        text = repr(value) if value is None or isinstance(value, bool) else repr(int(value))
        return ast.parse(text, mode="eval").body
    return None


class _Numbers(ast.NodeTransformer):
    """Writes out the numbers of the module, which may get other values below the class."""

    def __init__(self, parser: Parser) -> None:
        self.names = parser.source.names

    def visit(self, node: ast.AST) -> ast.AST:
        if isinstance(node, ast.Lambda) or hasattr(node, "generators"):
            return node  # it has names of its own
        value = self.names.get(node.id, ABSENT) if isinstance(node, ast.Name) else ABSENT
        literal = _literal(value) if type(value) in (int, bool) else None
        return literal or self.generic_visit(node)
