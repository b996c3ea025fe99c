"""One stage of the search: its predicates and scopes, and the way from a level to a proof."""

import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from ionian.model_check.infer_lemmas.confirming import in_another_order, proof_of
from ionian.model_check.infer_lemmas.language.clauses import Clause, Literal
from ionian.model_check.infer_lemmas.language.history import History
from ionian.model_check.infer_lemmas.language.predicates import Kind, Predicate
from ionian.model_check.infer_lemmas.lemmas import Draft, draft_of
from ionian.model_check.infer_lemmas.scopes.induction import Goal
from ionian.model_check.infer_lemmas.scopes.small_scope import SmallScope
from ionian.model_check.infer_lemmas.search.partial_proof import Argument
from ionian.model_check.infer_lemmas.search.shapes import QUORUM_SHAPES, SHAPES
from ionian.model_check.infer_lemmas.search.simplifying import simplified, without_needless
from ionian.model_check.infer_lemmas.search.strengthening import Strengthening
from ionian.model_check.prove.counterexamples.cti_records import first_state
from ionian.model_check.prove.result import Proof
from ionian.model_check.prove.solving.prover import Limits
from ionian.platforms.deadline import TimeIsUpError
from ionian.spec.language import Protocol

_OTHER_LEMMAS = 2
"""How often the stage for quorums replaces a lemma on which the prover is undecided."""
_MAX_TICKS, _MAX_FRUITLESS = 400_000, 160_000
"""The stage for quorums ends after this much work on clauses, in all or without a new candidate.

That leaves time for the general one. They are counts, so that the result does not depend on the
machine. Paxos takes a twentieth of each, and a register with reads and writes over half.
"""


class GiveUpError(Exception):
    """The search ends without a proof, for the given reason."""


class _ExhaustedError(Exception):
    """A stage has used up its work."""


@dataclass(frozen=True)
class Job:
    """What all stages share: the user's spec, the limits, and the line that shows progress."""

    spec: type[Protocol]
    limits: Limits
    deadline: float
    show: Callable[[str], None]

    def is_late(self) -> bool:
        """Whether the time for searching is over."""
        return time.perf_counter() > self.deadline

    def tick(self) -> None:
        """Raise TimeIsUpError if it is."""
        if self.is_late():
            raise TimeIsUpError


@dataclass(frozen=True, eq=False)
class Attempt:
    """Lemmas that are inductive in the small scopes, and what the prover says about them."""

    argument: Argument
    draft: Draft
    proof: Proof


@dataclass(frozen=True, kw_only=True)
class Plan:
    """Where a stage searches. `larger` has the scopes for lemmas that the prover rejects."""

    predicates: Sequence[Predicate]
    first: Sequence[Protocol]
    larger: Sequence[Protocol]
    is_for_quorums: bool = False
    histories: Sequence[History] = ()
    required: Sequence[Predicate] = ()
    """Lemmas that the prover needs, although no small scope does."""


