"""Lists the thresholds of a protocol, and what its `init` assumes about sizes.

Only the assumptions are trusted. A threshold that the list lacks has no facts, which can make a
proof fail, but never succeed.
"""

from collections.abc import Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass, field

from ionian.language import ir
from ionian.language.scope_bounds.conditions import compare, negated
from ionian.language.types import INT, SortType
from ionian.model_check.prove.encoding.environment import Frame, Later
from ionian.model_check.prove.encoding.opaque_helpers import is_opaque, translated
from ionian.model_check.prove.encoding.thresholds.recognizer import (
    NO_NAMES,
    Case,
    Threshold,
    as_inequalities,
    cases_of,
    compares_numbers,
    few,
    without_state,
)
from ionian.model_check.prove.encoding.thresholds.terms import (
    COUNTS,
    are_equivalent,
    computed,
    follows,
    number,
    size_of,
    sorts_in,
)
from ionian.spec.language import SpecError

_SMALL_SORT = 100


@dataclass(frozen=True)
class Assumption:
    """A guard of `init` about sizes and constants. They never change, so it is always true."""

    test: ir.Expr
    rule: str
    place: ir.Place


@dataclass
class Inventory:
    """What the steps and the properties of one protocol count."""

    assumptions: list[Assumption] = field(default_factory=list)
    thresholds: list[Threshold] = field(default_factory=list)
    """No two are equivalent."""
    conditions: list[ir.Expr] = field(default_factory=list)
    """The tests without a count. None is equivalent to another, or to its negation."""
    few: dict[SortType, int] = field(default_factory=dict)
    """For a sort, the greatest number of different elements that a test asks for."""
    majorities: list[SortType] = field(default_factory=list)
    """The sorts whose own quorums must be majorities, because they also have thresholds."""
    sized: dict[SortType, ir.Place] = field(default_factory=dict)
    """The sorts that must have a size, each with a place that is the reason."""
    counted: list[SortType] = field(default_factory=list)
    """The sorts whose size may decide whether the protocol is right."""
    refusals: list[SpecError] = field(default_factory=list)
    compares_numbers: bool = False

    @property
    def depends_on_sizes(self) -> bool:
        """Whether the protocol may be right for some sizes or constants, and wrong for others."""
        return bool(self.counted or self.conditions)

    def assumed(self, without: Collection[str] = ()) -> tuple[ir.Expr, ...]:
        """The tests that are true if some rules are removed."""
        return tuple(each.test for each in self.assumptions if each.rule not in without)

    @property
    def certain(self) -> tuple[ir.Expr, ...]:
        """The tests that are true whichever rules are removed."""
        return tuple(each.test for each in self.assumptions if not each.rule)

    def among(self, wanted: Threshold, known: Collection[Threshold]) -> Threshold | None:
        """The known threshold that the same sets pass."""
        possible = (compare(count, "<=", size_of(wanted.sort)) for count in wanted.counts)
        given = (*self.certain, *possible)
        alike = (t for t in known if t.sort == wanted.sort and t.counts == wanted.counts)
        return next((t for t in alike if are_equivalent(t.test, wanted.test, *given)), None)


def majority_of(sort: SortType) -> Threshold:
    """More than half of a sort."""
    return Threshold(sort, compare(COUNTS[0], ">", computed(size_of(sort), "//", number(2))))


def inventory_of(protocol: ir.ProtocolIR) -> Inventory:
    """The inventory of all that a proof translates. The caller must not change it."""
    known: dict[object, Inventory] = ir.results_for(protocol)
    if Inventory not in known:
        known[Inventory] = _Survey(protocol).found
    return known[Inventory]


def _assumptions(body: tuple[ir.Statement, ...], frame: Frame) -> Iterator[Assumption]:
    """The guards about sizes that every path through some statements passes."""
    for statement in body:
        match statement:
            case ir.Let(name=name, value=value):
                frame = frame.bind(name, Later(value, frame))
            case ir.Perform(procedure=procedure, arguments=arguments):
                yield from _assumptions(procedure.body, frame.enter(procedure, arguments))
            case ir.If(condition=ir.Const(value=True), then=then):
                yield from _assumptions(then, frame)
            case ir.Require(condition=condition, rule=rule):
                tests = parts_about_sizes(condition, frame)
                yield from (Assumption(test, rule, statement.place) for test in tests)


def conjuncts(condition: ir.Expr, frame: Frame) -> Iterator[Later]:
    """The operands of `and`, also behind helpers and local names."""
    inner, inner_frame = frame.unfold(condition)
    if isinstance(inner, ir.Junction) and inner.operator == "and":
        for operand in inner.operands:
            yield from conjuncts(operand, inner_frame)
    else:
        yield Later(condition, frame)


def parts_about_sizes(condition: ir.Expr, frame: Frame) -> Iterator[ir.Expr]:
    """The conjuncts that read only sizes and constants."""
    for part in conjuncts(condition, frame):
        with suppress(SpecError):  # the survey lists it
            if test := without_state(*part.frame.unfold(part.expr)):
                yield test


