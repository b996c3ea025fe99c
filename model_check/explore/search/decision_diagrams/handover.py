"""Starts an explicit-state search, and switches to decision diagrams once it turns out large.

A small search ends before the code for diagrams would be compiled. If the diagrams give up, the
explicit-state search resumes.
"""

import math
from dataclasses import replace

from ionian.model_check.explore.common.contract import Options, ending_in_order
from ionian.model_check.explore.common.estimate import estimate
from ionian.model_check.explore.common.stages import Cause, Ending, LimitReached, Unsuited
from ionian.model_check.explore.search.breadth_first.explorer import Explorer
from ionian.model_check.explore.search.decision_diagrams import split
from ionian.model_check.explore.search.decision_diagrams.search import DiagramSearch
from ionian.model_check.explore.search.decision_diagrams.sweep import WORK_PER_STATE
from ionian.model_check.explore.search.decision_diagrams.task import NO_HEAP, SLOWER
from ionian.model_check.explore.search.endings import ending_of
from ionian.spec.language import Protocol

LARGE = 1_500_000
"""Exploring this many states takes about as long as compiling the code for diagrams."""
_LEAST_FOR_AN_ESTIMATE = 10_000
_LEVELS_AHEAD = 5
_AGAIN_AT = 16
"""If diagrams were slower, they are retried once the search has grown by this factor."""
MAX_TURNS = 4
"""How often diagrams are tried. The last turn comes after billions of states."""


def without_diagrams(reason: split.Unsuited) -> Unsuited:
    """The ending of diagrams that gave up. A lack of memory is one that the user can remedy."""
    warning = f"the search continues without decision diagrams, which is slower: {reason}"
    return Unsuited(Cause.METHOD, str(reason), warning if str(reason) == NO_HEAP else "")


class Handover:
    """Two searches that alternate. The explicit-state search pauses in between."""

    def __init__(self) -> None:
        self._explorer: _PausingExplorer | None = None
        self._turns = 0

    def until_large(self, protocol: Protocol, options: Options) -> Ending:
        """Begin or resume the explicit-state search."""
        explorer = self._explorer = self._explorer or _PausingExplorer(protocol, options)
        outcome = explorer.run()
        if explorer.is_paused and not outcome.stopped:
            return Unsuited(Cause.METHOD, "the search is large")
        return ending_of(protocol, options, outcome)

    def diagrams(self, protocol: Protocol, options: Options) -> Ending:
        """Try decision diagrams, for about half as long as the explicit-state search has run."""
        assert self._explorer is not None
        so_far, self._turns = self._explorer.outcome, self._turns + 1
        states = max(LARGE, so_far.distinct_states)
        try:
            with ending_in_order(so_far):
                ended = DiagramSearch(protocol, options, WORK_PER_STATE * states // 2).run()
        except split.Unsuited as reason:
            is_worth_a_turn = str(reason) == SLOWER and self._turns < MAX_TURNS
            self._explorer.next_pause = _AGAIN_AT * states if is_worth_a_turn else math.inf
            return without_diagrams(reason)
        if so_far.stopped:
            return LimitReached(so_far)
        if ended.stopped and ended.distinct_states < so_far.distinct_states and not ended.warnings:
            seconds = self._explorer.seconds()
            return LimitReached(replace(so_far, stopped=ended.stopped, seconds=seconds))
        ended.seconds += so_far.seconds
        ended.compile_seconds += so_far.compile_seconds
        return ending_of(protocol, options, ended)


class _PausingExplorer(Explorer):
    """`run` returns after a level that shows the search to be large. The next call resumes it."""

    next_pause: float = 0
    is_paused = False

    def enter(self) -> None:
        if self.is_paused:
            self.is_paused, self.began = False, self._began_before_pause
        else:
            super().enter()

    def end_level(self) -> None:
        super().end_level()
        is_due = self.outcome.distinct_states >= self.next_pause
        self.is_paused = is_due and self._has_work() and self._is_large()
        self._began_before_pause: float = self.began

    def audit(self) -> None:
        if not self.is_paused:
            super().audit()

    def _has_work(self) -> bool:
        return not self.is_paused and super()._has_work()

    def _is_large(self) -> bool:
        out = self.outcome
        if out.distinct_states < _LEAST_FOR_AN_ESTIMATE or len(out.levels) < 2:
            return False
        growth = out.levels[-1] / out.levels[-2]
        if growth >= 1 and out.distinct_states + out.levels[-1] * growth**_LEVELS_AHEAD >= LARGE:
            return True
        expected = estimate(out.levels)
        return expected is not None and expected[0] - out.distinct_states >= LARGE
