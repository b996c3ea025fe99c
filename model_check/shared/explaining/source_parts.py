"""Evaluates and quotes parts of a spec's methods, outside a call of the method."""

import ast
import linecache
from collections.abc import Iterable
from functools import lru_cache
from types import CodeType
from typing import Any

from ionian.language.rewriting.conversions import converted
from ionian.language.rewriting.origins import origin_of
from ionian.language.values import sort_key

EDITS = "__edits__"
"""Among the names for a part: how its method converts plain values."""


def evaluate(node: ast.expr, names: dict[str, Any]) -> Any:
    """The value of a part of the source. `names` has the value of each name in it."""
    # Use one dictionary for globals and locals: generators within the expression see only globals.
    return eval(_compiled(converted(node, names.get(EDITS, {}))), names)


def execute(statement: ast.stmt, names: dict[str, Any]) -> None:
    """Run a statement that neither branches nor returns. It changes `names`."""
    module = ast.Module([converted(statement, names.get(EDITS, {}))], [])
    exec(compile(ast.fix_missing_locations(module), "<property>", "exec"), names)


@lru_cache(maxsize=1024)
def _compiled(node: ast.expr) -> CodeType:
    return compile(ast.Expression(node), "<property>", "eval")


@lru_cache(maxsize=1024)
def parts_of(node: ast.AST) -> tuple[ast.AST, ...]:
    """A node and all that is in it, the outermost first."""
    return tuple(ast.walk(node))


def bound_within(node: ast.AST) -> set[str]:
    """The names that a part binds itself, as a loop, a comprehension or a lambda does."""
    parts = parts_of(node)
    stored = {n.id for n in parts if isinstance(n, ast.Name) and type(n.ctx) is ast.Store}
    return stored | {n.arg for n in parts if isinstance(n, ast.arg)}


def text_of(node: ast.expr | ast.stmt, file: str) -> str:
    """A part of the source as it is written, on one line."""
    # Columns count bytes.
    lines = [line.encode() for line in linecache.getlines(file)[node.lineno - 1 : node.end_lineno]]
    # What a rewrite has made, such as the test for a `case`, has the place of other text.
    if not lines or any(origin_of(part).made for part in parts_of(node)):
        return ast.unparse(node)
    lines[-1] = lines[-1][: node.end_col_offset]
    lines[0] = lines[0][node.col_offset :]
    return " ".join(b"".join(lines).decode().split())


def unpacked(target: ast.expr, value: Any) -> dict[str, Any]:
    """The value of each name in a target such as `a, (b, c)`."""
    if not isinstance(target, ast.Tuple):
        return {ast.unparse(target): value}
    return {name: v for part in map(unpacked, target.elts, value) for name, v in part.items()}


def in_order(values: Iterable[Any]) -> Iterable[Any]:
    """A set in the order of its elements, so that an explanation does not depend on hashes."""
    return sorted(values, key=sort_key) if isinstance(values, frozenset | set) else values
