"""Native random walks that pause at some steps, and keep their rows for the audit."""

from __future__ import annotations

import itertools
import random
from dataclasses import dataclass

from ionian.model_check.explore.common.contract import AuditError, ending_in_order
from ionian.model_check.explore.common.cost import is_affordable
from ionian.model_check.explore.interpreted.random_walks import Task, Walked
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.search.audit.reference import Reference, weight
from ionian.model_check.explore.search.audit.sample import SEED, Budget, Sample
from ionian.model_check.explore.search.program import walk_kernel
from ionian.model_check.explore.search.storing.table import Words
from ionian.model_check.explore.search.walks.compiled import _Walks
from ionian.model_check.simulation.audit import Passage, audit_passage
from ionian.spec.language import Protocol

_GAP = 8
"""After n steps, the next pause is at most n / _GAP steps away."""


def audited_walk(protocol: Protocol, task: Task) -> Walked:
    """Walk with compiled code. Raises AuditError if it finds nothing, and CPython disagrees."""
    return _AuditedWalks(protocol, task).run()


@dataclass(frozen=True)
class _Rows:
    """A `Passage` as rows."""

    state: Words
    successors: list[Words]
    after: Words | None


class _AuditedWalks(_Walks):
    def __init__(self, protocol: Protocol, task: Task) -> None:
        self._kept: list[_Rows] = []
        self._chance = random.Random(SEED)
        self._pause = 0
        super().__init__(protocol, task)

    def run(self) -> Walked:
        with ending_in_order(self.met):
            super().run()
            if self.met.violation is None and not self.met.stopped:
                self._audit()
        return self.met

    def _wander(self, budget: int) -> bool:
        steps = int(self.tally[walk_kernel.STEPS])
        if steps < self._pause or not budget:
            return super()._wander(min(budget, self._pause - steps))
        if self.tally[walk_kernel.LENGTH] in (kernel.NONE, self.task.steps):
            lacks_room = super()._wander(1)  # begins the next walk, if there is one
            if self.tally[walk_kernel.LENGTH] != 0:
                return lacks_room
        before = self._present()
        if super()._wander(1):
            return True
        offsets = itertools.pairwise(self.batch.cand_at[: self.notes[kernel.ROWS] + 1])
        successors = [self.batch.cand[start:end].copy() for start, end in offsets]
        has_moved = self.tally[walk_kernel.STEPS] > steps
        self._kept.append(_Rows(before, successors, self._present() if has_moved else None))
        self._pause = steps + self._chance.randint(1, 1 + steps // _GAP)
        return False

    def _present(self) -> Words:
        return self.row[: self.layout.fixed_words + self.tally[walk_kernel.TAIL]].copy()

    def _audit(self) -> None:
        self.met.is_unaudited = not is_affordable(self.protocol, self.options)
        if self.met.is_unaudited:
            return
        # A step of a walk computes all successors. No reduction needs a share of the budget.
        budget = Budget(int(self.enabled.sum()), share=3)
        reference = Reference(self.protocol, self.options, budget)
        sample = Sample[_Rows]()
        sample.offer(len(self._kept), self._kept.__getitem__)
        for rows in sample:
            if budget.spent:
                return
            passage = self._decoded(rows)
            budget.spend(4 * weight(passage.state) * len(passage.successors))
            audit_passage(reference, passage)
            self.met.audited_states += 1

    def _decoded(self, rows: _Rows) -> Passage:
        try:
            after = None if rows.after is None else self.state_of(rows.after)
            successors = [self.state_of(row) for row in rows.successors]
            return Passage(self.state_of(rows.state), successors, after)
        except IndexError:
            raise AuditError("compiled code makes a value outside the scope") from None
