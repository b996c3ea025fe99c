"""The names that are visible at a place of a spec, and which Options cannot be None there.

CPython silently propagates None where it is stored, given to a helper, or put into a record or set.
So the parser accepts an Option there only below a guard, and narrows its type as mypy does.
"""

import ast
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

from ionian.language import ir
from ionian.language.errors import SpecError
from ionian.language.introspection.functions import Definition
from ionian.language.parsing.orders import SortKey
from ionian.language.parsing.tuples import is_split, rebuilt, split
from ionian.language.types import Type

type Known = frozenset[ir.Expr]
"""Expressions of an Option type that are not None here, and listings that are up to date."""


@dataclass(frozen=True)
class Closure:
    """A function within a method, the local names at its definition, and its arguments' types."""

    function: ast.FunctionDef | ast.Lambda
    locals: dict[str, tuple[str, Type]]
    types: list[Type] = field(default_factory=list)


@dataclass(frozen=True)
class Choice:
    """What a name holds after `best = max(votes, key=...)`; see `expressions/ties.py`."""

    members: ir.Expr
    presence: ir.Expr | None
    """If the name may be None: an Option that is None in the same cases."""


@dataclass(frozen=True)
class Listing:
    """A list that no value of the IR can hold. Each use repeats the `for` that has built it."""

    entries: ir.SetComprehension
    written: ast.expr


class Environment:
    """The local names with their types, and the Options that are known not to be None.

    Attributes:
        states: The names of states: False for the current one (`self`), True for the next one
            (`after`).
        in_action: Whether the variables may still change after an expression has read them.
        writable: Whether a statement may change variables.
        method: The method whose text is read. It gives `super()` its meaning.
    """

    def __init__(
        self,
        states: dict[str, bool],
        in_action: bool,
        writable: bool = False,
        method: Definition | None = None,
    ) -> None:
        self.method = method
        self.states, self.in_action, self.writable = states, in_action, writable
        self.locals: dict[str, tuple[str, Type]] = {}
        self.closures: dict[str, Closure] = {}
        self.known: Known = frozenset()
        self.taken: set[str] = set()
        self.plain_sets: set[str] = set()
        """The unique forms of the names that hold one of Python's mutable sets."""
        self.entries: dict[str, ir.Expr] = {}
        """The values of the names that the IR does not bind, by their unique forms.

        For example, `for x in sequence` binds a position, and x is the entry there.
        """
        self.values: dict[str, ir.Expr] = {}
        """The expression that each local name was set to, by its unique form."""
        self.lengths: dict[str, ir.Expr] = {}
        """For a local name that holds only the set of a list's entries: the list's length."""
        self.choices: dict[str, Choice] = {}
        self.listings: dict[str, Listing] = {}
        self.sort_keys: dict[str, list[SortKey]] = {}
        """For a bound variable: the order in which Python visits its iterations."""
        self.sources: dict[str, ir.Expr] = {}
        """For the other names of the IR: their value, or the collection that it comes from."""
        self.without_none: set[ir.Expr] = set()
        """The set comprehensions of Options whose filters exclude None."""
        self.above_loop: set[str] = set()
        """The local names that are set above the `for` around this place."""
        self.refused: dict[str, SpecError] = {}
        """Expressions that a refused line would have defined or shown not to be None, as text.

        Using one of them causes no further error.
        """

    @contextmanager
    def inner(self, known: Known = frozenset()) -> Iterator[None]:
        """A nested block. The locals and the facts that it adds end with it."""
        saved = dict(self.locals), self.known, self.above_loop, self.closures
        self.known |= known
        try:
            yield
        finally:
            self.locals, self.known, self.above_loop, self.closures = saved

    def within(self, method: Definition) -> Environment:
        """The names for the body of an inlined method."""
        states = {method.tree.args.args[0].arg: False}
        inner = Environment(states, self.in_action, self.writable, method)
        inner.taken, inner.entries, inner.known = self.taken, self.entries, self.known
        return inner

    @property
    def tree(self) -> ast.FunctionDef:
        """The syntax tree of the method."""
        assert self.method is not None
        return self.method.tree

    def listing(self, node: ast.expr) -> Listing | None:
        """The list that an expression names, if no value of the IR holds it."""
        local = self.locals.get(node.id) if isinstance(node, ast.Name) else None
        return self.listings.get(local[0]) if local else None

    def bind(self, name: str, type_: Type) -> str:
        """Bind a name; returns its unique form in the IR."""
        self.locals[name] = (self.unique(name), type_)
        return self.locals[name][0]

    def bind_parameter(self, name: str, type_: Type) -> list[tuple[str, Type]]:
        """Bind a helper's parameter. Returns those of the IR: a tuple may need several."""
        whole = ir.Name(type=type_, name=self.bind(name, type_))
        if not is_split(type_):
            return [(whole.name, type_)]
        value = rebuilt(whole, lambda part: ir.Name(type=part.type, name=self.unique(name)))
        self.entries[whole.name] = value
        return [(part.name, part.type) for part in split(value) if isinstance(part, ir.Name)]

    def forget_names_except(self, kept: set[str]) -> None:
        """Free the unique forms that a trial parse has used."""
        for name in self.taken - kept:
            for notes in (self.entries, self.values, self.lengths, self.sources):
                notes.pop(name, None)
            self.choices.pop(name, None)
            self.listings.pop(name, None)
            self.sort_keys.pop(name, None)
        self.plain_sets &= kept
        self.taken &= kept

    def unique(self, name: str) -> str:
        """A form of a name that nothing else in the definition has."""
        form, count = name, 0
        while form in self.taken:
            count += 1
            form = f"{name}_{count}"
        self.taken.add(form)
        return form


