"""Facts about the sets that pass thresholds.

A fact has two forms, and this module makes both from one description. Its *refutation* is a claim
of arithmetic: the sets divide their sort into the cells of a Venn diagram, and each cell has an
unknown number of elements. Its *axiom* says the same without numbers.
"""

import functools
import hashlib
import itertools
from collections.abc import Sequence
from dataclasses import dataclass

import z3

from ionian.language import ir
from ionian.language.scope_bounds.conditions import TRUE, negated
from ionian.language.types import SortType
from ionian.model_check.prove.encoding.sorts import (
    Universe,
    exists,
    fold_and,
    fold_not,
    fold_or,
    forall,
    signed,
)
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of, majority_of
from ionian.model_check.prove.encoding.thresholds.recognizer import Threshold
from ionian.model_check.prove.encoding.thresholds.terms import (
    are_equivalent,
    as_z3,
    follows,
    in_range,
    size_of,
)

type Region = tuple[tuple[int, ...], ...]
"""A union of intersections of a fact's sets, by their numbers. A pair has two numbers."""


@dataclass(frozen=True)
class Has:
    """A region has at least so many elements."""

    region: Region
    least: int = 1


@dataclass(frozen=True)
class Covers:
    """At most so many elements are outside a region."""

    region: Region
    but: int = 0


@dataclass(frozen=True)
class Contains:
    """A region passes a threshold."""

    region: Region
    threshold: Threshold


type Conclusion = Has | Covers | Contains


@dataclass(frozen=True)
class Fact:
    """If the premise is true and some sets pass their thresholds, one of the conclusions holds."""

    sort: SortType
    thresholds: tuple[Threshold, ...]
    conclusions: tuple[Conclusion, ...]
    premise: ir.Expr = TRUE

    def refutation(self, assumed: Sequence[ir.Expr]) -> z3.BoolRef:
        """The claim that the fact is false for some sizes that pass the assumed tests."""
        diagram = _diagram(sum(len(each.counts) for each in self.thresholds))
        size, numbers = as_z3(size_of(self.sort)), itertools.count()
        claims = [diagram.is_possible, diagram.count(((),)) == size]
        claims += [as_z3(test) for test in (*assumed, self.premise)]
        tests = [size_of(self.sort), *assumed, self.premise]
        for threshold in self.thresholds:
            tests.append(threshold.test)
            sets = (((next(numbers),),) for _ in threshold.counts)
            claims.append(_passes(diagram, threshold, *sets))
        for conclusion in self.conclusions:
            match conclusion:
                case Has(region, least):
                    claims.append(diagram.count(region) < least)
                case Covers(region, but):
                    claims.append(size - diagram.count(region) > but)
                case Contains(region, inner):
                    tests.append(inner.test)
                    claims.append(z3.Not(_passes(diagram, inner, region)))
        return z3.And(*map(in_range, tests), *claims)

    def axiom(self, universe: Universe) -> z3.BoolRef:
        """The fact about the sorts of sets."""
        families = [Family(universe, each) for each in self.thresholds]
        names = [z3.Const(f"set{i}!", family.sort) for i, family in enumerate(families)]
        sort = universe.sort(self.sort)

        def has(region: Region, x: z3.ExprRef) -> z3.BoolRef:
            sets = [
                each for f, name in zip(families, names, strict=True) for each in f.has(name, x)
            ]
            return fold_or([fold_and([sets[i] for i in part]) for part in region])

        def different(count: int, region: Region, are_inside: bool) -> z3.BoolRef:
            xs = [z3.Const(f"x{i}!", sort) for i in range(count)]
            differ = [a != b for a, b in itertools.combinations(xs, 2)]
            return exists(
                xs, fold_and([*differ, *(signed(are_inside, has(region, x)) for x in xs)])
            )

        options = []
        for conclusion in self.conclusions:
            match conclusion:
                case Has(region, least):
                    options.append(different(least, region, True))
                case Covers(region, but):
                    options.append(fold_not(different(but + 1, region, False)))
                case Contains(region, threshold):
                    inner, x = Family(universe, threshold), z3.Const("x!", sort)
                    name = z3.Const("inner!", inner.sort)
                    within = forall([x], fold_or([fold_not(*inner.has(name, x)), has(region, x)]))
                    options.append(exists([name], fold_and([inner.passes(name), within])))
        others = [fold_not(f.passes(name)) for f, name in zip(families, names, strict=True)]
        claim = forall(names, fold_or([*others, *options]))
        return fold_or([fold_not(truth_of(universe, self.premise)), claim])


