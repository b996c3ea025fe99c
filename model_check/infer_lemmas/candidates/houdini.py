"""Keeps the largest set of candidates that is inductive for any cluster size.

Each action must preserve a candidate if all remaining ones hold (Flanagan and Leino, 2001,
"Houdini, an Annotation Assistant for ESC/Java").
"""

from collections import deque
from dataclasses import replace

import z3

from ionian.model_check.prove.counterexamples.finite_models import SmallStep
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    INITIATION,
    Obligation,
)
from ionian.model_check.prove.solving.prover import Discharge, Limits, Prover, Support
from ionian.spec.language import Protocol

TEMPLATE_SPEEDUP = 6
"""The solver's time for a template is divided by this. Most fail, and would use all the time."""


class Houdini(Prover):
    """Drops candidates that are not preserved, until the rest is inductive."""

    def __init__(
        self, protocol: type[Protocol], names: set[str], generated: frozenset[str], limits: Limits
    ) -> None:
        super().__init__(protocol, frozenset(), limits)
        self.alive, self.generated = set(names), generated
        self._limits = limits, replace(limits, timeout=limits.timeout / TEMPLATE_SPEEDUP)
        self.discharged: dict[Obligation, Discharge] = {}

    def usable(self, obligation: Obligation) -> list[str]:
        """The remaining lemmas. Theorems follow from them, so they must wait for the final set."""
        theorems = self.encoding.theorems
        return [
            n
            for n in super().usable(obligation)
            if n in self.alive and (obligation.action == IMPLICATION or n not in theorems)
        ]

    def discharge(
        self, obligation: Obligation, hint: Discharge | None = None, related: Support = ()
    ) -> Discharge:
        """Prefer the lemmas that people wrote to the templates."""
        written = (n for n in self.usable(obligation) if n not in self.generated)
        return super().discharge(obligation, hint, (*related, *written))

    def small_step(self, obligation: Obligation) -> SmallStep | None:
        """None. A small cluster would assume all candidates, dropped ones included."""
        return None

    def run(self) -> None:
        """Find the largest inductive subset. An undecided candidate counts as not preserved."""
        waiting = deque(o for o in self.encoding.obligations if o.lemma in self.alive - {DEFINED})
        while waiting:
            obligation = waiting.popleft()
            if obligation.lemma not in self.alive:
                continue
            self.limits = self._limits[obligation.lemma in self.generated]
            found = self.discharge(obligation)
            if found.discharged:
                self.discharged[obligation] = found
                continue
            self.alive.discard(obligation.lemma)
            # Obligations that used the dropped lemma must be proved again.
            dependent = [
                o
                for o, d in self.discharged.items()
                if any(obligation.lemma in support for support in d.support)
            ]
            for other in dependent:
                del self.discharged[other]
            waiting.extend(dependent)

    def used_with_values(self, wanted: set[str]) -> set[str]:
        """Like `used`. If the actions and these lemmas always have a value, `defined` is kept."""
        self.alive.add(DEFINED)
        self.limits = self._limits[False]
        needed = self.used(wanted | {DEFINED})
        obligations = [o for o in self.encoding.obligations if o.lemma == DEFINED]
        covered: frozenset[str] = frozenset()
        while obligations and needed != covered:
            covered = frozenset(needed)
            for obligation in obligations:
                found = self.discharge(replace(obligation, about=covered))
                if not found.discharged:
                    self.alive.discard(DEFINED)
                    return needed
                self.discharged.pop(obligation, None)
                self.discharged[found.obligation] = found
            needed = self.used(needed)
        return needed

    def used(self, wanted: set[str]) -> set[str]:
        """The candidates on which the wanted properties depend.

        They are left out one by one, templates first, as long as the proof succeeds.
        """
        needed = {n for n in wanted if n in self.alive}
        waiting = deque(sorted(needed))
        while waiting:
            name = waiting.popleft()
            for obligation in [
                o for o in self.discharged if o.lemma == name and o.action != INITIATION
            ]:
                for number, query in enumerate(self.encoding.queries(obligation)):
                    if (
                        self.check(
                            query, tuple(n for n in self.usable(obligation) if n in needed), 1.0
                        )
                        == z3.unsat
                    ):
                        continue
                    support = self.discharged[obligation].support[number]
                    ordered: Support = tuple(
                        sorted(support, key=lambda n: (n in needed, n not in self.generated, n))
                    )
                    for other in self.minimal(query, ordered, 1.0):
                        if other not in needed and other in self.alive:
                            needed.add(other)
                            waiting.append(other)
        return needed
