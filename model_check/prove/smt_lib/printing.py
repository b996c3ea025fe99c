"""Prints a formula with indentation."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from ionian.model_check.prove.smt_lib.names import Name, quoted, unused, wanted_name
from ionian.model_check.prove.smt_lib.terms import (
    Application,
    Quantifier,
    Sort,
    Symbol,
    Term,
    Variable,
)

WIDTH = 80
_MAX_REPEATED = 40
"""A repeated part with more nodes gets a `let`. Otherwise a text could grow exponentially."""
_MAX_ALIGNED = 4
"""The arguments of an operator with a longer name begin on the next line."""


@dataclass(frozen=True)
class _Group:
    """`(head part ...)`, on one line if it fits."""

    head: str
    parts: Sequence[_Group | str]
    flat: str


def _group(head: str, *parts: _Group | str) -> _Group:
    texts = (part if isinstance(part, str) else part.flat for part in parts)
    return _Group(head, parts, f"({' '.join(filter(None, (head, *texts)))})")


def _indented(part: _Group | str, column: int, closing: int = 0) -> str:
    """The text of a part that begins in a column. `closing` parentheses will follow it."""
    if isinstance(part, str):
        return part
    if column + len(part.flat) + closing <= WIDTH:
        return part.flat
    if len(part.head) <= _MAX_ALIGNED:
        opening = f"({part.head} " if part.head else "("
        column += len(opening)
    else:
        column += 2
        opening = f"({part.head}\n{' ' * column}"
    lines = [_indented(each, column) for each in part.parts[:-1]]
    lines.append(_indented(part.parts[-1], column, closing + 1))
    return opening + f"\n{' ' * column}".join(lines) + ")"


@dataclass(frozen=True)
class _Scope:
    """What is bound around a part of a formula."""

    taken: frozenset[str]
    known: Mapping[str, str]
    """The name in the script for each name in Z3."""
    variables: tuple[str, ...] = ()
    shared: dict[Term, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Printer:
    """Prints the formulas of one script. `table` has the spec's names for their bound variables."""

    symbols: Mapping[Symbol, str]
    sorts: Mapping[Sort, str]
    table: Mapping[str, Name]

    def assertion(self, term: Term) -> str:
        """The command that asserts a formula."""
        known = {symbol.name: self.symbols[symbol] for symbol in term.symbols}
        taken = frozenset(self.symbols[symbol] for symbol in term.symbols)
        return _indented(_group("assert", self._body(term, _Scope(taken, known))), 0)

    def _body(self, term: Term, scope: _Scope) -> _Group | str:
        """A whole formula or the body of a quantifier, with a `let` for each large shared part."""
        scope = replace(scope, shared={})
        bindings = []
        for part in _shared_parts(term):
            name = unused("part", scope.taken)
            bindings.append(_group(name, self._term(part, scope)))
            scope = replace(scope, taken=scope.taken | {name})
            scope.shared[part] = name
        body = self._term(term, scope)
        for binding in reversed(bindings):
            body = _group("let", _group("", binding), body)
        return body

    def _term(self, term: Term, scope: _Scope) -> _Group | str:
        if term in scope.shared:
            return scope.shared[term]
        match term:
            case Variable(index=index):
                return quoted(scope.variables[-1 - index])
            case Application(head=head, arguments=arguments):
                name = head if isinstance(head, str) else quoted(self.symbols[head])
                parts = (self._term(argument, scope) for argument in arguments)
                return _group(name, *parts) if arguments else name
            case Quantifier():
                return self._quantifier(term, scope)

    def _quantifier(self, term: Quantifier, scope: _Scope) -> _Group:
        declarations = []
        for variable in term.variables:
            name = unused(wanted_name(variable.name, self.table, scope.known), scope.taken)
            declarations.append(f"({quoted(name)} {self.sorts[variable.result]})")
            known = {**scope.known, variable.name: name}
            scope = _Scope(scope.taken | {name}, known, (*scope.variables, name))
        return _group(f"{term.word} ({' '.join(declarations)})", self._body(term.body, scope))


def _shared_parts(whole: Term) -> list[Term]:
    """The large parts that occur several times outside quantifiers. Each follows its own parts."""
    uses = Counter[Term]()
    in_order = []

    def visit(term: Term) -> None:
        if term.size <= _MAX_REPEATED:
            return
        uses[term] += 1
        if uses[term] == 1:
            for argument in term.arguments if isinstance(term, Application) else ():
                visit(argument)
            in_order.append(term)

    visit(whole)
    return [term for term in in_order if uses[term] > 1]
