"""Small edits of a spec's actions, and of the helpers that they call.

Each mutant deletes a statement or an operand, weakens or tightens a comparison, drops a `+ 1` or a
`- 1`, or replaces `min` or `max` by one of its arguments. Others remove a rule at one place, or
have a wrong constant, or a wrong name, field or variable of the right type.
"""

import ast
import copy
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from benchmarks.mutation.deletions import deletions_of
from benchmarks.mutation.typed_values import TypedValues

_NEIGHBOURS: dict[type[ast.cmpop], tuple[type[ast.cmpop], ...]] = {
    ast.Lt: (ast.LtE,),
    ast.LtE: (ast.Lt, ast.Eq),
    ast.Gt: (ast.GtE,),
    ast.GtE: (ast.Gt, ast.Eq),
    ast.Eq: (ast.LtE, ast.GtE),
    ast.NotEq: (ast.Lt, ast.Gt),
}


@dataclass(frozen=True)
class SpecMutant:
    """One edit of a spec's file."""

    name: str
    """Its method and the change. It stays the same while other code changes."""
    source: str


def mutants_of(file: Path) -> list[SpecMutant]:
    """All mutants of the last class in a file."""
    module = ast.parse(file.read_text(encoding="utf-8"))
    methods = _run_by_actions(module)
    found = []
    for deletion in deletions_of(file, module):
        if deletion.function.tree in methods:
            with deletion.applied():
                name = deletion.name.split(".", 2)[2].replace(": ", ": without ", 1)
                found.append(SpecMutant(name, ast.unparse(module)))
    seen = Counter[str]()
    for method in methods:
        values = TypedValues(module, method)
        for old in (node for statement in method.body for node in ast.walk(statement)):
            for new in (*_replacements(old), *values.instead_of(old)):
                name = f"{method.name}: {ast.unparse(old)} -> {ast.unparse(new)}"
                seen[name] += 1
                number = f" #{seen[name]}" if seen[name] > 1 else ""
                # With this memo, the copy has the new node in place of the old one.
                edited = copy.deepcopy(method.body, {id(old): new})
                original, method.body = method.body, edited
                found.append(SpecMutant(name + number, ast.unparse(module)))
                method.body = original
    return found


def _run_by_actions(module: ast.Module) -> list[ast.FunctionDef]:
    """An edit of a helper that only properties call would change the question, not the protocol."""
    spec = [node for node in module.body if isinstance(node, ast.ClassDef)][-1]
    methods = {node.name: node for node in spec.body if isinstance(node, ast.FunctionDef)}
    found = [method for method in methods.values() if _is_action(method)]
    for method in found:
        for node in (node for statement in method.body for node in ast.walk(statement)):
            called = methods.get(node.attr) if isinstance(node, ast.Attribute) else None
            if called is not None and called not in found:
                found.append(called)
    return found


def _is_action(method: ast.FunctionDef) -> bool:
    return any(ast.unparse(each).partition("(")[0] == "action" for each in method.decorator_list)


def _replacements(node: ast.AST) -> Iterator[ast.expr]:
    match node:
        case ast.Compare(left=left, ops=[operator], comparators=right):
            for other in _NEIGHBOURS.get(type(operator), ()):
                yield ast.Compare(left, [other()], right)
        case ast.BinOp(left=left, op=ast.Add() | ast.Sub(), right=ast.Constant(value=1)):
            yield left
        case ast.Call(func=ast.Name(id="min" | "max"), args=[first, second]):
            yield first
            yield second
        case ast.Call(func=ast.Name(id="in_force")):
            yield ast.Constant(False)
        case ast.Constant(value=bool(value)):
            yield ast.Constant(not value)
        case ast.Constant(value=int(value)):
            yield ast.Constant(value + 1)
