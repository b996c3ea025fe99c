"""Finds the code that cannot run while a feature is off, by propagating its constants.

That no path reaches a line does not show that the line belongs to a feature. It does only if the
feature's switch alone keeps Python away from it, whatever all other values are.

A *switch* is a field or a parameter, such as `tracer`, with its value while the feature is off,
such as None. The body of `if self.tracer is not None:` is then dead. So is that of
`if self._traces:`, if each assignment to that field computes False from the switch. Switches are
matched by name, so a field or a parameter of that name that may get another value does not count.
"""

import ast
import operator
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from enum import Enum
from typing import Any, cast

from ionian.model_check.prove_code.code.blocks import EXITS, Definition, Marked, mark_of
from ionian.model_check.prove_code.code.syntax import has
from ionian.model_check.prove_code.coverage.flows import indirect_writes
from ionian.model_check.prove_code.coverage.names import (
    Names,
    is_a_property,
    name_in,
    path_of,
    within,
)


class _Partly(Enum):
    """What is known of a value that is no known constant."""

    UNKNOWN = None
    TRUE = True
    FALSE = False


_COMPARISONS: dict[type[ast.cmpop], Callable[[Any, Any], bool]] = {
    ast.Is: operator.is_, ast.IsNot: operator.is_not, ast.Eq: operator.eq, ast.NotEq: operator.ne,
    ast.Lt: operator.lt, ast.LtE: operator.le, ast.Gt: operator.gt, ast.GtE: operator.ge,
}  # fmt: skip
_BINDERS = (ast.MatchAs, ast.MatchStar, ast.ExceptHandler, ast.FunctionDef)
_BUILT_IN_METHODS = {name for cls in (int, bytes, str, list, set, dict) for name in dir(cls)}


def _truth_of(value: object) -> bool | None:
    return value.value if isinstance(value, _Partly) else bool(value)


def _bound(
    call: ast.Call, parameters: ast.arguments, is_a_method: bool
) -> Iterator[tuple[ast.arg, ast.expr]]:
    """Each parameter with what it may get. An unpacked argument may go to any of them."""
    positional = [*parameters.posonlyargs, *parameters.args][is_a_method:]
    yield from zip(positional, call.args, strict=False)
    unpacked = [each for each in call.args if isinstance(each, ast.Starred)]
    for parameter in (*positional, *parameters.kwonlyargs):
        named = [each.value for each in call.keywords if each.arg in (None, parameter.arg)]
        yield from [(parameter, argument) for argument in (*unpacked, *named)]


def _defaults(parameters: ast.arguments) -> Iterator[tuple[ast.arg, ast.expr | None]]:
    positional = [*parameters.posonlyargs, *parameters.args]
    missing = [None] * (len(positional) - len(parameters.defaults))
    yield from zip(positional, [*missing, *parameters.defaults], strict=True)
    yield from zip(parameters.kwonlyargs, parameters.kw_defaults, strict=True)


def _has_other_sources(field: str, holders: Sequence[str], names: Names) -> bool:
    """Whether an attribute may get a value neither from the caller nor in a function's body."""
    declarers = names.declarers_of(field)
    return (
        len(declarers) > 1
        or any(each not in holders for each in declarers)
        or any(name_in(call.func) in declarers for call in names.calls)
        or any(each in names.at_import for each in names.assignments_to(field))
        or bool(names.definitions_of(ast.Name(field, ast.Load())))
        or any(indirect_writes(field, names))
    )


