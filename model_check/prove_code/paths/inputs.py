"""Turns a path into small plain inputs, on which CPython can replay it.

Z3's first solution may have a log of a billion entries, which nobody can run or read. So this file
adds *wishes*, such as "each number is at most 7", and drops the least important one of each
conflict until there is a solution. It then converts that solution to Python's values.

The result is only a candidate, because Z3 has seen the facts about all indexes at a few of them.
The replay checks each assumption again.
"""

from typing import Any

import z3

from ionian.model_check.prove_code.paths.fingerprints import Fingerprint, fingerprint
from ionian.model_check.prove_code.paths.hints import Example
from ionian.model_check.prove_code.paths.path import Path
from ionian.model_check.prove_code.paths.replay import LONGEST, Inputs, Scalar
from ionian.model_check.prove_code.paths.solver import milliseconds, no_answer
from ionian.model_check.prove_code.paths.universals import Universal
from ionian.model_check.prove_code.values import terms, z3_c_api
from ionian.model_check.prove_code.values.ratios import RANK
from ionian.model_check.prove_code.values.reals import Real
from ionian.model_check.prove_code.values.terms import LIMIT, Bool, Bytes, Int, Term, lift

SMALL = 7
"""Numbers are at most this if they can be."""
WIDTH = terms.variable(terms.Int, "bytes in each string")
"""In a replay, all byte strings but the empty one have this length."""
LENGTH = terms.declared("length")
"""The length of a byte string, by its rank."""
_LETTERS = 26


class Solution:
    """Values for all variables of a path."""

    def __init__(self, path: Path, model: Any, has_all_wishes: bool) -> None:
        self.is_exact = path.for_replay.is_exact and has_all_wishes
        """Whether a replay must take the path, and have its results."""
        self._path = path
        self._model = model
        self._width = min(max(self.value(WIDTH), 1), LONGEST)

    @property
    def is_small(self) -> bool:
        """Whether a replay is quick."""
        return all(abs(self.value(point)) < 100 for point in self._path.points.values())

    def value(self, term: Any) -> Any:
        """The plain value of a term."""
        if not isinstance(term, Term):
            return term
        found = self._model.eval(term.z, model_completion=True)
        if type(term) is Bool:
            return z3.is_true(found)
        if type(term) is Real:
            return float(found.as_fraction())
        return self._bytes(found.as_long()) if type(term) is Bytes else found.as_long()

    def _bytes(self, rank: int) -> bytes:
        """A byte string for each rank, in the same order."""
        if (found := self._path.summaries.plain(rank, self.value)) is not None:
            return found
        if 0 <= rank <= _LETTERS:
            return bytes([ord("a") + rank - 1]) * self._width if rank else b""
        return (b"{" if rank > 0 else b"`") + (rank % 2**64).to_bytes(8, "big")

    def indexes(self, space: str) -> list[int]:
        """Where the functions of a space are read."""
        return sorted({self.value(p) for (s, _), p in self._path.points.items() if s == space})

    def inputs(self) -> Inputs:
        """The inputs for a replay."""
        values: dict[str, Any] = {name: self.value(v) for name, v in self._path.inputs.items()}
        for name, (kind, build, space) in self._path.functions.items():
            table: dict[int, Scalar] = {}
            last = None
            for index in self.indexes(space):
                value = self.value(terms.make(terms.KINDS[kind], build, index))
                if value != last:
                    table[index] = last = value
            values[name] = table
        return values


