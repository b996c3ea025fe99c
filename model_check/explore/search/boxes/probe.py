"""Audits a finished search over boxes, as `../covering/probe.py` audits covering.

The boxes are a certificate. They cover the first states, and each successor of each of their
states, and no such state or step violates a property. CPython tests this on random walks, and on
states that it picks from the boxes. Compiled code only names a cover, and CPython checks it.
"""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Iterator

import numpy as np

from ionian.model_check.explore.common.contract import AuditError
from ionian.model_check.explore.interpreted.permutations import Permutation, permute
from ionian.model_check.explore.search.audit.covering import CoveringAudit
from ionian.model_check.explore.search.audit.reference import Reference, weight
from ionian.model_check.explore.search.audit.sample import SEED, Budget
from ionian.model_check.explore.search.boxes.kernel.commands import Command
from ionian.model_check.explore.search.boxes.kernel.records import At, Box, Shared, Short
from ionian.model_check.explore.search.boxes.sweep import Sweep
from ionian.model_check.explore.search.boxes.worker import EXACT
from ionian.spec.language import Sort, State

_WALK = 30
_MOST_AUDITED = 64
"""The most states that are picked for each box."""
_STEPS_PER_OFFER = 200
"""For the budget: a box takes about as long as so many steps of a search over states."""


class BoxProbe:
    """The audit of a sweep. Raises AuditError if CPython disagrees."""

    def __init__(self, sweep: Sweep, share: float = 1.5) -> None:
        self.sweep, self.engine = sweep, sweep.crew.engine
        self.heap = sweep.crew.own.begin(EXACT, 0)
        self.budget = Budget(_STEPS_PER_OFFER * sweep.offers, share)
        self.reference = Reference(self.engine.protocol, self.engine.options, self.budget)
        self.audit = CoveringAudit(self.reference)
        self.chance = random.Random(SEED)
        self.covered = set[State]()

    def run(self) -> list[State]:
        """Audit until the budget ends. Returns the audited states that are known to be real."""
        audited, for_members = dict[State, None](), self.budget.left * 2 / 3
        for state in self._walks():
            self.demand_covered(state)
            self.reference.demand_invariants(state, "a reachable state")
            audited[state] = None
            if self.budget.left < for_members:
                break
        for state in self._members(_MOST_AUDITED):
            self.reference.demand_properties(state, "a state of a box")
            for after in self.reference.steps(state).enabled.values():
                self.demand_covered(after)
            if self.sweep.looseness == EXACT:
                audited[state] = None
            if self.budget.spent:
                break
        return list(audited)

    def demand_covered(self, state: State) -> None:
        """A state of some box must cover a renaming of this state."""
        if state in self.covered:
            return
        self.covered.add(state)
        heap, single = self.heap, self.heap.box_of(state)
        least = heap[heap[single + Box.SHARED] + Shared.LEAST]
        for rows in self.sweep.uncovered(heap.words[least:][: heap[At.FIXED]].tobytes()):
            self.budget.spend(100 + 12 * weight(state) + len(rows) / 8)
            order = heap.run(Command.FIND_HOLDER, single, rows=rows)
            if order >= 0:
                kept = self._state([heap[members] for members in heap.sets(Short.TURNED)])
                if not self.audit.covers(kept, permute(state, self._renaming(order))):
                    raise AuditError.at(state, "a box stands for a state that it does not cover")
                return
        raise AuditError.at(state, "the search has lost a successor of a state")

    def _renaming(self, order: int) -> Permutation:
        program, renaming = self.engine.program, dict[Sort, Sort]()
        for sort, names in zip(program.sorts, program.orders[order][1:], strict=True):
            assert issubclass(sort.cls, Sort)
            renaming |= {sort.cls(old): sort.cls(new) for old, new in enumerate(names)}
        return renaming

    def _state(self, of_nodes: list[int]) -> State:
        """A state of the box that was read last."""
        shared = self.heap[Short.OFFER + Box.SHARED]
        try:
            return self.heap.state_of(
                [shared, *of_nodes], self.heap.messages(Short.OFFER + Box.MESSAGES)
            )
        except IndexError:
            raise AuditError("compiled code makes a value outside the scope") from None

    def _walks(self) -> Iterator[State]:
        """Walks that prefer rare actions, and that end where they meet only known states."""
        taken, seen = Counter[str](), set[State]()
        for _ in range(_WALK):
            state = self.chance.choice(self.engine.first)
            for _ in range(_WALK):
                seen.add(state)
                yield state
                enabled = self.reference.steps(state).enabled
                steps = [step for step, after in enabled.items() if after not in seen]
                if not steps:
                    break
                step = min(steps, key=lambda step: taken[step.action] + self.chance.random())
                taken[step.action] += 1
                state = enabled[step]

    def _members(self, most: int) -> Iterator[State]:
        """States of random boxes, a few for each box of a small search."""
        heap, values = self.heap, list(self.sweep.tasks_of)
        for _ in range(min(4 * self.sweep.states, most * self.sweep.boxes)):
            rows = np.concatenate(self.sweep.uncovered(self.chance.choice(values)))
            if not len(rows):
                raise AuditError("the search has dropped all boxes of a shared value")
            heap.run(Command.READ_ROW, self.chance.randrange(len(rows)), rows=rows)
            sets = (
                sorted(heap.items(members), key=heap.items) for members in heap.sets(Short.OFFER)
            )
            state = self._state(list(map(self.chance.choice, sets)))
            self.budget.spend(100 + 4 * weight(state))
            yield state
