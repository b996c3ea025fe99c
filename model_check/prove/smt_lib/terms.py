"""Z3's formulas as plain trees.

Each call of Z3's Python API is slow, and most formulas occur in many queries, so each is read once.
"""

from dataclasses import dataclass

import z3


@dataclass(frozen=True)
class Sort:
    """A sort that a script declares, or one that SMT-LIB has, such as `Bool`."""

    name: str
    is_built_in: bool = False
    members: tuple[str, ...] = ()
    """Of an enumeration."""


@dataclass(frozen=True)
class Symbol:
    """A constant, a function or a bound variable, with the name that it has in Z3."""

    name: str
    domain: tuple[Sort, ...]
    result: Sort
    is_member: bool = False
    """Whether it is a member of an enumeration."""


@dataclass(frozen=True, eq=False, kw_only=True)
class _Tree:
    symbols: tuple[Symbol, ...] = ()
    """The free symbols, in the order in which they occur."""
    sorts: tuple[Sort, ...] = ()
    """The sorts of the variables that it binds, at any depth."""
    size: int = 1
    """The number of nodes if it is written out. A shared part counts each time."""


@dataclass(frozen=True, eq=False)
class Variable(_Tree):
    """A bound variable. Index 0 is the last variable of the innermost quantifier."""

    index: int


@dataclass(frozen=True, eq=False)
class Application(_Tree):
    """A symbol or a built-in operator, applied to any number of arguments."""

    head: Symbol | str
    arguments: tuple[Term, ...]


@dataclass(frozen=True, eq=False)
class Quantifier(_Tree):
    """`forall` or `exists`."""

    word: str
    variables: tuple[Symbol, ...]
    body: Term


type Term = Variable | Application | Quantifier

_ASSOCIATIVE = {z3.Z3_OP_AND: "true", z3.Z3_OP_OR: "false", z3.Z3_OP_ADD: "0", z3.Z3_OP_MUL: "1"}
"""Z3 lets these have fewer than two arguments, and SMT-LIB does not. Each has its neutral value."""


class Reader:
    """Reads formulas. Parts that are the same in Z3 become the same object."""

    def __init__(self) -> None:
        # Z3 reuses the id of a formula that nothing refers to, so the formula is kept, too.
        self._terms: dict[int, tuple[z3.ExprRef, Term]] = {}
        self._heads: dict[int, Symbol | str] = {}

    def read(self, formula: z3.ExprRef) -> Term:
        """The tree of a formula."""
        number = formula.get_id()
        if number not in self._terms:
            self._terms[number] = (formula, self._new(formula))
        return self._terms[number][1]

    def _new(self, formula: z3.ExprRef) -> Term:
        if z3.is_quantifier(formula):
            return self._quantifier(formula)
        if z3.is_var(formula):
            return Variable(z3.get_var_index(formula))
        arguments = tuple(map(self.read, formula.children()))
        operator = formula.decl()
        if len(arguments) < 2 and operator.kind() in _ASSOCIATIVE:
            return arguments[0] if arguments else Application(_ASSOCIATIVE[operator.kind()], ())
        if operator.get_id() not in self._heads:
            self._heads[operator.get_id()] = _head_of(formula)
        head = self._heads[operator.get_id()]
        symbols = [head] if isinstance(head, Symbol) else []
        symbols += [symbol for argument in arguments for symbol in argument.symbols]
        return Application(
            head,
            arguments,
            symbols=tuple(dict.fromkeys(symbols)),
            sorts=tuple(dict.fromkeys(sort for argument in arguments for sort in argument.sorts)),
            size=1 + sum(argument.size for argument in arguments),
        )

    def _quantifier(self, formula: z3.QuantifierRef) -> Quantifier:
        body = self.read(formula.body())
        variables = tuple(
            Symbol(formula.var_name(number), (), _sort_of(formula.var_sort(number)))
            for number in range(formula.num_vars())
        )
        sorts = (*(variable.result for variable in variables), *body.sorts)
        return Quantifier(
            "forall" if formula.is_forall() else "exists" if formula.is_exists() else "lambda",
            variables,
            body,
            symbols=body.symbols,
            sorts=tuple(dict.fromkeys(sorts)),
            size=1 + body.size,
        )


def _head_of(formula: z3.ExprRef) -> Symbol | str:
    operator = formula.decl()
    if operator.kind() in (z3.Z3_OP_UNINTERPRETED, z3.Z3_OP_DT_CONSTRUCTOR):
        domain = tuple(_sort_of(operator.domain(number)) for number in range(operator.arity()))
        is_member = operator.kind() == z3.Z3_OP_DT_CONSTRUCTOR
        return Symbol(operator.name(), domain, _sort_of(operator.range()), is_member)
    if formula.num_args() == 0:
        return str(formula.sexpr())
    if operator.kind() == z3.Z3_OP_ITE:
        return "ite"  # Z3 calls it `if`
    indices = " ".join(map(str, operator.params()))
    return f"(_ {operator.name()} {indices})" if indices else str(operator.name())


def _sort_of(sort: z3.SortRef) -> Sort:
    if sort.kind() == z3.Z3_UNINTERPRETED_SORT:
        return Sort(sort.name())
    if sort.kind() == z3.Z3_DATATYPE_SORT:
        members = (sort.constructor(number).name() for number in range(sort.num_constructors()))
        return Sort(sort.name(), members=tuple(members))
    return Sort(sort.sexpr(), is_built_in=True)
