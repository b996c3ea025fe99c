"""Makes CPython convert plain values at the places where the parser has converted their types.

A spec may write `self.term = 0` or `self.votes = {n}`. But a state needs `Term(0)`, which knows
where its sort ends, and a set that can be hashed. Only the parser knows the types, so it notes each
such place, and the function is compiled again with a conversion around it. A conversion keeps the
content of its value, and every line keeps its number. A function that needs none is not touched.
"""

import ast
import inspect
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from types import CodeType, FunctionType
from typing import Any, NamedTuple

from ionian.language.errors import SpecError
from ionian.language.rewriting.origins import copy_node, copy_tree, origin_of


class Site(NamedTuple):
    """A syntax node, in a form that is the same for all copies of its tree."""

    kind: type[ast.AST]
    start: tuple[int, int]
    end: tuple[int, int]
    local: str = ""
    """Of an `if`: the local name that is converted after it."""
    made: tuple[object, ...] = ()
    """See `origins.py`."""

    @classmethod
    def of(cls, node: ast.expr | ast.stmt, local: str = "") -> Site:
        """The site of a node. One that the parser has made may have no place."""
        start = getattr(node, "lineno", 0), getattr(node, "col_offset", 0)
        end = node.end_lineno or 0, node.end_col_offset or 0
        return cls(type(node), start, end, local, origin_of(node).made)


class Conversion(NamedTuple):
    """A function of one value, and its name among the globals of a spec's module."""

    name: str
    function: Callable[[Any], Any]


type Edits = Mapping[Site, Conversion | ast.stmt | ast.expr]
"""For an expression, its conversion. For a statement, the assignment that it means."""
REPLACED = "="
"""As `Site.local` of an expression: the edit is the simpler expression that it means."""
READ, PICK = "__read__", "__pick__"
"""As `Site.local`: `best.value` becomes `conversion(lambda __pick__: __pick__(best).value)`."""


@dataclass(frozen=True)
class _Compiled:
    written: CodeType
    running: CodeType
    edits: Edits


def _compiled(function: FunctionType) -> _Compiled:
    known: _Compiled | None = vars(function).get("__converted__")
    if known and known.running is function.__code__:
        return known
    return _Compiled(function.__code__, function.__code__, {})


def written_code(function: FunctionType) -> CodeType:
    """The code of a function as Python has compiled it from its file."""
    return _compiled(function).written


def forget_outdated_edits(function: FunctionType, names: Mapping[str, object]) -> None:
    """Restore a function's own code, if a global name has changed since it was last read.

    After a `def list(...)` below the class, `list(x)` no longer means what its edit says.
    """
    earlier: dict[str, object] = vars(function).setdefault("__read_with__", {})
    if any(earlier.get(name, value) is not value for name, value in names.items()):
        function.__code__ = written_code(function)
    earlier.update(names)


def install(function: FunctionType, tree: ast.FunctionDef, edits: Edits) -> None:
    """Make a function run with some edits, beside those that it has for other classes."""
    known = _compiled(function)
    if known.written.co_flags & inspect.CO_GENERATOR:
        return  # the cross-check refuses its `yield`, which an edit may remove
    for site, edit in edits.items():
        _refuse_two_meanings(known, site, edit)
        if isinstance(edit, Conversion):
            function.__globals__[edit.name] = edit.function
    if edits.keys() <= known.edits.keys() and known.running is not known.written:
        return
    edits = {**known.edits, **edits}
    function.__code__ = _code_of(converted(copy_node(tree), edits), known.written)
    vars(function)["__converted__"] = _Compiled(known.written, function.__code__, edits)


def _refuse_two_meanings(known: _Compiled, site: Site, wanted: Conversion | ast.AST) -> None:
    both = known.edits.get(site, wanted), wanted
    if len({edit.name if isinstance(edit, Conversion) else ast.dump(edit) for edit in both}) > 1:
        found = f"two specs share `{known.written.co_name}`, with different types or defaults here"
        line, column = site.start
        message = f"{found}; give each spec its own copy of the method"
        raise SpecError(message, known.written.co_filename, line, column + 1)


def _code_of(tree: ast.FunctionDef, written: CodeType) -> CodeType:
    # `super()` needs `__class__` around the method. The method's name must hide no global one.
    whole = ast.parse(f"def make({', '.join(written.co_freevars)}): pass")
    assert isinstance(whole.body[0], ast.FunctionDef)
    tree.name, whole.body[0].body = "__method__", [tree]
    code = compile(ast.fix_missing_locations(whole), written.co_filename, "exec")
    for name in ("make", tree.name):
        code = next(c for c in code.co_consts if isinstance(c, CodeType) and c.co_name == name)
    return code.replace(co_name=written.co_name, co_qualname=written.co_qualname)


def converted[N: ast.AST](node: N, edits: Edits) -> N:
    """A part of a function with the edits that apply to it. The given tree does not change."""
    if not edits:
        return node
    found: N = _Editor(edits).visit(copy_tree(node))
    if isinstance(found, ast.FunctionDef) and found.args.args:
        # An edit may have moved a plain `super()` into a comprehension, where it would fail.
        for part in ast.walk(found):
            match part:
                case ast.Call(ast.Name("super"), []):
                    names = "__class__", found.args.args[0].arg
                    part.args = [ast.Name(name, ast.Load()) for name in names]
    return ast.fix_missing_locations(found)


class _Editor(ast.NodeTransformer):
    def __init__(self, edits: Edits) -> None:
        self.edits = edits

    def visit(self, node: ast.AST) -> Any:
        if not isinstance(node, ast.expr | ast.stmt):
            return self.generic_visit(node)
        edit = self.edits.get(Site.of(node))
        if isinstance(edit, ast.stmt):
            return self.generic_visit(copy_tree(edit))
        pick, read = (self.edits.get(Site.of(node, kind)) for kind in (PICK, READ))
        if isinstance(simpler := self.edits.get(Site.of(node, REPLACED)), ast.expr):
            node = self.visit(copy_tree(simpler))
        else:
            node = self.generic_visit(node)
        if isinstance(node, ast.If):
            return [node, *self._after(node)]
        is_target = isinstance(getattr(node, "ctx", None), ast.Store)
        if is_target or not isinstance(node, ast.expr):
            return node
        if isinstance(pick, Conversion):
            node = _call(pick, node)
        if isinstance(read, Conversion):
            parameters = ast.arguments([], [ast.arg(PICK)], None, [], [], None, [])
            node = _call(read, ast.copy_location(ast.Lambda(parameters, node), node))
        return _call(edit, node) if isinstance(edit, Conversion) else node

    def _after(self, node: ast.If) -> list[ast.stmt]:
        """Converts the names to which the branches give values of different types."""
        found: list[ast.stmt] = []
        for site, edit in self.edits.items():
            if site == Site.of(node, site.local) and isinstance(edit, Conversion):
                value = _call(edit, ast.copy_location(ast.Name(site.local, ast.Load()), node))
                assignment = ast.Assign([ast.Name(site.local, ast.Store())], value)
                found.append(ast.copy_location(assignment, node))
        return found


def _call(conversion: Conversion, value: ast.expr) -> ast.expr:
    return ast.copy_location(ast.Call(ast.Name(conversion.name, ast.Load()), [value], []), value)
