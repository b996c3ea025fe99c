"""A spec in one small scope as a circuit: any state, one step from it, and all predicates."""

import functools
import itertools
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from ionian.language import ir
from ionian.language.types import INT, SortType
from ionian.model_check.bounded.algebra import Algebra
from ionian.model_check.bounded.circuit import FALSE, TRUE, Literal
from ionian.model_check.bounded.counterexample import InductionSteps
from ionian.model_check.bounded.expressions import Evaluator
from ionian.model_check.bounded.steps import Choice, Encoder
from ionian.model_check.bounded.values import (
    Element,
    Entries,
    Mask,
    Number,
    Optional,
    Record,
    Table,
    Truth,
    Value,
    Variables,
)
from ionian.model_check.infer_lemmas.language import clauses
from ionian.model_check.infer_lemmas.language.formulas import Quorums
from ionian.model_check.infer_lemmas.language.predicates import Predicate
from ionian.model_check.infer_lemmas.scopes.bit_slices import Bits, BitSlices, Gates, to_numbers
from ionian.model_check.prove.counterexamples.cti_records import initial_states_of
from ionian.spec.language import Protocol

MAX_MEMBERS = 1024
"""A set may have this many possible members. Each is one bit of a state."""

type Numbers = NDArray[np.intp]


@dataclass(frozen=True)
class Options:
    """The choice of one parameter: a literal for each option, and whether the state offers it."""

    taken: list[Literal]
    offered: list[Literal]


class _ShortCounts(Algebra):
    """Stops counting well above the size of any sort, and so above the usual thresholds.

    To count n possible messages exactly takes n * n gates, which slow down every query.
    """

    def total(self, parts: Iterable[tuple[Literal, Number]]) -> Number:
        most = 2 * max(self.domains.protocol.scope.sizes.values(), default=0) + 2
        found = Number(((0, TRUE),))
        for there, number in parts:
            added = super().total([(there, number)])
            found = self.combine(found, added, lambda a, b: min(a + b, most))
        return found


class _RecordingEncoder(Encoder):
    """Keeps the choices of a step, so that random walks can make them."""

    def __init__(self, protocol: Protocol) -> None:
        super().__init__(protocol, MAX_MEMBERS)
        self.algebra = _ShortCounts(self.circuit, self.domains)
        self.options: list[Options] = []

    def choice(self, evaluator: Evaluator, parameter: ir.Binder, valid: list[Literal]) -> Choice:
        choice = super().choice(evaluator, parameter, valid)
        offered = [x for x, _ in evaluator.domain(parameter.domain) if x != FALSE]
        self.options.append(Options(choice.made, offered))
        return choice


class Instance:
    """The circuit of one scope. A *fact* is a predicate with elements for its parameters.

    A state is a vector of bits. Facts are numbered, and the last one says that an invariant of
    the spec is false.
    """

    def __init__(self, protocol: Protocol, predicates: Sequence[Predicate]) -> None:
        self.protocol = protocol
        # A cache on the class would keep every circuit until the process ends.
        self.quorums = functools.cache(self._quorums)
        self.table = functools.cache(self._table)
        self.encoder = _RecordingEncoder(protocol)
        self.circuit = self.encoder.circuit
        self.start = InductionSteps(protocol, 0, (), 0, self.encoder)
        self.step = self.start.then()
        self.before, self.move = self.start.states[0], self.step.moves[0]
        self.bits = self.bits_of(self.before)
        self.numbers: dict[Predicate, Numbers] = {}
        self.facts: list[Literal] = []
        for predicate in predicates:
            table = self.table(predicate, after=False)
            self.numbers[predicate] = np.arange(table.size).reshape(table.shape) + len(self.facts)
            self.facts += table.ravel().tolist()
        invariants = protocol.ir.of_kind("invariant")
        self.facts.append(-self.circuit.all_of(self.start.holds(prop.name) for prop in invariants))
        self._gates = Gates(self.circuit, self.facts, set())

    def size(self, sort: SortType) -> int:
        """The number of elements of a sort."""
        return self.encoder.domains.size(sort)

    def _quorums(self, quorums: Quorums) -> list[list[int]]:
        """The members of each smallest quorum. For a threshold, there may be none, or no member."""
        evaluator, size = Evaluator(self.encoder.algebra, self.before), self.size(quorums.sort)
        if isinstance(quorums, ir.QuorumDomain):
            return evaluator.quorums(quorums.sort, quorums.kind)
        for count in range(size + 1):
            if evaluator.truth(quorums.passed_by(ir.Const(type=INT, value=count))) == TRUE:
                return [list(each) for each in itertools.combinations(range(size), count)]
        return []

    def _table(self, predicate: Predicate, *, after: bool) -> Numbers:
        """The literals of a predicate's facts before the step or after it, by their elements."""
        element = self.encoder.domains.element
        shape = [self.size(sort) for sort in predicate.sorts]
        literals = []
        for numbers in itertools.product(*map(range, shape)):
            evaluator = Evaluator(self.encoder.algebra, self.move.after if after else self.before)
            for i, sort in enumerate(predicate.sorts):
                evaluator.names[f"${i}"] = element(sort, numbers[i])
            true = evaluator.truth(predicate.body)
            literals.append(self.circuit.all_of([true, *(-x for x in evaluator.undefined)]))
        return np.array(literals, dtype=np.intp).reshape(shape)

    def grid(self, variables: Sequence[clauses.Variable]) -> dict[clauses.Variable, Numbers]:
        """The elements for each variable, along an axis of its own."""
        axes = np.indices([self.size(v.sort) for v in variables], sparse=True)
        return dict(zip(variables, axes, strict=True))

    def facts_in(self, states: Bits) -> list[int]:
        """For each fact, the states in which it is true, as the bits of a number."""
        slices = BitSlices(len(states))
        slices.set(self.bits, to_numbers(states))
        slices.compute(self._gates)
        return slices.get(self.facts)

    def initial_states(self) -> Bits:
        """The initial states, as CPython computes them."""
        states = dict.fromkeys(initial_states_of(self.protocol))
        rows = [self.bits_of(self.encoder.domains.state(state)) for state in states]
        return np.equal(np.array(rows, dtype=np.intp).reshape(len(rows), len(self.bits)), TRUE)

    def bits_of(self, state: Variables) -> list[Literal]:
        """The literals of a state, in one order for all states."""
        return [x for name, like in self.before.items() for x in _flat(state[name], like)]


def _flat(value: Value | None, like: Value | None) -> Iterator[Literal]:
    """The literals of a value, at the places that they have in an arbitrary value of its type."""
    match value, like:
        case None, _:
            yield from (FALSE for _ in _flat(like, like))
        case Truth(literal), _:
            yield literal
        case Element(literals), _:
            yield from literals
        case Optional(there, inner), Optional(_, model):
            yield there
            yield from _flat(inner, model)
        case Mask(bits=bits), Mask(bits=places):
            known = dict(bits)
            yield from (known.get(i, FALSE) for i, _ in places)
        case _:
            for part, model in zip(_parts(value), _parts(like), strict=True):
                yield from _flat(part, model)


def _parts(value: Value | None) -> Sequence[Value | None]:
    match value:
        case Record(fields):
            return fields
        case Entries(after, last, entries):
            return after, last, *entries
        case Table(entries):
            return [entry for _, entry in entries]
    raise AssertionError(value)
