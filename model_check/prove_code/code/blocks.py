"""Marks the statements and branches of a function, so that a proof knows which ones it reaches.

A branch is also an omitted `else`, and each part of an expression that Python may skip: an arm of
a conditional expression, a later operand of `and` or `or`, the body of a lambda or comprehension.

A claim holds trivially of code that never runs. If the proof's states never had a conflicting
entry, any `Log._truncate` would be proved. The marks expose that as a line that no path reaches.
"""

import ast
import copy
from collections.abc import Sequence
from dataclasses import dataclass
from enum import Enum
from typing import NamedTuple
from weakref import WeakKeyDictionary

from ionian.model_check.prove_code.code.syntax import has

_COMPOUND = (ast.If, ast.For, ast.While, ast.Try, ast.With, ast.Match)
EXITS = (ast.Return, ast.Raise, ast.Break, ast.Continue)
Definition = ast.FunctionDef | ast.Lambda


class Block(NamedTuple):
    """Statements that run one after the other, or a branch. It keeps its name when lines move.

    It is a number within its function, and no line, so that the cache survives a new comment. A
    call ends a block, because it may raise: otherwise the statements after it would count as
    reached.
    """

    function: str
    number: int


class Kind(Enum):
    """What a block is, in the words of a report.

    `x if c else y` and an `if` without `else` have cases that are no statements. If only statements
    counted, a case that the proof's states lack could hide there.
    """

    STATEMENTS = "this statement"
    EXPRESSION = "a branch within this line"
    OMITTED_ELSE = "the case in which this condition is false"
    IF_FALSE = "the case in which a condition in this line is false"
    IF_TRUE = "the case in which a condition in this line is true"


OUTCOMES = (Kind.IF_FALSE, Kind.IF_TRUE)
"""Only a test reaches these blocks. A path covers both outcomes of a condition by itself."""


class Mark(ast.Pass):
    """The beginning of a block.

    It is a statement of the tree, which `rewriting.py` turns into a call that records the block.
    """

    block: Block


@dataclass(frozen=True)
class Piece:
    """The source of a block.

    `coverage/` reads its nodes to decide whether an exclusion covers it, and the report names its
    lines.
    """

    kind: Kind
    nodes: list[ast.stmt | ast.expr]
    """An omitted `else` has only its mark."""

    @property
    def lines(self) -> list[int]:
        """Of a compound statement, only the first line counts."""
        found: list[int] = []
        for node in self.nodes:
            is_whole = not isinstance(node, (*_COMPOUND, ast.FunctionDef, Mark))
            last = node.end_lineno if is_whole else None
            found += range(node.lineno, (last or node.lineno) + 1)
        return found


@dataclass(frozen=True)
class Marked:
    """The source of a function, with its marks.

    Paths run a rewritten copy of this same tree. So the blocks that they record and those that are
    demanded cannot differ.
    """

    name: str
    file: str
    tree: Definition
    pieces: dict[Block, Piece]


MARKS: WeakKeyDictionary[ast.AST, Mark] = WeakKeyDictionary()
"""The marks that cannot be statements of the tree. Copy a marked tree only with `copied`."""
CONDITIONS: WeakKeyDictionary[ast.AST, Mark] = WeakKeyDictionary()
"""For each condition, the block of its outcome False. That of True has the next number."""


def mark_of(node: ast.AST) -> Mark | None:
    """The block of an expression that is a branch, or of the omitted `else` of an `if`."""
    return MARKS.get(node)


def copied[N: ast.AST](root: N) -> N:
    """A deep copy of a tree, with its marks."""
    new = copy.deepcopy(root)
    pairs = list(zip(ast.walk(root), ast.walk(new), strict=True))
    for marks in (MARKS, CONDITIONS):
        marks.update({twin: marks[node] for node, twin in pairs if node in marks})
    return new


def _is_docstring(statement: ast.stmt) -> bool:
    return isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Constant)


