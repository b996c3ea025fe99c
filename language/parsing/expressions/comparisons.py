"""Parses comparisons: `a < b`, `x is None`, `m in self.sent`, `(a, b) <= (c, d)`."""

import ast
import enum
from dataclasses import replace

from ionian.language import ir
from ionian.language.declarations.annotations import read_type
from ionian.language.errors import SpecError
from ionian.language.parsing.context import Part, unwrap
from ionian.language.parsing.expressions.binders import Binders
from ionian.language.parsing.expressions.coercions import coerce
from ionian.language.parsing.expressions.fixed_values import FixedValues
from ionian.language.parsing.expressions.list_advice import refuse_lists
from ionian.language.parsing.expressions.operators import Operators, is_untyped
from ionian.language.parsing.expressions.shapes import has_shape
from ionian.language.parsing.idioms.lists import (
    Kind,
    are_opposite,
    kinds_within,
    listed_as,
    refuse_as_set,
    refuse_unlike_orders,
    set_types_in,
)
from ionian.language.parsing.orders import OppositeLists
from ionian.language.parsing.sharing.notes import noted
from ionian.language.parsing.tuples import parts
from ionian.language.rewriting.conversions import Site
from ionian.language.rewriting.desugaring import Parsed
from ionian.language.rewriting.origins import origin_of
from ionian.language.rewriting.templates import expression
from ionian.language.scope_bounds.conditions import all_of, choice, compare, exists, negated
from ionian.language.source import text_as_owner
from ionian.language.types import (
    BOOL,
    INT,
    EnumType,
    MapType,
    NoneType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    TupleType,
    Type,
    WindowType,
    closure,
    content_of,
    is_ordered,
)

_COMPARE = {ast.Eq: "==", ast.NotEq: "!=", ast.Lt: "<", ast.LtE: "<=", ast.Gt: ">", ast.GtE: ">="}


