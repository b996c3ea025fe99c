"""What a path must prove, and which blocks of the code it reaches.

A claim waits until `settle`. It is proved if Z3 finds no input that satisfies the facts and breaks
the claim. A claim about all indexes is proved for one index of which nothing is known.
"""

from typing import Any

from ionian.model_check.prove_code.paths.facts import WithFacts
from ionian.model_check.prove_code.paths.universals import Points, Universal, instances
from ionian.model_check.prove_code.values import terms
from ionian.model_check.prove_code.values.signals import (
    Claim,
    Unmergeable,
    Violation,
)
from ionian.model_check.prove_code.values.terms import (
    all_of,
    at,
    implies,
    key_of,
    not_,
)

_SOME = terms.variable(terms.Int, "some index")


class WithClaims(WithFacts):
    """The part of `Path` that proves claims."""

    def demand(self, claim: Claim, goal: Any) -> None:
        """Note what `settle` must prove."""
        if self._merge is not None:
            if isinstance(goal, Universal):
                raise Unmergeable  # it takes no premise
            goal = implies(all_of(*self._merge.taken), goal)
            if getattr(goal, "has_index", False):
                # In a search, a claim is a check that raises: the search stops where it fails.
                if not goal:
                    raise Violation(claim)
                return
        self.claims.append((claim, goal))

    def settle(self) -> None:
        """Prove the claims so far. Raises Violation."""
        if self._merge is not None:
            raise Unmergeable  # a merge would catch the Violation, and the claims would be gone
        self.writes.leave_joins()
        claims = self.claims
        self.claims = []
        for claim, goal in claims:
            formula = goal.formula if isinstance(goal, Universal) else goal
            if formula is True or key_of(formula) in self.known:
                continue
            points = goal.reads(_SOME) if isinstance(goal, Universal) else {}
            formula = at(formula, _SOME)
            if self._is_possible_at(claim, not_(formula), points):
                self.points |= points
                if self.is_possible(not_(formula)):  # the stages may have lacked a fact
                    raise Violation(claim, formula)

    def _is_possible_at(self, claim: Claim, doubt: bool, points: Points) -> bool:
        """Whether `doubt`, the negation of a claim, is consistent with the facts.

        Small queries are much faster, so the facts about all indexes come in by stages. Each stage
        has only true facts, so the first one that excludes the doubt proves the claim.
        """
        search = self.search
        if search.refutes(self.facts, doubt):
            return False
        stages = [self.facts | instances(self.universals, points | self.stops)]
        if search.refutes(stages[0], doubt):
            return False
        stages.append(stages[0] | instances(self.universals, self.points))
        if search.refutes(stages[1], doubt) or search.refutes(stages[1], True):
            return False
        queries = [(search.near, stages[0]), (search.thorough, stages[1])]
        if not self.definitions:
            return all(solver.is_possible(facts, doubt) for solver, facts in queries)
        whole = self.facts_at(self.points | points)
        if search.refutes(whole, doubt) or search.refutes(whole, True):
            return False
        anchored = self.facts_at(self.anchors | self.stops | points)
        if search.refutes(anchored, doubt):
            return False
        queries.insert(1, (search.defining, anchored))
        queries.append((search.thorough, whole))
        for stage in dict.fromkeys([search.stages.get(claim, 0), *range(len(queries))]):
            solver, facts = queries[stage]
            if not solver.is_possible(facts, doubt):
                search.stages[claim] = min(stage, 1)
                return False
        return True

    def reach(self, block: tuple[str, int], when: bool = True) -> None:
        """The code enters a block, if a condition holds. What only a view runs is not reached."""
        if self.view.is_running:
            return
        if block in self.search.reached_elsewhere:
            self.search.skipped.add(block)
        elif when is not False and block not in self.search.reached:
            when = when if self._merge is None else all_of(when, *self._merge.taken)
            self.marks.append((block, at(when, _SOME)))
