"""Parses unary and binary operators, and plain numbers.

Examples are `self.term[n] + 2`, `a | b`, `len(votes)` and `sum(...)`.

An element plus a number is an element, which may be beyond the scope (`scope_bounds/`).
A number plus an element is a number.
"""

import ast
from dataclasses import replace
from typing import NoReturn

from ionian.language import ir
from ionian.language.declarations.annotations import type_of_class
from ionian.language.parsing.context import Part, unwrap
from ionian.language.parsing.expressions.binders import Binders
from ionian.language.parsing.expressions.coercions import as_number, coerce
from ionian.language.parsing.expressions.fixed_values import FixedValues, number
from ionian.language.parsing.expressions.operators import size_of
from ionian.language.parsing.expressions.sequences import Sequences, empty_sequence
from ionian.language.parsing.idioms import lists
from ionian.language.parsing.idioms.rewrites import simplified
from ionian.language.rewriting.origins import origin_of
from ionian.language.scope_bounds.conditions import (
    all_of,
    choice,
    compare,
    either,
    negated,
    where,
)
from ionian.language.types import (
    BOOL,
    INT,
    EnumType,
    SeqType,
    SetType,
    SortType,
    TupleType,
    Type,
    WindowType,
    content_of,
    is_ordered,
    is_undecided,
)

SET_OPERATORS = {ast.BitOr: "|", ast.BitAnd: "&", ast.Sub: "-", ast.BitXor: "^"}
_ARITHMETIC = {ast.Add: "+", ast.Sub: "-", ast.Mult: "*", ast.FloorDiv: "//", ast.Mod: "%"}
_NUMBER_OPERATORS = "numbers have only +, -, *, // and %"


