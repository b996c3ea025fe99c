"""Adds clauses until the spec's properties are inductive in some small scopes.

A counterexample to induction begins in a state that the lemmas do not exclude yet. A clause that
excludes it becomes a candidate. A candidate must be preserved itself only if some goal needs it.

If no clause of the level excludes the state, every invariant of the level allows it, and so also
its successors. They join the samples, and refute the candidates that cannot be proved. If they
violate a property, the level has no proof.
"""

from collections.abc import Callable, Sequence

import numpy as np

from ionian.model_check.infer_lemmas.language.clauses import Clause, Facts
from ionian.model_check.infer_lemmas.language.predicates import Kind, Predicate
from ionian.model_check.infer_lemmas.scopes.induction import Counterexample, Goal
from ionian.model_check.infer_lemmas.scopes.samples import Block, Point, Samples, blocks_of
from ionian.model_check.infer_lemmas.scopes.small_scope import SmallScope
from ionian.model_check.infer_lemmas.search.partial_proof import Argument
from ionian.model_check.infer_lemmas.search.shapes import SHAPES, Separator, Shape

_WALKS, _ROUNDS = 512, 10
"""The walks from a state that no clause excludes."""
_LEVEL_OF_CHAINS = 4
"""From this level on, invariants may use predicates of the kind `CHAIN`."""


class Strengthening:
    """The search at one level. It calls `tick` regularly, which may raise to end it."""

    def __init__(
        self,
        scopes: Sequence[SmallScope],
        predicates: Sequence[Predicate],
        level: int,
        seed: int,
        tick: Callable[[], None],
        shapes: Sequence[Shape] = SHAPES,
    ) -> None:
        self.tick = tick
        self._avoided: list[Facts] = []
        self.argument = Argument(scopes, chains_anywhere=level >= _LEVEL_OF_CHAINS)
        self.stuck: Argument | None = None
        """The argument when it first had a counterexample that no clause excludes."""
        spec = scopes[0].instance.protocol.ir
        blocks = [block for scope in scopes for block in scope.blocks]
        unchained = [p for p in predicates if p.kind != Kind.CHAIN]

        def separator(among: Sequence[Predicate]) -> Separator:
            return Separator(spec, among, Samples(blocks, seed), level, tick, shapes, self._avoided)

        self._all = self._unchained = separator(predicates)
        if len(unchained) < len(predicates):
            self._unchained = separator(unchained)

    @property
    def tested(self) -> int:
        """The number of clauses that were tested in the samples."""
        return sum(separator.samples.tested for separator in {self._all, self._unchained})

    def run(self) -> bool:
        """Whether all goals, and the clauses that they need, become inductive."""
        return self.argument.complete(self._exclude)

    def require(self, clauses: Sequence[Clause]) -> None:
        """Make goals of those clauses that are true in the samples."""
        true = [clause for clause in clauses if not self._all.samples.refutations(clause, 1)]
        self.argument.candidates += true
        self.argument.goals += true

    def widen(self, scopes: Sequence[SmallScope]) -> None:
        """Add scopes, and keep the candidates that are true in their samples."""
        self.argument.scopes, self.stuck = [*self.argument.scopes, *scopes], None
        self._add_samples([block for scope in scopes for block in scope.blocks], self._all)

    def avoid(self, clause: Clause) -> None:
        """Do without a clause from now on, and without all that have its facts."""
        self._avoided.append(clause.facts)
        for each in list(self.argument.candidates):
            if clause.facts <= each.facts:
                self.argument.drop(each)

    def _exclude(self, scope: SmallScope, goal: Goal, step: Counterexample) -> bool:
        """Add a clause against a counterexample, or drop its goal. False if neither is possible."""
        self.tick()
        separator = self._all if self.argument.may_use_chains(goal) else self._unchained
        facts = np.array(scope.instance.facts_in(step.before[None]), dtype=np.bool_)
        if clause := separator.separate(Point(scope.instance, facts, {})):
            self.argument.candidates.append(clause)
            return True
        self.stuck = self.stuck or self.argument.copy()
        return isinstance(goal, Clause) and self._admit(scope, step, separator)

    def _admit(self, scope: SmallScope, step: Counterexample, separator: Separator) -> bool:
        """Make samples of a step, and of what may follow. False if that violates a property."""
        states = scope.walker.walk(np.stack([step.before, step.after]), _WALKS, _ROUNDS)
        blocks = list(blocks_of(scope.instance, states))
        if any(block.violates_an_invariant for block in blocks):
            return False
        self._add_samples(blocks, separator)
        return True

    def _add_samples(self, blocks: Sequence[Block], separator: Separator) -> None:
        for each in {separator, self._unchained}:
            each.samples.blocks += blocks
        for clause in list(self.argument.candidates):
            is_concerned = separator is self._all or not clause.has_chain
            if is_concerned and any(block.failures(clause).any() for block in blocks):
                self.argument.drop(clause)
