"""How a path answers a symbolic condition.

Usually it *forks*: it follows one answer, and leaves the other for a later path. Within an
expression without effects, it *merges* instead: it runs the expression once for each answer, and
gets a formula.

An answer is dropped only if the path already knows the opposite, or if Z3 shows that the facts
exclude it. In doubt, both are followed.

Python cannot copy a running function. So a later path starts from the beginning, and repeats a
*script*: the answers that lead to its side of the fork. A merge has scripts of its own, which cover
only its expression. The `search` holds what all paths of an obligation share, such as the solvers.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from ionian.model_check.prove_code.paths.claims import WithClaims
from ionian.model_check.prove_code.paths.solver import Facts, Solver
from ionian.model_check.prove_code.paths.state import Merge
from ionian.model_check.prove_code.values.choices import Case
from ionian.model_check.prove_code.values.signals import (
    PathEnd,
    Undecided,
    Unmergeable,
    Violation,
)
from ionian.model_check.prove_code.values.terms import (
    all_of,
    any_of,
    key_of,
    not_,
)
from ionian.model_check.prove_code.values.writes import refuse_in_merge

_MAX_OUTCOMES = 64


@dataclass
class Outcomes:
    """All results of an expression without effects.

    `voted_for in (None, m.sender)` has several cases, which become one formula instead of several
    paths. `raises` keeps the cases that fail, so that merging hides no error.
    """

    cases: list[Case[Any]]
    raises: bool
    """The condition under which it raises an error, or is not modelled."""


@dataclass(slots=True)
class Query:
    """What must be satisfiable if some input takes one side of a fork."""

    facts: Facts
    formula: bool


class WithForks(WithClaims):
    """The part of `Path` that decides conditions."""

    def decide(self, condition: Any) -> bool:
        """The value of a condition on this path."""
        opposite = not_(condition)
        if not condition.has_index:
            if condition.key in self.known:
                return True
            if key_of(opposite) in self.known:
                return False
        if self._merge is not None:
            return self._decide_in_merge(self._merge, condition, opposite)
        if condition.has_index:
            raise Undecided("a statement about all indexes forks on its index")
        value, is_forced, _ = self.script.decision(
            condition.key, lambda: self._forced(condition, opposite)
        )
        fact = condition if value else opposite
        self.known[key_of(fact)] = None
        if not is_forced:  # a forced answer follows from the facts, so Z3 does not need it
            self.facts[key_of(fact)] = fact
        return value

    def _forced(self, condition: bool, opposite: bool) -> bool | None:
        """The only possible value of a condition; None if it may have both."""
        sides = {True: Query(self.facts, condition), False: Query(self.facts, opposite)}
        return self._only_side(self.search.quick, sides)

    def _only_side(self, solver: Solver, sides: dict[bool, Query]) -> bool | None:
        """One side of a fork, if Z3 excludes the other. With None, both must be followed."""
        search = self.search
        key = key_of(sides[True].formula)
        for side, query in sides.items():
            if search.refutes(query.facts, query.formula):  # cheap: reuses earlier refutations
                return not side
        # To follow an impossible path is harmless, and to show that a path is possible is slow.
        if search.expects_a_fork(key):
            return None
        for side, query in sides.items():
            if not solver.is_possible(query.facts, query.formula):
                # `expects_a_fork` reads this score. One forced answer cancels two real forks.
                search.forks[key] -= 2
                return not side
        search.note_fork(key)
        return None

    @staticmethod
    def _decide_in_merge(merge: Merge, condition: bool, opposite: bool) -> bool:
        """Follow the merge's script. Past its end, answer True, and leave False for a later run."""
        for fact in merge.taken:
            if fact is condition or fact is opposite:
                return fact is condition
        if len(merge.taken) == len(merge.script):
            if len(merge.script) >= _MAX_OUTCOMES:
                raise Unmergeable
            merge.later.append([*merge.script, opposite])
            merge.script.append(condition)
        fact = merge.script[len(merge.taken)]
        if fact is not condition and fact is not opposite:
            raise Unmergeable  # an earlier branch has left a trace, so a case would be lost
        merge.taken.append(fact)
        return fact is condition

    # --- Expressions without effects

    @property
    def is_merging(self) -> bool:
        """Whether `outcomes` is running."""
        return self._merge is not None

    def outcomes(self, expression: Callable[[], Any]) -> Outcomes | None:
        """All results of an expression, without a fork. None if it has an effect."""
        if self._merge is not None:
            return None
        writes = self.writes
        claim_count = len(self.claims)
        outer_fence = writes.fence, writes.past_fence
        outcomes = Outcomes([], False)
        later: list[list[bool]] = [[]]
        try:
            while later:
                if len(outcomes.cases) > _MAX_OUTCOMES:
                    raise Unmergeable
                merge = self._merge = Merge(later.pop(), later, [])
                # From here on, a change of any existing object is an effect, and cancels the merge.
                writes.raise_fence(refuse_in_merge)
                try:
                    value = expression()
                except Exception, Undecided, Violation:
                    outcomes.raises = any_of(outcomes.raises, all_of(*merge.taken))
                else:
                    outcomes.cases.append((all_of(*merge.taken), value))
        except Unmergeable, PathEnd:  # the end of one case is not that of the others
            del self.claims[claim_count:]
            return None
        finally:
            self._merge = None
            writes.fence, writes.past_fence = outer_fence
        return outcomes