class Stage:
    """The search with one plan, level by level."""

    def __init__(self, job: Job, plan: Plan) -> None:
        self.job, self.plan = job, plan
        self.scopes: list[SmallScope] = []
        self.searches: list[Strengthening] = []
        self.attempts: list[Attempt] = []
        self._larger = plan.larger
        self._ticks = self._fruitless = 0

    def prove(self, level: int) -> Attempt | None:
        """Lemmas of a level without an open obligation. Raises GiveUpError for a violation."""
        if not self.scopes:
            self._sample(self.plan.first)
        earlier = len(self.attempts)
        with suppress(_ExhaustedError):
            if not self._is_exhausted and (attempt := self._prove(self._search(level))):
                return attempt
        return self._in_another_order(self.attempts[earlier:])

    @property
    def _is_exhausted(self) -> bool:
        is_spent = self._ticks > _MAX_TICKS or self._fruitless > _MAX_FRUITLESS
        return self.plan.is_for_quorums and is_spent

    def _prove(self, search: Strengthening) -> Attempt | None:
        retries = _OTHER_LEMMAS if self.plan.is_for_quorums else 0
        while search.run():
            attempt = self._attempt(search)
            if not attempt.proof.open:
                return attempt
            if self._larger:
                # The solver is mostly undecided because the claim is false.
                search.widen(self._sample(self._larger))
                self._larger = ()
            elif retries and (suspect := _suspect(attempt)):
                retries -= 1
                search.avoid(suspect)
            else:
                break
        return None

    @property
    def fitting(self) -> list[Attempt]:
        """The attempts that no larger scope has refuted."""
        return [each for each in self.attempts if each.argument.scopes == self.scopes]

    def _search(self, level: int) -> Strengthening:
        job, plan, shown = self.job, self.plan, -1
        what = "lemmas about quorums" if plan.is_for_quorums else "lemmas"

        def tick() -> None:
            nonlocal shown
            job.tick()
            self._ticks += 1
            self._fruitless += 1
            if self._is_exhausted:
                raise _ExhaustedError
            if shown != len(search.argument.candidates):
                shown, self._fruitless = len(search.argument.candidates), 0
                job.show(f"looking for {what}, level {level}: {shown} candidates")

        shapes, seed = QUORUM_SHAPES if plan.is_for_quorums else SHAPES, job.limits.seed
        search = Strengthening(list(self.scopes), plan.predicates, level, seed, tick, shapes)
        search.require([Clause((Literal(each, ()),)) for each in plan.required])
        self.searches.append(search)
        return search

    def _attempt(self, search: Strengthening) -> Attempt:
        """Shorten the search's argument, and hand it to the prover."""
        self.job.show("removing needless lemmas")
        shorten = without_needless if self.plan.is_for_quorums else simplified
        search.argument = shorten(search.argument, self.job.is_late)
        clauses = search.argument.lemmas()
        for earlier in self.attempts:
            if set(earlier.argument.lemmas()) == set(clauses):
                earlier.argument.scopes = search.argument.scopes
                return earlier
        supports = {clause: search.argument.least_support(clause) for clause in clauses}
        draft = draft_of(self.job.spec, clauses, supports, self.plan.histories)
        self.job.show("proving the lemmas for any size")
        proof = proof_of(draft, self.job.limits)
        self.attempts.append(Attempt(search.argument.copy(), draft, proof))
        if proof.open:
            self.job.tick()
        return self.attempts[-1]

    def _in_another_order(self, attempts: Sequence[Attempt]) -> Attempt | None:
        """The first attempt that fits all scopes, if another order of sorts proves it."""
        for attempt in attempts:
            if attempt in self.fitting:
                found = in_another_order(attempt.draft, attempt.proof, self.job.tick)
                return found and replace(attempt, draft=found[0], proof=found[1])
        return None

    def _sample(self, protocols: Sequence[Protocol]) -> list[SmallScope]:
        known = len(self.scopes)
        for protocol in protocols:
            self.job.tick()
            if first_state(protocol) is None:
                continue  # without samples, its counterexamples to induction would only mislead
            sizes = " ".join(f"{name}={size}" for name, size in protocol.scope.sizes.items())
            self.job.show(f"sampling states of {sizes}")
            self.scopes.append(SmallScope(protocol, self.plan.predicates, self.job.limits.seed))
            if self.scopes[-1].is_violated:
                system = " if one node is a quorum" if protocol.quorum_systems else ""
                raise GiveUpError(f"a property is false in a reachable state of {sizes}{system}")
        if not self.scopes:
            raise GiveUpError("no small scope has an initial state")
        return self.scopes[known:]


def _suspect(attempt: Attempt) -> Clause | None:
    """The clause that most likely keeps an obligation open: its own, or a quantified support."""
    name, argument = attempt.proof.open[0].obligation.lemma, attempt.argument
    own = [c for lemma in attempt.draft.lemmas if lemma.name == name for c in lemma.clauses]
    goals: list[Goal] = [name, *own]
    used = [each for goal in goals for each in argument.supports.get(goal, ())]
    clauses = [c for c in (*own, *used) if isinstance(c, Clause) and c not in argument.goals]

    def difficulty(clause: Clause) -> tuple[bool, bool, int]:
        is_quantified = any(predicate.kind >= Kind.PHRASE for predicate, _ in clause.facts)
        return is_quantified, clause in own, clause.cost

    return max(clauses, key=difficulty, default=None)