def shown(condition: ir.Expr, outcome: bool) -> Known:
    """The Options that are not None wherever a condition has the given outcome."""
    match condition:
        case ir.IsNone(option=option) if not outcome:
            return frozenset({option, _without_unused_names(option)})
        case ir.Not(operand=operand):
            return shown(operand, not outcome)
        case ir.Junction(operator=operator, operands=operands) if outcome == (operator == "and"):
            return frozenset[ir.Expr]().union(*(shown(operand, outcome) for operand in operands))
    return frozenset()


def is_known(option: ir.Expr, known: Known) -> bool:
    """Whether an Option is known not to be None."""
    return option in known or _without_unused_names(option) in known


def _without_unused_names(value: ir.Expr) -> ir.Expr:
    """Each `t[0]` may evaluate the other parts of its tuple, and gives them new names for that."""
    if not isinstance(value, ir.LetIn):
        return value
    body = _without_unused_names(value.body)
    used = {each.name for each in ir.walk(body, False) if isinstance(each, ir.Name)}
    return value if value.name in used else body


def after(statements: Iterable[ir.Statement], known: Known) -> Known:
    """What is known after statements, given what was known before them."""
    for statement in statements:
        match statement:
            case ir.Require(condition=condition, rule=""):
                # A named rule may be removed, and then shows nothing.
                known |= shown(condition, True)
            case ir.Let(name=name, value=value) if value in known:
                known |= {ir.Name(type=value.type, name=name)}
            case _:
                known = unless_read(known, ir.written(statement)) | _stored(statement)
    return known


def _stored(statement: ir.Statement) -> Known:
    """The content of an Option that was just assigned. It is used only where no Option fits."""
    match statement:
        case ir.Store(variable=name, keys=keys, value=ir.Some() as new) if not ir.reads(*keys):
            option = ir.Read(type=new.type, variable=name, keys=keys)
            return frozenset({ir.Unwrap(type=new.value.type, option=option)})
    return frozenset()


def unless_read(known: Known, variables: set[str]) -> Known:
    """What is known without reading any of the variables."""
    return frozenset(option for option in known if variables.isdisjoint(ir.reads(option)))
