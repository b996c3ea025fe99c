"""The conditions of a statement, and the cases that they decide.

A refactor may split, merge, reorder or invert guards. A case is the same as before if the same
condition leads to the same statements, after the same effects. Then no run has to meet it.
"""

import ast
import re
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import cached_property

from ionian.conformance.refactor_check.source_diff.renames import Renames
from ionian.conformance.refactor_check.source_diff.statements import (
    Function,
    Statement,
    Version,
    last_name,
    names_in,
)

_OPPOSITES: dict[type[ast.cmpop], ast.cmpop] = {
    ast.NotEq: ast.Eq(),
    ast.IsNot: ast.Is(),
    ast.NotIn: ast.In(),
    ast.GtE: ast.Lt(),
    ast.LtE: ast.Gt(),
}
_MIRRORED: dict[type[ast.cmpop], ast.cmpop] = {
    ast.Eq: ast.Eq(),
    ast.NotEq: ast.NotEq(),
    ast.Lt: ast.Gt(),
    ast.LtE: ast.GtE(),
    ast.Gt: ast.Lt(),
    ast.GtE: ast.LtE(),
}
_ENDS = (ast.Return, ast.Raise, ast.Break, ast.Continue)
_READ = re.compile(r"(?<![\w.'\"])\w+\b(?!=| :=)")


def tests_of(statement: Statement) -> Iterator[ast.expr]:
    """The whole conditions of a statement."""
    for node in ast.walk(statement.head):
        if isinstance(node, ast.comprehension):
            yield from node.ifs
        elif isinstance(node, ast.If | ast.While | ast.IfExp):
            yield from [] if isinstance(node.test, ast.Constant) else [node.test]


def operands_of(statement: Statement) -> Iterator[ast.expr]:
    """The guards of a `match`, and the operands of `and` and `or`, except as in `given or []`."""
    yield from statement.guards
    tests = *tests_of(statement), *statement.guards
    tested = {node for test in tests for node in ast.walk(test)}
    for node in statement.parts:
        if isinstance(node, ast.BoolOp):
            *first, last = node.values
            decides = node in tested or isinstance(last, ast.Compare | ast.UnaryOp)
            operands = node.values if decides else first
            yield from (o for o in operands if not isinstance(_without_not(o), ast.BoolOp))


def comparisons_of(statement: Statement) -> Iterator[ast.expr]:
    """The other comparisons, whose values are stored, returned or passed on."""
    conditions = {*map(_without_not, (*tests_of(statement), *operands_of(statement)))}
    return (n for n in statement.parts if isinstance(n, ast.Compare) and n not in conditions)


def positive(condition: ast.expr) -> str:
    """The same text for a condition and for its opposite."""
    condition = _without_not(condition)
    if isinstance(condition, ast.Compare) and len(condition.ops) == 1:
        operator = _OPPOSITES.get(type(condition.ops[0]), condition.ops[0])
        condition = ast.Compare(condition.left, [operator], condition.comparators)
    return ast.unparse(condition)


def mirrored(part: ast.expr) -> ast.expr:
    """An equal condition or bound, with its two operands swapped if they can be."""
    match part:
        case ast.UnaryOp(op=ast.Not(), operand=operand):
            return ast.UnaryOp(part.op, mirrored(operand))
        case ast.Compare(left=left, ops=[link], comparators=[right]) if type(link) in _MIRRORED:
            return ast.Compare(right, [_MIRRORED[type(link)]], [left])
        case ast.Call(func=ast.Name(id="min" | "max"), args=[left, right], keywords=[]):
            return ast.Call(part.func, [right, left], [])
        case ast.BinOp(left=left, op=ast.BitAnd(), right=right):
            return ast.BinOp(right, part.op, left)
    return part


def is_last_member(condition: ast.expr, statement: Statement, version: Version) -> bool:
    """Whether an `elif` asks for the only member of an Enum that the earlier branches have left."""
    tests = [condition]
    while (above := statement.parent) and isinstance(above.node, ast.If):
        if above.node.orelse != [statement.node]:
            break
        tests.append(above.node.test)
        statement = above
    subjects, members = set(), set()
    for test in tests:
        match test:
            case ast.Compare(left=subject, ops=[ast.Is() | ast.Eq()], comparators=[member]):
                subjects.add(ast.unparse(subject))
                members.add(last_name(member))
            case _:
                return False
    classes = [f.node for f in version.functions if isinstance(f.node, ast.ClassDef)]
    enums = [names_in(c.body, only_bound=True) for c in classes if "Enum" in names_in(c.bases)]
    return len(subjects) == 1 and members in enums


