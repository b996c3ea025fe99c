"""What a change has added and removed: statements, and the branches within them.

A branch is one outcome of a condition. Each new operand of `and` and `or` is a condition, too.
So `return lag > 10_000 or ...` hides no more than the same mistake on two lines.
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass, field
from difflib import SequenceMatcher

from conformance.against.exemptions import Exemptions, otherwise
from conformance.against.renames import renamed_variables, renames_between
from conformance.against.statements import Function, Statement, Version

_OPPOSITES: dict[type[ast.cmpop], ast.cmpop] = {
    ast.NotEq: ast.Eq(),
    ast.IsNot: ast.Is(),
    ast.NotIn: ast.In(),
    ast.GtE: ast.Lt(),
    ast.LtE: ast.Gt(),
}


@dataclass(frozen=True)
class Target:
    """Something that a run should reach: a statement, the body of a lambda, or a branch."""

    function: Function
    statement: Statement
    node: ast.stmt | ast.expr
    text: str
    exemption: str
    """Why it need not be reached; empty if it must."""
    outcome: bool | None = None
    """Of a branch: the value of its condition."""
    next_line: int | None = None
    """Of a branch: a line that runs only after it, if there is one."""


@dataclass
class _Edit:
    """The statements that only one version of a function has."""

    function: Function
    statements: list[Statement] = field(default_factory=list)
    renamed: Callable[[str], str] = str
    """Gives a text of this function the names of the new version."""


class Changes:
    """The differences between two versions.

    Attributes:
        renames: The names that were replaced everywhere.
        successors: The new version of each old function that is still there.
        added: The targets in the new version.
        removed: The targets in the old version, in functions that are still there.
    """

    def __init__(self, old: Version, new: Version, refusals: Collection[str]) -> None:
        self.old, self.new = old, new
        self.renames = renames_between(old, new)
        self.successors = self._match_functions()
        before = [_Edit(f, f.statements, self.renames) for f in old.functions]
        after = {f: _Edit(f, f.statements) for f in new.functions}
        for edit in before:
            if edit.function in self.successors:
                self._drop_unchanged(edit, after[self.successors[edit.function]])
        self.added = _targets([*after.values()], before, Exemptions(new, refusals))
        removed = _targets(before, [*after.values()], Exemptions(old, refusals))
        self.removed = [target for target in removed if target.function in self.successors]

    def _match_functions(self) -> dict[Function, Function]:
        """By file and name. The rest may have moved to another file or class."""
        found: dict[Function, Function] = {}
        keys: list[Callable[[str, str], object]] = [
            lambda file, name: (file, name),
            lambda _, name: name,
            lambda _, name: name.rpartition(".")[2],
        ]
        for key in keys:
            taken = set(found.values())
            free: dict[object, list[Function]] = {}
            for function in self.new.functions:
                if function not in taken:
                    free.setdefault(key(function.file, function.name), []).append(function)
            for function in self.old.functions:
                alike = free.get(key(function.file, self.renames(function.name)))
                if alike and function not in found:
                    found[function] = alike.pop(0)
        return found

    def _drop_unchanged(self, old: _Edit, new: _Edit) -> None:
        variables = renamed_variables(old.function, new.function, self.renames)
        old.renamed = lambda text: variables(self.renames(text))
        matcher = SequenceMatcher(None, _lines(old), _lines(new), autojunk=False)
        edits = [edit for edit in matcher.get_opcodes() if edit[0] != "equal"]
        old.statements = [s for _, low, high, _, _ in edits for s in old.statements[low:high]]
        new.statements = [s for _, _, _, low, high in edits for s in new.statements[low:high]]


def _lines(edit: _Edit) -> list[str]:
    return [edit.renamed(f"{s.context} {s.text}") for s in edit.statements]


def _targets(edits: list[_Edit], others: list[_Edit], exemptions: Exemptions) -> list[Target]:
    # An operand that was only moved or negated decides nothing new.
    kept = {
        edit.renamed(_positive(condition))
        for edit in others
        for statement in edit.statements
        for condition in (*_tests(statement), *_operands(statement))
    }
    found: list[Target] = []
    for edit in edits:
        for statement in edit.statements:
            fresh = [o for o in _operands(statement) if edit.renamed(_positive(o)) not in kept]
            found += _targets_in(edit.function, statement, fresh, exemptions)
    return found


def _targets_in(
    function: Function, statement: Statement, operands: list[ast.expr], exemptions: Exemptions
) -> Iterator[Target]:
    node, exemption = statement.node, exemptions.of(statement)
    yield Target(function, statement, node, statement.text, exemption)
    for inner in ast.walk(statement.head):
        if isinstance(inner, ast.Lambda):
            yield Target(function, statement, inner.body, ast.unparse(inner), exemption)
    if function.runs_at_import or isinstance(node, ast.Assert):
        return  # their conditions always have the same value
    exemption = exemptions.of_conditions(statement)
    for condition in (*operands, *_tests(statement)):
        text = ast.unparse(condition)
        for outcome in (True, False):
            line = _line_after(statement, condition, outcome)
            yield Target(function, statement, condition, text, exemption, outcome, line)


def _line_after(statement: Statement, condition: ast.expr, outcome: bool) -> int | None:
    """A line that runs only if a condition has this value."""
    node = statement.node
    if not isinstance(node, ast.If | ast.While):
        return None
    test = node.test
    # If `a and b` is true, so is each operand. If it is false, nothing is known of either.
    agrees = isinstance(test, ast.BoolOp) and isinstance(test.op, ast.And) == outcome
    if condition is not test and not (agrees and condition in ast.iter_child_nodes(test)):
        return None
    block = node.body if outcome else otherwise(statement)
    return block[0].lineno if block and block[0].lineno > node.lineno else None


def _tests(statement: Statement) -> Iterator[ast.expr]:
    """The whole conditions of a statement."""
    for node in ast.walk(statement.head):
        if isinstance(node, ast.comprehension):
            yield from node.ifs
        elif isinstance(node, ast.If | ast.While | ast.IfExp):
            yield from [] if isinstance(node.test, ast.Constant) else [node.test]


def _operands(statement: Statement) -> Iterator[ast.expr]:
    """The operands of `and` and `or`, except a default value, as in `given or []`."""
    tested = {node for test in _tests(statement) for node in ast.walk(test)}
    for node in ast.walk(statement.head):
        if isinstance(node, ast.BoolOp):
            *first, last = node.values
            decides = node in tested or isinstance(last, ast.Compare | ast.UnaryOp)
            operands = node.values if decides else first
            yield from (o for o in operands if not isinstance(_without_not(o), ast.BoolOp))


def _without_not(condition: ast.expr) -> ast.expr:
    while isinstance(condition, ast.UnaryOp) and isinstance(condition.op, ast.Not):
        condition = condition.operand
    return condition


def _positive(condition: ast.expr) -> str:
    """The same text for a condition and for its opposite."""
    condition = _without_not(condition)
    if isinstance(condition, ast.Compare) and len(condition.ops) == 1:
        operator = _OPPOSITES.get(type(condition.ops[0]), condition.ops[0])
        condition = ast.Compare(condition.left, [operator], condition.comparators)
    return ast.unparse(condition)
