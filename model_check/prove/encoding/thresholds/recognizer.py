"""Finds what a comparison of plain numbers says about counts, however it is spelled.

`cases_of` gives the comparison as tests that stay true when a count grows. Whether a test has this
property is a question for Z3, so `2 * len(s) > n` and `n - len(s) < q` need no rules of their own.
"""

import itertools
from dataclasses import dataclass, replace
from typing import TypeGuard

from ionian.language import ir
from ionian.language.scope_bounds.conditions import (
    TRUE,
    all_of,
    choice,
    compare,
    negated,
    where,
)
from ionian.language.types import BOOL, INT, RecordType, SetType, SortType
from ionian.model_check.prove.encoding.environment import Frame, Later
from ionian.model_check.prove.encoding.refusals import refusal
from ionian.model_check.prove.encoding.thresholds.terms import (
    COUNTS,
    are_equivalent,
    computed,
    follows,
    number,
    size_of,
    sorts_in,
    substituted,
)

MAX_FEW = 4
"""Up to this number, "at least so many" is a formula with one variable for each element."""

NO_NAMES = Frame({}, {}, {})
"""The frame for reading a whole definition without translating it, even one about a step."""

_OPPOSITE = {"<": ">=", "<=": ">", ">": "<=", ">=": "<"}
_OTHER = ir.Name(type=INT, name="other!")
_FOR_A_COUNTER = (
    "for a counter, keep a set and test its `len`; "
    "for a formula such as `ballot % len(Node)`, let `init` take a map"
)


@dataclass(frozen=True)
class Threshold:
    """A test of the size of a set that stays true when the set grows.

    A test that compares two counts is about a *pair* of sets, and stays true when either grows.
    """

    sort: SortType
    test: ir.Compare
    """It is over `COUNTS`, the sizes of sorts, and constants."""

    @property
    def counts(self) -> tuple[ir.Name, ...]:
        """The names of its one or two counts."""
        return COUNTS if COUNTS[1] in ir.walk(self.test) else COUNTS[:1]

    def passed_by(self, *counts: ir.Expr) -> ir.Compare:
        """The test of some numbers, such as `len(self.votes)`."""
        return substituted(self.test, dict(zip(self.counts, counts, strict=True)))

    @property
    def is_passable(self) -> ir.Compare:
        """The condition that some set passes. Then the whole sort does."""
        return self.passed_by(*(size_of(self.sort) for _ in self.counts))

    @property
    def dual(self) -> Threshold:
        """The threshold that the complement of a set passes exactly if the set fails this one.

        For a pair, the two complements change places. So `a > b` and `b >= a` are dual.
        """
        rest = (computed(size_of(self.sort), "-", count) for count in reversed(self.counts))
        return Threshold(self.sort, _opposite(self.passed_by(*rest)))


@dataclass(frozen=True, eq=False)
class Count:
    """The number of values of some binders that pass their filters."""

    binders: tuple[ir.Binder, ...]
    frame: Frame

    @property
    def sort(self) -> SortType | None:
        """The sort whose elements it counts. None if it counts other values, such as messages."""
        type_ = self.binders[0].type
        return type_ if isinstance(type_, SortType) and not self.binders[1:] else None

    def keys(self, test: ir.Expr) -> list[ir.Expr]:
        """The element that is counted. For a message: each field that may be its sender.

        Any choice of fields is sound. These are the likeliest.
        """
        found: list[ir.Expr] = []
        for binder in self.binders:
            fields = binder.type.fields if isinstance(binder.type, RecordType) else ()
            found.append(binder.as_name)
            found += [ir.Field(type=t, record=binder.as_name, name=name) for name, t in fields]
        tests = (each for binder in self.binders for each in _conjuncts(*binder.filters))
        equations = (e for e in tests if isinstance(e, ir.Compare) and e.operator == "==")
        fixed = [side for each in equations for side in (each.left, each.right)]
        ranks = {
            key: (key.type in sorts_in(test), key not in fixed, not key.type.ordered)
            for key in found
            if isinstance(key.type, SortType)
        }
        return [key for key, rank in ranks.items() if rank == max(ranks.values())]


@dataclass(frozen=True)
class Case:
    """What a comparison means where some conditions are true, as those of `a if c else b`."""

    conditions: tuple[Later, ...]
    counts: tuple[Count, ...]
    """None, one or two. Without one, the test is a condition on sizes and constants."""
    test: ir.Compare
    """It is over `COUNTS`, and stays true when either grows."""
    is_negated: bool = False
    """Whether the comparison is the negation of the test."""
    counts_the_rest: bool = False
    """Whether the second count of the test is that of the elements outside the second set."""

    def thresholds(self) -> dict[ir.Expr, Threshold]:
        """The threshold for each of the keys of the first count."""
        keys = self.counts[0].keys(self.test) if self.counts else []
        return {k: Threshold(k.type, self.test) for k in keys if isinstance(k.type, SortType)}


