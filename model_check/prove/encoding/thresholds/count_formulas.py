"""The formula for a comparison of numbers.

Each form below has exactly the truth value of its comparison, in the sense of `__init__.py`. So a
conjunction of several forms has it, too, and gives the solver more to work with.
"""

import itertools
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

import z3

from ionian.language import ir
from ionian.language.scope_bounds import conditions
from ionian.language.types import BOOL, SetType, SortType
from ionian.model_check.prove.encoding.environment import Frame, Ground, Naming
from ionian.model_check.prove.encoding.sorts import (
    Universe,
    exists,
    fold_and,
    fold_not,
    fold_or,
    forall,
    signed,
    subterms,
)
from ionian.model_check.prove.encoding.thresholds.fact_search import facts_of
from ionian.model_check.prove.encoding.thresholds.facts import Family, digest, truth_of
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of
from ionian.model_check.prove.encoding.thresholds.recognizer import (
    Case,
    Count,
    Threshold,
    as_inequalities,
    cases_of,
    few,
)
from ionian.model_check.prove.encoding.thresholds.terms import as_z3
from ionian.model_check.prove.encoding.values import Scalar

if TYPE_CHECKING:
    from ionian.model_check.prove.encoding.formulas import Formulas


def threshold_axioms(universe: Universe) -> list[z3.BoolRef]:
    """The facts of a proof. None is about a Z3 sort that continues beyond its elements."""
    return [
        universe.described(fact.axiom(universe), f"{name}, which a query of its own proves")
        for name, fact in facts_of(universe.protocol).named.items()
        if fact.sort.name not in universe.roomy
    ]


@dataclass(frozen=True)
class _Members:
    """A set of a sort's elements, or its complement."""

    set: ir.Expr
    frame: Frame
    is_complement: bool = False

    @classmethod
    def of(cls, count: Count, key: ir.Expr) -> _Members:
        made = ir.SetComprehension(type=SetType(key.type), element=key, binders=count.binders)
        return cls(made, count.frame)

    @property
    def rest(self) -> _Members:
        return replace(self, is_complement=not self.is_complement)


