"""Translates a small part of Python to LLVM's intermediate code, in one pass over the syntax tree.

A compiled function may use:

- numbers: 64 bits, signed or (`np.uint64`) unsigned. Truth values are 0 and 1. Signed and unsigned
  do not mix, except with constants.
- arrays: NumPy's, of integers or truth values: `a[i]` with 0 <= i < `a.size` (not checked);
  `np.empty` and `np.zeros` of a constant size.
- names: Locals keep the type of their first value. Numbers and arrays of the module are constants;
  such an array may have rows. So are those of its classes, such as `Box.DEPTH`.
- statements: assignments, `if`, `while`, `for` over a `range`, `break`, `continue`, `return`.
- calls: `min`, `max`, `int`, `np.int64`, `np.uint64`, and other such functions, which may return
  several numbers. A recursive function returns one signed number.

Within this part, a function means what it means under CPython with NumPy's integers. One exception:
a shift counts modulo 64. Everything else is refused. The text has no names of locals and no line
numbers, so an edit of a spec changes only the text that it concerns.
"""

from __future__ import annotations

import ast
import functools
import linecache
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple, NoReturn

import numpy as np

from model_check.explore.native.compiling import runtime


class Value(NamedTuple):
    """An operand in LLVM's code, with the name of its NumPy type.

    An array has the operand of its `size`, and perhaps rows of `width` elements.
    """

    code: str
    type: str = "int64"
    size: str = ""
    width: int = 0

    @property
    def constant(self) -> bool:
        """Whether the value is a number that the text states."""
        return self.code[0] not in "%@"


Signature = tuple[tuple[str, bool], ...]
"""For each parameter: the name of its NumPy type, and whether it is an array."""

ENTRY = "entry"
_MOST_INLINED = 150
"""Longer functions, in instructions, stay apart. LLVM would optimize them again in each caller:
twice the time, and the code is no faster.
"""
_ZERO, _ONE = Value("0"), Value("1")
_ELEMENTS = {
    "bool": "i8",
    **{f"{sign}int{bits}": f"i{bits}" for sign in ("", "u") for bits in (8, 16, 32, 64)},
}
_OPERATORS = {
    ast.Add: "add",
    ast.Sub: "sub",
    ast.Mult: "mul",
    ast.BitAnd: "and",
    ast.BitOr: "or",
    ast.BitXor: "xor",
}
_ORDERS = {ast.Lt: "lt", ast.LtE: "le", ast.Gt: "gt", ast.GtE: "ge"}
_CASTS: dict[object, str] = {int: "int64", np.int64: "int64", np.uint64: "uint64"}
_INTRINSICS = (
    "declare void @llvm.memcpy.p0.p0.i64(ptr, ptr, i64, i1)",
    "declare void @llvm.prefetch.p0(ptr, i32, i32, i32)",
    "declare i64 @llvm.cttz.i64(i64, i1)",
    "declare i64 @llvm.ctpop.i64(i64)",
)


def lower(function: Callable[..., Any], signature: Signature) -> tuple[str, tuple[str, ...]]:
    """A module of LLVM that has the function under the name `ENTRY`, and the types of its results.

    An array is two arguments: address and size.
    """
    module = _Module()
    results = _Function(module, function).define(f"@{ENTRY}", signature, "")
    return "\n".join(module.lines), results


@functools.lru_cache(maxsize=64)
def text_of(file: str) -> str:
    """The text from which the functions of a file are lowered."""
    return "".join(linecache.getlines(file))


@functools.lru_cache(maxsize=16)
def _definitions(text: str) -> dict[str, ast.FunctionDef]:
    return {node.name: node for node in ast.parse(text).body if isinstance(node, ast.FunctionDef)}


def _result_type(count: int) -> str:
    return {0: "void", 1: "i64"}.get(count, f"[{count} x i64]")


