"""The interface between the parts of the parser: all that a part may ask of the whole.

Syntax is recursive: a call contains expressions, and these may contain calls. If the parts called
each other for that, each would depend on all others. So a part hands an inner piece back to its
`Parser`, and only `body_parser.py` knows which part reads which form.
"""

import ast
import builtins
import inspect
import sys
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any, NoReturn, dataclass_transform

from ionian.language import ir
from ionian.language.execution.plain_values import conversion_to
from ionian.language.introspection.functions import ABSENT, name_after_super
from ionian.language.parsing.definitions import Definitions
from ionian.language.parsing.environment import Environment
from ionian.language.parsing.sharing import notes
from ionian.language.parsing.signatures import arguments_given
from ionian.language.parsing.tuples import rebuilt, split
from ionian.language.rewriting.conversions import READ, REPLACED, Site
from ionian.language.rewriting.desugaring import Branch, Parsed
from ionian.language.source import Source
from ionian.language.types import INT, MapType, OptionType, Type, is_undecided

_BUILTINS = {
    f.__name__: f for f in (all, any, min, max, len, sum, int, bool, set, frozenset, range)
}

SET_METHODS: dict[str, ast.operator] = {
    "union": ast.BitOr(),
    "intersection": ast.BitAnd(),
    "difference": ast.Sub(),
    "symmetric_difference": ast.BitXor(),
}


@dataclass(frozen=True)
class Fixed:
    """A fixed value, or the entry of a fixed table that some keys select."""

    name: str
    node: ast.expr
    keys: tuple[ir.Expr, ...]
    rows: tuple[tuple[tuple[Any, ...], Any], ...]
    """Each choice of the keys, with the value for it."""
    default: ast.expr | None = None
    """After `.get`: the value for all other keys."""

    def has(self, *classes: type) -> bool:
        """Whether the value may be of one of these classes."""
        return any(isinstance(value, classes) for _, value in self.rows)


