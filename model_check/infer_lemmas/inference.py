"""Finds the lemmas of a proof: candidates first, then stage by stage. The prover confirms."""

import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace

from ionian.model_check.cross_check import CrossCheck
from ionian.model_check.infer_lemmas.candidates.filtering import Filtered, filter_candidates
from ionian.model_check.infer_lemmas.confirming import confirm
from ionian.model_check.infer_lemmas.lemmas import Draft
from ionian.model_check.infer_lemmas.plans import general_plan, quorum_plans
from ionian.model_check.infer_lemmas.refuting import refute
from ionian.model_check.infer_lemmas.scopes.induction import goals_of
from ionian.model_check.infer_lemmas.scopes.sizes import first_scopes
from ionian.model_check.infer_lemmas.search.shapes import LEVELS, QUORUM_LEVELS
from ionian.model_check.infer_lemmas.stages import GiveUpError, Job, Stage
from ionian.model_check.infer_lemmas.unfinished import Unfinished, best_of, first_of
from ionian.model_check.prove.counterexamples.failing_sizes import smallest_violation
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.preparation.untranslatable import refuse_untranslatable
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.result import Proof
from ionian.model_check.prove.solving.prover import Discharge, Limits
from ionian.model_check.shared.verdicts.verdict import BaseResult
from ionian.model_check.shared.words.caveats import Caveat
from ionian.platforms.deadline import TimeIsUpError, check_deadline, deadline
from ionian.platforms.engine_lock import exclusive
from ionian.spec.language import Protocol

MAX_SECONDS = 360.0
_FOR_SEARCH = 5 / 6
"""The search for lemmas gets this share of the time. The rest is for the last proof."""
_LEAST_FOR_A_PART = 2.0
"""A search that gives up gets at least this many seconds, to prove what it has found."""
_TIME_IS_UP = "the time is up; allow more with --max-time"
_REJECTED = "the prover cannot repeat the proof with only the needed candidates"
_TOO_LARGE = "a set has too many possible members; offer lemmas with --candidates FILE"
_LEVEL_OF_DOUBT = 2
"""If this level has no proof, CPython looks for a violation before the slow levels begin."""


@dataclass(frozen=True)
class Inference(BaseResult):
    """The result of a search for lemmas.

    Attributes:
        draft: The lemmas. If the search gave up: those that are proved nevertheless.
        proof: The prover's result for the spec with these lemmas, if it has no open obligation.
        open: Without such a proof, the properties and mappings that are not proved.
        stopped: Without such a proof, why the search gave up.
        cross_check: CPython's search for a violation, if it found one.
        states: The reachable states in which clauses were tested.
        attempt: Without a proof, the best lemmas. Those not in `draft` have the topic "unproved".
        obligation: One that stays open with the lemmas of `attempt`.
    """

    draft: Draft
    proof: Proof | None = None
    open: tuple[str, ...] = ()
    stopped: str = ""
    cross_check: CrossCheck | None = None
    tested: int = 0
    states: int = 0
    scopes: int = 0
    seconds: float = 0.0
    attempt: Draft | None = None
    obligation: Discharge | None = None

    @property
    def verdict(self) -> str:
        """`proved`, `not_proved`, `violated` or `inconclusive`, as for a `Proof`."""
        if self.cross_check is not None:
            return "violated"
        return "not_proved" if self.proof is None else self.proof.verdict

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        """The caveats of the proof. A search that found no proof claims nothing."""
        return () if self.proof is None else self.proof.caveats


@exclusive
def infer(
    protocol: type[Protocol],
    candidates: type[Protocol] | None = None,
    *,
    limits: Limits = Limits(),
    max_seconds: float = MAX_SECONDS,
    progress: Callable[[str], None] = lambda _: None,
) -> Inference:
    """Search for lemmas with which the prover proves a spec.

    The further invariants and lemmas of `candidates`, a subclass, are tried first, together with
    simple templates. For a spec with very large sets, that is all. Within `max_seconds` and two
    more, or at Ctrl-C, the search ends with what it can prove so far. Raises SpecError for a spec
    that the prover cannot translate, or an expression without a value.
    """
    began = time.perf_counter()
    part = provable_part(lambda: protocol)
    check_provable(part)
    refuse_untranslatable(part)  # before the search, which may take minutes
    search = _Search(Job(protocol, limits, began + _FOR_SEARCH * max_seconds, progress))
    found = _in_time(search, candidates, began + max_seconds)
    tested = [each.tested for stage in search.stages for each in stage.searches]
    states = [scope.states for stage in search.stages for scope in stage.scopes]
    if search.sifting is not None:
        tested.append(search.sifting.offered)
        states.append(search.sifting.states)
    return replace(
        found,
        tested=sum(tested),
        states=sum(states),
        scopes=len(states),
        seconds=time.perf_counter() - began,
    )


