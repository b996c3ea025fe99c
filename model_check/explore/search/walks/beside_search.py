"""Gives random walks a growing share of a long search's effort.

A breadth-first search may need days to reach a violation that is forty steps deep. Walks often
find one in seconds. They run on as many threads as the search has.
"""

import itertools
from contextlib import suppress
from dataclasses import replace
from functools import partial

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import NotCompilable, Options, Violation, unreduced
from ionian.model_check.explore.common.cost import is_costly
from ionian.model_check.explore.common.effort import Turns
from ionian.model_check.explore.prepare.normal_form.steps import searched
from ionian.model_check.explore.search.program.engine import generating
from ionian.model_check.explore.search.walks.corpus import WALKER_BYTES, CorpusEngine, CorpusWalker
from ionian.model_check.explore.search.walks.time_share import seconds_for_walks
from ionian.platforms.progress import doing
from ionian.platforms.threads import ThreadPool
from ionian.spec.language import Protocol

_BETWEEN_TURNS, _TURN, _COMPILING = 0.5, 0.05, 0.5
"""The nominal seconds of each worker. All of them wait for the compiler."""
_WALKS_PER_CALL = 64
_SHARE_OF_MEMORY = 0.1


class WalksBesideSearch:
    """The walks of one request. They continue if one search replaces another."""

    def __init__(self, protocol: Protocol, options: Options) -> None:
        self._options = replace(unreduced(options), as_written=False, deadlock=False)
        self._protocol = searched(protocol, self._options)

    def turns(self) -> Turns:
        """Walk whenever the search has earned it. The first walker with a violation counts."""
        walkers, walked = list[CorpusWalker](), _COMPILING
        with suppress(NotCompilable):  # the search itself may still have room
            for seconds in itertools.count(0, _BETWEEN_TURNS):
                yield seconds * self._options.workers
                while walked < seconds_for_walks(seconds):
                    if not (walkers := walkers or self._new_walkers()):
                        return None
                    with ThreadPool(len(walkers)) as pool, generating():
                        runs = list(pool.map(_walk, walkers))
                    if run := next(filter(None, runs), None):
                        return partial(_violation, walkers[0].engine, run)
                    walked += _TURN
        return None

    def _new_walkers(self) -> list[CorpusWalker]:
        room = _SHARE_OF_MEMORY * memory.limit_of(self._options.max_memory)
        count = min(self._options.workers, int(room // WALKER_BYTES))
        if not count or is_costly(self._protocol):  # a single walk could then outlast the search
            return []
        engine = CorpusEngine(self._protocol, self._options)
        walkers = (memory.if_it_fits(partial(CorpusWalker, engine, seed)) for seed in range(count))
        return list(filter(None, walkers))


def _walk(walker: CorpusWalker) -> list[int] | None:
    until, run = walker.effort() + _TURN, None
    while run is None and walker.effort() < until:
        run = walker.walk(_WALKS_PER_CALL)
    return run


def _violation(engine: CorpusEngine, run: list[int]) -> Violation:
    with doing("shortening the run that a random walk has found"):
        trace = engine.counterexample(run)
    return Violation(trace.violates, (), trace, by_walk=True)
