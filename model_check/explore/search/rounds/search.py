"""Runs a search by rounds: plans it, chooses a sweep, and builds the outcome."""

import itertools
import random
import time
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes
from ionian.model_check.explore.certify.checker.rounds.fixes import Fix
from ionian.model_check.explore.certify.checker.rounds.graph import Graph, UndefinedInBox
from ionian.model_check.explore.certify.checker.rounds.invariants import Invariants
from ionian.model_check.explore.certify.checker.rounds.program import Program
from ionian.model_check.explore.certify.checker.rounds.structure import Unmet
from ionian.model_check.explore.certify.round_workers import processes_for
from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import (
    ActionCoverage,
    Options,
    Outcome,
    Progress,
    end_after,
    ending_in_order,
    give_way_above,
)
from ionian.model_check.explore.common.effort import BOX_OF_ROUNDS, SideTask, spend
from ionian.model_check.explore.common.round_certificate import RoundCertificate
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.native.compiling import compiler
from ionian.model_check.explore.search.audit.sample import SEED
from ionian.model_check.explore.search.program.engine import PROGRESS_SECONDS
from ionian.model_check.explore.search.rounds.applicability import structure_of
from ionian.model_check.explore.search.rounds.kernel import explore
from ionian.model_check.explore.search.rounds.planning import explained, plan_for
from ionian.model_check.explore.search.rounds.route import Routes
from ionian.model_check.explore.search.rounds.runs import Runner
from ionian.model_check.explore.search.rounds.shared_sweep import SharedSweep
from ionian.model_check.explore.search.rounds.suspicions import (
    PRICE_OF_ATTEMPT,
    attempts_at,
    further_attempts,
    violation_in,
)
from ionian.model_check.explore.search.rounds.sweep import PossibleViolation, Sweep
from ionian.model_check.explore.search.rounds.witnesses import WitnessSearch
from ionian.platforms.garbage import rare_collections
from ionian.platforms.progress import doing
from ionian.spec.language import Protocol, SpecError, State

_MAX_SWEEPS = 16
_LOOK_SECONDS = 0.02
FIRST_ATTEMPTS = 150
"""Possible violations get the effort of so many cheap attempts before an exact search begins."""


@dataclass(frozen=True)
class _Halted:
    """A sweep that has found a possible violation, and can find more."""

    first: PossibleViolation
    rest: Iterator[PossibleViolation]


class _UnrequestedError(Exception):
    """Some invariants that were not requested are an obstacle. They were only meant to help."""

    def __init__(self, names: Iterable[str]) -> None:
        self.names = tuple(names)


