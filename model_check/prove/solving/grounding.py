"""Expands first-order formulas over a few elements of each sort, into a circuit for a SAT solver.

Only the search for a support uses this, so nothing here is trusted. Unlike the circuits of
`bounded`, it starts from the solver's own formulas, and so can ask about one path of an action.
"""

import copy
import itertools
from collections.abc import Sequence
from dataclasses import dataclass

import z3

from ionian.model_check.bounded.circuit import FALSE, TRUE, Circuit, Literal

type _Value = dict[int, Literal]
"""For each element that a term may denote, the condition that it does. False is 0, true is 1."""
type _Elements = tuple[int, ...]

_MAX_INSTANCES, _MAX_GATES = 500_000, 200_000
"""The limits for one formula, and for all together. Reaching one takes a few seconds."""


class GroundingError(Exception):
    """A formula has too many instances, or an operator that is not known here."""


@dataclass(frozen=True, eq=False, slots=True)
class _Term:
    """A term of Z3 as plain data, because each call of Z3's API takes microseconds."""

    free: tuple[int, ...]
    """The de Bruijn indices of its free variables."""


@dataclass(frozen=True, eq=False, slots=True)
class _Variable(_Term):
    index: int


@dataclass(frozen=True, eq=False, slots=True)
class _Element(_Term):
    number: int


@dataclass(frozen=True, eq=False, slots=True)
class _Quantifier(_Term):
    is_universal: bool
    ranges: tuple[range, ...]
    body: _Term


@dataclass(frozen=True, eq=False, slots=True)
class _Operation(_Term):
    operator: int
    operands: tuple[_Term, ...]


@dataclass(frozen=True, eq=False, slots=True)
class _Application(_Term):
    function: str
    results: range
    arguments: tuple[_Term, ...]


def _truth(condition: Literal) -> _Value:
    return {0: -condition, 1: condition}