class _Module:
    """The functions and constant arrays that one entry needs."""

    def __init__(self) -> None:
        self.lines = ["declare void @llvm.memset.p0.i64(ptr, i8, i64, i1)", *_INTRINSICS]
        self._functions: dict[tuple[object, Signature], tuple[str, tuple[str, ...]]] = {}
        self._unfinished: dict[tuple[object, Signature], str] = {}
        self._recursive: set[str] = set()
        self._tables: dict[int, Value] = {}

    def function(
        self, function: Callable[..., Any], signature: Signature
    ) -> tuple[str, tuple[str, ...]]:
        """The name of a function for arguments of some types, and the types of its results."""
        if name := self._unfinished.get((function, signature)):
            self._recursive.add(name)
            return name, ("int64",)
        if (function, signature) not in self._functions:
            name = f'@"{function.__name__}.{len(self._functions)}"'
            self._unfinished[function, signature] = name
            results = _Function(self, function).define(name, signature, "internal")
            del self._unfinished[function, signature]
            if name in self._recursive and results != ("int64",):
                raise TypeError(f"the recursive `{function.__name__}` must return a signed number")
            self._functions[function, signature] = name, results
        return self._functions[function, signature]

    def table(self, array: Any) -> Value:
        """A constant array."""
        if id(array) not in self._tables:
            name, element = f"@table.{len(self._tables)}", _ELEMENTS[array.dtype.name]
            values = ", ".join(f"{element} {int(x)}" for x in array.ravel().tolist())
            self.lines.append(f"{name} = internal constant [{array.size} x {element}] [{values}]")
            self._tables[id(array)] = Value(
                name, array.dtype.name, str(array.size), array.shape[1] if array.ndim == 2 else 0
            )
        return self._tables[id(array)]