class Comparisons(Part):
    """Turns comparisons into IR."""

    fixed: FixedValues
    operators: Operators
    binders: Binders

    def chain(self, node: ast.Compare, expected: Type | None) -> ir.Expr:
        """`a < b`, or `a < b <= c`."""
        if shape := origin_of(node).shape:
            return has_shape(self.parser, node.left, shape)
        lefts = [node.left, *node.comparators[:-1]]
        links = zip(lefts, node.ops, node.comparators, strict=True)
        return all_of(*(self.comparison(node, *link) for link in links))

    def comparison(self, node: ast.expr, left: ast.expr, op: ast.cmpop, right: ast.expr) -> ir.Expr:
        """One comparison. Errors point at `node`."""
        place = self.source.place(node)
        if isinstance(op, (ast.Is, ast.IsNot)):
            test = self._identity(node, left, right)
            return test if isinstance(op, ast.Is) else negated(test, place)
        if isinstance(op, (ast.In, ast.NotIn)):
            test = self._membership(left, right, place)
            return test if isinstance(op, ast.In) else negated(test, place)
        if isinstance(left, ast.Tuple) and isinstance(right, ast.Tuple):
            return self._tuples(node, left.elts, op, right.elts)
        operator = _COMPARE[type(op)]
        is_order = operator not in ("==", "!=")
        try:
            a, b = self._compared(left, right)
        except SpecError:
            if not is_order:
                refuse_lists(self.binders, node, [left, right], is_negated=operator == "!=")
            raise
        if not is_order and (exact := self._of_opposite_lists(node, left, a, b)):
            return exact
        self._refuse_unlike_classes(node, a, b, is_order)
        if is_order:
            a, b = unwrap(a), unwrap(b)
        if isinstance(a.type, TupleType):
            lefts: list[ast.expr] = [Parsed(part, left) for part in parts(a)]
            return self._tuples(node, lefts, op, [Parsed(part, right) for part in parts(b)])
        if is_order:
            return self._order(node, compare(a, operator, b, place))
        if a.type == NoneType():
            return ir.Const(type=BOOL, value=operator == "==", place=place)
        if ir.is_variable(a) or ir.is_variable(b):
            assert isinstance(a.type, MapType)
            each = f"all(self.x[k] == self.y[k] for k in {a.type.keys[0]})"
            instead = f"compare their entries: {each}"
            self.source.error(node, "a spec cannot compare whole maps", instead)
        return compare(a, operator, b, place)

    def _of_opposite_lists(
        self, node: ast.expr, left: ast.expr, a: ir.Expr, b: ir.Expr
    ) -> ir.Expr | None:
        """An ascending list equals a descending one only if it has at most one entry.

        None for any other comparison, and for one that is only a part of `node`.
        """
        if not isinstance(a.type, SetType) or not isinstance(node, ast.Compare):
            return None
        if node.left is not left or node.ops[1:]:
            return None
        is_opposite = are_opposite(self.parser, a, b)
        # The parser may read a line once for each branch above it, but CPython has one text.
        if self.source.choices.setdefault(Site.of(node), is_opposite) != is_opposite:
            instead = "put set(...) around each list to compare the members"
            self.source.refuse(node, "compares lists whose orders vary", instead)
        if not is_opposite:
            return None
        text = "set(A) == set(B) and len(set(A)) <= 1"
        if isinstance(node.ops[0], ast.NotEq):
            text = f"not ({text})"
        meant = expression(node, text, A=left, B=node.comparators[0])
        self.parser.replace(node, meant)
        return noted(self.parser.parse(meant, BOOL), OppositeLists(self.source.place(node)))

    def _refuse_unlike_classes(
        self, node: ast.expr, a: ir.Expr, b: ir.Expr, is_order: bool = False
    ) -> None:
        """In Python, a list equals no set and no tuple, and its `<=` is not that of sets."""
        if isinstance(a, ir.Const) or isinstance(b, ir.Const):
            return  # such as None
        kinds = listed_as(self.parser, a) | listed_as(self.parser, b)
        problem = "compares a list by its order or its type"
        if isinstance(content_of(a.type), SetType):
            if kinds - {Kind.DECLARED} and (is_order or len(kinds) > 1):
                instead = "put set(...) around both sides to compare the members"
                self.source.refuse(node, problem, instead)
        elif Kind.TUPLE in kinds and len(kinds) > 1:  # a `Seq` counts as a list
            self.source.refuse(node, problem, "put list(...) around both sides")
        if not isinstance(a.type, TupleType):  # whose values are compared one by one
            self._refuse_unlike_lists(node, a, b)

    def _refuse_unlike_lists(self, node: ast.expr, a: ir.Expr, b: ir.Expr) -> None:
        """Refuse lists, also within other values, that `==` must not compare as sets."""
        if isinstance(content_of(a.type), MapType | TupleType):
            for type_ in set_types_in(a.type):
                if kinds_within(self.parser, a, type_) != kinds_within(self.parser, b, type_):
                    instead = "put set(...) around each list to compare the members"
                    self.source.refuse(node, "compares a list with a set or a tuple", instead)
        refuse_unlike_orders(self.parser, node, a.type, a, b)

    def _identity(self, node: ast.expr, left: ast.expr, right: ast.expr) -> ir.Expr:
        """`x is None`, or `role is Role.LEADER`."""
        if not (isinstance(right, ast.Constant) and right.value is None):
            type_ = content_of(self.parser.parse(right).type)
            if type_ != BOOL and not isinstance(type_, EnumType):
                problem = f"`is` cannot compare values of type {type_}"
                self.source.error(node, problem, "write == instead")
            return self.comparison(node, left, ast.Eq(), right)
        option = self.parser.presence(left) or self.parser.parse(left)
        if option.type == NoneType():
            return ir.Const(type=BOOL, value=True)
        if not isinstance(option.type, OptionType):
            problem = f"`{ast.unparse(left)}` has type {option.type}, so it is never None"
            self.source.error(node, problem, "remove the comparison, or declare it as an Option")
        return ir.IsNone(type=BOOL, option=option, place=self.source.place(node))

    def _order(self, node: ast.expr, test: ir.Compare) -> ir.Expr:
        """A comparison with `<`, `<=`, `>` or `>=`."""
        a, b = test.left, test.right
        if isinstance(a.type, SetType):
            if test.operator in ("<=", ">="):
                return test
            both = replace(test, operator=f"{test.operator}="), replace(test, operator="!=")
            return ir.Junction(type=BOOL, operator="and", operands=both, place=test.place)
        if (
            isinstance(a.type, EnumType)
            and a.type.cls.__bases__ == (enum.IntEnum,)
            and {"__lt__", "__le__", "__gt__", "__ge__"}.isdisjoint(vars(a.type.cls))
        ):
            return self.parser.after_evaluating([a, b], _order_of_members(test.ascending, a.type))
        if a.type == BOOL and origin_of(node).compares_keys:
            is_less = all_of(negated(test.ascending.left), test.ascending.right)
            return self.parser.after_evaluating([a, b], is_less)
        if a.type != INT and not is_ordered(a.type):
            problem = f"values of type {a.type} have no order"
            self.source.error(node, problem, instead_of_order(a.type))
        if any(isinstance(x, ir.Const) and x.value and is_ordered(x.type) for x in (a, b)):
            # The number may be beyond the scope.
            return replace(test, left=_number_of(a), right=_number_of(b))
        return test

    def _compared(self, left: ast.expr, right: ast.expr) -> tuple[ir.Expr, ir.Expr]:
        """Both sides of a comparison.

        Only here may a number represent an element of an ordered sort.
        """
        number = self.parser.written_number(right)
        if number is None and self.parser.written_number(left) is not None:
            b, a = self._compared(right, left)
            return a, b
        if number is None or number < 0:
            return self.operators.alike(left, right, None, compared=True)
        a = self.parser.parse(left)
        if a.type == INT:
            return a, self.parser.parse(right)
        type_ = content_of(a.type)
        if not is_ordered(type_):
            problem = f"the number {number} is compared with a value of type {a.type}"
            self.source.error(right, problem, "only values of an ordered sort compare with numbers")
        element = ir.Const(type=type_, value=number, place=self.source.place(right))
        return a, coerce(self.parser, right, element, a.type)

    def _tuples(
        self, node: ast.expr, left: list[ast.expr], op: ast.cmpop, right: list[ast.expr]
    ) -> ir.Expr:
        """`(time, n) < (other, m)`: the first pair that differs decides."""
        if len(left) != len(right):
            instead = "compare tuples of equal length: (a, b) < (c, d)"
            self.source.error(node, f"the tuples have {len(left)} and {len(right)} values", instead)
        if_equal, place = isinstance(op, (ast.Eq, ast.LtE, ast.GtE)), self.source.place(node)
        test: ir.Expr = ir.Const(type=BOOL, value=if_equal, place=place)
        for a, b in reversed(list(zip(left, right, strict=True))):
            same = self.comparison(node, a, ast.Eq(), b)
            other = self.comparison(node, a, op, b)
            test = choice(same, test, other, place)
        # Python evaluates all values before it compares the first.
        for part in reversed((*left, *right)):
            if not is_untyped(self.parser, part):
                test = self.parser.after_evaluating([self.parser.parse(part)], test)
        return test

    def _membership(self, left: ast.expr, right: ast.expr, place: ir.Place) -> ir.Expr:
        if fixed := self.fixed.collection(right):
            return self.fixed.contains(fixed, left)
        if isinstance(right, ast.Tuple | ast.List):
            return self._among(left, right, place)
        if isinstance(self.parser.global_value(right), type):
            return self._of_sort(left, right, place)
        if self.parser.called_on_value(right) in ("indices", "values") or self.env.listing(right):
            return self._among_entries(left, right)
        try:
            members = self.parser.value(right)
        except SpecError:
            # No set of the language holds plain numbers, but the test is the same as for a tuple.
            parse = self.parser.parse
            if isinstance(right, ast.Set) and any(parse(e).type == INT for e in right.elts):
                return self._among(left, right, place)
            if isinstance(right, ast.ListComp):
                return self._among_entries(left, right)
            raise
        if isinstance(members.type, SeqType | WindowType):
            return self._among_entries(left, right)
        if isinstance(members.type, TupleType):
            return self._among(left, ast.Tuple([Parsed(e, right) for e in parts(members)]), place)
        if not isinstance(members.type, SetType):
            instead = "write a set, or the values: x in (a, b)"
            if isinstance(members.type, MapType):
                entry = f"{text_as_owner(right)}[{ast.unparse(left)}]"
                instead = f"a map has every key: let it hold Options, and write {entry} is not None"
            problem = f"`in` needs a set, got `{ast.unparse(right)}` of type {members.type}"
            self.source.error(right, problem, instead)
        if not self._is_element(left, members.type.of):
            return self._among_entries(left, right)
        element = self.parser.parse(left, members.type.of)
        refuse_as_set(self.parser, left, element)
        self._refuse_unlike_lists(left, element, members)
        return ir.Member(type=BOOL, element=element, set=members, place=place)

    def _is_element(self, node: ast.expr, type_: Type) -> bool:
        """False for a value that Python can test for membership, but that may have another type."""
        if is_untyped(self.parser, node) or not isinstance(type_, SortType | EnumType | TupleType):
            return True
        value = self.parser.trial(node)
        if isinstance(value.type, OptionType):
            return value in self.env.known
        return INT not in closure([value.type])

    def _among_entries(self, left: ast.expr, right: ast.expr) -> ir.Expr:
        """`x in s` as `any(x == each for each in s)`."""
        value = self.parser.parse(left)
        each = ast.copy_location(ast.Name("each", ast.Load()), right)
        with self.env.inner():
            binders = self.binders.bind([ast.comprehension(each, right, [], 0)])
            entry = Parsed(self.parser.parse(each), right)
            same = self.comparison(left, entry, ast.Eq(), Parsed(value, left))
        return self.parser.after_evaluating([value], exists(binders, same))

    def _of_sort(self, left: ast.expr, right: ast.expr, place: ir.Place) -> ir.Expr:
        """`n in Node`, which is true unless n is a sum beyond the last element."""
        type_ = read_type(self.source, right)
        if not isinstance(type_, SortType | EnumType):
            self.source.error(right, f"`in` needs a set, got the type {type_}", "remove the test")
        if not self._is_element(left, type_):
            return self._among_entries(left, right)
        element = self.parser.parse(left, type_)
        if not type_.ordered:
            true = ir.Const(type=BOOL, value=True, place=place)
            return self.parser.after_evaluating([element], true)
        each = self.parser.new_binder("each", type_)
        return exists((each,), compare(element, "==", each.as_name, place), place)

    def _among(
        self, left: ast.expr, right: ast.Tuple | ast.List | ast.Set, place: ir.Place
    ) -> ir.Expr:
        """`x in (a, b)`."""
        if not right.elts:
            self.source.error(right, "`in ()` is always false", "write the values: x in (a, b)")
        pairs = [self._compared(left, member) for member in right.elts]
        for a, b in pairs:
            self._refuse_unlike_classes(left, a, b)
        if any(isinstance(a.type, TupleType) for a, _ in pairs):
            equal = tuple(self.comparison(left, left, ast.Eq(), member) for member in right.elts)
            some = ir.Junction(type=BOOL, operator="or", operands=equal, place=place)
            return self.parser.after_evaluating([member for _, member in pairs], some)
        later = [member for _, member in pairs[1:]]
        partial = ir.may_lack_value(*later) or ir.may_leave_scope(*later)
        if ir.may_lack_value(*later) and all(member.type != INT for _, member in pairs):
            return self._among_all(pairs, place)
        tests = tuple(compare(a, "==", b, place) for a, b in pairs)
        some = ir.Junction(type=BOOL, operator="or", operands=tests, place=place)
        # No set holds plain numbers. Local names evaluate them all before the first comparison.
        return self.parser.after_evaluating([*pairs[0], *later] if partial else [], some)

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
        members = ir.SetExpr(type=SetType(type_), elements=tuple(choices), place=place)
        return ir.Member(type=BOOL, element=element, set=members, place=place)


