"""Notes which targets the runs reach, by calls that are put into the code.

coverage.py sees no branch within a line, and slows down every call of the checker, too. A probe
costs time only where the code has changed.
"""

import ast
import copy
import gc
from collections import Counter, deque
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from types import CodeType, FunctionType, ModuleType
from typing import Any, NamedTuple, cast

from ionian.conformance.refactor_check.source_diff.changes import Target
from ionian.conformance.refactor_check.source_diff.implicit_branches import Bound
from ionian.conformance.refactor_check.source_diff.statements import Version
from ionian.conformance.scenarios.large_numbers import value_of
from ionian.conformance.scenarios.limits import Small, lowered_code, nested_code, small_limits

_SELF = "\0the probes"
"""A placeholder for the probes until the code is compiled, so that a module needs no global."""
_MAX_OPERANDS = 64
"""A chain of comparisons may end early, and then leaves its operands behind."""


@dataclass(frozen=True, eq=False)
class _File:
    name: str
    module: ModuleType
    functions: dict[FunctionType, CodeType]
    """Each with its code as it was imported."""


@dataclass(frozen=True, eq=False)
class _Swap:
    function: FunctionType
    plain: CodeType
    probed: CodeType


class ProbeHits(NamedTuple):
    """What the probes have seen, in runs without and with optional features."""

    plain: set[tuple[int, bool | None]]
    featured: set[tuple[int, bool | None]]


