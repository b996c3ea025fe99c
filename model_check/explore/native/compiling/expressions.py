"""Translates the expressions of a compiled function, and its calls."""

from __future__ import annotations

import ast
import functools
from collections.abc import Callable, Iterator, Sequence
from typing import Any, TypeVar

import numpy as np

from ionian.model_check.explore.native import records
from ionian.model_check.explore.native.compiling import runtime
from ionian.model_check.explore.native.compiling.addresses import INLINE, Addresses, is_kind, passed
from ionian.model_check.explore.native.compiling.definitions import Definitions
from ionian.model_check.explore.native.compiling.instructions import (
    ELEMENTS,
    ZERO,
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


class Expressions(Addresses):
    """Translates expressions."""

    def __init__(self, module: Definitions, function: Callable[..., Any]) -> None:
        super().__init__(function)
        self.module, self.globals = module, function.__globals__
        self._variables = frozenset(function.__code__.co_varnames)
        self.locals: dict[str, Value] = {}
        """Arrays, and the addresses of numbers."""
        self.callees: list[str] = []
        """The name of the function of each call."""

    def known(self, e: ast.expr) -> Any:
        """The value of an expression that has only constants of the module."""
        names = [e] if isinstance(e, ast.Name) else ast.walk(e)
        if any(isinstance(name, ast.Name) and name.id in self._variables for name in names):
            self.refuse(f"`{ast.unparse(e)}` is not a constant of the module")
        try:
            return (
                self.globals[e.id]
                if isinstance(e, ast.Name) and e.id in self.globals
                else eval(compile(ast.Expression(e), "", "eval"), self.globals)
            )
        except NameError:
            self.refuse(f"`{ast.unparse(e)}` is not a constant of the module")

    def value(self, e: ast.expr) -> Value:
        """A number, a record or an array."""
        match e:
            case ast.Constant(value=constant):
                return self._constant(constant)
            case ast.Name(id=name):
                found = self.locals.get(name)
                return self._constant(self.known(e)) if found is None else self.read(found)
            case ast.BinOp(left=left, op=operator, right=right):
                return self.operate(operator, self.value(left), self.value(right))
            case ast.Subscript():
                return self.read(self.element(e))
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
            case ast.Attribute(value=ast.Name(id=name) as holder) if name not in self.locals:
                return self._constant(getattr(self.known(holder), e.attr))
            case ast.Attribute(value=holder, attr=name):
                return self._attribute(self.value(holder), name)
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

    def element(self, e: ast.Subscript | ast.Attribute) -> Value:
        """The place that a subscript or a field names."""
        holder = self.value(e.value)
        if isinstance(e, ast.Attribute):
            return self.field(holder, e.attr)
        if isinstance(e.slice, ast.Slice) and holder.kind and not (e.slice.upper or e.slice.step):
            start = self.item_address(holder, self.index(e.slice.lower))
            return Value(start.code, INLINE, kind=holder.kind.slice_kind())
        if holder.size:
            return self.address(holder, self.index(e.slice))
        return self.item_at(holder, self.item_address(holder, self.index(e.slice)))

    def index(self, e: ast.expr | None) -> Value:
        """An index, or the start of a slice."""
        if isinstance(e, ast.UnaryOp):
            self.refuse("elements count from 0")
        return ZERO if e is None else self.value(e)

    def _attribute(self, holder: Value, name: str) -> Value:
        if holder.size and name == "size":
            return Value(holder.size)
        if holder.kind and name == "address":
            return Value(holder.code)
        return self.read(self.field(holder, name))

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
        kind = found[0].kind or found[1].kind
        return self.load(
            Value(result, self.common(*(self.expect(kind, v) for v in found)), kind=kind)
        )

    def _intrinsic(
        self, function: Callable[..., Any], arguments: Sequence[ast.expr]
    ) -> list[Value]:
        """A function of `runtime.py` or `records.py` for which the processor has an instruction."""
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
        if function is records.array_of:
            return [self._first_word(first)._replace(size=next(given).code)]
        if function is records.copy_items:
            return self._copy(self._first_word(first), self._first_word(next(given)), next(given))
        element = self.address(first, next(given))
        if function is runtime.part_of:
            return [element._replace(size=next(given).code)]
        target = element.code
        if function is runtime.volatile_read:
            return [Value(self.emit(f"load volatile i64, ptr {target}"))]
        if function is runtime.prefetch:
            self.lines.append(f"call void @llvm.prefetch.p0(ptr {target}, i32 0, i32 3, i32 1)")
            return []
        return self._copy(element, self.address(next(given), next(given)), next(given))

    def _first_word(self, items: Value) -> Value:
        return self.place(self.item_address(items, ZERO), None)

    def _copy(self, target: Value, source: Value, count: Value) -> list[Value]:
        size = self.operate(ast.Mult(), count, Value("8")).code
        operands = f"ptr {target.code}, ptr {source.code}, i64 {size}, i1 false"
        self.lines.append(f"call void @llvm.memcpy.p0.p0.i64({operands})")
        return []

    def _record(self, kind: Any, given: Sequence[Value]) -> Value:
        """The heap in an array, or the record at an address."""
        if not is_kind(kind, records.Heap):
            heap, address = given
            self.expect(records.Heap, heap)
            return self.expect(None, address)._replace(kind=kind)
        (array,) = given
        if self.heap or self.at not in self.tree.body or not array.size or array.type != "int64":
            self.refuse("a function has one heap, an array of words, outside any branch or loop")
        self.heap = array.code
        return Value("0", kind=kind)

    def _call(self, function: Any, arguments: Sequence[ast.expr]) -> list[Value]:
        if function in (
            runtime.lowest_bit,
            runtime.count_bits,
            runtime.prefetch,
            runtime.volatile_read,
            runtime.copy_words,
            runtime.part_of,
            runtime.call_at,
            records.array_of,
            records.copy_items,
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
        if is_kind(function, records.Record):
            return [self._record(function, given)]
        if function in _CASTS:
            return [Value(self.expect(None, given[0]).code, _CASTS[function])]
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

    def _call_compiled(self, function: Callable[..., Any], given: list[Value]) -> list[Value]:
        if not hasattr(function, "__code__") or any(a.width for a in given):
            self.refuse(
                "only functions written in Python can be called, with numbers and flat arrays"
            )
        name, types = self.module.function(function, _signature(given))
        self.callees.append(name)
        annotations, kinds = self.module.annotations, [None] * len(types)
        heap = ""
        if function.__annotations__:
            kinds = annotations.kinds(function, "return")
        for i, parameter in enumerate(function.__code__.co_varnames[: len(given)]):
            declared = annotations.declared(function, parameter)
            if isinstance(declared, TypeVar) and declared is annotations.declared(
                function, "return"
            ):
                kinds = [given[i].kind]
            given[i] = self.expect(records.kind_of(declared), given[i])
            if isinstance(given[i].kind, type):
                heap = self.heap or self.refuse("this function has no heap")
        call = f"call {result_type(len(types))} {name}({operands_of(passed(given), heap)})"
        if not types:
            self.lines.append(call)
            return []
        result = self.emit(call)
        if len(types) == 1:
            return [Value(result, types[0], kind=kinds[0])]
        return [
            Value(self.emit(f"extractvalue {result_type(len(types))} {result}, {i}"), t, kind=kind)
            for i, (t, kind) in enumerate(zip(types, kinds, strict=True))
        ]


def _signature(values: Sequence[Value]) -> Signature:
    return tuple((value.type, bool(value.size)) for value in values)
