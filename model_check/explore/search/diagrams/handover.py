"""Begins a search state by state, and hands it over to diagrams once it turns out large.

A small search ends before diagrams would be compiled. If diagrams give up, the search over single
states goes on where it was.
"""

from __future__ import annotations

import math

from ionian.model_check.explore.common.contract import Options, Outcome, Stopped
from ionian.model_check.explore.common.estimate import estimate
from ionian.model_check.explore.search.breadth_first.explorer import Explorer
from ionian.model_check.explore.search.diagrams.search import DiagramSearch
from ionian.model_check.explore.search.diagrams.split import Unsuited
from ionian.model_check.explore.search.diagrams.sweep import WORK_PER_STATE
from ionian.model_check.explore.search.diagrams.task import SLOWER
from ionian.spec.language import Protocol

LARGE = 1_500_000
"""So many states take about as long as it takes to compile for diagrams."""
_LEAST_FOR_AN_ESTIMATE = 10_000
_LEVELS_AHEAD = 5
_AGAIN_AT = 16
"""Diagrams that were slower get more time when the search has so many times more states."""


def explore_with_diagrams(protocol: Protocol, options: Options) -> Outcome:
    """Use diagrams at once, or for a large search, as the options say."""
    if options.diagrams:
        try:
            return DiagramSearch(protocol, options).run()
        except Unsuited as reason:
            no_diagrams = str(reason)
        outcome = Explorer(protocol, options).run()
        outcome.no_diagrams = no_diagrams
        return outcome
    try:
        return _Beginning(protocol, options).run()
    except _Answered as answered:
        return answered.outcome


class _Answered(Exception):
    def __init__(self, outcome: Outcome) -> None:
        self.outcome = outcome


class _Beginning(Explorer):
    next_try: float = 0

    def end_level(self) -> None:
        super().end_level()
        out = self.outcome
        if out.distinct_states < self.next_try or not self._goes_on() or not self._is_large():
            return
        states, seconds = max(LARGE, out.distinct_states), self.seconds()
        try:
            found = DiagramSearch(self.protocol, self.options, WORK_PER_STATE * states // 2).run()
        except Unsuited as reason:
            out.no_diagrams = str(reason)
            self.next_try = _AGAIN_AT * states if out.no_diagrams == SLOWER else math.inf
            return
        if found.stopped and found.distinct_states < out.distinct_states and not found.warnings:
            raise Stopped(found.stopped)
        paused = self.code.compile_seconds - self.compiled_for
        found.seconds += seconds - paused
        found.compile_seconds += out.compile_seconds + paused
        raise _Answered(found)

    def _is_large(self) -> bool:
        out = self.outcome
        if out.distinct_states < _LEAST_FOR_AN_ESTIMATE or len(out.levels) < 2:
            return False
        growth = out.levels[-1] / out.levels[-2]
        if growth >= 1 and out.distinct_states + out.levels[-1] * growth**_LEVELS_AHEAD >= LARGE:
            return True
        expected = estimate(out.levels)
        return expected is not None and expected[0] - out.distinct_states >= LARGE
