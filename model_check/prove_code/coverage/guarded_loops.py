"""Finds the guards that only skip a loop over an empty container.

    if rules:
        for rule in rules:
            ...

If `rules` is always empty, no path gets past the guard. Without the guard, paths would reach the
`for`, and do just as little. So the `for` need not be reached here. Its body still must be.
"""

import ast
from collections.abc import Iterator, Sequence

from ionian.model_check.prove_code.code.blocks import Definition, Mark
from ionian.model_check.prove_code.coverage.names import Names, within


def guarded_loops(function: Definition, names: Names) -> Iterator[ast.stmt]:
    """The statements that do nothing where the guard above them skips them."""
    for node in within(function):
        match node:
            case ast.If(tested, body) if _is_a_loop_over(tested, _statements(body), names):
                yield from _statements(body)
            case ast.FunctionDef(body=body):
                match _statements(body)[-2:]:
                    case [ast.If(ast.UnaryOp(ast.Not(), tested), leaves, []), last] if (
                        [*map(ast.unparse, _statements(leaves))] == ["return"]
                    ) and _is_a_loop_over(tested, [last], names):
                        yield last


def _statements(body: Sequence[ast.stmt]) -> list[ast.stmt]:
    """Without marks and docstrings."""
    strings = [s for s in body if isinstance(s, ast.Expr) and isinstance(s.value, ast.Constant)]
    return [each for each in body if not isinstance(each, Mark) and each not in strings]


def _is_a_loop_over(tested: ast.expr, body: list[ast.stmt], names: Names) -> bool:
    """Whether a body is one such loop, or one call of a function that is nothing else."""
    if not _is_a_path(tested):
        return False
    text = ast.unparse(tested)
    match body:
        case [ast.For(iter=source, orelse=[])]:
            views = [f"{text}.{view}()" for view in ("keys", "values", "items")]
            return ast.unparse(source) in (text, *views)
        case [ast.Expr(ast.Call(called, given, []))] if all(map(_is_a_path, (called, *given))):
            functions = names.definitions_of(called)
            if not functions or names.may_be_an_alias(called):
                return False
            return all(_only_loops_over(text, given, each, names) for each in functions)
    return False


def _only_loops_over(text: str, given: list[ast.expr], function: Definition, names: Names) -> bool:
    if not isinstance(function, ast.FunctionDef) or function.decorator_list:
        return False
    parameters = [*function.args.posonlyargs, *function.args.args][names.is_a_method(function) :]
    body = _statements(function.body)
    if len(parameters) != len(given) or [*map(type, body)] != [ast.For]:
        return False
    return any(
        ast.unparse(argument) == text and _is_a_loop_over(ast.Name(parameter.arg), body, names)
        for parameter, argument in zip(parameters, given, strict=True)
    )


def _is_a_path(node: ast.expr) -> bool:
    """Whether an expression is a name, with or without dots."""
    return _is_a_path(node.value) if isinstance(node, ast.Attribute) else isinstance(node, ast.Name)
