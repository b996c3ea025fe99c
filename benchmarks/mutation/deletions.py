"""Every mutant that deletes one statement of a function, or one operand of `and` or `or`."""

from __future__ import annotations

import ast
import gc
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from pathlib import Path
from types import CodeType, FunctionType

from ionian.conformance.scenarios.limits import nested_code


@dataclass(frozen=True)
class Deletion:
    """One mutant."""

    name: str
    """Its function and the deleted code. It stays the same while other code changes."""
    file: Path
    lines: range
    """A run that executes none of these lines cannot notice the change."""
    code: CodeType
    """The changed function."""

    def inject(self) -> None:
        """Change the loaded function, for the rest of this process."""
        gc.unfreeze()  # or it would not list the objects that a caller has frozen
        functions = [f for f in gc.get_objects() if isinstance(f, FunctionType)]
        (function,) = [f for f in functions if _place(f.__code__) == _place(self.code)]
        function.__code__ = self.code


def deletions_of(file: Path) -> Iterator[Deletion]:
    """The mutants of a file. `file` must be the path from which it is imported."""
    tree, seen = ast.parse(file.read_text(encoding="utf-8")), Counter[str]()
    for name, function in _functions(tree.body):
        first_line = min(node.lineno for node in (function, *function.decorator_list))
        for deleted, lines, change in [*_changes(function)]:
            with change:
                module = compile(tree, str(file), "exec", dont_inherit=True)
            (code,) = [c for c in nested_code(module) if _place(c)[1:] == (name, first_line)]
            label = f"{file.parent.name}/{file.stem}.{name}: {deleted}"
            seen[label] += 1
            yield Deletion(label + f" #{seen[label]}" * (seen[label] > 1), file, lines, code)


def _place(code: CodeType) -> tuple[str, str, int]:
    return code.co_filename, code.co_qualname, code.co_firstlineno


def _functions(body: list[ast.stmt], prefix: str = "") -> Iterator[tuple[str, ast.FunctionDef]]:
    for node in body:
        if isinstance(node, ast.FunctionDef):
            yield prefix + node.name, node
        elif isinstance(node, ast.ClassDef):
            yield from _functions(node.body, f"{prefix}{node.name}.")


def _changes(
    function: ast.FunctionDef,
) -> Iterator[tuple[str, range, AbstractContextManager[None]]]:
    """The deleted code, its lines, and a context in which the tree lacks it."""
    for node in ast.walk(function):
        if isinstance(node, ast.BoolOp):
            # A BoolOp needs two operands, so a single one follows the neutral element.
            word = "and" if isinstance(node.op, ast.And) else "or"
            for at, operand in enumerate(node.values):
                others = node.values[:at] + node.values[at + 1 :]
                rest = others if others[1:] else [ast.Constant(word == "and"), *others]
                yield f"{word} {_text(operand)}", _lines(node), _replaced(node, "values", rest)
        for part in ("body", "orelse", "finalbody"):
            block = getattr(node, part, None)
            for at, statement in enumerate(block if isinstance(block, list) else []):
                if _has_effect(statement):
                    rest = [*block[:at], ast.Pass(), *block[at + 1 :]]
                    yield _text(statement), _lines(statement), _replaced(node, part, rest)


def _has_effect(statement: ast.stmt) -> bool:
    """An assertion is left out too: correct code never needs one."""
    is_docstring = isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Constant)
    return not is_docstring and not isinstance(statement, ast.Pass | ast.Assert | ast.Nonlocal)


@contextmanager
def _replaced(node: ast.AST, part: str, new: Sequence[ast.AST]) -> Iterator[None]:
    old = getattr(node, part)
    setattr(node, part, new)
    ast.fix_missing_locations(node)
    try:
        yield
    finally:
        setattr(node, part, old)


def _text(node: ast.AST) -> str:
    return ast.unparse(node).partition("\n")[0]


def _lines(node: ast.stmt | ast.expr) -> range:
    return range(node.lineno, (node.end_lineno or node.lineno) + 1)