class Grounding:
    """A structure with `size` elements of each sort. Its functions are variables of a circuit."""

    def __init__(self, ordered_sorts: Sequence[str], size: int) -> None:
        self.circuit = Circuit()
        self._size = size
        # Z3 reuses the id of a term that nothing refers to, so the term is kept, too.
        self._terms: dict[int, tuple[z3.ExprRef, _Term]] = {}
        self._instances: dict[tuple[_Term, _Elements], _Value] = {}
        self._entries: dict[tuple[str, _Elements], _Value] = {}
        # All total orders of one size are alike, so the solver need not choose one.
        for sort in ordered_sorts:
            self._entries[f"{sort}_0", ()] = {0: TRUE}
            for a, b in itertools.product(range(size), repeat=2):
                self._entries[f"le_{sort}", (a, b)] = _truth(TRUE if a <= b else FALSE)

    def copy(self) -> Grounding:
        """The same structure, to which formulas can be added without changing this one."""
        other = copy.copy(self)
        other.circuit, other._entries = self.circuit.copy(), dict(self._entries)
        other._terms = dict(self._terms)
        return other

    def holds(self, formula: z3.BoolRef) -> Literal:
        """The condition that a formula is true. Raises GroundingError."""
        try:
            return self._holds(self._term(formula), ())
        finally:
            self._instances.clear()

    def _elements(self, sort: z3.SortRef) -> range:
        if sort.kind() == z3.Z3_BOOL_SORT:
            return range(2)
        if sort.kind() == z3.Z3_DATATYPE_SORT:
            return range(sort.num_constructors())
        return range(self._size)

    def _term(self, expr: z3.ExprRef) -> _Term:
        number = expr.get_id()
        if number not in self._terms:
            self._terms[number] = expr, self._read(expr)
        return self._terms[number][1]

    def _read(self, expr: z3.ExprRef) -> _Term:
        if z3.is_quantifier(expr):
            body, count = self._term(expr.body()), expr.num_vars()
            ranges = tuple(self._elements(expr.var_sort(i)) for i in reversed(range(count)))
            free = tuple(index - count for index in body.free if index >= count)
            return _Quantifier(free, expr.is_forall(), ranges, body)
        if z3.is_var(expr):
            index = z3.get_var_index(expr)
            return _Variable((index,), index)
        parts, symbol = tuple(map(self._term, expr.children())), expr.decl()
        free = tuple(sorted({index for part in parts for index in part.free}))
        if symbol.kind() == z3.Z3_OP_UNINTERPRETED:
            return _Application(free, symbol.name(), self._elements(expr.sort()), parts)
        if symbol.kind() == z3.Z3_OP_DT_CONSTRUCTOR:
            sort = expr.sort()
            number = next(i for i in self._elements(sort) if sort.constructor(i).eq(symbol))
            return _Element(free, number)
        return _Operation(free, symbol.kind(), parts)

    def _value(self, term: _Term, bound: _Elements) -> _Value:
        """`bound` has the element for each de Bruijn index."""
        key = term, tuple([bound[index] for index in term.free])
        found = self._instances.get(key)
        if found is None:
            if len(self._instances) > _MAX_INSTANCES or self.circuit.count > _MAX_GATES:
                raise GroundingError
            found = self._instances[key] = self._evaluate(term, bound)
        return found

    def _holds(self, term: _Term, bound: _Elements) -> Literal:
        return self._value(term, bound).get(1, FALSE)

    def _evaluate(self, term: _Term, bound: _Elements) -> _Value:
        match term:
            case _Operation():
                return self._operation(term, bound)
            case _Application():
                return self._application(term, bound)
            case _Variable():
                return {bound[term.index]: TRUE}
            case _Element():
                return {term.number: TRUE}
        assert isinstance(term, _Quantifier)
        join = self.circuit.all_of if term.is_universal else self.circuit.any_of
        choices = itertools.product(*term.ranges)
        return _truth(join(self._holds(term.body, (*each, *bound)) for each in choices))

    def _operation(self, term: _Operation, bound: _Elements) -> _Value:
        circuit = self.circuit
        match term.operator, term.operands:
            case z3.Z3_OP_AND | z3.Z3_OP_TRUE, operands:
                return _truth(circuit.all_of([self._holds(each, bound) for each in operands]))
            case z3.Z3_OP_OR | z3.Z3_OP_FALSE, operands:
                return _truth(circuit.any_of([self._holds(each, bound) for each in operands]))
            case z3.Z3_OP_NOT, (a,):
                return _truth(-self._holds(a, bound))
            case z3.Z3_OP_IMPLIES, (a, b):
                return _truth(-circuit.both(self._holds(a, bound), -self._holds(b, bound)))
            case z3.Z3_OP_EQ, (a, b):
                return _truth(self._equal(self._value(a, bound), self._value(b, bound)))
            case z3.Z3_OP_DISTINCT | z3.Z3_OP_XOR, operands:
                pairs = itertools.combinations([self._value(each, bound) for each in operands], 2)
                return _truth(circuit.all_of([-self._equal(a, b) for a, b in pairs]))
            case z3.Z3_OP_ITE, (test, a, b):
                chosen = self._holds(test, bound)
                return self._one_of(
                    [(chosen, self._value(a, bound)), (-chosen, self._value(b, bound))]
                )
        raise GroundingError

    def _equal(self, a: _Value, b: _Value) -> Literal:
        return self.circuit.any_of([self.circuit.both(a[x], b[x]) for x in a if x in b])

    def _application(self, term: _Application, bound: _Elements) -> _Value:
        cases = []
        arguments = [self._value(each, bound) for each in term.arguments]
        for elements in itertools.product(*arguments):
            if self.circuit.count > _MAX_GATES:
                raise GroundingError
            conditions = [value[x] for value, x in zip(arguments, elements, strict=True)]
            if (term.function, elements) not in self._entries:
                self._entries[term.function, elements] = self._arbitrary(term.results)
            cases.append((self.circuit.all_of(conditions), self._entries[term.function, elements]))
        return self._one_of(cases)

    def _arbitrary(self, elements: range) -> _Value:
        """The first element whose new variable is true, or else the last element."""
        value, is_later = {}, TRUE
        for element in elements[:-1]:
            variable = self.circuit.variable()
            value[element] = self.circuit.both(is_later, variable)
            is_later = self.circuit.both(is_later, -variable)
        return value | {elements[-1]: is_later}

    def _one_of(self, cases: Sequence[tuple[Literal, _Value]]) -> _Value:
        """The value of the case whose condition is true. Exactly one is."""
        circuit = self.circuit

        def denotes(x: int) -> Literal:
            return circuit.any_of([circuit.both(c, value.get(x, FALSE)) for c, value in cases])

        if len(cases) == 1:
            return cases[0][1]
        elements = {x for _, value in cases for x in value}
        return _truth(denotes(1)) if elements == {0, 1} else {x: denotes(x) for x in elements}
