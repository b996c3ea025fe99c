"""Finds the tests that use only public names of the package, without importing them.

A test uses the names in its text, its fixtures, and whatever those use in turn, also in other
files of the tests. A name is public if the record of the manual has it.
"""

import ast
import re
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from tests.released.manual import public_names

_ALWAYS_PUBLIC = re.compile(r"ionian\.(cli\.main:run|impl\.\w+\.messages:[A-Z]\w+)")
"""Tests run commands through `run`, and messages are part of the formats."""
_FUNCTIONS = ast.FunctionDef | ast.AsyncFunctionDef


@dataclass(frozen=True)
class _Import:
    module: str
    name: str
    """Empty for `import module`."""


@dataclass(frozen=True)
class _Definition:
    file: Path
    name: str


def public_tests(file, folder):
    """The names of the tests in a file of the checkout in `folder`."""
    tests = [name for name in _definitions(file) if name.startswith(("test_", "Test"))]
    return [test for test in tests if _is_public_test(_Definition(file, test), folder)]


def _is_public_test(test, folder):
    seen = {test}
    waiting = [test]
    while waiting:
        match waiting.pop():
            case _Import(module, name) if module.partition(".")[0] == "ionian":
                if not is_public(module, name):
                    return False
                continue
            case _Import() as helper:
                used = _imported_definitions(helper, folder)
            case definition:
                used = _used_by(definition)
        waiting += used - seen
        seen |= used
    return True


def is_public(module, name):
    """Whether the manual shows this name in this module, or shows a module of this name."""
    if _ALWAYS_PUBLIC.fullmatch(f"{module}:{name}"):
        return True
    shown = public_names()
    return f"{module}.{name}".strip(".") in shown or name in shown.get(module, ())


def _imported_definitions(imported, folder):
    """What an import takes from a file of the checkout. Nothing if it is of a library."""
    place = folder.joinpath(*imported.module.split("."))
    whole = place / f"{imported.name}.py" if imported.name else place.with_suffix(".py")
    if whole.is_file():
        return {_Definition(whole, name) for name in _definitions(whole)}
    file = place.with_suffix(".py")
    return {_Definition(file, imported.name)} if file.is_file() else set()


@cache
def _used_by(definition):
    used = set()
    for statement in _definitions(definition.file).get(definition.name, ()):
        if isinstance(statement, ast.Import | ast.ImportFrom):
            used.add(_imports(statement)[definition.name])
            continue
        for node in ast.walk(statement):
            match node:
                case ast.Name(name) | ast.arg(name):
                    used.add(_Definition(definition.file, name))
                case ast.Import() | ast.ImportFrom():
                    used |= set(_imports(node).values())
                case ast.Call(ast.Attribute(attr="setattr"), [ast.Constant(str(target)), *_]):
                    module, _, name = target.rpartition(".")
                    used.add(_Import(module, name))
    return used


def _imports(statement):
    """What each name means after an import."""
    if isinstance(statement, ast.ImportFrom):
        module = statement.module or ""
        return {each.asname or each.name: _Import(module, each.name) for each in statement.names}
    return {
        each.asname or each.name.partition(".")[0]: _Import(each.name, "")
        for each in statement.names
    }


@cache
def _definitions(file):
    """The statements at the top level of a file that define each name."""
    found = {}
    for statement in ast.parse(file.read_bytes()).body:
        if isinstance(statement, _FUNCTIONS | ast.ClassDef):
            names = [statement.name]
        elif isinstance(statement, ast.Import | ast.ImportFrom):
            names = _imports(statement)
        else:
            nodes = (node for node in ast.walk(statement) if isinstance(node, ast.Name))
            names = [node.id for node in nodes if isinstance(node.ctx, ast.Store)]
        for name in names:
            found.setdefault(name, []).append(statement)
    return found
