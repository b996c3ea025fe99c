"""Runs a liveness proof: CPython's fair runs, the claims of the rule, and then the lemmas."""

import time
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import closing
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

import z3

from ionian.language import ir
from ionian.model_check.cross_check import small_scopes
from ionian.model_check.prove.hints.proof_hints import read_hints, solver_version
from ionian.model_check.prove.preparation.optional_parts import (
    left_off,
    provable_part,
    whole_of,
    with_idle_history,
)
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.proof import prove
from ionian.model_check.prove.proof_obligations.arithmetic import arithmetic_of
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import obligations_of
from ionian.model_check.prove.proof_obligations.selection import Selection
from ionian.model_check.prove.result import Proof, about_sizes_and_quorums, replaced_members
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS, Task
from ionian.model_check.prove.solving.prover import Limits
from ionian.model_check.prove_liveness.cross_check import FairRuns, sample_fair_runs
from ionian.model_check.prove_liveness.parsing import selected, theorems_of
from ionian.model_check.prove_liveness.proof_rule import claims_of
from ionian.model_check.prove_liveness.semantics import Lasso, settings_of
from ionian.model_check.prove_liveness.solving import ClaimProver, Outcome
from ionian.model_check.prove_liveness.sort_bounds import growing_sorts
from ionian.model_check.prove_liveness.soundness import finite_sorts, refuse_unsound, restated
from ionian.model_check.prove_liveness.theorems import Theorem
from ionian.model_check.shared.verdicts.gate import Grounds, caveats_of, objection
from ionian.model_check.shared.verdicts.redefined import redefinitions
from ionian.model_check.shared.verdicts.spec_caveats import class_caveats, removed_rules
from ionian.model_check.shared.verdicts.verdict import BaseResult, as_json
from ionian.model_check.shared.words.caveats import Caveat, naming, not_covered
from ionian.model_check.shared.words.wording import listed
from ionian.platforms import workers
from ionian.platforms.engine_lock import exclusive
from ionian.spec.language import Protocol

_SCOPES = 3
"""CPython samples runs in the default scope, and with two and three elements in each sort."""


