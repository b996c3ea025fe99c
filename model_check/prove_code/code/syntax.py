"""Helpers for `rewriting.py`: they build `ast` nodes, and answer questions about scopes.

The rewriter replaces syntax by calls of hooks, and moves expressions into lambdas so that the
engine can run them several times. That move must not change what a name means. So it asks here
which names a statement assigns, which ones a closure reads, and whether an expression can move at
all.
"""

import ast
import itertools
from collections.abc import Iterable, Iterator
from typing import Any, cast

HOOKS = "<the hooks of the proof>"
"""A constant in the rewritten code. The module `hooks` takes its place after compiling."""
type Form = tuple[Form, ...] | None
"""How a target unpacks its value: the form of each part, or None if it takes the whole."""


def hook(name: str, *arguments: ast.expr | str | None) -> ast.expr:
    """A call of a function in `hooks.py`."""
    given = [a if isinstance(a, ast.expr) else ast.Constant(a) for a in arguments]
    return ast.Call(ast.Attribute(ast.Constant(HOOKS), name, ast.Load()), given, [])


def arguments(names: Iterable[str]) -> ast.arguments:
    """Positional parameters."""
    return ast.arguments([], [ast.arg(name) for name in names], None, [], [], None, [])


def later(body: ast.expr, *names: str) -> ast.expr:
    """`lambda names: body`, so that a hook decides when and how often the body runs."""
    return ast.Lambda(arguments(names), body)


def load(name: str) -> ast.expr:
    """`name`."""
    return ast.Name(name, ast.Load())


def assign(name: str, value: ast.expr) -> ast.stmt:
    """`name = value`."""
    return ast.Assign([ast.Name(name, ast.Store())], value)


def bind(name: str, value: ast.expr) -> ast.expr:
    """`name := value`."""
    return ast.NamedExpr(ast.Name(name, ast.Store()), value)


def has(kinds: type | tuple[type, ...], *nodes: ast.AST) -> bool:
    """Whether a node of these kinds occurs within some nodes."""
    return any(isinstance(inner, kinds) for node in nodes for inner in ast.walk(node))


def needs_its_frame(*nodes: ast.AST) -> bool:
    """Whether an expression would mean something else within a lambda."""
    names = {n.id for node in nodes for n in ast.walk(node) if isinstance(n, ast.Name)}
    return "super" in names or has((ast.NamedExpr, ast.Yield), *nodes)


def assigned(*nodes: ast.AST) -> list[str]:
    """The local names that statements may assign."""
    found: set[str] = set()
    for node in nodes:
        if isinstance(node, ast.Name) and not isinstance(node.ctx, ast.Load):
            found.add(node.id)
        elif (
            isinstance(node, ast.FunctionDef | ast.ExceptHandler | ast.MatchAs | ast.MatchStar)
            and node.name
        ):
            found.add(node.name)
        children = list(ast.iter_child_nodes(node))
        if isinstance(node, ast.FunctionDef | ast.Lambda):
            children = [node.args]  # only its defaults belong to this scope
        if isinstance(node, ast.comprehension):
            children.remove(node.target)
        found.update(assigned(*children))
    return sorted(found)


def declarations_in(nodes: Iterable[ast.AST]) -> Iterator[ast.AST]:
    """What acts in a scope without a hook: `global`, `nonlocal`, and annotations that run code."""
    for node in nodes:
        if isinstance(node, ast.Global | ast.Nonlocal):  # it holds even if no path reaches it
            yield node
        elif isinstance(node, ast.FunctionDef):
            types = [node.returns, *[getattr(n, "annotation", None) for n in ast.walk(node.args)]]
            yield from (each for each in types if each and has((ast.Call, ast.NamedExpr), each))
        elif not isinstance(node, ast.expr):
            yield from declarations_in(ast.iter_child_nodes(node))


def yields(nodes: Iterable[ast.AST]) -> bool:
    """Whether these nodes make their function a generator."""
    return any(
        isinstance(node, ast.Yield | ast.YieldFrom) or yields(ast.iter_child_nodes(node))
        for node in nodes
        if not isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.Lambda)
    )


def read_later(*nodes: ast.AST) -> set[str]:
    """The names that a closure within these nodes may read."""
    found: set[str] = set()
    for inner in (inner for node in nodes for inner in ast.walk(node)):
        if isinstance(inner, ast.Lambda | ast.FunctionDef | ast.GeneratorExp):
            read = {name.id for name in ast.walk(inner) if isinstance(name, ast.Name)}
            loops = getattr(inner, "generators", ())
            found |= read - {*assigned(*[loop.target for loop in loops])}
    return found


def pattern_hook(name: str, *arguments: ast.expr) -> ast.expr:
    """A call of a function in `patterns.py`."""
    module = ast.Attribute(ast.Constant(HOOKS), "patterns", ast.Load())
    return ast.Call(ast.Attribute(module, name, ast.Load()), list(arguments), [])


def names_in(target: ast.expr) -> list[str] | None:
    """The names of a target such as `x` or `x, y`. None for any other."""
    parts = target.elts if isinstance(target, ast.Tuple) else [target]
    names = [part.id for part in parts if isinstance(part, ast.Name)]
    return names if len(set(names)) == len(parts) else None


def form_of(target: ast.expr) -> Form:
    """The form of the target of an assignment or a `for`."""
    if isinstance(target, ast.Starred):
        return form_of(target.value)
    return tuple(map(form_of, target.elts)) if isinstance(target, ast.Tuple | ast.List) else None


def _nests_after_a_star(target: ast.expr) -> bool:
    """Whether a nested target has no fixed position, as in `*rest, (a, b)`."""
    parts = target.elts if isinstance(target, ast.Tuple | ast.List) else []
    shifted = itertools.dropwhile(lambda part: not isinstance(part, ast.Starred), parts)
    return any(map(form_of, shifted)) or any(map(_nests_after_a_star, parts))


def unpacking_hook(name: str, value: ast.expr, *targets: ast.expr) -> ast.expr:
    """A hook that sees each part of a value that the targets unpack."""
    forms = [form for form in map(form_of, targets) if form is not None]
    if any(map(any, forms)) and (len(targets) > 1 or _nests_after_a_star(targets[0])):
        value = ast.BoolOp(ast.Or(), [hook("refuse", "this nested target is not modelled"), value])
    return hook(name, value, ast.Constant(cast("Any", forms[0]))) if forms else value
