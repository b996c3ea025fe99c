"""Runs a search over boxes: an over-approximate sweep if useful, then an exact one if needed."""

import math
import time
from collections.abc import Sequence
from contextlib import closing, nullcontext, suppress
from functools import partial

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import (
    ActionCoverage,
    AuditError,
    Options,
    Outcome,
    Progress,
    Violation,
    end_after,
    ending_in_order,
    give_way_above,
)
from ionian.model_check.explore.common.effort import (
    EFFORT_SPENT,
    OVERTAKEN,
    SideTask,
    beside,
    limit,
    spend,
)
from ionian.model_check.explore.common.shared_trials import Trial, TrialOutcome, outcome_of, share
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.interpreted.shortening import shortened
from ionian.model_check.explore.native.compiling.compiler import Level
from ionian.model_check.explore.prepare.reduction.locality import NotLocal
from ionian.model_check.explore.search.boxes.abstraction_choice import (
    choose_relaxations,
    relaxation_choices,
    relaxation_of,
    small_engine_of,
    small_protocol_of,
)
from ionian.model_check.explore.search.boxes.alternation import Attempt, Attempts, Confirmed
from ionian.model_check.explore.search.boxes.journal import Journal
from ionian.model_check.explore.search.boxes.kernel.records import VIOLATION
from ionian.model_check.explore.search.boxes.path_confirmation import PathSearch, Visit
from ionian.model_check.explore.search.boxes.runs import Unfolding
from ionian.model_check.explore.search.boxes.store import BoxEngine
from ionian.model_check.explore.search.boxes.sweep import FlaggedBox, Sweep
from ionian.model_check.explore.search.boxes.worker import EXACT, Relaxation
from ionian.model_check.explore.search.boxes.worker_pool import StartWorkers, WorkerPool
from ionian.model_check.explore.search.program.engine import PROGRESS_SECONDS
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Protocol

_EFFORTS = (50, 500, 5000)
"""The box budgets of successive path searches. A real path usually needs few boxes."""
_UNDECIDED = "only an explicit-state search can tell whether a property fails or is undefined"