@dataclass
class LivenessProof(BaseResult):
    """The result of `prove_liveness`. `lemmas` is None if none was needed, or a claim is open."""

    protocol: type[Protocol]
    theorems: tuple[Theorem, ...]
    without: frozenset[str]
    limits: Limits
    played: dict[str, FairRuns] = field(default_factory=dict)
    claims: dict[str, list[Outcome]] = field(default_factory=dict)
    lemmas: Proof | None = None
    seconds: float = 0.0
    stopped: str = ""

    @property
    def outcomes(self) -> list[Outcome]:
        """The outcomes of all claims."""
        return [outcome for each in self.claims.values() for outcome in each]

    @property
    def open(self) -> list[Outcome]:
        """The claims that are not proved."""
        return [outcome for outcome in self.outcomes if not outcome.discharged]

    @property
    def lasso(self) -> Lasso | None:
        """A fair run that refutes a theorem."""
        return next((each.lasso for each in self.played.values() if each.lasso), None)

    @property
    def needed(self) -> set[str]:
        """What the safety prover must show: the lemmas that the claims have used."""
        used = {name for each in self.outcomes for support in each.support for name in support}
        stated = {obligation.lemma for obligation in obligations_of(self.protocol)}
        # With any lemma, that prover shows that the actions have a value. Else it must be asked.
        return (used | set(arithmetic_of(self.protocol))) & stated or {DEFINED} & stated

    @property
    def _is_complete(self) -> bool:
        lemmas = self.lemmas
        has_failed = lemmas is not None and (bool(lemmas.open) or lemmas.verdict == "violated")
        return not (self.open or self.stopped or has_failed)

    @property
    def verdict(self) -> str:
        """`proved`, `violated`, `not_proved` or `inconclusive`, as for a proof of safety."""
        if self.lasso is not None:
            return "violated"
        if self._is_complete:
            return "inconclusive" if self.objection else "proved"
        if self.lemmas is not None and self.lemmas.verdict in ("violated", "not_proved"):
            return self.lemmas.verdict
        return "not_proved" if any(each.result == "sat" for each in self.open) else "inconclusive"

    @property
    def objection(self) -> str:
        """Why the proved claims are not a proof. Empty if they are one."""
        return objection(self._grounds()) if self._is_complete else ""

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        """All that the verdict does not cover."""
        found = [*removed_rules(self.protocol, self.without), *left_off(self.protocol)]
        if self._is_complete:
            found += [*caveats_of(self._grounds()), *self._extent()]
        return tuple(found)

    def _grounds(self) -> Grounds:
        shown = () if self.lemmas is None else self.lemmas.outcomes
        used = self.needed.union(*(support for each in shown for support in each.support))
        missing = set(obligations_of(self.protocol)).difference(each.obligation for each in shown)
        return Grounds(
            judged=len(self.outcomes),
            unit="obligation",
            checked=tuple(self.claims),
            assumed=tuple(sorted({each.lemma for each in missing} & {DEFINED, *used})),
            caveats=(
                *replaced_members(self.protocol),
                *restated(self.protocol, self.theorems),
                *self._empty_theorems(),
            ),
        )

    def _empty_theorems(self) -> Iterator[Caveat]:
        unstarted = [name for name, each in self.played.items() if not each.started]
        unfinished = [n for n, each in self.played.items() if each.started and not each.reached]
        fix = "the theorem may be vacuous; correct it, or give the class a larger `default_scope`"
        what = "CPython reached no state with the start and without the goal of"
        yield from naming("never_reached", what, unstarted, fix, "not_green")
        what = "no fair run in a small scope reached the goal of"
        if growing_sorts(self.protocol.ir):
            fix += "; a start that needs the last element of a sort does not count"
        yield from naming("never_reached", what, unfinished, fix, "not_green")

    def _extent(self) -> Iterator[Caveat]:
        spec = self.protocol
        if (changed := redefinitions(spec)) is not None and changed.is_meant:
            yield changed.caveat(f"not a proof of {changed.spec.__name__}")
        others = [name for name in theorems_of(spec) if name not in self.claims]
        yield from naming("skipped", "other theorems, not proved", others, routine=True)
        lasting = [prop.name for prop in spec.ir.of_kind("eventually_always")]
        yield from naming("skipped", "not proved", lasting, "the rule has no @eventually_always")
        if assumed := list(_axioms(spec, self.theorems, self.without)):
            yield Caveat("assumed", f"assumed: {'; '.join(assumed)}", routine=True)
        yield from class_caveats(whole_of(spec), spec.ir)
        yield from not_covered("skipped", "safety", "waiting times", "implementations")

    def to_json(self) -> dict[str, Any]:
        """The whole result as JSON data."""
        return {
            "spec": self.protocol.ir.name,
            "verdict": self.verdict,
            "theorems": as_json(self.theorems),
            "without": sorted(self.without),
            "solver": solver_version(),
            "seed": self.limits.seed,
            "obligations": as_json(self.outcomes),
            "lemmas": None if self.lemmas is None else self.lemmas.to_json()["obligations"],
            "fair_runs": as_json(self.played),
            "stopped": self.stopped,
            "objection": self.objection,
            "caveats": as_json(self.caveats),
            "seconds": round(self.seconds, 2),
        }


def _axioms(
    spec: type[Protocol], theorems: Sequence[Theorem], without: Collection[str]
) -> Iterator[str]:
    yield from about_sizes_and_quorums(spec, without)
    finite = finite_sorts(spec.ir, theorems)
    for is_finite, what in ((True, "finite"), (False, "numbered 0, 1, 2 and so on")):
        if names := [sort.name for sort in spec.ir.sorts if (sort in finite) == is_finite]:
            yield f"{listed(names)} {'are' if names[1:] else 'is'} {what}"
    if growing := sorted(map(str, growing_sorts(spec.ir))):
        yield f"{listed(growing)} {'are' if growing[1:] else 'is'} unbounded"
    stated = getattr(spec, "rests_on", ())
    yield from stated if isinstance(stated, tuple) else ()


