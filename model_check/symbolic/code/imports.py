"""Finds constants that may differ in another process, such as a switch from `os.environ`.

No path runs the import of a module. A proof sees only the values that it has left here.
"""

from __future__ import annotations

import ast
from collections.abc import Iterator
from functools import lru_cache

_ALWAYS_ALIKE = {
    "abc", "bisect", "collections", "dataclasses", "enum", "functools", "itertools", "json",
    "logging", "math", "operator", "re", "struct", "types", "typing",
}  # fmt: skip
_BUILT_IN = {"open", "input", "hash", "id", "eval", "exec", "__import__", "__debug__"}


@lru_cache(maxsize=256)
def read_from_outside(text: bytes, package: str) -> ast.Name | None:
    """A name of another library that a module uses during its import."""
    tree = ast.parse(text)
    foreign = set(_BUILT_IN)
    for node in ast.walk(tree):
        if isinstance(node, ast.Import | ast.ImportFrom) and not getattr(node, "level", 0):
            for alias in node.names:
                library = getattr(node, "module", alias.name).partition(".")[0]
                if library != package and library not in _ALWAYS_ALIKE:
                    foreign.add(alias.asname or alias.name.partition(".")[0])
    functions = {node.name: node for node in tree.body if isinstance(node, ast.FunctionDef)}
    waiting: list[ast.AST] = [tree]
    while waiting:
        node = waiting.pop()
        match node:
            case ast.Name(name, ast.Load()) if name in foreign:
                return node
            case ast.Call(ast.Name(name)) if name in functions:
                waiting += functions.pop(name).body
        waiting += _evaluated_with(node)
    return None


def _evaluated_with(node: ast.AST) -> Iterator[ast.AST]:
    later = [getattr(node, "annotation", None), getattr(node, "returns", None)]
    if isinstance(node, ast.FunctionDef):
        later += node.body
    return (child for child in ast.iter_child_nodes(node) if child not in later)
