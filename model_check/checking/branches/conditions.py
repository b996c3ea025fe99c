"""Lists the outcomes of conditions on which the lines of a user's own steps depend.

They are the condition of a guard, that a loop has an element, and the test of an `if`. That counts
in both directions if there is an `else`, or if the `if` jumps over the lines below it.
A condition with `and` or `or` counts by its operands, also in a helper's result. In
`b >= 3 or is_safe`, the first operand is a branch in all but its syntax.
"""

import ast
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.introspection.functions import Definition
from ionian.language.introspection.own_code import own_functions
from ionian.language.rewriting.conversions import Site
from ionian.model_check.checking.branches.settings import open_places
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
    root: ir.Place | None
    """The whole condition of which it may be an operand. With `path`, it is found in the IR.

    A loop has none, so only the cheap runs look for its body.
    """
    path: tuple[Operand, ...]


def branches_of(scopes: Sequence[Protocol]) -> list[Branch]:
    """The branches of the methods that the steps of these scopes call, in the order of the text."""
    methods = [each for each in own_functions(type(scopes[0])) if each.owner is not None]
    places = {place for scope in scopes for place in open_places(scope)} if methods else set()
    found = {branch for each in methods for branch in _Reader(each, places).within(each.tree.body)}
    return sorted(found, key=lambda b: (b.place.file, b.place.line, b.place.column, b.outcome))


class _Reader:
    """Skips what a rule or a switch decides in all scopes. The verdict names those anyway."""

    def __init__(self, method: Definition, places: set[ir.Place]) -> None:
        self._place = method.source.place
        self._open = [(p.line, p.column - 1) for p in places if p.file == method.source.file]

    def within(self, nodes: Sequence[ast.AST], below: Sequence[ast.AST] = ()) -> Iterator[Branch]:
        """`below` has the lines that follow the block."""
        for position, node in enumerate(nodes):
            match node:
                case ast.If(test=test, body=then, orelse=otherwise):
                    rest = [*nodes[position + 1 :], *below]
                    yield from self._choice(test, otherwise or rest * _always_jumps(then))
                    yield from self.within(then, rest)
                    yield from self.within(otherwise, rest)
                case ast.IfExp(test=test, body=then, orelse=otherwise):
                    yield from self._choice(test, [otherwise])
                    yield from self.within([then, otherwise])
                case ast.For(iter=members, body=body):
                    if self._is_open(members):
                        loop = self._branch(members, True, members, ())
                        yield replace(loop, text=f"len({loop.text}) > 0", root=None)
                    yield from self.within([members, *body])
                case ast.Call(func=ast.Name(id="require"), args=[test]) | (ast.BoolOp() as test):
                    yield from self._condition(test, test)
                case ast.Assert():
                    continue  # it is a claim, and no step depends on it
                case _:
                    yield from self.within([*ast.iter_child_nodes(node)])

    def _choice(self, test: ast.expr, otherwise: Sequence[ast.AST]) -> Iterator[Branch]:
        yield from self._condition(test, test)
        match otherwise:
            case [ast.If(test=following) | ast.IfExp(test=following)] if self._is_open(following):
                return  # its own branches show whether it is reached
        if otherwise and self._is_open(test):
            yield self._branch(test, False, test, ())

    def _condition(
        self, test: ast.expr, root: ast.expr, path: tuple[Operand, ...] = ()
    ) -> Iterator[Branch]:
        if isinstance(test, ast.BoolOp):
            operator = "or" if isinstance(test.op, ast.Or) else "and"
            for position, operand in enumerate(test.values):
                step = Operand(operator, len(test.values), position)
                yield from self._condition(operand, root, (*path, step))
        elif self._is_open(test):
            yield self._branch(test, True, root, path)
            yield from self.within([test])

    def _branch(
        self, test: ast.expr, outcome: bool, root: ast.expr, path: tuple[Operand, ...]
    ) -> Branch:
        place = self._place(test)
        text = text_of(test, place.file)
        return Branch(place, text, outcome, Site.of(test), self._place(root), path)

    def _is_open(self, node: ast.expr) -> bool:
        site = Site.of(node)
        return any(site.start <= place < site.end for place in self._open)


def _always_jumps(block: Sequence[ast.stmt]) -> bool:
    match block:
        case [*_, ast.If(body=then, orelse=otherwise)]:
            return _always_jumps(then) and _always_jumps(otherwise)
    return any(isinstance(line, ast.Return | ast.Continue) for line in block)
