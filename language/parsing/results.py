"""Splits the results that are not one value: pairs of conditions, and abstract states.

Each part of an inherited result becomes `super().name(...)[0]` or `super().name().variable`, for
which `parsing/statements/inherited.py` parses that part of the inherited method.
"""

import ast
from collections.abc import Iterable

from ionian.language import ir
from ionian.language.introspection.functions import Definition, name_after_super
from ionian.language.rewriting.origins import copy_tree
from ionian.language.rewriting.templates import names_in
from ionian.language.source import without_docstring
from ionian.language.types import Type

PAIRS = ("leads_to", "liveness")


def side_of(method: Definition, side: int) -> list[ast.stmt]:
    """The body of a `@leads_to`, changed to return only one of its two conditions."""
    body = _written_out(method)
    for node in (node for statement in body for node in ast.walk(statement)):
        match node:
            case ast.Return(value=ast.Tuple(elts=[_, _] as pair)):
                node.value = pair[side]
            case ast.Return(value=ast.Call() as call) if name_after_super(call):
                node.value = _item(call, side)
            case ast.Return():
                problem = f"`{method.tree.name}` does not return two conditions"
                instead = "write `return p, q`: whenever p is true, q is true then or later"
                method.source.error(node, problem, instead)
    return body


def mapped_by(method: Definition, wanted: Iterable[str]) -> tuple[ast.Call, dict[str, ast.expr]]:
    """The call that a `@refines` method returns, and the value that it gives to each variable."""
    target = method.mark.argument if method.mark else None
    statement, *more = without_docstring(_written_out(method)) or method.tree.body
    call = statement.value if isinstance(statement, ast.Return) and not more else None
    if isinstance(call, ast.Call) and not call.args:
        if name_after_super(call):
            parts = (ast.Attribute(call, name, ast.Load()) for name in wanted)
            return call, {part.attr: ast.copy_location(part, call) for part in parts}
        if method.source.value_of(call.func) == getattr(target, "state_of", None):
            return call, {k.arg: k.value for k in call.keywords if k.arg}
    abstract = getattr(target, "__name__", "")
    problem = f"a refinement mapping is one line that returns a state of {abstract}"
    instead = f"write `return {abstract}.state_of(x=...)`, with every variable of {abstract}"
    method.source.error(statement, problem, instead)


def variable_of(method: Definition, name: str, asked: ir.Place) -> tuple[ast.expr, Type]:
    """The value that an inherited `@refines` method gives to one variable, and its type."""
    target: ir.ProtocolIR = vars(method.mark and method.mark.argument)["ir"]
    _, given = mapped_by(method, (variable.name for variable in target.variables))
    if name not in given:
        raise asked.error(f"{target.name} has no variable `{name}`; name one of {', '.join(given)}")
    return given[name], target.variable(name).type


def _item(call: ast.Call, side: int) -> ast.expr:
    position = ast.copy_location(ast.Constant(side), call)
    return ast.copy_location(ast.Subscript(call, position, ast.Load()), call)


def _written_out(method: Definition) -> list[ast.stmt]:
    tree = copy_tree(method.tree)
    _Unpacking(tree).visit(tree)
    return tree.body


class _Unpacking(ast.NodeTransformer):
    """Removes `start, goal = super().name()` and `whole = super().name()` from a method."""

    def __init__(self, tree: ast.FunctionDef) -> None:
        names = (node for node in ast.walk(tree) if isinstance(node, ast.Name))
        bound = [name.id for name in names if isinstance(name.ctx, ast.Store)]
        bound += [parameter.arg for parameter in tree.args.args]
        self.reused = {name for name in bound if bound.count(name) > 1}
        self.tree, self.outermost = tree, list(tree.body)
        self.wholes: dict[str, ast.Call] = {}

    def visit_Assign(self, node: ast.Assign) -> list[ast.stmt]:
        self.generic_visit(node)
        call = node.value
        if not (isinstance(call, ast.Call) and name_after_super(call)):
            return [node]
        match node.targets:
            case [ast.Tuple(elts=[_, _] as names)]:
                parts = (ast.Assign([name], _item(call, i)) for i, name in enumerate(names))
                return [ast.copy_location(part, node) for part in parts]
            case [ast.Name(id=name)] if name_after_super(call) == self.tree.name:
                # The call moves to the uses of the name, so the names in it must mean the same
                # there.
                if node in self.outermost and self.reused.isdisjoint(names_in(node)):
                    self.wholes[name] = call
                    return []
        return [node]

    def visit_Name(self, node: ast.Name) -> ast.expr:
        return self.wholes.get(node.id, node)
