"""Tests under CPython that a dropped state is covered, and that its cover can take its steps."""

from __future__ import annotations

import itertools
from collections.abc import Iterator

from ionian.model_check.explore.common.contract import AuditError
from ionian.model_check.explore.interpreted.permutations import Permutation, permutations, permute
from ionian.model_check.explore.prepare.reduction.covering import covers
from ionian.model_check.explore.search.audit.reference import Reference, weight
from ionian.spec.language import State


class CoveringAudit:
    """Audits the decisions of a search with covering."""

    def __init__(self, reference: Reference) -> None:
        self.reference, self.budget = reference, reference.budget
        self.renamings = permutations(reference.protocol) if reference.options.symmetry else []

    def covers(self, kept: State, dropped: State) -> bool:
        """Whether a state covers another one, without renaming."""
        self.budget.spend(weight(kept))
        return covers(self.reference.reduction, kept, dropped)

    def demand_covered(self, kept: State, dropped: State) -> State:
        """The renaming of a dropped state that `kept` covers.

        Raises AuditError if there is none.
        """
        for renamed in itertools.chain([dropped], self._with_core_of(kept, dropped)):
            if self.covers(kept, renamed):
                return renamed
        raise AuditError.at(dropped, "covering drops a state that is not covered")

    def demand_simulation(self, kept: State, dropped: State) -> None:
        """After each step of the dropped state, the same step of `kept`, or none, must cover it."""
        self.reference.demand_invariants(dropped, "a state that covering leaves out")
        possible = self.reference.steps(kept).enabled
        for step, after in self.reference.steps(dropped).enabled.items():
            if not self.covers(possible.get(step, kept), after):
                raise AuditError.at(
                    dropped, f"a state with more messages cannot do `{step.action}`"
                )

    def _with_core_of(self, kept: State, state: State) -> Iterator[State]:
        """The renamings of a state that have the core of `kept`."""
        core = [name for name, _ in state.items() if name not in self.reference.reduction.sent]
        cost = 4 * weight(state) / max(1, len(core))

        def fits(renaming: Permutation) -> bool:
            for name in core:
                self.budget.spend(cost)
                if permute(state[name], renaming) != kept[name]:
                    return False
            return True

        for renaming in filter(fits, self.renamings):
            self.budget.spend(6 * weight(state))
            yield permute(state, renaming)
