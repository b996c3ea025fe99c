"""All literals over a few variables, and their truth values at a point."""

import itertools
from collections.abc import Iterator, Mapping, Sequence

import numpy as np

from ionian.language.types import SortType
from ionian.model_check.infer_lemmas.language.clauses import Literal, Variable
from ionian.model_check.infer_lemmas.language.predicates import Kind, Predicate
from ionian.model_check.infer_lemmas.scopes.instance import Instance, Numbers
from ionian.model_check.infer_lemmas.scopes.samples import Point


def variables_of(counts: Mapping[SortType, int]) -> list[Variable]:
    """A given number of variables of each sort."""
    return [Variable(sort, i) for sort, count in counts.items() for i in range(count)]


def atoms_of(predicates: Sequence[Predicate], variables: Sequence[Variable]) -> Iterator[Literal]:
    """Each predicate with each choice of variables."""
    for predicate in predicates:
        choices = ([v for v in variables if v.sort == sort] for sort in predicate.sorts)
        for arguments in itertools.product(*choices):
            if predicate.kind != Kind.ORDER or len(set(arguments)) == len(arguments):
                yield Literal(predicate, arguments)


class Vocabulary:
    """Numbered literals over some variables."""

    def __init__(self, literals: Sequence[Literal], variables: Sequence[Variable]) -> None:
        self.literals, self.variables = list(literals), list(variables)
        self._positive = np.array([literal.positive for literal in literals], dtype=np.bool_)
        self._layouts: dict[Instance, tuple[Numbers, Numbers]] = {}

    def values(self, point: Point, choices: Numbers) -> np.typing.NDArray[np.bool_]:
        """The literals' truth values in a state: one row for each row of elements in `choices`."""
        if point.instance not in self._layouts:
            self._layouts[point.instance] = self._layout(point.instance)
        first, strides = self._layouts[point.instance]
        facts: np.typing.NDArray[np.bool_] = point.facts[first + choices @ strides]
        return np.equal(facts, self._positive)

    def _layout(self, instance: Instance) -> tuple[Numbers, Numbers]:
        """A literal's fact has the number `first`, plus a stride for each variable's element."""
        first = np.zeros(len(self.literals), dtype=np.intp)
        strides = np.zeros((len(self.variables), len(self.literals)), dtype=np.intp)
        places = {variable: i for i, variable in enumerate(self.variables)}
        for column, literal in enumerate(self.literals):
            numbers = instance.numbers[literal.predicate]
            first[column] = numbers.flat[0]
            for variable, stride in zip(literal.arguments, numbers.strides, strict=True):
                strides[places[variable], column] += stride // numbers.itemsize
        return first, strides


def all_choices(variables: Sequence[Variable], instance: Instance) -> Numbers:
    """Elements for the variables, one row for each choice up to the names of the variables.

    The elements differ as far as possible. A clause that needs equal ones has a special case with
    fewer variables, which `generalizing.py` widens again.
    """
    groups = []
    for sort, same in itertools.groupby(variables, lambda variable: variable.sort):
        count, size = len(list(same)), instance.size(sort)
        repeats = (size - 1,) * (count - size)
        groups.append([c + repeats for c in itertools.combinations(range(size), min(count, size))])
    rows = [list(itertools.chain(*choice)) for choice in itertools.product(*groups)]
    return np.array(rows, dtype=np.intp).reshape(len(rows), len(variables))


def completed(variables: Sequence[Variable], point: Point, dice: np.random.Generator) -> Numbers:
    """The point's elements, and random ones for the other variables, as one row."""
    draws = dice.integers(1 << 30, size=len(variables)).tolist()
    row = [
        point.elements.get(variable, draw % point.instance.size(variable.sort))
        for variable, draw in zip(variables, draws, strict=True)
    ]
    return np.array(row, dtype=np.intp).reshape(1, len(variables))
