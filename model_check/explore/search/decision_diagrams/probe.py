"""The audit of a search over decision diagrams: CPython repeats some states.

Random runs of CPython must stay within the diagrams. For their states, and for others that are
picked from the diagrams, CPython must find all properties true, and the steps that a task finds.
"""

import random
from collections import Counter
from collections.abc import Sequence
from functools import partial

import numpy as np

from ionian.model_check.explore.common.contract import AuditError
from ionian.model_check.explore.search.audit.reference import Reference
from ionian.model_check.explore.search.audit.sample import SEED
from ionian.model_check.explore.search.decision_diagrams.kernel.records import FULL, Local, Vertex
from ionian.model_check.explore.search.decision_diagrams.kernel.set_operations import child_at
from ionian.model_check.explore.search.decision_diagrams.program import Kind
from ionian.model_check.explore.search.decision_diagrams.state_set import States, shared_key
from ionian.model_check.explore.search.decision_diagrams.sweep import Sweep
from ionian.model_check.explore.search.decision_diagrams.task import Heap
from ionian.model_check.explore.search.storing.heap import as_array
from ionian.model_check.shared.explaining.deadlock import is_deadlock
from ionian.spec.language import State

_MAX_STATES = 400
_LEAST_STATES = 4

Steps = Counter[tuple[str, tuple[int, ...]]]
"""How many steps of each action lead to each row."""


class DiagramProbe:
    """Audits a sweep that has ended without a violation."""

    def __init__(self, sweep: Sweep, reference: Reference) -> None:
        self.sweep, self.reference = sweep, reference
        self.split = sweep.worker_pool.program.split
        self.audited: dict[State, None] = {}

    def run(self, first: Sequence[State]) -> list[State]:
        """The audited states. Raises AuditError if CPython disagrees."""
        chance, packed_sets = random.Random(SEED), list(self.sweep.reached.values())
        walker = first[0]
        for _ in range(_MAX_STATES // 2):
            self._audit(walker)
            self._audit(self.split.layout.unpack_state(chance.choice(packed_sets).pick(chance)))
            if self.reference.budget.spent and len(self.audited) >= _LEAST_STATES:
                break
            ahead = [x for x in self.reference.steps(walker).enabled.values() if x != walker]
            walker = chance.choice(ahead or first)
        return list(self.audited)

    def _audit(self, state: State) -> None:
        if state in self.audited:
            return
        self.audited[state] = None
        reference, pack = self.reference, self.split.layout.pack
        reference.demand_properties(state, "a state of the diagrams")
        enabled = reference.steps(state).enabled
        if not enabled and reference.options.deadlock and is_deadlock(reference.protocol, state):
            raise AuditError.at(state, "a state of the diagrams is a deadlock")
        rows = {each: pack(each) for each in dict.fromkeys((state, *enabled.values()))}
        holders = {each: self._holder(each, row) for each, row in rows.items()}
        ours = Steps((step.action, tuple(rows[after])) for step, after in enabled.items())
        theirs = self.sweep.worker_pool.do(partial(_steps_of, holders[state], rows[state]))
        for action, _ in (ours - theirs) + (theirs - ours):
            raise AuditError.at(state, f"the diagrams take `{action}` differently from CPython")

    def _holder(self, state: State, row: list[int]) -> States:
        states = self.sweep.reached.get(shared_key(self.split, row))
        if states is None or row not in states:
            raise AuditError.at(state, "the diagrams lack a state that CPython reaches")
        return states


def _steps_of(holder: States, row: list[int], heap: Heap) -> Steps:
    """The steps of one state, when the spec is evaluated for all local states of its task."""
    heap.list_steps(holder)
    memory, steps = heap.memory, Steps()
    numbers = [_number_of(heap, level, row) for level in range(heap.split.levels)]
    for question in memory.questions[: memory.question_count]:
        topic, guard = heap.engine.program.topics[question.topic], question.guard
        while guard > FULL:
            top = Vertex(memory, guard)
            guard = child_at(top, numbers[top.level])
        if guard == FULL and topic.kind is Kind.STEP:
            sure, possible = as_array(question.effect, 2 * len(row)).reshape(2, -1)
            steps[topic.name, tuple((possible & row | sure).tolist())] += 1
    return steps


def _number_of(heap: Heap, level: int, row: list[int]) -> int:
    """The number of a node's local state."""
    memory, count = heap.memory, len(row) + 1
    as_array(memory.key, count)[:] = [*np.array(heap.split.owned[level], np.int64) & row, level]
    with np.errstate(over="ignore"):  # hashes wrap around
        return int(memory.local_states.intern(memory.key, count, Local.HEADER).number)
