"""A sweep whose large rounds are expanded by worker processes.

The exits of the first boxes of a round begin its *branches*. A worker searches some branches in an
empty heap, so its result depends only on its job. This process adds the results to its own heap in
the order of the jobs. It then sweeps the round as usual, but finds nearly every box expanded.

The messages that a local state needs depend on all paths to it. If two heaps disagree on them, or a
worker meets an error, this process searches the round alone. After a worker's violation, it keeps
the results so far, and finds the violation itself. So no worker decides a verdict.

A violation often comes early in the sweep's order, but in a job that waits behind large ones. So
this process searches the first boxes itself, and ends the workers if it meets a violation. The next
attempt at that round will probably meet one too, so it searches further before it starts any
workers.
"""

from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass, replace

from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes
from ionian.model_check.explore.certify.checker.rounds.graph import Graph
from ionian.model_check.explore.certify.checker.rounds.invariants import Invariants
from ionian.model_check.explore.certify.checker.rounds.processes import NoWorkers, Processes
from ionian.model_check.explore.certify.checker.rounds.program import Program
from ionian.model_check.explore.common.certificate import TooLarge
from ionian.model_check.explore.common.round_certificate import Box
from ionian.model_check.explore.search.rounds.kernel import explore
from ionian.model_check.explore.search.rounds.sweep import (
    Expansion,
    PossibleViolation,
    Successor,
    Sweep,
    Visit,
    grouped,
)
from ionian.model_check.explore.search.rounds.transfer import PackedSets, Unpacked, packed

STATES_TO_FORK, STATES_TO_SPAWN = 12_000, 100_000
"""After the effort for so many local states, the next round repays workers."""
_STATES_PER_BOX = 25
"""A box takes about as long as this many local states."""
BRANCHES_PER_JOB, _MAX_BOXES = 600, 50_000
"""The limits of a job. Its effort counts only once it has ended."""
FIRST_BOXES = 128
"""The boxes of a round that this process searches while its workers begin."""
_AFTER_VIOLATION = 4
"""After a violation, the next attempt at that round searches this many times as far alone."""


class _EnoughBoxes(Exception):
    """This process has searched its share of a round."""


class _EarlyViolation(Exception):
    """That share has a violation, so the round needs no workers."""


class _OutdatedJobs(Exception):
    """That share has outdated the round, which must begin again before workers can help."""


@dataclass(frozen=True)
class _Branch:
    start: int
    successor: Successor


@dataclass(frozen=True)
class _Job:
    rank: int
    joined: Collection[str]
    successors: list[list[Successor]]
    """For each of some first boxes, some of its successors."""
    sets: PackedSets


@dataclass(frozen=True)
class _Found:
    expansions: dict[Box, Expansion]
    sets: PackedSets
    has_violation: bool


