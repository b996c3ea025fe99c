"""Facts with two universal variables: a position in a list, and an index.

"Each item is at most each later one" is such a fact; `universals.py` handles only one variable. As
an assumption, it is instantiated for the pairs of points that the path reads, which adds nothing
false. As a claim, it is proved for two variables of which nothing is known, and so for all pairs.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from ionian.model_check.prove_code.paths.solver import Facts
from ionian.model_check.prove_code.paths.universals import Universal
from ionian.model_check.prove_code.values import terms, z3_c_api
from ionian.model_check.prove_code.values.run import Fact, now
from ionian.model_check.prove_code.values.signals import Claim
from ionian.model_check.prove_code.values.terms import Bool, Int, all_of, implies, key_of

_POSITION = terms.variable(Int, "each position")


def for_all_pairs(
    space: str, size: int, last: int, body: Callable[[int, int], bool]
) -> bool | Fact:
    """That `body(position, index)` holds for each position below `size` and index from 0 to `last`.

    As an assumption, it is used at each position at which a function of the space is read.
    """
    if now.is_symbolic:
        return _Pairs(space, size, last, body)
    return now.run.for_all(
        0, size - 1, lambda k: bool(now.run.for_all(0, last, lambda i: body(k, i)))
    )


@dataclass
class _Pairs(Fact):
    """The result of `for_all_pairs` on a path, before it is assumed or claimed."""

    space: str
    size: int
    last: int
    body: Callable[[int, int], bool]

    def _at(self, position: int, index: int) -> bool:
        is_within = all_of(position >= 0, position < self.size, index >= 0, index <= self.last)
        return implies(is_within, self.body(position, index))

    def _template(self) -> Universal | None:
        """The fact as a universal, with a variable position. None if it is trivial or known."""
        path = now.path
        points, path.points = path.points, {}  # that variable is no point
        try:
            found = path.for_all(0, self.last, lambda index: self._at(_POSITION, index))
        finally:
            path.points = points
        return found if isinstance(found, Universal) and not path.knows(found.formula) else None

    def assume(self) -> None:
        if (found := self._template()) is not None:
            now.path.note("", 0)  # a body that reads nothing at its index is used there
            now.path.use(_AtEachPosition(found.formula, found.shifts, 0, self.last, self.space))

    def claim(self, claim: Claim) -> None:
        if self._template() is not None:
            # No assumption mentions these variables. So all claims can share them.
            some = [terms.variable(Int, f"the {name} of a pair") for name in ("position", "index")]
            now.run.claim(claim, self._at(*some))


def _placed(formula: Any, position: Any) -> Any:
    return z3_c_api.substituted(formula, terms.lift(_POSITION), position)


@dataclass(eq=False)
class _AtEachPosition(Universal):
    """An assumed fact about pairs: one ordinary universal for each position that is read."""

    space: str

    def __post_init__(self) -> None:
        self._at: dict[object, Universal] = {}
        self._spaces = {space for space, _ in self.shifts}

    def instances(self, place: tuple[str, object], point: int) -> Facts:
        found: Facts = {}
        for (space, _), position in now.path.points.items() if place[0] in self._spaces else ():
            if space == self.space:
                found |= self._for(position).instances(place, point)
        return found

    def _for(self, position: int) -> Universal:
        if key_of(position) not in self._at:
            formula = terms.make(Bool, _placed, self.formula, position)
            self._at[key_of(position)] = Universal(formula, self.shifts, self.low, self.high)
        return self._at[key_of(position)]
