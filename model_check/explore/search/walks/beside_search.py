"""Gives random walks a growing share of a long search's time.

A breadth-first search may need days to reach a violation that is forty steps deep. Walks often
find one in seconds. Every search reports its progress twice a second, and the walks take their
turns at these moments, on as many threads as the search has.
"""

from __future__ import annotations

import time
from dataclasses import replace
from functools import partial

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import (
    NotCompilable,
    Options,
    Outcome,
    Progress,
    Stopped,
    Violation,
    unreduced,
)
from ionian.model_check.explore.common.cost import is_costly
from ionian.model_check.explore.common.stages import Ending, Search, Unsuited, Violated
from ionian.model_check.explore.prepare.normal_form.steps import searched
from ionian.model_check.explore.search.program.engine import generating
from ionian.model_check.explore.search.walks.corpus import WALKER_BYTES, CorpusEngine, CorpusWalker
from ionian.model_check.explore.search.walks.time_share import seconds_for_walks
from ionian.model_check.shared.process.progress import doing
from ionian.model_check.shared.process.threads import ThreadPool
from ionian.spec.language import Protocol

_LONGEST_TURN, _SHORTEST_TURN, _CALL_SECONDS = 0.5, 0.05, 0.01
_COMPILING = 6
"""Compiling the walks takes about this many times as long as generating their program."""
_SHARE_OF_MEMORY = 0.1


class WalksBesideSearch:
    """The walks of one request. They continue if one search replaces another."""

    def __init__(self, protocol: Protocol, options: Options) -> None:
        self._protocol = protocol
        self._options = replace(unreduced(options), as_written=False, deadlock=False)
        self._walkers: list[CorpusWalker] | None = None
        self._run: list[int] | None = None
        self._searched = self._walked = 0.0
        self._least_turn = _SHORTEST_TURN
        self._searching_since: float | None = None

    def around(self, search: Search, protocol: Protocol, options: Options) -> Ending:
        """Run a search, and end it if a walk finds a violation first."""
        self._searching_since = time.perf_counter()
        ending = search(protocol, replace(options, progress=self._at_progress))
        self._searching_since = None
        if self._run is None:
            return ending
        if isinstance(ending, Violated):  # it was finishing a level, and has the shorter run
            return Violated(replace(ending.outcome, stopped=""))
        so_far = Outcome() if isinstance(ending, Unsuited) else ending.outcome
        assert self._walkers
        with doing("shortening the run that a random walk has found"):
            trace = self._walkers[0].engine.counterexample(self._run)
        violation = Violation(trace.violates, (), trace, by_walk=True)
        return Violated(replace(so_far, violation=violation, stopped="", warnings=[]))

    def _at_progress(self, progress: Progress) -> None:
        if self._options.progress is not None:
            self._options.progress(progress)
        if self._searching_since is None:
            return
        began = time.perf_counter()
        self._searched += began - self._searching_since
        due = seconds_for_walks(self._searched) - self._walked
        if due >= self._least_turn and self._run is None:
            try:
                self._take_turn(began + min(due, _LONGEST_TURN))
            except NotCompilable:  # the search itself may still have room
                self._walkers = []
        self._searching_since = time.perf_counter()
        self._walked += self._searching_since - began
        if self._run is not None:
            raise Stopped("a random walk has found a violation")

    def _take_turn(self, until: float) -> None:
        """The first turn only generates the program. The next must also pay for compiling it."""
        if self._walkers is None:
            began = time.perf_counter()
            self._walkers = self._new_walkers()
            self._least_turn = _COMPILING * (time.perf_counter() - began)
        elif self._walkers:
            self._least_turn = _SHORTEST_TURN
            with ThreadPool(len(self._walkers)) as pool, generating():
                list(pool.map(partial(self._walk, until), self._walkers))

    def _new_walkers(self) -> list[CorpusWalker]:
        room = _SHARE_OF_MEMORY * memory.limit_of(self._options.max_memory)
        count = min(self._options.workers, int(room // WALKER_BYTES))
        protocol = searched(self._protocol, self._options)
        if not count or is_costly(protocol):  # a single walk could then outlast the search
            return []
        engine = CorpusEngine(protocol, self._options)
        walkers = (memory.if_it_fits(partial(CorpusWalker, engine, seed)) for seed in range(count))
        return list(filter(None, walkers))

    def _walk(self, until: float, walker: CorpusWalker) -> None:
        walks = 1
        while self._run is None and (began := time.perf_counter()) < until:
            if (run := walker.walk(walks)) is not None:
                self._run = run
            if time.perf_counter() - began < _CALL_SECONDS:
                walks = min(2 * walks, 1 << 12)