class CountFormulas:
    """Translates one comparison. With a `ground`, the sets that exist become constants."""

    def __init__(
        self, formulas: Formulas, test: ir.Compare | ir.IsMajority, ground: Ground | None
    ) -> None:
        self.formulas, self.universe = formulas, formulas.universe
        self.test, self.ground = test, ground

    def holds(self, frame: Frame, truth: bool) -> z3.BoolRef:
        """A formula to assert: the comparison is true, or it is false."""
        holds, ground = self.formulas.holds, self.ground
        if simpler := as_inequalities(self.test, frame):
            return holds(simpler.expr, simpler.frame, truth, ground)
        assert isinstance(self.test, ir.Compare)
        options = []
        for case in cases_of(self.test, frame):
            applies = [holds(each.expr, each.frame, True, ground) for each in case.conditions]
            options.append(fold_and([*applies, self._case(case, truth != case.is_negated)]))
        return fold_or(options)

    def _case(self, case: Case, truth: bool) -> z3.BoolRef:
        if not case.counts:
            return signed(truth, truth_of(self.universe, case.test))
        count, *other = case.counts
        wanted = None if other else few(case.test)
        forms = [] if wanted is None else [self._at_least(count, wanted, truth)]
        for key, threshold in case.thresholds().items():
            if wanted is not None and self._known(threshold) is None:
                continue
            sets = [_Members.of(count, key)]
            for second in (_Members.of(each, each.binders[0].as_name) for each in other):
                sets.append(second.rest if case.counts_the_rest else second)
            passes = self._passes(threshold, sets, truth)
            forms.append(passes if count.sort else self._of_messages(case, key, passes, truth))
        return fold_and(forms)

    def _at_least(self, count: Count, wanted: int, truth: bool) -> z3.BoolRef:
        return self.formulas.holds(_different(count, wanted), count.frame, truth, self.ground)

    # --- Thresholds

    def _known(self, threshold: Threshold) -> Threshold | None:
        protocol = self.universe.protocol
        return inventory_of(protocol).among(threshold, facts_of(protocol).letters)

    def _passes(self, threshold: Threshold, sets: Sequence[_Members], truth: bool) -> z3.BoolRef:
        """A set passes a threshold, or it does not.

        It fails exactly if its complement passes the dual threshold. That gives two more forms:
        few elements are missing, as in `len(s) == len(Node)`; or the complement contains a set.
        """
        if threshold.sort.name in self.universe.roomy:
            what = f"a threshold of {threshold.sort}, whose sums may exceed it,"
            self.formulas.refuse(self.test, what, "count a sort of its own")
        known, dual = self._known(threshold), self._known(threshold.dual)
        missing = None if sets[1:] else few(threshold.dual.test)
        forms = []
        if missing is not None:
            forms.append(self._at_least(_outside(sets[0], threshold.sort), missing, not truth))
        if known or not forms:
            forms.append(self._contains(known or threshold, sets, truth))
        if dual and not truth:
            forms.append(self._contains(dual, [each.rest for each in reversed(sets)], True))
        return fold_and(forms)

    def _contains(self, threshold: Threshold, sets: Sequence[_Members], truth: bool) -> z3.BoolRef:
        """Some set that passes lies within the given one. Negated: each has a member outside it.

        If the given set passes, it contains a least one that does. And if it contains one, it
        passes, because the test stays true when a set grows. For the same reason, a set that fails
        lacks some element, unless even the whole sort fails.
        """
        universe, family = self.universe, Family(self.universe, threshold)
        name = universe.fresh(family.sort, "set")
        x = universe.fresh(universe.sort(threshold.sort), threshold.sort.name.lower())
        parts, missing = [], []
        for is_in, each in zip(family.has(name, x), sets, strict=True):
            naming, element = Naming(universe, None), Scalar(threshold.sort, x)
            is_member = truth != each.is_complement
            test = self.formulas.member(element, each.set, each.frame, is_member, None, naming)
            test = _without_equated(naming.close(test))
            if truth:
                parts.append(forall([x], fold_or([fold_not(is_in), test])))
            else:
                parts.append(exists([x], fold_and([is_in, test])))
                missing.append(exists([x], test))
        is_passable = truth_of(universe, threshold.is_passable)
        if not truth:
            none_within = forall([name], fold_or([fold_not(family.passes(name)), *parts]))
            return fold_and([none_within, fold_or([fold_not(is_passable), *missing])])
        within = fold_and([is_passable, family.passes(name), *parts])
        return exists([name], within) if self.ground is None else within

    # --- Messages

    def _of_messages(
        self, case: Case, key: ir.Expr, senders: z3.BoolRef, truth: bool
    ) -> z3.BoolRef:
        """Messages pass a threshold if their senders do. Else only if some sender has two.

        Whether they pass in that case is left to a predicate, which means "the messages pass". To
        replace it with True or False would be wrong in one polarity.
        """
        count, holds = case.counts[0], self.formulas.holds
        twins = _without_equated(holds(_different(count, 2, key), count.frame, truth, None))
        anyway = signed(truth, self._unknown(case))
        if truth:
            return fold_or([senders, fold_and([twins, anyway])])
        return fold_and([senders, fold_or([twins, anyway])])

    def _unknown(self, case: Case) -> z3.BoolRef:
        """A predicate without axioms. Its name and arguments determine the count and the test."""
        (count,), mark = case.counts, ir.Constant(type=BOOL, name="counted!")
        # With `True` for the mark, a domain without a filter would be folded away.
        counted = self.formulas.holds(
            conditions.exists(count.binders, mark), count.frame, True, None
        )
        constants = [
            term
            for term in subterms([counted])
            if z3.is_const(term) and term.decl().kind() == z3.Z3_OP_UNINTERPRETED
        ]
        name = f"passes!{digest(counted, as_z3(case.test))}"
        return z3.Function(name, *(term.sort() for term in constants), z3.BoolSort())(*constants)


def _different(count: Count, wanted: int, key: ir.Expr | None = None) -> ir.Expr:
    """The condition that there are so many different counted values, all with the same `key`."""
    parts = [binder.as_name for binder in count.binders]
    # Each copy of the binders hides the one before it, so its values get names of their own.
    copies = [
        {e: ir.Name(type=e.type, name=f"copy!{i}!{j}") for j, e in enumerate((*parts, key)) if e}
        for i in range(wanted)
    ]
    tests = []
    for a, b in itertools.combinations(copies, 2):
        equal = (conditions.compare(a[part], "==", b[part]) for part in parts)
        tests.append(conditions.negated(conditions.all_of(*equal)))
        tests += [conditions.compare(a[key], "==", b[key])] if key else []
    claim = conditions.all_of(*tests)
    for copy in copies:
        lets = [ir.Let(name=name.name, value=value) for value, name in copy.items()]
        claim = conditions.exists(count.binders, ir.below(lets, claim))
    return claim


def _without_equated(formula: z3.BoolRef) -> z3.BoolRef:
    """The same formula without the bound variables that an equation fixes, such as `m.sender`.

    Each would become a function between sorts, with which the solver could make terms forever.
    """
    if not any(map(z3.is_quantifier, subterms([formula]))):
        return formula
    return z3.Tactic("qe-light")(formula).as_expr()


def _outside(members: _Members, sort: SortType) -> Count:
    each = ir.Binder("outside!", sort, ir.SortDomain(sort))
    is_member = ir.Member(type=BOOL, element=each.as_name, set=members.set)
    return Count(conditions.where((each,), conditions.negated(is_member)), members.frame)
