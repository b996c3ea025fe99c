"""Asks Z3 about the claims of a theorem. Only `unsat` counts."""

import time
from collections.abc import Iterator
from dataclasses import dataclass, replace

import z3

from ionian.model_check.prove.proof_obligations.obligations import IMPLICATION, Obligation, Query
from ionian.model_check.prove.solving.prover import Limits, Prover, Support
from ionian.model_check.prove_liveness.claims import Claim
from ionian.model_check.prove_liveness.counterexamples import SmallCase, small_case
from ionian.model_check.prove_liveness.encoding import ClaimEncoding
from ionian.model_check.prove_liveness.proof_hints import read_liveness_hints
from ionian.model_check.prove_liveness.proof_rule import claims_of
from ionian.model_check.prove_liveness.queries import Queries
from ionian.model_check.prove_liveness.soundness import refuse_unsound
from ionian.model_check.prove_liveness.theorems import Theorem
from ionian.spec.language import Protocol

_ANY_STATE = Obligation(IMPLICATION, "")
"""To the safety prover, a claim is like this obligation: it may assume every lemma."""
_MOMENT, _QUICK = 0.05, 1.0
"""The time limits, in seconds, with guessed lemmas and with those from the hints."""
_SINGLES = 6


@dataclass(frozen=True)
class Outcome:
    """The answer for a claim: `unsat` (proved), `sat`, `unknown` or `not tried`."""

    theorem: str
    subject: str
    denies: str
    fix: str
    result: str = "not tried"
    seconds: float = 0.0
    support: tuple[Support, ...] = ()
    case: SmallCase | None = None
    reason: str = ""

    @classmethod
    def untried(cls, theorem: Theorem, claim: Claim) -> Outcome:
        """The outcome of a claim before any query."""
        return cls(theorem.name, claim.subject, claim.denies, claim.fix)

    @property
    def name(self) -> str:
        """The claim's name in a hints file."""
        return f"{self.theorem}: {self.denies}"

    @property
    def discharged(self) -> bool:
        """Whether the claim is proved."""
        return self.result == "unsat"


class ClaimProver:
    """Proves claims about one protocol, in one process. It assumes the lemmas."""

    def __init__(self, spec: type[Protocol], without: frozenset[str], limits: Limits) -> None:
        self.spec, self.without = spec, without
        self.encoding, self.hints = ClaimEncoding(spec, without), read_liveness_hints(spec)
        self.prover = Prover(spec, without, limits, self.encoding)

    def outcomes(self, theorem: Theorem, subject: str = "") -> Iterator[Outcome]:
        """The outcome of each claim, or of those about one stage or theorem.

        One bug leaves many claims open, and each is slow. So the first open claim ends the queries.
        """
        refuse_unsound(self.spec.ir, theorem)
        queries, is_open = Queries(self.encoding), False
        for claim in claims_of(self.spec.ir, theorem):
            if subject not in ("", claim.subject):
                continue
            began, found = time.perf_counter(), Outcome.untried(theorem, claim)
            if not is_open:
                found = self.decide(theorem, claim, queries.of(claim))
                is_open = not found.discharged
            yield replace(found, seconds=time.perf_counter() - began)

    def decide(self, theorem: Theorem, claim: Claim, queries: list[Query]) -> Outcome:
        """Try the likely lemmas, then look for a counterexample, and then give Z3 its full time."""
        found, prover = Outcome.untried(theorem, claim), self.prover
        hints = self.hints.get(found.name, ())
        if len(hints) != len(queries):
            hints = (tuple(dict.fromkeys(name for hint in hints for name in hint)),) * len(queries)
        used, has_looked = [], False
        for query, hint in zip(queries, hints, strict=True):
            support = self._at_once(query, hint, theorem.uses)
            if support is None and not has_looked:
                has_looked = True
                if case := small_case(self.spec, self.without, claim, prover.limits.timeout):
                    return replace(found, result="sat", case=case)
            if support is None:
                result, support = prover.refute(query, _ANY_STATE, hint or theorem.uses)
                if result != z3.unsat:
                    return replace(found, result=str(result))
            # Each lemma that stays in a support must be proved, too.
            used.append(support if support == hint else prover.core(query, support, _QUICK))
        return replace(found, result="unsat", support=tuple(used))

    def _at_once(self, query: Query, hint: Support, uses: Support) -> Support | None:
        prover = self.prover
        lemmas, seconds = tuple(prover.usable(_ANY_STATE)), _QUICK if self.hints else _MOMENT
        if set(hint) <= set(lemmas) and prover.check(query, hint, seconds) == z3.unsat:
            return hint
        attempts = {uses or lemmas: _QUICK / 4}
        # With many lemmas, Z3 may diverge although one of them would do.
        for name in prover.ranked(query, uses or lemmas)[:_SINGLES]:
            attempts.setdefault((name,), _MOMENT)
        for support, seconds in attempts.items():
            if prover.check(query, support, min(seconds, prover.limits.timeout)) == z3.unsat:
                return support
        return None
