"""Parses comparisons: `a < b`, `x is None`, `m in self.sent`, `(a, b) <= (c, d)`."""

from __future__ import annotations

import ast

from ionian.spec.language import ir
from ionian.spec.language.annotations import read_type
from ionian.spec.language.errors import SpecError
from ionian.spec.language.names import Names
from ionian.spec.language.types import (
    BOOL,
    INT,
    EnumType,
    MapType,
    OptionType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
    is_ordered,
)

_COMPARE = {ast.Eq: "==", ast.NotEq: "!=", ast.Lt: "<", ast.LtE: "<=", ast.Gt: ">", ast.GtE: ">="}


class Comparisons(Names):
    """Turns comparisons into IR."""

    def _Compare(self, node: ast.Compare, expected: Type | None) -> ir.Expr:
        lefts = [node.left, *node.comparators[:-1]]
        parts = tuple(
            self._comparison(node, left, op, right)
            for left, op, right in zip(lefts, node.ops, node.comparators, strict=True)
        )
        return (
            parts[0] if len(parts) == 1 else ir.Junction(type=BOOL, operator="and", operands=parts)
        )

    def _comparison(
        self, node: ast.Compare, left: ast.expr, op: ast.cmpop, right: ast.expr
    ) -> ir.Expr:
        place = self.source.place(node)
        if isinstance(op, (ast.Is, ast.IsNot)):
            if not (isinstance(right, ast.Constant) and right.value is None):
                self.source.error(node, "`is` compares only with None", "write == instead")
            option = self.parse(left)
            if not isinstance(option.type, OptionType):
                self.source.error(
                    node,
                    f"`{ast.unparse(left)}` has type {option.type}, so it is never None",
                    "remove the comparison, or declare it as an Option",
                )
            test: ir.Expr = ir.IsNone(type=BOOL, option=option, place=place)
            return test if isinstance(op, ast.Is) else ir.Not(type=BOOL, operand=test, place=place)
        if isinstance(op, (ast.In, ast.NotIn)):
            test = self._membership(left, right, place)
            return test if isinstance(op, ast.In) else ir.Not(type=BOOL, operand=test, place=place)
        if isinstance(left, ast.Tuple) and isinstance(right, ast.Tuple):
            return self._tuples(node, left.elts, op, right.elts)
        operator = _COMPARE[type(op)]
        a, b = self._compared(left, right)
        if operator not in ("==", "!="):
            a, b = self._unwrapped(a), self._unwrapped(b)
            if any(isinstance(x, ir.Const) and x.value and is_ordered(x.type) for x in (a, b)):
                # The number may lie beyond the scope.
                a, b = (self._plain(x) for x in (a, b))
            ordered = a.type == INT or is_ordered(a.type)
            if not ordered and not (operator in ("<=", ">=") and isinstance(a.type, SetType)):
                self.source.error(
                    node,
                    f"values of type {a.type} have no order",
                    "only values of an Ordered sort compare with <; sets compare with <=",
                )
        if ir.is_variable(a) or ir.is_variable(b):
            assert isinstance(a.type, MapType)
            self.source.error(
                node,
                "a spec cannot compare whole maps",
                f"compare their entries: all(self.x[k] == self.y[k] for k in {a.type.keys[0]})",
            )
        return ir.Compare(type=BOOL, operator=operator, left=a, right=b, place=place)

    def _compared(self, left: ast.expr, right: ast.expr) -> tuple[ir.Expr, ir.Expr]:
        """Both sides of a comparison.

        Only here may a number stand for an element of an ordered sort.
        """
        if self.written_number(left) is not None and self.written_number(right) is None:
            b, a = self._compared(right, left)
            return a, b
        number = self.written_number(right)
        if number is None or number < 0:
            return self._alike(left, right, None, compared=True)
        a = self.parse(left)
        if a.type == INT:
            return a, self.parse(right)
        type_ = a.type.of if isinstance(a.type, OptionType) else a.type
        if not is_ordered(type_):
            self.source.error(
                right,
                f"the number {number} is compared with a value of type {a.type}",
                "only values of an ordered sort compare with numbers",
            )
        return a, self.coerce(
            right, ir.Const(type=type_, value=number, place=self.source.place(right)), a.type
        )

    def _tuples(
        self, node: ast.Compare, left: list[ast.expr], op: ast.cmpop, right: list[ast.expr]
    ) -> ir.Expr:
        """`(time, n) < (other, m)`: the first pair that differs decides."""
        if len(left) != len(right):
            self.source.error(
                node,
                f"the tuples have {len(left)} and {len(right)} values",
                "compare tuples of one length: (a, b) < (c, d)",
            )
        found: ir.Expr = ir.Const(
            type=BOOL,
            value=isinstance(op, (ast.Eq, ast.LtE, ast.GtE)),
            place=self.source.place(node),
        )
        for a, b in reversed(list(zip(left, right, strict=True))):
            equal, decided = (
                self._comparison(node, a, ast.Eq(), b),
                self._comparison(node, a, op, b),
            )
            found = ir.Conditional(
                type=BOOL, condition=equal, then=found, otherwise=decided, place=found.place
            )
        # Python evaluates all values before it compares the first.
        for part in reversed([part for part in (*left, *right) if not self._untyped(part)]):
            value = self.parse(part)
            if ir.may_lack_value(value) or ir.may_leave_scope(value):
                found = ir.LetIn(
                    type=BOOL,
                    name=self.env.unique("compared"),
                    value=value,
                    body=found,
                    place=found.place,
                )
        return found

    @staticmethod
    def _plain(e: ir.Expr) -> ir.Expr:
        """The number of an element."""
        return (
            ir.Const(type=INT, value=e.value, place=e.place)
            if isinstance(e, ir.Const)
            else ir.Ordinal(type=INT, of=e, place=e.place)
        )

    def _membership(self, left: ast.expr, right: ast.expr, place: ir.Place) -> ir.Expr:
        if fixed := self.fixed.collection(right):
            return self.fixed.contains(fixed, left)
        if isinstance(left, ast.Tuple):
            found_text = f"a tuple is compared with the members of `{ast.unparse(right)}`"
            instead = "name a fixed set of pairs above the class, or use a set of records"
            self.source.error(left, found_text, instead)
        if isinstance(right, ast.Tuple):
            return self._among(left, right, place)
        if isinstance(self._global(right), type):
            return self._of_sort(left, right, place)
        try:
            members = self.parse(right)
        except SpecError:
            # No set of the language holds plain numbers, but the test is the same as for a tuple.
            if isinstance(right, ast.Set) and any(self.parse(e).type == INT for e in right.elts):
                return self._among(left, right, place)
            raise
        if not isinstance(members.type, SetType):
            instead = "write a set, or the values: x in (a, b)"
            if isinstance(members.type, (SeqType, WindowType)):
                instead = (
                    f"write any(entry == {ast.unparse(left)} for entry in {ast.unparse(right)})"
                )
            self.source.error(
                right,
                f"`in` needs a set, got `{ast.unparse(right)}` of type {members.type}",
                instead,
            )
        return ir.Member(
            type=BOOL, element=self.parse(left, members.type.of), set=members, place=place
        )

    def _of_sort(self, left: ast.expr, right: ast.expr, place: ir.Place) -> ir.Expr:
        """`n in Node`, which is true unless n is a sum beyond the last element."""
        type_ = read_type(self.source, right)
        if not isinstance(type_, SortType | EnumType):
            self.source.error(right, f"`in` needs a set, got the type {type_}", "remove the test")
        element = self.parse(left, type_)
        if not type_.ordered:
            return self.after_evaluating([element], ir.Const(type=BOOL, value=True, place=place))
        each = ir.Name(type=type_, name=self.env.unique("each"))
        same = ir.Compare(type=BOOL, operator="==", left=element, right=each, place=place)
        binders = (ir.Binder(each.name, type_, ir.SortDomain(type_)),)
        return ir.Quantifier(type=BOOL, operator="any", binders=binders, body=same, place=place)

    def after_evaluating(self, evaluated: list[ir.Expr], result: ir.Expr) -> ir.Expr:
        """A condition that Python reaches only if some values exist. A sum may be a key."""
        for value in reversed(evaluated):
            if ir.may_lack_value(value) or ir.may_leave_scope(value):
                name = self.env.unique("compared")
                result = ir.LetIn(
                    type=BOOL, name=name, value=value, body=result, place=result.place
                )
        return result

    def _among(self, left: ast.expr, right: ast.Tuple | ast.Set, place: ir.Place) -> ir.Expr:
        """`x in (a, b)`."""
        if not right.elts:
            self.source.error(right, "`in ()` is always false", "write the values: x in (a, b)")
        pairs = [self._compared(left, choice) for choice in right.elts]
        later = [choice for _, choice in pairs[1:]]
        partial = ir.may_lack_value(*later) or ir.may_leave_scope(*later)
        if ir.may_lack_value(*later) and all(choice.type != INT for _, choice in pairs):
            return self._among_all(pairs, place)
        tests = [
            ir.Compare(type=BOOL, operator="==", left=a, right=b, place=place) for a, b in pairs
        ]
        found = ir.Junction(type=BOOL, operator="or", operands=tuple(tests), place=place)
        # No set holds plain numbers. Local names evaluate them all before the first comparison.
        return self.after_evaluating([*pairs[0], *later] if partial else [], found)

    @staticmethod
    def _among_all(pairs: list[tuple[ir.Expr, ir.Expr]], place: ir.Place) -> ir.Expr:
        """Membership in some values, as a set and not as one comparison after another.

        Python evaluates all the values before it compares the first.
        """
        type_ = next((a.type for a, _ in pairs if isinstance(a.type, OptionType)), pairs[0][0].type)
        element, *choices = (
            e if e.type == type_ else ir.Some(type=type_, value=e, place=e.place)
            for e in (pairs[0][0], *(b for _, b in pairs))
        )
        return ir.Member(
            type=BOOL,
            element=element,
            set=ir.SetExpr(type=SetType(type_), elements=tuple(choices), place=place),
            place=place,
        )