class Parser(ABC):
    """Reads the body of one method. `env` has the names that are visible at the current place."""

    condition: Callable[[ast.expr], ir.Expr]
    """The IR of an expression whose truth Python tests."""
    presence: Callable[[ast.expr], ir.Expr | None]
    """For a choice that may be None: an Option to test in its place (`expressions/ties.py`)."""
    find_fixed: Callable[[ast.expr], Fixed | None]
    """The fixed value that an expression names. None for any other expression."""
    statements: Callable[[list[ast.stmt]], list[ir.Statement]]
    """The IR of statements in an action. Their local names stay visible."""

    def __init__(self, source: Source, definitions: Definitions, env: Environment) -> None:
        self.source, self.definitions, self.env = source, definitions, env

    @abstractmethod
    def parse(self, node: ast.expr, expected: Type | None = None) -> ir.Expr:
        """The IR of an expression, coerced to the expected type if one is given."""

    @abstractmethod
    def value_body(
        self, nodes: list[ast.stmt], expected: Type | None, whole: ast.AST, is_tested: bool = False
    ) -> ir.Expr:
        """The body of a helper or property: local names, `if ...: return`, and a final `return`.

        The result of a property `is_tested`, like the condition of an `if`.
        """

    def value(self, node: ast.expr) -> ir.Expr:
        """An expression used as a plain value: an Option is unwrapped (undefined for None)."""
        return unwrap(self.parse(node))

    def named(self, node: ast.expr, expected: Type | None = None) -> ir.Expr:
        """Parse a value that gets a local name. In an action, it cannot be a whole map variable."""
        value = self.parse(node, expected)
        if self.env.in_action and (shared := _shared_map(value)):
            # Under CPython the action could still change it.
            self.refuse_whole_map(node, f"self.{shared.variable}", shared.type)
        return value

    def refuse_whole_map(self, node: ast.expr, text: str, type_: Type) -> NoReturn:
        """Refuse a map that two names would share, and show how to copy it."""
        problem = f"`{text}` is a whole map, which an action must copy entry by entry"
        self.source.error(node, problem, f"write {map_form(type_, text)}")

    def kept(self, node: ast.expr, expected: Type | None = None) -> ir.Expr:
        """Parse a value that is stored or passed on. CPython freezes it if it is a mutable set."""
        value = self.named(node, expected)
        if self.is_mutable_set(node):
            self.convert(node, value.type)
        return value

    def is_mutable_set(self, node: ast.expr) -> bool:
        """Whether an expression gives one of Python's own mutable sets."""
        match node:
            case ast.Set() | ast.SetComp():
                return True
            case ast.Name(id=name) if name in self.env.locals:
                return self.env.locals[name][0] in self.env.plain_sets
            case ast.Call(func=function) if self.global_value(function) is set:
                return True
            case ast.Call(func=ast.Attribute(value=owner, attr=name)) if name in SET_METHODS:
                return self.is_mutable_set(owner)
            case ast.BinOp(left=inner) | Branch(value=inner):
                return self.is_mutable_set(inner)
            case ast.IfExp(body=then, orelse=otherwise):
                return self.is_mutable_set(then) or self.is_mutable_set(otherwise)
        fixed = self.find_fixed(node)
        return fixed is not None and fixed.has(set)

    def trial(self, node: ast.expr) -> ir.Expr:
        """Parse an expression only to look at it. This uses up no name of the IR."""
        elements = self.definitions.named_elements
        with self.trying():
            value, named = self.parse(node), list(elements)
        elements[:] = named  # the digests of saved searches include these
        return value

    @contextmanager
    def trying(self) -> Iterator[None]:
        """A block that parses only to look at the result, and leaves no trace in the IR."""
        taken, edited = set(self.env.taken), set(self.source.edits)
        elements = len(self.definitions.named_elements)
        yield
        for site in self.source.edits.keys() - edited:
            if site.local == READ:  # the real read of a choice may be a longer one
                del self.source.edits[site]
        del self.definitions.named_elements[elements:]
        self.env.forget_names_except(taken)

    def type_of(self, node: ast.expr) -> Type:
        """The type of an expression, or of an Option's content."""
        return unwrap(self.trial(node)).type

    # --- what a name or a literal means

    def called(self, node: ast.expr) -> object:
        """The object behind a name of the module or of Python, with or without dots. Else None."""
        match node:
            case ast.Attribute(value=owner, attr=name) if inspect.ismodule(self.called(owner)):
                return getattr(self.called(owner), name, None)
            case ast.Name(id=name) if name not in self.env.locals and name not in self.source.local:
                return self.source.names.get(name, vars(builtins).get(name))
        return None

    def global_value(self, node: ast.expr) -> Any:
        """The object behind a name of the module, or a fixed value of the class. Else None."""
        match node:
            case ast.Name(id=name) if name not in self.env.locals and name not in self.env.states:
                if name not in self.source.local:
                    return self.source.names.get(name, _BUILTINS.get(name))
            case ast.Attribute() if inspect.ismodule(module := self.called(node.value)):
                is_own = module.__name__.partition(".")[0] not in sys.stdlib_module_names
                return self.called(node) if is_own and callable(self.called(node)) else None
            case ast.Attribute(value=ast.Name(id=owner)) if owner not in self.env.locals:
                return self.definitions.attribute(node.attr) if owner in self.env.states else None
        return None

    def depend_on(self, name: str) -> None:
        """Read the class again if the module changes a name that only a rewrite has put here."""
        if self.env.method:
            self.env.method.seen[name] = self.source.names.get(name, ABSENT)

    def called_on_value(self, node: ast.expr) -> str:
        """The name in a call such as `self.log.indices()`. Empty for a helper, and all else."""
        match node:
            case ast.Call(func=ast.Attribute(value=owner, attr=name), args=[], keywords=[]):
                is_helper = name_after_super(node) or ast.unparse(owner) in self.env.states
                return "" if is_helper else name
        return ""

    def written_number(self, node: ast.expr) -> int | None:
        """The plain number that an expression is: a literal, or a constant of the module."""
        if isinstance(node, Parsed) and isinstance(node.expr, ir.Const) and node.expr.type == INT:
            return node.expr.value
        value = node.value if isinstance(node, ast.Constant) else self.global_value(node)
        return value if type(value) is int else None

    def signed_number(self, node: ast.expr) -> int | None:
        """A literal or a constant of the module, with or without a minus sign."""
        if isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.USub):
            number = self.written_number(node.operand)
            return None if number is None else -number
        return self.written_number(node)

    # --- what CPython must run

    def replace(self, node: ast.expr, simpler: ast.expr) -> None:
        """Let CPython run one expression in place of another."""
        self.source.edits[Site.of(node, REPLACED)] = simpler

    def convert(self, node: ast.expr, type_: Type) -> None:
        """Let CPython convert the value of an expression to a type, as the IR does."""
        if isinstance(node, Branch):  # the name is converted after the `if`
            self.source.edits[node.site] = conversion_to(type_)
        elif not isinstance(node, Parsed):
            self.source.edits[Site.of(node)] = conversion_to(type_)

    def note_choice(self, node: ast.expr, site: Site, type_: Type) -> None:
        """Refuse a value that is a number after one branch, and an element after another.

        The parser may read the line once for each branch, but CPython has one conversion for it.
        """
        if self.source.choices.setdefault(site, type_ == INT) != (type_ == INT):
            problem = "this is a plain number in one branch above, and an element in another"
            self.source.error(node, problem, "write an element in each branch, such as Term(0)")

    # --- IR that needs new names

    def after_evaluating(self, evaluated: list[ir.Expr], result: ir.Expr) -> ir.Expr:
        """A result that is undefined if one of some other values is.

        For `(a, b)[0]`, Python evaluates b too. A sum counts, because no map has a key beyond the
        scope.
        """
        for value in reversed([part for whole in evaluated for part in split(whole)]):
            if ir.may_lack_value(value) or ir.may_leave_scope(value):
                let = ir.Let(name=self.env.unique("compared"), value=value, place=result.place)
                result = ir.below([let], result)
        return result

    def key_binders(self, type_: MapType) -> tuple[ir.Binder, ...]:
        """New names that iterate over the keys of a map."""
        return tuple(self.new_binder("key", of) for of in type_.keys)

    def new_binder(self, name: str, sort: Type) -> ir.Binder:
        """A new name that iterates over a sort."""
        return ir.Binder(self.env.unique(name), sort, ir.SortDomain(sort))

    def evaluated_once(
        self, name: str, value: ir.Expr, place: ir.Place
    ) -> tuple[list[ir.Let], ir.Expr]:
        """Statements that evaluate an expression now, and an expression for the result."""
        lets: list[ir.Let] = []

        def named(part: ir.Expr) -> ir.Expr:
            if is_undecided(part.type):
                return notes.noted_value(part, notes.EmptySet(name, place))
            lets.append(ir.Let(name=self.env.unique(name), value=part, place=place))
            self.env.sources[lets[-1].name] = part
            return ir.Name(type=part.type, name=lets[-1].name, place=place)

        return lets, rebuilt(value, named)


