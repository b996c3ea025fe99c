"""Every mutant that deletes one statement of a function, or one operand of `and` or `or`."""

import ast
import gc
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from types import CodeType, FunctionType
from typing import NamedTuple

from ionian.conformance.scenarios.limits import nested_code


@dataclass(frozen=True, eq=False)
class Function:
    """A function or a method, as it is written in a file."""

    file: Path
    """The path from which it is imported."""
    name: str
    tree: ast.FunctionDef

    @property
    def place(self) -> Place:
        """What its code has in common with that of its mutants."""
        first_line = min(node.lineno for node in (self.tree, *self.tree.decorator_list))
        return Place(str(self.file), self.name, first_line)

    def compiled(self, tree: ast.FunctionDef) -> CodeType:
        """The code of another version of this function."""
        *classes, _ = self.name.split(".")
        outer: ast.stmt = tree
        for name in reversed(classes):
            shell = ast.parse(f"class {name}: pass").body[0]
            assert isinstance(shell, ast.ClassDef)
            shell.body, outer = [outer], shell
        module = ast.Module([outer], [])
        whole = compile(ast.fix_missing_locations(module), self.file, "exec", dont_inherit=True)
        (code,) = [code for code in nested_code(whole) if Place.of(code) == self.place]
        return code


class Place(NamedTuple):
    """Identifies a function."""

    file: str
    name: str
    first_line: int

    @classmethod
    def of(cls, code: CodeType) -> Place:
        """The place of compiled code."""
        return cls(code.co_filename, code.co_qualname, code.co_firstlineno)


@dataclass(frozen=True, eq=False)
class Deletion:
    """One mutant."""

    name: str
    """Its function and the deleted code. It stays the same while other code changes."""
    function: Function
    deleted: ast.stmt | ast.expr
    owner: ast.AST
    part: str
    """The attribute of `owner` that lists the deleted code."""

    def code(self) -> CodeType:
        """The changed function."""
        with self.applied():
            return self.function.compiled(self.function.tree)

    @contextmanager
    def applied(self) -> Iterator[None]:
        """In this context, the function's tree has the change."""
        whole = getattr(self.owner, self.part)
        if isinstance(self.owner, ast.BoolOp):
            # A BoolOp needs two operands, so a single one follows the neutral element.
            neutral = ast.Constant(isinstance(self.owner.op, ast.And))
            others = [operand for operand in whole if operand is not self.deleted]
            rest = others if others[1:] else [neutral, *others]
        else:
            # The loaded function has a cell for `super`, so its new code must still name that.
            names_super = "super()" in ast.unparse(self.deleted)
            nothing = ast.parse("super" if names_super else "pass").body[0]
            rest = [nothing if statement is self.deleted else statement for statement in whole]
        setattr(self.owner, self.part, rest)
        try:
            yield
        finally:
            setattr(self.owner, self.part, whole)


def loaded_functions() -> dict[Place, FunctionType]:
    """All functions of this process, also those that only a table or a property holds."""
    gc.unfreeze()  # or it would not list the objects that a caller has frozen
    return {Place.of(f.__code__): f for f in gc.get_objects() if type(f) is FunctionType}


def deletions_of(file: Path, module: ast.Module | None = None) -> Iterator[Deletion]:
    """The mutants of a file. `file` must be the path from which it is imported."""
    seen = Counter[str]()
    module = module or ast.parse(file.read_text(encoding="utf-8"))
    for name, tree in _functions(module.body):
        function = Function(file, name, tree)
        for owner, part, deleted in _deletable(tree):
            word = f"{type(owner.op).__name__.lower()} " if isinstance(owner, ast.BoolOp) else ""
            text = ast.unparse(deleted).partition("\n")[0]
            label = f"{file.parent.name}/{file.stem}.{name}: {word}{text}"
            seen[label] += 1
            number = f" #{seen[label]}" if seen[label] > 1 else ""
            yield Deletion(label + number, function, deleted, owner, part)


def _functions(body: list[ast.stmt], prefix: str = "") -> Iterator[tuple[str, ast.FunctionDef]]:
    for node in body:
        if isinstance(node, ast.FunctionDef):
            yield prefix + node.name, node
        elif isinstance(node, ast.ClassDef):
            yield from _functions(node.body, f"{prefix}{node.name}.")


def _deletable(function: ast.FunctionDef) -> Iterator[tuple[ast.AST, str, ast.stmt | ast.expr]]:
    for node in ast.walk(function):
        if isinstance(node, ast.BoolOp):
            yield from ((node, "values", operand) for operand in node.values)
        for part in ("body", "orelse", "finalbody"):
            block = getattr(node, part, None)
            if isinstance(block, list):
                yield from ((node, part, line) for line in block if _has_effect(line))


def _has_effect(statement: ast.stmt) -> bool:
    """An assertion is left out too: correct code never needs one."""
    is_docstring = isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Constant)
    return not is_docstring and not isinstance(statement, ast.Pass | ast.Assert | ast.Nonlocal)
