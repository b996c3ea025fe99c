"""Runs a search over boxes: a loose sweep if that may help, and an exact one if it is needed."""

from __future__ import annotations

import itertools
import time
from collections.abc import Sequence
from contextlib import closing, nullcontext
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
)
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.interpreted.shortening import shortened
from ionian.model_check.explore.prepare.reduction.locality import NotLocal
from ionian.model_check.explore.search.boxes.abstraction_choice import (
    choose_loose,
    loose_choices,
    looseness_of,
    pilot_of,
)
from ionian.model_check.explore.search.boxes.journal import Journal
from ionian.model_check.explore.search.boxes.kernel.records import VIOLATION
from ionian.model_check.explore.search.boxes.path_confirmation import Scout, Visit
from ionian.model_check.explore.search.boxes.runs import Unfolding
from ionian.model_check.explore.search.boxes.store import BoxEngine
from ionian.model_check.explore.search.boxes.sweep import Sighting, Sweep
from ionian.model_check.explore.search.boxes.worker import EXACT, Looseness
from ionian.model_check.explore.search.boxes.worker_pool import Crew, Hire
from ionian.model_check.explore.search.program.engine import PROGRESS_SECONDS
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Protocol

_EFFORTS = (50, 500, 5000)
"""The most boxes of a scout, in one attempt after the other. A real path mostly needs few."""
_IN_DOUBT = "only single states can show whether a property fails, or an expression is undefined"


