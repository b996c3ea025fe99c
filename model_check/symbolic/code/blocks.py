"""Marks the blocks of a function, so that a proof can list the lines that no path reaches."""

from __future__ import annotations

import ast
from collections.abc import Callable
from typing import NamedTuple

_COMPOUND = (ast.If, ast.For, ast.While, ast.Try, ast.With, ast.Match)


class Block(NamedTuple):
    """Statements that run one after the other. It keeps its name when lines move."""

    function: str
    number: int


class Lines(NamedTuple):
    """Where a block stands."""

    file: str
    numbers: list[int]


class Mark(ast.Pass):
    """The beginning of a block."""

    block: Block


def mark_blocks(function: ast.FunctionDef, name: str) -> dict[Block, list[int]]:
    """Put a mark before each block. Returns the lines of each."""
    lines: dict[Block, list[int]] = {}

    def begin(statement: ast.stmt) -> Mark:
        mark = ast.copy_location(Mark(), statement)
        mark.block = Block(name, len(lines))
        lines[mark.block] = []
        return mark

    function.body = _marked(function.body, begin, lines)
    return lines


def _marked(
    body: list[ast.stmt], begin: Callable[[ast.stmt], Mark], lines: dict[Block, list[int]]
) -> list[ast.stmt]:
    found: list[ast.stmt] = []
    mark = None
    for statement in body:
        if isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Constant):
            found.append(statement)  # a docstring, or `...`
            continue
        if mark is None:
            mark = begin(statement)
            found.append(mark)
        found.append(statement)
        is_simple = not isinstance(statement, (*_COMPOUND, ast.FunctionDef))
        last = statement.end_lineno if is_simple else None
        lines[mark.block] += range(statement.lineno, (last or statement.lineno) + 1)
        clauses = [*getattr(statement, "handlers", ()), *getattr(statement, "cases", ())]
        for owner in [] if is_simple else [statement, *clauses]:
            for part in ("body", "orelse", "finalbody"):
                if getattr(owner, part, None):
                    setattr(owner, part, _marked(getattr(owner, part), begin, lines))
        if isinstance(statement, _COMPOUND):
            mark = None  # it may have returned
    return found
