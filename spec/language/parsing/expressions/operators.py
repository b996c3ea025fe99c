"""The base class of the expression parser: types, conversions, `and`, `or` and `if`.

Each syntax form has one method, here or in a subclass: `sequences.py`, `names.py`,
`comparisons.py`, `binders.py`, `arithmetic.py`, `maps.py`, `extrema.py` and `calls.py` each extend
the one before. A form without a method is refused, with a hint on what to write instead.
"""

from __future__ import annotations

import ast
import builtins
import inspect
from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING, Any, NoReturn

from ionian.spec.language import ir, values
from ionian.spec.language.declarations.annotations import read_type
from ionian.spec.language.execution.plain_values import conversion_to
from ionian.spec.language.parsing.environment import Environment
from ionian.spec.language.parsing.expressions.elements import as_element
from ionian.spec.language.parsing.expressions.fixed_constants import number
from ionian.spec.language.parsing.expressions.fixed_values import FixedValues
from ionian.spec.language.parsing.idioms.calls import meaning_of
from ionian.spec.language.parsing.idioms.operands import as_choice
from ionian.spec.language.parsing.narrowing import Known, shown
from ionian.spec.language.parsing.sharing import notes
from ionian.spec.language.parsing.tuples import parts, rebuilt, split, tuple_of
from ionian.spec.language.rewriting.conversions import REPLACED, Site
from ionian.spec.language.rewriting.desugaring import Parsed
from ionian.spec.language.source import Source
from ionian.spec.language.types import (
    BOOL,
    INT,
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
    content_of,
    is_ordered,
    is_undecided,
)

if TYPE_CHECKING:
    from ionian.spec.language.parsing.parser import Definitions

_BUILTINS = {
    f.__name__: f for f in (all, any, min, max, len, sum, int, bool, set, frozenset, range)
}

SET_METHODS: dict[str, ast.operator] = {
    "union": ast.BitOr(),
    "intersection": ast.BitAnd(),
    "difference": ast.Sub(),
    "symmetric_difference": ast.BitXor(),
}

REFERENCE = "docs/reference/language.md lists what a spec can use"


