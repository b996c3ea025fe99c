"""Runs jobs about one program in worker processes, for the checker and for the search.

Threads would mostly wait for the GIL. A fork inherits the program. A spawned process must load the
spec again, because its classes cannot be sent, and works only if it then has the same program.
"""

import gc
import multiprocessing
import time
from collections.abc import Callable, Collection, Generator, Iterator, Sequence
from contextlib import closing
from dataclasses import dataclass, fields
from functools import cache, partial
from typing import NoReturn

from ionian.language.types import SortType
from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.certify.checker.rounds.graph import ANSWER_TYPES
from ionian.model_check.explore.certify.checker.rounds.program import Program
from ionian.model_check.explore.certify.checker.rounds.structure import Structure
from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.certificate import TooLarge
from ionian.model_check.explore.common.contract import NotCompilable, Stopped
from ionian.model_check.explore.common.round_certificate import Plan
from ionian.model_check.explore.native.compiling import compiler
from ionian.model_check.explore.saved.spec_digest import spec_digest
from ionian.platforms.children import StartMethod, as_internal_error, start_method
from ionian.platforms.garbage import rare_collections
from ionian.platforms.resources import SEARCH_WORKER_BYTES
from ionian.platforms.workers import Worker, share
from ionian.spec.language import IonianError, Protocol

_OFTEN, _SELDOM = 0.25, 1.5
"""The seconds between two measurements of the memory, near the limit and far below it."""


class NoWorkers(Exception):
    """The workers cannot start, or lack memory. One process may still do all the work."""


class _TooManyWorkers(Exception):
    """Together, the processes exceed the memory limit."""


@dataclass(frozen=True)
class _Numbered[T]:
    number: int
    value: T


