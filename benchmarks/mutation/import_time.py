"""Repeats the assignments in which a core calls its own functions while it is imported.

A mutant is injected into a loaded function. A table that the import has computed with the
unchanged function would hide it.
"""

import ast
import sys
from functools import cache
from types import CodeType, FunctionType, ModuleType


def repeat_assignments(package: str) -> None:
    """Compute such values of a package again, in the order in which its modules were imported."""
    for name, module in list(sys.modules.items()):
        if name.startswith(f"{package}."):
            exec(_assignments(module, package), vars(module))


@cache
def _assignments(module: ModuleType, package: str) -> CodeType:
    def calls_the_core(node: ast.AST) -> bool:
        if not isinstance(node, ast.Call) or not isinstance(node.func, ast.Name):
            return False
        called = vars(module).get(node.func.id)
        return type(called) is FunctionType and called.__module__.startswith(f"{package}.")

    file = str(module.__file__)
    with open(file, encoding="utf-8") as source:
        body = ast.parse(source.read()).body
    chosen: list[ast.stmt] = [
        line
        for line in body
        if isinstance(line, ast.Assign | ast.AnnAssign) and any(map(calls_the_core, ast.walk(line)))
    ]
    return compile(ast.Module(chosen, []), file, "exec")
