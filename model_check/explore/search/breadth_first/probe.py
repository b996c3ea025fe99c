"""Asks the machine code of a finished search about single states, for the audit.

The probe calls the very function that the search has called, so nothing is compiled for it.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

import numpy as np

from ionian.model_check.explore.common.chunks import Chunk, Spilled, Words
from ionian.model_check.explore.common.contract import AuditError
from ionian.model_check.explore.search.audit.compiled import CompiledAudit, Expansion, Successor
from ionian.model_check.explore.search.audit.reference import Reference, weight
from ionian.model_check.explore.search.audit.sample import Budget, Sample
from ionian.model_check.explore.search.breadth_first.buffers import Buffers
from ionian.model_check.explore.search.program.engine import Engine
from ionian.model_check.explore.search.program.workspace import action_of, label_of
from ionian.model_check.explore.search.storing.table import Table
from ionian.spec.language import State


@dataclass
class Probe:
    """Audits the sample of an explorer, with what its search has left behind."""

    engine: Engine
    buffers: Buffers
    table: Table
    sample: Sample[Words]
    frontier: Sequence[Chunk | Spilled]
    steps: int

    def __post_init__(self) -> None:
        self.budget = Budget(self.steps)
        self.reference = Reference(self.engine.protocol, self.engine.options, self.budget)
        self.audit = CompiledAudit(self.reference, self.engine.program.fairness)
        self._states: dict[bytes, State] = {}
        # With two shards, `expand` only reads the table.
        self._empty = Table(2, self.engine.code, self.engine.wide)

    def run(self, also: Callable[[State, Words], None] | None = None) -> list[State]:
        """Compare the states of the sample until the budget ends. Returns those compared."""
        compared = []
        for row in self.sample:
            if self.budget.spent:
                break
            state = self._state_of(row)
            self.audit.compare(state, self._expansion(row))
            self._demand_visited(state)
            if also is not None:
                also(state, row)
            compared.append(state)
        # At a depth limit, the last level was checked but not expanded.
        for chunk in self.frontier[:1]:
            self._last_level(chunk.load())
        return compared

    def _last_level(self, chunk: Chunk) -> None:
        self.budget = self.reference.budget = Budget(0)
        for number in range(0, chunk.count, 1 + chunk.count // 16):
            if self.budget.spent:
                return
            state = self._state_of(chunk.row(number))
            self.reference.demand_invariants(state, "a state of the search")

    def _state_of(self, row: Words) -> State:
        key = row.tobytes()
        if key not in self._states:
            try:
                self._states[key] = self.engine.state_of(row)
            except IndexError:
                raise AuditError("compiled code makes a value outside the scope") from None
            self.budget.spend(5 * weight(self._states[key]))
        return self._states[key]

    def _expand(self, row: Words) -> None:
        """Leave the steps of a state in the buffers."""
        chunk = Chunk(row, np.array([0, len(row)], np.int64))
        table = self._empty if self.engine.wide else self.table
        self.budget.spend(200)
        self.buffers.expand(chunk, 0, 1, table)
        while self.buffers.worker.notes.is_full:
            self.buffers.grow()
            self.buffers.expand(chunk, 0, 1, table)

    def _demand_visited(self, state: State) -> None:
        """The table must have all successors, unless disks or other machines hold a part of it."""
        if self.buffers.worker.candidate_count and not self.engine.wide:
            raise AuditError.at(state, "the search has lost a successor of a state")

    def _expansion(self, row: Words) -> Expansion:
        self._expand(row)
        arena, worker = self.buffers.arena, self.buffers.worker
        steps, count, expansion = worker.steps, worker.notes.rows, Expansion([], {}, set())
        origins = arena.view(steps.origins, count).tolist()
        fingerprints = arena.view(steps.hashes, count).view(np.uint64).tolist()
        for k, words in enumerate(arena.rows(steps, count)):
            action, condition = self.engine.actions[action_of(origins[k])], label_of(origins[k]) - 1
            if self.engine.program.graph and not len(words):
                expansion.leaving.add(condition)
                continue
            after = self._state_of(words)
            expansion.successors.append(Successor(action, condition, after))
            if fingerprints[k]:
                expansion.fingerprints[after] = fingerprints[k]
        return expansion
