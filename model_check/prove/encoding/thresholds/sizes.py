"""Finds the small sizes and constants that a protocol's assumptions allow.

A counterexample with other sizes would mislead, because `init` has no state there.
"""

import functools
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace

import z3

from ionian.language import ir
from ionian.language.declarations.scope_sizes import sort_option
from ionian.language.types import INT
from ionian.model_check.prove.encoding.thresholds.fact_search import facts_of
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of
from ionian.model_check.prove.encoding.thresholds.terms import (
    MAX_STEPS,
    as_z3,
    is_impossible,
    number,
    size_of,
)

EACH_UP_TO = 7
"""Every size up to this one is tried. Beyond it, only those at which an intersection fails."""
_LARGEST, _LARGEST_IF_ASSUMED = 12, 64


@dataclass(frozen=True)
class Sizes:
    """The sizes of the sorts that a protocol counts, and its constants, as a scope names them."""

    sorts: dict[str, int]
    constants: dict[str, int]
    is_suspect: bool = False
    """Whether they were chosen because some sets that pass thresholds need not intersect."""

    def within(self, scope: Mapping[str, int]) -> Sizes:
        """The sizes that a scope has for the same names."""
        known = {**self.values, **scope}  # a scope may lack the sort of a part that is off
        return Sizes({n: known[n] for n in self.sorts}, {n: known[n] for n in self.constants})

    @property
    def values(self) -> dict[str, int]:
        """All of them."""
        return self.sorts | self.constants

    @property
    def rank(self) -> tuple[bool, int, int]:
        """The smallest comes first. But a constant 0, such as "no faults", is a corner case."""
        return 0 in self.constants.values(), sum(self.sorts.values()), sum(self.constants.values())


def small_sizes(protocol: ir.ProtocolIR, without: frozenset[str] = frozenset()) -> list[Sizes]:
    """Allowed sizes by their rank. Empty if nothing in a protocol depends on a size."""
    known: dict[object, list[Sizes]] = ir.results_for(protocol)
    if (Sizes, without) not in known:
        known[Sizes, without] = _Chooser(protocol, without).all()
    return known[Sizes, without]


def corner_sizes(protocol: ir.ProtocolIR) -> list[Sizes]:
    """For each threshold, allowed sizes at which no set passes it, and at which every set does."""
    return _Chooser(protocol, frozenset()).corners()


def allows(protocol: ir.ProtocolIR, without: frozenset[str], scope: Mapping[str, int]) -> bool:
    """Whether the sizes of a scope pass the assumptions."""
    chooser = _Chooser(protocol, without)
    if not chooser.assumed:
        return True
    unknown = chooser.sorts | chooser.constants
    given = (unknown[name] == size for name, size in scope.items() if name in unknown)
    return not is_impossible(z3.And(*given, *map(as_z3, chooser.assumed)))


class _Chooser:
    def __init__(self, protocol: ir.ProtocolIR, without: frozenset[str]) -> None:
        self.protocol, self.found = protocol, inventory_of(protocol)
        self.assumed = self.found.assumed(without)
        counted = [sort for sort in protocol.sorts if sort in self.found.counted]
        self.sorts = {sort_option(s.name): as_z3(size_of(s)) - s.cls.beyond for s in counted}
        self.constants = {
            name: as_z3(ir.Constant(type=INT, name=name)) for name, _ in protocol.constants
        }

    def all(self) -> list[Sizes]:
        if not self.found.depends_on_sizes:
            return []
        tests = [as_z3(each) for each in self.found.conditions]
        usual = [*map(self._at_least, range(1, EACH_UP_TO + 1)), *tests, *map(z3.Not, tests)]
        failures = [fact.refutation(self.assumed) for fact in facts_of(self.protocol).failed]
        # A test such as `len(s) >= 4` has no facts. Two such sets are disjoint among eight.
        failures += [
            as_z3(size_of(sort)) >= 2 * most
            for sort, most in self.found.few.items()
            if sort in self.found.counted and 2 * most > EACH_UP_TO
        ]
        found: list[Sizes | None] = []
        for lowest in (1, 0) if self.constants else (1,):
            found += [self._least(goal, lowest) for goal in usual]
            found += [each for fails in failures for each in self._suspects(fails, lowest)]
        if not any(found):
            found.append(self._least(z3.BoolVal(True), 0, _LARGEST_IF_ASSUMED))
        by_rank = sorted(filter(None, found), key=lambda each: (each.rank, each.is_suspect))
        return list({tuple(each.values.values()): each for each in by_rank}.values())

    def corners(self) -> list[Sizes]:
        goals = []
        for each in self.found.thresholds:
            goals.append(z3.Not(as_z3(each.is_passable)))
            goals.append(as_z3(each.passed_by(*(number(0) for _ in each.counts))))
        found = (self._least(z3.And(goal, self._at_least(2)), 0) for goal in goals)
        return [each for each in found if each]

    def _suspects(self, fails: z3.BoolRef, lowest: int) -> Iterator[Sizes]:
        """Two elements may be too few for a violation, so three or more are tried, too."""
        for n in (2, 3):
            if (sizes := self._least(z3.And(fails, self._at_least(n)), lowest)) is None:
                return
            yield replace(sizes, is_suspect=True)
            if min(sizes.sorts.values(), default=0) > n:
                return

    def _at_least(self, n: int) -> z3.BoolRef:
        return z3.And([size >= n for size in self.sorts.values()])

    def _least(self, goal: z3.BoolRef, lowest: int, largest: int = _LARGEST) -> Sizes | None:
        """The smallest sizes that reach a goal, with no constant below `lowest`."""
        solver = z3.Optimize()
        solver.set("rlimit", MAX_STEPS)
        solver.set("ctrl_c", False)
        solver.add(goal, *map(as_z3, self.assumed))
        solver.add(*(z3.And(size >= 1, size <= largest) for size in self.sorts.values()))
        solver.add(*(value >= lowest for value in self.constants.values()))
        for total in (self.sorts.values(), self.constants.values()):
            solver.minimize(z3.Sum([z3.IntVal(0), *total]))
        if solver.check() != z3.sat:
            return None
        value = functools.partial(solver.model().eval, model_completion=True)
        return Sizes(
            {name: value(term).as_long() for name, term in self.sorts.items()},
            {name: value(term).as_long() for name, term in self.constants.items()},
        )
