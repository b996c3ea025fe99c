"""Native random walks that pause at some steps, and keep their rows for the audit."""

import random
from dataclasses import dataclass

from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.common.contract import AuditError, ending_in_order
from ionian.model_check.explore.common.cost import is_affordable
from ionian.model_check.explore.interpreted.random_walks import Task, Walked
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.search.audit.reference import Reference, weight
from ionian.model_check.explore.search.audit.sample import SEED, Budget, Sample
from ionian.model_check.simulation.audit import WalkStep, audit_step
from ionian.model_check.simulation.compiled_walks import CompiledWalks
from ionian.model_check.simulation.walk_batch import WalkBatch, WalkEngine
from ionian.spec.language import Protocol

_GAP = 8
"""After n steps, the next pause is at most n / _GAP steps away."""


def audited_walk(protocol: Protocol, task: Task) -> Walked:
    """Walk with compiled code. Raises AuditError if it finds nothing, and CPython disagrees."""
    walks = CompiledWalks(protocol, task, _AuditedBatch)
    met = walks.run()
    if met.violation is None and task.is_complete(met):
        assert isinstance(walks.first_batch, _AuditedBatch)
        with ending_in_order(met):
            walks.first_batch.audit(met)
    return met


@dataclass(frozen=True)
class _Rows:
    """A `WalkStep` as rows."""

    state: Words
    successors: list[Words]
    after: Words | None


class _AuditedBatch(WalkBatch):
    """All batches run the same code, so the sample comes from the first."""

    def __init__(self, engine: WalkEngine, task: Task, max_steps: int) -> None:
        self._kept: list[_Rows] = []
        self._chance = random.Random(SEED)
        self._pause = 0
        super().__init__(engine, task, max_steps)

    def run_walks(self, budget: int) -> bool:
        steps = self.walk.step_count
        if steps < self._pause or not budget:
            return super().run_walks(min(budget, self._pause - steps))
        if self.walk.depth in (kernel.NONE, self.task.steps):
            lacks_room = super().run_walks(1)  # begins the next walk, if there is one
            if self.walk.depth != 0:
                return lacks_room
        before = self.present_row()
        if super().run_walks(1):
            return True
        successors = self.arena.rows(self.walk.steps, self.walk.notes.rows)
        has_moved = self.walk.step_count > steps
        self._kept.append(_Rows(before, successors, self.present_row() if has_moved else None))
        self._pause = steps + self._chance.randint(1, 1 + steps // _GAP)
        return False

    def audit(self, met: Walked) -> None:
        met.is_unaudited = not is_affordable(self.engine.protocol, self.engine.options)
        if met.is_unaudited:
            return
        # A step of a walk computes all successors. No reduction needs a share of the budget.
        budget = Budget(sum(self.walk.enabled), share=3)
        reference = Reference(self.engine.protocol, self.engine.options, budget)
        sample = Sample[_Rows]()
        sample.offer(len(self._kept), self._kept.__getitem__)
        for rows in sample:
            if budget.spent:
                return
            walk_step = self._decoded(rows)
            budget.spend(4 * weight(walk_step.state) * len(walk_step.successors))
            audit_step(reference, walk_step)
            met.audited_states += 1

    def _decoded(self, rows: _Rows) -> WalkStep:
        try:
            after = None if rows.after is None else self.engine.state_of(rows.after)
            successors = [self.engine.state_of(row) for row in rows.successors]
            return WalkStep(self.engine.state_of(rows.state), successors, after)
        except IndexError:
            raise AuditError("compiled code makes a value outside the scope") from None