def mark_blocks(function: Definition, name: str) -> dict[Block, Piece]:
    """Put the marks into a function."""
    marker = _Marker(name)
    body: Sequence[ast.AST] = [function]
    if isinstance(function, ast.FunctionDef):
        body = function.body = marker.marked(function.body)
    nodes = [inner for each in body for inner in ast.walk(each)]
    for node in nodes:
        for branch in _branches_of(node):
            MARKS[branch] = marker.begin(Piece(Kind.EXPRESSION, [branch]), branch)
    for condition in dict.fromkeys(each for node in nodes for each in _conditions_of(node)):
        CONDITIONS[condition] = marker.begin(Piece(Kind.IF_FALSE, [condition]), condition)
        marker.begin(Piece(Kind.IF_TRUE, [condition]), condition)
    return marker.pieces


def _conditions_of(node: ast.AST) -> list[ast.expr]:
    """The comparisons, and the other values whose truth decides what runs next."""
    match node:
        case ast.Compare():
            return [node]
        case ast.BoolOp():
            tests = node.values[:-1]  # the last operand may be a value, as in `found and found[1]`
        case ast.If() | ast.IfExp() | ast.While() | ast.Assert():
            tests = [node.test]
        case ast.UnaryOp(ast.Not()):
            tests = [node.operand]
        case ast.comprehension():
            tests = node.ifs
        case _:
            return []
    return [part for test in tests for part in _parts_of_a_test(test)]


def _parts_of_a_test(test: ast.expr) -> list[ast.expr]:
    match test:
        case ast.BoolOp():
            return [part for value in test.values for part in _parts_of_a_test(value)]
        case ast.Constant() | ast.UnaryOp(ast.Not()):  # the operand of `not` counts by itself
            return []
    return [test]


def _branches_of(node: ast.AST) -> list[ast.expr]:
    match node:
        case ast.IfExp():
            return [node.body, node.orelse]
        case ast.BoolOp():
            return node.values[1:]
        case ast.Compare():
            return [later for later in node.comparators[1:] if has(ast.Call, later)]
        case ast.Lambda():
            return [node.body]
        case ast.GeneratorExp() | ast.ListComp() | ast.SetComp():
            return [node.elt]
        case ast.DictComp():
            return [node.key]
    return []


class _Marker:
    """Divides the statements of one function into blocks, and numbers them in order."""

    def __init__(self, name: str) -> None:
        self._name = name
        self.pieces: dict[Block, Piece] = {}

    def begin(self, piece: Piece, place: ast.AST) -> Mark:
        mark = ast.copy_location(Mark(), place)
        mark.block = Block(self._name, len(self.pieces))
        self.pieces[mark.block] = piece
        return mark

    def marked(self, body: list[ast.stmt]) -> list[ast.stmt]:
        found: list[ast.stmt] = []
        piece = None
        for statement in body:
            if _is_docstring(statement):
                found.append(statement)
                continue
            if piece is None:
                piece = Piece(Kind.STATEMENTS, [])
                found.append(self.begin(piece, statement))
            found.append(statement)
            piece.nodes.append(statement)
            self._mark_within(statement, is_last=statement is body[-1])
            if isinstance(statement, (*_COMPOUND, *EXITS)) or has(ast.Call, statement):
                piece = None  # it may have returned, or raised an error
        return found

    def _mark_within(self, statement: ast.stmt, is_last: bool) -> None:
        if not isinstance(statement, (*_COMPOUND, ast.FunctionDef)):
            return
        clauses = [*getattr(statement, "handlers", ()), *getattr(statement, "cases", ())]
        for owner in [statement, *clauses]:
            for part in ("body", "orelse", "finalbody"):
                if getattr(owner, part, None):
                    setattr(owner, part, self.marked(getattr(owner, part)))
        if not isinstance(statement, ast.If) or statement.orelse:
            return
        if is_last or not isinstance(statement.body[-1], EXITS):  # else the next statement has it
            piece = Piece(Kind.OMITTED_ELSE, [])
            mark = MARKS[statement] = self.begin(piece, statement)
            piece.nodes.append(mark)