def compares_numbers(node: object) -> TypeGuard[ir.Compare | ir.IsMajority]:
    """Whether a node is for this module. A test for emptiness needs no number."""
    if isinstance(node, ir.Compare):
        return node.left.type == INT and not ir.emptiness(node)
    return isinstance(node, ir.IsMajority)


def few(test: ir.Compare) -> int | None:
    """The k up to `MAX_FEW` for which a test means `count >= k` in every scope, if there is one."""
    literals = {k: compare(COUNTS[0], ">=", number(k)) for k in range(MAX_FEW + 1)}
    return next((k for k, each in literals.items() if are_equivalent(test, each)), None)


def as_inequalities(test: ir.Compare | ir.IsMajority, frame: Frame) -> Later | None:
    """The same condition in simpler comparisons. None if it is ready for `cases_of`."""
    if isinstance(test, ir.IsMajority):
        both = ir.SetOperation(type=test.of.type, operator="&", left=test.members, right=test.of)
        twice = computed(number(2), "*", ir.Size(type=INT, of=both))
        return Later(compare(twice, ">", ir.Size(type=INT, of=test.of), test.place), frame)
    if test.operator in ("==", "!="):
        equal = all_of(replace(test, operator=">="), replace(test, operator="<="))
        return Later(equal if test.operator == "==" else negated(equal), frame)
    test = test.ascending
    for side, other, needs_all in ((test.left, test.right, "max"), (test.right, test.left, "min")):
        many, inner = _unfolded(side, frame)
        if isinstance(many, ir.ExtremumOver):
            # The greatest value is below a number if all are, and the least one if any is.
            left, right = (many.body, _OTHER) if needs_all == "max" else (_OTHER, many.body)
            each = replace(test, left=left, right=right)
            operator = "all" if many.operator == needs_all else "any"
            over = ir.Quantifier(type=BOOL, operator=operator, binders=many.binders, body=each)
            return Later(over, inner.bind(_OTHER.name, Later(other, frame)))
    return None


def cases_of(test: ir.Compare, frame: Frame = NO_NAMES) -> list[Case]:
    """The meaning of `<`, `<=`, `>` or `>=`. In each state, exactly one case applies.

    `frame` has the local names that hold numbers. Raises SpecError if it is not about thresholds.
    """
    reader = _Reader(test.place)
    sides = itertools.product(reader.terms(test.left, frame), reader.terms(test.right, frame))
    return [
        reader.case((*a.conditions, *b.conditions), replace(test, left=a.value, right=b.value))
        for a, b in sides
    ]


def without_state(condition: ir.Expr, frame: Frame) -> ir.Expr | None:
    """A condition as a test of sizes and constants. None if it is about anything else."""
    condition, frame = frame.unfold(condition)
    match condition:
        case ir.Not(operand=operand):
            inner = without_state(operand, frame)
            return inner and negated(inner)
        case ir.Junction(operands=operands):
            parts = [part for each in operands if (part := without_state(each, frame))]
            return replace(condition, operands=(*parts,)) if len(parts) == len(operands) else None
        case ir.Compare(left=ir.Expr(type=type_)) if type_ == INT:
            reader = _Reader(condition.place)
            left, right = (reader.terms(side, frame) for side in (condition.left, condition.right))
            if not (reader.counts or left[1:] or right[1:]):
                return replace(condition, left=left[0].value, right=right[0].value)
    return None


@dataclass(frozen=True)
class _Term:
    """The value of a number where some conditions are true."""

    value: ir.Expr
    conditions: tuple[Later, ...] = ()