def _in_time(search: _Search, candidates: type[Protocol] | None, end: float) -> Inference:
    """The result of the search, or what can be proved until `end` after it has given up."""
    try:
        with deadline(end - time.perf_counter()):
            return search.run(candidates)
    except GiveUpError as error:
        reason = str(error)
    except TimeIsUpError:
        reason = _TIME_IS_UP
    except KeyboardInterrupt:
        reason = "interrupted"
    try:
        with deadline(max(end - time.perf_counter(), _LEAST_FOR_A_PART)):
            return search.partial(reason)
    except TimeIsUpError:
        return search.result("; ".join(dict.fromkeys([reason, _TIME_IS_UP])))


class _Search:
    """One search, with what it has found so far."""

    def __init__(self, job: Job) -> None:
        self.job = job
        self.part = provable_part(lambda: job.spec)
        self.sifting: Filtered | None = None
        self.stages: list[Stage] = []
        self._unfinished: Unfinished | None = None
        self._goals = tuple(name for name in goals_of(self.part.ir) if name != DEFINED)

    def run(self, candidates: type[Protocol] | None) -> Inference:
        """The proof, or a violation. Raises GiveUpError if there is neither."""
        is_small = bool(first_scopes(self.part))
        if (candidates is not None or not is_small) and (found := self._try_candidates(candidates)):
            return found
        rejected = _REJECTED if self.sifting is not None and not self.sifting.open else ""
        if not is_small:
            raise GiveUpError(rejected or _TOO_LARGE)
        for stage, level in self._levels(candidates):
            if attempt := stage.prove(level):
                return Inference(attempt.draft, attempt.proof)
            is_in_doubt = level == _LEVEL_OF_DOUBT and not stage.plan.is_for_quorums
            if is_in_doubt and (violation := self._violation()):
                return Inference(Draft(self.job.spec), cross_check=violation)
        if any(stage.fitting for stage in self.stages):
            raise GiveUpError("the lemmas fit the small scopes, but are not proved")
        raise GiveUpError(rejected or "no clause within the search space completes the proof")

    def partial(self, reason: str) -> Inference:
        """A violation if CPython finds one. Else the best lemmas, as far as they can be proved."""
        self.job.show("proving what was found")
        # The time may be up at any moment, and the lemmas are worth more than their proof.
        self._unfinished = first_of(self.stages)
        if violation := self._violation():
            return Inference(Draft(self.job.spec), cross_check=violation)
        if self._unfinished is not None:
            self._unfinished = best_of(self.stages) or self._unfinished
            self._unfinished = self._unfinished.confirmed(self.job.limits)
        return self.result(reason)

    def result(self, reason: str) -> Inference:
        """The result without a proof: the best lemmas, or the candidates if they prove more."""
        best = self._unfinished or Unfinished(Draft(self.job.spec), None)
        still_open = tuple(name for name in self._goals if name not in best.proved) or (DEFINED,)
        sifted = () if self.sifting is None else self.sifting.open
        if self.sifting and sifted and (len(sifted) < len(still_open) or not best.draft.lemmas):
            return Inference(self.sifting.draft, open=sifted, stopped=reason)
        return Inference(
            best.proved_part,
            open=still_open,
            stopped=reason,
            attempt=best.marked,
            obligation=best.obligation,
        )

    def _levels(self, candidates: type[Protocol] | None) -> Iterator[tuple[Stage, int]]:
        """The stages with their levels, in the order in which they are tried."""
        for plan in quorum_plans(self.job.spec, candidates):
            self.stages.append(Stage(self.job, plan))
            for level in QUORUM_LEVELS:
                yield self.stages[-1], level
        self.stages.append(Stage(self.job, general_plan(self.part, candidates)))
        for level in LEVELS:
            yield self.stages[-1], level

    def _try_candidates(self, guesses: type[Protocol] | None) -> Inference | None:
        """The proof, if guesses and templates suffice."""
        self.job.show("trying the candidates")
        self.sifting = filter_candidates(self.job.spec, guesses, self.job.limits)
        if self.sifting.open:
            return None
        self.job.show("proving the lemmas for any size")
        draft, proof = confirm(self.sifting.draft, self.job.limits, self.job.tick)
        check_deadline()
        return None if proof.open else Inference(draft, proof)

    def _violation(self) -> CrossCheck | None:
        scopes = (scope for stage in self.stages for scope in stage.scopes)
        violated = [scope.instance.protocol for scope in scopes if scope.is_violated]
        own = [p.name for p in self.part.ir.safety_properties if not p.topic]
        limits = self.job.limits
        found = refute(self.part, violated, limits.seed)
        with suppress(TimeIsUpError):
            known = found.refutation if found else None
            if own and (run := smallest_violation(self.part, own, known, limits.timeout / 8)):
                return CrossCheck(seed=limits.seed, refutation=run)
        return found
