"""Proves or refutes one obligation.

`_Prover` makes one *attempt*: it runs the obligation on each path. If a claim may fail, it asks Z3
for inputs, and replays them to get a counterexample. It also replays a sample of the passing paths,
which tests the engine against CPython, and shows that the assumptions can hold at all.

Which inputs the sample gets depends on the cached hints, and on what a worker has proved before.
Their replay may run into a line without a model, and fail beyond it by chance. So such a failure
refutes only if the attempt meets no such line. Otherwise the same code could get two verdicts.

An attempt first uses the hints, and is repeated without them if that leaves a doubt. `retries.py`
decides which further attempts to make.

Without joins, a large call has thousands of paths. So with `Settings.stops_early`, a doubt that
needs an edit is only repeated on the inputs of its own path. If it recurs there, neither joins nor
hints have caused it, and the obligation is given up.
"""

import math
import pathlib
import random
import re
import time
import traceback
from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import islice

import z3

from ionian.language.errors import short_path
from ionian.model_check.prove_code.code.allowed_classes import is_python
from ionian.model_check.prove_code.code.assignments import place_of_field
from ionian.model_check.prove_code.code.blocks import Block
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.paths.decisions import paths_without_joins
from ionian.model_check.prove_code.paths.fingerprints import fingerprint_of_words
from ionian.model_check.prove_code.paths.hints import Hints
from ionian.model_check.prove_code.paths.inputs import SMALL, Solution, solve
from ionian.model_check.prove_code.paths.path import Path
from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.paths.solver import Solver
from ionian.model_check.prove_code.proving.first_doubts import FirstDoubt, Listener
from ionian.model_check.prove_code.proving.obligations import (
    ASSERTIONS_HOLD,
    Obligation,
    ProofTarget,
    Settings,
    clauses_that_read,
)
from ionian.model_check.prove_code.proving.replays import (
    Replayed,
    difference,
    explained,
    plain_form,
    replay,
    without_logging,
)
from ionian.model_check.prove_code.proving.results import Doubt, Lines, Outcome
from ionian.model_check.prove_code.proving.retries import (
    MATCH_THE_VIEW,
    STRENGTHEN_THE_INVARIANT,
    for_any_size,
    for_one_size,
    says_enough,
)
from ionian.model_check.prove_code.proving.unreachable import clause_for, guessed_field_in
from ionian.model_check.prove_code.shapes import Misfit, UnknownField
from ionian.model_check.prove_code.shapes.kinds import ChangingField
from ionian.model_check.prove_code.shapes.possible import may_expect_another_class
from ionian.model_check.prove_code.values.run import running
from ionian.model_check.prove_code.values.signals import (
    Declared,
    Guess,
    NeedsASize,
    PathEnd,
    Rebuilt,
    Unanswered,
    Undecided,
    Violation,
)
from ionian.model_check.prove_code.values.terms import any_of, not_
from ionian.model_check.prove_code.views.confinement import FOR_EVERY_STATE
from ionian.model_check.shared.words.wording import listed

MAX_PATHS = 100_000
"""The limit on the paths of one obligation."""
_MAX_DOUBTS = 12
"""After this many undecided paths, the search for a counterexample ends."""
_SEEK_SMALLER = 60
"""After a counterexample with large numbers, this many more paths may give a small one."""
_FEW_PATHS = 100
"""An attempt is cheap to repeat if it has at most this many paths without its joins."""
_SHORT = 3
_ENGINE = str(pathlib.Path(__file__).parents[1])
EDIT_THE_PROOF = "fix this line of the proof; or keep the name and the parameters that it uses"
_A_BUG = "report this as a bug of model_check/prove_code"


