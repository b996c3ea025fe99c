"""Finds the annotation behind a type alias, or within quotes.

The parser reads the text of an alias, and not its value: under CPython, `Quorum[Node]` and
`Set[Node]` are the same object.
"""

import ast
import typing
from types import FunctionType
from typing import TypeAliasType

from ionian.language.rewriting.desugaring import stored_names
from ionian.language.rewriting.origins import ORIGINS, copy_tree, origin_of
from ionian.language.source import Source, count, module_tree, top_level


def unaliased(source: Source, node: ast.expr) -> ast.expr:
    """An annotation whose outermost part is no alias, and no string that holds an annotation."""
    while (meant := _meaning(source, node)) is not None:
        node = meant
    return node


def _meaning(source: Source, node: ast.expr) -> ast.expr | None:
    match node:
        case ast.Constant(str(text)):
            return _quoted(node, text)
        case ast.Subscript(head, given) if isinstance(source.value_of(head), TypeAliasType):
            return _defined(source, head, given.elts if isinstance(given, ast.Tuple) else [given])
        case ast.Name() | ast.Attribute() if isinstance(source.value_of(node), TypeAliasType):
            return _defined(source, node, [])
        case ast.Name() if typing.get_args(source.value_of(node)):
            return _assigned(source, node)
    return None


def _quoted(node: ast.expr, text: str) -> ast.expr | None:
    """The expression in a quoted annotation. All its nodes get the location of the string."""
    try:
        tree = ast.parse(text, mode="eval").body
    except SyntaxError:
        return None
    for part in ast.walk(tree):
        if isinstance(part, ast.expr):
            ast.copy_location(part, node)
            ORIGINS[part] = origin_of(node)
    return tree


def _assigned(source: Source, name: ast.Name) -> ast.expr | None:
    """The right side of `Stamp = tuple[Term, Index]`, in the file that uses the name."""
    home = source.home_of(name)
    assigned = [
        line.value
        for line in top_level(module_tree(home.file))
        if isinstance(line, ast.Assign | ast.AnnAssign) and stored_names(line) == [name.id]
    ]
    match assigned:
        case [ast.Subscript() | ast.BinOp() as written]:
            return _brought_to(source, name, written, home, source.value_of(name))
    return None


def _defined(source: Source, name: ast.expr, arguments: list[ast.expr]) -> ast.expr:
    """The right side of a `type` statement, with arguments in place of its parameters."""
    alias = source.value_of(name)
    assert isinstance(alias, TypeAliasType)
    home, statement = _statement_of(source, name, alias)
    parameters = [each for each in statement.type_params if isinstance(each, ast.TypeVar)]
    if len(parameters) < len(statement.type_params):
        source.refuse(name, "has a parameter with `*`", "write an alias for each number of types")
    given = {each.name: value for each, value in zip(parameters, arguments, strict=False)}
    for parameter in parameters[len(given) :]:
        if parameter.default_value:
            default = _brought_to(source, name, parameter.default_value, home, alias)
            given[parameter.name] = _Arguments(given).visit(default)
    if len(given) < len(parameters) or len(arguments) > len(parameters):
        problem = f"takes {count(len(parameters), 'type')}, got {len(arguments)}"
        form = f"[{', '.join(each.name for each in parameters)}]" if parameters else ""
        source.refuse(name, problem, f"write {ast.unparse(name)}{form}")
    meant: ast.expr = _Arguments(given).visit(
        _brought_to(source, name, statement.value, home, alias)
    )
    return meant


def _statement_of(
    source: Source, name: ast.expr, alias: TypeAliasType
) -> tuple[Source, ast.TypeAlias]:
    """The module that defines an alias, and its `type` statement."""
    evaluate = alias.evaluate_value
    if isinstance(evaluate, FunctionType):
        code = evaluate.__code__
        for line in top_level(module_tree(code.co_filename)):
            match line:
                case ast.TypeAlias(ast.Name(alias.__name__), lineno=code.co_firstlineno):
                    return Source(code.co_filename, evaluate.__globals__), line
    instead = "define it with a `type` statement, outside all classes and functions"
    source.refuse(name, "is a type alias that is not at the top level of a file", instead)


def _brought_to(
    source: Source, use: ast.expr, written: ast.expr, home: Source, alias: object
) -> ast.expr:
    """A copy of an alias's text. From another file, it keeps its names, but errors are at `use`."""
    around = origin_of(use).aliases
    if any(alias is other for other in around):
        source.refuse(use, "contains itself", "use an element of a sort to refer to another value")
    tree = copy_tree(written)
    is_foreign = home.names is not source.names
    for part in ast.walk(tree):
        if isinstance(part, ast.expr):
            names = home.names if is_foreign else None
            ORIGINS[part] = origin_of(part)._replace(home=names, aliases=(*around, alias))
            if is_foreign:
                ast.copy_location(part, use)
    return tree


class _Arguments(ast.NodeTransformer):
    def __init__(self, given: dict[str, ast.expr]) -> None:
        self._given = given

    def visit_Name(self, node: ast.Name) -> ast.expr:
        return self._given.get(node.id, node)

    def visit_Constant(self, node: ast.Constant) -> typing.Any:
        quoted = _quoted(node, node.value) if isinstance(node.value, str) else None
        return node if quoted is None else self.visit(quoted)
