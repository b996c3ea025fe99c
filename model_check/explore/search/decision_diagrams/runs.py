"""Finds a shortest run to a violation, backwards through a sweep without saturation."""

from __future__ import annotations

import random
from functools import partial

from ionian.model_check.explore.common.contract import AuditError, Violation
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.search.decision_diagrams.kernel.records import Command
from ionian.model_check.explore.search.decision_diagrams.state_set import States
from ionian.model_check.explore.search.decision_diagrams.sweep import Source, Sweep
from ionian.model_check.explore.search.decision_diagrams.task import Heap, Orders
from ionian.model_check.explore.search.storing.heap import as_array
from ionian.model_check.shared.running.evaluation import successors
from ionian.spec.language import State


def shortest_violation(sweep: Sweep, first: list[State]) -> Violation:
    """The violation with the fewest steps. Raises AuditError unless CPython takes them all."""
    worker_pool, program = sweep.worker_pool, sweep.worker_pool.program
    if not sweep.examples:
        raise AuditError("only one of two searches over diagrams finds a violation")
    number = min(sweep.examples, key=lambda n: (program.topics[n].on_step, n))
    topic, rows = program.topics[number], [sweep.examples[number]]
    for layer in reversed(sweep.layers[:-1]):
        rows.append(worker_pool.do(partial(_row_before, layer, rows[-1])))
    path, choices = [], first
    for state in map(program.layout.unpack_state, reversed(rows)):
        if state not in choices:
            raise AuditError.at(state, "the diagrams take a step that CPython does not take")
        path.append(choices.index(state))
        if len(path) < len(rows) or topic.on_step:
            choices = [after for _, after in successors(program.protocol, state)]
    if topic.on_step:
        checks = Checks(program.protocol, (topic.name,), ())
        wrong = [n for n, after in enumerate(choices) if checks.step(state, after)]
        if not wrong:
            raise AuditError.at(state, f"the diagrams give a wrong value for `{topic.name}`")
        path.append(wrong[0])
    return Violation(topic.name, tuple(path))


def _row_before(layer: list[Source], row: list[int], heap: Heap) -> list[int]:
    key = States.single(heap.split, row).key
    for source in layer:
        if key in source.targets:
            heap.open(None, [source.states], Orders(saturates=False, wanted={}))
            as_array(heap.memory.draft, len(row))[:] = row
            if origins := heap.obey(Command.ORIGINS):
                return heap.packed(origins).pick(random.Random(0))
    raise AuditError("no step leads to a state of the diagrams")
