"""Finds the names that code binds and reads, with those of patterns and inner functions."""

import ast

from ionian.language.rewriting.desugaring import free_names
from ionian.language.rewriting.origins import copy_tree
from ionian.language.rewriting.templates import names_in


def captured_names(node: ast.AST) -> set[str]:
    """The names that the patterns within a node capture."""
    captures = (part for part in ast.walk(node) if isinstance(part, ast.MatchAs | ast.MatchStar))
    return {part.name for part in captures if part.name}


def bound_in(node: ast.AST) -> set[str]:
    """The names that a node binds in any way, also in its comprehensions and inner functions."""
    found = captured_names(node)
    for part in ast.walk(node):
        match part:
            case ast.Name(name, ast.Store()) | ast.arg(name):
                found.add(name)
    return found


class _Outline(ast.NodeTransformer):
    """Gives syntax a form for `free_names`, which knows neither patterns nor parameters."""

    def visit_Lambda(self, node: ast.Lambda) -> ast.expr:
        return self._reading(node, [self.visit(node.body)])

    def visit_FunctionDef(self, node: ast.FunctionDef) -> ast.stmt:
        return ast.Expr(self._reading(node, list(map(self.visit, node.body))))

    def visit_match_case(self, node: ast.match_case) -> ast.AST:
        self.generic_visit(node)
        read = free_names([*filter(None, [node.guard]), *node.body]) - captured_names(node.pattern)
        return ast.match_case(node.pattern, _names(read), [])

    @staticmethod
    def _reading(function: ast.Lambda | ast.FunctionDef, body: list[ast.AST]) -> ast.expr:
        own = {part.arg for part in ast.walk(function.args) if isinstance(part, ast.arg)}
        return _names((free_names(body) - own) | names_in(function.args))


def _names(names: set[str]) -> ast.expr:
    return ast.Tuple([ast.Name(name, ast.Load()) for name in names], ast.Load())


def read_in(lines: list[ast.stmt]) -> set[str]:
    """The names that some statements may read before they set them."""
    return free_names([_Outline().visit(copy_tree(line)) for line in lines])
