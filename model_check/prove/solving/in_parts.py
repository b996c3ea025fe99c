"""Discharges an obligation part by part, if the whole step is too hard (`cuts.py`).

It works backwards from the lemma at the end of the step. Each lemma that a query assumes at a cut
is then proved at that cut, and so on to the start. If that fails, the query must do without the
lemma. So the result shows just what the whole obligation claims: the step preserves its lemma, if
the lemmas of the support hold before the step.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ionian.model_check.prove.proof_obligations.cuts import (
    END,
    IN_BOUNDS,
    START,
    Case,
    Claim,
    CutAction,
    has_cuts,
)
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    UNTOUCHED,
    Obligation,
)
from ionian.model_check.prove.solving.cache import ObligationCache

if TYPE_CHECKING:
    from ionian.model_check.prove.solving.prover import Discharge, Prover, Support

type _Ask = Callable[[Claim, int, frozenset[str]], Support | None]
"""The support for a case of a claim, by its number, without some lemmas."""


@dataclass(frozen=True)
class ProvedClaim:
    """A claim, with the lemmas that each of its cases assumes at its own start."""

    claim: Claim
    support: tuple[Support, ...]


@dataclass(frozen=True)
class InParts:
    """The claims that prove an obligation, and what they assume before the step."""

    claims: tuple[ProvedClaim, ...]
    support: Support


class PartProver:
    """The proofs in parts of one prover. The obligations of an action share most claims."""

    def __init__(self, prover: Prover) -> None:
        self._prover = prover
        self._encoding = prover.encoding
        self.hints: Mapping[Obligation, Discharge] = {}
        """Those of the inherited actions."""
        self._actions: dict[str, CutAction] = {}
        self._cases: dict[tuple[str, Claim], list[Case]] = {}
        self._answers: dict[object, Support | None] = {}

    def applies_to(self, obligation: Obligation) -> bool:
        """Only for an invariant: two parts may satisfy a property that their step violates."""
        encoding = self._encoding
        actions = (each for each in encoding.ir.actions if each.name == obligation.action)
        return obligation.lemma in encoding.lemmas and any(map(has_cuts, actions))

    def prove(
        self, obligation: Obligation, cache: ObligationCache | None, is_fresh: bool
    ) -> InParts | None:
        """The proof of an obligation, if one is found. The cache answers unless `is_fresh`."""
        action = obligation.action
        prover = self._prover

        def ask(claim: Claim, number: int, without: frozenset[str]) -> Support | None:
            cases = self._cases_of(action, claim)
            case = cases[number]
            usable = self._usable(case, without)
            key = action, claim, number, usable, prover.limits
            if key not in self._answers:
                found = self._cached(case, usable, cache) if cache and not is_fresh else None
                if found is None:
                    found = self._solved(cases, number, without)
                    if cache and found is not None:
                        cache.keep(_key_of(case, cache), self._encoding.axioms, (found,))
                self._answers[key] = found
            return self._answers[key]

        return self._derived(obligation, ask)

    def recall(self, obligation: Obligation, cache: ObligationCache) -> InParts | None:
        """The proof of an obligation, if the cache has all of its queries."""

        def ask(claim: Claim, number: int, without: frozenset[str]) -> Support | None:
            case = self._cases_of(obligation.action, claim)[number]
            return self._cached(case, self._usable(case, without), cache)

        return self._derived(obligation, ask)

    def _derived(self, obligation: Obligation, ask: _Ask) -> InParts | None:
        of_states = frozenset((*self._encoding.lemmas, *self._encoding.theorems))
        derivation = _Derivation(lambda c: self._cases_of(obligation.action, c), ask, of_states)
        goal = Claim(END, obligation.lemma)
        # At every cut, even if no query starts there: the axiom may have excluded a whole path.
        bounds = [Claim(cut, IN_BOUNDS) for cut in self._cut_action(obligation.action).cuts]
        is_proved = all(map(derivation.establish, (*bounds, goal)))
        return derivation.proof_of((goal, *bounds)) if is_proved else None

    def _cut_action(self, action: str) -> CutAction:
        if action not in self._actions:
            self._actions[action] = CutAction(self._encoding, action)
        return self._actions[action]

    def _cases_of(self, action: str, claim: Claim) -> list[Case]:
        if (action, claim) not in self._cases:
            self._cases[action, claim] = self._cut_action(action).cases(claim)
        return self._cases[action, claim]

    def _usable(self, case: Case, without: frozenset[str]) -> frozenset[str]:
        return frozenset(self._prover.usable(case.obligation)) - without

    def _cached(self, case: Case, usable: frozenset[str], cache: ObligationCache) -> Support | None:
        assumable = {*usable, *self._encoding.totality}
        found = cache.find(_key_of(case, cache), self._encoding.axioms, assumable)
        return None if found is None else found[0]

    def _solved(
        self, cases: Sequence[Case], number: int, without: frozenset[str]
    ) -> Support | None:
        case = cases[number]
        prover = self._prover
        is_of_one_state = case.obligation.action == IMPLICATION
        actions = (IMPLICATION,) if is_of_one_state else dict.fromkeys(case.calls)
        asked = (Obligation(action, case.obligation.lemma) for action in actions)
        hints = [self.hints[each] for each in asked if each in self.hints]
        supports = [support for hint in hints for support in hint.support]
        likely = tuple(dict.fromkeys(name for support in supports for name in support))
        known = _for_its_path(cases, number, supports)
        seconds = sum(hint.seconds for hint in hints)
        with prover.excluding(without):
            return prover.support_of(case.query, case.obligation, known, likely, seconds)


def _for_its_path(
    cases: Sequence[Case], number: int, supports: Sequence[Support]
) -> Support | None:
    """The hint for a case. The paths of a call are repeated for each way to reach the call."""
    kinds = [(each.start, each.obligation, each.calls) for each in cases]
    if not supports or kinds.count(kinds[number]) % len(supports):
        return None
    return supports[kinds[:number].count(kinds[number]) % len(supports)]


def _key_of(case: Case, cache: ObligationCache) -> str:
    return cache.key_of(case.obligation, [case.query])


class _Derivation:
    """The claims for one obligation. A claim is proved only after all those that it assumes."""

    def __init__(
        self, cases_of: Callable[[Claim], list[Case]], ask: _Ask, of_states: frozenset[str]
    ) -> None:
        self._cases_of = cases_of
        self._ask = ask
        self._of_states = of_states
        self._proved: dict[Claim, tuple[Support, ...]] = {}
        self._unproved: set[Claim] = set()
        """The claims that have failed, and those in progress."""

    def establish(self, claim: Claim) -> bool:
        """Whether a claim is proved."""
        if claim in self._proved or claim in self._unproved:
            return claim in self._proved
        self._unproved.add(claim)
        supports = []
        for number, case in enumerate(self._cases_of(claim)):
            if (support := self._support_of(claim, number, case)) is None:
                return False
            supports.append(support)
        self._unproved.remove(claim)
        self._proved[claim] = tuple(supports)
        return True

    def _support_of(self, claim: Claim, number: int, case: Case) -> Support | None:
        """A support whose own claims are proved. Each round that fails rules out one more."""
        support: Support | None
        while True:
            without = frozenset(each.lemma for each in self._unproved if each.point == case.start)
            if case.query is UNTOUCHED:
                support = None if claim.lemma in without else (claim.lemma,)
            else:
                support = self._ask(claim, number, without)
            if support is None or all(map(self.establish, self._assumed(case, support))):
                return support

    def _assumed(self, case: Case, support: Support) -> list[Claim]:
        """The claims that a case relies on. Before the step, the lemmas hold by induction."""
        names = (name for name in support if name in self._of_states)
        return [] if case.start == START else [Claim(case.start, name) for name in names]

    def proof_of(self, goals: Sequence[Claim]) -> InParts:
        """The claims that some proved ones need. Failed attempts may have proved others."""
        needed = list(goals)
        for claim in needed:
            for case, support in self._supported(claim):
                needed += [each for each in self._assumed(case, support) if each not in needed]
        assumed = (
            name
            for claim in needed
            for case, support in self._supported(claim)
            for name in support
            if case.start == START or name not in self._of_states
        )
        claims = tuple(ProvedClaim(claim, self._proved[claim]) for claim in needed)
        return InParts(claims, tuple(dict.fromkeys(assumed)))

    def _supported(self, claim: Claim) -> Iterator[tuple[Case, Support]]:
        return zip(self._cases_of(claim), self._proved[claim], strict=True)
