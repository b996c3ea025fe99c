"""Computes the range of each number and index before code is generated.

Compiled code has 64 bits, and does not check indexes. So each plain number must fit, and each
element must be within the scope, unless it is only compared. Otherwise the interpreter answers.

An element is within the scope if it comes from a state or a binder, or if the generated code
caps it, as after `x + 1`. That leaves the elements that a spec writes as numbers.
"""

import math
import operator
from collections.abc import Iterable
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.errors import short_path
from ionian.language.types import INT, SeqType, SetType, SortType, Type, WindowType
from ionian.model_check.explore.common.contract import NotCompilable
from ionian.model_check.explore.native.generating.layout import Layout

_WORD = 2**63
_MAX_MEMBERS = 2**32
"""No row holds more members of a set."""
_OPERATORS = {"+": operator.add, "-": operator.sub, "*": operator.mul, "//": operator.floordiv}


@dataclass(frozen=True)
class Range:
    """The least and the greatest value of a number."""

    low: int
    high: int

    @classmethod
    def of(cls, *numbers: int) -> Range:
        """The least range with all these numbers."""
        return cls(min(numbers), max(numbers))

    def combined(self, sign: str, other: Range) -> Range:
        """The range of `self sign other`. A divisor is always positive."""
        if sign == "%":
            return Range(0, other.high - 1)
        apply = _OPERATORS[sign]
        corners = [apply(a, b) for a in (self.low, self.high) for b in (other.low, other.high)]
        return Range.of(*corners)


type Names = dict[str, Range]
_NO_NUMBER = Range(0, 0)


def check_ranges(layout: Layout, nodes: Iterable[object]) -> None:
    """Raise NotCompilable if a number in some actions or expressions may not fit."""
    ranges = _Ranges(layout)
    for node in nodes:
        ranges.visit(node, {})


def beyond_scope(layout: Layout, e: ir.Expr) -> bool:
    """Whether an expression is the number of an element that the scope does not have."""
    match e:
        case ir.Some():
            return beyond_scope(layout, e.value)
        case ir.Const(type=SortType(), value=int() as number):
            return not 0 <= number < layout.size(e.type)
        case ir.Constant(type=SortType()):
            return layout.protocol.context.constants[e.name] >= layout.size(e.type)
    return False


class _Ranges:
    def __init__(self, layout: Layout) -> None:
        self.layout = layout

    def visit(self, node: object, names: Names) -> None:
        match node:
            case ir.Expr():
                self.range_of(node, names)
            case ir.Let():
                self._bind(node.name, self.range_of(node.value, names), names)
            case ir.Perform():
                inner = self._arguments(node.procedure, node.arguments, names)
                for statement in node.procedure.body:
                    self.visit(statement, inner)
            case _:
                self._parts(node, names)

    def range_of(self, e: ir.Expr, names: Names) -> Range:
        """The range of a plain number. Also checks all parts of any expression."""
        if beyond_scope(self.layout, e):
            raise _refusal(e, f"this {e.type} is outside the scope")
        match e:
            case ir.Call():
                return self.range_of(e.helper.body, self._arguments(e.helper, e.arguments, names))
            case ir.LetIn():
                self._bind(e.name, self.range_of(e.value, names), names)
                return self.range_of(e.body, names)
            case ir.Compare():
                for side in (e.left, e.right):
                    self._compared(side, names)
            case ir.Shift():
                self.visit(e.of, names)
                elements = Range(0, self.layout.greatest(e.type))
                _fitting(e, elements.combined(e.operator, self.range_of(e.by, names)))
            case _ if e.type == INT:
                return _fitting(e, self._number(e, names))
            case _:
                self._parts(e, names)
        return _NO_NUMBER

    def _compared(self, e: ir.Expr, names: Names) -> None:
        literal = e.value if isinstance(e, ir.Some) else e
        if isinstance(literal, ir.Const):
            _fitting(e, Range.of(literal.value or 0))
        elif isinstance(literal, ir.Constant):
            _fitting(e, self._number(literal, names))
        else:
            self.visit(e, names)

    def _number(self, e: ir.Expr, names: Names) -> Range:
        match e:
            case ir.Const(value=int() as number):
                return Range.of(number)
            case ir.Constant():
                return Range.of(self.layout.protocol.context.constants[e.name])
            case ir.SortSize():
                return Range.of(self.layout.size(e.of))
            case ir.Name() if e.name in names:
                return names[e.name]
            case ir.Ordinal():
                self.visit(e.of, names)
                return Range(0, self.layout.greatest(e.of.type))
            case ir.Size():
                self.visit(e.of, names)
                return Range(0, self._max_members(e.of.type))
            case ir.Arithmetic():
                left = self.range_of(e.left, names)
                return left.combined(e.operator, self.range_of(e.right, names))
            case ir.Extremum():
                return _either(self.range_of(e.left, names), self.range_of(e.right, names))
            case ir.Conditional():
                self.visit(e.condition, names)
                return _either(self.range_of(e.then, names), self.range_of(e.otherwise, names))
            case ir.Total() | ir.ExtremumOver():
                for binder in e.binders:
                    self.visit(binder, names)
                terms = math.prod(map(self._rounds, e.binders)) if isinstance(e, ir.Total) else 1
                return self.range_of(e.body, names).combined("*", Range(0, terms))
        raise _refusal(e, "the native engine does not know the range of this number")

    def _max_members(self, type_: Type) -> int:
        if isinstance(type_, SeqType | WindowType):
            return self.layout.capacity(type_)
        assert isinstance(type_, SetType)
        return self.layout.values(type_.of) or _MAX_MEMBERS

    def _rounds(self, binder: ir.Binder) -> int:
        return self.layout.values(binder.type) or _MAX_MEMBERS

    def _parts(self, node: object, names: Names) -> None:
        for part in ir.children(node):
            self.visit(part, names)

    def _arguments(
        self, called: ir.Helper | ir.Procedure, arguments: tuple[ir.Expr, ...], names: Names
    ) -> Names:
        pairs = zip(called.parameters, arguments, strict=True)
        return {name: self.range_of(argument, names) for (name, _), argument in pairs}

    @staticmethod
    def _bind(name: str, found: Range, names: Names) -> None:
        """Both branches of an `if` may define a name, so its range only grows."""
        names[name] = _either(names.get(name, found), found)


def _either(one: Range, other: Range) -> Range:
    return Range.of(one.low, one.high, other.low, other.high)


def _fitting(e: ir.Expr, found: Range) -> Range:
    # The code of an Option is one more than its value.
    if found.low <= -_WORD or found.high >= _WORD - 1:
        raise _refusal(e, "this number may not fit in the 64 bits of the native engine")
    return found


def _refusal(e: ir.Expr, reason: str) -> NotCompilable:
    return NotCompilable(f"{short_path(str(e.place))}: {reason}" if e.place.file else reason)