def prove(
    program: Program,
    target: ProofTarget,
    obligation: Obligation,
    settings: Settings,
    reached: Collection[Block] = (),
    hints: Hints | None = None,
    *,
    listener: Listener = lambda _: None,
) -> Outcome:
    """Prove or refute an obligation. Only a cluster of a fixed size gives a counterexample."""
    attempts: list[Outcome] = []
    hints = hints or Hints()
    hints.used.clear()

    def attempt(which: Obligation, joins: bool, known: Collection[Block]) -> Outcome:
        subject = replace(target, joins=joins)
        attempts.append(
            _attempt(program, subject, which, settings, known, hints, listener=listener)
        )
        return attempts[-1]

    if obligation.instances:
        outcome = for_any_size(attempt, target, obligation, reached, settings)
    else:
        outcome = for_one_size(attempt, target, obligation, reached)
    outcome.hints = frozenset(hints.used)
    _keep_what_cpython_saw(outcome, attempts)
    failed = outcome.failed_claim
    if failed and not (outcome.doubts or outcome.counterexample):
        reason = f"a claim holds on all paths but fails in CPython: {failed.sentence}"
        outcome.doubts.append(Doubt(reason, _A_BUG, is_open_claim=True))
    if outcome.doubts and not any(doubt.is_open_claim for doubt in outcome.doubts):
        # An attempt that has ended at a limit has not settled what an earlier one left open.
        outcome.doubts += [d for each in attempts for d in each.doubts if d.is_open_claim][:1]
    return outcome


def _keep_what_cpython_saw(outcome: Outcome, attempts: list[Outcome]) -> None:
    """Keep each attempt's failure in CPython, even if the final attempt has passed.

    A later attempt replaces the doubts of an earlier one, but it replays other paths.
    """
    outcome.failed_claim = next((each.failed_claim for each in attempts if each.failed_claim), None)
    if outcome.is_proved:
        doubts = [doubt for each in attempts for doubt in each.doubts]
        outcome.doubts += [d for d in doubts if d.is_open_claim and d.advice == _A_BUG][:1]


def _attempt(
    program: Program,
    target: ProofTarget,
    obligation: Obligation,
    settings: Settings,
    reached: Collection[Block] = (),
    hints: Hints | None = None,
    *,
    listener: Listener = lambda _: None,
) -> Outcome:
    """Follow all paths of an obligation.

    A false hint must not leave an obligation open, so a doubt has to recur without it.
    """
    began = time.process_time()
    new_search = partial(
        Search,
        settings.timeout,
        target.advice,
        joins=target.joins,
        reached_elsewhere=reached,
        hints=hints or Hints(),
        obligation=fingerprint_of_words(str(obligation), str(obligation.nodes)),
    )
    new_prover = partial(_Prover, program, target, obligation, settings)
    search = new_search()
    first = new_prover(search)
    outcome = first.prove()
    if outcome.doubts and outcome.counterexample is None:
        doubt = outcome.doubts[0]
        if not doubt.changing_field:  # for that, the proof starts again by itself
            text = ": ".join(filter(None, [doubt.place, doubt.reason]))
            listener(FirstDoubt(obligation.name, text))
        # A new field may fail on the first path. With membership changes, thousands may follow.
        hides_paths = target.has_changes and bool(doubt.to_write)
        is_slow = target.joins and (first.unjoined_paths > _FEW_PATHS or hides_paths)
        if settings.stops_early and is_slow and says_enough(doubt, target, obligation):
            plain = new_prover(new_search(joins=False, may_be_steered=False))
            outcome.is_given_up = plain.meets(doubt, first.latest, first.failure)
            _keep_what_cpython_saw(outcome, [outcome, plain.outcome])
    is_settled = outcome.is_proved or outcome.counterexample or outcome.is_given_up
    if search.was_steered and not is_settled:
        steered = outcome
        outcome = new_prover(new_search(may_be_steered=False)).prove()
        _keep_what_cpython_saw(outcome, [outcome, steered])
    outcome.seconds = time.process_time() - began
    return outcome