class Operators:
    """Turns an expression into IR of the expected type."""

    def __init__(self, source: Source, definitions: Definitions, env: Environment) -> None:
        self.source, self.definitions, self.env = source, definitions, env
        self.fixed = FixedValues(self, self._global)

    def parse(self, node: ast.expr, expected: Type | None = None) -> ir.Expr:
        """The IR of an expression, with its place in the source.

        It is coerced to the expected type if one is given.
        """
        if (simpler := self.simplified(node)) is not node:
            return self._with_notes(node, self.kept(simpler, expected))
        empty = self.parse_empty(node, expected)
        if empty is not None:
            return empty
        method: Callable[[Any, Type | None], ir.Expr] | None = getattr(
            self, f"_{type(node).__name__}", None
        )
        if method is None:
            self._refuse(node)
        fixed = self.fixed.find(node)
        found = self.fixed.value(fixed, expected) if fixed else method(node, expected)
        if found.place is ir.NOWHERE:
            found = replace(found, place=self.source.place(node))
        if fixed and fixed.has(set, list, dict):
            found = notes.noted_value(found, notes.FixedObject(fixed.name))
        found = self._with_notes(node, found)
        return found if expected is None else self.coerce(node, found, expected)

    def _with_notes(self, node: ast.expr, found: ir.Expr) -> ir.Expr:
        """A value with what its text says about Python's objects."""
        if not notes.has_collection(found.type):
            return found
        function = self.called(node.func) if isinstance(node, ast.Call) else None
        note = notes.note_for(node, function, self.source.place(node), self.env.states)
        if line := vars(node).get("changed_by"):
            note = self._change_of_name(line)
        return rebuilt(found, lambda part: notes.noted_value(part, note)) if note else found

    def _change_of_name(self, line: ast.AugAssign) -> notes.Changed:
        """See `statements/local_names.py`."""
        raise NotImplementedError

    def simplified(self, node: ast.expr) -> ast.expr:
        """The simpler expression that an idiom means, which CPython then runs, too."""
        simpler = meaning_of(self, node)
        if simpler is not None:
            self.replace(node, simpler)
        return simpler or node

    def replace(self, node: ast.expr, simpler: ast.expr) -> None:
        """Let CPython run one expression in place of another."""
        self.source.edits[Site.of(node, REPLACED)] = simpler

    def type_of(self, node: ast.expr, unwraps: bool = True) -> Type:
        """The type of an expression, or of an Option's content. This uses up no name of the IR."""
        taken = set(self.env.taken)
        found = (self.value(node) if unwraps else self.parse(node)).type
        self.env.forget_names_except(taken)
        return found

    def called(self, node: ast.expr) -> object:
        """The object behind a name of the module or of Python, with or without dots. Else None."""
        match node:
            case ast.Attribute(value=owner, attr=name) if inspect.ismodule(self.called(owner)):
                return getattr(self.called(owner), name, None)
            case ast.Name(id=name) if name not in self.env.locals and name not in self.source.local:
                return self.source.names.get(name, vars(builtins).get(name))
        return None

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
            return ir.Conditional(
                type=BOOL, condition=test, then=then, otherwise=otherwise, place=place
            )
        fixed = self.fixed.collection(node)
        if fixed and fixed.has(set, frozenset, tuple, list, dict):
            return replace(self.fixed.is_filled(fixed), place=place)
        found = self.parse(node)
        if isinstance(found.type, OptionType) and _is_always_true(found.type.of):
            is_none = ir.IsNone(type=BOOL, option=found, place=place)
            return ir.Not(type=BOOL, operand=is_none, place=place)
        if not isinstance(found.type, SetType | SeqType | WindowType):
            return self.coerce(node, found, BOOL)
        size = self.size_of(found, place)
        return ir.Compare(type=BOOL, operator=">", left=size, right=number(0), place=place)

    @staticmethod
    def size_of(members: ir.Expr, place: ir.Place) -> ir.Expr:
        """The length of a set or a sequence. No engine has a value for a bare `Set()`."""
        is_bare = members.type == SetType(NoneType())
        if is_bare:
            return replace(number(0), notes=(notes.SameAs(members),))
        return ir.Size(type=INT, of=members, place=place)

    def _refuse(self, node: ast.expr) -> NoReturn:
        text = ast.unparse(node)
        instead = {
            "Lambda": "write a method of the protocol and call it",
            "GeneratorExp": "put it inside all(...), any(...) or first(...)",
            "JoinedStr": "use an enumeration instead of a string",
            "Await": "a step is atomic: write two actions",
            "NamedExpr": "assign the name on a line of its own",
            "Starred": "write the elements out, or combine sets with |",
        }
        self.source.error(
            node, f"`{text}` is not allowed in a spec", instead.get(type(node).__name__, REFERENCE)
        )

    def coerce(self, node: ast.expr, found: ir.Expr, expected: Type) -> ir.Expr:
        """The expression as one of the expected type; SpecError where it cannot be."""
        if found.type == expected:
            return found
        if isinstance(found, ir.SetExpr) and not found.elements and isinstance(expected, SetType):
            return replace(found, type=expected)
        if isinstance(expected, OptionType) and isinstance(found.type, NoneType):
            return ir.Const(type=expected, value=None, place=found.place)
        if isinstance(found.type, OptionType) and found.type.of == expected:
            content = ir.Unwrap(type=expected, option=found, place=found.place)
            if self.env.known.isdisjoint((found, content)):
                self._refuse_none(node, expected)
            return content
        value = self._converted(node, found, content_of(expected))
        if value is None:
            self._refuse_type(node, found, expected)
        if isinstance(expected, OptionType):
            return ir.Some(type=expected, value=value, place=found.place)
        return value

    def _converted(self, node: ast.expr, found: ir.Expr, wanted: Type) -> ir.Expr | None:
        """The equal value of another type, such as the term for a number. None if there is none."""
        if found.type == wanted or (is_undecided(found.type) and isinstance(wanted, SetType)):
            return None if found.type == NoneType() else replace(found, type=wanted)
        if found.type == INT and isinstance(wanted, SortType) and wanted.ordered:
            value = self._element_for(node, found, wanted)
        elif wanted == INT and is_ordered(found.type):
            value = self.number(node, found)
        elif isinstance(wanted, TupleType) and _are_alike_tuples(found.type, wanted):
            pairs = zip(parts(found), wanted.parts, strict=True)
            value = tuple_of((self.coerce(Parsed(e, node), e, t) for e, t in pairs), found.place)
        else:
            return None
        self.convert(node, wanted)
        return value

    def _element_for(self, node: ast.expr, found: ir.Expr, sort: SortType) -> ir.Expr:
        if (self.signed_number(node) or 0) < 0:
            instead = f"for no value, declare it as Option[{sort}], and write None"
            self.source.error(node, f"the elements of {sort} begin at 0", instead)
        if isinstance(found, ir.Const) and found.value is not None and found.value >= 0:
            element = self.definitions.element(sort, found.value, self.source.place(node))
            return replace(element, notes=found.notes)
        return as_element(found, sort)

    def convert(self, node: ast.expr, type_: Type) -> None:
        """Let CPython convert the value of an expression to a type, as the IR does."""
        if not isinstance(node, Parsed):
            self.source.edits[Site.of(node)] = conversion_to(type_)

    def _Parsed(self, node: Parsed, expected: Type | None) -> ir.Expr:
        return node.expr

    def _refuse_type(self, node: ast.expr, found: ir.Expr, expected: Type) -> NoReturn:
        """Say how to turn an expression into one of the expected type."""
        text = ast.unparse(node)
        wanted = expected.of if isinstance(expected, OptionType) else expected
        if isinstance(found.type, WindowType) and isinstance(expected, SeqType):
            instead = "write .part(first, last) for a sequence with new positions"
            self.source.error(
                node,
                f"`{text}` is a window, which keeps its positions, but a value of type {expected} "
                "is needed here",
                instead,
            )
        if is_ordered(wanted) and is_ordered(found.type) and str(found.type) != str(wanted):
            needed = f"a value of type {wanted} is needed here"
            instead = f"write int({text}) if you mean its number"
            self.source.error(node, f"`{text}` has type {found.type}, but {needed}", instead)
        if str(found.type) in (str(expected), str(wanted)):
            self.source.error(
                node,
                f"`{text}` has a different class named {found.type} than the one needed here",
                "define it once, and import it",
            )
        if expected == BOOL and isinstance(found.type, SetType | SeqType | WindowType):
            instead = f"a bool is needed here: write bool({text})"
            self.source.error(node, f"`{text}` has type {found.type}", instead)
        if expected == BOOL and isinstance(found.type, OptionType):
            instead = f"a bool is needed here: write `{text} is not None`"
            self.source.error(node, f"`{text}` has type {found.type}", instead)
        is_computed = not isinstance(node, ast.Constant)
        if expected == BOOL and is_computed and (is_ordered(found.type) or found.type == INT):
            instead = f"a bool is needed here: write `{text} != 0`"
            self.source.error(node, f"`{text}` has type {found.type}", instead)
        if isinstance(found.type, SeqType) and wanted == SetType(found.type.of):
            self.source.error(node, f"`{text}` is a sequence, not a set", f"write set({text})")
        is_number = found.type == INT
        self.source.error(
            node,
            f"`{text}` is a plain number" if is_number else f"`{text}` has type {found.type}",
            f"a value of type {expected} is needed here",
        )

    def named(self, node: ast.expr, expected: Type | None = None) -> ir.Expr:
        """An expression whose value gets a local name."""
        found = self.parse(node, expected)
        if self.env.in_action and (shared := _shared_map(found)):
            # Under CPython the action could still change it.
            text = f"self.{shared.variable}"
            self.source.error(
                node,
                f"`{text}` is a whole map, which an action must copy entry by entry",
                f"write {map_form(shared.type, text)}",
            )
        return found

    def kept(self, node: ast.expr, expected: Type | None = None) -> ir.Expr:
        """An expression whose value is stored or passed on, so that a mutable set is frozen."""
        found = self.named(node, expected)
        if self._changeable(node):
            self.convert(node, found.type)
        return found

    def _changeable(self, node: ast.expr) -> bool:
        """Whether an expression gives one of Python's own mutable sets."""
        match node:
            case ast.Set() | ast.SetComp():
                return True
            case ast.Name(id=name) if name in self.env.locals:
                return self.env.locals[name][0] in self.env.plain_sets
            case ast.Call(func=function) if self._global(function) is set:
                return True
            case ast.Call(func=ast.Attribute(value=owner, attr=name)) if name in SET_METHODS:
                return self._changeable(owner)
            case ast.BinOp(left=left):
                return self._changeable(left)
            case ast.IfExp(body=then, orelse=otherwise):
                return self._changeable(then) or self._changeable(otherwise)
        fixed = self.fixed.find(node)
        return fixed is not None and fixed.has(set)

    def value(self, node: ast.expr) -> ir.Expr:
        """An expression used as a plain value: an Option is unwrapped (undefined for None)."""
        return self._unwrapped(self.parse(node))

    def _refuse_none(self, node: ast.expr, needed: Type) -> NoReturn:
        text = ast.unparse(node)
        if text in self.env.refused:
            raise self.env.refused[text]
        self.source.error(
            node,
            f"`{text}` may be None, but a value of type {needed} is needed here",
            f"first check that `{text} is not None`",
        )

    @staticmethod
    def _unwrapped(found: ir.Expr) -> ir.Expr:
        if isinstance(found, ir.Some):
            return found.value
        if isinstance(found.type, OptionType):
            return ir.Unwrap(type=found.type.of, option=found, place=found.place)
        return found

    # --- logic

    def _BoolOp(self, node: ast.BoolOp, expected: Type | None) -> ir.Expr:
        if expected != BOOL and (choice := as_choice(self, node)):
            self.replace(node, choice)
            return self.kept(choice, expected)
        return self._junction(node, lambda operand: self.parse(operand, BOOL))

    def _junction(self, node: ast.BoolOp, parse: Callable[[ast.expr], ir.Expr]) -> ir.Expr:
        operator = "and" if isinstance(node.op, ast.And) else "or"
        operands: list[ir.Expr] = []
        with self.env.inner():
            for value in node.values:
                operands.append(parse(value))
                self.env.known |= shown(operands[-1], operator == "and")
        return ir.Junction(type=BOOL, operator=operator, operands=tuple(operands))

    def _IfExp(self, node: ast.IfExp, expected: Type | None) -> ir.Expr:
        condition = self.condition(node.test)
        then, otherwise = self._alike(
            node.body, node.orelse, expected, shown(condition, True), shown(condition, False)
        )
        if expected is None:
            self.note_choice(node, getattr(node.body, "site", Site.of(node)), then.type)
        return ir.Conditional(type=then.type, condition=condition, then=then, otherwise=otherwise)

    def note_choice(self, node: ast.expr, site: Site, type_: Type) -> None:
        """A line below an `if` may be read once for each branch, but CPython converts it once."""
        if self.source.choices.setdefault(site, type_ == INT) != (type_ == INT):
            found = "this is a plain number in one branch above, and an element in another"
            self.source.error(node, found, "write an element in each branch, such as Term(0)")

    def _alike(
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
        if self._untyped(left):
            if self._untyped(right):
                self.source.error(
                    left,
                    f"`{ast.unparse(left)}` and `{ast.unparse(right)}` have no type here",
                    "make one of the two a variable, a parameter or a value like Term(0)",
                )
            b, a = self._alike(right, left, None, on_right, on_left, compared)
            return a, b
        a = self._side(left, None, on_left)
        if self._untyped(right):
            bare_none = ast.unparse(right) == "None"
            wanted = (
                OptionType(a.type) if bare_none and not isinstance(a.type, OptionType) else a.type
            )
            if wanted == OptionType(INT):
                found = f"`{ast.unparse(left)}` is a plain number, which is never None"
                self.source.error(left, found, "use an element of an ordered sort, such as Term(0)")
            return self.coerce(left, a, wanted), self._side(right, wanted, on_right)
        b = self._side(right, None, on_right)
        if compared and INT in (a.type, b.type):
            return self.number(left, a), self.number(right, b)
        if compared and isinstance(a.type, TupleType) and isinstance(b.type, TupleType):
            return a, b
        type_ = self.common_type(a, b)
        return self.coerce(left, a, type_), self.coerce(right, b, type_)

    def common_type(self, a: ir.Expr, b: ir.Expr) -> Type:
        """The type that can hold both of two values. That of the first if there is none."""
        if a.type == b.type:
            return a.type
        if _are_alike_tuples(a.type, b.type):
            return TupleType.of(map(self.common_type, parts(a), parts(b)))
        for weak, strong in ((b, a), (a, b)):
            if weak.type == NoneType() and strong.type != INT:
                return OptionType(content_of(strong.type))
            if weak.type == INT and is_ordered(strong.type):
                return strong.type if ir.never_negative(weak) else INT
            if isinstance(strong.type, OptionType) or is_undecided(weak.type):
                return strong.type
        return a.type

    def _side(self, node: ast.expr, expected: Type | None, shown_here: Known) -> ir.Expr:
        """Parse one of two expressions, with the facts that its own condition adds.

        If the condition shows that an Option holds a value, the Option is unwrapped.
        """
        with self.env.inner(shown_here):
            found = self.parse(node, expected)
        return self._unwrapped(found) if expected is None and found in shown_here else found

    def _untyped(self, node: ast.expr) -> bool:
        """Whether an expression takes its type from what is beside it: None, `Set()`, a list."""
        if isinstance(node, ast.Call):
            return self._global(node.func) in (set, frozenset) and not node.args
        if isinstance(node, ast.List):
            return True
        return isinstance(node, ast.Constant) and node.value is None

    def written_number(self, node: ast.expr) -> int | None:
        """The plain number that an expression is: a literal, or a constant of the module."""
        if isinstance(node, Parsed) and isinstance(node.expr, ir.Const) and node.expr.type == INT:
            return node.expr.value
        value = node.value if isinstance(node, ast.Constant) else self._global(node)
        return value if type(value) is int else None

    def signed_number(self, node: ast.expr) -> int | None:
        """A literal or a constant of the module, with or without a minus sign."""
        if isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.USub):
            number = self.written_number(node.operand)
            return None if number is None else -number
        return self.written_number(node)

    def number(self, node: ast.expr, found: ir.Expr) -> ir.Expr:
        """An expression as a plain number.

        An element of an ordered sort is accepted, because Python gives a number for it here.
        """
        if isinstance(found.type, OptionType) and is_ordered(found.type.of):
            found = self.coerce(node, found, found.type.of)
        if is_ordered(found.type):
            return ir.Ordinal(type=INT, of=found, place=found.place)
        if found.type != INT:
            self.source.error(
                node,
                f"`{ast.unparse(node)}` has type {found.type}",
                "a number, or an element of an ordered sort, is needed here",
            )
        return found

    # --- what the subclasses share

    def _global(self, node: ast.expr) -> Any:
        """The object behind a name of the module, or a fixed value of the class. Else None."""
        if (
            isinstance(node, ast.Name)
            and node.id not in self.env.locals
            and node.id not in self.env.states
        ):
            return (
                None
                if node.id in self.source.local
                else self.source.names.get(node.id, _BUILTINS.get(node.id))
            )
        if (
            isinstance(node, ast.Attribute)
            and isinstance(node.value, ast.Name)
            and node.value.id not in self.env.locals
        ):
            return (
                self.definitions.attribute(node.attr) if node.value.id in self.env.states else None
            )
        return None

    def after_evaluating(self, evaluated: list[ir.Expr], result: ir.Expr) -> ir.Expr:
        """A result that Python reaches only if some values exist. A sum may be a key."""
        for value in reversed([part for whole in evaluated for part in split(whole)]):
            if ir.may_lack_value(value) or ir.may_leave_scope(value):
                let = ir.Let(name=self.env.unique("compared"), value=value, place=result.place)
                result = ir.below([let], result)
        return result

    def key_binders(self, type_: MapType) -> tuple[ir.Binder, ...]:
        """New names that iterate over the keys of a map."""
        return tuple(ir.Binder(self.env.unique("key"), of, ir.SortDomain(of)) for of in type_.keys)

    def parse_empty(self, node: ast.expr, expected: Type | None) -> ir.Expr | None:
        """`Seq.empty(Index)` where the context knows the type of the entries, else None."""
        if not (
            isinstance(node, ast.Call)
            and isinstance(node.func, ast.Attribute)
            and node.func.attr == "empty"
            and isinstance(expected, SeqType)
        ):
            return None
        if self._global(node.func.value) is not values.Seq:
            return None
        if (
            len(node.args) != 1
            or node.keywords
            or read_type(self.source, node.args[0]) != expected.index
        ):
            self.source.error(
                node,
                f"`{ast.unparse(node)}` is not of type {expected}",
                f"write Seq.empty({expected.index})",
            )
        return ir.EmptySeq(type=expected, place=self.source.place(node))


