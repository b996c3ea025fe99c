"""Clauses: for all values of some variables, at least one of a few literals is true."""

from dataclasses import dataclass
from functools import cached_property

from ionian.language import ir
from ionian.language.types import SortType
from ionian.model_check.infer_lemmas.language.formulas import (
    Quorums,
    for_a_quorum,
    joined,
    negated,
    over_sort,
    quantified,
)
from ionian.model_check.infer_lemmas.language.predicates import Kind, Predicate

type Facts = frozenset[tuple[Predicate, bool]]
"""Predicates that read the state, with their signs."""


@dataclass(frozen=True)
class Variable:
    """One of the variables of a sort."""

    sort: SortType
    number: int

    @property
    def expr(self) -> ir.Name:
        """The variable in an expression."""
        return ir.Name(type=self.sort, name=f"${self.sort.name}:{self.number}")


@dataclass(frozen=True)
class Literal:
    """A predicate of some variables, or its negation."""

    predicate: Predicate
    arguments: tuple[Variable, ...]
    positive: bool = True

    @property
    def is_premise(self) -> bool:
        """Whether the literal reads as "if": it denies a fact, or it compares variables."""
        kind = self.predicate.kind
        return kind == Kind.ORDER or not (self.positive or kind == Kind.COMPARISON)

    @property
    def expr(self) -> ir.Expr:
        """The literal as an expression."""
        atom = self.predicate.applied([variable.expr for variable in self.arguments])
        return atom if self.positive else negated(atom)


@dataclass(frozen=True)
class Witness:
    """Some element satisfies two literals; with `quorums`, a member of each of them does.

    The negation of the latter says that all members of some quorum satisfy a clause.
    """

    element: Variable
    parts: tuple[Literal, ...]
    quorums: Quorums | None = None
    positive: bool = True

    @property
    def arguments(self) -> tuple[Variable, ...]:
        """The variables that the witness shares with its clause."""
        return tuple(v for part in self.parts for v in part.arguments if v != self.element)

    @property
    def expr(self) -> ir.Expr:
        """The witness as an expression."""
        body = joined("and", [part.expr for part in self.parts])
        if self.quorums:
            claim = negated(for_a_quorum(self.element.expr, negated(body), self.quorums))
        else:
            claim = quantified("any", [over_sort(self.element.expr)], body)
        return claim if self.positive else negated(claim)


@dataclass(frozen=True)
class Clause:
    """A candidate for a lemma."""

    literals: tuple[Literal | Witness, ...]

    @cached_property
    def variables(self) -> tuple[Variable, ...]:
        """The variables, in the order of their first use."""
        return tuple(dict.fromkeys(v for literal in self.literals for v in literal.arguments))

    @cached_property
    def has_chain(self) -> bool:
        """Whether a predicate is of the kind `CHAIN`."""
        return any(isinstance(x, Literal) and x.predicate.kind == Kind.CHAIN for x in self.literals)

    @cached_property
    def facts(self) -> Facts:
        """What the clause says about the state, whatever its variables are."""
        plain = (x for x in self.literals if isinstance(x, Literal))
        return frozenset((x.predicate, x.positive) for x in plain if x.predicate.kind != Kind.ORDER)

    @cached_property
    def cost(self) -> int:
        """How hard the clause is to read, and to prove."""
        return sum(_cost(literal) for literal in self.literals) + len(self.variables)


def _cost(literal: Literal | Witness) -> int:
    if isinstance(literal, Witness):
        return 6 + 4 * len(literal.parts)
    costs = {Kind.ORDER: 1, Kind.QUORUM: 6, Kind.PHRASE: 7, Kind.EXISTS: 8, Kind.CHAIN: 9}
    return costs.get(literal.predicate.kind, 4)
