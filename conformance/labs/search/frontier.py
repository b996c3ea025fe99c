"""The main loop of the search: which state to explore next, and which runs to have graded.

There are far too many states to explore while a student is waiting. So the search has a budget of
*effort*, which it spends on exchanges, on calls of the student's handlers, and on proposed runs. It
knows no protocol: a `Model` of `steps.py` supplies the exchanges, and classifies what they reach.
"""

from collections import Counter
from collections.abc import Hashable, Iterator
from dataclasses import dataclass, field
from heapq import heappop, heappush
from typing import Any, NamedTuple

from ionian.conformance.labs.search.steps import Model, Run, Step

_COST_OF_A_HANDLER = 8
"""The effort of one call of the student's code. An exchange whose steps are all cached costs 1."""
_COST_OF_A_PROPOSAL = 300
"""The effort of one run that the checker must repeat."""


class ProposedRun(NamedTuple):
    """A run for the checker."""

    steps: list[Step[Any]]
    cut_off: int | None = None
    """If there is such a node, the others must then recover without it."""


@dataclass(order=True, slots=True)
class _Waiting:
    """A state in the queue. The least repetitive one comes first, and then the oldest."""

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
        """Yield the runs that are worth grading, because grading all would take too long.

        A run qualifies if it is the first to take some kind of step, to look unsafe in some way, or
        to reach some kind of state from which two nodes must recover without the third.
        """
        model = self._model
        while self._waiting and _COST_OF_A_HANDLER * model.executed < self._effort:
            earlier = heappop(self._waiting).run
            for exchange in model.exchanges(earlier):
                self._effort -= 1
                run = earlier.copy()
                kinds_before = len(model.kinds)
                exchange(run)
                proposed = [*self._visit(run)] if run.nodes != earlier.nodes else []
                if len(model.kinds) > kinds_before and not proposed:
                    proposed = [ProposedRun(run.steps)]
                self._effort -= _COST_OF_A_PROPOSAL * len(proposed)
                yield from proposed

    def _visit(self, run: Run[Any]) -> Iterator[ProposedRun]:
        """Queue a run's last state if it is new, and propose the run for each new situation."""
        aspects = self._model.aspects(run)
        if (state := frozenset(aspects)) in self.states:
            return
        self.states.add(state)
        repetitions = min(self._aspects[aspect] for aspect in aspects)
        self._aspects.update(aspects)
        heappush(self._waiting, _Waiting(repetitions, len(self.states), run))
        # A new suspicion counts as a new kind of step, so `proposals` proposes this run.
        self._model.kinds.add(self._model.suspicion(run))
        if repetitions:  # each aspect of this state was seen before
            return
        for situation in self._model.situations(run):
            if situation.kind not in self._situations:
                self._situations.add(situation.kind)
                yield ProposedRun(run.steps, situation.cut_off)
