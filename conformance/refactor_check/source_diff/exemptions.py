"""Finds the code for tracing and for invalid input. No run is meant to reach it.

The rules read what the code does, so that a function is not exempt just because it is called
`check_quorum`. A refusal such as NotLeader answers valid input, and is not exempt.
"""

import ast
import re
from collections.abc import Collection, Iterator

from ionian.conformance.refactor_check.source_diff.statements import (
    Function,
    Statement,
    Version,
    last_name,
    names_in,
)

TRACING, INVALID_INPUT = "tracing", "invalid input"

_TRACING_FILE = re.compile(r"/trac(e|er|ing)(_\w+)?\.py$")
_BUILT_IN_ERRORS = {"ValueError", "TypeError", "AssertionError"}
_OF_THE_CALLER = {"UsageError", "ConfigError", "ValueError", "TypeError"}
_JUMPS = (ast.Return, ast.Break, ast.Continue)


class Exemptions:
    """The exempt statements of one version.

    Args:
        version: The code.
        refusals: The names of the errors with which a node refuses a valid request.
    """

    def __init__(self, version: Version, refusals: Collection[str]) -> None:
        self._functions = version.functions
        own = self._subclasses({"Exception", "RuntimeError", *_BUILT_IN_ERRORS})
        self._errors = (own | _BUILT_IN_ERRORS) - self._subclasses(refusals) - {*refusals}
        nodes = [node for tree in version.trees.values() for node in ast.walk(tree)]
        fields = [node for node in nodes if isinstance(node, ast.Attribute)]
        self._read = {field.attr for field in fields if isinstance(field.ctx, ast.Load)}
        self._checks = self._find_checks()
        self._reasons: dict[Statement, str] = {}
        for function in self._functions:
            whole = self._of_function(function)
            for statement in function.statements:
                self._reasons[statement] = whole or self._by_its_place(function, statement)
        self._add_helpers()

    def of(self, statement: Statement) -> str:
        """TRACING or INVALID_INPUT; empty if the statement counts."""
        return self._reasons[statement]

    def of_conditions(self, statement: Statement) -> str:
        """The same for the conditions of a statement, which may only lead to exempt code."""
        node = statement.node
        if self.of(statement) or not isinstance(node, ast.If):
            return self.of(statement)
        if _without_tracer(node.test) is not None:
            return TRACING
        branches = node.body, otherwise(statement)
        is_check = any(map(self._rejects, branches)) or self._for_non_members(statement)
        return INVALID_INPUT if is_check else ""

    def accepting_value(self, statement: Statement, condition: ast.expr) -> bool | None:
        """The value with which a condition in a guard helps input to pass; None if it has none."""
        node = statement.node
        if not isinstance(node, ast.If) or self.of_conditions(statement) != INVALID_INPUT:
            return None
        if self._rejects(statement.rest):
            return None  # it only chooses the error
        dropping = self._for_non_members(statement)
        if self._rejects(node.body) or dropping is node.body:
            return _value_for(condition, node.test, False)
        is_accepting = dropping or self._rejects(otherwise(statement)) or _passes(node.body[-1])
        return _value_for(condition, node.test, bool(is_accepting))

    def may_reject_peers(self, function: Function) -> bool:
        """Whether a check may reject more than the arguments of the node's own caller."""
        constants = [n.value for n in ast.walk(function.node) if isinstance(n, ast.Constant)]
        if _describes(function) and "" not in constants:
            return False  # it always has a string, so it decides nothing
        name = function.short_name
        users = (f for f in self._functions if not f.runs_at_import and name in names_in([f.node]))
        errors = _raised(function) or {error for user in users for error in _raised(user)}
        errors &= self._errors
        return not errors or not errors <= _OF_THE_CALLER

    def _for_non_members(self, statement: Statement) -> list[ast.stmt]:
        """The branch of an `if` that only counts a message and drops it, because of its sender."""
        node = statement.node
        if not isinstance(node, ast.If):
            return []
        operands = node.test.values if isinstance(node.test, ast.BoolOp) else [node.test]
        if not all("sender" in names_in([operand]) for operand in operands):
            return []
        for branch in node.body, otherwise(statement):
            match branch:
                case [ast.AugAssign(target=ast.Attribute(attr=counter)), ast.Return(value=None)]:
                    return [] if counter in self._read else branch
        return []

    def _subclasses(self, bases: Collection[str]) -> set[str]:
        classes = [f.node for f in self._functions if isinstance(f.node, ast.ClassDef)]
        found: set[str] = set()
        while more := {c.name for c in classes if names_in(c.bases) & {*bases, *found}} - found:
            found |= more
        return found

    def _rejects(self, block: list[ast.stmt]) -> bool:
        """Whether every path through a block raises an error for invalid input."""
        if not block or not self._is_rejection(block[-1]):
            return False
        return not any(isinstance(node, _JUMPS) for node in _nodes(block))

    def _is_rejection(self, node: ast.stmt) -> bool:
        match node:
            case ast.Raise(exc=ast.expr() as error):
                return last_name(error) in self._errors
            case ast.Expr(value=ast.Call() as call):
                return last_name(call) == "assert_never"
            case ast.Assert(test=ast.Constant(value=False)):
                return True
        return False

    def _find_checks(self) -> set[Function]:
        """The functions that do nothing but reject, by themselves or through other such ones."""
        found: set[Function] = set()
        while more := {f for f in {*self._functions} - found if self._only_rejects(f, found)}:
            found |= more
        return found

    def _only_rejects(self, function: Function, checks: set[Function]) -> bool:
        rejects = False
        for statement in [] if function.runs_at_import else function.statements:
            node = statement.node
            is_check = isinstance(node, ast.Expr) and any(
                last_name(node.value) == check.short_name for check in checks
            )
            if is_check or self._is_rejection(node):
                rejects = True
            elif _has_other_effect(statement):
                return False
        return rejects

    def _of_function(self, function: Function) -> str:
        if _TRACING_FILE.search(function.file):
            return TRACING
        of_error = function.name.partition(".")[0] in self._errors
        return INVALID_INPUT if of_error or function in self._checks or _describes(function) else ""

    def _by_its_place(self, function: Function, statement: Statement) -> str:
        node, parent = statement.node, statement.parent
        if parent is not None and self.of(parent):
            return self.of(parent)
        if parent is not None and isinstance(parent.node, ast.If):
            is_else = node not in parent.node.body
            if _without_tracer(parent.node.test) is is_else:
                return TRACING
        for earlier in function.statements:
            is_guard = isinstance(earlier.node, ast.If) and _without_tracer(earlier.node.test)
            if is_guard and node in otherwise(earlier):
                return TRACING
            if node in self._for_non_members(earlier):
                return INVALID_INPUT
        return INVALID_INPUT if self._rejects(statement.rest) else ""

    def _add_helpers(self) -> None:
        """A private function is exempt if only exempt statements use it."""
        users: dict[str, list[Statement]] = {}
        for statement in self._reasons:
            if not isinstance(statement.node, ast.FunctionDef):
                for name in names_in([statement.head]):
                    users.setdefault(name, []).append(statement)
        before = None
        while before != self._reasons:
            before = dict(self._reasons)
            for function in self._functions:
                name = function.short_name
                reasons = [self.of(user) for user in users.get(name, [])]
                if re.match(r"_[a-z]", name) and reasons and all(reasons):
                    self._reasons |= {s: self.of(s) or reasons[0] for s in function.statements}