class _Prover:
    """Runs one obligation on each of its paths, and decides what each failure means.

    A failed claim is a counterexample only if CPython repeats it, in a state that the code can have
    and that rests on no guess. Anything else becomes a doubt. No failure is dropped, unless Z3
    shows that its path is impossible.
    """

    def __init__(
        self,
        program: Program,
        target: ProofTarget,
        obligation: Obligation,
        settings: Settings,
        search: Search,
    ) -> None:
        self._program = program
        self._target = target
        self._obligation = obligation
        self._search = search
        self._random = random.Random(f"{settings.seed} {obligation}")
        self._doubts = 0
        self._cross_checks = 0
        self._last_sampled = 0
        self._last_path = math.inf
        self._sampled_failure: Replayed | None = None
        self.failure = True
        """The condition under which a claim has last failed for want of a line in the view."""
        self.outcome = Outcome(obligation.name, obligation.node)
        self.unjoined_paths = 0
        self.latest: Path
        """The path that has run last. With joins, the first doubt ends the search there."""

    def meets(self, doubt: Doubt, within: Path, failure: bool = True) -> bool:
        """Whether a few paths for the inputs of another have its doubt. This proves nothing."""
        self.outcome.replays = 1  # so it needs no cross-check
        with (
            suppress(Undecided, SystemExit, MemoryError, z3.Z3Exception),
            self._program.rewritten(),
        ):
            body = self._prepared()
            for path in islice(self._search.paths(), _FEW_PATHS):
                path.facts.update(within.facts)
                path.for_report.bounds.update(within.for_report.bounds)
                with running(path):
                    path.define(failure)  # most inputs of a joined path satisfy the claim
                    self._follow(path, body)
                if self.outcome.doubts:
                    break
        return doubt in self.outcome.doubts

    def prove(self) -> Outcome:
        """Explore all paths. Whatever prevents that becomes a doubt."""
        self._program.executed = self.outcome.executed
        try:
            with self._program.rewritten():
                self._search_all()
                self._take_sampled_failure()
        except Undecided as error:
            self.doubt(error)
        except SystemExit as error:  # its status, which may be 0, would be that of the proof
            advice = "raise one of the package's errors instead"
            self.doubt(Unanswered("the code ends the process", advice, self._place_of(error)))
        except (MemoryError, z3.Z3Exception) as error:
            advice = "start again with more memory"
            self.doubt(Unanswered(f"the solver has failed: {error}", advice))
        return self.outcome

    def _search_all(self) -> None:
        outcome = self.outcome
        body = self._prepared()
        for path in self._search.paths():
            with running(path):
                self._follow(path, body)
            self.latest = path
            self.unjoined_paths += paths_without_joins(path.script.steps)
            outcome.paths += 1
            if outcome.paths >= self._last_path or self._doubts >= _MAX_DOUBTS:
                return
            if self._doubts and (self._search.joins or self._obligation.instances):
                return
            if outcome.paths >= MAX_PATHS:
                raise Unanswered(f"a call has more than {MAX_PATHS:,} paths", "use fewer --nodes")
        outcome.executed |= self._search.dependencies
        outcome.lemmas = self._search.lemmas
        outcome.reached = {Block(*block) for block in self._search.reached}
        outcome.tested = {Block(*block) for block in self._search.tested}
        outcome.skipped = {Block(*block) for block in self._search.skipped}
        if not (outcome.replays or outcome.doubts or outcome.failed_claim):
            reason = "no state was found that satisfies the assumptions in CPython"
            raise Unanswered(reason, "look for clauses of the invariant that contradict each other")

    def _take_sampled_failure(self) -> None:
        """After all paths: if none has a counterexample or lacks a model, the sample's counts."""
        failed = self._sampled_failure
        doubts = self.outcome.doubts
        if failed is None or failed.broken is None or self.outcome.counterexample is not None:
            return
        if doubts and self._search.joins:
            return  # the first doubt has ended the search, and another attempt follows
        if all(doubt.is_open_claim for doubt in doubts):
            self._explain(failed)
            return
        reason = f"a sampled call breaks this claim in CPython: {failed.broken.sentence}"
        doubt = Doubt(reason, STRENGTHEN_THE_INVARIANT, failed.broken.place, is_open_claim=True)
        self._add(replace(doubt, example=failed.example))

    def _explain(self, failed: Replayed) -> None:
        with self._program.plain(), without_logging():
            again = partial(replay, self._obligation, owns=self._program.owns)
            self.outcome.counterexample = explained(again, failed, self._target.rules)

    def _prepared(self) -> Callable[[], None]:
        try:
            with running(None):
                return self._obligation.prepare()
        except Exception as error:
            reason = f"a new node raises {type(error).__name__}: {error}"
            raise Undecided(reason, "fix its constructor").with_traceback(
                error.__traceback__
            ) from None

    def _follow(self, path: Path, body: Callable[[], None]) -> None:
        """Run one path, and record a failure, a doubt, or the blocks that it reaches."""
        try:
            is_whole = self._run(body)
            path.settle()
        except Violation as violation:
            if path.is_possible(not_(violation.goal)):
                self._refute(path, violation)
        except Undecided as error:
            if path.is_possible():
                self.doubt(error, self._example_of(path, error), path.for_report.entry)
                self._note_open_claim(path)
        else:
            self._note_blocks(path)
            if self._is_in_the_sample(path, is_whole) and _may_replay(path):
                self._last_sampled = self.outcome.paths
                self._cross_check(path, is_whole)

    def _note_open_claim(self, path: Path) -> None:
        """For a path that has ended at a limit of the engine: check its claims so far.

        A limit must not hide a claim that the path has made before it.
        """
        try:
            path.settle()
        except Violation as violation:
            if path.is_possible(not_(violation.goal)):
                self._add(self._why_open(path, violation, ""))

    def _example_of(self, path: Path, error: Undecided) -> Lines:
        """How a value gets outside its shape, or how a function of the view fails."""
        is_about_a_value = type(error) is Misfit or error.advice is FOR_EVERY_STATE
        if not is_about_a_value or self._obligation.instances or self.outcome.doubts:
            return ()
        with suppress(Unanswered):
            if solution := solve(path, path.for_replay.condition, simplest=True):
                with self._program.plain(), without_logging():
                    replayed = replay(self._obligation, solution.inputs(), owns=self._program.owns)
                self._note_failure(replayed)
                return replayed.example if replayed.is_undecided else ()
        return ()

    def _is_in_the_sample(self, path: Path, is_whole: bool) -> bool:
        """Whether to cross-check a passing path against CPython.

        A replay costs as much as fifty paths. So they get rarer, once one has succeeded.
        """
        outcome = self.outcome
        if self._sampled_failure is not None:
            return False
        if not outcome.replays:
            return True
        if not is_whole or not path.for_replay.is_exact:
            return False
        if not outcome.compared and outcome.paths > 3 * self._last_sampled:
            return True
        return self._random.random() * outcome.paths < 1 / 2

    def _run(self, body: Callable[[], None]) -> bool:
        """Returns whether the path went to the end of the obligation."""
        try:
            body()
        except PathEnd:
            return False
        except RecursionError as error:
            doubt = Undecided("the code recurses too deeply", "write it as a loop")
            raise doubt.with_traceback(error.__traceback__) from None
        except MemoryError, z3.Z3Exception:
            raise
        except Exception as error:  # `call` catches those of the code
            raise unfit(error) from None
        return True

    def _note_blocks(self, path: Path) -> None:
        """Count a block on this path as reached only if Z3 finds inputs that get there.

        One query asks for any block that is new. Its solution mostly reaches several.
        """
        reached = self._search.reached
        while True:
            new = [(block, when) for block, when in path.marks if block not in reached]
            conditions = list({id(when): when for _, when in new if when is not False}.values())
            solver = self._solver_with_a_solution(path, any_of(*conditions))
            hold = {id(when) for when in solver.true_among(conditions)} if solver else set()
            if not hold:
                return
            reached.update(block for block, when in new if id(when) in hold)

    def _solver_with_a_solution(self, path: Path, formula: bool) -> Solver | None:
        """A solver that has found inputs for this path and a formula, or None.

        Most blocks need only short logs, and Z3 finds those much sooner.
        """
        search = self._search
        if formula is False:
            return None
        if path.definitions and path.is_possible_up_to(_SHORT, formula):
            return search.small
        if not path.is_possible(formula, roughly=True):
            return None
        return search.thorough if not path.definitions or path.is_possible(formula) else None

    def _replay(
        self, solution: Solution, may_refute: bool = True, *, is_sampled: bool = False
    ) -> Replayed:
        """Run the original code on a solution, and record a counterexample if it gives one."""
        with self._program.plain(), without_logging():
            replayed = replay(self._obligation, solution.inputs(), owns=self._program.owns)
            faults = self._faults_of_the_state(replayed)
        self._note_failure(replayed)
        may_refute = may_refute and replayed.broken is not ASSERTIONS_HOLD
        may_refute = (may_refute or replayed.run.starts_anew) and not self._obligation.instances
        for doubt in faults:
            self._add(doubt)
        if faults or replayed.broken is None or not may_refute:
            return replayed
        if is_sampled:
            self._sampled_failure = replayed
        else:
            self._explain(replayed)
            self._last_path = 0 if solution.is_small else self.outcome.paths + _SEEK_SMALLER
        return replayed

    def _note_failure(self, found: Replayed) -> None:
        outcome = self.outcome
        outcome.failed_claim = outcome.failed_claim or found.broken or found.run.mismatch

    def _faults_of_the_state(self, found: Replayed) -> list[Doubt]:
        """Why a failed replay may only show that the proof has built its state wrongly."""
        if wrong := found.impossible:
            place = place_of_field(wrong.cls, wrong.field)
            return [Doubt(wrong.reason, self._target.advice, place, is_open_claim=True)]
        if found.broken is not None and found.run.guesses:
            return [self._about_a_guess(guess) for guess in found.run.guesses]
        if found.error and not found.run.starts_anew and may_expect_another_class(found.error):
            reason = f"perhaps the code expects another class than the proof built: {found.error}"
            advice = "fix this line, or annotate the field with the class that it holds"
            return [Doubt(reason, advice, self._place_of(found.error), is_open_claim=True)]
        return []

    def _about_a_guess(self, guess: Guess) -> Doubt:
        reason = f"a claim fails, but the proof has only guessed that `{guess.meant}` is "
        clauses = guess.to_edit or listed(clauses_that_read(guess.meant))
        clauses = clauses or f"the clauses of {self._target.invariant} that depend on it"
        advice = f"if it is, call it `{guess.meant}`; if it means something else, edit {clauses}"
        advice = guess.advice or advice
        place = place_of_field(guess.cls, guess.field)
        return Doubt(reason + guess.taken, advice, place, is_open_claim=True)

    def _refute(self, path: Path, violation: Violation) -> None:
        """Turn a claim that may fail into a counterexample, or else into a doubt."""
        is_fixed = not self._obligation.instances
        solution = solve(path, not_(violation.goal), simplest=True) if is_fixed else None
        field = guessed_field_in(path, violation.goal)
        needs_a_line = field or isinstance(violation.claim, Declared)
        self.failure = not_(violation.goal) if needs_a_line else True
        example: Lines = ()
        if solution is not None and (solution.is_small or self.outcome.counterexample is None):
            replayed = self._replay(solution, may_refute=not field)
            if self._faults_of_the_state(replayed):
                return
            if isinstance(violation.claim, Rebuilt) and replayed.run.mismatch:
                violation = Violation(replayed.run.mismatch)
                example = replayed.example
        if self.outcome.counterexample is None:
            doubt = self._why_open(path, violation, field)
            line = self._program.place_of_field(field) or path.for_report.entry
            self._add(replace(doubt, example=example, code_line=line))

    def _why_open(self, path: Path, violation: Violation, field: str) -> Doubt:
        claim = violation.claim
        cause = violation.__cause__
        file = self._target.invariant
        place = claim.place if cause is None else self._place_of(cause)
        if isinstance(claim, Rebuilt):
            return Doubt(claim.sentence, MATCH_THE_VIEW, claim.place, is_open_claim=True)
        if isinstance(claim, Declared):
            doubt = Doubt(claim.sentence, claim.advice, path.for_report.entry, is_open_claim=True)
            return replace(doubt, lacks_a_declaration=True)
        if claim is ASSERTIONS_HOLD:
            clause = clause_for(path)
            says = f"returns `{clause}`" if clause else "says why"
            advice = f"if it always holds, add a clause to {file} that {says}"
            return Doubt(
                "the invariant does not imply this `assert`", advice, place, is_open_claim=True
            )
        if field:
            is_read = clauses_that_read(field.rpartition(".")[2])
            lack = f"{field} has no declared shape" if is_read else f"no clause reads {field}"
            reason = f"{lack}, but this claim depends on it: {claim.sentence}"
            to_write = self._target.view_drafts.get(field, "")
            return Doubt(reason, self._target.advice, place, is_open_claim=True, to_write=to_write)
        reason = f"not proved, and no counterexample replays: {claim.sentence}"
        if cause is not None:
            reason = f"the {type(cause).__name__} of this line does not replay in CPython"
        own = [each for each in path.for_report.callers if self._program.owns(each.file)]
        if own and cause is None:
            advice = path.for_report.rewrite
            place = f"{short_path(own[0].file)}:{own[0].line}"
            return Doubt(reason, advice, place, is_open_claim=True)
        place = place or path.for_report.entry
        return Doubt(reason, STRENGTHEN_THE_INVARIANT, place, is_open_claim=True)

    def _cross_check(self, path: Path, is_whole: bool) -> None:
        """Replay a passing path, and compare CPython's results with those of the models."""
        self._cross_checks += 1
        name = fingerprint_of_words(self._search.obligation, str(self._cross_checks))
        solution = solve(path, path.for_replay.condition, cross_check=name)
        if solution is None or (self.outcome.replays and not solution.is_small):
            return
        replayed = self._replay(solution, may_refute=not path.for_report.guessed, is_sampled=True)
        if not replayed.has_passed:
            return
        self.outcome.replays += 1
        self._search.has_a_real_path = True
        has_left_the_path = path.for_replay.skips_a_check and replayed.run.was_refused
        if is_whole and solution.is_exact and not has_left_the_path:
            expected = plain_form(tuple(path.for_replay.observed), solution.value)
            if differs := difference(expected, plain_form(replayed.run.observed), "result"):
                reason = f"a model differs from CPython: {differs}"
                self._add(Doubt(reason, _A_BUG, is_open_claim=True))
            self.outcome.compared += 1

    def doubt(self, error: Undecided, example: Lines = (), entry: str = "") -> None:
        """Record why the obligation stays open.

        `entry` is the call that has run last, for a problem that only shows after it.
        """
        if isinstance(error, UnknownField):
            self._doubts = _MAX_DOUBTS  # every path would say the same
        if isinstance(error, Misfit):
            place = place_of_field(error.cls, error.field)
        else:
            place = error.place or self._place_of(error) or entry
        is_open = isinstance(error, Unanswered)
        needs_a_size = isinstance(error, NeedsASize)
        doubt = Doubt(error.reason, error.advice, place, is_open, needs_a_size, error.to_write)
        if isinstance(error, ChangingField):
            doubt = replace(doubt, changing_field=error.label)
        self._add(replace(doubt, example=example, code_line=error.code_line or entry))

    def _add(self, doubt: Doubt) -> None:
        self._doubts += 1
        if doubt not in self.outcome.doubts:
            self.outcome.doubts.append(doubt)

    def _place_of(self, error: BaseException) -> str:
        """The innermost line of the code under proof."""
        frames = traceback.extract_tb(error.__traceback__)
        own = [frame for frame in frames if self._program.owns(frame.filename)]
        return f"{short_path(own[-1].filename)}:{own[-1].lineno}" if own else ""


def _may_replay(path: Path) -> bool:
    """Whether a path has inputs for a replay. With definitions, only short logs count."""
    if not path.search.quick.is_possible(path.facts, path.for_replay.condition):
        return False
    return (
        path.is_possible_up_to(SMALL, path.for_replay.condition)
        if path.definitions
        else path.is_possible()
    )


def unfit(error: Exception) -> Undecided:
    """Describe an error in the source of a proof, such as the old name of a field."""
    place = ""
    for frame, line in traceback.walk_tb(error.__traceback__):
        file = frame.f_code.co_filename
        module = frame.f_globals.get("__name__")
        if not file.startswith((_ENGINE, "<")) and not is_python(module):
            place = f"{short_path(file)}:{line}"
    text = re.sub(r" \(/.*\)$", "", str(error))  # an ImportError ends with the module's path
    return Undecided(f"the proof raises {type(error).__name__}: {text}", EDIT_THE_PROOF, place)
