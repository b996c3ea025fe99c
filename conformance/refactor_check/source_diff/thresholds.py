"""Finds the numbers on which an expression depends, such as the 10,000 in `lag > MAX_LAG`.

A bug behind a threshold shows only in a run that crosses it. A number is followed by name: through
all constants, and through the assignments, calls and results of the changed statements.
"""

import ast
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from ionian.conformance.refactor_check.source_diff.statements import (
    Function,
    Statement,
    Version,
    last_name,
    names_in,
)
from ionian.conformance.scenarios.large_numbers import SETTINGS, value_of

_SMALLEST = 3
"""Smaller numbers are arithmetic, as in `len(voters) // 2 + 1`."""
_NEVER_CROSSED = 1 << 62
"""No counter of a cluster reaches this."""


@dataclass(frozen=True)
class _Flow:
    """Some names get their values from an expression."""

    names: set[str]
    source: ast.AST


class Thresholds:
    """The thresholds of one version. At first it knows only the constants."""

    def __init__(self, version: Version) -> None:
        self._functions = version.functions
        self._numbers: dict[str, set[float]] = {}
        self._flows: list[_Flow] = []
        for function in self._functions:
            if function.runs_at_import and function.name != SETTINGS:
                self._flows += _constants(function)
        self._spread()

    def follow(self, changed: Iterable[Statement]) -> None:
        """Also follow the defaults of the settings, and all numbers through these statements."""
        statements = set(changed)
        for function in self._functions:
            if function.name == SETTINGS:
                self._flows += _constants(function)
            for statement in statements.intersection(function.statements):
                self._flows += self._flows_in(function, statement)
        self._spread()

    def of(self, node: ast.AST) -> set[float]:
        """The thresholds in an expression, or in the head of a statement."""
        value = node.value if isinstance(node, ast.Constant) else value_of(node)
        if isinstance(value, int | float):
            return {value} if _SMALLEST <= value < _NEVER_CROSSED else set()
        if isinstance(node, ast.Subscript) and isinstance(node.slice, ast.Constant):
            return self.of(node.value)  # a position in a tuple
        held = self._numbers.get(last_name(node), set())
        return held.union(*map(self.of, ast.iter_child_nodes(node)))

    def _flows_in(self, function: Function, statement: Statement) -> Iterator[_Flow]:
        for node in ast.walk(statement.head):
            match node:
                case (
                    ast.Assign()
                    | ast.AnnAssign()
                    | ast.AugAssign()
                    | ast.NamedExpr()
                    | ast.arguments()
                ):
                    yield _Flow(names_in([node], only_bound=True), node)
                case ast.Return():
                    yield _Flow({function.short_name}, node)
                case ast.Call():
                    yield from self._arguments(node)

    def _arguments(self, call: ast.Call) -> Iterator[_Flow]:
        yield from (_Flow({given.arg}, given.value) for given in call.keywords if given.arg)
        name = last_name(call)
        for callee in self._functions:
            is_called = f".{callee.name}".endswith((f".{name}", f".{name}.__init__"))
            if is_called and isinstance(callee.node, ast.FunctionDef):
                names = [p.arg for p in callee.node.args.args if p.arg not in ("self", "cls")]
                yield from (_Flow({n}, given) for n, given in zip(names, call.args, strict=False))

    def _spread(self) -> None:
        before = None
        while before != self._numbers:
            before = dict(self._numbers)
            for flow in self._flows:
                numbers = self.of(flow.source)
                for name in flow.names:
                    self._numbers[name] = self._numbers.get(name, set()) | numbers


def _constants(function: Function) -> Iterator[_Flow]:
    """The assignments of a module or class. Strings and tables hold no thresholds."""
    for statement in function.statements:
        node = statement.node
        if isinstance(node, ast.Assign | ast.AnnAssign):
            values = [inner.value for inner in ast.walk(node) if isinstance(inner, ast.Constant)]
            if not any(isinstance(value, str | bytes) for value in values):
                yield _Flow(names_in([node], only_bound=True), node)
