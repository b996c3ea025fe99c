"""What a path assumes, and which inputs are then still possible.

Each fact must hold for all inputs that take the path. One fact too many would prove claims for
inputs that break them.
"""

from collections.abc import Callable, Hashable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from ionian.model_check.prove_code.paths.solver import Facts
from ionian.model_check.prove_code.paths.state import PathState
from ionian.model_check.prove_code.paths.universals import Points, Universal, instances
from ionian.model_check.prove_code.values.run import Fact
from ionian.model_check.prove_code.values.signals import (
    PathEnd,
    Unmergeable,
)
from ionian.model_check.prove_code.values.terms import (
    INDEX,
    Bool,
    Term,
    all_of,
    implies,
    is_formula,
    key_of,
)


@dataclass
class Start:
    """What a clause says of the first state of each path.

    A call has up to hundreds of paths, which all assume the same invariant. This saves building its
    formulas again. It is kept only if it was built before any fork, or one path's condition would
    narrow the others.
    """

    facts: list[Any]
    points: Points
    inputs: dict[str, Term]


class WithFacts(PathState):
    """The part of `Path` that collects facts, and asks Z3 for inputs that satisfy them."""

    def for_all(self, low: int, high: int, body: Callable[[int], bool]) -> bool | Fact:
        """That `body` holds from low to high."""
        self._shifts = {}
        return self._universal(low, high, body(INDEX), self._shifts)

    def at_any_index(self, test: Callable[[int], bool]) -> tuple[bool, Points]:
        """A formula about INDEX, and how far from there it reads."""
        outer = self._shifts
        self._shifts = {}
        try:
            return test(INDEX), self._shifts or {("", 0): 0}
        finally:
            self._shifts = outer

    def _universal(self, low: int, high: int, body: bool, shifts: Points) -> bool | Universal:
        formula = implies(all_of(low <= INDEX, high >= INDEX), body)
        return True if formula is True else Universal(formula, shifts or {("", 0): 0}, low, high)

    def define(self, fact: bool | Fact) -> None:
        """Add a fact."""
        if fact is True:
            return
        if self._merge is not None:
            raise Unmergeable
        if is_formula(fact):
            self.facts[key_of(fact)] = fact
            self.known[key_of(fact)] = None
        elif isinstance(fact, Fact):
            fact.assume()
        elif not fact:
            raise PathEnd

    def use(self, universal: Universal) -> None:
        """Add a fact about all indexes."""
        if key_of(universal.formula) not in self.known:
            self.universals.append(universal)
            self.known[key_of(universal.formula)] = None

    @contextmanager
    def for_few_claims(self) -> Iterator[None]:
        """The facts about all indexes that are added meanwhile come late. No join may be open."""
        count = len(self.universals)
        yield
        self.late += self.universals[count:]
        del self.universals[count:]

    def assume_once(self, key: Hashable, state: Callable[[], list[Any]], is_built: bool) -> None:
        """Assume facts about the first state. If they are only formulas, later paths reuse them.

        Facts about all indexes for which the state `is_built` count as true, but are not used.
        `state` may draw only the spec's variables, which are drawn when they are first read. A
        later path draws them under the same labels, so these facts are about them, too.
        """
        start = self.search.starts.get(key)
        if start is None:
            input_count = len(self.inputs)
            fact_count = len(self.facts)
            outer_points = self.points
            self.points = {}
            facts = state()
            start = Start(facts, self.points, dict([*self.inputs.items()][input_count:]))
            self.points = outer_points
            if not self.script.position and all(type(f) in (bool, Bool, Universal) for f in facts):
                start.facts = [*[*self.facts.values()][fact_count:], *facts]
                self.search.starts[key] = start
        self.points |= start.points
        self.inputs |= start.inputs
        for fact in start.facts:
            if is_built and type(fact) is Universal:
                self.known[key_of(fact.formula)] = None
            else:
                self.define(fact)

    def knows(self, condition: bool) -> bool:
        """Whether a condition is true here, as far as that is known without a query."""
        return condition is True or key_of(condition) in self.known

    def facts_at(self, points: Points) -> Facts:
        """All that is known of some points, and of the defined indexes."""
        facts = dict(self.facts)
        points = dict(points)
        for each in self.definitions.values():
            facts[key_of(each.fact)] = each.fact
            points |= each.universal.reads(each.index)
        return facts | instances(self.all_universals, points)

    @property
    def all_universals(self) -> list[Universal]:
        """All facts, including the deferred ones and those of the definitions."""
        return self.universals + self.late + [d.universal for d in self.definitions.values()]

    def is_possible(self, formula: bool = True, roughly: bool = False) -> bool:
        """Whether some input takes this path and satisfies a formula, by all that is known.

        A rough answer leaves out the definitions.
        """
        search = self.search
        if search.refutes(self.facts, formula) or search.refutes(self.facts, True):
            return False
        if roughly:
            facts = self.facts | instances(self.universals, self.points)
        else:
            facts = self.facts_at(self.points)
        return not search.refutes(facts, True) and search.thorough.is_possible(facts, formula)

    def is_possible_up_to(self, most: int, formula: bool) -> bool:
        """Like `is_possible`, for inputs whose facts about indexes all end by `most`.

        Few instances then suffice. False means only that no such small input exists.
        """
        spaces = sorted({function.space for function in self.functions.values()})
        points: Points = {(space, index): index for space in spaces for index in range(most + 1)}
        ranges = [(fact.reads(fact.low), fact.reads(fact.high)) for fact in self.all_universals]
        bounds = [end >= 0 for low, _ in ranges for end in low.values()]
        bounds += [end <= most for _, high in ranges for end in high.values()]
        facts = dict(self.facts) | {key_of(d.fact): d.fact for d in self.definitions.values()}
        facts |= instances(self.all_universals, points)
        return self.search.small.is_possible(facts, all_of(formula, *bounds))

    def may_be(self, condition: bool) -> bool:
        """Whether a condition is possible here. This does not fork."""
        if condition is True:
            return True  # if the path itself is impossible, any answer is right
        return self.search.quick.is_possible(self.facts, condition) and self.is_possible(condition)