def _number_of(element: ir.Expr) -> ir.Expr:
    if isinstance(element, ir.Const):
        return ir.Const(type=INT, value=element.value, place=element.place)
    return ir.Ordinal(type=INT, of=element, place=element.place)


def _order_of_members(test: ir.Compare, type_: EnumType) -> ir.Expr:
    """`a < b` or `a <= b` for an IntEnum, as a list of the pairs for which it holds."""

    def is_member(value: ir.Expr, index: int) -> ir.Expr:
        return compare(value, "==", ir.Const(type=type_, value=index))

    numbers = [getattr(type_.cls, name).value for name in type_.members]
    cases = (
        all_of(is_member(test.left, i), is_member(test.right, j))
        for i, low in enumerate(numbers)
        for j, high in enumerate(numbers)
        if low < high or (low == high and test.operator == "<=")
    )
    never = ir.Const(type=BOOL, value=False)
    return ir.Junction(type=BOOL, operator="or", operands=(never, *cases), place=test.place)


def instead_of_order(type_: Type) -> str:
    """How to compare values of a type that has no order."""
    if isinstance(type_, SortType):
        return f"declare `class {type_}(Ordered)`"
    if type_ == BOOL:
        return "put int(...) around each bool"
    if isinstance(type_, RecordType):
        fields = [f"x.{name}" for name, of in type_.fields if is_ordered(of)]
        if fields:
            return f"compare their fields: ({', '.join(fields)})"
    return "only numbers, elements of an Ordered sort and tuples of these are ordered"
