"""Lists the outcomes of conditions on which the lines of a user's own steps depend.

They are the test of an `if`, in both directions if it has an `else`, and the condition of a guard.
A condition with `and` or `or` counts by its operands, also in a helper's result. In
`b >= 3 or is_safe`, the first operand is a branch in all but its syntax.
"""

import ast
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.introspection.functions import Definition
from ionian.language.introspection.own_code import has_part_of, own_functions
from ionian.language.rewriting.conversions import Site
from ionian.language.values import rule_id
from ionian.model_check.shared.explaining.source_parts import text_of
from ionian.spec.language import Protocol


@dataclass(frozen=True)
class Operand:
    """The position of an operand among those of an `and` or an `or`."""

    operator: str
    count: int
    position: int


@dataclass(frozen=True)
class Branch:
    """A condition with one of its outcomes."""

    place: ir.Place
    text: str
    outcome: bool
    site: Site
    """The condition in the syntax tree."""
    root: ir.Place
    """The whole condition of which it may be an operand. With `path`, it is found in the IR."""
    path: tuple[Operand, ...]


def branches_of(scopes: Sequence[Protocol]) -> list[Branch]:
    """The branches of the methods that the steps of these scopes call, in the order of the text."""
    actions = [action for scope in scopes for action in scope.ir.actions]
    methods = (each for each in own_functions(type(scopes[0])) if each.owner is not None)
    used = (each for each in methods if any(has_part_of(action, [each]) for action in actions))
    found = {branch for each in used for branch in _Reader(each, scopes).within(*each.tree.body)}
    return sorted(found, key=lambda b: (b.place.file, b.place.line, b.place.column, b.outcome))


class _Reader:
    """Skips what a rule or a switch turns off in all scopes. The verdict names those anyway."""

    def __init__(self, method: Definition, scopes: Sequence[Protocol]) -> None:
        self._place, self._scopes = method.source.place, scopes
        spec = type(scopes[0])
        self._switches = {*dict(spec.ir.switches), *spec.dropped_switches}

    def within(self, *nodes: ast.AST) -> Iterator[Branch]:
        for node in nodes:
            match node:
                case ast.If() | ast.IfExp():
                    yield from self._choice(node)
                case ast.Call(func=ast.Name(id="require"), args=[test]):
                    yield from self._condition(test, test)
                case ast.BoolOp():
                    yield from self._condition(node, node)
                case ast.Assert():
                    continue  # it is a claim, and no step depends on it
                case _:
                    yield from self.within(*ast.iter_child_nodes(node))
            if self._ends_the_method(node):
                return

    def _choice(self, choice: ast.If | ast.IfExp) -> Iterator[Branch]:
        values = self._values(choice.test)
        then, otherwise = (
            part if isinstance(part, list) else [part] for part in (choice.body, choice.orelse)
        )
        yield from self._condition(choice.test, choice.test)
        if True in values:
            yield from self.within(*then)
        if False in values and otherwise:
            is_chain = isinstance(otherwise[0], ast.If | ast.IfExp) and not otherwise[1:]
            if True in values and not (is_chain or self._is_setting(choice.test)):
                yield self._branch(choice.test, False, choice.test, ())
            yield from self.within(*otherwise)

    def _condition(
        self, test: ast.expr, root: ast.expr, path: tuple[Operand, ...] = ()
    ) -> Iterator[Branch]:
        if not isinstance(test, ast.BoolOp):
            if not self._is_setting(test):
                yield self._branch(test, True, root, path)
                yield from self.within(test)
            return
        is_or = isinstance(test.op, ast.Or)
        for position, operand in enumerate(test.values):
            step = Operand("or" if is_or else "and", len(test.values), position)
            yield from self._condition(operand, root, (*path, step))
            if self._values(operand) == {is_or}:
                return

    def _branch(
        self, test: ast.expr, outcome: bool, root: ast.expr, path: tuple[Operand, ...]
    ) -> Branch:
        place = self._place(test)
        text = text_of(test, place.file)
        return Branch(place, text, outcome, Site.of(test), self._place(root), path)

    def _ends_the_method(self, node: ast.AST) -> bool:
        match node:
            case ast.Expr(value=ast.Call(func=ast.Name(id="require"), args=[test], keywords=[])):
                return self._values(test) == {False}
            case ast.If(test=test, body=[*_, ast.Return()]):
                return self._values(test) == {True}
        return False

    def _is_setting(self, test: ast.expr) -> bool:
        match test:
            case ast.UnaryOp(op=ast.Not(), operand=operand):
                return self._is_setting(operand)
            case ast.Attribute(attr=name):
                return name in self._switches
        return len(self._values(test)) == 1

    def _values(self, test: ast.expr) -> set[bool]:
        """The values that the rules and the switches leave possible."""
        match test:
            case ast.Constant(value=value):
                return {bool(value)}
            case ast.Call(func=ast.Name(id="in_force"), args=[ast.Constant(value=str(rule))]):
                return {rule_id(rule) not in self._scopes[0].without}
            case ast.Attribute(attr=name) if name in self._switches:
                return {name in scope.scope.sizes for scope in self._scopes}
            case ast.UnaryOp(op=ast.Not(), operand=operand):
                return {not value for value in self._values(operand)}
            case ast.BoolOp(op=operator, values=operands):
                decisive, parts = isinstance(operator, ast.Or), list(map(self._values, operands))
                return {decisive} if {decisive} in parts else set[bool]().union(*parts)
        return {False, True}
