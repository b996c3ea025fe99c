"""Parses conditions, `and`, `or` and `a if c else b`, and gives two operands one type."""

import ast
from collections.abc import Callable
from dataclasses import replace

from ionian.language import ir
from ionian.language.parsing.context import Parser, Part, unwrap
from ionian.language.parsing.environment import Known, is_known, shown
from ionian.language.parsing.expressions.coercions import as_number, coerce, common_type
from ionian.language.parsing.expressions.fixed_values import FixedValues, number
from ionian.language.parsing.idioms.rewrites import as_choice
from ionian.language.parsing.sharing import notes
from ionian.language.rewriting.conversions import Site
from ionian.language.rewriting.desugaring import Branch
from ionian.language.rewriting.templates import expression
from ionian.language.scope_bounds.conditions import choice, compare, negated
from ionian.language.types import (
    BOOL,
    INT,
    NoneType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    TupleType,
    Type,
    WindowType,
    content_of,
)

REFERENCE = "docs/reference/language.md lists what a spec can use"


class Operators(Part):
    """Turns logical operators into IR."""

    fixed: FixedValues

    def condition(self, node: ast.expr) -> ir.Expr:
        """An expression whose truth Python tests. A set or a sequence is true unless it is empty.

        Elsewhere `s and x` is not a bool: its value may be the set.
        """
        place = self.source.place(node)
        if isinstance(node, ast.BoolOp):
            return replace(self._junction(node, self.condition), place=place)
        if isinstance(node, ast.IfExp):
            test = self.condition(node.test)
            with self.env.inner(shown(test, True)):
                then = self.condition(node.body)
            with self.env.inner(shown(test, False)):
                otherwise = self.condition(node.orelse)
            return choice(test, then, otherwise, place)
        fixed = self.fixed.collection(node)
        if fixed and fixed.has(set, frozenset, tuple, list, dict):
            return replace(self.fixed.measured(fixed, bool), place=place)
        if self.env.listing(node):
            return self.parser.parse(expression(node, "any(True for each in S)", S=node))
        presence = self.parser.presence(node)
        if presence and _is_always_true(self.parser.type_of(node)):
            return negated(ir.IsNone(type=BOOL, option=presence, place=place), place)
        value = self.parser.parse(node)
        if isinstance(value.type, OptionType) and _is_always_true(value.type.of):
            return negated(ir.IsNone(type=BOOL, option=value, place=place), place)
        if isinstance(value.type, OptionType) and is_known(value, self.env.known):
            value = coerce(self.parser, node, value, value.type.of)
        if not isinstance(value.type, SetType | SeqType | WindowType):
            return coerce(self.parser, node, value, BOOL)
        return compare(size_of(value, place), ">", number(0), place)

    def boolean(self, node: ast.BoolOp, expected: Type | None) -> ir.Expr:
        """`a and b` or `a or b` as a value."""
        if expected != BOOL and (meant := as_choice(self.parser, node)):
            self.parser.replace(node, meant)
            return self.parser.kept(meant, expected)
        return self._junction(node, lambda operand: self.parser.parse(operand, BOOL))

    def _junction(self, node: ast.BoolOp, parse: Callable[[ast.expr], ir.Expr]) -> ir.Expr:
        operator = "and" if isinstance(node.op, ast.And) else "or"
        operands: list[ir.Expr] = []
        with self.env.inner():
            for value in node.values:
                operands.append(parse(value))
                self.env.known |= shown(operands[-1], operator == "and")
        return ir.Junction(type=BOOL, operator=operator, operands=tuple(operands))

    def conditional(self, node: ast.IfExp, expected: Type | None) -> ir.Expr:
        """`a if c else b`."""
        condition = self.condition(node.test)
        if_true, if_false = shown(condition, True), shown(condition, False)
        then, otherwise = self.alike(node.body, node.orelse, expected, if_true, if_false)
        if expected is None:
            site = node.body.site if isinstance(node.body, Branch) else Site.of(node)
            self.parser.note_choice(node, site, then.type)
        return choice(condition, then, otherwise)

    def alike(
        self,
        left: ast.expr,
        right: ast.expr,
        expected: Type | None,
        on_left: Known = frozenset(),
        on_right: Known = frozenset(),
        compared: bool = False,
    ) -> tuple[ir.Expr, ir.Expr]:
        """Bring two expressions to one type.

        An Option wins over its content, and a typed value wins over a literal.

        Where they are only `compared`, a plain number wins over an element.
        """
        if expected is not None:
            return self._side(left, expected, on_left), self._side(right, expected, on_right)
        if is_untyped(self.parser, left):
            if is_untyped(self.parser, right):
                instead = "make one of the two a variable, a parameter or a value like Term(0)"
                self.source.refuse(left, f"and `{ast.unparse(right)}` have no type here", instead)
            b, a = self.alike(right, left, None, on_right, on_left, compared)
            return a, b
        a = self._side(left, None, on_left)
        if is_untyped(self.parser, right):
            wanted = OptionType(content_of(a.type)) if ast.unparse(right) == "None" else a.type
            if wanted == OptionType(INT):
                instead = "use an element of an ordered sort, such as Term(0)"
                self.source.refuse(left, "is a plain number, which is never None", instead)
            return coerce(self.parser, left, a, wanted), self._side(right, wanted, on_right)
        b = self._side(right, None, on_right)
        if compared and INT in (a.type, b.type):
            return as_number(self.parser, left, a), as_number(self.parser, right, b)
        if compared and isinstance(a.type, TupleType) and isinstance(b.type, TupleType):
            return a, b
        type_ = common_type(a, b)
        return coerce(self.parser, left, a, type_), coerce(self.parser, right, b, type_)

    def _side(self, node: ast.expr, expected: Type | None, shown_here: Known) -> ir.Expr:
        """Parse one of two expressions, with the facts that its own condition adds.

        If the condition shows that an Option holds a value, the Option is unwrapped.
        """
        with self.env.inner(shown_here):
            value = self.parser.parse(node, expected)
        is_shown = shown_here and value in shown_here  # the hash of an expression is expensive
        return unwrap(value) if expected is None and is_shown else value


def _is_always_true(type_: Type) -> bool:
    """Whether Python treats all values of a type as true. It does not for the term 0."""
    if not isinstance(type_, SortType | RecordType):
        return False
    return isinstance(type_, TupleType) or {"__bool__", "__len__"}.isdisjoint(dir(type_.cls))


def size_of(members: ir.Expr, place: ir.Place) -> ir.Expr:
    """The length of a set or a sequence. No engine has a value for a bare `Set()`."""
    if members.type == SetType(NoneType()):
        return replace(number(0), notes=(notes.SameAs(members),))
    return ir.Size(type=INT, of=members, place=place)


def is_untyped(parser: Parser, node: ast.expr) -> bool:
    """Whether an expression takes its type from what is beside it: None, `Set()`, a list."""
    if isinstance(node, Branch):
        node = node.value
    if isinstance(node, ast.Call):
        return parser.global_value(node.func) in (set, frozenset) and not node.args
    if isinstance(node, ast.Set):
        return all(parser.written_number(member) is not None for member in node.elts)
    if isinstance(node, ast.List):
        return True
    return isinstance(node, ast.Constant) and node.value is None
