"""Chooses the next state of the search, and the runs that the checker gets."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator
from dataclasses import dataclass, field
from heapq import heappop, heappush
from typing import Any, NamedTuple

from ionian.conformance.labs.search.steps import Model, Run, Step

_COST_OF_A_HANDLER = 8
"""An exchange whose steps are all known costs 1."""
_COST_OF_A_PROPOSAL = 300


class ProposedRun(NamedTuple):
    """A run for the checker."""

    steps: list[Step[Any]]
    cut_off: int | None = None
    """If there is such a node, the others must then recover without it."""


@dataclass(order=True, slots=True)
class _Waiting:
    repetitions: int
    """How many earlier states have the rarest aspect of this one."""
    number: int
    run: Run[Any] = field(compare=False)


class Search:
    """Breadth-first, except that a state waits if all its aspects are known from other states.

    So the search reaches the last term early, and the limit only cuts off states that combine known
    aspects. It counts effort instead of time, so each machine gives the same grade.
    """

    def __init__(self, start: Run[Any], effort: int) -> None:
        self._model: Model[Any] = start.model
        self._effort = effort
        self._waiting = [_Waiting(0, 0, start)]
        self._aspects = Counter[Hashable]()
        self._situations: set[Hashable] = set()
        self.states: set[frozenset[Hashable]] = set()

    def proposals(self) -> Iterator[ProposedRun]:
        """The first run with each kind of step, each suspicion and each situation."""
        model = self._model
        while self._waiting and _COST_OF_A_HANDLER * model.executed < self._effort:
            earlier = heappop(self._waiting).run
            for exchange in model.exchanges(earlier):
                self._effort -= 1
                run, known = earlier.copy(), len(model.kinds)
                exchange(run)
                found = [*self._visit(run)] if run.nodes != earlier.nodes else []
                if len(model.kinds) > known and not found:
                    found = [ProposedRun(run.steps)]
                self._effort -= _COST_OF_A_PROPOSAL * len(found)
                yield from found

    def _visit(self, run: Run[Any]) -> Iterator[ProposedRun]:
        aspects = self._model.aspects(run)
        if (state := frozenset(aspects)) in self.states:
            return
        self.states.add(state)
        repetitions = min(self._aspects[aspect] for aspect in aspects)
        self._aspects.update(aspects)
        heappush(self._waiting, _Waiting(repetitions, len(self.states), run))
        self._model.kinds.add(self._model.suspicion(run))
        for situation in () if repetitions else self._model.situations(run):
            if situation.kind not in self._situations:
                self._situations.add(situation.kind)
                yield ProposedRun(run.steps, situation.cut_off)
