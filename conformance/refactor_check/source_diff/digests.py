"""Reduces a file to a syntax tree without comments, layout, types and local names.

`changes.py` says what a reader would call changed. This says what can possibly behave differently.
"""

import ast
import symtable

_PLAIN_DECORATORS = {"property", "staticmethod", "classmethod"}
_READ_LOCALS = {"locals", "vars", "dir", "eval", "exec"}


def functions_in(owner: ast.Module | ast.ClassDef, prefix: str) -> dict[ast.FunctionDef, str]:
    """The functions and methods of a module, each with its name after a prefix."""
    found = {}
    for node in owner.body:
        if isinstance(node, ast.FunctionDef):
            found[node] = f"{prefix}{node.name}"
        elif isinstance(node, ast.ClassDef):
            found |= functions_in(node, f"{prefix}{node.name}.")
    return found


def _is_wrapped(function: ast.FunctionDef) -> bool:
    return not {*map(ast.unparse, function.decorator_list)} <= _PLAIN_DECORATORS


def plain_tree(source: bytes) -> ast.Module:
    """A syntax tree without docstrings and types of functions. Local variables are numbered."""
    tree = ast.parse(source)
    for node in ast.walk(tree):
        # A decorator may read types, as `singledispatch` and the actions of a spec do.
        if isinstance(node, ast.FunctionDef) and not _is_wrapped(node):
            node.returns = None
            for argument in ast.iter_child_nodes(node.args):
                if isinstance(argument, ast.arg):
                    argument.annotation = None
        if isinstance(body := getattr(node, "body", None), list):
            body[:] = [inner for inner in body if not _is_text(inner)] or [ast.Pass()]
    for function in functions_in(tree, ""):
        _number_locals(function)
    return tree


def _is_text(node: ast.stmt) -> bool:
    return isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)


def _number_locals(function: ast.FunctionDef) -> None:
    nodes = list(ast.walk(function))
    uses = [node for node in nodes if isinstance(node, ast.Name)]
    stored = dict.fromkeys(use.id for use in uses if isinstance(use.ctx, ast.Store))
    if not stored or any(use.id in _READ_LOCALS or use.id.startswith("_local") for use in uses):
        return
    # A name stays if anything but a plain assignment gives it a meaning, in any scope.
    kept = {getattr(node, field, None) for node in nodes for field in ("name", "rest")}
    scopes = [symtable.symtable(ast.unparse(function), "function", "exec")]
    for scope in scopes:
        scopes += scope.get_children()
        for symbol in scope.get_symbols():
            is_given = symbol.is_parameter() or symbol.is_imported() or symbol.is_nonlocal()
            if is_given or symbol.is_global() or not isinstance(scope, symtable.Function):
                kept.add(symbol.get_name())
    free = [name for name in stored if name not in kept and not name.startswith("__")]
    for use in uses:
        if use.id in free:
            use.id = f"_local{free.index(use.id)}"