class Switch:
    """A feature that is off. `off` has the values of the fields and parameters that say so."""

    def __init__(self, off: Mapping[str, object], holders: Sequence[str], names: Names) -> None:
        self._names = names
        self._results: dict[Definition, object] = {}
        self.namesakes: set[ast.arg] = set()
        """The parameters that have the name of a switch, but may get another value."""
        self.other_fields = {name for name in off if _has_other_sources(name, holders, names)}
        """The fields that have the name of a switch, but may get another value."""
        self._propagate(off)
        while off:
            parameters = set(self._passed_other_values())
            fields = set(self._set_to_other_values())
            for each in names.functions:
                parameters.update(self._with_unknown_values(each, holders))
            if parameters <= self.namesakes and fields <= self.other_fields:
                break
            self.namesakes |= parameters
            self.other_fields |= fields
            self._propagate(off)

    def _with_unknown_values(self, function: Marked, holders: Sequence[str]) -> Iterator[ast.arg]:
        """The parameters with another default, or with callers that the source does not show."""
        tree = function.tree
        names = self._names
        found = {n for n in within(tree) if isinstance(n, ast.arg) and n.arg in self.off}
        if not found:
            return
        *owner, name = path_of(function)
        name = owner[-1] if name == "__init__" else name
        uses = names.uses_of(name, function)
        if name in holders or (uses and all(map(names.is_called, uses))):
            for parameter, default in _defaults(tree.args):
                literal = default.value if isinstance(default, ast.Constant) else _Partly.UNKNOWN
                if default is None or literal == self.off.get(parameter.arg):
                    found.discard(parameter)
        yield from found

    def _set_to_other_values(self) -> Iterator[str]:
        targets = {each: name for name in self.off for each in self._names.assignments_to(name)}
        for each in self._names.functions:
            if own := targets.keys() & set(within(each.tree)):
                function = _Function(self, each.tree)
                assigned = dict(function.assignments())
                for target in own - set(within(*function.dead_parts())):
                    value = assigned.get(cast("ast.expr", target))
                    if not value or function.value_or_literal(value) != self.off[targets[target]]:
                        yield targets[target]

    def _passed_other_values(self) -> Iterator[ast.arg]:
        for caller in self._names.functions:
            for parameter, argument in self._arguments_in(caller.tree):
                if parameter.arg in self.off:
                    value = _Function(self, caller.tree).value_or_literal(argument)
                    if value != self.off[parameter.arg]:
                        yield parameter

    def _arguments_in(self, caller: Definition) -> Iterator[tuple[ast.arg, ast.expr]]:
        for node in within(caller):
            if isinstance(node, ast.Call):
                for called in self._names.definitions_of(node.func):
                    yield from _bound(node, called.args, self._names.is_a_method(called))

    def _propagate(self, off: Mapping[str, object]) -> None:
        self.off = dict(off)
        self._results.clear()
        while off and (derived := self._derived_fields()):
            self.off |= derived
            self._results.clear()

    def _derived_fields(self) -> dict[str, object]:
        """The further fields that only ever get one constant, because the feature is off."""
        values: dict[ast.AST, object] = {}
        for function in self._names.functions:
            values |= _Function(self, function.tree).assigned_fields()
        found = {}
        for name in {name_in(target).rstrip("=") for target in values} - self.off.keys():
            held = {values.get(each, _Partly.UNKNOWN) for each in self._names.assignments_to(name)}
            is_constant = len(held) == 1 and _Partly.UNKNOWN not in held
            if is_constant and not _has_other_sources(name, (), self._names):
                found[name] = held.pop()
        return found

    def found_in(self, function: Definition) -> list[ast.AST]:
        """The parts of a function that run only with the feature."""
        return list(_Function(self, function).dead_parts())

    def result_of(self, name: ast.expr) -> object:
        """What the function or property of this name returns because the feature is off."""
        found = self._names.definitions_of(name)
        if len(found) != 1 or self._names.assignments_to(name_in(name)):
            return _Partly.UNKNOWN
        (function,) = found
        is_run = is_a_property(function) != self._names.is_called(name)
        is_built_in = isinstance(name, ast.Attribute) and name.attr in _BUILT_IN_METHODS
        if not is_run or is_built_in or self._names.declarers_of(name_in(name)):
            return _Partly.UNKNOWN
        if function not in self._results:
            self._results[function] = _Partly.UNKNOWN  # for a recursive call
            self._results[function] = _Function(self, function).result()
        return self._results[function]


