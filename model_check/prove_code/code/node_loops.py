"""Recognizes the loops over nodes that are a comprehension, a `sum` or an `any` in another form.

The general rule for a loop of any length forgets what the loop has computed. That would lose the
quorum in:

    granted = []
    for node in voters:
        if node in votes:
            granted.append(node)

The equivalent comprehension has a precise model. So `Filling` turns such a body into a function
that returns `(node,)` or None, which `rewriting.py` applies to the nodes. This file only examines
syntax. When that function runs, the model refuses it if it has an effect or may raise.
"""

import ast
from collections.abc import Collection
from dataclasses import dataclass

from ionian.model_check.prove_code.code.blocks import copied
from ionian.model_check.prove_code.code.syntax import assigned, has, load, needs_its_frame, yields

_METHODS = {"append": "list", "add": "set"}
_NO_PART_OF_AN_ITEM = (
    ast.Return, ast.Break, ast.For, ast.While, ast.Try, ast.With, ast.FunctionDef, ast.Starred,
    ast.Slice, ast.Lambda,
)  # fmt: skip


@dataclass(frozen=True)
class Target:
    """A local container that a loop fills, or a local number with which it counts."""

    name: str
    kind: str


class Filling:
    """The body of a loop whose iterations end by adding at most one item to a container."""

    def __init__(self, loop: ast.For, only: Target | None = None) -> None:
        """With `only`, the branches that add to another container skip their item."""
        self._only = only
        self._targets: set[Target] = set()
        self._is_plain = not (loop.orelse or has(_NO_PART_OF_AN_ITEM, *loop.body))
        self._is_plain &= not needs_its_frame(*loop.body)
        self._acts = any(map(_is_an_effect, ast.walk(loop)))
        self.may_skip = False
        self.body = [*map(copied, loop.body)] if self._is_plain else []
        """The body of a function which returns the item in a tuple, or else None."""
        self._end_with_return(self.body, is_last=True)

    @property
    def targets(self) -> list[Target]:
        """The containers that the loop fills; none if the loop has another form."""
        names = {each.name for each in self._targets}
        if len(names) < len(self._targets) or has(ast.Continue, *self.body):
            return []
        found = sorted(self._targets, key=lambda each: each.name)
        return [] if names & _names_within(self.body) else found

    def _end_with_return(self, body: list[ast.stmt], is_last: bool) -> None:
        """Replace each final addition to a container, and each `continue`, by a `return`."""
        for statement in body:
            if isinstance(statement, ast.If):
                for branch in (statement.body, statement.orelse):
                    self._end_with_return(branch, is_last and statement is body[-1])
        match body[-1:]:
            case [ast.Continue()]:
                self.may_skip = True
                body[-1] = ast.copy_location(ast.Return(None), body[-1])
            case [ast.Expr(ast.Call(ast.Attribute(ast.Name(name), method), [item], []))] if (
                is_last and method in _METHODS
            ):
                self._add(body, Target(name, _METHODS[method]), item)
            case [ast.Assign([ast.Subscript(ast.Name(name), key)], value)] if is_last:
                self._add(body, Target(name, "dict"), ast.Tuple([key, value], ast.Load()))
            case [ast.AugAssign(ast.Name(name), ast.Add(), step)] if is_last and self._counts(step):
                self._add(body, Target(name, "int"), step)
            case [ast.Assign([ast.Name(name)], ast.BinOp(ast.Name(old), ast.Add(), step))] if (
                is_last and old == name and self._counts(step)
            ):
                self._add(body, Target(name, "int"), step)
            case [ast.If()]:
                pass
            case _:
                self.may_skip |= is_last

    def _counts(self, step: ast.expr) -> bool:
        """Whether adding `step` looks like counting nodes, in a loop without visible effects.

        Any other loop with a number is left to the general rule, which allows effects.
        """
        match step:
            case ast.Constant(1) | ast.Compare() | ast.IfExp(_, ast.Constant(), ast.Constant()):
                return not self._acts
        return False

    def _add(self, body: list[ast.stmt], target: Target, item: ast.expr) -> None:
        self._targets.add(target)
        is_other = self._only not in (None, target)
        self.may_skip |= is_other
        found = None if is_other else ast.Tuple([item], ast.Load())
        body[-1] = ast.copy_location(ast.Return(found), body[-1])
        if is_other:  # it may read this container under another name, which must be refused
            body.insert(-1, ast.copy_location(ast.Expr(item), body[-1]))


def _is_an_effect(node: ast.AST) -> bool:
    if isinstance(node, ast.Attribute | ast.Subscript):
        return not isinstance(node.ctx, ast.Load)
    return isinstance(node, ast.Expr) and isinstance(node.value, ast.Call)


def yielding(function: ast.FunctionDef) -> Filling | None:
    """For a generator that yields only at the ends of its last loop's iterations: that loop."""
    *before, last = function.body
    if not isinstance(last, ast.For) or not yields([last]) or yields([*before, last.iter]):
        return None
    loop = copied(last)
    items = Target("the yielded items", "list")
    for node in ast.walk(loop):
        match node:
            case ast.Expr(ast.Yield(ast.expr() as item)):
                append = ast.Attribute(load(items.name), "append", ast.Load())
                node.value = ast.Call(append, [item], [])
    filling = Filling(loop)
    return filling if filling.targets == [items] and not yields(filling.body) else None


class Extend(ast.operator):
    """`name.extend(x)`, as an augmented assignment."""


class Update(ast.operator):
    """`name.update(x)`, as an augmented assignment."""


def with_growth_as_assignment(body: list[ast.stmt], names: Collection[str]) -> list[ast.stmt]:
    """Rewrite `name.extend(x)` and `name.update(x)` as assignments to these local names.

    If a local container gets an item for each node, another model must take over its name.
    """
    found: list[ast.stmt] = []
    for statement in body:
        match statement:
            case ast.If():
                statement.body = with_growth_as_assignment(statement.body, names)
                statement.orelse = with_growth_as_assignment(statement.orelse, names)
            case ast.Expr(
                ast.Call(ast.Attribute(ast.Name(name), "extend" | "update" as method), [more], [])
            ) if name in names and not isinstance(more, ast.Starred) and name not in assigned(more):
                how = Extend() if method == "extend" else Update()
                grows = ast.AugAssign(ast.Name(name, ast.Store()), how, more)
                found.append(ast.copy_location(grows, statement))
                continue
        found.append(statement)
    return found


def after_a_match(search: ast.For) -> list[ast.stmt]:
    """What a search does at its match, if that does not depend on the item.

    Otherwise it is empty.
    """
    *before, last = search.body
    assert isinstance(last, ast.If), "a search ends with its test"
    *actions, leaving = map(copied, last.body)
    uses_the_item = _names_within(last.body) & {*assigned(search.target, *before)}
    if uses_the_item or isinstance(leaving, ast.Raise) or has((ast.Break, ast.Continue), *actions):
        return []
    return actions if isinstance(leaving, ast.Break) else [*actions, leaving]


def _names_within(body: list[ast.stmt]) -> set[str]:
    return {node.id for each in body for node in ast.walk(each) if isinstance(node, ast.Name)}
