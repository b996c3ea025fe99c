"""Translates the expressions of a compiled function, and its calls."""

import ast
import builtins
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any, Protocol, TypeVar

import numpy as np

from ionian.model_check.explore.native import records
from ionian.model_check.explore.native.compiling import runtime
from ionian.model_check.explore.native.compiling.addresses import INLINE, Addresses, is_kind, passed
from ionian.model_check.explore.native.compiling.exceptions import ANOTHER_PROGRAM
from ionian.model_check.explore.native.compiling.instructions import (
    ELEMENTS,
    ZERO,
    Value,
    operands_of,
    result_type,
)
from ionian.model_check.explore.native.compiling.signatures import Annotations, Signature

_CASTS: dict[object, str] = {int: "int64", np.int64: "int64", np.uint64: "uint64"}
INTRINSICS = (
    "declare void @llvm.memcpy.p0.p0.i64(ptr, ptr, i64, i1)",
    "declare void @llvm.prefetch.p0(ptr, i32, i32, i32)",
    "declare i64 @llvm.cttz.i64(i64, i1)",
    "declare i64 @llvm.ctpop.i64(i64)",
)


class Definitions(Protocol):
    """Defines the functions and arrays that an expression names. `lowering.Module` does that."""

    lines: list[str]
    annotations: Annotations

    def function(
        self, function: Callable[..., Any], signature: Signature
    ) -> tuple[str, tuple[str, ...]]:
        """The name of a function for arguments of some types, and the types of its results."""

    def table(self, array: Any) -> Value:
        """A constant array."""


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
        if isinstance(e, ast.Name) and e.id not in self._variables:
            for names in (self.globals, vars(builtins)):
                if e.id in names:
                    return names[e.id]
        if isinstance(e, ast.Attribute):
            return getattr(self.known(e.value), e.attr)
        if not self._has_variables(e):
            with suppress(NameError):
                return eval(compile(ast.Expression(e), "", "eval"), self.globals)
        self.refuse(f"`{ast.unparse(e)}` is not a constant of the module")

    def _has_variables(self, e: ast.expr) -> bool:
        return any(isinstance(n, ast.Name) and n.id in self._variables for n in ast.walk(e))

    def value(self, e: ast.expr) -> Value:
        """A number, a record or an array."""
        match e:
            case ast.Name():
                local = self.locals.get(e.id)
                return self._constant(self.known(e)) if local is None else self.read(local)
            case ast.Constant():
                return self._constant(e.value)
            case ast.Attribute():
                if isinstance(e.value, ast.Name) and e.value.id not in self.locals:
                    return self._constant(self.known(e))
                return self._attribute(self.value(e.value), e.attr)
            case ast.BinOp():
                return self.operate(e.op, self.value(e.left), self.value(e.right))
            case ast.Subscript():
                return self.read(self.element(e))
            case ast.Compare() | ast.UnaryOp(op=ast.Not()):
                return Value(self.emit(f"zext i1 {self._bit(e)} to i64"))
            case ast.UnaryOp(op=ast.USub() | ast.Invert() as sign, operand=operand):
                number = self.value(operand)
                minuend = Value("0" if isinstance(sign, ast.USub) else "-1", number.type)
                return self.operate(ast.Sub(), minuend, number)
            case ast.BoolOp():
                return self._junction(e)
            case ast.IfExp():
                return self._conditional(e)
            case ast.Call() if len(results := self.values(e)) == 1:
                return results[0]
        self.refuse(f"`{ast.unparse(e)}` is not a number or an array")

    def values(self, e: ast.expr) -> list[Value]:
        """The parts of a tuple, the results of a call, or one value."""
        match e:
            case ast.Tuple(elts=parts):
                return [self.value(part) for part in parts]
            case ast.Call():
                function, receiver = self.callee(e)
                if function in (np.empty, np.zeros):
                    return [self._new_array(function, *map(self.known, e.args[:2]))]
                return self.call(function, [*receiver, *map(self.value, e.args)])
        return [self.value(e)]

    def callee(self, e: ast.Call) -> tuple[Any, list[Value]]:
        """The function of a call. If it is a method, the list has the record that gets the call."""
        if e.keywords:
            self.refuse("arguments must be positional")
        if isinstance(e.func, ast.Attribute) and self._has_variables(e.func):
            record, name = self.value(e.func.value), e.func.attr
            return getattr(record.kind, name, None) or self.refuse(f"no method `{name}`"), [record]
        return self.known(e.func), []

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
                    targets = (rest, no) if isinstance(operator, ast.And) else (yes, rest)
                    self.branch(operand, *targets, rest)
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
        is_unsigned = isinstance(constant, np.uint64) or int(constant) >= 2**63
        return Value(str(int(constant)), "uint64" if is_unsigned else "int64")

    def _junction(self, e: ast.BoolOp) -> Value:
        result, end = Value(self.slot()), self.name()
        decides = ast.Eq() if isinstance(e.op, ast.And) else ast.NotEq()
        for operand in e.values:
            value, rest = self.value(operand), self.name()
            self.common(result, value)
            self.store(result, value)
            is_decided = self.compare(decides, value, ZERO)
            self.end_block(f"br i1 {is_decided}, label {end}, label {rest}", rest)
        self.end_block(f"br label {end}", end)
        return self.load(result)

    def _conditional(self, e: ast.IfExp) -> Value:
        result, yes, no, end = self.slot(), self.name(), self.name(), self.name()
        self.branch(e.test, yes, no, yes)
        sides = []
        for side, following in ((e.body, no), (e.orelse, end)):
            sides.append(self.value(side))
            self.store(Value(result), sides[-1])
            self.end_block(f"br label {end}", following)
        kind = sides[0].kind or sides[1].kind
        type_ = self.common(*(self.expect(kind, side) for side in sides))
        return self.load(Value(result, type_, kind=kind))

    def _built_in(self, function: object, first: Value, *rest: Value) -> list[Value]:
        """A function of `runtime.py` or `records.py` for which the processor has an instruction."""
        if function is runtime.lowest_bit:
            return [Value(self.emit(f"call i64 @llvm.cttz.i64(i64 {first.code}, i1 false)"))]
        if function is runtime.count_bits:
            return [Value(self.emit(f"call i64 @llvm.ctpop.i64(i64 {first.code})"))]
        if function in (runtime.call_at, runtime.call_system):
            if function is runtime.call_at:
                self.callees.append(ANOTHER_PROGRAM)
            callee = self.emit(f"inttoptr i64 {first.code} to ptr")
            return [Value(self.emit(f"call i64 {callee}({operands_of(rest)})"))]
        if function is records.array_of:
            return [self._first_word(first)._replace(size=rest[0].code)]
        if function is records.copy_items:
            return self._copy(self._first_word(first), self._first_word(rest[0]), rest[1])
        element = self.address(first, rest[0])
        if function is runtime.part_of:
            return [element._replace(size=rest[1].code)]
        target = element.code
        if function is runtime.volatile_read:
            return [Value(self.emit(f"load volatile i64, ptr {target}"))]
        if function is runtime.prefetch:
            self.lines.append(f"call void @llvm.prefetch.p0(ptr {target}, i32 0, i32 3, i32 1)")
            return []
        return self._copy(element, self.address(rest[1], rest[2]), rest[3])

    def _first_word(self, items: Value) -> Value:
        return self.place(self.item_address(items, ZERO), None)

    def _copy(self, target: Value, source: Value, count: Value) -> list[Value]:
        size = self.operate(ast.Mult(), count, Value("8")).code
        operands = f"ptr {target.code}, ptr {source.code}, i64 {size}, i1 false"
        self.lines.append(f"call void @llvm.memcpy.p0.p0.i64({operands})")
        return []

    def _new_array(self, function: object, size: int, element: Any) -> Value:
        type_ = np.dtype(element)
        address = self.slot(f"[{size} x {ELEMENTS[type_.name]}]")
        if function is np.zeros:
            operands = f"ptr {address}, i8 0, i64 {size * type_.itemsize}, i1 false"
            self.lines.append(f"call void @llvm.memset.p0.i64({operands})")
        return Value(address, type_.name, str(size))

    def _record(self, kind: Any, source: Value, address: Value = ZERO) -> Value:
        """The record at an address of another record's heap, or the heap in an array."""
        if not is_kind(source.kind, records.Record):
            is_first = is_kind(kind, records.Heap) and not self.heap and self.at in self.tree.body
            if not is_first or not source.size or source.type != "int64":
                self.refuse(
                    "a function has one heap, an array of words, outside any branch or loop"
                )
            self.heap = source.code
        return self.expect(None, address)._replace(kind=kind)

    def call(self, function: Any, given: list[Value]) -> list[Value]:
        """The results of a call."""
        on_bits = runtime.lowest_bit, runtime.count_bits
        on_arrays = runtime.prefetch, runtime.volatile_read, runtime.copy_words, runtime.part_of
        on_records = records.array_of, records.copy_items
        if function in (*on_bits, *on_arrays, *on_records, runtime.call_at, runtime.call_system):
            self.module.annotations.check_arguments(function, signature_of(given))
            results = self._built_in(function, *given)
            self.module.annotations.check_results(function, signature_of(results))
            return results
        if is_kind(function, records.Record):
            return [self._record(function, *given)]
        if function is records.Container.element_at:
            return [self._record(given[0].kind.ELEMENT, *given)]
        if function in _CASTS:
            return [Value(self.expect(None, given[0]).code, _CASTS[function])]
        if function in (min, max):
            best, order = given[0], ast.Lt() if function is min else ast.Gt()
            for other in given[1:]:
                best = self.select(self.compare(order, best, other), best, other)
            return [best]
        return self._call_compiled(function, given)

    def _call_compiled(self, function: Callable[..., Any], given: list[Value]) -> list[Value]:
        if not hasattr(function, "__code__") or any(a.width for a in given):
            self.refuse(
                "only functions written in Python can be called, with numbers and flat arrays"
            )
        name, types = self.module.function(function, signature_of(given))
        self.callees.append(name)
        annotations, heap = self.module.annotations, ""
        variables: dict[str, Any] = {}  # the kind of each type variable in this call
        for i, parameter in enumerate(function.__code__.co_varnames[: len(given)]):
            declared, kind = annotations.declared(function, parameter), given[i].kind
            if parameter == "self":
                variables = {"Self": kind, "T": kind.ELEMENT}
            elif isinstance(declared, TypeVar):
                variables.setdefault(declared.__name__, kind)
            given[i] = self.expect(records.kind_of(declared), given[i])
            if isinstance(given[i].kind, type):
                heap = self.heap or self.refuse("this function has no heap")
        kinds = annotations.kinds(function, "return", **variables)
        kinds += (None,) * len(types)  # a generated function has no annotations
        call = f"call {result_type(len(types))} {name}({operands_of(passed(given), heap)})"
        if not types:
            self.lines.append(call)
            return []
        result = self.emit(call)
        if len(types) == 1:
            return [Value(result, types[0], kind=kinds[0])]
        part = f"extractvalue {result_type(len(types))} {result}"
        return [Value(self.emit(f"{part}, {i}"), t, kind=kinds[i]) for i, t in enumerate(types)]


def signature_of(values: Sequence[Value]) -> Signature:
    """The types of some arguments or results."""
    return tuple((value.type, bool(value.size)) for value in values)
