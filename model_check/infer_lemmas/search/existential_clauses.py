"""Finds a clause "premises imply a witness" that is false in a state and true in the samples.

Premises are facts that are true in the state, so there are few. Witnesses are many: one for each
pair of literals. They are the bits of one number, and each row of the samples eliminates those that
are false in it. As in `universal_clauses.py`, a clause that fails in the samples gives new rows.
"""

import itertools
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

import numpy as np

from ionian.language.types import SortType
from ionian.model_check.infer_lemmas.language.clauses import Clause, Variable, Witness
from ionian.model_check.infer_lemmas.language.formulas import Quorums
from ionian.model_check.infer_lemmas.language.predicates import Kind, Predicate
from ionian.model_check.infer_lemmas.scopes.bit_slices import Bits, mask_of
from ionian.model_check.infer_lemmas.scopes.instance import Numbers
from ionian.model_check.infer_lemmas.scopes.samples import Point, Samples
from ionian.model_check.infer_lemmas.search.vocabulary import (
    Vocabulary,
    all_choices,
    atoms_of,
    completed,
    variables_of,
)

_PARTS = (Kind.RELATION, Kind.COMPARISON, Kind.ORDER)
_FIRST_ROWS, _DRAWN = 64, 4


@dataclass(frozen=True)
class _Target:
    """For one choice of elements: the true premises, and the false witnesses."""

    premises: list[int]
    allowed: int


class WitnessedClauses:
    """The clauses whose witness is an element of one sort, or a member of each of `quorums`."""

    def __init__(
        self,
        predicates: Sequence[Predicate],
        counts: Mapping[SortType, int],
        samples: Samples,
        tick: Callable[[], None],
        sort: SortType,
        quorums: Quorums | None,
    ) -> None:
        self.samples, self.tick, self.quorums = samples, tick, quorums
        self.variables = variables_of(counts)
        self.element = Variable(sort, counts.get(sort, 0))
        inner = [*self.variables, self.element]
        atoms = list(atoms_of([p for p in predicates if p.kind in _PARTS], inner))
        about = [atom for atom in atoms if self.element in atom.arguments]
        outer = [atom for atom in atoms if self.element not in atom.arguments]
        premises = [*outer, *(replace(a, positive=False) for a in outer if len(a.arguments) < 2)]
        self.premises = Vocabulary(premises, self.variables)
        self._denied = [replace(premise, positive=not premise.positive) for premise in premises]
        self.parts = Vocabulary([*about, *(replace(a, positive=False) for a in about)], inner)
        # Witnesses of one literal come first.
        firsts, seconds = np.triu_indices(len(self.parts.literals))
        order = np.argsort(firsts != seconds, kind="stable")
        self._firsts, self._seconds = firsts[order], seconds[order]
        self.rows: list[int] = []
        """For each row, its true witnesses."""
        self.columns = [0] * len(self.premises.literals)
        """For each premise, the rows in which it is true."""
        self._state: Point | None = None
        self._targets: list[_Target] = []
        for point in samples.some_points(_FIRST_ROWS):
            self._add(point)

    def separate(self, state: Point, size: int, conclusions: int) -> Clause | None:
        """A clause of `size` literals. At most `conclusions` are not premises; one is a witness."""
        if state is not self._state:
            self._state, self._targets = state, list(self._targets_of(state))
        for target in self._targets:
            for chosen in self._choices(target.premises, size - 1, conclusions - 1):
                if found := self._conclude(chosen, target.allowed):
                    return found
        return None

    def _choices(self, true: Sequence[int], count: int, spare: int) -> Iterator[tuple[int, ...]]:
        """All ways to take `count` premises, of which at most `spare` deny or compare."""
        plain = [i for i in true if self._denied[i].is_premise]
        others = [i for i in true if not self._denied[i].is_premise]
        for taken in range(min(count, spare) + 1):
            for some in itertools.combinations(others, taken):
                for rest in itertools.combinations(plain, count - taken):
                    yield (*rest, *some)

    def _targets_of(self, state: Point) -> Iterator[_Target]:
        choices = all_choices(self.variables, state.instance)
        for choice, true in zip(choices, self.premises.values(state, choices), strict=True):
            yield _Target(np.flatnonzero(true).tolist(), mask_of(~self._witnesses(state, choice)))

    def _conclude(self, premises: Sequence[int], allowed: int) -> Clause | None:
        """The clause with the first allowed witness that follows from the premises."""
        seen = 0
        while True:
            self.tick()
            rows = (1 << len(self.rows)) - 1
            for premise in premises:
                rows &= self.columns[premise]
            rows, seen = rows ^ seen, rows
            while rows and allowed:
                newest = rows.bit_length() - 1
                allowed &= self.rows[newest]
                rows ^= 1 << newest
            if not allowed:
                return None
            denied = (self._denied[i] for i in premises)
            clause = Clause((*denied, self._witness((allowed & -allowed).bit_length() - 1)))
            points = self.samples.refutations(clause, _DRAWN)
            if not points:
                return clause
            for point in points:
                self._add(point)

    def _witness(self, number: int) -> Witness:
        pair, is_negated = divmod(number, 2) if self.quorums else (number, 0)
        numbers = dict.fromkeys([self._firsts[pair], self._seconds[pair]])
        parts = tuple(self.parts.literals[i] for i in numbers)
        return Witness(self.element, parts, self.quorums, not is_negated)

    def _witnesses(self, point: Point, choice: Numbers) -> Bits:
        """The truth value of each witness. A witness over quorums is followed by its negation."""
        size = point.instance.size(self.element.sort)
        choices = np.column_stack([np.tile(choice, (size, 1)), np.arange(size)])
        parts = self.parts.values(point, choices)
        bodies = parts.take(self._firsts, axis=1) & parts.take(self._seconds, axis=1)
        if not self.quorums:
            return np.asarray(bodies.any(axis=0))
        met = np.ones(len(self._firsts), dtype=np.bool_)
        for quorum in point.instance.quorums(self.quorums):
            met &= bodies[quorum].any(axis=0)
        return np.column_stack([met, ~met]).ravel()

    def _add(self, point: Point) -> None:
        choice = completed(self.variables, point, self.samples.dice)
        bit = 1 << len(self.rows)
        self.rows.append(mask_of(self._witnesses(point, choice[0])))
        for premise in np.flatnonzero(self.premises.values(point, choice)).tolist():
            self.columns[premise] |= bit
