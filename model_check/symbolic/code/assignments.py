"""What the source of a package assigns to a field. This only suggests a shape."""

from __future__ import annotations

import ast
import sys
from collections import defaultdict
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from types import FunctionType
from typing import NamedTuple


class Assignments(NamedTuple):
    """All assignments to the fields with one name, in any class."""

    annotation: str
    """Empty if there is none."""
    module: str
    """The module that contains the annotation."""
    is_set_once: bool
    only_counts: bool
    """Whether each sets the field to a natural number, or adds one."""


def assignments_to(field: str, package: str) -> Assignments:
    """Look through the imported modules of a package."""
    annotation = home = ""
    found: dict[str, bool] = {}
    for module, file in _files_of(package):
        for place, statement in _statements_in(file).get(field, {}).items():
            found[f"{module}:{place}"] = _counts(statement)
            if isinstance(statement, ast.AnnAssign):
                annotation, home = ast.unparse(statement.annotation), module
    return Assignments(annotation, home, len(found) == 1, all(found.values()))


def _counts(statement: ast.stmt) -> bool:
    if isinstance(statement, ast.AugAssign) and not isinstance(statement.op, ast.Add):
        return False
    value = getattr(statement, "value", None)
    return isinstance(value, ast.Constant) and type(value.value) is int


def _files_of(package: str) -> list[tuple[str, str]]:
    """A function that was replaced after the import has its own file."""
    found = set()
    for name, module in list(sys.modules.items()):
        if name == package or name.startswith(f"{package}."):
            values = list(vars(module).values())
            values += [v for cls in values if isinstance(cls, type) for v in vars(cls).values()]
            own = [f for f in values if type(f) is FunctionType and f.__module__ == name]
            found |= {(name, function.__code__.co_filename) for function in own}
    return sorted(found)


@lru_cache(maxsize=256)
def _statements_in(file: str) -> dict[str, dict[str, ast.stmt]]:
    found: dict[str, dict[str, ast.stmt]] = defaultdict(dict)
    with suppress(OSError, SyntaxError):
        for node in ast.walk(ast.parse(Path(file).read_bytes())):
            if isinstance(node, ast.Assign | ast.AnnAssign | ast.AugAssign):
                for part in ast.walk(node):
                    if isinstance(part, ast.Attribute) and isinstance(part.ctx, ast.Store):
                        found[part.attr][f"{part.lineno}:{part.col_offset}"] = node
    return found