class BoxSearch:
    """One search. It raises NotLocal if it meets what only a search over states can decide."""

    def __init__(self, protocol: Protocol, options: Options, hire: Hire | None = None) -> None:
        self.created = time.perf_counter()
        self.protocol, self.options, self.hire = protocol, options, hire
        self.engine = BoxEngine(protocol, options)
        self.pilot = pilot_of(protocol, options)

    def run(self, loose: Sequence[str] | None = None) -> Outcome:
        """Search until a verdict or a limit. `loose` replaces the choice of the pilot."""
        self.outcome = Outcome(exact=True, boxes=True)
        self.real: dict[int, int] = {}
        """The flags that an exact box has shown, with the depth of each."""
        out, save = self.outcome, self.options.save
        with closing(Journal(self.engine, save)) if save else nullcontext() as self.journal:
            self.crew = Crew(self.engine, self.journal, self.hire)
            self.sweep = self.exact = Sweep(self.crew, EXACT)
            self.began = self.reported_at = time.perf_counter()
            self.compiled_before = self.engine.compile_seconds
            with ending_in_order(out):
                if loose is None:
                    loose = choose_loose(self.pilot) if self.pilot else ()
                self._decide(loose)
            self._report()
            if self.journal:
                with ending_in_order(out):
                    self.journal.seal(out.depth, out.seconds)
        return out

    def _decide(self, loose: Sequence[str]) -> None:
        program, exact = self.engine.program, self.exact
        if (looseness := looseness_of(program, loose)) != EXACT:
            self.outcome.loose = tuple(name for name in loose_choices(program) if name in loose)
            self._finish(Sweep(self.crew, looseness))
            if not self.sweep.is_stuck:
                self._confirm_flags(exact)
                return
            if self._finds_run():
                return
            self.outcome.loose = ()
        self._finish(exact)
        if exact.is_stuck and not self._finds_run():
            raise NotLocal(_IN_DOUBT)

    def _finish(self, sweep: Sweep) -> None:
        self.sweep = sweep
        while sweep.goes_on:
            self._round(sweep)

    def _round(self, sweep: Sweep) -> None:
        sweep.round(partial(self._look, sweep))
        if not sweep.looseness.adds_states:
            self.real = {flag: seen[0].depth for flag, seen in sweep.sightings.items()} | self.real

    def _confirm_flags(self, exact: Sweep) -> None:
        """Find an exact box for each witness and action of a loose sweep, or show that none is."""
        program, sweep = self.engine.program, self.sweep
        flags = [*program.witness_flags.values(), *program.action_flags.values()]
        # The deepest first, because the others may lie on its way.
        seen = sorted(sweep.sightings.keys() & flags, key=lambda f: (sweep.sightings[f][0], f))
        for most in _EFFORTS[:2]:
            for flag in reversed(seen):
                for sighting in sweep.sightings[flag]:
                    if flag not in self.real:
                        self.crew.own.with_room(partial(self._scout, sighting, flag, most))
            self._look_for(seen, Sweep(self.crew, Looseness(beam=4 * most)))
        self._look_for(seen, exact)

    def _look_for(self, flags: list[int], sweep: Sweep) -> None:
        """Go on with a sweep of exact boxes, until all of some flags are real."""
        while sweep.goes_on and not self.real.keys() >= set(flags):
            self._round(sweep)
        if VIOLATION in self.real:
            raise AuditError("loose boxes lack a violation that exact ones have")
        if sweep.is_stuck:
            raise NotLocal(_IN_DOUBT)

    def _scout(self, sighting: Sighting, flag: int, most: int) -> tuple[Scout, Visit | None]:
        program, left_out = self.engine.program, self.sweep.looseness.permits
        # With their guards, the loose actions are costly. Few flags need them.
        for permit, owned in enumerate(program.locality.joint, 1):
            if program.action_flags[owned.action.name] == flag:
                left_out &= ~(1 << permit)
        wanted = self.sweep.flags & ~sum(self.real)
        scout = Scout(self.crew.own, self.sweep.path(sighting), wanted, left_out)
        visit = scout.find(flag, most)
        self.real = scout.depths | self.real
        return scout, visit

    def _finds_run(self) -> bool:
        """Whether CPython confirms a violation of the present sweep. It goes to the outcome."""
        worker = self.crew.own
        worker.renew(worker.heap.capacity)  # so that the run does not depend on earlier tasks
        attempts = itertools.product(_EFFORTS, self.sweep.sightings.get(VIOLATION, ()))
        runs = (worker.with_room(partial(self._run_to, at, most)) for most, at in attempts)
        run = next((run for run in runs if run is not None), None)
        if run is not None:
            self.outcome.violation = Violation(run.violates, (), run)
        return run is not None

    def _run_to(self, sighting: Sighting, most: int) -> Trace | None:
        scout, visit = self._scout(sighting, VIOLATION, most)
        if visit is None:
            return None
        checks = Checks(self.protocol, self.options.properties, (), self.options.refinement)
        steps = Unfolding(scout.heap, scout.first, visit).steps(checks)
        return None if steps is None else shortened(checks, scout.first, steps)

    def _report(self) -> None:
        out, program, sweep = self.outcome, self.engine.program, self.sweep
        self._note_costs()
        out.distinct_states = max(sweep.boxes, out.distinct_states if out.stopped else 0)
        # Loose boxes may take steps that the spec never takes. The verdict must not rest on these.
        flags = sweep.flags if self.exact.goes_on or out.stopped else self.exact.flags
        if flags & sum(program.action_flags.values()):
            out.generated_states = max(0, sweep.offers - len(self.crew.first_rows))
        out.depth = sweep.depth
        out.witnesses = {name: self.real.get(flag) for name, flag in program.witness_flags.items()}
        out.left_scope = {name for name, flag in program.leaving_flags.items() if flag & flags}
        for name, flag in program.action_flags.items():
            enabled = int(sweep.counts[flag.bit_length() - 1]) if flag in self.real else 0
            out.coverage[name] = ActionCoverage(sweep.boxes, enabled)

    def _note_costs(self) -> float:
        """Note time and memory. Returns the seconds that this process has searched."""
        out = self.outcome
        paused = self.engine.compile_seconds - self.compiled_before + self.crew.start_seconds
        seconds = time.perf_counter() - self.began - paused
        out.compile_seconds = self.began - self.created + paused
        out.seconds = seconds + (self.journal.earlier_seconds if self.journal else 0)
        out.memory = max(out.memory, memory.held() + self.crew.memory_elsewhere)
        return seconds

    def _look(self, sweep: Sweep, boxes: int, tasks: int) -> None:
        """Save, report progress, and end the search at a limit of time or memory."""
        out, seconds = self.outcome, self._note_costs()
        out.distinct_states = sweep.boxes + boxes
        if self.journal and self.journal.is_due:
            self.journal.seal(sweep.depth, out.seconds)
        memory.end_above(self.engine.memory_limit, memory.held())
        end_after(self.options.max_time, seconds)
        if self.options.progress and time.perf_counter() - self.reported_at > PROGRESS_SECONDS:
            self.reported_at = time.perf_counter()
            figures = sweep.depth, out.distinct_states, sweep.offers, out.seconds, out.memory
            self.options.progress(Progress(*figures, tasks, "", cover=True, boxes=True))
