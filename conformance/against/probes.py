"""Notes which targets the runs reach, by calls that are put into the code.

coverage.py sees no branch within a line, and slows down every call of the checker, too. A probe
costs time only where the code has changed.
"""

from __future__ import annotations

import ast
import copy
import gc
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from types import CodeType, FunctionType, ModuleType
from typing import TypeVar

from conformance.against.changes import Target
from conformance.against.statements import Version

T = TypeVar("T")

_SELF = "\0the probes"
"""A constant that stands for the probes until the code is compiled. So a module needs no global."""


@dataclass(frozen=True)
class _Swap:
    function: FunctionType
    plain: CodeType
    probed: CodeType


class Probes:
    """The probes for some targets of one version."""

    def __init__(self, version: Version, targets: Sequence[Target]) -> None:
        self._version = version
        self.files = sorted({target.function.file for target in targets})
        """The files with probes."""
        nodes = dict.fromkeys(target.node for target in targets)
        self._numbers: dict[ast.AST, int] = {node: number for number, node in enumerate(nodes)}
        self._conditions = {target.node for target in targets if target.outcome is not None}
        self._plain: set[tuple[int, bool | None]] = set()
        self._featured: set[tuple[int, bool | None]] = set()
        self._seen = self._plain
        self._swaps: list[_Swap] = []

    def begin_run(self, has_features: bool) -> None:
        """A run begins, with or without the optional features that the proof leaves out."""
        self._seen = self._featured if has_features else self._plain
        self.insert()

    def has_reached(self, target: Target) -> bool:
        """Whether some run has reached a target."""
        key = self._numbers[target.node], target.outcome
        return key in self._plain or key in self._featured

    def needs_features(self, target: Target) -> bool:
        """Whether runs have evaluated a branch's condition, but only with optional features."""
        keys = {(self._numbers[target.node], outcome) for outcome in (True, False)}
        return bool(keys & self._featured) and not keys & self._plain

    # --- What the code calls

    def enter(self, number: int) -> None:
        """A statement or a lambda begins."""
        self._seen.add((number, None))

    def decide(self, number: int, value: T) -> T:
        """A condition has a value."""
        self._seen.add((number, bool(value)))
        return value

    # --- How they get into the code

    def compile(self, file: str, path: str) -> CodeType:
        """The code of a file, with its probes. Tracebacks show `path`."""
        (tree,) = self._with_probes(self._version.trees[file])
        assert isinstance(tree, ast.Module), "a module gets no probe"
        ast.fix_missing_locations(tree)
        return self._bound(compile(tree, path, "exec", dont_inherit=True))

    def prepare(self, file: str, module: ModuleType) -> None:
        """Find the functions of an imported file.

        A function that is not the one in the file gets no probes, so its targets stay unreached.
        """
        path = module.__file__ or file
        plain = _codes(compile(self._version.files[file], path, "exec", dont_inherit=True))
        probed = _codes(self.compile(file, path))
        codes = {code: probed[key] for key, code in plain.items() if key in probed}
        # This also finds the functions that only a table, a property or a closure holds.
        for function in gc.get_referrers(vars(module)):
            if isinstance(function, FunctionType) and function.__code__ in codes:
                self._swaps.append(_Swap(function, function.__code__, codes[function.__code__]))

    def insert(self) -> None:
        """Give the functions their probes, except one in which a run has made a number small."""
        for swap in self._swaps:
            if swap.function.__code__ is swap.plain:
                swap.function.__code__ = swap.probed

    def remove(self) -> None:
        """Give the functions their own code back."""
        for swap in self._swaps:
            if swap.function.__code__ is swap.probed:
                swap.function.__code__ = swap.plain

    def _with_probes(self, node: ast.AST) -> list[ast.AST]:
        """A copy of a node with its probes. That of a statement stands before it."""
        twin = copy.copy(node)
        for name, value in ast.iter_fields(node):
            if isinstance(value, ast.AST):
                setattr(twin, name, *self._with_probes(value))
            elif isinstance(value, list):
                parts = [self._with_probes(v) if isinstance(v, ast.AST) else [v] for v in value]
                setattr(twin, name, [item for part in parts for item in part])
        if node not in self._numbers:
            return [twin]
        number = ast.Constant(self._numbers[node])
        if not isinstance(twin, ast.expr):
            return [ast.copy_location(ast.Expr(_call("enter", number)), node), twin]
        if node in self._conditions:
            return [ast.copy_location(_call("decide", number, twin), node)]
        return [ast.copy_location(ast.BoolOp(ast.Or(), [_call("enter", number), twin]), node)]

    def _bound(self, code: CodeType) -> CodeType:
        constants = list(code.co_consts)
        for position, constant in enumerate(constants):
            if isinstance(constant, CodeType):
                constants[position] = self._bound(constant)
            elif isinstance(constant, str) and constant == _SELF:
                constants[position] = self
        return code.replace(co_consts=tuple(constants))


def _call(method: str, *arguments: ast.expr) -> ast.Call:
    return ast.Call(ast.Attribute(ast.Constant(_SELF), method, ast.Load()), [*arguments], [])


def _codes(module: CodeType) -> dict[str, CodeType]:
    """All code within a module, by names that probes do not change."""
    found: dict[str, CodeType] = {}
    counts = Counter[str]()
    codes = [module]
    for code in codes:
        name = f"{code.co_qualname}:{code.co_firstlineno}"
        counts[name] += 1
        found[f"{name}:{counts[name]}"] = code
        codes += [constant for constant in code.co_consts if isinstance(constant, CodeType)]
    return found