class Probes:
    """The probes for some targets of one version."""

    def __init__(self, version: Version, targets: Sequence[Target]) -> None:
        self._version = version
        self.files = sorted({target.function.file for target in targets})
        """The files with probes."""
        watched = dict.fromkeys(target.bound or target.node for target in targets)
        self._numbers: dict[ast.AST | Bound, int] = {w: number for number, w in enumerate(watched)}
        self._conditions = {t.node for t in targets if t.outcome is not None and not t.bound}
        self._entered = {t.node for t in targets if t.outcome is None}
        self._bounds = {self._numbers[t.bound]: t.bound for t in targets if t.bound}
        # Each is a stack, because an operand may call the same function again.
        self._operands = {number: deque[object](maxlen=_MAX_OPERANDS) for number in self._bounds}
        self.hits = ProbeHits(set(), set())
        self._seen = self.hits.plain
        self._trees: dict[tuple[str, Small], ast.Module] = {}
        self._prepared: list[_File] = []
        self._swaps = cache(self._find_swaps)
        self._inserted: set[_Swap] = set()

    def begin_run(self, has_features: bool) -> None:
        """A run begins, with or without the optional features that the proof leaves out."""
        self._seen = self.hits.featured if has_features else self.hits.plain
        self.insert()

    def learn(self, others: ProbeHits) -> None:
        """Add what the same probes have seen in another process."""
        self.hits.plain.update(others.plain)
        self.hits.featured.update(others.featured)

    def has_reached(self, target: Target) -> bool:
        """Whether some run has reached a target."""
        key = self._numbers[target.bound or target.node], target.outcome
        return key in self.hits.plain or key in self.hits.featured

    def needs_features(self, target: Target) -> bool:
        """Whether runs have evaluated a branch's condition, but only with optional features."""
        keys = {(self._numbers[target.bound or target.node], outcome) for outcome in (True, False)}
        return bool(keys & self.hits.featured) and not keys & self.hits.plain

    # --- What the code calls

    def enter(self, number: int) -> None:
        """A statement or a lambda begins."""
        self._seen.add((number, None))

    def decide[T](self, number: int, value: T) -> T:
        """A condition has a value."""
        self._seen.add((number, bool(value)))
        return value

    def hold[T](self, number: int, value: T) -> T:
        """An operand of a bound has a value."""
        self._operands[number].append(value)
        return value

    def weigh[T](self, number: int, value: T) -> T:
        """The last operand of a bound has a value."""
        bound, held = self._bounds[number], self._operands[number]
        # A probe must not make the code fail. A bound that it cannot evaluate stays unreached.
        with suppress(TypeError, ValueError, IndexError, OverflowError):
            earlier = [held.pop() for _ in bound.operands[1:]]
            self._seen.add((number, bound.takes_effect(*reversed(earlier), value)))
        return value

    # --- How they get into the code

    def compile(self, file: str, path: str, small: Small = frozenset()) -> CodeType:
        """The code of a file, with its probes. Tracebacks show `path`."""
        if (file, small) not in self._trees:
            (tree,) = self._with_probes(self._version.trees[file], dict(small))
            assert isinstance(tree, ast.Module), "a module gets no probe"
            self._trees[file, small] = ast.fix_missing_locations(tree)
        return cast(
            "CodeType",
            self._linked(compile(self._trees[file, small], path, "exec", dont_inherit=True)),
        )

    def prepare(self, file: str, module: ModuleType) -> None:
        """Find the functions of a file that has just been imported.

        A function that is not the one in the file gets no probes, so its targets stay unreached.
        """
        self._find_functions({file: module})

    def prepare_all(self, modules: Mapping[str, ModuleType]) -> None:
        """The same for several files, whenever they were imported."""
        gc.unfreeze()  # a frozen function would get no probe, and so seem never to be called
        self._find_functions(modules)

    def _find_functions(self, modules: Mapping[str, ModuleType]) -> None:
        # This also finds the functions that only a table, a property or a closure holds.
        functions = [f for f in gc.get_objects() if type(f) is FunctionType]
        for file, module in modules.items():
            names = vars(module)
            own = {f: f.__code__ for f in functions if f.__globals__ is names}
            self._prepared.append(_File(file, module, own))

    def is_complete(self) -> bool:
        """Whether each function is the one in its file. Those that Python generates have none."""
        self.insert()
        probed = {swap.function for swap in self._inserted}
        self.remove()
        functions = [function for file in self._prepared for function in file.functions]
        return all(f in probed or f.__code__.co_filename == "<string>" for f in functions)

    def insert(self) -> None:
        """Give the functions their probes, also those in which a run has made a number small."""
        for file in self._prepared:
            for swap in self._swaps(file, small_limits(file.module)):
                if swap.function.__code__ is swap.plain:
                    swap.function.__code__ = swap.probed
                    self._inserted.add(swap)

    def remove(self) -> None:
        """Give the functions their own code back."""
        while self._inserted:
            swap = self._inserted.pop()
            if swap.function.__code__ is swap.probed:
                swap.function.__code__ = swap.plain

    def _find_swaps(self, file: _File, small: Small) -> list[_Swap]:
        path = file.module.__file__ or file.name
        plain = _codes(compile(self._version.files[file.name], path, "exec", dont_inherit=True))
        probed = _codes(self.compile(file.name, path, small))
        codes = {code: probed[key] for key, code in plain.items() if key in probed}
        lowered = lowered_code(file.module, small)
        known = [(function, code) for function, code in file.functions.items() if code in codes]
        return [_Swap(function, lowered.get(code, code), codes[code]) for function, code in known]

    def _with_probes(self, node: ast.AST, small: dict[int, int]) -> list[ast.AST]:
        """A copy of a node with its probes. A statement's probe precedes it."""
        probed = self._with_inner_probes(node, small)
        if isinstance(probed, ast.expr):
            return [ast.copy_location(self._watched(node, probed), node)]
        if node in self._entered:
            return [ast.copy_location(ast.Expr(_call("enter", self._numbers[node])), node), probed]
        return [probed]

    def _with_inner_probes(self, node: ast.AST, small: dict[int, int]) -> ast.AST:
        if (number := value_of(node)) in small:
            return ast.Constant(small[number])
        inner = small if number is None else {}  # `4 * 1024` is one number
        probed = copy.copy(node)
        for name, value in ast.iter_fields(node):
            if isinstance(value, ast.AST):
                setattr(probed, name, *self._with_probes(value, inner))
            elif isinstance(value, list):
                parts = [
                    self._with_probes(v, inner) if isinstance(v, ast.AST) else [v] for v in value
                ]
                setattr(probed, name, [item for part in parts for item in part])
        return probed

    def _watched(self, node: ast.AST, probed: ast.expr) -> ast.expr:
        for number, bound in self._bounds.items():
            if node in bound.operands:
                probed = _call("weigh" if node is bound.operands[-1] else "hold", number, probed)
        if node in self._conditions:
            probed = _call("decide", self._numbers[node], probed)
        if node in self._entered:
            probed = ast.BoolOp(ast.Or(), [_call("enter", self._numbers[node]), probed])
        return probed

    def _linked(self, constant: object) -> Any:
        if isinstance(constant, CodeType):
            return constant.replace(co_consts=tuple(map(self._linked, constant.co_consts)))
        return self if isinstance(constant, str) and constant == _SELF else constant


def _call(method: str, number: int, *values: ast.expr) -> ast.Call:
    function = ast.Attribute(ast.Constant(_SELF), method, ast.Load())
    return ast.Call(function, [ast.Constant(number), *values], [])


def _codes(module: CodeType) -> dict[str, CodeType]:
    """All code within a module, by names that probes do not change."""
    found: dict[str, CodeType] = {}
    counts = Counter[str]()
    for code in nested_code(module):
        name = f"{code.co_qualname}:{code.co_firstlineno}"
        counts[name] += 1
        found[f"{name}:{counts[name]}"] = code
    return found
