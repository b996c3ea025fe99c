"""Asks a finished search with covering about a sample of its states, for the audit.

The kept states are a certificate: one of them covers each initial state, and each successor of a
state that is not retired. The machine code of the search names that cover, and CPython checks it.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

import numpy as np

from ionian.model_check.explore.common.contract import AuditError
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.search.audit.covering import CoveringAudit
from ionian.model_check.explore.search.audit.reference import Reference, weight
from ionian.model_check.explore.search.audit.sample import Budget
from ionian.model_check.explore.search.covering import loops
from ionian.spec.language import State

if TYPE_CHECKING:
    from ionian.model_check.explore.search.covering.search import CoveringSearch

_FIRST_STATES = 8


class CoveringProbe:
    """Audits the sample of a search."""

    def __init__(self, search: CoveringSearch) -> None:
        self.search = search
        self.budget = Budget(search.outcome.generated_states, share=1.5)
        self.reference = Reference(search.protocol, search.options, self.budget)
        self.audit = CoveringAudit(self.reference)
        self._states: dict[int, State] = {}
        for worker in search.workers:
            worker.cursor[loops.PROBING] = 1

    def run(self) -> list[State]:
        """Audit the states of the sample until the budget ends. Returns those audited."""
        first = self.search.first
        self._demand_covers(first[:: 1 + len(first) // _FIRST_STATES])
        audited = []
        for at in self.search.sample:
            state, shape = self._state_at(at), int(self.search.kept.words[at - 1])
            if shape & loops.RETIRED:
                kept = self._state_at(shape & loops.HALF)
                self.audit.demand_simulation(kept, self.audit.demand_covered(kept, state))
            else:
                self._demand_steps(at, state)
            audited.append(state)
            if self.budget.spent:
                break
        return audited

    def _state_at(self, at: int) -> State:
        if at not in self._states:
            try:
                self._states[at] = self.search.state_of(self.search.kept.row(at))
            except IndexError:
                raise AuditError("compiled code makes a value outside the scope") from None
            self.budget.spend(4 * weight(self._states[at]))
        return self._states[at]

    def _demand_steps(self, at: int, state: State) -> None:
        """Compiled code must take as many steps as CPython, and have a cover for each of these."""
        self.reference.demand_properties(state, "a state of the search")
        steps = self.reference.steps(state).enabled
        search, worker = self.search, self.search.workers[0]
        worker.expand(np.array([at], np.int64), 0, 1, search.kept, search.found)
        if worker.notes[kernel.GENERATED] != len(steps):
            raise AuditError.at(state, "compiled code takes other steps than CPython")
        successors = dict.fromkeys(steps.values())
        self._demand_covers([after for after in successors if not self.audit.covers(state, after)])

    def _demand_covers(self, states: Sequence[State]) -> None:
        """Each state must be covered. For the first that its cover exceeds, compare the steps."""
        self.budget.spend(300 + 6 * sum(map(weight, states)))
        self.search.offer(states)
        self.search.decide()
        workers = self.search.workers
        fates = {int(k): int(fate) for w in workers for k, fate in zip(w.own, w.fates, strict=True)}
        compared = False
        for k, state in enumerate(states):
            if fates.get(k, 0) >= 0:
                raise AuditError.at(state, "the search has lost a successor of a state")
            if self.budget.spent:
                continue
            kept = self._state_at(-fates[k])
            dropped = self.audit.demand_covered(kept, state)
            if not compared and dropped != kept:
                compared = True
                self.audit.demand_simulation(kept, dropped)