class _Instructions:
    """Writes the instructions of one function.

    Each local number has a slot on the stack; LLVM moves it into registers.
    """

    def __init__(self, function: Callable[..., Any]) -> None:
        self.tree = _definitions(text_of(function.__code__.co_filename))[function.__name__]
        self.at: ast.stmt = self.tree
        self.slots: list[str] = []
        self.lines: list[str] = []
        self._count = 0

    def refuse(self, reason: str) -> NoReturn:
        """The present statement is outside the compiled part of Python."""
        raise TypeError(
            f"cannot compile `{ast.unparse(self.at).splitlines()[0]}` in `{self.tree.name}`: "
            f"{reason}; see {__name__}"
        )

    def name(self) -> str:
        """A new name for a value or a block."""
        self._count += 1
        return f"%v{self._count}"

    def emit(self, instruction: str) -> str:
        """Write an instruction; returns the name of its result."""
        name = self.name()
        self.lines.append(f"{name} = {instruction}")
        return name

    def slot(self, type_: str = "i64") -> str:
        """The address of new room on the stack."""
        name = self.name()
        self.slots.append(f"{name} = alloca {type_}")
        return name

    def end_block(self, instruction: str, following: str = "") -> None:
        """End the present block with an instruction, and begin the following one."""
        self.lines.append(f"{instruction}\n{(following or self.name())[1:]}:")

    def load(self, place: Value) -> Value:
        """The number at an address. Numbers of fewer than 64 bits become signed ones."""
        element = _ELEMENTS[place.type]
        found = self.emit(f"load {element}, ptr {place.code}")
        if element == "i64":
            return Value(found, place.type)
        return Value(
            self.emit(
                f"{'sext' if place.type.startswith('int') else 'zext'} {element} {found} to i64"
            )
        )

    def store(self, place: Value, value: Value) -> None:
        """Write a number to an address."""
        element, code = _ELEMENTS[place.type], value.code
        if place.type == "bool":
            code = self.emit(f"zext i1 {self.compare(ast.NotEq(), value, _ZERO)} to i8")
        elif element != "i64":
            code = self.emit(f"trunc i64 {code} to {element}")
        self.lines.append(f"store {element} {code}, ptr {place.code}")

    def common(self, left: Value, right: Value) -> str:
        """The type of an operation on two numbers."""
        signed = left if left.type == "int64" else right
        if left.size or right.size or (left.type != right.type and not signed.code.isdigit()):
            self.refuse("the operands must be both signed numbers, or both unsigned ones")
        return left.type if left.type == right.type else "uint64"

    def compare(self, operator: ast.cmpop, left: Value, right: Value) -> str:
        """A comparison, as one bit."""
        sign = "u" if self.common(left, right) == "uint64" else "s"
        if not isinstance(operator, (ast.Eq, ast.NotEq, *_ORDERS)):
            self.refuse("unknown comparison")
        test = (
            "eq"
            if isinstance(operator, ast.Eq)
            else "ne"
            if isinstance(operator, ast.NotEq)
            else sign + _ORDERS[type(operator)]
        )
        return self.emit(f"icmp {test} i64 {left.code}, {right.code}")

    def select(self, bit: str, then: Value, otherwise: Value) -> Value:
        """One of two numbers."""
        return Value(
            self.emit(f"select i1 {bit}, i64 {then.code}, i64 {otherwise.code}"),
            self.common(then, otherwise),
        )

    def operate(self, operator: ast.operator, left: Value, right: Value) -> Value:
        """A binary operation."""
        type_, operand = self.common(left, right), right.code
        match operator:
            case ast.FloorDiv() | ast.Mod():
                return self._divide(left, right, isinstance(operator, ast.Mod))
            case ast.LShift() | ast.RShift():
                instruction = (
                    "shl"
                    if isinstance(operator, ast.LShift)
                    else "lshr"
                    if type_ == "uint64"
                    else "ashr"
                )
                operand = (
                    str(int(operand) & 63)
                    if right.constant
                    else self.emit(f"and i64 {operand}, 63")
                )
            case _:
                instruction = _OPERATORS.get(type(operator)) or self.refuse("unknown operator")
        return Value(self.emit(f"{instruction} i64 {left.code}, {operand}"), type_)

    def _divide(self, left: Value, right: Value, remainder: bool) -> Value:
        """Python's quotient, which rounds down, or its remainder.

        As in NumPy, a divisor of 0 gives 0.
        """
        if right.constant and int(right.code) > 0:
            return self._divide_by_positive(left, right, remainder)
        zero, negative = self.compare(ast.Eq(), right, _ZERO), self.compare(ast.Lt(), right, _ZERO)

        def mirrored(value: Value) -> Value:
            return self.select(negative, self.operate(ast.Sub(), _ZERO, value), value)

        found = self._divide_by_positive(
            mirrored(left), self.select(zero, _ONE, mirrored(right)), remainder
        )
        return self.select(zero, _ZERO, mirrored(found) if remainder else found)

    def _divide_by_positive(self, left: Value, right: Value, remainder: bool) -> Value:
        type_ = self.common(left, right)
        # For a negative x, x // d == ~(~x // d).
        sign = (
            Value("0", type_)
            if type_ == "uint64"
            else self.operate(ast.RShift(), left, Value("63"))
        )
        plain = self.emit(f"udiv i64 {self.operate(ast.BitXor(), left, sign).code}, {right.code}")
        quotient = self.operate(ast.BitXor(), Value(plain, type_), sign)
        return (
            self.operate(ast.Sub(), left, self.operate(ast.Mult(), quotient, right))
            if remainder
            else quotient
        )


