"""Translates the expressions of a compiled function, and its calls."""

from __future__ import annotations

import ast
import functools
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import numpy as np

from ionian.model_check.explore.native.compiling import runtime
from ionian.model_check.explore.native.compiling.definitions import Definitions
from ionian.model_check.explore.native.compiling.instructions import (
    ELEMENTS,
    ZERO,
    Instructions,
    Value,
    operands_of,
    result_type,
)
from ionian.model_check.explore.native.compiling.signatures import Signature

_CASTS: dict[object, str] = {int: "int64", np.int64: "int64", np.uint64: "uint64"}
INTRINSICS = (
    "declare void @llvm.memcpy.p0.p0.i64(ptr, ptr, i64, i1)",
    "declare void @llvm.prefetch.p0(ptr, i32, i32, i32)",
    "declare i64 @llvm.cttz.i64(i64, i1)",
    "declare i64 @llvm.ctpop.i64(i64)",
)


class Expressions(Instructions):
    """Translates expressions."""

    def __init__(self, module: Definitions, function: Callable[..., Any]) -> None:
        super().__init__(function)
        self.module, self.globals = module, function.__globals__
        self.locals: dict[str, Value] = {}
        """Arrays, and the addresses of numbers."""
        self.callees: list[str] = []
        """The name of the function of each call."""

    def known(self, e: ast.expr) -> Any:
        """The value of an expression that has only constants of the module."""
        try:
            return (
                self.globals[e.id]
                if isinstance(e, ast.Name) and e.id in self.globals
                else eval(compile(ast.Expression(e), "", "eval"), self.globals)
            )
        except NameError:
            self.refuse(f"`{ast.unparse(e)}` is not a constant of the module")

    def value(self, e: ast.expr) -> Value:
        """A number or an array."""
        match e:
            case ast.Constant(value=constant):
                return self._constant(constant)
            case ast.Name(id=name):
                found = self.locals.get(name)
                return (
                    self._constant(self.known(e))
                    if found is None
                    else found
                    if found.size
                    else self.load(found)
                )
            case ast.BinOp(left=left, op=operator, right=right):
                return self.operate(operator, self.value(left), self.value(right))
            case ast.Subscript():
                place = self.element(e)
                return place if place.size else self.load(place)
            case ast.Compare() | ast.UnaryOp(op=ast.Not()):
                return Value(self.emit(f"zext i1 {self._bit(e)} to i64"))
            case ast.UnaryOp(op=ast.USub() | ast.Invert() as sign, operand=operand):
                number = self.value(operand)
                return self.operate(
                    ast.Sub(),
                    Value("0" if isinstance(sign, ast.USub) else "-1", number.type),
                    number,
                )
            case ast.BoolOp():
                return self._junction(e)
            case ast.IfExp():
                return self._conditional(e)
            case ast.Attribute(value=array, attr="size"):
                return Value(self.value(array).size or self.refuse("a number has no size"))
            case ast.Attribute(value=ast.Name(id=name) as holder) if name not in self.locals:
                return self._constant(getattr(self.known(holder), e.attr))
            case ast.Call() if len(results := self.values(e)) == 1:
                return results[0]
        self.refuse(f"`{ast.unparse(e)}` is not a number or an array")

    def values(self, e: ast.expr) -> list[Value]:
        """The parts of a tuple, the results of a call, or one value."""
        match e:
            case ast.Tuple(elts=parts):
                return [self.value(part) for part in parts]
            case ast.Call(func=function, args=arguments, keywords=[]):
                return self._call(self.known(function), arguments)
            case ast.Call():
                self.refuse("arguments must be positional")
        return [self.value(e)]

    def element(self, e: ast.Subscript) -> Value:
        """The address that a subscript names."""
        array, index = self.value(e.value), self.value(e.slice)
        if not array.size or isinstance(e.slice, ast.UnaryOp):
            self.refuse("only arrays have elements, which count from 0")
        return self.address(array, index)

    def branch(self, e: ast.expr, yes: str, no: str, following: str) -> None:
        """Go to one of two blocks, and begin the following one."""
        match e:
            case ast.UnaryOp(op=ast.Not(), operand=operand):
                self.branch(operand, no, yes, following)
            case ast.BoolOp(op=operator, values=[*operands, last]):
                for operand in operands:
                    rest = self.name()
                    self.branch(
                        operand,
                        *((rest, no) if isinstance(operator, ast.And) else (yes, rest)),
                        rest,
                    )
                self.branch(last, yes, no, following)
            case _:
                self.end_block(f"br i1 {self._bit(e)}, label {yes}, label {no}", following)

    def _bit(self, e: ast.expr) -> str:
        match e:
            case ast.Compare(left=left, ops=[operator], comparators=[right]):
                return self.compare(operator, self.value(left), self.value(right))
            case ast.Compare():
                self.refuse("join two comparisons with `and`")
            case ast.UnaryOp(op=ast.Not(), operand=operand):
                return self.emit(f"xor i1 {self._bit(operand)}, true")
        return self.compare(ast.NotEq(), self.value(e), ZERO)

    def _constant(self, constant: object) -> Value:
        if isinstance(constant, np.ndarray):
            return self.module.table(constant)
        if not isinstance(constant, (int, np.integer)) or not -(2**63) <= int(constant) < 2**64:
            self.refuse(f"{constant!r} is not an integer of 64 bits")
        return Value(
            str(int(constant)),
            "uint64" if isinstance(constant, np.uint64) or int(constant) >= 2**63 else "int64",
        )

    def _junction(self, e: ast.BoolOp) -> Value:
        result, end, found = Value(self.slot()), self.name(), ZERO
        for operand in e.values:
            found, rest = self.value(operand), self.name()
            self.common(result, found)
            self.store(result, found)
            decided = self.compare(
                ast.Eq() if isinstance(e.op, ast.And) else ast.NotEq(), found, ZERO
            )
            self.end_block(f"br i1 {decided}, label {end}, label {rest}", rest)
        self.end_block(f"br label {end}", end)
        return self.load(result)

    def _conditional(self, e: ast.IfExp) -> Value:
        result, yes, no, end = self.slot(), self.name(), self.name(), self.name()
        self.branch(e.test, yes, no, yes)
        found = []
        for side, following in ((e.body, no), (e.orelse, end)):
            found.append(self.value(side))
            self.store(Value(result), found[-1])
            self.end_block(f"br label {end}", following)
        return self.load(Value(result, self.common(*found)))

    def _intrinsic(
        self, function: Callable[..., Any], arguments: Sequence[ast.expr]
    ) -> list[Value]:
        """A function of `runtime.py` for which the processor has an instruction."""
        given: list[Value] = []

        def evaluated() -> Iterator[Value]:
            for argument in arguments:
                given.append(self.value(argument))
                yield given[-1]

        results = self._instruction(function, evaluated())
        self.module.annotations.check_arguments(function, _signature(given))
        self.module.annotations.check_results(function, _signature(results))
        return results

    def _instruction(self, function: object, given: Iterator[Value]) -> list[Value]:
        first = next(given)
        if function is runtime.lowest_bit:
            return [Value(self.emit(f"call i64 @llvm.cttz.i64(i64 {first.code}, i1 false)"))]
        if function is runtime.count_bits:
            return [Value(self.emit(f"call i64 @llvm.ctpop.i64(i64 {first.code})"))]
        if function is runtime.call_at:
            operands = operands_of(list(given))
            callee = self.emit(f"inttoptr i64 {first.code} to ptr")
            return [Value(self.emit(f"call i64 {callee}({operands})"))]
        element = self.address(first, next(given))
        if function is runtime.part_of:
            return [element._replace(size=next(given).code)]
        target = element.code
        if function is runtime.volatile_read:
            return [Value(self.emit(f"load volatile i64, ptr {target}"))]
        if function is runtime.prefetch:
            self.lines.append(f"call void @llvm.prefetch.p0(ptr {target}, i32 0, i32 3, i32 1)")
            return []
        source = self.address(next(given), next(given)).code
        size = self.operate(ast.Mult(), next(given), Value("8")).code
        self.lines.append(
            f"call void @llvm.memcpy.p0.p0.i64(ptr {target}, ptr {source}, i64 {size}, i1 false)"
        )
        return []

    def _call(self, function: Any, arguments: Sequence[ast.expr]) -> list[Value]:
        if function in (
            runtime.lowest_bit,
            runtime.count_bits,
            runtime.prefetch,
            runtime.volatile_read,
            runtime.copy_words,
            runtime.part_of,
            runtime.call_at,
        ):
            return self._intrinsic(function, arguments)
        if function in (np.empty, np.zeros):
            size, type_ = self.known(arguments[0]), np.dtype(self.known(arguments[1]))
            address = self.slot(f"[{size} x {ELEMENTS[type_.name]}]")
            if function is np.zeros:
                self.lines.append(
                    f"call void @llvm.memset.p0.i64(ptr {address}, i8 0, "
                    f"i64 {size * type_.itemsize}, i1 false)"
                )
            return [Value(address, type_.name, str(size))]
        given = [self.value(a) for a in arguments]
        if function in _CASTS:
            return [Value(given[0].code, _CASTS[function])]
        if function in (min, max):
            return [
                functools.reduce(
                    lambda a, b: self.select(
                        self.compare(ast.Lt() if function is min else ast.Gt(), a, b), a, b
                    ),
                    given,
                )
            ]
        return self._call_compiled(function, given)

    def _call_compiled(self, function: Callable[..., Any], given: Sequence[Value]) -> list[Value]:
        if not hasattr(function, "__code__") or any(a.width for a in given):
            self.refuse(
                "only functions written in Python can be called, with numbers and flat arrays"
            )
        name, types = self.module.function(function, _signature(given))
        self.callees.append(name)
        call = f"call {result_type(len(types))} {name}({operands_of(given)})"
        if not types:
            self.lines.append(call)
            return []
        result = self.emit(call)
        return [
            Value(
                result
                if len(types) == 1
                else self.emit(f"extractvalue {result_type(len(types))} {result}, {i}"),
                t,
            )
            for i, t in enumerate(types)
        ]


def _signature(values: Sequence[Value]) -> Signature:
    return tuple((value.type, bool(value.size)) for value in values)
