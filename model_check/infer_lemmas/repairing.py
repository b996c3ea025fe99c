"""Repairs an inherited proof: the search proposes a text, and the ordinary prover checks it."""

import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field, replace

from ionian.language import ir
from ionian.model_check.cross_check import CrossCheck
from ionian.model_check.infer_lemmas.refuting import refute_edit
from ionian.model_check.infer_lemmas.repair.claims import Guess
from ionian.model_check.infer_lemmas.repair.patch import Inherited, Patch
from ionian.model_check.infer_lemmas.repair.search import Choice, Search
from ionian.model_check.infer_lemmas.repair.sieve import Effort, EffortSpentError
from ionian.model_check.infer_lemmas.repair.suspects import settled_obligations
from ionian.model_check.prove.counterexamples.finite_models import sizes_of_clusters
from ionian.model_check.prove.for_a_check import TIMEOUT, task_for
from ionian.model_check.prove.hints.proof_hints import read_hints
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.preparation.untranslatable import refuse_untranslatable
from ionian.model_check.prove.proof import search_small_scopes
from ionian.model_check.prove.proof_obligations.obligations import Obligation, obligations_of
from ionian.model_check.prove.proof_obligations.selection import Selection
from ionian.model_check.prove.result import Proof
from ionian.model_check.prove.solving.cache import Caching
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS, first_open
from ionian.model_check.prove.solving.prover import Discharge, Limits
from ionian.model_check.shared.verdicts.same_spec import check_same_spec
from ionian.platforms.deadline import TimeIsUpError, deadline
from ionian.platforms.engine_lock import exclusive
from ionian.spec.language import Protocol, Scope, SpecError

_MAX_CHOICES = 3
"""This many choices of lemmas get the effort of a check. The best then gets that of `prove`."""
_ELEMENTS = 3
"""Of nodes and of each ordered sort. With two, too many wrong guesses would be inductive."""
_FOR_LEMMAS = 11 / 12
"""The repair gets this share of the time. If it fails, the rest is for finding a violation."""


@dataclass(frozen=True)
class Repair:
    """The result of a repair.

    Attributes:
        patch: The text to paste. Without a proof: the lemmas that have helped in the small cluster.
        proof: The prover's result for that text, if no required property is left open.
        unproved: The added invariants and the refinements that this proof leaves out.
        left: Without a proof, the obligations that stay open.
        stopped: Without a proof, why the search has ended.
        is_cut_short: Whether that is because of the time limit or Ctrl-C.
        refuted: Without a proof, the claims that are known to be false in a reachable state.
        cross_check: The search for a violation, if it has found one.
    """

    patch: Patch
    proof: Proof | None = None
    unproved: tuple[str, ...] = ()
    left: tuple[Discharge, ...] = ()
    stopped: str = ""
    is_cut_short: bool = False
    refuted: frozenset[str] = frozenset()
    cross_check: CrossCheck | None = None

    @property
    def verdict(self) -> str:
        """`proved`, `not_proved`, `violated` or `inconclusive`, as for a `Proof`."""
        if self.proof is None:
            return "not_proved" if self.cross_check is None else "violated"
        is_partial = self.unproved and self.proof.verdict == "proved"
        return "not_proved" if is_partial else self.proof.verdict


@exclusive
def repair(
    spec: type[Protocol],
    inherited: Inherited,
    *,
    max_seconds: float,
    limits: Limits = Limits(),
    caching: Caching = Caching.OFF,
    progress: Callable[[str], None] = lambda _: None,
) -> Repair:
    """Search for the text with which the prover proves a spec again.

    It ends after `max_seconds`, or at Ctrl-C. Raises SpecError if the prover cannot take the spec.
    """
    part = provable_part(lambda: inherited.proof)
    check_provable(part)
    refuse_untranslatable(part)
    work = _Work(spec, inherited, limits, caching, progress)
    end = time.monotonic() + max_seconds
    try:
        found = work.run_for(_FOR_LEMMAS * max_seconds)
        if found.proof is None:
            progress("looking for a violation")
            # An open obligation reports an undefined expression.
            with suppress(SpecError, TimeIsUpError), deadline(end - time.monotonic()):
                return replace(found, cross_check=refute_edit(spec, limits.seed))
    except KeyboardInterrupt:
        return replace(work.failure("interrupted"), is_cut_short=True)
    return found