@dataclass_transform(eq_default=False)
@dataclass(eq=False)
class Part:
    """Reads some forms of syntax. Each part is a dataclass whose fields are the parts it uses."""

    parser: Parser

    def __init_subclass__(cls) -> None:
        dataclass(eq=False, repr=False)(cls)

    def __post_init__(self) -> None:
        self.source, self.env = self.parser.source, self.parser.env
        self.definitions = self.parser.definitions

    def arguments(self, node: ast.Call, number: int, what: str, example: str) -> list[ast.expr]:
        """The arguments of a function that takes a fixed number of them, by position."""
        if len(node.args) != number or node.keywords:
            problem = f"`{ast.unparse(node.func)}` takes {what}, got {arguments_given(node)}"
            self.source.error(node, problem, f"write {example}")
        return node.args


def unwrap(value: ir.Expr) -> ir.Expr:
    """The content of an Option, which is undefined for None. Any other value is unchanged."""
    if isinstance(value, ir.Some):
        return value.value
    if isinstance(value.type, OptionType):
        return ir.Unwrap(type=value.type.of, option=value, place=value.place)
    return value


def map_form(type_: Type | None, copied: str = "") -> str:
    """How to write a map of a type (any map where the type is unknown), or a copy of one."""
    keys = type_.keys if isinstance(type_, MapType) else ["Node"]
    sorts = dict(zip("klmnop", keys, strict=False))
    key = ", ".join(sorts) if len(sorts) == 1 else f"({', '.join(sorts)})"
    value = f"{copied}[{', '.join(sorts)}]" if copied else "value"
    loops = " ".join(f"for {name} in {sort}" for name, sort in sorts.items())
    return f"Map({{{key}: {value} {loops}}})"


def _shared_map(expr: ir.Expr) -> ir.Read | None:
    """A map variable that an expression may return without a copy."""
    if isinstance(expr, ir.Conditional):
        return _shared_map(expr.then) or _shared_map(expr.otherwise)
    if isinstance(expr, ir.Some):
        return _shared_map(expr.value)
    return expr if isinstance(expr, ir.Read) and ir.is_variable(expr) else None