@exclusive
def prove_liveness(
    load: Callable[[], type[Protocol]],
    *,
    theorems: Sequence[str] = (),
    without: Sequence[str] = (),
    limits: Limits = Limits(),
    jobs: int = 2,
    show: Callable[[str], None] = lambda _: None,
) -> LivenessProof:
    """Prove the named theorems of a protocol, or all, with the theorems and lemmas that they need.

    `load` and `jobs` are as in `prove`. `show` is told what is being done.
    """
    began, part = time.perf_counter(), partial(part_for_liveness, load)
    spec = part()
    wanted = {each.name: each for first in selected(spec, theorems) for each in _chain(first)}
    check_provable(spec)
    removed = frozenset(map(spec.rule_named, without))
    proof = LivenessProof(spec, tuple(wanted.values()), removed, limits)
    for name, theorem in wanted.items():
        refuse_unsound(spec.ir, theorem)
        proof.claims[name] = [Outcome.untried(theorem, c) for c in claims_of(spec.ir, theorem)]
    try:
        _sample(proof, show)
        if proof.lasso is None:
            _prove_claims(proof, Task(part, removed, {}, limits), jobs, show)
        if not proof.open and proof.needed:
            show("proving the lemmas")
            lemmas = Selection(tuple(sorted(_with_their_needs(spec, proof.needed))))
            proof.lemmas = prove(part, selection=lemmas, without=without, limits=limits, jobs=jobs)
            proof.stopped = proof.lemmas.stopped
    except KeyboardInterrupt:
        proof.stopped = "interrupted"
    proof.seconds = time.perf_counter() - began
    return proof


def part_for_liveness(load: Callable[[], type[Protocol]]) -> type[Protocol]:
    """The `provable_part` of a protocol, with the history that its stages read."""
    return provable_part(load, _read_by_theorems)


def _read_by_theorems(spec: type[Protocol]) -> list[ir.Expr]:
    return [each.helper.body for found in theorems_of(spec).values() for each in found.helpers()]


def _chain(theorem: Theorem) -> Iterator[Theorem]:
    for other in theorem.through:
        yield from _chain(other)
    yield theorem


def _with_their_needs(spec: type[Protocol], lemmas: Collection[str]) -> set[str]:
    """Some lemmas, and those that they used last time. So the provers need fewer rounds."""
    hints, stated = read_hints(spec), {obligation.lemma for obligation in obligations_of(spec)}
    found, new = set[str](), {DEFINED, *lemmas}
    while new:
        found |= new
        supports = [s for o, hint in hints.items() if o.lemma in new for s in hint.support]
        new = {name for support in supports for name in support if name in stated} - found
    return found - {DEFINED} | set(lemmas)


def _sample(proof: LivenessProof, show: Callable[[str], None]) -> None:
    spec = proof.protocol
    scopes = [
        spec(scope, without=tuple(proof.without))
        for small in small_scopes(spec)[:_SCOPES]
        for scope in settings_of(spec, small.scope)
    ]
    for theorem in proof.theorems:
        if proof.lasso is None:
            show(f"sampling fair runs of {theorem.name}")
            found = sample_fair_runs(scopes, theorem, seed=proof.limits.seed, for_proof=True)
            proof.played[theorem.name] = found.with_trace(partial(with_idle_history, spec))


def _begin(task: Task) -> Callable[[str], list[Outcome]]:
    spec = task.load()
    theorems, provers = theorems_of(spec), list[ClaimProver]()

    def outcomes(name: str) -> list[Outcome]:
        try:
            if not provers:
                provers.append(ClaimProver(spec, task.without, task.limits))
            return list(provers[0].outcomes(theorems[name]))
        except (MemoryError, z3.Z3Exception) as error:
            return _lost(name, str(error) or "out of memory", 0)

    return outcomes


def _lost(name: str, reason: str, seconds: float) -> list[Outcome]:
    failed = Outcome(name, name, "it is false", "allow more memory", "unknown", seconds)
    return [replace(failed, reason=reason)]


def _prove_claims(proof: LivenessProof, task: Task, jobs: int, show: Callable[[str], None]) -> None:
    """Each theorem is a job, because its claims share their formulas."""
    names = sorted(proof.claims, key=lambda name: -len(proof.claims[name]))
    if jobs == IN_THIS_PROCESS:
        proof.claims.update(zip(names, map(_begin(task), names), strict=True))
        return
    show("proving the stages")
    has_a_limit = task.limits.memory is not None
    new_worker = partial(workers.Worker, partial(_begin, task), _lost, limits_memory=has_a_limit)
    with closing(workers.share(names, new_worker, jobs)) as results:
        for done, outcomes in enumerate(results, start=1):
            proof.claims[outcomes[0].theorem] = outcomes
            show(f"proving the stages: {done} of {len(names)} theorems done")