class _Diagram:
    """The Venn diagram of some sets. A cell says for each set whether it is within that set."""

    def __init__(self, sets: int) -> None:
        cells = itertools.product((False, True), repeat=sets)
        self._sizes = {cell: z3.Int(f"cell!{number}") for number, cell in enumerate(cells)}
        self.is_possible = z3.And([size >= 0 for size in self._sizes.values()])
        self.count = functools.cache(self._count)

    def _count(self, region: Region) -> z3.ArithRef:
        inside = (c for c in self._sizes if any(all(c[i] for i in part) for part in region))
        return z3.Sum([z3.IntVal(0), *map(self._sizes.get, inside)])


_diagram = functools.cache(_Diagram)


@functools.lru_cache(maxsize=1024)
def _passes(diagram: _Diagram, threshold: Threshold, *regions: Region) -> z3.BoolRef:
    pairs = zip(map(as_z3, threshold.counts), map(diagram.count, regions), strict=True)
    return z3.substitute(as_z3(threshold.test), *pairs)


class Family:
    """The sets, or the pairs of sets, that pass a threshold, as the elements of a Z3 sort."""

    def __init__(self, universe: Universe, threshold: Threshold) -> None:
        self._universe, self._threshold, sort = universe, threshold, threshold.sort
        found = inventory_of(universe.protocol)
        is_majority = sort in found.majorities and found.among(threshold, [majority_of(sort)])
        self._is_of_quorums = bool(is_majority)
        self.sort = (
            universe.quorum_sort(sort)
            if self._is_of_quorums
            else z3.DeclareSort(f"Sets!{sort}!{digest(as_z3(threshold.test))}")
        )

    def passes(self, name: z3.ExprRef) -> z3.BoolRef:
        """Whether an element of the Z3 sort is such a set. The sort has one even if none passes.

        So the solver also need not apply the facts to sets that no formula has introduced.
        """
        if self._is_of_quorums:
            return z3.BoolVal(True)
        return z3.Function(f"passes!{self.sort.name()}", self.sort, z3.BoolSort())(name)

    def has(self, name: z3.ExprRef, x: z3.ExprRef) -> list[z3.BoolRef]:
        """Whether an element is in the set with a name. For a pair: in each of its sets."""
        if self._is_of_quorums:
            return [self._universe.in_quorum(self._threshold.sort, name, x)]
        return [
            z3.Function(f"in{i}!{self.sort.name()}", self.sort, x.sort(), z3.BoolSort())(name, x)
            for i in range(len(self._threshold.counts))
        ]


def truth_of(universe: Universe, test: ir.Expr) -> z3.BoolRef:
    """A test of sizes and constants: its value if the assumptions decide it, else a flag for it."""
    found = inventory_of(universe.protocol)
    for value, form in ((True, test), (False, negated(test))):
        if test is TRUE or follows(form, *found.assumed(universe.without)):
            return z3.BoolVal(value)
    for known in found.conditions:
        for value, form in ((True, known), (False, negated(known))):
            if are_equivalent(test, form):
                return signed(value, z3.Bool(f"sizes!{digest(as_z3(known))}"))
    return z3.Bool(f"sizes!{digest(as_z3(test))}")


def digest(*formulas: z3.ExprRef) -> str:
    """A name that depends only on some formulas. So one name has one meaning in every query."""
    return hashlib.sha256("\n".join(each.sexpr() for each in formulas).encode()).hexdigest()[:16]
