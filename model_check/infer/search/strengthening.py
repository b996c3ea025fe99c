"""Adds clauses until the spec's properties are inductive in some small scopes.

A counterexample to induction begins in a state that the lemmas do not exclude yet. A clause that
excludes it becomes a candidate. A candidate must be preserved itself only if some goal needs it.

If no clause of the level excludes the state, every invariant of the level allows it, and so also
its successors. They join the samples, and refute the candidates that cannot be proved. If they
violate a property, the level has no proof.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

import numpy as np

from model_check.infer.language.clauses import Clause
from model_check.infer.scopes.induction import Counterexample, Goal, Preserved, goals_of
from model_check.infer.scopes.samples import Point, Samples, blocks_of
from model_check.infer.scopes.small_scope import SmallScope
from model_check.infer.search.shapes import Separator

_WALKS, _ROUNDS = 512, 10
"""The walks from a state that no clause excludes."""
_LEVEL_OF_CHAINS = 4


class Strengthening:
    """The search at one level."""

    def __init__(
        self,
        scopes: Sequence[SmallScope],
        samples: Samples,
        separator: Separator,
        tick: Callable[[], None],
    ) -> None:
        self.scopes, self.samples, self.separator, self.tick = scopes, samples, separator, tick
        protocol = scopes[0].instance.protocol
        self.goals = goals_of(protocol)
        self.invariants = [p.name for p in protocol.ir.of_kind("invariant")]
        self.theorems = protocol.theorems
        self.candidates: list[Clause] = []
        self.supports: dict[Goal, tuple[Goal, ...]] = {}
        """What each goal needs in the first `checked[goal]` scopes."""
        self.checked: dict[Goal, int] = {}

    def run(self) -> bool:
        """Whether all goals, and the clauses that they need, become inductive."""
        while True:
            goal = min(self.needed(), key=lambda each: self.checked.get(each, 0))
            if self.checked.get(goal, 0) == len(self.scopes):
                return True
            if not self._support(goal):
                return False

    def needed(self) -> list[Goal]:
        """The spec's goals, and all that they need as far as is known."""
        found: list[Goal] = list(self.goals)
        for goal in found:
            found += [other for other in self.supports.get(goal, ()) if other not in found]
        return found

    def lemmas(self) -> list[Clause]:
        """The needed clauses."""
        return [goal for goal in self.needed() if isinstance(goal, Clause)]

    def given(self, goal: Goal) -> Iterator[Goal]:
        """The spec's invariants that a goal may assume. A theorem has only earlier theorems."""
        later = self.theorems[self.theorems.index(goal) :] if goal in self.theorems else ()
        return (name for name in self.invariants if name not in later)

    def _may_use_chains(self, goal: Goal) -> bool:
        """An abstract step may ask for a chain. For an invariant, chains are the last resort."""
        is_invariant = not goal.has_chain if isinstance(goal, Clause) else goal in self.invariants
        return not is_invariant or self.separator.level >= _LEVEL_OF_CHAINS

    def _usable(self, goal: Goal, clauses: Sequence[Clause]) -> list[Clause]:
        return [c for c in clauses if not c.has_chain or self._may_use_chains(goal)]

    def _support(self, goal: Goal) -> bool:
        """Show a goal in its next scope, or drop it. False if it is a goal of the spec."""
        scope = self.scopes[self.checked.get(goal, 0)]
        known = [*self.given(goal), *self._usable(goal, self.lemmas())]
        found = scope.induction.check(goal, known)
        while isinstance(found, Counterexample):
            self.tick()
            found = scope.induction.check(goal, [*self.given(goal), *self._usable(goal, self.candidates)])
            if isinstance(found, Preserved):
                break
            facts = np.array(scope.instance.facts_in(found.before[None]), dtype=np.bool_)
            clause = self.separator.separate(Point(scope.instance, facts, {}), self._may_use_chains(goal))
            if clause is None:
                return isinstance(goal, Clause) and self._admit(scope, found)
            self.candidates.append(clause)
        support = self._fewest(scope, goal, found.support, known)
        self.supports[goal] = tuple(dict.fromkeys([*self.supports.get(goal, ()), *support]))
        self.checked[goal] = self.checked.get(goal, 0) + 1
        return True

    def _fewest(
        self, scope: SmallScope, goal: Goal, support: tuple[Goal, ...], known: list[Goal]
    ) -> tuple[Goal, ...]:
        """A support with as few new clauses as possible, and with simple ones."""
        new = [each for each in support if isinstance(each, Clause) and each not in known]
        for clause in sorted(new, key=lambda each: -each.cost):
            if clause in support:
                others = [each for each in support if each != clause and each not in known]
                found = scope.induction.check(goal, [*known, *others])
                support = found.support if isinstance(found, Preserved) else support
        return support

    def _admit(self, scope: SmallScope, step: Counterexample) -> bool:
        """Make samples of a step, and of what may follow. False if that violates a property."""
        states = scope.walker.walk(np.stack([step.before, step.after]), _WALKS, _ROUNDS)
        blocks = list(blocks_of(scope.instance, states))
        if any(block.violates_an_invariant for block in blocks):
            return False
        self.samples.blocks += blocks
        false = {c for c in self.candidates if any(block.failures(c).any() for block in blocks)}
        self.candidates = [clause for clause in self.candidates if clause not in false]
        for goal, support in list(self.supports.items()):
            if goal in false or false.intersection(support):
                del self.supports[goal], self.checked[goal]
        return True
