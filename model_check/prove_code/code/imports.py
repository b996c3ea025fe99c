"""Finds constants that may differ in another process, such as a switch from `os.environ`.

No path runs the import of a module. A proof sees only the values that it has left here.

After `FAST = os.environ.get("FAST")`, it would cover only one setting of that switch. So this file
reads the source of each module's top level, and of the functions that it calls by name. It reports
any use of a library that is not known to give the same results everywhere, and the proof then
refuses.
"""

import ast
import sys
from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from typing import NamedTuple

from ionian.folders import path_of
from ionian.model_check.prove_code.code.allowed_classes import is_python, varies
from ionian.model_check.prove_code.code.log_levels import level_stored_by

_ALWAYS_ALIKE = {
    "abc", "annotationlib", "bisect", "collections", "dataclasses", "enum", "functools", "heapq",
    "itertools", "json", "logging", "math", "operator", "re", "struct", "types", "typing",
}  # fmt: skip
_OF_LOGGERS = {"isEnabledFor", "getEffectiveLevel", "level", "disabled", "handlers", "hasHandlers"}
"""The application configures its loggers."""
_BUILT_IN = {"open", "input", "hash", "id", "eval", "exec", "__import__", "__debug__"}


class Use(NamedTuple):
    """A name that comes from another library."""

    name: str
    file: str
    line: int


class _Part(NamedTuple):
    """A function, a class, or the import of a module. The last has an empty name."""

    name: str
    calls: set[str]
    uses: list[Use]


def read_from_outside(
    files: Iterable[str], package: str, levels: frozenset[str] = frozenset()
) -> Use | None:
    """What the import of some modules uses. A call counts for each definition with its name.

    The import may store the `levels` of loggers, but not read them (`log_levels.py`).
    """
    parts = []
    for file in files:
        with suppress(OSError, SyntaxError, ValueError):  # its functions are then refused
            parts += _parts_in(Path(file).read_bytes(), file, package, levels)
    called = {""}
    while more := {name for part in parts if part.name in called for name in part.calls} - called:
        called |= more
    return next((use for part in parts if part.name in called for use in part.uses), None)


def may_read_from_outside(text: bytes, package: str) -> bool:
    """Whether any line of a module has such a use. An import may call a function in many ways."""
    return any(part.uses for part in _parts_in(text, "", package))


@lru_cache(maxsize=256)
def _parts_in(
    text: bytes, file: str, package: str, levels: frozenset[str] = frozenset()
) -> list[_Part]:
    tree = ast.parse(text)
    stores = [each for each in tree.body if level_stored_by(each) in levels]
    stored = {node for each in stores for node in ast.walk(each)}
    foreign = {*_BUILT_IN, *levels}
    parts = []
    bodies = [("", _evaluated_with(tree))]
    for node in ast.walk(tree):
        if isinstance(node, ast.FunctionDef | ast.ClassDef):
            bodies.append((node.name, ast.walk(node)))
        for alias in node.names if isinstance(node, ast.Import | ast.ImportFrom) else ():
            name = alias.asname or alias.name.partition(".")[0]
            source = package if getattr(node, "level", 0) else getattr(node, "module", alias.name)
            parts.append(_Part(name, {alias.name}, []))
            if path_of(source).partition("/")[0] not in (package, *_ALWAYS_ALIKE):
                foreign.add(name)
                if isinstance(node, ast.ImportFrom) and _is_a_setting(source, alias.name):
                    parts.append(_Part("", set(), [Use(name, file, node.lineno)]))
    for name, nodes in bodies:
        parts.append(part := _Part(name, set(), []))
        for node in nodes:
            match node:
                case ast.Name(used, ast.Load()) if used in foreign:
                    part.uses.append(Use(used, file, node.lineno))
                case ast.Attribute(_, used, ast.Load()) if (
                    used in _OF_LOGGERS and b"logging" in text and node not in stored
                ):
                    part.uses.append(Use(used, file, node.lineno))
                case ast.Call(ast.Name(callee) | ast.Attribute(_, callee)):
                    part.calls.add(callee)
                case ast.FunctionDef(decorator_list=marks) | ast.ClassDef(decorator_list=marks):
                    part.calls.update(ast.unparse(each).rpartition(".")[2] for each in marks)
    return parts


def _is_a_setting(source: str, name: str) -> bool:
    """Whether an imported name is data of Python's that may differ between processes.

    `from sys import platform` makes a constant, although no line of the import reads it.
    """
    module = sys.modules.get(source) if is_python(source) else None
    is_data = isinstance(getattr(module, name, None), int | str | list)
    return module is not None and is_data and varies(module, name)


def _evaluated_with(node: ast.AST) -> Iterator[ast.AST]:
    """The syntax nodes that run on import: all but function bodies and annotations."""
    later = [getattr(node, "annotation", None), getattr(node, "returns", None)]
    if isinstance(node, ast.FunctionDef):
        later += node.body
    yield node
    for child in ast.iter_child_nodes(node):
        yield from () if child in later else _evaluated_with(child)