@dataclass(frozen=True)
class Case:
    """What a function does if one condition has a value."""

    condition: str
    before: tuple[str, ...]
    after: tuple[str, ...]


class Cases:
    """The cases of one function. `renamed` gives a string the names of the new version."""

    def __init__(self, function: Function, renamed: Callable[[str], str]) -> None:
        self._function, self._renamed = function, renamed
        self._meanings = _meanings(function)

    def expanded(self, condition: ast.expr) -> ast.expr:
        """A condition without the function's own abbreviations, such as `log` for `self.log`."""
        try:
            return ast.parse(self._meanings(ast.unparse(condition)), mode="eval").body
        except SyntaxError:  # the name is also a parameter of a lambda, or a word in a string
            return condition

    def of(self, statement: Statement, outcome: bool) -> set[Case]:
        """The cases in which the condition of an `if`, or a returned one, has a value."""
        match statement.node:
            case ast.If(test=test, body=body, orelse=orelse):
                after = [*_continuation(body if outcome else orelse, statement)]
            case ast.Return(
                value=(ast.BoolOp() as test) | ast.Call(func=ast.Name(id="bool"), args=[test])
            ):
                after = [f"return {outcome}"]
            case _:
                return set()
        earlier = self._function.statements[: self._function.statements.index(statement)]
        # Guards that only leave in the same way may come in any order.
        before = [s.text for s in earlier if _acts(s) and [s.text] != after]
        texts = [tuple(map(self._renamed, part)) for part in (before, after)]
        causes = _causes(self.expanded(test), outcome)
        return {Case(self._renamed(cause), *texts) for cause in causes}

    @cached_property
    def all(self) -> set[Case]:
        """The cases of all statements."""
        statements = self._function.statements
        return {case for s in statements for case in self.of(s, True) | self.of(s, False)}


def _meanings(function: Function) -> Renames:
    """The value of each variable that is assigned once. The first parameter is called `self`."""
    if not isinstance(function.node, ast.FunctionDef):
        return Renames({})
    parameters = [parameter.arg for parameter in function.node.args.args]
    names = dict.fromkeys(parameters[:1], "self")
    meanings = Renames(names, _READ)
    variables = [node for node in ast.walk(function.node) if isinstance(node, ast.Name)]
    writes = Counter([*parameters, *(v.id for v in variables if isinstance(v.ctx, ast.Store))])
    for statement in function.statements:
        match statement.node:
            case ast.Assign(targets=[ast.Tuple(elts=targets)], value=ast.Tuple(elts=values)):
                pass
            case ast.Assign(targets=targets, value=value):
                values = [value]
            case _:
                continue
        for target, value in zip(targets, values, strict=False):
            if isinstance(target, ast.Name) and writes[target.id] == 1:
                names[target.id] = f"({meanings(ast.unparse(value))})"
    return meanings


def _causes(test: ast.expr, outcome: bool) -> list[str]:
    """The conditions of which each one alone gives a test some value."""
    match test:
        case ast.UnaryOp(op=ast.Not(), operand=operand):
            return _causes(operand, not outcome)
        case ast.BoolOp(op=op, values=values):
            causes = [_causes(value, outcome) for value in values]
            if isinstance(op, ast.Or) == outcome:
                return [cause for some in causes for cause in some]
            return [" and ".join(f"({' or '.join(some)})" for some in causes)]
    text = positive(test)
    return [f"({text}) is {outcome == (text == ast.unparse(test))}"]


def _continuation(block: list[ast.stmt], owner: Statement) -> Iterator[str]:
    """All that runs from a block on, until its function or one round of its loop ends."""
    for node in (*block, *owner.rest[1:]):
        yield ast.unparse(node)
        if isinstance(node, _ENDS):
            return
    parent = owner.parent
    if parent is None:
        yield "return"
    elif isinstance(parent.node, ast.If | ast.Match):
        yield from _continuation([], parent)
    elif isinstance(parent.node, ast.For | ast.While) and owner.node in parent.node.body:
        yield "continue"
    else:
        yield ast.unparse(parent.node)


def _acts(statement: Statement) -> bool:
    """Whether a statement does more than to choose a branch, or to set a local variable."""
    is_local = isinstance(statement.node, ast.If | ast.Match | ast.Assign | ast.AnnAssign)
    return not is_local or statement.stores_in_object


def _without_not(condition: ast.expr) -> ast.expr:
    while isinstance(condition, ast.UnaryOp) and isinstance(condition.op, ast.Not):
        condition = condition.operand
    return condition