@dataclass
class Processes:
    """The terms on which workers may start.

    Attributes:
        max_memory: The limit for this process and its workers together.
        load: Loads the spec in a spawned process. Without it, workers can only be forked.
        meanwhile: Other work for this process, once the workers have their first jobs. It gets a
            function to call often, which raises at the memory limit.
        peak_memory: The most that all processes have held so far.
    """

    count: int
    max_memory: int | None = None
    load: Callable[[], Protocol] | None = None
    meanwhile: Callable[[Callable[[], None]], None] | None = None
    peak_memory: int = 0
    _measure_at: float = 0.0
    _max_count: int | None = None
    """The most workers to start, after a larger number has exceeded the memory limit."""

    def are_repaid(self, work: int, least_to_fork: int, least_to_spawn: int) -> bool:
        """Whether workers can start, and some counted work is worth their start."""
        if self.count < 2 or multiprocessing.current_process().daemon:
            return False
        if start_method() is StartMethod.FORK:
            return work >= least_to_fork
        return self.load is not None and work >= least_to_spawn

    def parts[T](
        self, items: Sequence[T], cuts: Collection[int], most: int
    ) -> Iterator[Sequence[T]]:
        """Consecutive parts that together have each item once. They end at `cuts` if possible.

        Each job has a fixed cost, so the first parts are large. The last ones are small, so that
        all workers end at about the same time.
        """
        start, total = 0, len(items)
        while start < total:
            share_of_rest = max((total - start) // 2, total // 5) // self.count
            size = min(most, max(share_of_rest, 1 + most // 10))
            near = (cut for cut in (*cuts, total) if start < cut <= start + 3 * size)
            wanted = start + size
            end = min(near, key=lambda cut: abs(cut - wanted), default=wanted)
            yield items[start:end]
            start = end

    def results[T, R](
        self,
        program: Program,
        work: Callable[[Program, T], R],
        jobs: Sequence[T],
        poll: Callable[[], None],
        own_job: Callable[[], None] = lambda: None,
    ) -> Generator[R]:
        """The result of every job, in order. Close the generator to end the processes.

        `own_job` runs in this process, before the last worker begins.

        Raises NoWorkers, a job's Rejected or TooLarge, or Stopped if a worker has died.
        """
        done, once = 0, cache(own_job)
        while done < len(jobs):
            room = memory.limit_of(self.max_memory) - memory.held()
            count = min(self.count, self._max_count or self.count, room // SEARCH_WORKER_BYTES)
            if count < 2:
                raise NoWorkers
            results = self._results_of(count, program, work, jobs[done:], poll, once)
            try:
                with closing(results):
                    for result in results:
                        done += 1
                        yield result
            except _TooManyWorkers:
                self._max_count = (count + 1) // 2

    def _results_of[T, R](
        self,
        count: int,
        program: Program,
        work: Callable[[Program, T], R],
        jobs: Sequence[T],
        poll: Callable[[], None],
        own_job: Callable[[], None],
    ) -> Generator[R]:
        started: list[int] = []

        def new_worker() -> Worker[_Numbered[T], _Numbered[R | Exception]]:
            try:
                worker = Worker(partial(_begin, self._source(program), work), _lost)
            except IonianError:
                raise NoWorkers from None
            assert worker.process.pid is not None
            started.append(worker.process.pid)
            return worker

        numbered = [_Numbered(number, job) for number, job in enumerate(jobs)]
        done: dict[int, R | Exception] = {}
        watch = partial(self._watch, started, poll)
        with closing(share(numbered, new_worker, count, watch, own_job)) as answers:
            for job in numbered:
                while job.number not in done:
                    answer = next(answers)
                    done[answer.number] = answer.value
                result = done.pop(job.number)
                if isinstance(result, Exception):
                    raise result
                yield result

    def _source(self, program: Program) -> Program | _Description:
        if start_method() is StartMethod.FORK:
            compiler.address_of(program.code.answer, ANSWER_TYPES, 0)  # or each fork compiles it
            return program
        if self.load is None:
            raise NoWorkers
        return _Description(program, self.load)

    def _watch(self, workers: list[int], poll: Callable[[], None]) -> None:
        poll()
        if task := self.meanwhile:
            self.meanwhile = None
            task(partial(self._measure, workers))
        self._measure(workers)

    def _measure(self, workers: list[int]) -> None:
        if time.monotonic() >= self._measure_at:
            held, limit = memory.held_with(workers), memory.limit_of(self.max_memory)
            self.peak_memory = max(self.peak_memory, held)
            if held > limit:
                raise _TooManyWorkers  # if `meanwhile` catches this, the next call measures again
            self._measure_at = time.monotonic() + (_OFTEN if 4 * held > limit else _SELDOM)


def _lost(_job: object, _reason: str, _seconds: float) -> NoReturn:
    raise Stopped("a worker process has died")


class _Description:
    """A program in a form that can be sent."""

    def __init__(self, program: Program, load: Callable[[], Protocol]) -> None:
        structure = program.structure
        self.load, self.digest = load, _digest(program)
        self.messages = structure.messages
        self.properties = [each.name for each in structure.claim.properties]
        self.invariants = [each.name for each in structure.invariants]
        self.refinement = structure.refinement.name if structure.refinement else None
        self.plan = Plan(**{each.name: getattr(program.plan, each.name) for each in fields(Plan)})

    def program(self) -> Program | None:
        """None if the spec is no longer the same. Its file may have been edited in any way."""
        try:
            program = Program(self._structure(self.load()), self.plan)
        except Exception:
            return None
        return program if _digest(program) == self.digest else None

    def _structure(self, protocol: Protocol) -> Structure:
        spec = protocol.ir
        properties = tuple(each for each in spec.properties if each.name in self.properties)
        refinement = next((x for x in spec.refinements if x.name == self.refinement), None)
        claim = Claim(protocol, tuple(protocol.initial_states()), properties, refinement)
        node = spec.variable(self.plan.rank).keys[0]
        assert isinstance(node, SortType)
        return Structure(claim, node, self.messages, self.invariants, self.plan.hidden)


def _digest(program: Program) -> str:
    """The code has the scope and the quorums, as far as steps and invariants depend on them."""
    structure, protocol = program.structure, program.structure.protocol
    claim = structure.node, structure.invariants, structure.on_steps, structure.refinement
    initial = program.layout.pack(structure.initial)
    return spec_digest(protocol.ir, claim, sorted(protocol.without), initial, program.code.source)


def _begin[T, R](
    source: Program | _Description, work: Callable[[Program, T], R]
) -> Callable[[_Numbered[T]], _Numbered[R | Exception]]:
    program = source if isinstance(source, Program) else source.program()
    gc.freeze()

    def result_of(job: T) -> R | Exception:
        gc.collect()  # the heap of the last job is part of a cycle
        try:
            with rare_collections():
                return work(program, job) if program else NoWorkers()
        except Rejected as reason:
            return Rejected(str(reason))  # its subclasses cannot be sent
        except TooLarge as limit:
            return limit
        except MemoryError, IonianError, NotCompilable:  # the parent reports these if they recur
            return NoWorkers()
        except Exception as error:  # it must wait: an earlier job may reject what has caused it
            return as_internal_error(error)

    return lambda job: _Numbered(job.number, result_of(job.value))
