"""Builds syntax trees from templates, in which capital letters are placeholders."""

import ast
import builtins

from ionian.language.rewriting.origins import ORIGINS, Origin, copy_tree, origin_of


def expression(at: ast.expr | ast.stmt, text: str, /, **parts: ast.expr) -> ast.expr:
    """An expression at the place of another node. The names that it binds hide none of a part."""
    tree = ast.parse(text, mode="eval").body
    taken = names_in(*parts.values())
    bound = names_in(*(n.target for n in ast.walk(tree) if isinstance(n, ast.comprehension)))
    for node in ast.walk(tree):
        if isinstance(node, ast.Name) and node.id in bound:
            while node.id in taken:
                node.id += "_"
        if isinstance(node, ast.Call) and ast.unparse(node.func) in vars(builtins):
            ORIGINS[node.func] = Origin(is_builtin=True)
    found: ast.expr = _Filler(parts).visit(moved(tree, at, text))
    return found


def moved[N: ast.AST](tree: N, at: ast.expr | ast.stmt, purpose: str) -> N:
    """A copy of a tree at another place. Each of its nodes can have a conversion of its own."""
    tree = copy_tree(tree)
    for number, node in enumerate(ast.walk(tree)):
        if isinstance(node, ast.expr | ast.stmt):
            ast.copy_location(node, at)
            ORIGINS[node] = origin_of(node)._replace(made=(*origin_of(at).made, purpose, number))
    return tree


def assignment(target: ast.expr, value: ast.expr) -> ast.Assign:
    """An assignment at the place of its target."""
    return ast.copy_location(ast.Assign([target], value), target)


def union_of(more: ast.expr, loops: list[ast.comprehension]) -> ast.expr:
    """The union of a set's values in all iterations of some loops."""
    if isinstance(more, ast.Set) and len(more.elts) == 1:
        return ast.copy_location(ast.SetComp(more.elts[0], loops), more)
    # The loops are a part only so that the new name differs from theirs.
    found = expression(more, "{each for each in S}", S=more, L=ast.SetComp(more, loops))
    assert isinstance(found, ast.SetComp)
    found.generators[:0] = loops
    return found


def rest_after(deleted: ast.Subscript) -> ast.expr | None:
    """What remains of a list after `del` of a slice at one of its ends. None for any other."""
    match deleted.slice:
        case ast.Slice(lower=None, upper=None, step=None):
            return expression(deleted, "S[:0]", S=deleted.value)
        case ast.Slice(lower=ast.expr() as lower, upper=None, step=None):
            return expression(deleted, "S[:N]", S=deleted.value, N=lower)
        case ast.Slice(lower=None, upper=ast.expr() as upper, step=None):
            return expression(deleted, "S[N:]", S=deleted.value, N=upper)
    return None


def names_in(*nodes: ast.AST) -> set[str]:
    """All names that some nodes read or set."""
    return {part.id for node in nodes for part in ast.walk(node) if isinstance(part, ast.Name)}


class _Filler(ast.NodeTransformer):
    def __init__(self, parts: dict[str, ast.expr]) -> None:
        self.parts = parts

    def visit_Name(self, node: ast.Name) -> ast.expr:
        return self.parts.get(node.id, node)