def map_form(type_: Type | None, copied: str = "") -> str:
    """How to write a map of a type (any map where the type is unknown), or a copy of one."""
    sorts = dict(
        zip("klmnop", type_.keys if isinstance(type_, MapType) else ["Node"], strict=False)
    )
    key = ", ".join(sorts) if len(sorts) == 1 else f"({', '.join(sorts)})"
    value = f"{copied}[{', '.join(sorts)}]" if copied else "value"
    loops = " ".join(f"for {name} in {sort}" for name, sort in sorts.items())
    return f"Map({{{key}: {value} {loops}}})"


def in_sum(node: ast.expr) -> str:
    """The text of an expression as the right operand of `+` or `-`."""
    sum_or_choice = isinstance(node, ast.IfExp) or (
        isinstance(node, ast.BinOp) and isinstance(node.op, (ast.Add, ast.Sub))
    )
    return f"({ast.unparse(node)})" if sum_or_choice else ast.unparse(node)


def _is_always_true(type_: Type) -> bool:
    """Whether Python treats all values of a type as true. It does not for the term 0."""
    if not isinstance(type_, SortType | RecordType):
        return False
    return isinstance(type_, TupleType) or {"__bool__", "__len__"}.isdisjoint(dir(type_.cls))


def _are_alike_tuples(a: Type, b: Type) -> bool:
    return isinstance(a, TupleType) and isinstance(b, TupleType) and len(a.parts) == len(b.parts)


def _shared_map(expr: ir.Expr) -> ir.Read | None:
    """A map variable that an expression may return without a copy."""
    if isinstance(expr, ir.Conditional):
        return _shared_map(expr.then) or _shared_map(expr.otherwise)
    if isinstance(expr, ir.Some):
        return _shared_map(expr.value)
    return expr if isinstance(expr, ir.Read) and ir.is_variable(expr) else None