class _Function:
    """Evaluates the expressions of one function, as far as the switch decides them.

    A literal alone is unknown here, because `if False:` belongs to no feature.
    """

    def __init__(self, switch: Switch, tree: Definition) -> None:
        self._switch = switch
        self._tree = tree
        self._nodes = list(within(tree))
        parameters = [node.arg for node in self._nodes if isinstance(node, ast.arg)]
        stored = [name_in(node) for node in self._nodes if isinstance(node, ast.Name)]
        stored += [f"{node.name}=" for node in self._nodes if isinstance(node, _BINDERS)]
        self._variables = {*parameters, *[name[:-1] for name in stored if name.endswith("=")]}
        kept = [name for name in parameters if name in switch.off and f"{name}=" not in stored]
        namesakes = {each.arg for each in switch.namesakes if each in self._nodes}
        self._locals = {name: switch.off[name] for name in kept if name not in namesakes}
        for target, value in sorted(self.assignments(), key=lambda pair: pair[0].lineno):
            is_local = isinstance(target, ast.Name) and target.id not in parameters
            if is_local and stored.count(name_in(target)) == 1:
                self._locals[name_in(target).rstrip("=")] = self._value(value)

    def assignments(self) -> Iterator[tuple[ast.expr, ast.expr]]:
        for node in self._nodes:
            match node:
                case ast.Assign([ast.Tuple(targets)], ast.Tuple(values)):
                    if not has(ast.Starred, node):
                        yield from zip(targets, values, strict=False)
                case (
                    ast.Assign([target], value)
                    | ast.NamedExpr(target, value)
                    | ast.AnnAssign(target, _, ast.expr() as value)
                ):
                    yield target, value

    def assigned_fields(self) -> dict[ast.AST, object]:
        return {t: self._value(x) for t, x in self.assignments() if isinstance(t, ast.Attribute)}

    def dead_parts(self) -> Iterator[ast.AST]:
        """The operands, branches and statements that Python skips while the feature is off."""
        for node in self._nodes:
            if isinstance(node, ast.BoolOp):
                truths = list(map(self._truth, node.values))
                decisive = isinstance(node.op, ast.Or)
                yield from node.values[truths.index(decisive) + 1 :] if decisive in truths else ()
            elif isinstance(node, ast.If | ast.IfExp) and self._truth(node.test) is not None:
                skipped = (node.orelse or mark_of(node)) if self._truth(node.test) else node.body
                yield from [skipped] if isinstance(skipped, ast.AST) else skipped or ()
            for part in ("body", "orelse"):
                if isinstance(body := getattr(node, part, None), list):
                    yield from self._after_an_exit(body)

    def _after_an_exit(self, body: Sequence[ast.stmt]) -> Sequence[ast.stmt]:
        for place, each in enumerate(body, 1):
            if isinstance(each, ast.If) and self._truth(each.test) is not None:
                taken = each.body if self._truth(each.test) else each.orelse
                if taken and isinstance(taken[-1], EXITS):
                    return body[place:]
        return ()

    def result(self) -> object:
        if isinstance(self._tree, ast.Lambda) or not isinstance(self._tree.body[-1], ast.Return):
            return _Partly.UNKNOWN
        dead = set(within(*self.dead_parts()))
        returns = [node for node in self._nodes if isinstance(node, ast.Return)]
        read = self._value if dead.isdisjoint(returns) else self.value_or_literal
        values = {read(node.value or ast.Constant(None)) for node in returns if node not in dead}
        return values.pop() if len(values) == 1 else _Partly.UNKNOWN

    def _truth(self, node: ast.expr) -> bool | None:
        return _truth_of(self._value(node))

    def value_or_literal(self, node: ast.expr) -> object:
        return node.value if isinstance(node, ast.Constant) else self._value(node)

    def _value(self, node: ast.expr) -> object:
        match node:
            case ast.Name(name):
                return self._locals.get(name, _Partly.UNKNOWN)
            case ast.Attribute(_, name) if name not in self._switch.other_fields:
                off = self._switch.off
                return off[name] if name in off else self._switch.result_of(node)
            case ast.Call(ast.Name(name)) if name in self._variables:
                return _Partly.UNKNOWN
            case ast.Call(called):
                return self._switch.result_of(called)
            case ast.IfExp(test, then, otherwise) if self._truth(test) is not None:
                return self.value_or_literal(then if self._truth(test) else otherwise)
            case ast.NamedExpr(_, value):
                return self._value(value)
            case ast.UnaryOp(ast.Not(), operand) if (truth := self._truth(operand)) is not None:
                return not truth
            case ast.BoolOp(junction, operands):
                truths = set(map(self._truth, operands))
                decisive = isinstance(junction, ast.Or)
                if decisive in truths:
                    return _Partly(decisive)
                return _Partly(None if None in truths else not decisive)
            case ast.Compare(left, [relation], [ast.Constant(right)]):
                if not isinstance(known := self._value(left), _Partly):
                    with suppress(KeyError, TypeError):
                        return _COMPARISONS[type(relation)](known, right)
        return _Partly.UNKNOWN
