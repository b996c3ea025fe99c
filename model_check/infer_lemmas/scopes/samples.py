"""States in which every lemma must be true, and the test of a clause in all of them."""

import functools
import operator
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from ionian.model_check.infer_lemmas.language.clauses import Clause, Literal, Variable, Witness
from ionian.model_check.infer_lemmas.scopes.bit_slices import Bits, to_words
from ionian.model_check.infer_lemmas.scopes.instance import Instance, Numbers

type Words = NDArray[np.uint64]
_FIRST_BLOCK, _LARGEST_BLOCK = 1024, 16384
"""Most clauses fail in the first few states, so blocks begin small."""


@dataclass(frozen=True)
class Point:
    """The facts of one state, and elements for some variables."""

    instance: Instance
    facts: Bits
    elements: Mapping[Variable, int]


@dataclass(frozen=True)
class Block:
    """Some states of an instance. Row i of `facts` has a bit for each: whether fact i is true."""

    instance: Instance
    facts: Words

    @property
    def violates_an_invariant(self) -> bool:
        """Whether an invariant of the spec is false in one of the states."""
        return bool(self.facts[-1].any())

    def failures(self, clause: Clause) -> Words:
        """For all elements of the clause's variables, the states in which it is false."""
        grid = self.instance.grid(clause.variables)
        values = sorted((self._value(literal, grid) for literal in clause.literals), key=np.size)
        return ~functools.reduce(operator.or_, values)

    def _value(self, literal: Literal | Witness, grid: Mapping[Variable, Numbers]) -> Words:
        if isinstance(literal, Witness):
            found = self._witnessed(literal, grid)
        else:
            numbers = self.instance.numbers[literal.predicate]
            found = self.facts[numbers[tuple(grid[v] for v in literal.arguments)]]
        return found if literal.positive else ~found

    def _witnessed(self, witness: Witness, grid: Mapping[Variable, Numbers]) -> Words:
        sort, bodies = witness.element.sort, []
        for element in range(self.instance.size(sort)):
            inner = {**grid, witness.element: np.array(element)}
            parts = (self._value(part, inner) for part in witness.parts)
            bodies.append(functools.reduce(operator.and_, parts))
        groups = self.instance.quorums(witness.quorums) if witness.quorums else [range(len(bodies))]
        never = np.zeros_like(bodies[0])
        met = (functools.reduce(operator.or_, (bodies[i] for i in g), never) for g in groups)
        return functools.reduce(operator.and_, met, ~never)


def blocks_of(instance: Instance, states: Bits) -> Iterator[Block]:
    """The facts of some states."""
    if not len(states):
        return
    count = -(-len(states) // 64) * 64
    facts = to_words(instance.facts_in(states[np.arange(count) % len(states)]), count)
    start, size = 0, _FIRST_BLOCK // 64
    while start < facts.shape[1]:
        yield Block(instance, np.ascontiguousarray(facts[:, start : start + size]))
        start, size = start + size, min(4 * size, _LARGEST_BLOCK // 64)


class Samples:
    """Blocks of states. The block that last refuted a clause is asked first."""

    def __init__(self, blocks: Sequence[Block], seed: int) -> None:
        self.blocks = sorted(blocks, key=lambda block: block.facts.size)
        self.dice = np.random.default_rng(seed)
        self.tested = 0
        """The number of clauses that were tested."""

    def refutations(self, clause: Clause, most: int) -> list[Point]:
        """Some random points at which a clause is false. None if it is true in all states."""
        self.tested += 1
        for place, block in enumerate(self.blocks):
            failures = block.failures(clause)
            if failures.any():
                self.blocks.insert(place // 2, self.blocks.pop(place))
                places = np.flatnonzero(failures)
                chosen = self.dice.choice(places, min(most, len(places)), replace=False)
                return [self._point(block, clause, failures, int(i)) for i in chosen]
        return []

    def _point(self, block: Block, clause: Clause, failures: Words, place: int) -> Point:
        *elements, word = map(int, np.unravel_index(place, failures.shape))
        mask = int(failures.flat[place])
        state_bit = np.uint64(mask & -mask)
        facts = block.facts[:, word] & state_bit != 0
        return Point(block.instance, facts, dict(zip(clause.variables, elements, strict=True)))

    def some_points(self, count: int) -> Iterator[Point]:
        """Random states, without elements."""
        for _ in range(count):
            block = self.blocks[self.dice.integers(len(self.blocks))]
            word = self.dice.integers(block.facts.shape[1])
            state_bit = np.uint64(1 << int(self.dice.integers(64)))
            yield Point(block.instance, block.facts[:, word] & state_bit != 0, {})