@dataclass
class _Attempt:
    """The prover's work on one text. It ends with a proof or a failure, unless the time is up."""

    patch: Patch
    obligations: list[Obligation]
    done: dict[Obligation, Discharge] = field(default_factory=dict)
    failure: Discharge | None = None
    proof: Proof | None = None

    @property
    def left(self) -> list[Obligation]:
        return [each for each in self.obligations if each not in self.done]


class _Work:
    """One repair, with what it has found so far."""

    def __init__(
        self,
        spec: type[Protocol],
        inherited: Inherited,
        limits: Limits,
        caching: Caching,
        show: Callable[[str], None],
    ) -> None:
        self._spec = spec
        self._limits = limits
        self._caching = caching
        self._show = show
        self._base = Patch(inherited)
        self._search: Search | None = None
        self._settled: dict[Obligation, set[str]] = {}
        self._attempts: list[_Attempt] = []
        self._tried_orders: set[Guess] = set()
        self._effort = Effort()

    def run_for(self, seconds: float) -> Repair:
        """The repair, or what has come closest to one when the time is up."""
        try:
            with deadline(seconds):
                return self._run()
        except TimeIsUpError:
            reason = "the time is up; allow more with --max-time"
        return replace(self.failure(reason), is_cut_short=True)

    def _run(self) -> Repair:
        try:
            if found := self._try_choices():
                return found
            reason = "no guess excludes a counterexample to induction"
        except EffortSpentError:
            reason = "the search has used up its effort"
        undecided = [a for a in self._attempts if a.failure and a.failure.result == "unknown"]
        if not undecided:
            return self.failure(reason)
        best = min(undecided, key=lambda each: len(each.left))
        self._attempts.clear()
        if (proof := self._attempt(best.patch, self._limits).proof) is not None:
            return self._success(best.patch, proof)
        return self.failure("the lemmas fit a small cluster, but are not proved for any size")

    def _try_choices(self) -> Repair | None:
        """Choose lemmas until the prover accepts them with the effort of a check."""
        search = self._begin()
        tried = list[str]()
        brief = replace(self._limits, timeout=min(TIMEOUT, self._limits.timeout))
        while len(tried) < _MAX_CHOICES and not (choice := search.run()).stuck:
            if (patch := self._patch(choice)).body in tried:
                break
            try:
                attempt = self._attempt(patch, brief)
                attempt = self._with_orders(attempt, search, choice, brief) or attempt
            except SpecError:  # the language or the prover refuses one of the guesses
                attempt = _Attempt(patch, [])
            if attempt.proof is not None:
                return self._success(attempt.patch, attempt.proof)
            failure = attempt.failure
            if failure and search.do_without(failure.obligation.lemma):
                self._attempts.pop()
                continue
            tried.append(patch.body)
            if failure and failure.counterexample:  # the cluster was too small to show it
                search = self._searching(self._base, failure.counterexample.sizes)
            else:
                lemma = failure and failure.obligation.lemma
                blamed = [guess for guess, name in patch.lemma_names.items() if name == lemma]
                search.avoid(blamed or choice.guesses)
        return None

    def failure(self, reason: str) -> Repair:
        """The attempt that has come closest."""
        if self._attempts:
            best = min(self._attempts, key=lambda each: len(each.left))
            left = [best.failure] if best.failure else [Discharge(o, "unknown") for o in best.left]
            return Repair(best.patch, left=tuple(left[:1]), stopped=reason)
        choice = self._search.closest if self._search else Choice()
        left = [Discharge(goal.obligation, "sat") for goal in choice.stuck]
        refuted = frozenset(self._search.refuted if self._search else ())
        return Repair(self._patch(choice), left=tuple(left), stopped=reason, refuted=refuted)

    def _begin(self) -> Search:
        """The search in the first cluster, with more history if that leaves fewer goals open."""
        plain = self._searching(self._base)
        settled = self._settled
        recording = replace(self._base, recording={goal.action for goal in plain.open})
        if recording.body != self._base.body:
            if len((other := self._searching(recording)).open) < len(plain.open):
                self._base = recording
                return other
            self._search = plain
            self._settled = settled
        return plain

    def _searching(self, base: Patch, sizes: dict[str, int] | None = None) -> Search:
        inherited = base.inherited
        proof = provable_part(base.load if base.recording else lambda: inherited.proof)
        if sizes is None:
            hints = read_hints(proof)
            parent = inherited.parent
            self._settled = settled_obligations(proof, parent, hints, self._caching, self._show)
        cluster = proof(Scope(**(sizes or _first_sizes(proof))))
        self._search = Search(inherited, cluster, self._settled, self._effort, self._show)
        return self._search

    def _patch(self, choice: Choice) -> Patch:
        return replace(self._base, guesses=choice.guesses, given_up=choice.given_up)

    def _attempt(self, patch: Patch, limits: Limits) -> _Attempt:
        """The ordinary proof of a text, up to its first open obligation."""
        began = time.perf_counter()
        whole = patch.load()
        check_same_spec(self._spec.ir, whole.ir)
        proof = provable_part(lambda: whole)
        unproved = frozenset(_unproved(patch))
        check_provable(proof)
        refuse_untranslatable(proof)
        task = task_for(lambda: proof, (), limits.memory, self._caching)
        task = replace(task, limits=limits, excluded=unproved)
        wanted = [each for each in obligations_of(proof) if each.lemma not in unproved]
        attempt = _Attempt(patch, sorted(wanted, key=self._settled.__contains__))
        self._attempts.append(attempt)

        def poll() -> None:
            self._show(f"proving for any size: {len(attempt.done)} of {len(wanted)} obligations")

        # A failure must not wait for the obligations that the edit has left alone.
        for is_settled in (False, True):
            queue = [each for each in wanted if (each in self._settled) == is_settled]
            attempt.failure = first_open(task, queue, IN_THIS_PROCESS, attempt.done, poll)
            if attempt.failure is not None:
                return attempt
        stated = (p.name for p in proof.ir.safety_properties if not p.topic)
        selection = Selection(tuple(n for n in stated if n not in unproved) if unproved else ())
        outcomes = tuple(attempt.done[each] for each in wanted)
        seconds = time.perf_counter() - began
        attempt.proof = Proof(proof, outcomes, selection, frozenset(), limits, seconds)
        return attempt

    def _with_orders(
        self, first: _Attempt, search: Search, choice: Choice, limits: Limits
    ) -> _Attempt | None:
        """A proof with the orders that no small cluster needs, if Z3 has not decided without."""
        if first.failure is None or first.failure.result != "unknown":
            return None
        more = search.orders_for(first.failure.obligation, choice)
        if self._tried_orders.issuperset(more):
            return None
        self._tried_orders.update(more)
        attempt = self._attempt(replace(first.patch, guesses=(*choice.guesses, *more)), limits)
        self._attempts.pop()
        return attempt if attempt.proof is not None else None

    def _success(self, patch: Patch, proof: Proof) -> Repair:
        self._show("cross-checking the proof")
        names = {outcome.obligation.lemma for outcome in proof.outcomes}
        searched = search_small_scopes(proof.protocol, names, (), self._limits.seed)
        return Repair(patch, replace(proof, cross_check=searched), _unproved(patch))


def _unproved(patch: Patch) -> tuple[str, ...]:
    lemmas = {each.name for each in patch.inherited.proof.ir.properties if each.topic}
    return tuple(name for name in patch.given_up if name not in lemmas)


def _first_sizes(proof: type[Protocol]) -> dict[str, int]:
    """Three nodes, with all switches on. Only the default scope tells kinds of quorum apart."""
    sizes = sizes_of_clusters(proof)[0]
    voters = ir.sorts_with_quorums(proof.ir)
    for name, sort in proof.sort_names().items():
        if sort.ordered or sort.name in voters:
            sizes[name] = max(sizes[name], _ELEMENTS - sort.cls.beyond)
    if proof.ir.quorum_kinds and proof.default_scope:
        sizes |= proof.default_scope.sizes
    return sizes | {name: 1 for name, _ in proof.ir.switches}
