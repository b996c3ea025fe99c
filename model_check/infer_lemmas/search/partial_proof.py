"""A proof in small scopes as it grows: the candidates, and which of them each goal needs."""

import copy
from collections.abc import Callable, Sequence

from ionian.model_check.infer_lemmas.language.clauses import Clause
from ionian.model_check.infer_lemmas.scopes.induction import (
    Counterexample,
    Goal,
    Preserved,
    goals_of,
)
from ionian.model_check.infer_lemmas.scopes.small_scope import SmallScope

type Remedy = Callable[[SmallScope, Goal, Counterexample], bool]
"""Answers a counterexample with a new candidate, or drops its goal. False to give up."""


class Argument:
    """Supports for the spec's goals, and for the clauses in these supports."""

    def __init__(self, scopes: Sequence[SmallScope], chains_anywhere: bool) -> None:
        self.scopes, self.chains_anywhere = scopes, chains_anywhere
        protocol = scopes[0].instance.protocol
        self.goals: list[Goal] = [*goals_of(protocol.ir)]
        self.invariants = [p.name for p in protocol.ir.of_kind("invariant")]
        self.theorems = protocol.theorems
        self.candidates: list[Clause] = []
        self.supports: dict[Goal, tuple[Goal, ...]] = {}
        """What each goal needs in the first `checked[goal]` scopes."""
        self.checked: dict[Goal, int] = {}

    def copy(self) -> Argument:
        """An argument that can change without changing this one."""
        other = copy.copy(self)
        other.goals, other.invariants = list(self.goals), list(self.invariants)
        other.candidates = list(self.candidates)
        other.supports, other.checked = dict(self.supports), dict(self.checked)
        return other

    def needed(self) -> list[Goal]:
        """The goals, and all that they need as far as is known."""
        found = list(dict.fromkeys(self.goals))
        for goal in found:
            found += [other for other in self.supports.get(goal, ()) if other not in found]
        return found

    def lemmas(self) -> list[Clause]:
        """The needed clauses."""
        return [goal for goal in self.needed() if isinstance(goal, Clause)]

    def may_use_chains(self, goal: Goal) -> bool:
        """An abstract step may ask for a chain. For an invariant, chains are the last resort."""
        if isinstance(goal, Clause):
            return self.chains_anywhere or goal.has_chain
        return self.chains_anywhere or goal not in self.invariants

    def drop(self, goal: Goal) -> None:
        """Neither assume a goal, nor try to show it. Whatever needed it is open again."""
        self.goals = [each for each in self.goals if each != goal]
        self.invariants = [each for each in self.invariants if each != goal]
        self.candidates = [each for each in self.candidates if each != goal]
        for other, support in list(self.supports.items()):
            if goal in (other, *support):
                del self.supports[other], self.checked[other]

    def complete(self, remedy: Remedy) -> bool:
        """Support all that is needed, in one scope after another. False if the remedy gives up."""
        while open_goals := [g for g in self.needed() if self._checked(g) < len(self.scopes)]:
            if not self._support(min(open_goals, key=self._checked), remedy):
                return False
        return True

    def least_support(self, goal: Goal) -> tuple[Goal, ...]:
        """The part of a goal's support that it needs in the first and in the largest scope."""
        offered = [each for each in self.supports[goal] if each != goal]
        own = [goal] if goal in self.assumed(goal, self.lemmas()) else []
        kept: list[Goal] = []
        for scope in (self.scopes[0], max(self.scopes, key=lambda s: len(s.instance.bits))):
            added = [each for each in offered if each not in kept]
            if not added or isinstance(scope.induction.check(goal, [*own, *kept]), Preserved):
                continue
            for each in sorted(added, key=lambda x: -x.cost if isinstance(x, Clause) else 0):
                fewer = [other for other in added if other != each]
                if isinstance(scope.induction.check(goal, [*own, *kept, *fewer]), Preserved):
                    added = fewer
            kept += added
        return tuple(kept)

    def _checked(self, goal: Goal) -> int:
        return self.checked.get(goal, 0)

    def assumed(self, goal: Goal, clauses: Sequence[Clause]) -> list[Goal]:
        """What a goal may assume. Of the theorems, a theorem has only the earlier ones."""
        later = self.theorems[self.theorems.index(goal) :] if goal in self.theorems else ()
        chains = self.may_use_chains(goal)
        usable = [clause for clause in clauses if chains or not clause.has_chain]
        return [*(name for name in self.invariants if name not in later), *usable]

    def _support(self, goal: Goal, remedy: Remedy) -> bool:
        """Show a goal in its next scope, unless the remedy makes it needless."""
        scope = self.scopes[self._checked(goal)]
        found = scope.induction.check(goal, self.assumed(goal, self.lemmas()))
        while isinstance(found, Counterexample):
            found = scope.induction.check(goal, self.assumed(goal, self.candidates))
            if isinstance(found, Counterexample) and not remedy(scope, goal, found):
                return False
            if goal not in self.needed():
                return True
        support = self._fewest(scope, goal, found.support)
        self.supports[goal] = tuple(dict.fromkeys([*self.supports.get(goal, ()), *support]))
        self.checked[goal] = self._checked(goal) + 1
        return True

    def _fewest(self, scope: SmallScope, goal: Goal, support: tuple[Goal, ...]) -> tuple[Goal, ...]:
        """A support with as few clauses as possible that nothing needed so far; simple ones."""
        known = self.assumed(goal, self.lemmas())
        new = [each for each in support if isinstance(each, Clause) and each not in known]
        for clause in sorted(new, key=lambda each: -each.cost):
            if clause in support:
                others = [each for each in support if each != clause and each not in known]
                found = scope.induction.check(goal, [*known, *others])
                support = found.support if isinstance(found, Preserved) else support
        return support
