"""Rewrites a spec's methods to look up members of large sets by their fields, without a search.

`any(m.ballot == b and ... for m in self.promises)` is false for every member with another ballot.
So a run visits only `self.promises.where(("ballot",), b)`. The cost of a step then depends on the
members that it needs, not on all messages ever sent.
"""

import ast
import functools
from collections.abc import Callable, Iterator, Mapping
from itertools import takewhile

from ionian.language.introspection.parse_record import reading_of, until_read_again
from ionian.language.rewriting.origins import copy_tree
from ionian.spec.language import Protocol


class _Rewritten:
    """Base of the generated subclasses. They are not new protocols, so they are not parsed."""

    def __init_subclass__(cls) -> None:
        pass


@until_read_again
@functools.cache
def with_lookups(protocol: type[Protocol], sets: frozenset[str]) -> type:
    """A subclass whose methods look up members of large sets by their fields.

    Returns the protocol itself if no method would change.
    """
    written = reading_of(protocol).methods
    trees = {name: method.tree for name, method in written.items()}
    methods = {}
    for method in written.values():
        loops = [node.iter for node in ast.walk(method.tree) if isinstance(node, ast.comprehension)]
        if not any(isinstance(loop, ast.Attribute) and loop.attr in sets for loop in loops):
            continue  # copying a tree takes long
        rewriter = _Lookups(sets, trees)
        tree = rewriter.visit(copy_tree(method.tree))
        if rewriter.count:
            methods[method.called_as] = method.compiled(tree, method.owner or protocol)
    return type(protocol.__name__, (_Rewritten, protocol), methods) if methods else protocol


class _Lookups(ast.NodeTransformer):
    """Rewrites a method's loops over some set variables."""

    def __init__(self, sets: frozenset[str], methods: Mapping[str, ast.FunctionDef]) -> None:
        self.sets, self.methods, self.count = sets, methods, 0

    def visit_Call(self, node: ast.Call) -> ast.AST:
        """Rewrite `any(...)` and `all(...)` to skip members that cannot change the result.

        The first comparisons of the test say which members these are.
        """
        self.generic_visit(node)
        match node:
            case ast.Call(
                func=ast.Name(id="any" | "all" as name),
                args=[ast.GeneratorExp(elt=test, generators=[*_, loop])],
            ) if not loop.ifs:
                self._narrow(loop, test, name == "any")
        return node

    def visit_comprehension(self, loop: ast.comprehension) -> ast.AST:
        """Rewrite a filter: skip members that fail its first comparisons."""
        self.generic_visit(loop)
        if loop.ifs:
            self._narrow(loop, loop.ifs[0], True)
        return loop

    def _narrow(self, loop: ast.comprehension, test: ast.expr, wanted: bool) -> None:
        match loop:
            case ast.comprehension(
                target=ast.Name(id=member),
                iter=ast.Attribute(value=ast.Name(id="self"), attr=variable),
            ) if variable in self.sets:
                fields = dict(
                    pair
                    for pair in takewhile(bool, self._compared(test, wanted, member, str))
                    if pair
                )
                if fields:
                    self.count += 1
                    values = ", ".join(fields.values())
                    loop.iter = ast.parse(
                        f"self.{variable}.where({tuple(fields)}, ({values}))", mode="eval"
                    ).body

    def _compared(
        self, test: ast.expr, wanted: bool, member: str, name: Callable[[str], str | None]
    ) -> Iterator[tuple[str, str] | None]:
        """The parts of a test, in order.

        A comparison gives a field, and the name of the value that it must have. Any other part
        gives None.

        Args:
            test: The test, or a part of it.
            wanted: The truth value of the test for which a member matters.
            member: The member's name.
            name: Translates a name in the test into the name at the loop; None for an unknown name.
        """
        match test:
            case ast.BoolOp(op=op, values=parts) if isinstance(op, ast.And) is wanted:
                for part in parts:
                    yield from self._compared(part, wanted, member, name)
            case ast.Call(
                func=ast.Attribute(value=ast.Name(id="self"), attr=helper),
                args=arguments,
                keywords=[],
            ):
                method = self.methods[helper]
                given = {
                    p.arg: name(a.id)
                    for p, a in zip(method.args.args[1:], arguments, strict=True)
                    if isinstance(a, ast.Name)
                }
                match method.body:
                    case [ast.Expr(), ast.Return(value=ast.expr() as body)]:
                        yield from self._compared(body, wanted, member, given.get)
                    case _:
                        yield None
            case ast.Compare(
                left=ast.Attribute(value=ast.Name(id=record), attr=field),
                ops=[ast.Eq() | ast.NotEq() as op],
                comparators=[ast.Name(id=value)],
            ):
                other = name(value)
                fixed = (
                    isinstance(op, ast.Eq) is wanted
                    and name(record) == member
                    and other is not None
                    and other != member
                )
                yield (field, other) if fixed and other else None
            case _:
                yield None
