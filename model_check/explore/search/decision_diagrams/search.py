"""Searches with decision diagrams: one sweep with saturation, and after a violation one without."""

import random
import time
from contextlib import closing
from functools import partial

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import (
    ActionCoverage,
    AuditError,
    NotCompilable,
    Options,
    Outcome,
    Progress,
    Violation,
    auditing,
    end_after,
    ending_in_order,
)
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.search.audit.reference import Reference
from ionian.model_check.explore.search.audit.sample import Budget
from ionian.model_check.explore.search.decision_diagrams.kernel.records import Command
from ionian.model_check.explore.search.decision_diagrams.probe import DiagramProbe
from ionian.model_check.explore.search.decision_diagrams.program import Kind, Topic
from ionian.model_check.explore.search.decision_diagrams.split import Unsuited
from ionian.model_check.explore.search.decision_diagrams.state_set import States, shared_key
from ionian.model_check.explore.search.decision_diagrams.sweep import Source, Sweep, WorkerPool
from ionian.model_check.explore.search.decision_diagrams.task import (
    UNLIMITED,
    DiagramEngine,
    Heap,
    Orders,
)
from ionian.model_check.explore.search.program.engine import PROGRESS_SECONDS
from ionian.model_check.explore.search.storing.heap import as_array
from ionian.model_check.shared.loading.conditions import unconfirmed_finding
from ionian.model_check.shared.running.evaluation import DEADLOCK, guarded, successors, well_typed
from ionian.spec.language import Protocol, State

_WORK_PER_STEP = 5
"""This much work in a task takes as long as one step of the explicit-state search."""
_LOOK_SECONDS = 0.01


class DiagramSearch:
    """One search. It raises Unsuited if the explicit-state search must answer instead."""

    def __init__(self, protocol: Protocol, options: Options, free_work: int = UNLIMITED) -> None:
        self.created = time.perf_counter()
        self.protocol, self.options, self.free_work = protocol, options, free_work
        with guarded(protocol, "init", None):
            self.first = list(options.start or protocol.initial_states())
        if not self.first or not all(well_typed(protocol, state) for state in self.first):
            raise Unsuited("there is no initial state within the scope")
        try:
            self.engine = DiagramEngine(protocol)
        except NotCompilable as error:
            raise Unsuited(error.args[0]) from error
        self.memory_limit = memory.limit_of(options.max_memory)
        self.outcome = Outcome(exact=True, diagrams=True)

    def run(self) -> Outcome:
        """Search until a verdict or a limit."""
        out = self.outcome
        self.began = self.looked_at = self.reported_at = time.perf_counter()
        self.compiled_before = self.engine.compile_seconds
        with closing(WorkerPool(self.engine, self.options.workers, self._look)) as self.worker_pool:
            self.sweep = self._new_sweep(saturates=True)
            with ending_in_order(out):
                self.sweep.run()
                if self.sweep.examples:
                    self._find_run()
            self._report()
            if self.options.audit and out.found_nothing:
                budget = Budget(self.sweep.work // _WORK_PER_STEP)
                probe = DiagramProbe(self.sweep, Reference(self.protocol, self.options, budget))
                with auditing(out):
                    out.sample = probe.run(self.first)
        return out

    def _new_sweep(self, *, saturates: bool) -> Sweep:
        program = self.engine.program
        first = [States.single(program.split, program.layout.pack(state)) for state in self.first]
        topics = [number for number, topic in enumerate(program.topics) if self._is_wanted(topic)]
        return Sweep(self.worker_pool, first, topics, saturates=saturates, free_work=self.free_work)

    def _is_wanted(self, topic: Topic) -> bool:
        if topic.kind is not Kind.VIOLATION:
            return topic.kind is Kind.WITNESS
        if topic.name == DEADLOCK:
            return self.options.deadlock
        return self.options.properties is None or topic.name in self.options.properties

    def _find_run(self) -> None:
        out, name = self.outcome, self.engine.program.topics[min(self.sweep.examples)].name
        finding = unconfirmed_finding(self.protocol, name)
        # This warning stays if a limit ends the search.
        out.warnings.append(f"{finding}, but the search has stopped before it had a run")
        self.free_work += self.sweep.credit
        self.sweep = self._new_sweep(saturates=False)
        self.sweep.run()
        out.violation = shortest_violation(self.sweep, self.first)
        out.warnings.pop()

    def _report(self) -> None:
        out, sweep = self.outcome, self.sweep
        out.seconds, out.memory = self._seconds(), max(out.memory, memory.held())
        out.compile_seconds = time.perf_counter() - self.created - out.seconds
        out.distinct_states, out.depth = sweep.states, sweep.depth
        out.depths_are_bounds = sweep.saturates and sweep.is_uneven
        for number, topic in enumerate(self.engine.program.topics):
            count = sweep.counts[number]
            if topic.kind is Kind.STEP:
                out.coverage[topic.name] = ActionCoverage(enabled=count)
                out.generated_states += count
            elif topic.kind is Kind.WITNESS:
                out.witnesses[topic.name] = sweep.depth_of(number)
            elif topic.kind is Kind.LEAVING and count:
                out.left_scope.add(topic.name)
            elif topic.kind is Kind.SCOPE_END:
                out.scope_ends = count

    def _seconds(self) -> float:
        return time.perf_counter() - self.began - self.engine.compile_seconds + self.compiled_before

    def _look(self) -> None:
        """Report progress, and end the search at a time or memory limit."""
        out, sweep, now = self.outcome, self.sweep, time.perf_counter()
        if out.memory and now - self.looked_at < _LOOK_SECONDS:
            return
        self.looked_at, out.memory = now, max(out.memory, memory.held())
        memory.end_above(self.memory_limit, out.memory)
        end_after(self.options.max_time, self._seconds())
        if self.options.progress and now - self.reported_at > PROGRESS_SECONDS:
            self.reported_at = now
            figures = sweep.depth, sweep.states, 0, self._seconds(), out.memory
            self.options.progress(Progress(*figures, sweep.tasks_left, "", diagrams=True))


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
    key = shared_key(heap.split, row)
    for source in layer:
        if key in source.targets:
            heap.open(None, [source.states], Orders(saturates=False, wanted={}))
            as_array(heap.memory.draft, len(row))[:] = row
            if origins := heap.obey(Command.ORIGINS):
                return heap.packed(origins).pick(random.Random(0))
    raise AuditError("no step leads to a state of the diagrams")