class _Expressions(_Instructions):
    """Translates expressions."""

    def __init__(self, module: _Module, function: Callable[..., Any]) -> None:
        super().__init__(function)
        self.module, self.globals = module, function.__globals__
        self.locals: dict[str, Value] = {}
        """Arrays, and the addresses of numbers."""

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
        """The address of an element of an array, or a row."""
        array, index = self.value(e.value), self.value(e.slice)
        if not array.size or isinstance(e.slice, ast.UnaryOp):
            self.refuse("only arrays have elements, which count from 0")
        element = (
            f"[{array.width} x {_ELEMENTS[array.type]}]" if array.width else _ELEMENTS[array.type]
        )
        return Value(
            self.emit(f"getelementptr {element}, ptr {array.code}, i64 {index.code}"),
            array.type,
            str(array.width or ""),
        )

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
        return self.compare(ast.NotEq(), self.value(e), _ZERO)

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
        result, end, found = Value(self.slot()), self.name(), _ZERO
        for operand in e.values:
            found, rest = self.value(operand), self.name()
            self.common(result, found)
            self.store(result, found)
            decided = self.compare(
                ast.Eq() if isinstance(e.op, ast.And) else ast.NotEq(), found, _ZERO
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

    def _instruction(self, function: object, arguments: Sequence[ast.expr]) -> list[Value]:
        """A function of `runtime.py` for which the processor has an instruction."""
        if function is runtime.lowest_bit:
            return [
                Value(
                    self.emit(
                        f"call i64 @llvm.cttz.i64(i64 {self.value(arguments[0]).code}, i1 false)"
                    )
                )
            ]
        if function is runtime.count_bits:
            return [
                Value(self.emit(f"call i64 @llvm.ctpop.i64(i64 {self.value(arguments[0]).code})"))
            ]
        if function is runtime.call_at:
            address, *given = map(self.value, arguments)
            callee = self.emit(f"inttoptr i64 {address.code} to ptr")
            return [Value(self.emit(f"call i64 {callee}({_operands(given)})"))]
        element = self.element(ast.Subscript(arguments[0], arguments[1]))
        if function is runtime.part_of:
            return [element._replace(size=self.value(arguments[2]).code)]
        target = element.code
        if function is runtime.read_anew:
            return [Value(self.emit(f"load volatile i64, ptr {target}"))]
        if function is runtime.prefetch:
            self.lines.append(f"call void @llvm.prefetch.p0(ptr {target}, i32 0, i32 3, i32 1)")
            return []
        source = self.element(ast.Subscript(arguments[2], arguments[3])).code
        size = self.operate(ast.Mult(), self.value(arguments[4]), Value("8")).code
        self.lines.append(
            f"call void @llvm.memcpy.p0.p0.i64(ptr {target}, ptr {source}, i64 {size}, i1 false)"
        )
        return []

    def _call(self, function: Any, arguments: Sequence[ast.expr]) -> list[Value]:
        if function in (
            runtime.lowest_bit,
            runtime.count_bits,
            runtime.prefetch,
            runtime.read_anew,
            runtime.copy_words,
            runtime.part_of,
            runtime.call_at,
        ):
            return self._instruction(function, arguments)
        if function in (np.empty, np.zeros):
            size, type_ = self.known(arguments[0]), np.dtype(self.known(arguments[1]))
            address = self.slot(f"[{size} x {_ELEMENTS[type_.name]}]")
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
        if not hasattr(function, "__code__") or any(a.width for a in given):
            self.refuse(
                "only functions written in Python can be called, with numbers and flat arrays"
            )
        name, types = self.module.function(function, tuple((a.type, bool(a.size)) for a in given))
        call = f"call {_result_type(len(types))} {name}({_operands(given)})"
        if not types:
            self.lines.append(call)
            return []
        result = self.emit(call)
        return [
            Value(
                result
                if len(types) == 1
                else self.emit(f"extractvalue {_result_type(len(types))} {result}, {i}"),
                t,
            )
            for i, t in enumerate(types)
        ]


def _operands(values: Sequence[Value]) -> str:
    return ", ".join(f"ptr {v.code}, i64 {v.size}" if v.size else f"i64 {v.code}" for v in values)


class _Function(_Expressions):
    """Translates statements."""

    def __init__(self, module: _Module, function: Callable[..., Any]) -> None:
        super().__init__(module, function)
        self.results: tuple[str, ...] | None = None
        self.loops: list[tuple[str, str]] = []
        """The blocks that `continue` and `break` go to, for each loop around the
        present statement.
        """

    def define(self, name: str, signature: Signature, linkage: str) -> tuple[str, ...]:
        """Add the function to the module; returns the types of its results."""
        parameters = [
            Value(self.name(), type_, self.name() if array else "") for type_, array in signature
        ]
        for parameter, value in zip(self.tree.args.args, parameters, strict=True):
            self._assign(ast.Name(parameter.arg), value)
        self._block(self.tree.body)
        result = _result_type(len(self.results or ()))
        inline = "noinline" if len(self.lines) > _MOST_INLINED else ""
        end = f"ret {result} zeroinitializer" if self.results else "ret void"
        self.module.lines += [
            f"define {linkage} {result} {name}({_operands(parameters)}) nounwind {inline} {{",
            *self.slots,
            *self.lines,
            end,
            "}",
        ]
        return self.results or ()

    def _block(self, statements: Sequence[ast.stmt]) -> None:
        for statement in statements:
            self.at = statement
            self._statement(statement)

    def _statement(self, s: ast.stmt) -> None:
        match s:
            case ast.Assign(targets=targets, value=value):
                found = self.values(value)
                for target in targets:
                    for part, number in zip(
                        target.elts if isinstance(target, ast.Tuple) else [target],
                        found,
                        strict=True,
                    ):
                        self._assign(part, number)
            case ast.AugAssign(target=ast.Subscript() as target, op=operator, value=value):
                place = self.element(target)
                self.store(place, self.operate(operator, self.load(place), self.value(value)))
            case ast.AugAssign(target=target, op=operator, value=value):
                self._assign(target, self.operate(operator, self.value(target), self.value(value)))
            case ast.If():
                self._if(s)
            case ast.While(test=test, body=body, orelse=[]):
                self._loop(lambda inside, end: self.branch(test, inside, end, inside), body)
            case ast.For(
                target=target,
                iter=ast.Call(func=ast.Name(id="range"), args=bounds),
                body=body,
                orelse=[],
            ):
                self._for(target, bounds, body)
            case ast.Continue() | ast.Break():
                self.end_block(f"br label {self.loops[-1][isinstance(s, ast.Break)]}")
            case ast.Return(value=result):
                self._return([] if result is None else self.values(result))
            case ast.Expr(value=ast.Call() as call):
                self.values(call)
            case ast.Pass() | ast.Expr(value=ast.Constant()):
                pass
            case _:
                self.refuse("unknown statement")

    def _assign(self, target: ast.expr, value: Value) -> None:
        match target:
            case ast.Subscript():
                self.store(self.element(target), value)
            case ast.Name(id=name) if value.size and name not in self.locals:
                self.locals[name] = value
            case ast.Name(id=name):
                if name not in self.locals:
                    self.locals[name] = Value(self.slot(), value.type)
                self.common(self.locals[name], value)
                self.store(self.locals[name], value)
            case _:
                self.refuse("only names and elements can be assigned to")

    def _if(self, s: ast.If) -> None:
        if isinstance(s.test, ast.Name) and s.test.id not in self.locals:
            self._block(s.body if self.known(s.test) else s.orelse)
            return
        yes, no = self.name(), self.name()
        end = self.name() if s.orelse else no
        self.branch(s.test, yes, no, yes)
        self._block(s.body)
        self.end_block(f"br label {end}", no)
        if s.orelse:
            self._block(s.orelse)
            self.end_block(f"br label {end}", end)

    def _loop(
        self,
        head: Callable[[str, str], None],
        body: Sequence[ast.stmt],
        step: Callable[[], None] = lambda: None,
    ) -> None:
        start, inside, again, end = self.name(), self.name(), self.name(), self.name()
        self.end_block(f"br label {start}", start)
        head(inside, end)
        self.loops.append((again, end))
        self._block(body)
        self.loops.pop()
        self.end_block(f"br label {again}", again)
        step()
        self.end_block(f"br label {start}", end)

    def _for(self, target: ast.expr, bounds: Sequence[ast.expr], body: Sequence[ast.stmt]) -> None:
        low, high = [_ZERO, *map(self.value, bounds[:2])][-2:]
        step, counter = self.known(bounds[2]) if bounds[2:] else 1, Value(self.slot())
        self.store(counter, low)

        def head(inside: str, end: str) -> None:
            now = self.load(counter)
            self.end_block(
                f"br i1 {self.compare(ast.Lt() if step > 0 else ast.Gt(), now, high)}, "
                f"label {inside}, label {end}",
                inside,
            )
            self._assign(target, now)

        self._loop(
            head,
            body,
            lambda: self.store(
                counter, Value(self.emit(f"add nsw i64 {self.load(counter).code}, {step}"))
            ),
        )

    def _return(self, values: Sequence[Value]) -> None:
        types = tuple(v.type for v in values)
        if self.results not in (None, types):
            self.refuse(f"an earlier `return` has the types {self.results}")
        self.results, type_, result = (
            types,
            _result_type(len(values)),
            "".join(v.code for v in values),
        )
        if len(values) > 1:
            result = "poison"
            for i, value in enumerate(values):
                result = self.emit(f"insertvalue {type_} {result}, i64 {value.code}, {i}")
        self.end_block(f"ret {type_} {result}")
