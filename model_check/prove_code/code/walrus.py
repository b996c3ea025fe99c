"""Lowers `:=` in a comprehension to a comprehension over another one, before the rewriting.

    [v for p in promises if (v := p.vote) is not None]
    [v for v in (p.vote for p in promises) if v is not None]

A name of the function cannot move into the lambdas that the models apply to each item, so the first
form has no model for a source of any size. Generators are lazy, so both forms evaluate the same
expressions in the same order. They differ only in who else can see the name. A comprehension stays
as it is unless nobody can.
"""

import ast
from collections.abc import Iterator
from typing import NamedTuple

from ionian.model_check.prove_code.code.blocks import Definition
from ionian.model_check.prove_code.code.syntax import has, load, names_in, read_later

Comprehension = ast.ListComp | ast.SetComp | ast.DictComp | ast.GeneratorExp


def lower_walruses(function: Definition) -> None:
    """Change the comprehensions of a function in place."""
    if not has(ast.NamedExpr, function):
        return
    found = [node for node in ast.walk(function) if isinstance(node, Comprehension)]
    candidates = [node for node in found if _can_be_lowered(node)]
    while True:
        # A comprehension that stays as it is can see the names of the others.
        kept = [node for node in candidates if _hides_its_names(node, candidates, function)]
        if kept == candidates:
            break
        candidates = kept
    for node in candidates:
        _lower(node)


class _Step(NamedTuple):
    """A test of a comprehension or its item, and the `:=` with which that begins."""

    whole: ast.expr
    binding: ast.NamedExpr | None


def _steps_of(node: Comprehension) -> list[_Step]:
    """What Python evaluates for each item, in that order."""
    tests = [part for test in node.generators[0].ifs for part in _conjuncts(test)]
    item = node.key if isinstance(node, ast.DictComp) else node.elt
    return [_Step(part, _leading_binding(part)) for part in (*tests, item)]


def _conjuncts(test: ast.expr) -> Iterator[ast.expr]:
    if isinstance(test, ast.BoolOp) and isinstance(test.op, ast.And):
        for operand in test.values:
            yield from _conjuncts(operand)
    else:
        yield test


def _leading_binding(node: ast.expr) -> ast.NamedExpr | None:
    """A `:=` that Python always evaluates, and before which it only reads names and literals."""
    match node:
        case ast.NamedExpr():
            return node
        case ast.Compare(left, _, [right, *_]) | ast.BinOp(left, _, right):
            operands = [left, right]
        case ast.Call(called, given):
            operands = [called, *given]
        case ast.Tuple(values):
            operands = values
        case (
            ast.BoolOp(_, [first, *_])
            | ast.UnaryOp(_, first)
            | ast.IfExp(first)
            | ast.Attribute(first)
            | ast.Subscript(first)
        ):
            operands = [first]
        case _:
            return None
    for position, operand in enumerate(operands):
        if not isinstance(operand, ast.Name | ast.Constant):
            binding = _leading_binding(operand)
            is_read_first = binding and binding.target.id in _used_in(*operands[:position])
            return None if is_read_first else binding
    return None


def _used_in(*nodes: ast.AST) -> set[str]:
    return {part.id for node in nodes for part in ast.walk(node) if isinstance(part, ast.Name)}


def _bound_by(node: ast.AST) -> list[str]:
    return [part.target.id for part in ast.walk(node) if isinstance(part, ast.NamedExpr)]


def _can_be_lowered(node: Comprehension) -> bool:
    """Whether each `:=` begins a step, and sets its name before any step reads it."""
    loop, *more = node.generators
    targets = names_in(loop.target)
    names = _bound_by(node)
    if more or loop.is_async or targets is None or not names or "super" in _used_in(node):
        return False
    steps = _steps_of(node)
    leading = {step.binding.target.id for step in steps if step.binding}
    if sorted(names) != sorted(leading):
        return False
    # A closure would keep a variable that is now one of several.
    if read_later(*ast.iter_child_nodes(node)) & {*names, *targets}:
        return False
    earlier = _used_in(loop.iter)
    for whole, binding in steps:
        if binding and binding.target.id in earlier | _used_in(binding.value):
            return False
        earlier |= _used_in(whole)
    return True


def _hides_its_names(node: Comprehension, lowered: list[Comprehension], function: ast.AST) -> bool:
    """Whether no other code can read or set the names that a comprehension binds."""
    for name in _bound_by(node):
        users = [each for each in lowered if name in _bound_by(each)]
        inside = {part for each in users for part in ast.walk(each)}
        if any(_mentions(part, name) for part in ast.walk(function) if part not in inside):
            return False
        # Two generators can take turns, and each would see the value of the other.
        is_lazy = any(isinstance(each, ast.GeneratorExp) for each in users)
        if is_lazy and (len(users) > 1 or _may_repeat(node, function)):
            return False
    return True


def _mentions(node: ast.AST, name: str) -> bool:
    """Any kind of node counts: a variable, a parameter, a capture, a `nonlocal` or an import."""
    own = [getattr(node, field, None) for field in ("id", "arg", "name", "asname", "rest")]
    listed = node.names if isinstance(node, ast.Global | ast.Nonlocal) else []
    return not isinstance(node, ast.keyword) and name in (*own, *listed)


def _may_repeat(node: ast.AST, function: ast.AST) -> bool:
    loops = (e for e in ast.walk(function) if isinstance(e, ast.For | ast.While | Comprehension))
    return any(loop is not node and node in ast.walk(loop) for loop in loops)


def _lower(node: Comprehension) -> None:
    """Each `:=` ends one generator, which passes on the names that later steps read."""
    (loop,) = node.generators
    steps = _steps_of(node)
    last = [node.value] if isinstance(node, ast.DictComp) else []
    known = names_in(loop.target) or []
    loop.ifs = []
    for position, (whole, binding) in enumerate(steps):
        step = whole
        if binding:
            step = _Unbinding().visit(whole)
            read = _used_in(step, *(each.whole for each in steps[position + 1 :]), *last)
            known = [name for name in known if name in read]
            values = _together([*map(load, known), binding.value], ast.Load())
            known.append(binding.target.id)
            names = _together([ast.Name(name, ast.Store()) for name in known], ast.Store())
            source = ast.GeneratorExp(ast.copy_location(values, binding.value), [loop])
            loop = ast.comprehension(names, ast.copy_location(source, node), [], 0)
        if position < len(steps) - 1:
            loop.ifs.append(step)
        elif isinstance(node, ast.DictComp):
            node.key = step
        else:
            node.elt = step
    node.generators = [loop]
    ast.fix_missing_locations(node)


def _together(parts: list[ast.expr], context: ast.expr_context) -> ast.expr:
    return ast.Tuple(parts, context) if len(parts) > 1 else parts[0]


class _Unbinding(ast.NodeTransformer):
    def visit_NamedExpr(self, node: ast.NamedExpr) -> ast.expr:
        return ast.copy_location(load(node.target.id), node)
