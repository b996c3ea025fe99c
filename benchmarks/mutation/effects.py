"""Learns from one run of the unchanged code which deletions could change that run.

Coverage by lines is too coarse: nearly every run executes `if a and b`, but in few does `b` decide.
So probes count how often each piece of code has an effect. If it has none, the mutant would repeat
the run step by step, and need not be tried on it. Reading an attribute is taken to have no effect.
"""

import ast
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from copy import deepcopy
from types import FunctionType

from benchmarks.mutation.deletions import Deletion, Place

_PROBES = "_probes_"
_PURE_CALLS = ("type", "len", "isinstance", "min", "max")
_MISSING = object()


class Probes:
    """The probes of some mutants, which are known by their positions in that list."""

    def __init__(self, mutants: Sequence[Deletion]) -> None:
        self._mutants = mutants
        self.effects = Counter[int]()
        """The number of effects. With 0, it has called something that may have one."""

    @contextmanager
    def inserted(self, loaded: Mapping[Place, FunctionType]) -> Iterator[None]:
        """The functions of the mutants have their probes for a while."""
        numbers = {mutant.deleted: number for number, mutant in enumerate(self._mutants)}
        plain = {}
        for function in {mutant.function for mutant in self._mutants}:
            live = loaded[function.place]
            plain[live] = live.__code__
            live.__code__ = function.compiled(_Rewriter(function.tree, numbers).probed())
            live.__globals__[_PROBES] = self
        try:
            yield
        finally:
            for live, code in plain.items():
                live.__code__ = code
                live.__globals__.pop(_PROBES, None)

    def acts(self, number: int) -> None:
        """The code has an effect."""
        self.effects[number] += 1

    def may_act(self, number: int) -> None:
        """The code calls something."""
        self.effects.setdefault(number, 0)

    def assigns[T](self, number: int, value: T, owner: object, name: str) -> T:
        """An attribute gets a value."""
        old = getattr(owner, name, _MISSING)
        if old is not value and not (type(old) is type(value) is int and old == value):
            self.effects[number] += 1
        return value

    def operand[T](
        self, number: int, value: T, neutral: bool, rest: Callable[[], object] | None
    ) -> T:
        """An operand has a value. `rest` evaluates the later ones, if that has no side effect."""
        if bool(value) is neutral:
            return value
        try:
            decides = rest is None or rest() is not value
        except Exception:  # the operand guards the later ones
            decides = True
        if decides:
            self.effects[number] += 1
        return value


class _Rewriter(ast.NodeTransformer):
    """Puts the probes into a copy of a function."""

    def __init__(self, tree: ast.FunctionDef, numbers: Mapping[ast.stmt | ast.expr, int]) -> None:
        self._copy = deepcopy(tree)
        pairs = zip(ast.walk(tree), ast.walk(self._copy), strict=True)
        deletable = ((a, b) for a, b in pairs if isinstance(a, ast.stmt | ast.expr))
        self._numbers = {copy: numbers[node] for node, copy in deletable if node in numbers}

    def probed(self) -> ast.FunctionDef:
        self.generic_visit(self._copy)
        return self._copy

    def visit(self, node: ast.AST) -> ast.AST | list[ast.stmt]:
        if isinstance(node, ast.BoolOp):
            return self._operands(node)
        if isinstance(node, ast.stmt) and node in self._numbers:
            return self._statement(node, self._numbers[node])
        return self.generic_visit(node)

    def _statement(self, node: ast.stmt, number: int) -> list[ast.stmt]:
        acts, may_act = (ast.Expr(_probe(name, number)) for name in ("acts", "may_act"))
        match node:
            case ast.If(test=test, orelse=[]):
                before: list[ast.stmt] = [] if _is_pure(test) else [may_act]
                self.generic_visit(node)
                node.body.insert(0, acts)
            case ast.Assign(targets=[ast.Attribute(owner, name)], value=value) if _is_pure(owner):
                before = [] if _is_pure(value) else [may_act]
                self.generic_visit(node)
                node.value = _probe("assigns", number, node.value, owner, ast.Constant(name))
            case _:
                before = [acts]
                self.generic_visit(node)
        return [*before, node]

    def _operands(self, node: ast.BoolOp) -> ast.BoolOp:
        plain, neutral = deepcopy(node.values), ast.Constant(isinstance(node.op, ast.And))
        numbers = [self._numbers.get(operand) for operand in node.values]
        self.generic_visit(node)
        for at, number in enumerate(numbers):
            if number is None:
                continue
            later, rest = plain[at + 1 :], ast.parse("lambda: 0", mode="eval").body
            assert isinstance(rest, ast.Lambda)
            rest.body = ast.BoolOp(node.op, [neutral, *later])
            known = rest if later and all(map(_is_pure, later)) else ast.Constant(None)
            probed: ast.expr = _probe("operand", number, node.values[at], neutral, known)
            # The last operand is also the result, as in `x or default`.
            is_result = not later and not all(map(_is_boolean, plain[-2:]))
            if is_result or not _is_pure(plain[at]):
                probed = ast.BoolOp(ast.Or(), [_probe("may_act", number), probed])
            node.values[at] = probed
        return node


def _probe(method: str, number: int, *arguments: ast.expr) -> ast.Call:
    function = ast.Attribute(ast.Name(_PROBES, ast.Load()), method, ast.Load())
    return ast.Call(function, [ast.Constant(number), *arguments], [])


def _is_boolean(node: ast.expr) -> bool:
    return isinstance(node, ast.Compare) or isinstance(getattr(node, "op", None), ast.Not)


def _is_pure(node: ast.expr) -> bool:
    def is_harmless(part: ast.AST) -> bool:
        if isinstance(part, ast.Call):
            return isinstance(part.func, ast.Name) and part.func.id in _PURE_CALLS
        return not isinstance(part, ast.NamedExpr | ast.Yield | ast.YieldFrom)

    return all(map(is_harmless, ast.walk(node)))