class SharedSweep(Sweep):
    """A `Sweep` that may start some processes.

    The sweeps of a search share `boxes_to_violation`: for each rank, how far its last one was.
    """

    def __init__(
        self,
        processes: Processes,
        invariants: Invariants,
        joined: Collection[str],
        joined_at_last: Collection[str] = (),
        boxes_to_violation: dict[int, int] | None = None,
    ) -> None:
        super().__init__(invariants.boxes, invariants, joined, joined_at_last)
        self._processes = processes
        self._boxes_to_violation = {} if boxes_to_violation is None else boxes_to_violation

    def _round_from(
        self, starts: list[Visit], joined: Collection[str], poll: Callable[[], None]
    ) -> Iterator[PossibleViolation]:
        for violation in super()._round_from(starts, joined, poll):
            self._boxes_to_violation[violation.visit.rank] = len(self._round.visits) - len(starts)
            yield violation

    def _expand_ahead(
        self, starts: list[Visit], joined: Collection[str], poll: Callable[[], None]
    ) -> None:
        effort = self.graph.memory.locals.by_hash.count + _STATES_PER_BOX * self.count
        if not self._processes.are_repaid(effort, STATES_TO_FORK, STATES_TO_SPAWN):
            return
        to_violation = self._boxes_to_violation.get(self.boxes.rank, 0)
        # A round is usually several times as large as all earlier ones, so most of it remains.
        alone = min(_AFTER_VIOLATION * to_violation, len(self.visits))
        with suppress(_EarlyViolation):
            try:
                self._search_first(alone, joined, poll)
                self._share(joined, poll, lambda: self._search_first(FIRST_BOXES, joined, poll))
            except _OutdatedJobs:
                self._begin(starts)
                self._share(joined, poll, lambda: None)

    def _share(
        self, joined: Collection[str], poll: Callable[[], None], own_job: Callable[[], None]
    ) -> None:
        branches = self._branches(joined, poll)
        order, cuts = grouped([self._group_of(each.successor.exit) for each in branches])
        parts = self._processes.parts([branches[n] for n in order], cuts, BRANCHES_PER_JOB)
        jobs = [self._job(part, joined) for part in parts]
        if len(jobs) < 2:
            return
        results = self._processes.results(self.graph.program, _do, jobs, poll, own_job)
        try:
            with closing(results):
                for found in results:
                    self._adopt(found)
                    if found.has_violation or self._is_outdated:
                        return
                    poll()
        except NoWorkers, Rejected, TooLarge:
            if self.graph.memory.failure:
                raise  # the error is not a worker's, and this heap is of no further use
            self._is_outdated = True  # the round begins again

    def _search_first(self, count: int, joined: Collection[str], poll: Callable[[], None]) -> None:
        """Expand about so many boxes, in order. Raises _EarlyViolation or _OutdatedJobs."""
        begun = self._round
        starts = len(begun.visits)

        def poll_until_count() -> None:
            poll()
            if len(self._round.visits) - starts >= count:
                raise _EnoughBoxes

        # The copy shares only the expansions, because the sweep makes these visits again.
        no_exits: list[list[int]] = [[] for _ in range(starts)]
        self._round = replace(begun, visits=[*begun.visits], exits=no_exits, numbers={})
        try:
            with suppress(_EnoughBoxes):
                for number in range(starts):
                    if next(self._below([number], [], joined, poll_until_count), None):
                        raise _EarlyViolation
        finally:
            self._round = begun
        if self._is_outdated:
            raise _OutdatedJobs

    def _branches(self, joined: Collection[str], poll: Callable[[], None]) -> list[_Branch]:
        """Expand the first boxes. There are no branches if one has a violation."""
        branches: list[_Branch] = []
        for number, visit in enumerate(self._round.visits):
            poll()
            if self._expand(visit, joined):
                return []
            branches += (_Branch(number, x) for x in self._round.expanded[visit.seed].successors)
        return branches

    def _job(self, branches: Sequence[_Branch], joined: Collection[str]) -> _Job:
        by_start: dict[int, list[Successor]] = {}
        for each in sorted(branches, key=lambda each: each.start):
            by_start.setdefault(each.start, []).append(each.successor)
        successors = [each.successor for each in branches]
        sets = packed(self.graph, (x.seed for x in successors), (x.exit for x in successors))
        return _Job(self.boxes.rank, joined, list(by_start.values()), sets)

    def _adopt(self, found: _Found) -> None:
        here = Unpacked(self.graph, found.sets)
        for seed, each in found.expansions.items():
            expansion = Expansion(here.box(each.box), _translated(each.successors, here))
            self._round.expanded.setdefault(here.box(seed), expansion)


def _translated(successors: list[Successor], here: Unpacked) -> list[Successor]:
    return [Successor(here.box(each.seed), here.exit(each.exit)) for each in successors]


def _do(program: Program, job: _Job) -> _Found:
    boxes = Boxes(Graph(program, explore))
    boxes.enter(job.rank)
    here, sweep = Unpacked(boxes.graph, job.sets), Sweep(boxes, Invariants(boxes), job.joined)

    def poll() -> None:
        if sweep.count > _MAX_BOXES:
            raise TooLarge("a job has too many boxes")

    given = [_translated(each, here) for each in job.successors]
    expansions, has_violation = sweep.expansions_after(given, poll)
    successors = [successor for each in expansions.values() for successor in each.successors]
    listed = [*expansions, *(x.box for x in expansions.values()), *(x.seed for x in successors)]
    listed.append(given[0][0].seed)  # `packed` needs a box, even if the first one has a violation
    # Even the target of an impossible exit must need the same messages in all heaps.
    sets = packed(boxes.graph, listed, (x.exit for x in successors), all_states=True)
    return _Found(expansions, sets, has_violation)
