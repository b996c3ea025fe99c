"""Runs a method statement by statement, and records its path to a `return`.

A method with `if` and `for` often ends in `return False`, which says nothing by itself. The reason
is in the tests that led there, and in the local names.
"""

import ast
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

from ionian.language.rewriting.conversions import Conversion, Site
from ionian.language.rewriting.desugaring import free_names, stored_names
from ionian.language.rewriting.origins import copy_tree
from ionian.language.rewriting.templates import names_in
from ionian.language.values import show
from ionian.model_check.shared.explaining.source_parts import (
    EDITS,
    bound_within,
    evaluate,
    execute,
    in_order,
    text_of,
    unpacked,
)


@dataclass(frozen=True)
class Decision:
    """A test on a path, or a `for` that ended without a `return`, with the names at that time."""

    node: ast.expr | ast.For
    outcome: bool
    names: dict[str, Any]

    def text(self, file: str, names: dict[str, Any]) -> str:
        """What was true on the path. `names` has the values that the reader is shown."""
        return self.dated(self._condition(file), names)

    def dated(self, text: str, names: dict[str, Any]) -> str:
        """A text about the test, with the earlier value of each name that has changed since."""
        read = sorted(names_in(self.node) - bound_within(self.node))
        then = ((name, self.names[name]) for name in read if name in self.names and name in names)
        changed = [f"{name} = {show(old)}" for name, old in then if old != names[name]]
        return f"({text}, when {' and '.join(changed)})" if changed else text

    def _condition(self, file: str) -> str:
        match self.node:
            case ast.For(target=target, iter=over):
                return f"`for {text_of(target, file)} in {text_of(over, file)}` did not return"
            case ast.UnaryOp(op=ast.Not(), operand=operand) if not self.outcome:
                return text_of(operand, file)
            case test:
                return text_of(test, file) if self.outcome else f"not ({text_of(test, file)})"


@dataclass
class Path:
    """The state of a running method.

    Attributes:
        names: The value of each name, global ones included.
        locals: The local names that have been set, in order.
        defined: For a local name, an expression that still has its value.
        decisions: The tests so far. Of a loop, only those of the current iteration are kept.
        functions: The body of each inner `def` or named lambda.
    """

    names: dict[str, Any]
    locals: list[str] = field(default_factory=list)
    defined: dict[str, ast.expr] = field(default_factory=dict)
    decisions: list[Decision] = field(default_factory=list)
    functions: dict[str, Sequence[ast.stmt]] = field(default_factory=dict)

    def run(self, body: Sequence[ast.stmt]) -> ast.Return | ast.Continue | None:
        """Run some statements. Returns the one that jumps out of them, if any."""
        for statement in body:
            jump: ast.Return | ast.Continue | None = None
            match statement:
                case ast.Return() | ast.Continue():
                    jump = statement
                case ast.If():
                    jump = self._choose(statement)
                case ast.For():
                    jump = self._loop(statement)
                case ast.Expr(value=ast.Constant()):
                    pass
                case _:
                    self._execute(statement)
            if jump is not None:
                return jump
        return None

    def _choose(self, choice: ast.If) -> ast.Return | ast.Continue | None:
        outcome = bool(evaluate(choice.test, self.names))
        self.decisions.append(Decision(choice.test, outcome, dict(self.names)))
        if jump := self.run(choice.body if outcome else choice.orelse):
            return jump
        # The method converts a name here if its branches give it values of different types.
        for name in set(stored_names(choice)).intersection(self.locals):
            if isinstance(edit := self.names[EDITS].get(Site.of(choice, name)), Conversion):
                self.names[name] = edit.function(self.names[name])
        return None

    def _loop(self, loop: ast.For) -> ast.Return | None:
        decisions, local_names = len(self.decisions), len(self.locals)
        for element in in_order(evaluate(loop.iter, self.names)):
            self.names.update(unpacked(loop.target, element))
            self._note_assigned(stored_names(loop.target))
            if isinstance(jump := self.run(loop.body), ast.Return):
                return jump
            del self.decisions[decisions:], self.locals[local_names:]
        if any(isinstance(part, ast.Return) for part in ast.walk(loop)):
            self.decisions.append(Decision(loop, False, dict(self.names)))
        return None

    def _execute(self, statement: ast.stmt) -> None:
        match statement:
            case (
                ast.Assign(targets=[ast.Name(id=name)], value=value)
                | ast.AnnAssign(target=ast.Name(id=name), value=ast.expr() as value)
            ):
                old, definition = self.names.get(name), self.defined.get(name)
                self.names[name] = evaluate(value, self.names)
                self._note_assigned([name])
                if isinstance(value, ast.Lambda):
                    self.functions[name] = [ast.copy_location(ast.Return(value.body), value)]
                if name not in names_in(value):
                    definition = value
                elif not isinstance(old, bool):
                    definition = None
                elif old != self.names[name]:  # as in `ok = ok and ...`
                    definition = _WithValue(name, old).visit(copy_tree(value))
                if definition is not None and not isinstance(definition, ast.Constant):
                    self.defined[name] = definition
            case ast.FunctionDef():
                execute(statement, self.names)
                self.functions[statement.name] = statement.body
            case _:
                execute(statement, self.names)
                self._note_assigned(stored_names(statement))

    def _note_assigned(self, names: Sequence[str]) -> None:
        """An expression that reads one of these names no longer has the value that it had."""
        self.locals += [name for name in names if name not in self.locals]
        self.defined = {
            name: value
            for name, value in self.defined.items()
            if name not in names and free_names([value]).isdisjoint(names)
        }


class _WithValue(ast.NodeTransformer):
    """Replaces a name by a constant."""

    def __init__(self, name: str, value: bool) -> None:
        self._name, self._value = name, value

    def visit_Name(self, node: ast.Name) -> ast.expr:
        return ast.copy_location(ast.Constant(self._value), node) if node.id == self._name else node