def solve(
    path: Path, formula: bool = True, simplest: bool = False, cross_check: Fingerprint = ""
) -> Solution | None:
    """Small values that take a path and satisfy a formula. None if there are none.

    The `simplest` ones are for a reader: most inputs then have their default. For a
    `cross_check`, which has this name in the hints, any will do.
    """
    if path.definitions or any(type(fact) is not Universal for fact in path.universals):
        shortest = _solve_up_to(SMALL // 2, path, formula, cross_check)
        return shortest or _solve_up_to(SMALL, path, formula, cross_check)
    _note_all_ends(path)
    solver = _solver_for(path, formula)
    points = [lift(point) for point in path.points.values()]
    solution = None
    indexes: list[int] = []
    for _ in range(2):  # first choose the indexes, then the entries there
        wishes = _wishes(path, indexes) + (_defaults(path) if simplest else [])
        wish_count = len(wishes)
        model = _model_with_most(solver, wishes, path.search.timeout)
        if model is None:
            return None
        solution = Solution(path, model, len(wishes) == wish_count)
        indexes = solution.indexes("")
        if solution.is_exact:
            break  # all indexes are small, so the first constraints have covered them
        solver.add(*[point == model.eval(point, model_completion=True) for point in points])
    return solution


def _solver_for(path: Path, formula: bool) -> Any:
    solver = z3.SimpleSolver()
    solver.set("timeout", milliseconds(path.search.timeout), "arith.solver", 2, "ctrl_c", False)
    facts = path.facts_at(path.points)
    for fact in [*map(lift, facts.values()), lift(formula), LIMIT == 2**63]:
        z3.Z3_solver_assert(z3_c_api.CONTEXT, solver.solver, fact.ast)
    return solver


def _solve_up_to(most: int, path: Path, formula: bool, cross_check: Fingerprint) -> Solution | None:
    """Find inputs whose lists end by the index `most`.

    Pairs and definitions have too many instances at all points. So try the first indexes.
    """
    spaces = {space for _, _, space in path.functions.values()}
    path.points = {(space, index): index for space in sorted(spaces) for index in range(most + 1)}
    ends = [point for fact in path.all_universals for point in fact.reads(fact.high).values()]
    formula = terms.all_of(formula, *[end <= most for end in ends])
    search = path.search
    example = search.hints.examples.get(cross_check)
    if example and search.may_be_steered:
        search.was_steered = True
        if found := _any_solution(path, terms.all_of(formula, *_as_in(example, path))):
            search.hints.used.add(example)
            return found
    found = _any_solution(path, formula)
    if found and cross_check:
        values = [(name, int(found.value(term))) for name, term in _scalars(path).items()]
        nonzero = frozenset((name, value) for name, value in values if value)
        search.hints.used.add(Example(cross_check, nonzero))
    return found


def _any_solution(path: Path, formula: bool) -> Solution | None:
    model = _model_with_most(_solver_for(path, formula), _wishes(path, []), path.search.timeout)
    return None if model is None else Solution(path, model, has_all_wishes=False)


def _scalars(path: Path) -> dict[Fingerprint, Any]:
    """The inputs that an example has."""
    return {fingerprint(x.key): x for x in path.inputs.values() if type(x) in (Bool, Int)}


def _as_in(example: Example, path: Path) -> list[bool]:
    """That each input has its value. A large one is left to Z3, or a replay could take long."""
    values = dict(example.values)
    pairs = [(term, values.get(name, 0)) for name, term in _scalars(path).items()]
    return [term == value for term, value in pairs if abs(value) <= SMALL]


def _note_all_ends(path: Path) -> None:
    """Add points at the ends of each fact's range, and after each point.

    A replay fills the gaps between the noted indexes. No fact may begin or end within a gap.
    """
    ends = list(path.points.items())
    for universal in path.universals:
        ends += [*universal.reads(universal.low).items(), *universal.reads(universal.high).items()]
    for (space, _), index in ends:
        path.note(space, index)
        path.note(space, index + 1)
    for space in {space for _, _, space in path.functions.values()}:
        for index in range(SMALL + 2):
            path.note(space, index)


def _wishes(path: Path, indexes: list[int]) -> list[Any]:
    """The soft constraints, most important first."""
    sizes = [v for name, v in path.inputs.items() if not name.startswith(RANK)]
    numbers: list[object] = [v for v in sizes if type(v) is not Bool]
    wishes = [terms.make(Bool, _within, v, LONGEST // 3) for v in numbers]
    wishes += [terms.make(Bool, _has_width, rank) for rank in range(1, SMALL + 1)]
    for kind, build, space in path.functions.values():
        places = indexes if indexes and not space else range(SMALL + 2)
        numbers += [terms.make(terms.KINDS[kind], build, index) for index in places]
    for wish in path.wishes:  # a soft constraint may add others
        wishes += wish(indexes)
    wishes += [terms.make(Bool, z3.IsInt, v) for v in numbers if type(v) is Real]  # exact floats
    wishes += [terms.make(Bool, _within, v, SMALL) for v in numbers]
    return [lift(wish) for wish in [*wishes, WIDTH == 1] if wish is not True]


def _defaults(path: Path) -> list[Any]:
    """Wishes that each input has its default value.

    Choices come first, because each hides many numbers.
    """
    names = sorted(path.inputs, key=lambda name: not name.startswith(("has ", "is ")))
    inputs = [path.inputs[name] for name in names]
    equal = [found == path.search.defaults[found.key] for found in inputs]
    return [lift(wish) for wish in equal if wish is not True]


def _within(value: Any, most: Any) -> Any:
    return z3.And(value >= 0, value <= most)


def _has_width(rank: Any) -> Any:
    return z3.And(LENGTH(rank) == terms.lift(WIDTH), terms.lift(WIDTH) >= 1)


def _check(solver: Any, wishes: list[Any]) -> Any:
    given = len(wishes), z3_c_api.array(wishes)
    return z3.CheckSatResult(
        z3.Z3_solver_check_assumptions(z3_c_api.CONTEXT, solver.solver, *given)
    )


def _model_with_most(solver: Any, wishes: list[Any], timeout: float) -> Any:
    """A solution that meets as many soft constraints as possible. The others are removed."""
    while (answer := _check(solver, wishes)) != z3.sat:
        if answer == z3.unknown:
            raise no_answer(solver, timeout)
        core = {wish.ast.value for wish in solver.unsat_core()}
        if not core:
            return None
        del wishes[max(i for i, wish in enumerate(wishes) if wish.ast.value in core)]
    return solver.model()