def otherwise(statement: Statement) -> list[ast.stmt]:
    """The statements that run only if the condition of an `if` is false. There may be none."""
    node = statement.node
    if not isinstance(node, ast.If):
        return []
    leaves = isinstance(node.body[-1], (*_JUMPS, ast.Raise))
    return node.orelse or (statement.rest[1:] if leaves else [])


def _passes(node: ast.stmt) -> bool:
    """Whether a statement ends a check without a complaint."""
    match node:
        case ast.Return(value=None | ast.Constant(value=None | "")) | ast.Continue() | ast.Break():
            return True
    return False


def _value_for(part: ast.expr, test: ast.expr, outcome: bool) -> bool | None:
    """The value of an operand that helps a test to have an outcome; None for any other part."""
    if part is test:
        return outcome
    match test:
        case ast.UnaryOp(op=ast.Not(), operand=operand):
            return _value_for(part, operand, not outcome)
        case ast.BoolOp(values=operands):
            values = (_value_for(part, operand, outcome) for operand in operands)
            return next((value for value in values if value is not None), None)
    return None


def _nodes(block: list[ast.stmt]) -> Iterator[ast.AST]:
    return (node for statement in block for node in ast.walk(statement))


def _raised(function: Function) -> set[str]:
    nodes = ast.walk(function.node)
    return {last_name(node.exc) for node in nodes if isinstance(node, ast.Raise) and node.exc}


def _has_other_effect(statement: Statement) -> bool:
    node = statement.node
    if isinstance(node, ast.Return):
        return node.value is not None
    # `+=` may change a list in place.
    if isinstance(node, ast.Expr | ast.Raise | ast.AugAssign | ast.Delete):
        return True
    return statement.stores_in_object


def _describes(function: Function) -> bool:
    """Whether a function composes a string. A node needs strings only for its errors."""
    node = function.node
    if not isinstance(node, ast.FunctionDef) or node.returns is None:
        return False
    has_text = any(isinstance(inner, ast.JoinedStr) for inner in _nodes(node.body))
    return has_text and ast.unparse(node.returns) == "str"


def _without_tracer(test: ast.expr) -> bool | None:
    """The value of a condition in a node without a tracer; None if that does not decide it."""
    match test:
        case ast.BoolOp(op=op, values=values):
            deciding = isinstance(op, ast.Or)
            return deciding if deciding in map(_without_tracer, values) else None
        case (
            ast.Compare(left=inner, ops=[ast.IsNot()], comparators=[ast.Constant(value=None)])
            | ast.NamedExpr(value=inner)
        ) if _without_tracer(inner) is False:
            return False
        case (
            ast.Compare(left=inner, ops=[ast.Is()], comparators=[ast.Constant(value=None)])
            | ast.UnaryOp(op=ast.Not(), operand=inner)
        ) if _without_tracer(inner) is False:
            return True
        case ast.Name(id=name) | ast.Attribute(attr=name) if name.endswith("tracer"):
            return False
    return None
