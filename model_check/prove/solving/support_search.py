"""Suggests supports for a hard query, one after another. Nothing here is trusted."""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence

import z3

from ionian.model_check.prove.proof_obligations.obligations import Encoding, Query
from ionian.model_check.prove.solving.grounding import Grounding, GroundingError
from ionian.model_check.prove.solving.small_models import GroundLemmas, SmallModels

_SMALL, _LARGER = 3, 4
"""The elements of each sort. Of two nodes, one is in every quorum, so wrong lemmas would do."""
_ROUNDS = 12


class SupportSearch:
    """The search for one protocol. `known` gives the formula that a name in a support denotes."""

    def __init__(self, encoding: Encoding, known: Callable[[str], z3.BoolRef]) -> None:
        self._encoding, self._known = encoding, known
        self._lemmas: dict[int, GroundLemmas | None] = {}
        self._declared = 0

    def seems_false(self, query: Query, lemmas: Sequence[str]) -> bool:
        """Whether a query has a small counterexample even with all these lemmas."""
        models = self._models(query, _SMALL)
        return models is not None and models.exist(lemmas)

    def suggestions(
        self, query: Query, own: tuple[str, ...], offered: Sequence[str]
    ) -> Iterator[tuple[str, ...]]:
        """Supports that have `own` and few of the offered lemmas, preferably early ones.

        Ask for the next one if Z3 has failed. That has one of two reasons: larger sizes need a
        further lemma, or the argument with these lemmas is too hard. So each round first adds
        lemmas, and the next one avoids those that have failed. A support may be repeated.
        """
        small = self._models(query, _SMALL)
        support = small.excluded_by(own, offered) if small else None
        if small is None or support is None:
            return
        yield support
        # The preferred lemmas may be a detour. Finding that out costs less than the larger size.
        other = small.excluded_by(own, sorted(offered, key=support.__contains__))
        if other is not None and len(other) <= len(support) and set(other) != set(support):
            yield other
        larger = self._models(query, _LARGER) or small
        failures = Counter[str]()
        for _ in range(_ROUNDS):
            chosen = support or own
            support = larger.excluded_by(chosen, offered)
            if support is not None and support != chosen:
                # The new lemmas may replace some that helped only in the smaller size.
                support = larger.excluded_by(own, support[::-1])
            if support is None or support == own:
                return  # the query is false, or these sizes say nothing about it
            yield support
            failures.update(support)
            support = small.excluded_by(own, sorted(offered, key=failures.__getitem__))

    def _models(self, query: Query, size: int) -> SmallModels | None:
        """None if the formulas cannot be expanded for this size."""
        if query.is_arithmetic:
            return None
        # A query may have been the first to mention a variable, and so have added its axioms.
        declared = len(self._encoding.axioms) + len(self._encoding.totality)
        if declared != self._declared:
            self._lemmas, self._declared = {}, declared
        if size not in self._lemmas:
            self._lemmas[size] = self._ground_lemmas(size)
        lemmas = self._lemmas[size]
        try:
            return None if lemmas is None else SmallModels(lemmas, query)
        except GroundingError:
            return None

    def _ground_lemmas(self, size: int) -> GroundLemmas | None:
        encoding = self._encoding
        names = (*encoding.facts, *encoding.lemmas, *encoding.theorems, *encoding.totality)
        lemmas = {name: self._known(name) for name in names}
        ordered = [sort.name for sort in encoding.ir.sorts if sort.ordered]
        try:
            return GroundLemmas(Grounding(ordered, size), encoding.axioms, lemmas)
        except GroundingError:
            return None
