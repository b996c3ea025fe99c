"""Writes LLVM's instructions for single operations on numbers and arrays."""

import ast
import functools
import itertools
import linecache
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple, NoReturn


class Value(NamedTuple):
    """An operand in LLVM IR, with the name of its NumPy type.

    An array has the operand of its `size`, and perhaps rows of `width` elements. A record, or a
    place that holds one, has a `kind` (`records.kind_of`).
    """

    code: str
    type: str = "int64"
    size: str = ""
    width: int = 0
    kind: Any = None

    @property
    def constant(self) -> bool:
        """Whether the value is an integer literal."""
        return self.code[0] not in "%@"


ZERO, ONE = Value("0"), Value("1")
ELEMENTS = {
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
_EQUALITIES = {ast.Eq: "eq", ast.NotEq: "ne"}
_ORDERS = {ast.Lt: "lt", ast.LtE: "le", ast.Gt: "gt", ast.GtE: "ge"}


@functools.lru_cache(maxsize=64)
def text_of(file: str) -> str:
    """The text from which the functions of a file are lowered."""
    return "".join(linecache.getlines(file))


@functools.lru_cache(maxsize=64)
def _definitions(text: str) -> dict[str, ast.FunctionDef]:
    """The functions and methods of a file, by their qualified names."""
    module = ast.parse(text).body
    scopes = [("", module), *((f"{c.name}.", c.body) for c in module if type(c) is ast.ClassDef)]
    members = ((prefix, member) for prefix, body in scopes for member in body)
    return {prefix + f.name: f for prefix, f in members if type(f) is ast.FunctionDef}


def result_type(count: int) -> str:
    """The type of a function's result, which has this many numbers."""
    return {0: "void", 1: "i64"}.get(count, f"[{count} x i64]")


class Instructions:
    """Writes the instructions of one function.

    Each local number has a slot on the stack; LLVM moves it into registers.
    """

    def __init__(self, function: Callable[..., Any]) -> None:
        self.tree = _definitions(text_of(function.__code__.co_filename))[function.__qualname__]
        self.at: ast.stmt = self.tree
        self.slots: list[str] = []
        self.lines: list[str] = []
        self.numbers = itertools.count(1)

    def refuse(self, reason: str) -> NoReturn:
        """Reject the current statement, which is outside the compiled subset of Python."""
        raise TypeError(
            f"cannot compile `{ast.unparse(self.at).splitlines()[0]}` in `{self.tree.name}`: "
            f"{reason}; see {__package__}.lowering"
        )

    def name(self) -> str:
        """A new name for a value or a block."""
        return f"%v{next(self.numbers)}"

    def emit(self, instruction: str) -> str:
        """Write an instruction; returns the name of its result."""
        name = self.name()
        self.lines.append(f"{name} = {instruction}")
        return name

    def slot(self, type_: str = "i64") -> str:
        """Allocate a stack slot, and return its address."""
        name = self.name()
        self.slots.append(f"{name} = alloca {type_}")
        return name

    def end_block(self, instruction: str, following: str = "") -> None:
        """End the current block with an instruction, and begin the following one."""
        self.lines.append(f"{instruction}\n{(following or self.name())[1:]}:")

    def address(self, array: Value, index: Value) -> Value:
        """The address of an element of an array, or a row."""
        number = ELEMENTS[array.type]
        element = f"[{array.width} x {number}]" if array.width else number
        code = self.emit(f"getelementptr {element}, ptr {array.code}, i64 {index.code}")
        return Value(code, array.type, str(array.width or ""))

    def load(self, place: Value) -> Value:
        """The number at an address. Numbers of fewer than 64 bits become signed ones."""
        element = ELEMENTS[place.type]
        loaded = self.emit(f"load {element}, ptr {place.code}")
        if element == "i64":
            return Value(loaded, place.type, kind=place.kind)
        extension = "sext" if place.type.startswith("int") else "zext"
        return Value(self.emit(f"{extension} {element} {loaded} to i64"))

    def store(self, place: Value, value: Value) -> None:
        """Write a number to an address."""
        element, code = ELEMENTS[place.type], value.code
        if place.type == "bool":
            code = self.emit(f"zext i1 {self.compare(ast.NotEq(), value, ZERO)} to i8")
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
        if not isinstance(operator, (*_EQUALITIES, *_ORDERS)):
            self.refuse("unknown comparison")
        if type(operator) in _ORDERS and any(isinstance(v.kind, type) for v in (left, right)):
            self.refuse("records have no order; compare their addresses")
        test = _EQUALITIES.get(type(operator)) or sign + _ORDERS[type(operator)]
        return self.emit(f"icmp {test} i64 {left.code}, {right.code}")

    def select(self, bit: str, then: Value, otherwise: Value) -> Value:
        """One of two numbers."""
        code = self.emit(f"select i1 {bit}, i64 {then.code}, i64 {otherwise.code}")
        return Value(code, self.common(then, otherwise))

    def operate(self, operator: ast.operator, left: Value, right: Value) -> Value:
        """A binary operation."""
        type_, operand = self.common(left, right), right.code
        if isinstance(left.kind, type) or isinstance(right.kind, type):
            self.refuse("a record is not a number")
        match operator:
            case ast.FloorDiv() | ast.Mod():
                return self._divide(left, right, isinstance(operator, ast.Mod))
            case ast.LShift() | ast.RShift():
                right_shift = "lshr" if type_ == "uint64" else "ashr"
                instruction = "shl" if isinstance(operator, ast.LShift) else right_shift
                if right.constant:
                    operand = str(int(operand) & 63)
                else:
                    operand = self.emit(f"and i64 {operand}, 63")
            case _:
                instruction = _OPERATORS.get(type(operator)) or self.refuse("unknown operator")
        return Value(self.emit(f"{instruction} i64 {left.code}, {operand}"), type_)

    def _divide(self, left: Value, right: Value, remainder: bool) -> Value:
        """Python's quotient, which rounds down, or its remainder.

        As in NumPy, a divisor of 0 gives 0.
        """
        if right.constant and int(right.code) > 0:
            return self._divide_by_positive(left, right, remainder)
        zero, negative = self.compare(ast.Eq(), right, ZERO), self.compare(ast.Lt(), right, ZERO)

        def mirrored(value: Value) -> Value:
            return self.select(negative, self.operate(ast.Sub(), ZERO, value), value)

        divisor = self.select(zero, ONE, mirrored(right))
        result = self._divide_by_positive(mirrored(left), divisor, remainder)
        return self.select(zero, ZERO, mirrored(result) if remainder else result)

    def _divide_by_positive(self, left: Value, right: Value, remainder: bool) -> Value:
        type_ = self.common(left, right)
        # For a negative x, x // d == ~(~x // d).
        is_signed = type_ == "int64"
        sign = self.operate(ast.RShift(), left, Value("63")) if is_signed else Value("0", type_)
        plain = self.emit(f"udiv i64 {self.operate(ast.BitXor(), left, sign).code}, {right.code}")
        quotient = self.operate(ast.BitXor(), Value(plain, type_), sign)
        if remainder:
            return self.operate(ast.Sub(), left, self.operate(ast.Mult(), quotient, right))
        return quotient


def operands_of(values: Sequence[Value], heap: str = "") -> str:
    """The arguments of a call. An array is two of them: its address and its size."""
    operands = [f"ptr {v.code}, i64 {v.size}" if v.size else f"i64 {v.code}" for v in values]
    return ", ".join([f"ptr {heap}", *operands] if heap else operands)