class _Reader:
    """Reads the two sides of one comparison."""

    def __init__(self, place: ir.Place) -> None:
        self.place = place
        self.counts: dict[ir.Name, Count] = {}

    def terms(self, expr: ir.Expr, frame: Frame) -> list[_Term]:
        """The values of a plain number. In each state, the conditions of exactly one are true."""
        expr, frame = _unfolded(expr, frame)
        match expr:
            case ir.Const() | ir.Constant() | ir.SortSize():
                return [_Term(expr)]
            case ir.Arithmetic() | ir.Extremum():
                pairs = itertools.product(*(self.terms(e, frame) for e in (expr.left, expr.right)))
                return [
                    _Term(replace(expr, left=a.value, right=b.value), a.conditions + b.conditions)
                    for a, b in pairs
                ]
            case ir.Conditional(condition=condition, then=then, otherwise=otherwise):
                return [
                    _Term(term.value, (Later(applies, frame), *term.conditions))
                    for applies, branch in ((condition, then), (negated(condition), otherwise))
                    for term in self.terms(branch, frame)
                ]
            case ir.Size(of=ir.Expr(type=SetType()) as members):
                return [_Term(self._size(members, frame))]
            case ir.Total(binders=binders, body=body):
                is_one = self._is_one(body)
                counted = binders if is_one is TRUE else where(binders, is_one)
                return [_Term(self._count(counted, frame))]
            case ir.ExtremumOver():
                what = "`min` or `max` of many numbers within a formula"
                raise refusal(self.place, what, "compare it directly, or use `all` or `any`")
        raise refusal(self.place, "a counter or a length as a plain number", _FOR_A_COUNTER)

    def _size(self, members: ir.Expr, frame: Frame) -> ir.Expr:
        members, frame = frame.unfold(members)
        match members:
            case ir.SetComprehension(element=made, binders=[binder]) if made == binder.as_name:
                return self._count((binder,), frame)
            case ir.SetOperation(operator="-", left=left, right=ir.SetExpr(elements=[one])):
                whole, sort = self._size(left, frame), one.type
                # An ordered element may be beyond its sort.
                if isinstance(sort, SortType) and not sort.ordered and whole == size_of(sort):
                    return computed(whole, "-", number(1))
        assert isinstance(members.type, SetType)
        return self._count((ir.Binder("counted!", members.type.of, ir.SetDomain(members)),), frame)

    def _is_one(self, addend: ir.Expr) -> ir.Expr:
        """The condition that an addend is 1, and not 0."""
        match addend:
            case ir.Const(value=0 | 1 as value):
                return TRUE if value else negated(TRUE)
            case ir.Conditional(condition=condition, then=then, otherwise=otherwise):
                return choice(condition, self._is_one(then), self._is_one(otherwise))
            case ir.LetIn(body=body):
                return replace(addend, type=BOOL, body=self._is_one(body))
        instead = "give each unit an element of a sort, and count a set of these"
        raise refusal(self.place, "a sum of other numbers than 0 and 1", instead)

    def _count(self, binders: tuple[ir.Binder, ...], frame: Frame) -> ir.Expr:
        match binders:
            case [ir.Binder(domain=ir.SortDomain(type=SortType() as sort), filters=[])]:
                return size_of(sort)
        for name, known in self.counts.items():
            if known.binders == binders and known.frame is frame:
                return name
        name = ir.Name(type=INT, name=f"count {len(self.counts)}")
        self.counts[name] = Count(binders, frame)
        return name

    def case(self, conditions: tuple[Later, ...], test: ir.Compare) -> Case:
        """The case for a comparison of two terms."""
        names = [name for name in self.counts if name in ir.walk(test)]
        counts = tuple(self.counts[name] for name in names)
        if not counts:
            return Case(conditions, (), test)
        sort = counts[0].sort
        if counts[1:] and (counts[2:] or sort is None or counts[1].sort != sort):
            instead = "compare at most two sets of one sort, such as the senders of messages"
            raise refusal(self.place, "this comparison of several counts", instead)
        test = substituted(test, dict(zip(names, COUNTS, strict=False)))
        is_negated = not _rises(test, COUNTS[0])
        test = _opposite(test) if is_negated else test
        found = Case(conditions, counts, test, is_negated)
        falls = bool(counts[1:]) and not _rises(test, COUNTS[1])
        if not _rises(test, COUNTS[0]) or (falls and not _rises(_opposite(test), COUNTS[1])):
            instead = "compare the count with a term of sizes and constants"
            raise refusal(self.place, "a test of a count that is no threshold", instead)
        if sort is not None and falls:
            rest = {COUNTS[1]: computed(size_of(sort), "-", COUNTS[1])}
            return replace(found, test=substituted(test, rest), counts_the_rest=True)
        if not found.thresholds() and few(test) is None:
            instead = "count the elements of a sort, or records with such a field"
            raise refusal(self.place, "a threshold for these values", instead)
        return found


def _unfolded(expr: ir.Expr, frame: Frame) -> tuple[ir.Expr, Frame]:
    """`Frame.unfold`, which also looks up a number in a local map such as `tally[v]`."""
    expr, frame = frame.unfold(expr)
    if not isinstance(expr, ir.Entry):
        return expr, frame
    table, inner = frame.unfold(expr.map)
    if not isinstance(table, ir.MapComprehension):
        return expr, frame
    for binder, key in zip(table.binders, expr.keys, strict=True):
        inner = inner.bind(binder.name, Later(key, frame))
    return _unfolded(table.value, inner)


def _rises(test: ir.Compare, count: ir.Name) -> bool:
    """Whether a test stays true when a count grows, even beyond the size of its sort."""
    return follows(substituted(test, {count: computed(count, "+", number(1))}), test)


def _opposite(test: ir.Compare) -> ir.Compare:
    return replace(test, operator=_OPPOSITE[test.operator])


def _conjuncts(*conditions: ir.Expr) -> list[ir.Expr]:
    found = []
    for each in conditions:
        if isinstance(each, ir.Junction) and each.operator == "and":
            found += _conjuncts(*each.operands)
        else:
            found.append(each)
    return found