class RoundSearch:
    """One search. `run` raises Rejected or TooLarge if another search must decide."""

    def __init__(self, protocol: Protocol, options: Options) -> None:
        self.protocol, self.options = protocol, options
        self.checks = Checks(protocol, options.properties, (), options.refinement)
        self.outcome = Outcome(exact=True, boxes=True, rounds=True)
        self.sample: Iterable[State] = ()
        """Reachable states, for the audit."""
        self.suspicions: SideTask | None = None
        """The attempts at the violations that the search has left open."""
        self._limit = memory.limit_of(options.max_memory)
        self._began = self._reported_at = time.perf_counter()
        self._sweep: Sweep | None = None
        self._processes = processes_for(protocol, options)
        self._paid = 0
        self._left_out: set[str] = set()

    def run(self) -> Outcome:
        """Search until a verdict or a limit."""
        with ending_in_order(self.outcome), rare_collections():
            while obstacles := self._attempt():
                self._left_out.update(obstacles)
        self._note_costs()
        return self.outcome

    def _attempt(self) -> tuple[str, ...]:
        """Plan and search once. Returns the invariants without which to try again, if any."""
        try:
            program = self.program()
            try:
                self._decide(program)
            except Rejected as reason:
                raise explained(reason, program.plan) from None
        except _UnrequestedError as obstacle:
            return obstacle.names
        return ()

    def program(self) -> Program:
        """Plan the search, and write its program."""
        began = time.perf_counter()
        loop = compiler.shared_loops(explore)
        compiler.compile_ahead(loop, (compiler.WORDS, *[compiler.NUMBER] * 5), compiler.Level.CHEAP)
        structure = structure_of(self.protocol, self.options, self._left_out)
        further = [each.name for each in structure.invariants if each not in self.checks.invariants]
        try:
            with doing("looking for rounds"):
                plan = plan_for(structure)
        except Unmet as reason:
            if further and reason.fix is Fix.CHECK_APART:
                raise _UnrequestedError(further) from None
            raise
        program = Program(structure, plan)
        self.outcome.loose = tuple(sorted(structure.messages))
        seconds = time.perf_counter() - began
        self.outcome.compile_seconds += seconds
        self._began += seconds
        return program

    def _decide(self, program: Program) -> None:
        choices = list(itertools.islice(_choices_of_joined(program), _MAX_SWEEPS))
        # A coarse sweep may break an assertion that is true in the others.
        with suppress(UndefinedInBox):
            return self._decide_among(choices, Boxes(Graph(program, explore)), choices[0])
        while True:
            try:
                return self._decide_among(choices, Boxes(Graph(program, explore)))
            except UndefinedInBox:
                if not self._sweep or self._sweep.joined == choices[-1]:
                    raise
                choices = [each for each in choices if each != self._sweep.joined]

    def _decide_among(
        self, choices: list[tuple[str, ...]], boxes: Boxes, joined_at_last: tuple[str, ...] = ()
    ) -> None:
        invariants, halted = Invariants(boxes), list[_Halted]()
        runner = Runner(Routes(boxes), random.Random(SEED))
        boxes_to_violation: dict[int, int] = {}
        for joined in choices:
            self._sweep = sweep = SharedSweep(
                self._processes, invariants, joined, joined_at_last, boxes_to_violation
            )
            violations = sweep.violations(self._look)
            if (violation := next(violations, None)) is None:
                self._offer_runs(sweep, runner)
                return
            halted.append(_Halted(violation, violations))
        self._confirm(halted, runner)

    def _confirm(self, halted: list[_Halted], runner: Runner) -> None:
        """The later a sweep finds its first violation, the likelier that is real."""
        halted.sort(key=lambda each: (each.first.visit.rank, each.first.visit.depth), reverse=True)
        culprit = self._culprit(halted[0].first, runner.graph)
        if culprit and culprit not in self.checks.invariants:
            raise _UnrequestedError([culprit.name])
        violations = [itertools.chain([each.first], each.rest) for each in halted]
        attempts = attempts_at(violations, runner, self.checks)
        while runner.effort < FIRST_ATTEMPTS * PRICE_OF_ATTEMPT:
            run = next(attempts)
            self._look()
            if run is not None:
                self.outcome.violation = violation_in(run, self.checks)
                return
        # The next search has the limits, and the cores.
        self._processes.count = 1
        self.options = replace(self.options, progress=None, max_time=None, max_boxes=None)
        self.suspicions = SideTask(further_attempts(attempts, runner, self.checks))
        found = "fails in a box, but no run has confirmed that"
        if culprit is None:
            raise Rejected(f"an invariant {found}")
        raise Unmet(f"`{culprit.name}` {found}", culprit.place, Fix.CHECK_APART)

    def _culprit(self, violation: PossibleViolation, graph: Graph) -> ir.Property | None:
        """The first invariant that CPython finds false in a possible violation."""
        state = graph.layout.unpack_state(graph.words_of(violation.state.row))
        for each in graph.structure.invariants:
            with suppress(SpecError):
                if not self.checks.holds(each, state):
                    return each
        return None

    def _offer_runs(self, sweep: Sweep, runner: Runner) -> None:
        """Only a run shows that a witness is reached, or an action taken."""
        out, guide = self.outcome, WitnessSearch(runner, sweep.visits, self.checks)
        out.witnesses = dict.fromkeys(each.name for each in self.checks.witnesses)
        out.coverage = {each.name: ActionCoverage(sweep.count) for each in self.protocol.ir.actions}
        out.guided_runs, self.sample = guide.runs, guide.sample()

    def certificate(self) -> RoundCertificate:
        """The boxes of a search that has found no violation."""
        assert self._sweep
        graph = self._sweep.graph
        structure, data = graph.structure, graph.words[: graph.memory.top]
        invariants = tuple(each.name for each in structure.invariants)
        return RoundCertificate(
            structure.node, structure.messages, invariants, graph.plan, self._sweep.rounds, data
        )

    def _note_costs(self) -> None:
        out = self.outcome
        out.seconds = time.perf_counter() - self._began
        out.memory = max(out.memory, memory.held(), self._processes.peak_memory)
        if sweep := self._sweep:
            out.distinct_states, out.depth = sweep.count, sweep.depth
            out.generated_states = sweep.generated + len(sweep.rounds)

    def _look(self) -> None:
        """Report progress, and end the search at a time or memory limit."""
        boxes = self._sweep.count if self._sweep else 0
        give_way_above(self.options, boxes)
        new, self._paid = max(0, boxes - self._paid), boxes
        spend(BOX_OF_ROUNDS * new)
        if time.perf_counter() - self._began - self.outcome.seconds < _LOOK_SECONDS:
            return
        out = self.outcome
        self._note_costs()
        memory.end_above(self._limit, memory.held())
        end_after(self.options.max_time, out.seconds)
        if self.options.progress and time.perf_counter() - self._reported_at > PROGRESS_SECONDS:
            assert self._sweep
            self._reported_at = time.perf_counter()
            figures = out.depth, out.distinct_states, out.generated_states, out.seconds
            now = Progress(*figures, out.memory, 0, "", cover=True, boxes=True)
            self.options.progress(replace(now, rank=self._sweep.boxes.rank))


def _choices_of_joined(program: Program) -> Iterator[tuple[str, ...]]:
    """The actions whose exits lead to one box each: first all, which gives the fewest boxes."""
    names = [each.action.name for each in program.exit_actions.values()]
    names = [name for name in names if name not in program.plan.splitting]
    for count in reversed(range(len(names) + 1)):
        yield from itertools.combinations(names, count)
