"""Facts about all indexes. They are used where a list is read, so no query has a quantifier.

Z3 is unpredictable with quantifiers. So "for each i, `term(i - 1) <= term(i)`" is kept as a formula
about the variable INDEX, with the *shifts* -1 and 0 at which it reads. If a path reads `term(k)`,
Z3 gets the two *instances* that mention it: those for k and for k + 1.
"""

from collections.abc import Sequence
from dataclasses import dataclass

import z3

from ionian.model_check.prove_code.paths.solver import Facts
from ionian.model_check.prove_code.values.run import Fact, now
from ionian.model_check.prove_code.values.signals import Claim
from ionian.model_check.prove_code.values.terms import Bool, at, key_of

type Points = dict[tuple[str, object], int]
"""Indexes, by the space of the function that is read there, and by their keys."""

_NEVER = Bool(z3.BoolVal(False), False)
_instances: dict[tuple[object, ...], Facts] = {}


@dataclass(eq=False)
class Universal(Fact):
    """A formula that holds for each INDEX. It reads functions at INDEX plus each of the shifts.

    "Each waiting read has a round up to `read_round`" is such a formula. As an assumption, it is
    used only at the positions that a path reads, which loses facts but adds no false one. As a
    claim, it is proved for a new, arbitrary index. Proving it only where the path has read would
    miss the other items.
    """

    formula: bool
    shifts: Points
    low: int
    high: int

    def __post_init__(self) -> None:
        self._key = (key_of(self.formula), *self.shifts)

    def assume(self) -> None:
        """Add it to the facts of the current path."""
        now.path.use(self)

    def claim(self, claim: Claim) -> None:
        """Require that it holds at an arbitrary index."""
        now.path.demand(claim, self)

    def reads(self, index: int) -> Points:
        """Where its instance for an index reads."""
        places = [(space, index + shift) for (space, _), shift in self.shifts.items()]
        return {(space, key_of(place)): place for space, place in places}

    def with_sources(self, points: Points) -> Points:
        """These points, and those that a read at one of them reads in turn (`subsequences.py`)."""
        return points

    def instances(self, place: tuple[str, object], point: int) -> Facts:
        """Its instances that read a point."""
        found = _instances.get((self._key, place))
        if found is None:
            shifts = [shift for (space, _), shift in self.shifts.items() if space == place[0]]
            formulas = [at(self.formula, point - shift) for shift in shifts]
            kept = [_NEVER if f is False else f for f in formulas if f is not True]
            found = _instances[self._key, place] = {key_of(f): f for f in kept}
        return found


@dataclass(frozen=True)
class Definition:
    """An index that always exists, and what holds of it (`last_index.py`).

    `Configurations.at` needs the last configuration up to an index. Its fact is assumed without a
    fork, so it must be satisfiable for every list. Otherwise the lists without such an index would
    drop out of the proof.
    """

    index: int
    fact: bool
    universal: Universal


def instances(universals: Sequence[Universal], points: Points) -> Facts:
    """What some facts say of some points."""
    facts: Facts = {}
    for universal in reversed(universals):  # a later filter may read the result of an earlier one
        points = universal.with_sources(points)
    for universal in universals:
        for place, point in points.items():
            facts |= universal.instances(place, point)
    return facts
