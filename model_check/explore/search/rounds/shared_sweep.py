"""A sweep whose large rounds are expanded by worker processes.

The exits of the first boxes of a round begin its *branches*. A worker searches some branches in an
empty heap, so its result depends only on its job. This process adds the results to its own heap in
the order of the jobs. It then sweeps the round as usual, but finds nearly every box expanded.

What a local state owes depends on all paths to it. If two heaps disagree on that, or a worker meets
an error, this process searches the round alone. After a worker's alarm, it keeps the results so
far, and finds the alarm itself. So no worker decides a verdict.

An alarm often comes early in the sweep's order, but in a job that waits behind large ones. So this
process searches the first boxes itself, and ends the workers if it meets an alarm. The next attempt
at that round will probably meet one too, so it searches further before it starts any workers.
"""

from __future__ import annotations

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
    Alarm,
    Expansion,
    Offer,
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
_AFTER_ALARM = 4
"""After an alarm, the next attempt at that round searches this many times as far alone."""


class _EnoughBoxes(Exception):
    """This process has searched its share of a round."""


class _EarlyAlarm(Exception):
    """That share raises an alarm, so the round needs no workers."""


class _OutdatedJobs(Exception):
    """That share has lowered a debt, so the round must begin again before workers can help."""


@dataclass(frozen=True)
class _Branch:
    start: int
    offer: Offer


@dataclass(frozen=True)
class _Job:
    rank: int
    joined: Collection[str]
    offers: list[list[Offer]]
    """For each of some first boxes, some of its offers."""
    sets: PackedSets


@dataclass(frozen=True)
class _Found:
    expansions: dict[Box, Expansion]
    sets: PackedSets
    has_alarm: bool


class SharedSweep(Sweep):
    """A `Sweep` that may start some processes.

    The sweeps of a search share `boxes_to_alarm`: for each rank, how far its last alarm was.
    """

    def __init__(
        self,
        processes: Processes,
        invariants: Invariants,
        joined: Collection[str],
        joined_at_last: Collection[str] = (),
        boxes_to_alarm: dict[int, int] | None = None,
    ) -> None:
        super().__init__(invariants.boxes, invariants, joined, joined_at_last)
        self._processes = processes
        self._boxes_to_alarm = {} if boxes_to_alarm is None else boxes_to_alarm

    def _round_from(
        self, starts: list[Visit], joined: Collection[str], look: Callable[[], None]
    ) -> Iterator[Alarm]:
        for alarm in super()._round_from(starts, joined, look):
            self._boxes_to_alarm[alarm.visit.rank] = len(self._round.visits) - len(starts)
            yield alarm

    def _expand_ahead(
        self, starts: list[Visit], joined: Collection[str], look: Callable[[], None]
    ) -> None:
        effort = self.graph.memory.locals.by_hash.count + _STATES_PER_BOX * self.count
        if not self._processes.are_repaid(effort, STATES_TO_FORK, STATES_TO_SPAWN):
            return
        to_alarm = self._boxes_to_alarm.get(self.boxes.rank, 0)
        # A round is usually several times as large as all earlier ones, so most of it remains.
        alone = min(_AFTER_ALARM * to_alarm, len(self.visits))
        with suppress(_EarlyAlarm):
            try:
                self._search_first(alone, joined, look)
                self._share(joined, look, lambda: self._search_first(FIRST_BOXES, joined, look))
            except _OutdatedJobs:
                self._begin(starts)
                self._share(joined, look, lambda: None)

    def _share(
        self, joined: Collection[str], look: Callable[[], None], own_job: Callable[[], None]
    ) -> None:
        branches = self._branches(joined, look)
        order, cuts = grouped([self._group_of(each.offer.exit) for each in branches])
        parts = self._processes.parts([branches[n] for n in order], cuts, BRANCHES_PER_JOB)
        jobs = [self._job(part, joined) for part in parts]
        if len(jobs) < 2:
            return
        results = self._processes.results(self.graph.program, _do, jobs, look, own_job)
        try:
            with closing(results):
                for found in results:
                    self._adopt(found)
                    if found.has_alarm or self.graph.memory.has_lowered_debts:
                        return
                    look()
        except (NoWorkers, Rejected, TooLarge):
            if self.graph.memory.failure:
                raise  # the error is not a worker's, and this heap is of no further use
            self.graph.memory.has_lowered_debts = True  # the round begins again

    def _search_first(self, count: int, joined: Collection[str], look: Callable[[], None]) -> None:
        """Expand about so many boxes, in the sweep's order. Raises _EarlyAlarm or _OutdatedJobs."""
        begun = self._round
        starts = len(begun.visits)

        def look_until_count() -> None:
            look()
            if len(self._round.visits) - starts >= count:
                raise _EnoughBoxes

        # The copy shares only the expansions, because the sweep makes these visits again.
        no_exits: list[list[int]] = [[] for _ in range(starts)]
        self._round = replace(begun, visits=[*begun.visits], exits=no_exits, numbers={})
        try:
            with suppress(_EnoughBoxes):
                for number in range(starts):
                    if next(self._below([number], [], joined, look_until_count), None):
                        raise _EarlyAlarm
        finally:
            self._round = begun
        if self.graph.memory.has_lowered_debts:
            raise _OutdatedJobs

    def _branches(self, joined: Collection[str], look: Callable[[], None]) -> list[_Branch]:
        """Expand the first boxes. There are no branches if one raises an alarm."""
        branches: list[_Branch] = []
        for number, visit in enumerate(self._round.visits):
            look()
            if self._expand(visit, joined):
                return []
            branches += (_Branch(number, x) for x in self._round.expanded[visit.seed].offers)
        return branches

    def _job(self, branches: Sequence[_Branch], joined: Collection[str]) -> _Job:
        by_start: dict[int, list[Offer]] = {}
        for each in sorted(branches, key=lambda each: each.start):
            by_start.setdefault(each.start, []).append(each.offer)
        offers = [each.offer for each in branches]
        sets = packed(self.graph, (x.seed for x in offers), (x.exit for x in offers))
        return _Job(self.boxes.rank, joined, list(by_start.values()), sets)

    def _adopt(self, found: _Found) -> None:
        here = Unpacked(self.graph, found.sets)
        for seed, each in found.expansions.items():
            expansion = Expansion(here.box(each.box), _translated(each.offers, here))
            self._round.expanded.setdefault(here.box(seed), expansion)


def _translated(offers: list[Offer], here: Unpacked) -> list[Offer]:
    return [Offer(here.box(each.seed), here.exit(each.exit)) for each in offers]


def _do(program: Program, job: _Job) -> _Found:
    boxes = Boxes(Graph(program, explore))
    boxes.enter(job.rank)
    here, sweep = Unpacked(boxes.graph, job.sets), Sweep(boxes, Invariants(boxes), job.joined)

    def look() -> None:
        if sweep.count > _MAX_BOXES:
            raise TooLarge("a job has too many boxes")

    given = [_translated(each, here) for each in job.offers]
    expansions, has_alarm = sweep.expansions_after(given, look)
    offers = [offer for each in expansions.values() for offer in each.offers]
    listed = [*expansions, *(x.box for x in expansions.values()), *(x.seed for x in offers)]
    listed.append(given[0][0].seed)  # `packed` needs a box, even if the first one raises an alarm
    # Even the target of an impossible exit must owe the same in all heaps.
    sets = packed(boxes.graph, listed, (x.exit for x in offers), all_states=True)
    return _Found(expansions, sets, has_alarm)