class Arithmetic(Part):
    """Turns arithmetic into IR."""

    fixed: FixedValues
    sequences: Sequences
    binders: Binders

    def binary(self, node: ast.BinOp, expected: Type | None) -> ir.Expr:
        """An operator between two numbers, elements, sets or sequences."""
        if isinstance(expected, SetType) or type(node.op) not in _ARITHMETIC:
            return self._set_operation(node, expected)
        if isinstance(node.op, ast.Mult) and ast.List in (type(node.left), type(node.right)):
            instead = "write out its entries, append one in each step, or use a Map[Index, T]"
            self.source.refuse(node, "repeats a list, which a spec cannot do", instead)
        if isinstance(node.left, ast.List) and isinstance(node.op, ast.Add):
            rest = self.parser.parse(node.right, expected and content_of(expected))
            front = self.parser.parse(node.left, rest.type)
            self._check_sum(node, front, lists.listed_as(self.parser, rest))
            return ir.Concat(type=rest.type, left=front, right=rest)
        left = empty_sequence(self.parser, node.left, expected) or self.parser.value(node.left)
        if isinstance(left.type, SeqType) and isinstance(node.op, ast.Add):
            if isinstance(node.right, ast.List | ast.Tuple):
                kind = lists.Kind.LIST if isinstance(node.right, ast.List) else lists.Kind.TUPLE
                self._check_sum(node, left, {kind})
                return self.sequences.appended(left, node.right)
            rest = self.parser.parse(node.right, left.type)
            self._check_sum(node, left, lists.listed_as(self.parser, rest))
            return ir.Concat(type=left.type, left=left, right=rest)
        if left.type != INT and not is_ordered(left.type):
            return self._set_operation(node, expected)
        operator = _ARITHMETIC[type(node.op)]
        by = self.parser.parse(node.right)
        right = as_number(self.parser, node.right, by)
        if is_ordered(left.type) and operator in ("+", "-"):
            if is_ordered(by.type) and by.type != left.type:
                instead = f"write int({ast.unparse(node.right)}) if you mean its number"
                self.source.refuse(node, f"combines {left.type} and {by.type}", instead)
            return self._shifted(left, operator, right)
        if operator in ("//", "%"):
            self._check_divisor(node, right)
        left = as_number(self.parser, node.left, left)
        return ir.Arithmetic(type=INT, operator=operator, left=left, right=right)

    def _check_sum(self, node: ast.BinOp, left: ir.Expr, right: set[lists.Kind]) -> None:
        """Python cannot add a list and a tuple. But `[*a, *b]` and a list's `+=` take both."""
        kinds, origin = lists.listed_as(self.parser, left), origin_of(node)
        takes_both = origin.made or (origin.changed_by and lists.Kind.TUPLE not in kinds)
        pairs = ({one, other} for one in kinds for other in right)
        if not takes_both and {lists.Kind.LIST, lists.Kind.TUPLE} in pairs:
            self.source.refuse(node, "adds a list and a tuple", "make both operands lists")

    def _set_operation(self, node: ast.BinOp, expected: Type | None) -> ir.Expr:
        operator = SET_OPERATORS.get(type(node.op))
        left = self.parser.parse(node.left, expected if isinstance(expected, SetType) else None)
        left = unwrap(left)
        if left.type == BOOL and operator in ("|", "&", "^"):
            return self._of_flags(left, operator, self.parser.parse(node.right, BOOL))
        if operator is None or not isinstance(left.type, SetType):
            self._refuse_operator(node, left.type)
        right = self.parser.parse(node.right, None if is_undecided(left.type) else left.type)
        left = coerce(self.parser, node.left, left, right.type)
        lists.refuse_as_set(self.parser, node.left, left)
        lists.refuse_as_set(self.parser, node.right, right)
        whole = ir.SetOperation(type=left.type, operator=operator, left=left, right=right)
        if operator != "^":
            return whole
        only_left = replace(whole, operator="-")
        only_right = replace(only_left, left=right, right=left)
        return replace(whole, operator="|", left=only_left, right=only_right)

    def _of_flags(self, left: ir.Expr, operator: str, right: ir.Expr) -> ir.Expr:
        """Unlike `or` and `and`, these operators always evaluate both sides."""
        if operator == "^":
            return compare(left, "!=", right)
        both = either(left, right) if operator == "|" else all_of(left, right)
        return self.parser.after_evaluating([right], both)

    def _refuse_operator(self, node: ast.BinOp, type_: Type) -> NoReturn:
        """Refuse an operator that values of a type lack, and name those that they have."""
        instead = f"values of type {type_} have no such operator"
        if isinstance(type_, SetType):
            instead = "sets have only |, &, - and ^"
        elif type_ == INT or is_ordered(type_):
            instead = _NUMBER_OPERATORS
        self.source.refuse(node, "is not allowed in a spec", instead)

    def unary(self, node: ast.UnaryOp, expected: Type | None) -> ir.Expr:
        """`not x` or `-x`."""
        if isinstance(node.op, ast.Not):
            return negated(self.parser.condition(node.operand))
        if not isinstance(node.op, ast.USub):
            self.source.refuse(node, "is not allowed in a spec", _NUMBER_OPERATORS)
        operand = as_number(self.parser, node.operand, self.parser.parse(node.operand))
        return ir.Arithmetic(type=INT, operator="-", left=number(0), right=operand)

    @staticmethod
    def _shifted(of: ir.Expr, operator: str, by: ir.Expr) -> ir.Expr:
        """The element at a given distance from another one."""
        if isinstance(by, ir.Const) and by.value == 1:
            return ir.Neighbour(type=of.type, of=of, by=1 if operator == "+" else -1)
        return ir.Shift(type=of.type, of=of, operator=operator, by=by)

    def _check_divisor(self, node: ast.BinOp, right: ir.Expr) -> None:
        """Refuse a divisor that may be 0."""
        is_positive = isinstance(right, ir.Const) and (right.value or 0) > 0
        if not is_positive and not isinstance(right, ir.SortSize):
            text = ast.unparse(node.right)
            instead = "divide by a positive literal, by a constant of the module, or by len(Node)"
            self.source.error(node.right, f"the divisor `{text}` may be 0", instead)

    def in_ring(self, node: ast.Call, operator: str) -> ir.Expr:
        """`next_in_ring(n)` is `Node(0) + (int(n) + 1) % len(Node)`."""
        example = f"{ast.unparse(node.func)}(n)"
        (argument,) = self.arguments(node, 1, "an element of an ordered sort", example)
        of, place = self.parser.value(argument), self.source.place(node)
        if not is_ordered(of.type):
            instead = "a ring needs an ordered sort: `class Node(Ordered)`"
            self.source.error(argument, f"values of type {of.type} do not form a ring", instead)
        start = as_number(self.parser, argument, of)
        size = ir.SortSize(type=INT, of=of.type, place=place)
        moved = ir.Arithmetic(type=INT, operator=operator, left=start, right=number(1), place=place)
        wrapped = replace(moved, operator="%", left=moved, right=size)
        first = ir.Const(type=of.type, value=0)
        return ir.Shift(type=of.type, of=first, operator="+", by=wrapped, place=place)

    def length(self, node: ast.Call) -> ir.Expr:
        """`len(x)`."""
        (argument,) = self.arguments(node, 1, "a set, a sequence or a sort", "len(self.votes)")
        if isinstance(cls := self.parser.global_value(argument), type):
            sort = type_of_class(self.source, argument, cls)
            if isinstance(sort, EnumType):
                return ir.Const(type=INT, value=len(sort.members))
            if not isinstance(sort, SortType):
                instead = "use len on a set, a sequence or a sort"
                self.source.error(argument, f"`len` cannot count `{sort}`", instead)
            return ir.SortSize(type=INT, of=sort)
        if fixed := self.fixed.collection(argument):
            return self.fixed.measured(fixed, len)
        argument = simplified(self.parser, argument)
        if isinstance(argument, ast.ListComp):
            with self.env.inner():
                binders = self.binders.bind(argument.generators)
                one = self.parser.after_evaluating([self.parser.parse(argument.elt)], number(1))
            return ir.Total(type=INT, binders=binders, body=one)
        of = self.parser.value(argument)
        is_local = isinstance(argument, ast.Name)
        if is_local and isinstance(of, ir.Name) and of.name in self.env.lengths:
            return self.env.lengths[of.name]
        if isinstance(of.type, TupleType):
            return self.parser.after_evaluating([of], ir.Const(type=INT, value=len(of.type.parts)))
        if not isinstance(of.type, (SetType, SeqType, WindowType)):
            problem = f"has type {of.type}, so it has no length"
            self.source.refuse(argument, problem, "use len on a set, a sequence or a sort")
        return size_of(of, self.source.place(node))

    def integer(self, node: ast.expr) -> ir.Expr:
        """A plain number for `int`, which counts True as 1."""
        value = self.parser.parse(node)
        if value.type != BOOL:
            return as_number(self.parser, node, value)
        return choice(value, number(1), number(0))

    def total(self, generator: ast.GeneratorExp | ast.ListComp) -> ir.Expr:
        """`sum(... for ...)`."""
        with self.env.inner():
            binders = self.binders.bind(generator.generators)
            body = self.parser.parse(generator.elt)
            if body.type == BOOL:
                # As a filter, the reductions can see that the sum rises with the condition.
                binders, body = where(binders, body), number(1)
            body = as_number(self.parser, generator.elt, body)
        return ir.Total(type=INT, binders=binders, body=body)
