"""Random walks without a search, in scopes that are too large for one.

The work is a list of jobs. Each has a scope, a seed and a fixed effort, and threads take them in
order. The first job in the list that finds a violation counts. So the result does not depend on
the number of threads, or on their speed.
"""

import math
import threading
from collections import deque
from collections.abc import Callable, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, wait
from dataclasses import dataclass, replace
from functools import cached_property

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import NotCompilable, Options, unreduced
from ionian.model_check.explore.common.cost import is_costly
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.interpreted.shortening import shortened
from ionian.model_check.explore.prepare.normal_form.steps import searched
from ionian.model_check.explore.search.program.engine import generating
from ionian.model_check.explore.search.walks.corpus import WALKER_BYTES, CorpusEngine, CorpusWalker
from ionian.model_check.shared.running.history import unread_history, with_history
from ionian.model_check.shared.running.trace import Trace, first_invalid_step
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.platforms.progress import doing
from ionian.platforms.threads import ThreadPool
from ionian.spec.language import Protocol

JOB_EFFORT = 10.0
"""The most nominal seconds of one job. A walker needs about as many to fill its corpus."""
_WALKS_PER_CALL = 64
_SHARE_OF_MEMORY = 0.25
_POLL_SECONDS = 0.1


@dataclass
class WalkedScope:
    """A scope to walk in, and how far its walks have come."""

    protocol: Protocol
    options: Options
    """Only its constraints, depth and limits matter, and its properties, which it must name."""
    effort: float
    """The nominal seconds of all its walks."""
    walks: int = 0
    finished_jobs: int = 0
    obstacle: str = ""
    """Why there can be no walks in this scope."""

    @property
    def jobs(self) -> int:
        """The number of seeds among which its effort is divided."""
        return math.ceil(self.effort / JOB_EFFORT)

    @property
    def is_finished(self) -> bool:
        """Whether all its walks were taken, without a violation."""
        return self.finished_jobs == self.jobs

    @cached_property
    def engine(self) -> CorpusEngine | None:
        """The compiled walks. None if there is an obstacle."""
        if is_costly(self.protocol):
            self.obstacle = "a single state takes too long"
            return None
        spec = self.protocol.ir
        named = (*(self.options.properties or ()), *self.options.constraints)
        ignored = unread_history(spec, *(each for each in spec.properties if each.name in named))
        options = replace(unreduced(self.options), deadlock=False, ignored=ignored)
        try:
            engine = CorpusEngine(searched(self.protocol, options), options)
            engine.compile(lambda: CorpusWalker(engine, 0).walk(0))
        except NotCompilable as error:
            self.obstacle = error.args[0]
            return None
        return engine


@dataclass(frozen=True)
class _Ending:
    """The end of a job."""

    scope: WalkedScope
    walks: int
    path: list[int] | None


def walk(
    scopes: Sequence[WalkedScope], options: Options, poll: Callable[[float], None], seed: int = 0
) -> Trace | None:
    """The run to a violation, if the walks find one. The scopes take turns.

    `options` has the number of workers and the memory. `poll` is called often with the share of
    the jobs that have begun, and may raise to end the walks.
    """
    turns = range(max((scope.jobs for scope in scopes), default=0))
    left = [scope for scope in scopes if not scope.is_finished]
    waiting = deque((scope, turn) for turn in turns for scope in left if turn < scope.jobs)
    count = len(waiting)
    room = int(_SHARE_OF_MEMORY * memory.limit_of(options.max_memory) // WALKER_BYTES)
    threads = max(1, min(options.workers, room))
    started = deque[Future[_Ending]]()
    is_over = threading.Event()
    with ThreadPool(threads) as pool:
        try:
            while waiting or started:
                poll(1 - len(waiting) / count)
                if any(job.done() and job.result().path for job in started):
                    waiting.clear()
                running = [job for job in started if not job.done()]
                if started and started[0].done():
                    if run := _run_of(started.popleft().result()):
                        return run
                elif waiting and len(running) < threads:
                    scope, turn = waiting.popleft()
                    if engine := scope.engine:
                        own_seed = seed * len(turns) + turn
                        started.append(pool.submit(_job, scope, engine, own_seed, is_over))
                else:
                    wait(running, _POLL_SECONDS, FIRST_COMPLETED)
        finally:
            is_over.set()
    return None


def _job(scope: WalkedScope, engine: CorpusEngine, seed: int, is_over: threading.Event) -> _Ending:
    walker = CorpusWalker(engine, seed)
    until = scope.effort / scope.jobs
    path = None
    with generating():
        while path is None and walker.effort() < until and not is_over.is_set():
            path = walker.walk(_WALKS_PER_CALL)
    return _Ending(scope, walker.walks, path)


def _run_of(ending: _Ending) -> Trace | None:
    """Count a job. If it has found a violation, CPython replays that in the spec itself."""
    scope = ending.scope
    scope.walks += ending.walks
    if ending.path is None or scope.engine is None:
        scope.finished_jobs += 1
        return None
    with doing("shortening the run that a random walk has found"):
        found = with_history(scope.protocol, scope.engine.counterexample(ending.path))
        if found is None:
            scope.obstacle = "a property fails in a run whose history needs a key beyond the scope"
            return None
        # The constraints have only guided the walk, and a run without them may be much shorter.
        checks = Checks(scope.protocol, (found.violates,), ())
        run = shortened(checks, found.initial, [step for step, _ in found.steps])
    if run is None or first_invalid_step(scope.protocol, run):
        raise EngineError("internal error: CPython cannot replay a random walk; please report it")
    return run
