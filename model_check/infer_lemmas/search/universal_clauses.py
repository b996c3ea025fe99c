"""Finds a short clause that is false in one state and true in all samples.

Choose elements for the variables. The clause may use only literals that are then false in the
state. It needs a true literal at every point of the samples. So it is a hitting set, of far too
many points. The search keeps a few of them, as *rows*, and tests each solution in all samples.
A solution that fails there gives new rows.
"""

import bisect
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

import numpy as np

from ionian.language.types import SortType
from ionian.model_check.infer_lemmas.language.clauses import Clause, Facts
from ionian.model_check.infer_lemmas.language.predicates import Kind, Predicate, Role
from ionian.model_check.infer_lemmas.scopes.bit_slices import Bits, mask_of, to_words
from ionian.model_check.infer_lemmas.scopes.samples import Point, Samples
from ionian.model_check.infer_lemmas.search.vocabulary import (
    Vocabulary,
    all_choices,
    atoms_of,
    completed,
    variables_of,
)

_FIRST_ROWS, _NEAR, _DRAWN, _KEPT = 64, 48, 12, 2
"""The rows to begin with; the nearest rows that are listed; the refutations drawn, and kept."""


@dataclass
class _Target:
    """The literals that are false in the state, and the rows with the fewest true ones of them."""

    allowed: int
    near: list[int]


class PlainClauses:
    """The clauses over a number of variables for each sort."""

    def __init__(
        self,
        predicates: Sequence[Predicate],
        counts: Mapping[SortType, int],
        samples: Samples,
        tick: Callable[[], None],
        avoided: Collection[Facts] = (),
    ) -> None:
        self.samples, self.tick, self.avoided = samples, tick, avoided
        self.variables = variables_of(counts)
        literals = [
            replace(atom, positive=positive)
            for atom in atoms_of(predicates, self.variables)
            for positive in _signs(atom.predicate)
        ]
        self.vocabulary = Vocabulary(literals, self.variables)
        self.conclusions = mask_of(np.array([not x.is_premise for x in literals], dtype=np.bool_))
        self.facts = mask_of(np.array([x.predicate.kind != Kind.ORDER for x in literals], np.bool_))
        self._max_facts = 0
        self.rows: list[int] = []
        """For each row, its true literals."""
        self.columns = [0] * len(literals)
        """For each literal, the rows in which it is true."""
        self._every_row = 0
        self._matrix = to_words([], len(literals))
        self._state: Point | None = None
        self._targets: list[_Target] = []
        for point in samples.some_points(_FIRST_ROWS):
            self._add(self._row(point))

    def separate(
        self, state: Point, size: int, conclusions: int, facts: int | None = None
    ) -> Clause | None:
        """A clause of at most `size` literals.

        At most `conclusions` of them are not premises, and at most `facts` read the state.
        """
        self._max_facts = facts or size
        if state is not self._state:
            self._state, self._targets = state, list(self._targets_of(state))
        for target in self._targets:
            if found := self._extend(target, (), target.allowed, size, conclusions):
                return found
        return None

    def _targets_of(self, state: Point) -> Iterator[_Target]:
        values = self.vocabulary.values(state, all_choices(self.variables, state.instance))
        count = len(self.columns)
        self._matrix = np.concatenate(
            [self._matrix, to_words(self.rows[len(self._matrix) :], count)]
        )
        for allowed in dict.fromkeys(mask_of(~row) for row in values):
            distances = np.bitwise_count(self._matrix & to_words([allowed], count)).sum(axis=1)
            if distances.all():
                yield _Target(allowed, np.argsort(distances, kind="stable")[:_NEAR].tolist())

    def _extend(
        self, target: _Target, chosen: tuple[int, ...], allowed: int, room: int, spare: int
    ) -> Clause | None:
        """Add at most `room` allowed literals to the chosen ones; at most `spare` conclusions."""
        if room > 1:
            self.tick()
        if not spare:
            allowed &= ~self.conclusions
        if sum(self.facts >> literal & 1 for literal in chosen) == self._max_facts:
            allowed &= ~self.facts
        missing = self._missing(chosen)
        if not missing:
            clause = Clause(tuple(self.vocabulary.literals[i] for i in sorted(chosen)))
            if any(facts <= clause.facts for facts in self.avoided):
                return None
            if not self._refute(clause, target):
                return clause
            missing = self._missing(chosen)
        if not room:
            return None
        row = next((i for i in target.near if missing >> i & 1), missing.bit_length() - 1)
        options = self.rows[row] & allowed
        while options:
            lowest = options & -options
            literal = lowest.bit_length() - 1
            options ^= lowest
            allowed ^= lowest
            if room == 1 and (missed := missing & ~self.columns[literal]):
                options &= self.rows[missed.bit_length() - 1]
                continue
            left = spare - bool(lowest & self.conclusions)
            if found := self._extend(target, (*chosen, literal), allowed, room - 1, left):
                return found
        return None

    def _missing(self, chosen: Sequence[int]) -> int:
        """The rows in which no chosen literal is true."""
        covered = 0
        for literal in chosen:
            covered |= self.columns[literal]
        return self._every_row ^ covered

    def _refute(self, clause: Clause, target: _Target) -> bool:
        """Whether the samples refute a clause. The nearest refutations become rows."""

        def distance(row: int) -> int:
            return (row & target.allowed).bit_count()

        drawn = [self._row(point) for point in self.samples.refutations(clause, _DRAWN)]
        for row in sorted(drawn, key=lambda values: distance(mask_of(values)))[:_KEPT]:
            self._add(row)
            bisect.insort(target.near, len(self.rows) - 1, key=lambda i: distance(self.rows[i]))
        return bool(drawn)

    def _row(self, point: Point) -> Bits:
        choice = completed(self.variables, point, self.samples.dice)
        return self.vocabulary.values(point, choice).ravel()

    def _add(self, row: Bits) -> None:
        bit = 1 << len(self.rows)
        self.rows.append(mask_of(row))
        self._every_row |= bit
        for literal in np.flatnonzero(row).tolist():
            self.columns[literal] |= bit


def _signs(predicate: Predicate) -> tuple[bool, ...]:
    """The useful signs of a predicate. "None exists" is a clause with further variables."""
    if predicate.role == Role.CONCLUSION or predicate.kind in (Kind.EXISTS, Kind.GUESS):
        return (True,)
    return (False,) if predicate.role == Role.PREMISE else (False, True)