def is_about_numbers(node: object) -> bool:
    """Whether a node of the IR is a number, or compares counts."""
    return isinstance(node, ir.IsMajority) or (isinstance(node, ir.Expr) and node.type == INT)


class _Survey:
    """Visits each comparison of numbers, with the local names around it."""

    def __init__(self, protocol: ir.ProtocolIR) -> None:
        self.found = found = Inventory()
        self._has_numbers: dict[int, bool] = {}
        parts: list[object] = [claim.body for claim in protocol.safety_properties]
        parts += [value for mapping in protocol.refinements for _, value in mapping.assignments]
        specs = [protocol, *(vars(mapping.target)["ir"] for mapping in protocol.refinements)]
        steps: list[ir.Action] = [step for spec in specs for step in (spec.init, *spec.actions)]
        found.assumptions += _assumptions(protocol.init.body, NO_NAMES)
        for step in steps:
            self._block(step.body, NO_NAMES)
        by_literals = [sort for sort, most in found.few.items() if most > 1]
        for part in parts:
            self._visit(part, NO_NAMES)
        # In a property, "at most one" is rarely about the size of the cluster.
        by_literals += [s for s, most in found.few.items() if most > 2 and s not in by_literals]
        found.counted += found.sized or by_literals
        if found.thresholds:
            groups = (each for group in protocol.meetings for each in group)
            self._add_majorities(ir.walk_once((*steps, *parts, *groups)))

    def _add_majorities(self, nodes: list[object]) -> None:
        uses = (node for node in nodes if isinstance(node, ir.IsQuorum | ir.QuorumDomain))
        for sort in dict.fromkeys(node.sort for node in uses if node.kind is None):
            if any(each.sort == sort for each in self.found.thresholds):
                self.found.majorities.append(sort)
                self._add(majority_of(sort))

    def _block(self, body: tuple[ir.Statement, ...], frame: Frame) -> None:
        for statement in body:
            self._visit(statement, frame)
            if isinstance(statement, ir.Let):
                frame = frame.bind(statement.name, Later(statement.value, frame))

    def _visit(self, node: object, frame: Frame) -> None:
        if compares_numbers(node):
            self._comparison(node, frame)
        match node:
            case ir.LetIn(name=name, value=value, body=body):
                self._visit(value, frame)
                self._visit(body, frame.bind(name, Later(value, frame)))
                return
            case ir.If(then=then, otherwise=otherwise):
                self._block(then, frame)
                self._block(otherwise, frame)
            case ir.ForEach(body=block):
                self._block(block, frame)
            case ir.Call(helper=helper) if self._enters(helper):
                self._visit(helper.body, frame.enter(helper, node.arguments))
            case ir.Perform(procedure=procedure) if self._enters(procedure):
                self._block(procedure.body, frame.enter(procedure, node.arguments))
        for part in ir.children(node):
            if not isinstance(part, ir.Statement):
                self._visit(part, frame)

    def _enters(self, called: ir.Helper | ir.Procedure) -> bool:
        """Most helpers have no number, and are called many times."""
        if id(called) not in self._has_numbers:
            body = called.body if isinstance(called, ir.Procedure) else (called.body,)
            has_numbers = any(map(is_about_numbers, translated(body)))
            is_closed = has_numbers and isinstance(called, ir.Helper) and is_opaque(called)
            self._has_numbers[id(called)] = has_numbers and not is_closed
        return self._has_numbers[id(called)]

    def _comparison(self, test: ir.Compare | ir.IsMajority, frame: Frame) -> None:
        self.found.compares_numbers = True
        if simpler := as_inequalities(test, frame):
            self._inequalities(simpler.expr, simpler.frame)
            return
        assert isinstance(test, ir.Compare)
        try:
            for case in cases_of(test, frame):
                self._note(case, test.place)
        except SpecError as error:
            self.found.refusals.append(error)

    def _inequalities(self, condition: object, frame: Frame) -> None:
        if isinstance(condition, ir.Compare):
            self._comparison(condition, frame)
        elif isinstance(condition, ir.Not | ir.Junction | ir.Quantifier):
            for part in ir.children(condition):
                self._inequalities(part, frame)

    def _note(self, case: Case, place: ir.Place) -> None:
        found = self.found
        found.sized = dict.fromkeys(sorts_in(case.test), place) | found.sized
        if not case.counts:
            forms = (form for each in found.conditions for form in (each, negated(each)))
            if not any(are_equivalent(case.test, form) for form in forms):
                found.conditions.append(case.test)
        for threshold in case.thresholds().values():
            sort = threshold.sort
            wanted, missing = few(threshold.test), few(threshold.dual.test)
            found.few[sort] = max(found.few.get(sort, 0), wanted or 0, missing or 0)
            # In a cluster of five, `len(s) >= 3` is a majority.
            is_small = follows(compare(size_of(sort), "<=", number(_SMALL_SORT)), *found.assumed())
            if wanted is None or (wanted > 1 and is_small):
                found.sized.setdefault(sort, place)
                if missing not in (0, 1):
                    self._add(threshold)

    def _add(self, threshold: Threshold) -> None:
        if self.found.among(threshold, self.found.thresholds) is None:
            self.found.thresholds.append(threshold)