class BoxSearch:
    """One search. It raises NotLocal if it meets what only a search over states can decide."""

    def __init__(
        self, protocol: Protocol, options: Options, start_workers: StartWorkers | None = None
    ) -> None:
        self.created = time.perf_counter()
        self.protocol, self.options, self.start_workers = protocol, options, start_workers
        small = small_protocol_of(protocol, options)
        # A search that needs trials is long enough for better code, which is compiled meanwhile.
        self.engine = BoxEngine(protocol, options, Level.QUICK if small is None else Level.CHEAP)
        self._trial = None if small is None else Trial.of(small, options)
        self._shared = None if self._trial is None else outcome_of(self._trial)
        self.small_engine = None
        if small is not None and self._shared is None:
            self.small_engine = small_engine_of(small, options)
        self.engine.await_code()

    def run(self, relaxed: Sequence[str] | None = None) -> Outcome:
        """Search until a verdict or a limit. `relaxed` overrides `choose_relaxations`."""
        self.outcome = Outcome(exact=True, boxes=True)
        self.real: dict[int, int] = {}
        """The flags that an exact box has shown, with the depth of each."""
        out, save = self.outcome, self.options.save
        with closing(Journal(self.engine, save)) if save else nullcontext() as self.journal:
            self.worker_pool = WorkerPool(self.engine, self.journal, self.start_workers)
            self.sweep = self.exact = Sweep(self.worker_pool, EXACT)
            self.began = self.reported_at = time.perf_counter()
            self.compiled_before = self.engine.compile_seconds
            with ending_in_order(out):
                self._decide(self._relaxations() if relaxed is None else relaxed)
            self._report()
            if self.journal:
                with ending_in_order(out):
                    self.journal.seal(out.depth, out.seconds)
        return out

    def _relaxations(self) -> Sequence[str]:
        if self._shared is not None:
            spend(self._shared.effort)
            return self._shared.relaxed
        if self._trial is None or self.small_engine is None:
            return ()
        with beside(meter := limit(math.inf)):
            relaxed = choose_relaxations(self.small_engine)
        share(self._trial, TrialOutcome(relaxed, meter.spent))
        return relaxed

    def _decide(self, relaxed: Sequence[str]) -> None:
        program, exact = self.engine.program, self.exact
        if (relaxation := relaxation_of(program, relaxed)) != EXACT:
            self.outcome.loose = tuple(x for x in relaxation_choices(program) if x in relaxed)
            self._finish(Sweep(self.worker_pool, relaxation))
            if not self.sweep.is_stuck:
                if not self.options.only_violations:
                    self._confirm_flags(exact)
                return
            if self._confirms_suspicion():
                return
            self.outcome.loose = ()
        self._finish(self.exact)
        if self.exact.is_stuck and not self._finds_run():
            raise NotLocal(_UNDECIDED)

    def _confirms_suspicion(self) -> bool:
        """Whether the violation of a relaxed sweep has a run. If not, the exact sweep is next."""
        if self.journal or self.start_workers:  # these record and deal out the tasks of one pool
            return self._finds_run()
        attempts = self._attempts()
        if attempts.up_to(_EFFORTS[0]):
            return self._note_violation(attempts.run)
        # The attempts need the worker of this pool while the exact sweep is within a round.
        worker_pool = WorkerPool(self.engine)
        exact = Sweep(worker_pool, EXACT)
        with suppress(Confirmed), beside(SideTask(attempts.turns())):
            while exact.has_work:
                exact.round(partial(self._look, exact))
        if exact.is_stuck:
            attempts.up_to(math.inf)
        if attempts.run is None:
            self.worker_pool, self.exact = worker_pool, exact
            self._note_real(exact)
        return self._note_violation(attempts.run)

    def _finish(self, sweep: Sweep) -> None:
        self.sweep = sweep
        while sweep.has_work:
            self._round(sweep)

    def _round(self, sweep: Sweep) -> None:
        sweep.round(partial(self._look, sweep))
        if not sweep.relaxation.adds_states:
            self._note_real(sweep)

    def _note_real(self, exact: Sweep) -> None:
        depths = {flag: seen[0].depth for flag, seen in exact.flagged_boxes.items()}
        self.real = depths | self.real

    def _confirm_flags(self, exact: Sweep) -> None:
        """Confirm or refute each witness and action that an over-approximate sweep reached."""
        program, boxes = self.engine.program, self.sweep.flagged_boxes
        flags = [*program.witness_flags.values(), *program.action_flags.values()]
        # The deepest first, because the others may be on its path.
        seen = sorted(boxes.keys() & flags, key=lambda flag: (boxes[flag][0], flag))
        for effort in _EFFORTS[:2]:
            for flag in reversed(seen):
                for flagged in boxes[flag]:
                    if flag not in self.real:
                        search = partial(self._search_path, flagged, flag, effort)
                        self.worker_pool.own.with_room(search)
            self._look_for(seen, Sweep(self.worker_pool, Relaxation(beam=4 * effort)))
        self._look_for(seen, exact)

    def _look_for(self, flags: list[int], sweep: Sweep) -> None:
        """Continue a sweep of exact boxes until all the given flags are confirmed."""
        while sweep.has_work and not self.real.keys() >= set(flags):
            self._round(sweep)
        if VIOLATION in self.real:
            raise AuditError("the over-approximation misses a violation that exact boxes have")
        if sweep.is_stuck:
            raise NotLocal(_UNDECIDED)

    def _search_path(
        self, flagged: FlaggedBox, flag: int, effort: int
    ) -> tuple[PathSearch, Visit | None]:
        program, left_out = self.engine.program, self.sweep.relaxation.permits
        # With their guards, the relaxed actions are costly. Few flags need them.
        for permit, owned in enumerate(program.locality.joint, 1):
            if program.action_flags[owned.action.name] == flag:
                left_out &= ~(1 << permit)
        wanted = self.sweep.flags & ~sum(self.real)
        path_search = PathSearch(self.worker_pool.own, self.sweep.path(flagged), wanted, left_out)
        visit = path_search.find(flag, effort)
        self.real = path_search.depths | self.real
        return path_search, visit

    def _finds_run(self) -> bool:
        """Whether CPython confirms a violation of the current sweep. It goes to the outcome."""
        return self._note_violation(self._attempts().up_to(math.inf))

    def _attempts(self) -> Attempts:
        worker = self.worker_pool.own
        worker.renew(worker.heap.capacity)  # so that the run does not depend on earlier tasks
        return Attempts(
            Attempt(effort, partial(worker.with_room, partial(self._run_to, flagged, effort)))
            for effort in _EFFORTS
            for flagged in self.sweep.flagged_boxes.get(VIOLATION, ())
        )

    def _note_violation(self, run: Trace | None) -> bool:
        if run is not None:
            self.outcome.violation = Violation(run.violates, (), run)
        return run is not None

    def _run_to(self, flagged: FlaggedBox, effort: int) -> Trace | None:
        path_search, visit = self._search_path(flagged, VIOLATION, effort)
        if visit is None:
            return None
        checks = Checks(self.protocol, self.options.properties, (), self.options.refinement)
        steps = Unfolding(path_search.heap, path_search.first, visit).steps(checks)
        return None if steps is None else shortened(checks, path_search.first, steps)

    def _report(self) -> None:
        out, program, sweep = self.outcome, self.engine.program, self.sweep
        self._note_costs()
        # How far an unfinished round has got depends on the clock.
        is_timed = out.stopped not in ("", EFFORT_SPENT, OVERTAKEN)
        unfinished = out.distinct_states if is_timed else sweep.paid
        out.distinct_states = max(sweep.boxes, unfinished if out.stopped else 0)
        # Over-approximate boxes may take spurious steps, which must not count for the verdict.
        flags = sweep.flags if self.exact.has_work or out.stopped else self.exact.flags
        if flags & sum(program.action_flags.values()):
            out.generated_states = max(0, sweep.offers - len(self.worker_pool.first_rows))
        out.depth = sweep.depth
        out.witnesses = {name: self.real.get(flag) for name, flag in program.witness_flags.items()}
        out.left_scope = {name for name, flag in program.leaving_flags.items() if flag & flags}
        for name, flag in program.action_flags.items():
            enabled = int(sweep.counts[flag.bit_length() - 1]) if flag in self.real else 0
            out.coverage[name] = ActionCoverage(sweep.boxes, enabled)

    def _note_costs(self) -> float:
        """Record time and memory. Returns the seconds that this process has searched."""
        out = self.outcome
        paused = self.engine.compile_seconds - self.compiled_before + self.worker_pool.start_seconds
        seconds = time.perf_counter() - self.began - paused
        out.compile_seconds = self.began - self.created + paused
        out.seconds = seconds + (self.journal.earlier_seconds if self.journal else 0)
        out.memory = max(out.memory, memory.held() + self.worker_pool.memory_elsewhere)
        return seconds

    def _look(self, sweep: Sweep, boxes: int, tasks: int) -> None:
        """Save, report progress, and end the search at a time or memory limit."""
        out, seconds = self.outcome, self._note_costs()
        out.distinct_states = sweep.boxes + boxes
        give_way_above(self.options, out.distinct_states)
        if self.journal and self.journal.is_due:
            self.journal.seal(sweep.depth, out.seconds)
        memory.end_above(self.engine.memory_limit, memory.held())
        end_after(self.options.max_time, seconds)
        if self.options.progress and time.perf_counter() - self.reported_at > PROGRESS_SECONDS:
            self.reported_at = time.perf_counter()
            figures = sweep.depth, out.distinct_states, sweep.offers, out.seconds, out.memory
            self.options.progress(Progress(*figures, tasks, "", cover=True, boxes=True))
