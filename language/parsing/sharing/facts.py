"""Symbolic values, and what the guards and conditions on a path say about their equality."""

from collections.abc import Hashable, Iterable, Iterator
from typing import NamedTuple


class Symbol:
    """An operator applied to other symbols. Equal terms are one object (`Symbols`).

    `is_each` marks a placeholder for every key of a map, or every position of a sequence.
    """

    __slots__ = ("is_each", "operands", "operator", "unknowns")

    def __init__(
        self, operator: Hashable, operands: tuple[Symbol, ...] = (), is_each: bool = False
    ) -> None:
        self.operator, self.operands, self.is_each = operator, operands, is_each
        self.unknowns: frozenset[Symbol] = frozenset([] if operands else [self]).union(
            *(operand.unknowns for operand in operands)
        )


class Literal(NamedTuple):
    """The operator of a constant. Different constants are different values."""

    value: object


class Fact(NamedTuple):
    """Two values are equal, or they differ."""

    left: Symbol
    right: Symbol
    is_equal: bool


type Facts = frozenset[Fact]
NO_FACTS: Facts = frozenset()


class Symbols:
    """Makes the symbols of one run."""

    def __init__(self) -> None:
        self._known: dict[tuple[Hashable, tuple[Symbol, ...]], Symbol] = {}

    def term(self, operator: Hashable, *operands: Symbol) -> Symbol:
        """The result of an operator."""
        key = operator, operands
        if key not in self._known:
            self._known[key] = Symbol(operator, operands)
        return self._known[key]

    def constant(self, value: object) -> Symbol:
        """A literal, or the name of a field."""
        return self.term(Literal(value))

    def unknown(self, *depends_on: Symbol) -> Symbol:
        """A value about which nothing is known."""
        return self.term(object(), *depends_on)

    @staticmethod
    def each() -> Symbol:
        """A new placeholder."""
        return Symbol(object(), is_each=True)

    def substituted(self, symbol: Symbol, old: Symbol, new: Symbol) -> Symbol:
        """A term with one unknown replaced."""
        if symbol is old:
            return new
        if old not in symbol.unknowns:
            return symbol
        return self.term(symbol.operator, *(self.substituted(s, old, new) for s in symbol.operands))

    def facts_of(self, condition: Symbol, outcome: bool) -> Facts:
        """What is known wherever a condition has an outcome."""
        return frozenset(self._implied(condition, outcome))

    def _implied(self, condition: Symbol, outcome: bool) -> Iterator[Fact]:
        yield Fact(condition, self.constant(outcome), True)
        match condition.operator, outcome, condition.operands:
            case "not", _, [operand]:
                yield from self._implied(operand, not outcome)
            case ("and", True, operands) | ("or", False, operands):
                for operand in operands:
                    yield from self._implied(operand, outcome)
            case "==" | "!=", _, [left, right]:
                yield Fact(left, right, outcome == (condition.operator == "=="))
            case ("<" | ">", True, [left, right]) | ("<=" | ">=", False, [left, right]):
                yield Fact(left, right, False)
            case "in", _, [element, members]:
                yield from self._of_member(element, members, outcome)

    def _of_member(self, element: Symbol, members: Symbol, is_member: bool) -> Iterator[Fact]:
        match members.operator, is_member, members.operands:
            case "set", False, listed:
                yield from (Fact(element, other, False) for other in listed)
            case ("-" | "&", True, [left, right]) | ("|", False, [left, right]):
                in_right = members.operator == "&"
                yield from self._implied(self.term("in", element, left), is_member)
                yield from self._implied(self.term("in", element, right), in_right)
            case "filter", True, [each, test]:
                yield from self._implied(self.substituted(test, each, element), True)


def equal(left: Iterable[Symbol], right: Iterable[Symbol]) -> Facts:
    """The facts that some keys are equal to others, as far as both go."""
    return frozenset(Fact(a, b, True) for a, b in zip(left, right, strict=False) if a is not b)


def are_consistent(facts: Facts) -> bool:
    """False only if some facts contradict one another.

    This is congruence closure: `role[a] != role[b]` shows that the keys a and b differ.
    """
    parents: dict[Symbol, Symbol] = {}

    def root(symbol: Symbol) -> Symbol:
        while symbol in parents:
            symbol = parents[symbol]
        return symbol

    same = [(fact.left, fact.right) for fact in facts if fact.is_equal]
    terms = _compound_terms(facts) if same else ()
    while same:
        for pair in same:
            # A constant stays the root of its class.
            left, right = sorted(map(root, pair), key=lambda s: isinstance(s.operator, Literal))
            if left is not right:
                if isinstance(left.operator, Literal):
                    return False
                parents[left] = right
        first: dict[Hashable, Symbol] = {}
        alike = ((first.setdefault((t.operator, *map(root, t.operands)), t), t) for t in terms)
        same = [(one, other) for one, other in alike if root(one) is not root(other)]
    return all(fact.is_equal or root(fact.left) is not root(fact.right) for fact in facts)


def _compound_terms(facts: Facts) -> set[Symbol]:
    found: set[Symbol] = set()
    waiting = [side for fact in facts for side in (fact.left, fact.right)]
    while waiting:
        term = waiting.pop()
        if term.operands and term not in found:
            found.add(term)
            waiting += term.operands
    return found
