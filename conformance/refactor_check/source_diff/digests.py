"""Digests of a version's functions, which ignore comments, layout, types and local names.

`changes.py` says what a reader would call changed. These say what can possibly behave differently.
"""

from __future__ import annotations

import ast
import hashlib
import re
import symtable
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import cache, cached_property

from ionian.conformance.refactor_check.source_diff.statements import Version, module_of

_PLAIN_DECORATORS = {"property", "staticmethod", "classmethod"}
_READ_LOCALS = {"locals", "vars", "dir", "eval", "exec"}
_LOOK_UP_NAMES = {"getattr", "hasattr", "globals", *_READ_LOCALS}


@dataclass(frozen=True)
class Part:
    """A function, or a name that a module imports."""

    digest: str
    words: frozenset[str] = frozenset()
    is_import: bool = False


@dataclass(frozen=True)
class Digests:
    """One version of an implementation."""

    outline: Part
    """All but the parts: classes, constants, and what a function keeps between its calls."""
    parts: dict[str, Part]
    """By names such as `impl/raft/log.py:Log.term`."""

    @cached_property
    def whole(self) -> str:
        """Equal for versions with the same syntax trees."""
        parts = sorted((name, part.digest) for name, part in self.parts.items())
        return digest_of((self.outline.digest, parts))

    def affected(self, other: Digests, is_read: Callable[[str], bool]) -> set[str] | None:
        """A run that enters none of these functions is the same with the other version.

        None if any run may differ. `is_read` says whether code outside both uses a name.
        """
        both = self.parts | other.parts
        lone = self.parts.keys() ^ other.parts.keys()
        found = {n for n in both if n in lone or self.parts[n].digest != other.parts[n].digest}
        # A name that comes or goes may hide another one, or override it.
        names = {_last(name) for name in found if name in lone or both[name].is_import}
        if self.outline.digest != other.outline.digest or names & self.outline.words:
            return None
        if any(is_read(_last(name)) for name in lone if not both[name].is_import):
            return None
        names |= _LOOK_UP_NAMES if names else set()
        return found | {name for name, part in self.parts.items() if part.words & names}


def digest_of(value: object) -> str:
    """The digest of a value whose `repr` is complete."""
    return hashlib.sha256(repr(value).encode()).hexdigest()[:32]


def _last(name: str) -> str:
    return re.split("[:.]", name)[-1]


def functions_in(owner: ast.Module | ast.ClassDef, prefix: str) -> dict[ast.FunctionDef, str]:
    """The functions and methods of a module, each with its name after a prefix."""
    found = {}
    for node in owner.body:
        if isinstance(node, ast.FunctionDef):
            found[node] = f"{prefix}{node.name}"
        elif isinstance(node, ast.ClassDef):
            found |= functions_in(node, f"{prefix}{node.name}.")
    return found


def digests_of(version: Version) -> Digests:
    """Read a version."""
    parts: dict[str, Part] = {}
    outline = []
    modules = frozenset(map(module_of, version.trees))
    for file in sorted(version.trees):
        rest, own = _read(file, version.files[file], modules)
        outline += [digest_of(file), rest]
        parts |= own
    return Digests(_part("\n".join(outline)), parts)


@cache
def _read(file: str, source: bytes, modules: frozenset[str]) -> tuple[str, dict[str, Part]]:
    """The outline of a file, and its parts. Two versions share most files."""
    tree = plain_tree(source)
    # If a name is bound twice, the order matters, and only the outline shows the order.
    bindings = Counter(_bound_in(tree, f"{file}:"))
    parts: dict[str, Part] = {}
    taken: set[ast.stmt] = set()
    for function, name in functions_in(tree, f"{file}:").items():
        if bindings[name] > 1 or bindings[f"{file}:*"] or _outlasts_its_call(function):
            continue
        parts[name] = _part(ast.unparse(function))
        function.body = [ast.Pass()]
        if not _head_matters(function):
            taken.add(function)
    for node in [] if file.endswith("__init__.py") or bindings[f"{file}:*"] else tree.body:
        imports = {f"{file}:{name}": origin for name, origin in _imports(node, modules)}
        if imports and all(bindings[name] == 1 for name in imports):
            parts |= {name: Part(origin, is_import=True) for name, origin in imports.items()}
            taken.add(node)
    for owner in ast.walk(tree):
        if isinstance(owner, ast.Module | ast.ClassDef):
            owner.body = [node for node in owner.body if node not in taken]
    return ast.unparse(tree), parts


def _bound_in(owner: ast.AST, prefix: str) -> Iterator[str]:
    """Each binding of a name outside the functions."""
    for node in ast.iter_child_nodes(owner):
        match node:
            case ast.FunctionDef(name=name) | ast.Name(id=name, ctx=ast.Store() | ast.Del()):
                yield prefix + name
            case ast.alias():
                yield prefix + (node.asname or node.name)
            case ast.ClassDef():
                yield prefix + node.name
                yield from _bound_in(node, f"{prefix}{node.name}.")
            case _:
                yield from _bound_in(node, prefix)


def _part(text: str) -> Part:
    return Part(digest_of(text), frozenset(re.findall(r"\w+", text)))


def _outlasts_its_call(function: ast.FunctionDef) -> bool:
    """A closure, a cache or a global can act in an event that has not entered the function."""
    inner = [node for node in ast.walk(function) if node is not function]
    keys = [node.value for node in inner if isinstance(node, ast.keyword) and node.arg == "key"]
    return (
        any(isinstance(node, ast.FunctionDef | ast.ClassDef | ast.Global) for node in inner)
        or any(isinstance(node, ast.Lambda) and node not in keys for node in inner)
        or _is_wrapped(function)
    )


def _is_wrapped(function: ast.FunctionDef) -> bool:
    return not {*map(ast.unparse, function.decorator_list)} <= _PLAIN_DECORATORS


def _head_matters(function: ast.FunctionDef) -> bool:
    """Python calls `__eq__` implicitly, runs a property on access, and keeps a default."""
    defaults = [*function.args.defaults, *filter(None, function.args.kw_defaults)]
    is_special = function.name.startswith("__") or bool(function.decorator_list)
    return is_special or not all(isinstance(value, ast.Constant) for value in defaults)


def _imports(node: ast.stmt, modules: frozenset[str]) -> Iterator[tuple[str, str]]:
    """The names of a plain import, each with its source."""
    if not isinstance(node, ast.Import | ast.ImportFrom):
        return
    source = getattr(node, "module", "") or ""
    is_known = source in modules or not source.startswith(("ionian", "impl", "__future__"))
    if is_known and all(alias.name.isidentifier() and not alias.asname for alias in node.names):
        yield from ((alias.name, f"{getattr(node, 'level', 0)} {source}") for alias in node.names)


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
